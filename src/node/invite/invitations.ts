import type { Clock } from '../../base/clock.ts'
import type { Random } from '../../base/random.ts'
import type { CodeState } from '../libp2p/mdns-message.ts'
import { type InviteCode, newCode, preSharedKey } from './code.ts'

/** Long enough to walk to another machine, and shorter than the idle time after which a build's node exits. */
export const INVITATION_VALID_MS = 10 * 60_000
/** How long an invitation is remembered, so that a late joiner is told why its code is refused. */
export const INVITATION_KEPT_MS = 60 * 60_000
/** Enough for an office at once. Beyond it the oldest invitation is forgotten. */
export const INVITATIONS_MAX = 64

export interface InvitationsComponents {
  readonly clock: Pick<Clock, 'now' | 'wallTime'>
  readonly random: Random
}

/** One invitation, which admits any number of machines until it expires. */
export interface Invitation {
  readonly preSharedKey: Buffer
  readonly ageMs: () => number
}

/** Returns a function for the time since now. The monotonic clock stops while a laptop sleeps, and the wall clock can be set back. */
export function stopwatch(clock: InvitationsComponents['clock']): () => number {
  const [startedAt, startedAtWallTime] = [clock.now(), clock.wallTime()]
  return () => Math.max(clock.now() - startedAt, clock.wallTime() - startedAtWallTime)
}

/** The invitations that this node has issued. They exist only in memory. */
export class Invitations {
  readonly #components: InvitationsComponents
  /** By id, oldest first. */
  readonly #issued = new Map<string, Invitation>()

  constructor(components: InvitationsComponents) {
    this.#components = components
  }

  async issue(): Promise<InviteCode> {
    const { clock, random } = this.#components
    const code = newCode(random)
    const key = await preSharedKey(code)
    if (this.#issued.has(code.id)) return this.issue()
    this.#issued.set(code.id, { preSharedKey: key, ageMs: stopwatch(clock) })
    for (const id of [...this.#issued.keys()].slice(0, -INVITATIONS_MAX)) this.#issued.delete(id)
    return code
  }

  find(id: string): Invitation | undefined {
    const invitation = this.#issued.get(id)
    return invitation !== undefined && invitation.ageMs() < INVITATION_KEPT_MS ? invitation : undefined
  }

  /** The state of the latest code; undefined if none is remembered. */
  get state(): CodeState | undefined {
    const latest = this.find([...this.#issued.keys()].at(-1) ?? '')
    return latest && (latest.ageMs() < INVITATION_VALID_MS ? 'valid' : 'expired')
  }
}

/** How long a failed attempt counts. */
export const ATTEMPT_WINDOW_MS = 60_000
/** More than a user needs, since typos are caught before anything is sent. */
export const ATTEMPTS_PER_HOST_MAX = 5
/** Bounds the work and memory that a stranger with many addresses can cause. */
export const ATTEMPTS_MAX = 60

/** An admitted attempt counts as failed until `succeeded` is called, so concurrent ones cannot exceed the limit. */
type AttemptVerdict = { readonly succeeded: () => void } | { readonly retryAfterMs: number }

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
