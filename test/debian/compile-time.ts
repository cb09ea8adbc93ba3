import type { EndedProcess } from './process-accounting.ts'

/** What the client's node logs about a compiler call. */
export interface LoggedCall {
  readonly pid: number
  readonly at: 'peer' | 'cache' | 'local'
  readonly reason?: string
  readonly link?: boolean
  readonly subject?: string
  readonly miss?: { readonly code: string }
  readonly command?: readonly string[]
}

/** The CPU time of a build's compilers that ran on the client for one reason. */
export interface LocalTime {
  readonly seconds: number
  /** The command line of its most expensive call. */
  readonly example?: string
}

/** A compiler that the node never heard of. */
export const NOT_INTERCEPTED = 'not-intercepted'
/** The preprocessor that ran for a call whose result came from elsewhere. */
export const PREPROCESSING = 'preprocessing'
/** `clang --version` and the like, which the kernel's records cannot tell from a compile. */
export const QUERY = 'query'
const QUERIES = ['not-a-compile', 'no-source']

/** Compilers proper and assemblers. `lto1-wpa`, which divides a program into partitions, belongs to the link. */
const COMPILER = /^(?:cc1(?:plus|obj)?|lto1(?:-ltrans)?|(?:.*-)?as|clang(?:\+\+)?(?:-\d+)?)$/
const LINKER = /^(?:.*-)?ld(?:\.\w+)?$|^x86_64-linux-gn$/
const EXAMPLE_MAX_LENGTH = 2_000

/** The processes that compile. A clang that starts a linker is only a driver. */
export function compilers(processes: readonly EndedProcess[]): readonly EndedProcess[] {
  const drivers = new Set(processes.filter(({ name }) => LINKER.test(name)).map(({ parent }) => parent))
  return processes.filter(({ name, pid }) => COMPILER.test(name) && !drivers.has(pid))
}

/**
 * Divides the CPU time of the compilers that a build ran on the client by the reason that the node gave. Time is taken
 * from the kernel, so a compile that the node missed, or wrongly claims to have spared, is counted too.
 */
export function localTimes(
  processes: readonly EndedProcess[],
  calls: readonly LoggedCall[],
  reasonOf: (call: LoggedCall) => string,
): Readonly<Record<string, LocalTime>> {
  const parents = new Map(processes.map(({ pid, parent }) => [pid, parent]))
  // A call that is split is logged once for each part, and once more for its link.
  const ranked = calls.toSorted((one, other) => rank(one) - rank(other))
  const byPid = new Map(ranked.map((call) => [call.pid, call]))
  const secondsByCall = new Map<LoggedCall | undefined, number>()
  const localPartition = calls.find(({ at, subject }) => at === 'local' && subject?.includes('(LTO partition'))
  const queries = new Set<LoggedCall>()
  for (const { pid, name, cpuSeconds } of compilers(processes)) {
    let ancestor = pid
    while (!byPid.has(ancestor) && parents.has(ancestor)) ancestor = parents.get(ancestor) ?? 0
    // The build's first process has no parent on the machine. Any other chain ends at the node, which is still running.
    if (ancestor !== 0 && !byPid.has(ancestor)) continue
    const owner = byPid.get(ancestor)
    // Any launcher within a link may run any of its partitions, so they all get the reason of the first local one.
    const call = name === 'lto1-ltrans' && owner?.reason !== 'configure-test' ? (localPartition ?? owner) : owner
    if (pid === call?.pid && name.startsWith('clang') && QUERIES.includes(call.reason ?? '')) queries.add(call)
    secondsByCall.set(call, (secondsByCall.get(call) ?? 0) + cpuSeconds)
  }
  const times: Record<string, LocalTime> = {}
  for (const [call, seconds] of [...secondsByCall].sort(([, one], [, other]) => other - one)) {
    const reason =
      call === undefined
        ? NOT_INTERCEPTED
        : queries.has(call)
          ? QUERY
          : call.at === 'local'
            ? reasonOf(call)
            : PREPROCESSING
    const example = call?.command?.join(' ').slice(0, EXAMPLE_MAX_LENGTH)
    times[reason] = { ...(example && { example }), ...times[reason], seconds: (times[reason]?.seconds ?? 0) + seconds }
  }
  return times
}

function rank({ at, link }: LoggedCall): number {
  return link === true ? 0 : at === 'local' ? 2 : 1
}
