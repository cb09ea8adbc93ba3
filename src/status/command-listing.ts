import { fields, list, nullable, number, type Shaped, text } from '../base/data/shape.ts'
import { type CommandReason, UNCACHED_COMMANDS_MAX } from '../execution/calls/command-log.ts'

/** A command that has run although `--cache-commands` was on. */
export const isUncachedCommand = fields({
  /** The start of its command line. */
  command: text,
  /** A `CommandReason`, or one of a later version. */
  reason: text,
  cause: nullable(text),
  /** Its CPU time outside compiler calls. */
  ms: number,
})
export type UncachedCommand = Shaped<typeof isUncachedCommand>

/** The commands of make and ninja, other than compiler calls, in a build with `--cache-commands`. */
export const isBuildCommands = fields({
  count: number,
  cached: number,
  /** The CPU time of the commands that ran, and the time that the hits have saved. */
  cpuMs: number,
  savedCpuMs: number,
  /** The costliest commands that ran, in descending order. */
  uncached: list(isUncachedCommand, UNCACHED_COMMANDS_MAX),
})
export type BuildCommands = Shaped<typeof isBuildCommands>

/** `1,042 other commands (1,038 cached)`. */
export function commandCounts({ count, cached }: Pick<BuildCommands, 'count' | 'cached'>): string {
  return `${withCommas(count)} other ${count === 1 ? 'command' : 'commands'} (${withCommas(cached)} cached)`
}

/** `toLocaleString` would load locale data at the end of each build. */
function withCommas(count: number): string {
  return String(count).replace(/\B(?=(?:\d{3})+$)/g, ',')
}

/** The counts and the CPU time of a build's commands, in words. */
export function commandsText(commands: BuildCommands, span: (ms: number) => string): string {
  const { count, cached, cpuMs, savedCpuMs } = commands
  const ran = cached < count ? ` Those that ran took ${span(cpuMs)} of CPU time.` : ''
  const saved = cached > 0 ? ` The cache saved ${span(savedCpuMs)} of CPU time.` : ''
  return `${commandCounts(commands)}.${ran}${saved}`
}

interface CommandReasonText {
  readonly why: string
  readonly remedy?: string
}

/** Why a command was not cached, and what to do. */
export const COMMAND_REASONS: Readonly<Record<CommandReason, CommandReasonText>> = {
  'first-run': {
    why: 'it has not run with these inputs before, or only a moment ago',
    remedy: 'A result is reused once two runs have agreed, so the first hit comes in the third build.',
  },
  'second-run': {
    why: 'it agreed with an earlier run, so its result is now in the cache, also for this session and machine',
  },
  'changing-inputs': {
    why: 'its inputs change in every build, as when it uses a program that holds the time of its own build',
  },
  differs: {
    why: 'an earlier run with the same inputs gave other outputs',
    remedy:
      'Keep times, process IDs and random values out of its outputs; for `.pyc` files, set PYTHONDONTWRITEBYTECODE=1. Then build once with `--recache`.',
  },
  'too-quick': { why: 'it is too quick to gain from the cache' },
  failed: { why: 'it failed' },
  trouble: { why: 'one of its processes was killed, or lacked space, memory or a working disk' },
  'test-or-install': { why: 'tests and installations always run' },
  'cache-off': {
    why: 'the build bypassed the cache',
    remedy: 'Build without `--no-cache`, `--recache` and `--verify`.',
  },
  'no-output': { why: 'it wrote no file' },
  'writes-elsewhere': {
    why: 'it wrote outside the build’s directories',
    remedy: 'Have it write that file inside the build directory.',
  },
  'special-output': {
    why: 'it made a hard link or a device, renamed a directory, or set the owner, time or attributes of a file',
  },
  'outside-input': { why: 'it read something other than a regular file' },
  'side-effect': { why: 'it had an effect that the cache cannot repeat' },
  outlives: { why: 'it left a process running', remedy: 'Have it wait for the processes that it starts.' },
  changed: {
    why: 'another program changed one of its files while it ran',
    remedy: 'If that happens in every build, a rule may lack a dependency.',
  },
  unobservable: { why: 'it started a program that cannot be observed' },
  'inner-call': { why: 'the inputs of one of its compiler calls are not known' },
  'too-large': { why: 'it read or wrote too much to be cached' },
}
const REASONS_BY_CODE: ReadonlyMap<string, CommandReasonText> = new Map(Object.entries(COMMAND_REASONS))

/** The commands that were not cached for one reason. Each cause belongs to its command. */
export interface CommandGroup extends CommandReasonText {
  readonly reason: string
  readonly commands: readonly UncachedCommand[]
}

/** Groups commands by their reason, in the order of each group's first command. */
export function commandGroups(uncached: readonly UncachedCommand[]): readonly CommandGroup[] {
  return [...new Set(uncached.map(({ reason }) => reason))].map((reason) => ({
    reason,
    ...(REASONS_BY_CODE.get(reason) ?? { why: `a later version of hybridgrid gave the reason ${reason}` }),
    commands: uncached.filter((each) => each.reason === reason),
  }))
}
