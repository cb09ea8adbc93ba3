import { added, both, counts, fields, flag, list, nullable, number, type Shaped, text } from '../base/data/shape.ts'
import { isSharingAdvice } from '../cache/miss-reason.ts'
import { isReasonWithCause } from '../cache/uncached.ts'
import type { JobTotals } from '../execution/calls/job-log.ts'
import type { AheadTotals } from '../look-ahead/ahead/made-results.ts'
import type { GuessTotals } from '../look-ahead/speculation/guess.ts'

/** The most jobs in one reply; `hg jobs --last` may ask for fewer. */
export const JOBS_LISTED_MAX = 10_000

/** One compiler call, as `hg jobs` lists it. */
export const isJobStatus = fields({
  /** Unique among the jobs of its node. */
  id: added(number),
  build: nullable(text),
  /** Milliseconds since 1970. */
  startedAt: number,
  subject: text,
  compile: flag,
  /** Set if it only links. Its subject is then its output. */
  link: added(flag),
  /** The peer that compiled it. If both `peer` and `cache` are null it ran locally, and `reason` says why. */
  peer: nullable(text),
  /** How it was sent: as an input `tree` or as preprocessed source (`text`). */
  way: nullable(text),
  /** The source of a cache hit: `local` or a peer's name. */
  cache: nullable(text),
  /** The name and id of the peer that compiled it, or of the machine that compiled a cache hit if that is known. */
  producer: added(text),
  producerId: added(text),
  /** The version of the compatible compiler that made the object, which is then not the local compiler's byte for byte. */
  compatible: added(text),
  /** Set for a cache hit that was compiled when a file was saved. */
  onSave: added(flag),
  /** Set for a cache hit whose inputs had changed without effect. It names the change as `miss` does. */
  noEffect: added(text),
  /** Set if it began before the build asked for it. */
  startedEarly: added(flag),
  /** Set if it continued in a paused compiler. */
  incremental: added(flag),
  reason: nullable(text),
  /** The option or the environment variable behind `reason`. */
  cause: added(text),
  /** The file name of the library, if `cause` is a variable that preloads one. */
  library: added(text),
  /** The reason for a cache miss: `header-changed: /usr/include/zlib.h`. Null for a hit, or without a lookup. */
  miss: nullable(text),
  /** Why it has no input tree, so that a hit costs a run of the preprocessor. The cause is a header, option or variable. */
  noTree: added(isReasonWithCause),
  /** Why it was not looked up in the cache, or its result was not stored. */
  uncached: added(isReasonWithCause),
  /** The compiler's exit code; null if unknown. */
  exitCode: added(nullable(number)),
  /** Milliseconds of each phase that it passed through. */
  phases: counts,
})
export type JobStatus = Shaped<typeof isJobStatus>

const hasOutlook = fields({
  /** The real path of the file that was found. */
  path: added(text),
  /** Whether this machine's cache holds the job's result now. Absent if that is not known. */
  isCached: added(flag),
  /** How its arguments differ from those of the compile before it. */
  change: added(text),
  /** Set if it used a directory that the next build will not have. */
  isTemporary: added(flag),
  sharing: added(isSharingAdvice),
  /** Set if it followed an edit that `--incremental` could have compiled sooner. */
  suitsIncremental: added(flag),
})

/** A file's last job, as `hg why` describes it. */
export const isLastCall = both(isJobStatus, hasOutlook)
export type LastCall = Shaped<typeof isLastCall>

export const isJobList = list(isJobStatus, JOBS_LISTED_MAX)

/** Totals of compiler calls, for `hg stats`. */
export const isStats = fields({
  calls: number,
  compiles: number,
  remote: number,
  cached: number,
  /** The part of `cached` whose inputs had changed without effect. Absent if there were none. */
  noEffect: added(number),
  /** The part of `cached` that launchers have served by themselves. Absent if there were none. */
  repeated: added(number),
  /** The hits that went through the node instead, by their reason. Absent if there were none. */
  notRepeated: added(counts),
  /** Calls that only link, and those of them that are among `cached`. Absent if there were none. */
  links: added(number),
  linksCached: added(number),
  byMiss: counts,
  byCache: counts,
  byPeer: counts,
  byReason: counts,
  /** The parts of `byReason` whose cause is counted apart. Absent if there are none. */
  byCause: added(counts),
  /** The CPU time that the `cache` and a `peer` spared this machine. */
  savedCpuMs: counts,
  /** The compiles that this machine ran for others, and their CPU time, by the client's name. */
  byClient: counts,
  cpuMsByClient: counts,
  /** Ahead-of-time totals: compiles, results used by builds, and wasted CPU milliseconds. */
  ahead: counts,
  /** Guesses at the compiles of running builds: started, used, and the CPU milliseconds of the used and the unused. */
  lookAhead: added(counts),
})
export type Stats = Shaped<typeof isStats>

export function endOf({ startedAt, phases }: JobStatus): number {
  return startedAt + (phases['totalMs'] ?? 0)
}

/** A label for where a job's result came from: `pi`, `cache local`, `here`. */
export function placeOf({ peer, cache }: Pick<JobStatus, 'peer' | 'cache'>): string {
  return peer ?? (cache === null ? 'here' : `cache ${cache}`)
}

/** Totals of the job log as JSON. */
export function stats(totals: JobTotals, ahead?: AheadTotals, guesses?: GuessTotals): Stats {
  const { calls, compiles, remote, cached, links, linksCached, byMiss, byCache, byPeer, byReason, ...more } = totals
  return {
    calls,
    compiles,
    remote,
    cached,
    ...(more.noEffect && { noEffect: more.noEffect }),
    ...(more.repeated && { repeated: more.repeated }),
    ...(more.notRepeated && { notRepeated: Object.fromEntries(more.notRepeated) }),
    ...(links > 0 && { links, linksCached }),
    byMiss: Object.fromEntries(byMiss),
    byCache: Object.fromEntries(byCache),
    byPeer: Object.fromEntries(byPeer),
    byReason: Object.fromEntries(byReason),
    ...(more.byCause.size > 0 && { byCause: Object.fromEntries(more.byCause) }),
    savedCpuMs: { ...more.savedCpuMs },
    byClient: Object.fromEntries(more.byClient),
    cpuMsByClient: Object.fromEntries(more.cpuMsByClient),
    ahead: { ...ahead },
    ...(guesses && { lookAhead: { ...guesses } }),
  }
}
