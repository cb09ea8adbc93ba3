import {
  COUNTED_CAUSES,
  countedCause,
  FIXED_TIME,
  type LocalReason,
  type ReasonText,
  withCause,
} from '../action/local-reason.ts'
import { causeText } from '../action/preload-cause.ts'
import { parseSubject, type ToolName } from '../base/programs/tool-names.ts'
import type { MissReason } from '../cache/miss-reason.ts'
import { LOCAL_REASONS, reasonText, TOOL_REASONS } from '../tools/reasons.ts'
import type { JobStatus, LastCall } from './job-listing.ts'
import { describeNoTree, describeUncached, type Explained } from './uncached-reasons.ts'

const NO_ACTION = 'No action needed.'

/** The words for each reason of a cache miss. */
export const MISSES: { readonly [Code in MissReason['code']]: ReasonText } = {
  'first-time': {
    brief: 'first time',
    why: 'this node has not seen this compile since it started',
    remedy: NO_ACTION,
  },
  'other-directory': {
    brief: 'other directory',
    why: 'it was compiled in another directory, but its result may depend on the directory',
    remedy: 'Build in the same directory each time, or see “Other directories and machines” in docs/cache.md.',
  },
  'compiler-changed': {
    brief: 'compiler changed',
    why: 'the compiler has changed',
    remedy: 'This is expected after an upgrade. Otherwise, call the same compiler by the same name in every build.',
  },
  'arguments-changed': {
    brief: 'options changed',
    why: 'its options have changed',
    remedy: 'Keep the options the same in each build. `hg why FILE` shows which have changed.',
  },
  'environment-changed': {
    brief: 'environment changed',
    why: 'environment variables that the compiler reads have changed',
    remedy: 'Keep these variables the same in each build.',
  },
  'source-changed': { brief: 'source changed', why: 'the source has changed', remedy: NO_ACTION },
  'header-changed': {
    brief: 'header changed',
    why: 'another file that it reads has changed',
    remedy:
      'If a script regenerates that file in every build, keep its content the same, for example without a timestamp.',
  },
  'input-changed': {
    brief: 'input changed',
    why: 'a file that it reads has changed',
    remedy: NO_ACTION,
  },
  'date-changed': {
    brief: 'date changed',
    why: 'it uses the date or time',
    remedy: FIXED_TIME,
  },
  'text-changed': {
    brief: 'preprocessed text changed',
    why: 'its files are the same, but the date, the environment or a header that it tests for has changed its preprocessed text',
    remedy: NO_ACTION,
  },
  'paths-changed': {
    brief: 'paths changed',
    why: 'symbolic links or directories in its paths have changed',
    remedy: 'Build in the same directory.',
  },
  expired: {
    brief: 'no longer cached',
    why: 'its result is no longer in the cache, or it failed last time',
    remedy: 'Increase `--cache-size` if this happens often.',
  },
  'other-words': {
    brief: 'diagnostics format changed',
    why: 'its warnings were cached for another terminal or locale',
    remedy: 'No action needed: each format is cached separately.',
  },
}

/** Why a compile ran on a particular peer; the rule is always the same. */
export const REMOTE_EXPLANATION = 'of all machines with this compiler, it was expected to finish first'

/** Why a link was not looked up in the cache. */
export const UNCACHED_LINK = {
  why: 'it is quick, its inputs are not all known, or caching is off',
  remedy: 'Only slow links and those with -flto are cached, on Linux and macOS; see docs/cache.md.',
}

/** A short label for the code of a local reason or cause. An unknown one, from a newer version, gets spaces for its dashes. */
export function briefReason(code: string): string {
  return labelsOf(code)?.brief ?? code.replaceAll('-', ' ')
}

/** A count with its reason or cause: `1 configure test`, `2 with no other machine`. */
export function countedReason(count: number, code: string): string {
  const text = labelsOf(code)
  return `${count} ${(count === 1 ? text?.one : undefined) ?? text?.counted ?? briefReason(code)}`
}

/** The code under which a local job is counted and labelled: that of its cause, if that is counted apart. */
export function countedCode({ reason, cause }: Pick<JobStatus, 'reason' | 'cause'>): string | null {
  return countedCause(cause) ?? reason
}

type Counts = Readonly<Record<string, number>>

/** Counts by reason, with the causes that are counted apart taken out of theirs. */
export function splitByCause(byReason: Counts, byCause: Counts = {}): Counts {
  const rest = { ...byReason }
  for (const [code, count] of Object.entries(byCause)) {
    const reason = lookUp<{ readonly reason: string }>(COUNTED_CAUSES, code)?.reason ?? 'peers-busy'
    rest[reason] = (rest[reason] ?? 0) - count
  }
  return Object.fromEntries(Object.entries({ ...rest, ...byCause }).filter(([, count]) => count > 0))
}

function labelsOf(code: string): Pick<ReasonText, 'brief' | 'counted' | 'one'> | undefined {
  return lookUp(LOCAL_REASONS, code) ?? lookUp<Pick<ReasonText, 'brief' | 'counted'>>(COUNTED_CAUSES, code)
}

/** A short label for a cache miss reason. */
export function briefMiss(miss: string): string {
  return lookUp(MISSES, miss)?.brief ?? miss.replaceAll('-', ' ')
}

/** The explanation and remedy for a local reason; undefined for an unknown code. */
export function localReason(reason: string, cause?: string, tool?: ToolName): Explained | undefined {
  if (!Object.hasOwn(LOCAL_REASONS, reason)) return undefined
  const { why, remedy } = reasonText(reason as LocalReason, tool, cause)
  return { why: withCause(why, cause), remedy }
}

/** Why a job ran locally; undefined if it did not. */
export function whyLocal(job: JobStatus): Explained | undefined {
  return localReason(job.reason ?? '', causeText(job), parseSubject(job.subject).tool)
}

/** The explanation and remedy for a job's cache miss, such as `header-changed: /usr/include/zlib.h`. */
export function describeMiss(miss: string, tool?: ToolName): Explained | undefined {
  const [, code = '', detail] = /^([a-z-]+)(?:: (.*))?$/s.exec(miss) ?? []
  const common = lookUp(MISSES, code)
  const text = common && { ...common, ...(tool && lookUp(TOOL_REASONS[tool].misses, code)) }
  return text && { why: detail === undefined ? text.why : `${text.why}: ${detail}`, remedy: text.remedy }
}

/** Why a job was not served from the cache, and what to expect; undefined for a cache hit or an unknown code. */
export function missOfJob(
  job: Ending & Pick<LastCall, 'subject' | 'miss' | 'link' | 'cache' | 'isCached' | 'change' | 'isTemporary'>,
): Explained | undefined {
  const uncached = job.uncached && describeUncached(job.uncached)
  if (job.miss === null) return uncached ?? (job.link && job.cache === null ? UNCACHED_LINK : undefined)
  const general = describeMiss(job.miss, parseSubject(job.subject).tool)
  if (general === undefined) return undefined
  const missed = job.change === undefined ? general : { why: `${general.why}: ${job.change}`, remedy: KEEP_OPTIONS }
  const { why, remedy } = missed
  if (hasFailed(job) && !job.isCached) return { why, remedy: 'It failed, so the next build will run it again.' }
  // A larger cache does not help a result that is never stored.
  if (uncached !== undefined)
    return {
      ...uncached,
      why: `${job.miss === 'expired' ? '' : `${why}; and `}its result was not stored, because ${uncached.why}`,
    }
  if (job.miss === 'expired' && job.isCached === false)
    return { why: 'its last result was not in the cache', remedy: MAY_MISS }
  if (remedy !== NO_ACTION || job.isCached === undefined) return missed
  if (job.isCached && job.isTemporary) return missed // The same call will not come again.
  return { why, remedy: job.isCached ? WILL_HIT : MAY_MISS }
}

/** Why a job ran locally, missed the cache and is not shared. If one remedy is an action, no other says that none is needed. */
export function reasonsOfJob(job: LastCall) {
  const { reason, subject, sharing, miss } = job
  const why = whyLocal(job)
  // The remedy for another language is `--cache-commands`, which this build already has.
  const isFollowed = reason === 'unknown-language' && job.uncached?.reason === 'other-command'
  const local = why && isFollowed ? { ...why, remedy: NO_ACTION } : why
  const general = missOfJob(job)
  const missed =
    general && sharing && miss === 'other-directory' && !hasFailed(job) ? { ...general, remedy: '' } : general
  const hasAction = [local, missed, sharing].some((text) => text !== undefined && !NO_ACTION_PREFIX.test(text.remedy))
  const shown = (text: typeof local) =>
    text && hasAction
      ? { ...text, remedy: text.remedy.replace(NO_ACTION_PREFIX, (_, first) => first.toUpperCase()) }
      : text
  const unlisted = job.noTree && describeNoTree(job.noTree, parseSubject(subject).tool)
  const noTree =
    unlisted === undefined ? undefined : { why: unlisted, remedy: job.uncached ? '' : BY_PREPROCESSED_TEXT }
  return { local: shown(local), missed: shown(missed), sharing, noTree }
}

const NO_ACTION_PREFIX = /^No action needed[.:] ?(.?)/
/** For a miss whose changed options are known. */
export const KEEP_OPTIONS = 'Only a compile with the same options can use its result.'
const WILL_HIT = 'No action needed: the same call on the same files in this directory will be a cache hit.'
const BY_PREPROCESSED_TEXT = 'It is cached by its preprocessed text, so each hit costs one run of the preprocessor.'
const MAY_MISS = 'Its result is not in this machine’s cache, so the next build may run it again.'

type Ending = Pick<JobStatus, 'reason' | 'exitCode' | 'uncached'>

/** When the launcher execs the compiler, the exit code is unknown; a remote failure or a missing output is then the evidence. */
export function hasFailed({ reason, exitCode = null, uncached }: Ending): boolean {
  return exitCode === null ? reason === 'remote-failed' || uncached?.reason === 'failed' : exitCode !== 0
}

function lookUp<T>(table: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined
}

/** Whether to mark a job as failed. For a configure test, cached or not, failing is an ordinary answer. */
export function showsAsFailed(job: Ending & Pick<JobStatus, 'compile' | 'cache'>): boolean {
  const isProbe = job.reason === 'configure-test' || (job.cache !== null && !job.compile)
  return hasFailed(job) && !isProbe
}
