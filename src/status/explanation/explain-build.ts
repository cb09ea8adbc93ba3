import { bestChange } from './changes.ts'
import type { Explanation } from './explanation.ts'
import { lookAheadOf } from './look-ahead.ts'
import { machinesOf } from './machines.ts'
import { localGroups, missGroups, type TimedGroup } from './reason-groups.ts'
import type { RecordedBuild } from './recorded-build.ts'
import { timelineOf } from './timeline.ts'

/** Explains a build's duration. It is computed only on request, so it costs a build nothing. */
export function explainBuild(build: RecordedBuild): Explanation {
  const timeline = timelineOf(build)
  const [local, misses] = [localGroups(timeline), missGroups(timeline)]
  const machines = machinesOf(build, timeline, local)
  const shown = ({ shareMs: _shareMs, longestMs: _longestMs, ...group }: TimedGroup) => group
  const lookAhead = lookAheadOf(build, timeline)
  return {
    time: timeline.time,
    machines: machines.map(({ obstacle: _obstacle, freeSlots: _freeSlots, ...use }) => use),
    local: local.map(shown),
    misses: misses.map(shown),
    ...(lookAhead && { lookAhead }),
    bestChange: bestChange({ build, timeline, machines, local, misses }),
  }
}
