import { added, fields, type Shaped, text } from '../base/data/shape.ts'
import type { UncacheableReason } from './cacheable.ts'
import type { Doubt } from './inputs/input-check.ts'

/** Why a call was not looked up in the cache, or why its result was not stored. */
export interface Uncached {
  readonly reason: UncachedReason
  /** The file, option or variable behind it. */
  readonly cause?: string | undefined
}

/** `status/uncached-reasons.ts` explains each of them. */
export type UncachedReason =
  | UncacheableReason
  | Doubt['cause']
  | 'untouched'
  | 'other-command'
  | 'cache-off'
  | 'inputs-unknown'
  | 'unlisted-input'
  | 'unreadable-input'
  | 'assembler-input'
  | 'option-pragma'
  | 'unicode-space'
  | 'modules'
  | 'precompiled-header'
  | 'preprocess-failed'
  | 'input-too-large'
  | 'also-links'
  | 'failed-on-peer'
  | 'inexact'
  | 'terminal'
  | 'outputs-unclear'
  | 'messages-unrepeatable'
  | 'side-effect'
  | 'unobserved'
  | 'tracing-refused'
  | 'reports-times'
  | 'no-room'
  | 'unproven'

/** The objection to a result whose inputs may have changed. */
export function uncachedFor(doubt: Doubt | undefined): Uncached | undefined {
  return doubt && { reason: doubt.cause, cause: doubt.path }
}

/** For checks that have nothing more to say. */
export const UNPROVEN: Uncached = { reason: 'unproven' }

/** The objection of a check that only says yes or no. An error is no proof. */
export async function unlessProven(isValid: Promise<boolean>): Promise<Uncached | undefined> {
  return (await isValid.catch(() => false)) ? undefined : UNPROVEN
}

/** A reason as JSON has it. A newer version may know other codes. */
export const isReasonWithCause = fields({ reason: text, cause: added(text) })
export type ReasonWithCause = Shaped<typeof isReasonWithCause>
