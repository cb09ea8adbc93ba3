import { pause } from '../base/async/repeat.ts'
import type { Slot, Slots } from '../base/async/slots.ts'
import type { Clock } from '../base/clock.ts'
import { lazy } from '../base/collections/memoize.ts'
import { GUESS_WAIT_MAX_MS } from '../base/limits/speculation-limits.ts'
import type { PeerId } from '../protocols/mesh.ts'
import { refused } from './worker-tool.ts'

/** A slot that is taken back as soon as a build needs it. */
export interface LentSlot extends Slot {
  /** Aborted when it is taken back. Whatever runs in it must end at once. */
  readonly recalled: AbortSignal
}

export interface LentSlotsComponents {
  readonly slots: Pick<Slots, 'acquire' | 'free' | 'limit' | 'used' | 'waiting' | 'subscribe'>
  /** The slots of this machine's own builds, which need cores too. */
  readonly own: Pick<Slots, 'used' | 'subscribe'>
}

/** A worker's slots. Idle ones are lent to compiles ahead, and still count as free for all other jobs. */
export class LentSlots {
  readonly #components: LentSlotsComponents
  readonly #cores: number
  /**
   * The client of each lent slot, in order of lending. The latest is taken back first, since it has done the least
   * work.
   */
  readonly #lent = new Map<AbortController, PeerId>()
  /** Slots that were taken back and are not empty yet. */
  #leaving = 0
  /** The guesses that are admitted and have no slot yet. */
  #queued = 0

  constructor(components: LentSlotsComponents, { cores }: { readonly cores: number }) {
    this.#components = components
    this.#cores = cores
    components.own.subscribe(() => this.#recall(-this.#idleCores))
  }

  /** The number of slots that run compiles ahead. */
  get lent(): number {
    return this.#lent.size
  }

  /** The number of slots that a build could have at once. */
  get free(): number {
    return Math.max(0, this.#room + this.#lent.size)
  }

  /**
   * Takes lent slots back for waiting jobs; `waiting` has the client of each. A client's own compiles ahead go on,
   * because its build will ask for their results next.
   */
  makeRoom(waiting: readonly PeerId[]): void {
    const own = Map.groupBy(this.#lent.values(), (client) => client)
    const needy = waiting.filter((client) => own.get(client)?.pop() === undefined)
    for (const client of needy.slice(Math.max(0, this.#room)))
      this.#recall(Math.max(1, 1 - this.#room), (other) => other !== client)
  }

  acquire(signal: AbortSignal): Promise<Slot> {
    return this.#components.slots.acquire(signal)
  }

  /** The number of slots that could be lent now. */
  get idle(): number {
    const { slots } = this.#components
    return Math.max(0, Math.min(slots.free - slots.waiting, this.#idleCores))
  }

  /** Rejects if no slot is idle. */
  async lend(client: PeerId, signal: AbortSignal): Promise<LentSlot> {
    if (this.idle === 0) throw refused('busy')
    const recalling = new AbortController()
    this.#lent.set(recalling, client)
    const forget = lazy(() => {
      if (!this.#lent.delete(recalling)) this.#leaving -= 1
    })
    try {
      const slot = await this.#components.slots.acquire(signal)
      const release = () => {
        forget()
        slot.release()
      }
      return { recalled: recalling.signal, release }
    } catch (error) {
      forget()
      throw error
    }
  }

  /**
   * Admits a guess that may wait for an idle slot, so that a worker does not rest between two of them. Undefined if
   * too many wait.
   */
  queue(clock: Clock, client: PeerId): { acquire(signal: AbortSignal): Promise<LentSlot>; leave(): void } | undefined {
    if (this.#queued >= this.idle + this.#cores) return undefined
    this.#queued += 1
    const leave = lazy(() => {
      this.#queued -= 1
    })
    const acquire = async (signal: AbortSignal) => {
      const until = clock.now() + GUESS_WAIT_MAX_MS
      while (this.idle === 0 && clock.now() < until && !signal.aborted) await this.#change(clock, until, signal)
      leave()
      signal.throwIfAborted()
      return this.lend(client, signal)
    }
    return { acquire, leave }
  }

  async #change(clock: Clock, until: number, signal: AbortSignal): Promise<void> {
    const { slots, own } = this.#components
    const changed = new AbortController()
    const ends = [slots, own].map((each) => each.subscribe(() => changed.abort(null)))
    await pause(clock, until - clock.now(), AbortSignal.any([signal, changed.signal]))
    for (const unsubscribe of ends) unsubscribe()
  }

  /** The slots that are free or about to be. Negative if more are in use than the limit now allows. */
  get #room(): number {
    const { slots } = this.#components
    return slots.limit - slots.used + this.#leaving
  }

  get #idleCores(): number {
    const { slots, own } = this.#components
    return this.#cores - own.used - slots.used + this.#leaving
  }

  #recall(count: number, mayLose: (client: PeerId) => boolean = () => true): void {
    const lent = [...this.#lent].filter(([, client]) => mayLose(client)).reverse()
    for (const [recalling] of lent.slice(0, Math.max(0, count))) {
      this.#lent.delete(recalling)
      this.#leaving += 1
      recalling.abort(refused('busy'))
    }
  }
}
