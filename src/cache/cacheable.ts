import type { Clock } from '../base/clock.ts'
import { ACTION_PRINTED_MAX_BYTES } from '../base/limits/cache-limits.ts'

/** Why a compile is not looked up or stored in the cache. */
export type UncacheableReason =
  /** It may use `__TIME__`. */
  | 'tells-time'
  /** It may use `__TIMESTAMP__`. */
  | 'tells-timestamp'
  | 'failed'
  | 'prints-much'
  /** It used `__DATE__`, and the date changed during the compile. */
  | 'date-changed'

/** Which of the time macros a compile may expand. */
export interface ClockUse {
  readonly usesDate: boolean
  readonly usesTime: boolean
  readonly usesTimestamp: boolean
  /** How far the compiler's local time is ahead of UTC. Set where the key depends on the date. */
  readonly utcOffsetSeconds?: number | undefined
}

/** Why looking up a compile would be pointless, or undefined if it should be looked up. */
export function whyNotLookedUp({ usesTime, usesTimestamp }: ClockUse): UncacheableReason | undefined {
  if (usesTime) return 'tells-time'
  return usesTimestamp ? 'tells-timestamp' : undefined
}

/** A reading of both clocks. */
export interface Moment {
  /** The monotonic clock. */
  readonly now: number
  /** The wall clock, which file timestamps use. */
  readonly wallTime: number
}

/** A finished compile. */
export interface EndedRun {
  readonly clock: ClockUse
  /** Undefined when a signal ended it. */
  readonly exitCode: number | undefined
  readonly stdoutBytes: number
  /** Just before the inputs were scanned, and just after the compile ended. */
  readonly began: Moment
  readonly ended: Moment
}

/** Why a finished compile's result must not be stored, whatever became of its inputs. */
export function whyNotStored(compile: EndedRun): UncacheableReason | undefined {
  const { clock, began, ended } = compile
  const nothing = whyNothingToStore(compile)
  if (nothing !== undefined) return nothing
  if (clock.usesDate && localDate(began.wallTime, clock) !== localDate(ended.wallTime, clock)) return 'date-changed'
  return whyNotLookedUp(clock)
}

/** Like `whyNotStored`, for a compile that uses no time macros. */
export function whyNothingToStore(run: Pick<EndedRun, 'exitCode' | 'stdoutBytes'>): UncacheableReason | undefined {
  if (run.exitCode !== 0) return 'failed'
  return run.stdoutBytes > ACTION_PRINTED_MAX_BYTES ? 'prints-much' : undefined
}

/** The date that `__DATE__` has for a compile, in the form `2030-01-31`. */
export function localDate(wallTime: number, { utcOffsetSeconds = 0 }: Pick<ClockUse, 'utcOffsetSeconds'>): string {
  return new Date(wallTime + 1000 * utcOffsetSeconds).toISOString().slice(0, 10)
}

/** Reads both clocks. */
export function momentOf(clock: Clock): Moment {
  return { now: clock.now(), wallTime: clock.wallTime() }
}
