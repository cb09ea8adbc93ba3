import type { Clock } from '../../base/clock.ts'

/** How long a failed attempt counts. */
export const ATTEMPT_WINDOW_MS = 60_000
/** More than a user needs, since typos are caught before anything is sent. */
export const ATTEMPTS_PER_HOST_MAX = 5
/** Bounds the work and memory that a stranger with many addresses can cause. */
export const ATTEMPTS_MAX = 60

/** An admitted attempt counts as failed until `succeeded` is called, so concurrent ones cannot exceed the limit. */
export type AttemptVerdict = { readonly succeeded: () => void } | { readonly retryAfterMs: number }

/** Limits failed attempts to redeem an invitation, per address and in total. */
export class AttemptLimit {
  readonly #clock: Pick<Clock, 'now'>
  /** Oldest first. */
  #attempts: readonly { readonly host: string; readonly endsAt: number }[] = []

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  admit(host: string): AttemptVerdict {
    const now = this.#clock.now()
    const recent = this.#attempts.filter(({ endsAt }) => endsAt > now)
    const blocking = recent.filter((each) => each.host === host).at(-ATTEMPTS_PER_HOST_MAX) ?? recent.at(-ATTEMPTS_MAX)
    if (blocking !== undefined) return { retryAfterMs: blocking.endsAt - now }
    const attempt = { host, endsAt: now + ATTEMPT_WINDOW_MS }
    this.#attempts = [...recent, attempt]
    return {
      succeeded: () => {
        this.#attempts = this.#attempts.filter((each) => each !== attempt)
      },
    }
  }
}
