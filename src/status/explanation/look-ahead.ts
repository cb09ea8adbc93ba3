import type { LookAheadFinding } from '../../scheduler/speculation/look-ahead-finding.ts'
import type { LookAhead } from './explanation.ts'
import type { RecordedBuild } from './recorded-build.ts'
import { sumOf, type Timeline } from './timeline.ts'

const OBSTACLES: Readonly<Record<LookAheadFinding, string>> = {
  'not-listed': 'the build files did not reveal them',
  'other-options': 'the build used other options than its build files revealed',
  'generated-inputs': 'the build generated their sources or headers just before it compiled them',
  'no-room': 'the build reached them before another machine had room',
  'not-used': 'the guesses failed, or had other options or inputs than the build’s calls',
}

/** A build that started this share of its compiles early needs no explanation. */
const ENOUGH_SHARE = 0.7

/** What looking ahead gained for a build, and why not more. Undefined if there was nothing to gain. */
export function lookAheadOf({ lookAhead }: RecordedBuild, { compiled }: Timeline): LookAhead | undefined {
  const early = compiled.filter(({ call }) => call.startedEarly)
  // The time that a guess waited for a slot is no gain.
  const sparedMs = sumOf(early, ({ call: { phases } }) => {
    const { totalMs = 0, remoteMs = totalMs, queueMs = 0, callMs = 0 } = phases
    return Math.max(0, remoteMs - queueMs - callMs)
  })
  const counts = { compiles: compiled.length, startedEarly: early.length, sparedMs: Math.round(sparedMs) }
  const finding = Object.hasOwn(OBSTACLES, lookAhead ?? '') ? (lookAhead as LookAheadFinding) : undefined
  if (early.length === 0) return finding && { ...counts, obstacle: OBSTACLES[finding] }
  const isEnough = finding === undefined || early.length >= ENOUGH_SHARE * compiled.length
  // Every build that has started a guess has at least the finding `not-used`.
  const limit = isEnough ? undefined : OBSTACLES[finding === 'not-used' ? 'no-room' : finding]
  return { ...counts, obstacle: null, ...(limit && { limit }) }
}
