import { printable } from '../../base/data/printable.ts'
import { briefReason } from '../../status/reasons.ts'
import type { Paint } from '../terminal/paint.ts'
import { type PaintedCell, textTable } from '../terminal/text-table.ts'
import { textWidth } from '../terminal/text-width.ts'
import { counted, elapsed, wrap } from '../terminal/wording.ts'
import {
  type Cell,
  countCells,
  median,
  type PeerReport,
  type Problem,
  type ProjectReport,
  type Report,
  ROW_TITLES,
  ROWS,
} from './report.ts'

/** Where the output is not a terminal. */
const DEFAULT_COLUMNS = 120
/** Longer lines of prose are hard to read. */
const PROSE_MAX_COLUMNS = 100
/** Enough of a peer id to tell two machines with one name apart. */
const ID_SUFFIX_LENGTH = 4

/** The report for a terminal. Peers that do not fit beside each other continue in another table. */
export function reportText(report: Report, paint: Paint, columns = DEFAULT_COLUMNS): string {
  const { peers, problems, project } = report
  const notes = notesOf(report)
  const cell = (text: string, style: PaintedCell['paint'] = String) => ({ text: printable(text), paint: style })
  const styles = { pass: String, fail: paint.bad, skip: paint.muted }
  const markPassed = (text: string) => paint.good(text.slice(0, 2)) + paint.muted(text.slice(2))
  const titles = ['', '', ...ROWS.map((row) => ROW_TITLES[row])].map((title) => cell(title))
  const peerColumns = peers.map((peer) => [
    cell(peerTitle(peer, peers), paint.strong),
    cell(peer.platform ?? 'not connected', paint.muted),
    ...ROWS.map((row) => peer.checks[row]).map((check) =>
      cell(cellText(check, notes), check.status === 'pass' ? markPassed : styles[check.status]),
    ),
  ])
  const tables = splitToWidth(peerColumns, columns - widthOf(titles)).map((group) =>
    textTable(titles.map((title, row) => [title, ...group.map((column) => column[row] ?? '')])),
  )
  const width = Math.min(columns, PROSE_MAX_COLUMNS)
  const explained = (label: string, style: PaintedCell['paint'], { reason, remedy }: Problem) => {
    const indent = ' '.repeat(label.length + 1)
    const lines = [...wrap(reason, width - indent.length), ...wrap(`hint: ${remedy}`, width - indent.length)]
    return `${style(label)} ${lines.join(`\n${indent}`)}\n`
  }
  const projectTable = (timed: ProjectReport) =>
    textTable(projectRows(timed).map(([name, value = '']) => [`  ${name}`, value]))
  return [
    `${printable(heading(report))}\n`,
    ...tables,
    ...localRows(report, notes).map((row) => `${row}\n`),
    ...notes.map((note, index) => explained(`[${index + 1}]`, note.failed ? paint.bad : paint.muted, note)),
    ...problems.map((problem) => explained('FAIL', paint.bad, problem)),
    ...(project === null ? [] : [`${printable(projectHeading(project))}\n${projectTable(project)}`]),
    `${(report.passed ? paint.good : paint.bad)(verdict(report))}\n`,
  ].join('\n')
}

/** The report for an issue or a wiki, in GitHub's Markdown. */
export function reportMarkdown(report: Report): string {
  const { peers, problems, project } = report
  const notes = notesOf(report)
  const table = ([head = [], ...rows]: readonly (readonly string[])[]) =>
    [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |\n`).join('')
  const checks = [
    ['', ...peers.map((peer) => escaped(`${peerTitle(peer, peers)} (${peer.platform ?? 'not connected'})`))],
    ...ROWS.map((row) => [
      escaped(ROW_TITLES[row]),
      ...peers.map(({ checks }) =>
        escaped(cellText(checks[row], notes))
          .replace(/^FAIL/, '**FAIL**')
          .replace(/^ok +(?=\S)/, 'ok, '),
      ),
    ]),
  ]
  const explained = ({ reason, remedy }: Problem) => `${prose(reason)}  \n   **Hint:** ${prose(remedy)}\n`
  const projectTable = (timed: ProjectReport) => table([['', ''], ...projectRows(timed).map((row) => row.map(escaped))])
  return [
    `${escaped(heading(report))}\n`,
    ...(peers.length === 0 ? [] : [table(checks)]),
    ...localRows(report, notes).map((row) => `${escaped(row)}\n`),
    ...notes.map((note, index) => `${index + 1}. ${explained(note)}`),
    ...problems.map((problem) => `**FAIL** ${explained(problem)}`),
    ...(project === null ? [] : [`${prose(projectHeading(project))}\n`, projectTable(project)]),
    `**${verdict(report)}**\n`,
  ].join('\n')
}

interface Note extends Problem {
  readonly failed: boolean
}

/** Each explanation once, however many cells share it; failures first. */
function notesOf({ peers, linkCache, groups, nativeStart }: Report): readonly Note[] {
  const all = peers.flatMap(({ checks }) => ROWS.map((row) => checks[row]))
  const cells = [...all, linkCache ?? [], groups ?? [], nativeStart ?? []]
    .flat()
    .filter((cell) => cell.status !== 'pass')
  const failuresFirst = cells.toSorted((a, b) => Number(b.status === 'fail') - Number(a.status === 'fail'))
  const notes = new Map<string, Note>()
  for (const { status, reason, remedy } of failuresFirst) {
    if (!notes.has(reason)) notes.set(reason, { reason, remedy, failed: status === 'fail' })
  }
  return [...notes.values()]
}

/** Checks of this machine, which belong to no peer's column. */
function localRows({ linkCache, groups, nativeStart }: Report, notes: readonly Note[]): readonly string[] {
  const rows = { 'link cache': linkCache, 'preprocessing in groups': groups, 'native start': nativeStart }
  return Object.entries(rows).flatMap(([title, cell]) =>
    cell === undefined ? [] : `${title} on this machine: ${cellText(cell, notes)}`,
  )
}

function cellText(cell: Cell, notes: readonly Note[]): string {
  if (cell.status === 'pass') return cell.detail === undefined ? 'ok' : `ok  ${cell.detail}`
  return `${cell.status === 'fail' ? 'FAIL' : 'skipped'} [${notes.findIndex(({ reason }) => reason === cell.reason) + 1}]`
}

function peerTitle({ name, id }: PeerReport, peers: readonly PeerReport[]): string {
  const isAmbiguous = id !== null && peers.some((other) => other.name === name && other.id !== id)
  return isAmbiguous ? `${name} …${id.slice(-ID_SUFFIX_LENGTH)}` : name
}

function heading({ node: { name, platform, version, compiler } }: Report): string {
  return `Self-test from ${name}: ${platform}, hybridgrid ${version}, ${compiler ?? 'no C compiler'}`
}

function verdict({ passed, peers, problems, ms }: Report): string {
  const counts = [
    [countCells(peers, 'pass'), 'passed'],
    [countCells(peers, 'fail') + problems.length, 'failed'],
    [countCells(peers, 'skip'), 'skipped'],
  ].flatMap(([count, word]) => (count === 0 ? [] : `${count} ${word}`))
  return `Self-test ${passed ? 'passed' : 'failed'}: ${counts.join(', ')} (${counted(peers.length, 'peer')}, ${elapsed(ms)})`
}

function projectHeading({ directory, command }: ProjectReport): string {
  return `Clean builds of ${directory} with \`${command.join(' ')}\`, without the cache`
}

function projectRows(project: ProjectReport): readonly (readonly string[])[] {
  const { plainMs, hgbuildMs, speedup, compiles, localReasons } = project
  const times = (all: readonly number[]) => `${elapsed(median(all))}, the median of ${all.map(elapsed).join(', ')}`
  const reasons = Object.entries(localReasons).map(([reason, count]) => `${briefReason(reason)}: ${count}`)
  return [
    ['without hgbuild', times(plainMs)],
    ['with hgbuild', times(hgbuildMs)],
    ['speed-up', `${speedup.toFixed(2)}x`],
    ...compiles.map(({ machine, local, count }) => [
      `compiles on ${local ? 'this machine' : machine}`,
      local && count > 0 ? `${count} (${reasons.join(', ')})` : String(count),
    ]),
  ]
}

type Column = readonly PaintedCell[]

/** Splits columns into groups that fit a width; each group has at least one. */
function splitToWidth(columns: readonly Column[], width: number): readonly (readonly Column[])[] {
  const groups: Column[][] = []
  let left = 0
  for (const column of columns) {
    const needed = widthOf(column) + 2
    if (needed > left) {
      groups.push([])
      left = width
    }
    groups.at(-1)?.push(column)
    left -= needed
  }
  return groups
}

function widthOf(column: Column): number {
  return Math.max(...column.map(({ text }) => textWidth(text)))
}

function escaped(text: string): string {
  return printable(text).replace(/[\\`*_<>|&~!]|\](?=[(:[])/g, '\\$&')
}

/** Escapes all but the commands in backticks. */
function prose(text: string): string {
  return printable(text)
    .split(/((?<!`)`[^`]+`(?!`))/)
    .map((part, index) => (index % 2 === 1 ? part : escaped(part)))
    .join('')
}
