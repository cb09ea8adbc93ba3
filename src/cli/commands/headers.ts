import { relative } from 'node:path'
import { printable } from '../../base/data/printable.ts'
import { nullable } from '../../base/data/shape.ts'
import { resolveUserPath } from '../../base/launcher/user-path.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { projectRoot, systemMarkerFiles } from '../../execution/privacy/marker.ts'
import { wholeNumber } from '../../node/settings/setting-kinds.ts'
import {
  HEADERS_LISTED_MAX,
  type HeaderCost,
  type HeaderDetails,
  isHeaderCostList,
  isHeaderDetails,
} from '../../status/header-listing.ts'
import { type Command, type Context, JSON_FLAG } from '../command.ts'
import { CommandError, EXIT, noNode } from '../exit-codes.ts'
import { numberFlag } from '../number-flag.ts'
import { type Paint, paintFor } from '../terminal/paint.ts'
import { textTable } from '../terminal/text-table.ts'
import { counted, elapsed } from '../terminal/wording.ts'

const HEADERS_SHOWN = 20
/** A long history takes a slow machine a while to read. */
const ANSWER_MAX_MS = 60_000

export const headers: Command = {
  words: ['headers'],
  verbatim: true,
  summary: 'rank headers by the compile time that their changes cost, or show how sources reach one',
  argument: '[HEADER]',
  flags: [
    { name: 'top', shape: 'value', usage: '--top N', help: `the first N (default: ${HEADERS_SHOWN})` },
    { name: 'all', shape: 'switch', usage: '--all', help: 'of all projects, and not only of this one' },
    JSON_FLAG,
  ],
  run: async ({ argument, flags }, context) => {
    const { ask, cwd, env, terminal } = context
    const paint = paintFor(terminal.columns, env)
    if (argument !== undefined) {
      const details = await findHeader(context, argument)
      if (details === null) throw unknownHeader(argument)
      terminal.out(flags.json === true ? `${JSON.stringify(details)}\n` : headerText(details, cwd, paint))
      return EXIT.ok
    }
    const top = numberFlag('top', flags.top, wholeNumber(1, HEADERS_LISTED_MAX)) ?? HEADERS_SHOWN
    const folder = flags.all === true ? undefined : projectRoot(systemMarkerFiles, systemMarkerFiles.realPath(cwd))
    const ranked = (await ask('headers', isHeaderCostList, { folder }, ANSWER_MAX_MS))?.slice(0, top)
    if (ranked === undefined) throw noNode()
    if (flags.json === true) terminal.out(`${JSON.stringify({ headers: ranked })}\n`)
    else if (ranked.length > 0) terminal.out(headersTable(ranked, cwd, paint))
    else terminal.err(`no recent compile has read a header${folder ? ` in ${printable(folder)}; try --all` : ''}\n`)
    return EXIT.ok
  },
}

export function unknownHeader(name: string): CommandError {
  const hint = 'the node notes which of a project’s own headers are read, unless `ahead` is off'
  return new CommandError(EXIT.failed, `no recent compile is known to have read ${name}`, hint)
}

/** Takes a path, or else the end of one. */
export async function findHeader({ ask, cwd }: Context, name: string): Promise<HeaderDetails | null> {
  const lookUp = (header: string) => ask('header', nullable(isHeaderDetails), { header }, ANSWER_MAX_MS)
  const details = await lookUp(systemMarkerFiles.realPath(resolveUserPath(cwd, name)))
  if (details === undefined) throw noNode()
  return details ?? (await lookUp(name)) ?? null
}

function headersTable(ranked: readonly HeaderCost[], cwd: string, paint: Paint): string {
  const head = ['SPENT', 'CHANGES', 'COMPILES', 'NEXT CHANGE', 'READ BY', 'HEADER']
  const rows = ranked.map(({ path, changes, compiles, spentMs, readers, readersMs }) => [
    ...[elapsed(spentMs), String(changes), String(compiles)],
    ...(readers === 0 ? ['-', '-'] : [elapsed(readersMs), String(readers)]),
    shown(path, cwd),
  ])
  return textTable([head.map((text) => ({ text, paint: paint.muted })), ...rows])
}

export function headerText({ header, chains }: HeaderDetails, cwd: string, paint: Paint): string {
  const { path, changes, compiles, spentMs, readers, readersMs } = header
  const now = ` of ${counted(readers, 'compile')}. A change would cost up to ${elapsed(readersMs)}.`
  const lines = [
    `${paint.strong(printable(shown(path, cwd)))} is a header${readers > 0 ? now : '. Which compiles read it now is not known.'}`,
    `So far, ${counted(changes, 'change')} caused ${counted(compiles, 'compile')}, which took ${elapsed(spentMs)}.`,
  ]
  const head = ['TIME', 'SOURCES', 'SUCH AS', 'INCLUDE IT'].map((text) => ({ text, paint: paint.muted }))
  const rows = chains.map(({ through, sources, costMs, example }) => [
    ...[elapsed(costMs), String(sources), shown(example, cwd)],
    through.length === 0 ? 'directly' : `through ${through.map((each) => shown(each, cwd)).join(' > ')}`,
  ])
  return `${lines.join('\n')}\n${rows.length === 0 ? '' : `\n${textTable([head, ...rows])}`}`
}

function shown(path: string, cwd: string): string {
  return isBelow(path, cwd) ? relative(cwd, path) : path
}
