import type { LookAheadFinding } from '../../look-ahead/speculation/obstacles.ts'
import type { LookAhead } from './explanation.ts'
import type { RecordedBuild } from './recorded-build.ts'
import { sumOf, type Timeline } from './timeline.ts'

const OBSTACLES: Readonly<Record<LookAheadFinding, string>> = {
  'not-listed': 'no makefile or other build file listed them',
  'other-options': 'the build used other options than its build files revealed',
  'generated-inputs': 'the build generated their sources or headers just before it compiled them',
  'no-room': 'the build reached them before another machine had room',
  'not-used': 'the compiles that ran ahead failed, or had other options or inputs than the build’s calls',
}

const STOPPED = 'the build stopped before it reached those that had been started'

/** A build that started this share of its compiles early needs no explanation. */
const ENOUGH_SHARE = 0.7

/** Whether looking ahead supplied the peers, whatever the build's `-j`. */
export function isMostlyEarly({ compiled }: Timeline): boolean {
  return compiled.filter(({ call }) => call.startedEarly).length >= ENOUGH_SHARE * compiled.length
}

/** Whether a build stopped while it had guesses. These are not recorded, so its peers were busier than its calls show. */
export function hasLeftGuesses({ hasStopped = false, lookAhead, calls }: RecordedBuild): boolean {
  return hasStopped && (lookAhead === 'not-used' || calls.some(({ startedEarly }) => startedEarly))
}

/** What looking ahead gained for a build, and why not more. Undefined if there was nothing to gain. */
export function lookAheadOf(build: RecordedBuild, timeline: Timeline): LookAhead | undefined {
  const { lookAhead, hasStopped } = build
  const { compiled } = timeline
  const early = compiled.filter(({ call }) => call.startedEarly)
  // The time that a guess waited for a slot is no gain.
  const sparedMs = sumOf(early, ({ call: { phases } }) => {
    const { totalMs = 0, remoteMs = totalMs, queueMs = 0, callMs = 0 } = phases
    return Math.max(0, remoteMs - queueMs - callMs)
  })
  const counts = { compiles: compiled.length, startedEarly: early.length, sparedMs: Math.round(sparedMs) }
  const finding = Object.hasOwn(OBSTACLES, lookAhead ?? '') ? (lookAhead as LookAheadFinding) : undefined
  // Every build that has started a guess has at least the finding `not-used`.
  const stopped = hasStopped && finding === 'not-used' ? STOPPED : undefined
  if (early.length === 0) return finding && { ...counts, obstacle: stopped ?? OBSTACLES[finding] }
  const isEnough = finding === undefined || isMostlyEarly(timeline)
  const limit = isEnough ? undefined : (stopped ?? OBSTACLES[finding === 'not-used' ? 'no-room' : finding])
  return { ...counts, obstacle: null, ...(limit && { limit }) }
}
