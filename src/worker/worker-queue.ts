import type { Slot } from '../base/async/slots.ts'
import { lazy } from '../base/collections/memoize.ts'
import { QUEUED_MAX, QUEUED_PER_CLIENT_MAX } from '../base/limits/limits.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { LentSlots } from './lent-slots.ts'

/** An admitted job. It counts as queued until it has a slot or leaves. */
export interface Admission {
  /** Resolves with a slot in the peer's turn; rejects with `signal.reason`, or when the queue is stopped. */
  acquire(signal: AbortSignal): Promise<Slot>
  /** Leaves the queue. Safe to repeat, and after the job has got its slot. */
  leave(): void
}

/** Queues jobs for slots, round-robin between peers, so that a peer with many jobs cannot starve the others. */
export class WorkerQueue {
  readonly #slots: QueueSlots
  /** Admitted jobs without a slot, by peer. Their inputs are arriving, or they are waiting. */
  readonly #admitted = new Map<PeerId, number>()
  /** Peers with waiting jobs, in turn order. The first is served next and then moves to the end. */
  readonly #waiting = new Map<PeerId, WaitingJob[]>()
  readonly #stopping = new AbortController()
  #serving: Promise<void> | undefined
  #length = 0

  constructor({ slots }: { readonly slots: QueueSlots }) {
    this.#slots = slots
  }

  get length(): number {
    return this.#length
  }

  /** Undefined if the queue is full. An admitted job must call `leave`. */
  admit(peer: PeerId): Admission | undefined {
    const own = this.#admitted.get(peer) ?? 0
    const startsAtOnce = this.#slots.free > this.#length
    if (!startsAtOnce && (own >= QUEUED_PER_CLIENT_MAX || this.#length >= QUEUED_MAX)) return undefined
    this.#count(peer, 1)
    const leave = lazy(() => this.#count(peer, -1))
    return { leave, acquire: (signal) => this.#acquire(peer, signal).finally(leave) }
  }

  /** Rejects all waiting jobs. Safe to repeat. */
  async stop(reason: Error): Promise<void> {
    this.#stopping.abort(reason)
    await this.#serving
    for (const jobs of this.#waiting.values()) for (const job of jobs) job.reject(reason)
    this.#waiting.clear()
  }

  #count(peer: PeerId, change: 1 | -1): void {
    const own = (this.#admitted.get(peer) ?? 0) + change
    if (own > 0) this.#admitted.set(peer, own)
    else this.#admitted.delete(peer)
    this.#length += change
  }

  async #acquire(peer: PeerId, signal: AbortSignal): Promise<Slot> {
    signal.throwIfAborted()
    this.#stopping.signal.throwIfAborted()
    const job = Promise.withResolvers<Slot>()
    const onAbort = () => {
      this.#forget(peer, job)
      job.reject(signal.reason)
    }
    signal.addEventListener('abort', onAbort, { once: true })
    this.#waiting.getOrInsertComputed(peer, () => []).push(job)
    this.#slots.makeRoom([...this.#waiting].flatMap(([client, jobs]) => jobs.map(() => client)))
    this.#serving ??= this.#serve()
    return job.promise.finally(() => signal.removeEventListener('abort', onAbort))
  }

  /** Acquires one slot at a time, and gives it to the peer whose turn it is by then. */
  async #serve(): Promise<void> {
    while (this.#waiting.size > 0) {
      const slot = await this.#slots.acquire(this.#stopping.signal).catch(() => undefined)
      if (slot === undefined) break // Stopped.
      const job = this.#next()
      if (job === undefined) slot.release()
      else job.resolve(slot)
    }
    this.#serving = undefined // Cleared synchronously, so that a job that arrives a microtask later starts a new loop.
  }

  #next(): WaitingJob | undefined {
    const [turn] = this.#waiting
    if (turn === undefined) return undefined
    const [peer, jobs] = turn
    const job = jobs.shift()
    this.#waiting.delete(peer)
    if (jobs.length > 0) this.#waiting.set(peer, jobs)
    return job
  }

  #forget(peer: PeerId, job: WaitingJob): void {
    const left = (this.#waiting.get(peer) ?? []).filter((each) => each !== job)
    if (left.length === 0) this.#waiting.delete(peer)
    else this.#waiting.set(peer, left)
  }
}

type QueueSlots = Pick<LentSlots, 'acquire' | 'free' | 'makeRoom'>
type WaitingJob = PromiseWithResolvers<Slot>
