import { added, both, counts, fields, flag, list, nullable, number, type Shaped, text } from '../../base/data/shape.ts'

/** One run of `hgbuild`. */
export const isBuildStatus = fields({
  id: text,
  /** As it was typed: `make -j8`. */
  command: text,
  /** The working directory. */
  cwd: text,
  /** Milliseconds since 1970. `endedAt` is null while the build runs, or if its end was never reported. */
  startedAt: number,
  endedAt: nullable(number),
  exitCode: nullable(number),
  /** Set if its node stopped before it did. It ran at least until `endedAt`, and its result is unknown. */
  endUnknown: added(flag),
  compiles: number,
  /** Remote compiles, cache hits and local compiles. */
  remote: number,
  cached: number,
  here: number,
  /** The remote compiles, by peer name. */
  byPeer: counts,
  /** The single-core time that all calls took, or would have taken locally. */
  costMs: number,
  /** The part of it that ran on peers or came from the cache. */
  savedCpuMs: added(number),
  /** Estimated time saved by peers and the cache; null if there was none, or the build is still running. */
  savedMs: nullable(number),
  /** The compile count and duration of a similar earlier build; null if there is none, or this build has ended. */
  expected: nullable(fields({ compiles: number, ms: number })),
  /** About how many compiles a running build will have in the end, if its build files tell. */
  listed: added(number),
})
export type BuildStatus = Shaped<typeof isBuildStatus>

/** The words that precede the duration of a build with each result. */
export const ENDINGS = {
  running: 'has run for',
  ok: 'took',
  failed: 'failed after',
  interrupted: 'was interrupted after',
  unknown: 'has an unknown result, and ran for at least',
} as const

export function resultOf({ endedAt, exitCode, endUnknown }: BuildStatus): keyof typeof ENDINGS {
  if (endedAt === null) return 'running'
  if (exitCode === null) return endUnknown ? 'unknown' : 'interrupted'
  return exitCode === 0 ? 'ok' : 'failed'
}

/**
 * Estimates the time saved: the single-core cost of all calls, divided by the local cores, minus the build's duration.
 * Local calls are measured in wall time, which grows when they share cores, so the estimate is limited to the share of
 * the calls that peers or the cache took over. Undefined if nothing was saved.
 */
export function savedMs(
  build: Pick<BuildStatus, 'costMs' | 'savedCpuMs' | 'startedAt' | 'endedAt'>,
  cores: number,
): number | undefined {
  const { costMs, savedCpuMs = 0, startedAt, endedAt } = build
  if (endedAt === null || cores < 1) return undefined
  const saved = Math.min(costMs / cores - (endedAt - startedAt), savedCpuMs / cores)
  return saved > 0 ? saved : undefined
}

export const BUILDS_LISTED_MAX = 1_000

/** A build as `hg builds` lists it. Its number counts the builds of its own node. */
const isNumberedBuild = both(fields({ number }), isBuildStatus)
export type NumberedBuild = Shaped<typeof isNumberedBuild>
export const isNumberedBuildList = list(isNumberedBuild, BUILDS_LISTED_MAX)

type Earlier = Pick<BuildStatus, 'command' | 'compiles'> & { readonly ms: number }

/**
 * Predicts a running build from the latest build of the same command with at least as many compiles as this one has so
 * far, since many builds are incremental. `earlier` lists successful builds, newest first.
 */
export function expectedOf(
  { command, compiles }: Pick<BuildStatus, 'command' | 'compiles'>,
  earlier: readonly Earlier[],
): BuildStatus['expected'] | undefined {
  const alike = earlier.filter((each) => each.compiles > 0 && withoutJobs(each.command) === withoutJobs(command))
  const largest = alike.toSorted((a, b) => b.compiles - a.compiles)[0]
  const found = alike.find((each) => each.compiles >= compiles) ?? largest
  return found && { compiles: found.compiles, ms: found.ms }
}

/** `make -j8` builds the same as `make -j4`. */
function withoutJobs(command: string): string {
  return command.replace(/ (?:-j ?\d*|--jobs(?:[= ]\d+)?)(?=[ ']|$)/g, '')
}

/** Below this share, a build's own rate says more about its start than about its end. */
const RATE_SHARE_MIN = 0.1

/**
 * Estimates a running build's number of compiles, progress and remaining time, from its build files or else from a
 * similar earlier build. Undefined without either.
 */
export function buildProgress(
  { compiles, expected, listed, startedAt }: Pick<BuildStatus, 'compiles' | 'expected' | 'listed' | 'startedAt'>,
  now: number,
): { readonly total: number; readonly share: number; readonly leftMs: number | undefined } | undefined {
  const total = listed ?? expected?.compiles ?? 0
  if (total === 0) return undefined
  const share = Math.min(0.99, compiles / total)
  const byRate = share > 0 ? (Math.max(0, now - startedAt) * (1 - share)) / share : undefined
  // The build files can reveal that the earlier build had much more or less to do.
  if (expected === null || Math.abs(expected.compiles - total) > total / 2)
    return { total, share, leftMs: share < RATE_SHARE_MIN ? undefined : byRate }
  // Trust the earlier build's duration at first, and this build's own rate as it progresses.
  const byLast = (1 - share) * expected.ms
  return { total, share, leftMs: (1 - share) * byLast + share * (byRate ?? byLast) }
}
