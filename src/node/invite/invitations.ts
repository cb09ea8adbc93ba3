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
