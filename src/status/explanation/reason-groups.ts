import { parseSubject } from '../../base/tool-names.ts'
import { describeMiss, hasFailed, localReason } from '../reasons.ts'
import type { ReasonGroup } from './explanation.ts'
import type { RecordedCall } from './recorded-build.ts'
import { largest, sumOf, type TimedCall, type Timeline } from './timeline.ts'

export interface TimedGroup extends ReasonGroup {
  /** The group's share of the build's time, and its longest compile. */
  readonly shareMs: number
  readonly longestMs: number
}

/** Why compiles ran locally, the most frequent reason first. */
export function localGroups({ compiled }: Timeline): readonly TimedGroup[] {
  return grouped(
    compiled,
    ({ reason, cause = '' }) => reason && `${reason}:${cause}`,
    ({ reason, cause, subject }) => localReason(reason ?? '', cause, parseSubject(subject).tool),
  )
}

/** Why compiles missed the cache. Those that failed are left out, because nothing would make them hits. */
export function missGroups({ compiled }: Timeline): readonly TimedGroup[] {
  return grouped(
    compiled,
    (call) => (hasFailed(call) ? null : call.miss),
    ({ miss, sharing, subject }) => {
      const missed = describeMiss(miss ?? '', parseSubject(subject).tool)
      return missed && sharing ? { why: missed.why, remedy: sharing.remedy } : missed
    },
  )
}

/** A reason is a code, and perhaps a detail after a colon. The most frequent detail stands for its code. */
function grouped(
  calls: readonly TimedCall[],
  reasonOf: (call: RecordedCall) => string | null,
  describe: (call: RecordedCall) => Pick<ReasonGroup, 'why' | 'remedy'> | undefined,
): readonly TimedGroup[] {
  const byCode = Map.groupBy(calls, ({ call }) => reasonOf(call)?.split(':', 1)[0])
  const groups = [...byCode].flatMap(([code, members]) => {
    const [typical] =
      largest([...Map.groupBy(members, ({ call }) => reasonOf(call)).values()], ({ length }) => length) ?? []
    const text = typical && describe(typical.call)
    if (code === undefined || text === undefined) return []
    const longestMs = largest(members, ({ runMs }) => runMs)?.runMs ?? 0
    return { code, count: members.length, ...text, shareMs: sumOf(members, ({ shareMs }) => shareMs), longestMs }
  })
  return groups.sort((a, b) => b.count - a.count)
}
