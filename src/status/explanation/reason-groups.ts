import { causeText } from '../../action/preload-cause.ts'
import { parseSubject } from '../../base/programs/tool-names.ts'
import { describeMiss, hasFailed, whyLocal } from '../reasons.ts'
import { describeUncached, type Explained } from '../uncached-reasons.ts'
import { CAUSES_MAX, type ReasonGroup } from './explanation.ts'
import type { RecordedCall } from './recorded-build.ts'
import { largest, sumOf, type TimedCall, type Timeline } from './timeline.ts'

export interface TimedGroup extends ReasonGroup {
  /** The group's share of the build's time, and its longest compile. */
  readonly shareMs: number
  readonly longestMs: number
}

/** Why compiles ran locally, the most frequent reason first. */
export function localGroups({ compiled }: Timeline): readonly TimedGroup[] {
  return grouped(compiled, (call) => call.reason && `${call.reason}:${causeText(call) ?? ''}`, whyLocal)
}

/**
 * Only about one first miss in 64 is compared with colleagues' compiles (cache/previous-actions.ts). If half of those
 * were found, they stand for the others that are bound to their directories.
 */
const INFERRED_PER_SAMPLE_MAX = 128

const NO_LOOKUP = { why: 'it was not looked up', remedy: '`hg why FILE` explains a single compile.' }

/** Such a compile will miss next time too, so this reason comes before that of its miss. */
function whyUncached(call: RecordedCall): Explained | undefined {
  const { uncached, miss } = call
  const text =
    (uncached?.reason === 'untouched' ? whyLocal(call) : undefined) ?? (uncached && describeUncached(uncached))
  const what = miss === null ? 'it was not looked up' : 'its result was not stored'
  return text && { ...text, why: `${what}, because ${text.why}` }
}

/** Why compiles missed the cache. Those that failed are left out, because nothing would make them hits. */
export function missGroups({ compiled }: Timeline): readonly TimedGroup[] {
  const isBound = ({ miss, sharing }: RecordedCall) => miss === 'first-time' && sharing !== undefined
  const bound = compiled.filter(({ call }) => isBound(call)).length
  const found = compiled.filter(({ call }) => call.miss === 'other-directory').length
  const isInferred = bound > 0 && found > 1 && bound <= found * INFERRED_PER_SAMPLE_MAX
  const missOf = (call: RecordedCall) => (isInferred && isBound(call) ? 'other-directory' : call.miss)
  return grouped(
    compiled,
    (call) => {
      if (hasFailed(call)) return null
      const { uncached, miss, phases } = call
      const detail = uncached && `:${uncached.reason}:${call.reason}:${uncached.cause ?? causeText(call)}`
      if (miss === null) return 'lookupMs' in phases ? null : `no-lookup${detail ?? ''}`
      return detail ? `${missOf(call)?.split(':', 1)[0]}${detail}` : missOf(call)
    },
    (call) => {
      if (call.miss === null || call.uncached) return whyUncached(call) ?? NO_LOOKUP
      const missed = describeMiss(missOf(call) ?? '', parseSubject(call.subject).tool)
      if (missed === undefined || missOf(call) !== 'other-directory') return missed
      const why = isInferred ? `judging by ${found} of them, ${missed.why}` : missed.why
      return call.sharing ? { why: `${why}; ${call.sharing.why}`, remedy: call.sharing.remedy } : { ...missed, why }
    },
  )
}

/** A reason is a code, and perhaps its cause after a colon. A group has the words of its most frequent cause. */
function grouped(
  calls: readonly TimedCall[],
  reasonOf: (call: RecordedCall) => string | null,
  describe: (call: RecordedCall) => Explained | undefined,
): readonly TimedGroup[] {
  const byCode = Map.groupBy(calls, ({ call }) => reasonOf(call)?.split(':', 1)[0])
  const groups = [...byCode].flatMap(([code, members]) => {
    if (code === undefined) return []
    const described = [...Map.groupBy(members, ({ call }) => reasonOf(call)).values()].flatMap((alike) => {
      const text = alike[0] && describe(alike[0].call)
      return text ? { ...text, count: alike.length } : []
    })
    const causes = [...Map.groupBy(described, ({ why }) => why)]
      .map(([why, alike]) => ({ count: sumOf(alike, ({ count }) => count), why }))
      .sort(byCount)
    const [main] = causes
    const text = described.find(({ why }) => why === main?.why)
    if (main === undefined || text === undefined) return []
    return {
      ...text,
      code,
      count: members.length,
      ...(causes.length > 1 && { why: `for ${main.count} of them, ${main.why}`, causes: causes.slice(0, CAUSES_MAX) }),
      shareMs: sumOf(members, ({ shareMs }) => shareMs),
      longestMs: largest(members, ({ runMs }) => runMs)?.runMs ?? 0,
    }
  })
  return groups.sort(byCount)
}

function byCount(one: Pick<ReasonGroup, 'count'>, other: Pick<ReasonGroup, 'count'>): number {
  return other.count - one.count
}
