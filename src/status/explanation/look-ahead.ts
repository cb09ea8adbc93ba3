import type { LookAheadFinding } from '../../scheduler/speculation/look-ahead-finding.ts'
import type { LookAhead } from './explanation.ts'
import type { RecordedBuild } from './recorded-build.ts'
import { sumOf, type Timeline } from './timeline.ts'

const OBSTACLES: Readonly<Record<LookAheadFinding, string>> = {
  'not-listed': 'the build files did not reveal these compiles',
  'no-room': 'the build reached each compile before another machine had room for it',
  'not-used': 'the guesses failed, or had other options or inputs than the build’s calls',
}

/** What looking ahead gained for a build, or why it gained nothing. Undefined if there was nothing to gain. */
export function lookAheadOf({ lookAhead }: RecordedBuild, { compiled }: Timeline): LookAhead | undefined {
  const early = compiled.filter(({ call }) => call.startedEarly)
  // The time that a guess waited for a slot is no gain.
  const sparedMs = sumOf(early, ({ call: { phases } }) => {
    const { totalMs = 0, remoteMs = totalMs, queueMs = 0, callMs = 0 } = phases
    return Math.max(0, remoteMs - queueMs - callMs)
  })
  const counts = { compiles: compiled.length, startedEarly: early.length, sparedMs: Math.round(sparedMs) }
  if (early.length > 0) return { ...counts, obstacle: null }
  const isKnown = lookAhead !== undefined && Object.hasOwn(OBSTACLES, lookAhead)
  return isKnown ? { ...counts, obstacle: OBSTACLES[lookAhead as LookAheadFinding] } : undefined
}
