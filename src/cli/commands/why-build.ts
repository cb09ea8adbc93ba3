import { printable } from '../../base/data/printable.ts'
import { nullable } from '../../base/data/shape.ts'
import { type BuildCommands, commandGroups, commandsText } from '../../status/command-listing.ts'
import {
  type ExplainedBuild,
  isExplainedBuild,
  lookAheadText,
  NO_CHANGE,
  percent,
  type ReasonGroup,
  slotsText,
  TIME_PARTS,
} from '../../status/explanation/explanation.ts'
import { ENDINGS, isNumberedBuildList, resultOf } from '../../status/history/builds.ts'
import { isJobList } from '../../status/job-listing.ts'
import type { CommandCall, Context } from '../command.ts'
import { CommandError, EXIT, type ExitCode, noNode } from '../exit-codes.ts'
import { type Paint, PLAIN, paintFor } from '../terminal/paint.ts'
import { textTable } from '../terminal/text-table.ts'
import { counted, cut, dayAndTime, elapsed, wrap } from '../terminal/wording.ts'

/** A build may have 100,000 calls, which a slow machine takes a while to read. */
const ANSWER_MAX_MS = 60_000

/** `hg why` for the build with this number, or for the last one. */
export async function whyBuild(
  { flags }: CommandCall,
  { ask, clock, env, terminal }: Context,
  number?: number,
): Promise<ExitCode> {
  const explained = await ask('explain-build', nullable(isExplainedBuild), number && { number }, ANSWER_MAX_MS)
  if (explained === undefined) throw noNode()
  if (explained === null && number !== undefined)
    throw new CommandError(EXIT.failed, `no build with the number ${number} has ended`, '`hg builds` lists the builds')
  if (explained === null) {
    throw new CommandError(
      EXIT.failed,
      'no build has ended in the last 30 days',
      'run one, as in `hgbuild make`, or name a file, as in `hg why main.c`',
    )
  }
  const { columns } = terminal
  terminal.out(
    flags.json === true
      ? `${JSON.stringify(explained)}\n`
      : buildText(explained, clock.wallTime(), columns, paintFor(columns, env)),
  )
  if (flags.json === true || number !== undefined) return EXIT.ok
  const [latest] = (await ask('builds', isNumberedBuildList, { last: 1 })) ?? []
  if (latest?.endedAt && latest.id !== explained.build.id && latest.compiles === 0)
    terminal.err(`a later command compiled nothing; \`hg why ${latest.number}\` explains that one\n`)
  const [last] = (await ask('jobs', isJobList, { last: 1 })) ?? []
  if (last?.compile && last.build === null && last.startedAt > explained.build.startedAt) {
    const name = printable(last.subject)
    terminal.err(`${name} was compiled since then, outside a build; \`hg why ${name}\` explains that compile\n`)
  }
  return EXIT.ok
}

/** The advice comes last, so that it stays on the screen in a large mesh. */
export function buildText(
  { build, explanation, commands }: ExplainedBuild,
  now: number,
  columns = Number.POSITIVE_INFINITY,
  paint: Paint = PLAIN,
): string {
  const { command, cwd, startedAt, endedAt, compiles, cached } = build
  const { time, machines, local, misses, lookAhead, bestChange } = explanation
  const wallMs = (endedAt ?? now) - startedAt
  const head = (...names: readonly string[]) => names.map((text) => ({ text, paint: paint.muted }))
  const indented = (text: string) =>
    wrap(text, columns - 4)
      .map((line, index) => `${index === 0 ? '  ' : '    '}${line}\n`)
      .join('')
  const reasons = (title: string, groups: readonly ReasonGroup[]) =>
    groups.length === 0 ? [] : [`${paint.strong(title)}\n${groups.flatMap(reasonLines).map(indented).join('')}`]
  return [
    `${paint.strong(cut(command, columns))}\n  in ${printable(cwd)}, at ${dayAndTime(startedAt, now)}\n  ${ENDINGS[resultOf(build)]} ${elapsed(wallMs)}: ${counted(compiles, 'compile')}, ${cached} cached\n`,
    textTable([
      head('PART', 'TIME', 'SHARE'),
      ...TIME_PARTS.filter(([part]) => time[part] > 0).map(([part, label]) => [
        label,
        elapsed(time[part]),
        percent(time[part] / wallMs),
      ]),
    ]),
    textTable([
      head('MACHINE', 'SLOTS', 'COMPILES', 'BUSY', 'WHY IDLE'),
      ...machines.map((each) => [
        `${each.name}${each.self ? ' *' : ''}`,
        slotsText(each),
        String(each.compiles),
        percent(each.busy),
        each.whyIdle ?? '-',
      ]),
    ]),
    ...(lookAhead ? [`${paint.strong('Compiling ahead:')}\n${indented(lookAheadText(lookAhead, elapsed))}`] : []),
    ...reasons('Why locally:', local),
    ...reasons('Why not from the cache:', misses),
    ...(commands ? [otherCommands(commands, columns, paint)] : []),
    bestChange === null
      ? `${NO_CHANGE}\n`
      : `${paint.strong(`Best change, saving up to ${elapsed(bestChange.gainMs)}:`)}\n${indented(bestChange.why)}${indented(bestChange.remedy)}`,
  ].join('\n')
}

/** `--json` has more. */
const COMMANDS_SHOWN = 10

/** The costliest commands that were not cached, under their reasons. */
function otherCommands(commands: BuildCommands, columns: number, paint: Paint): string {
  const shown = commands.uncached.slice(0, COMMANDS_SHOWN)
  const timeColumns = Math.max(0, ...shown.map(({ ms }) => elapsed(ms).length))
  const paragraph = (text: string) => wrap(text, columns - 2).map((line) => `  ${line}`)
  const row = (time: string, text: string) => cut(`    ${time.padStart(timeColumns)}  ${text}`, columns)
  const lines = commandGroups(shown).flatMap(({ why, remedy = '', commands: uncached }) => [
    ...paragraph(`Not cached: ${why}. ${remedy}`),
    ...uncached.flatMap(({ command, cause, ms }) => [
      row(elapsed(ms), command.replace(/\s+/g, ' ')),
      // A path is useless without its end, so it is not cut.
      ...(cause === null ? [] : [`${' '.repeat(timeColumns + 6)}cause: ${printable(cause)}`]),
    ]),
  ])
  return `${[paint.strong('Other commands:'), ...paragraph(commandsText(commands, elapsed)), ...lines].join('\n')}\n`
}

/** One line for each cause of a group. */
function reasonLines(group: ReasonGroup): readonly string[] {
  const { causes = [group] } = group
  const rest = causes.reduce((left, { count }) => left - count, group.count)
  const lines = causes.map(({ count, why }) => `${counted(count, 'compile')}: ${why}`)
  return rest > 0 ? [...lines, `${counted(rest, 'compile')}: other causes of this kind`] : lines
}
