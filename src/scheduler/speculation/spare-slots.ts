import { AHEAD_PEER_REST_MS } from '../../base/ahead-limits.ts'
import type { Clock } from '../../base/clock.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { KnownPeer } from '../peers/peer-table.ts'
import type { Dispatcher, DispatchJob, Lease } from '../placing/dispatcher.ts'
import { capacity, type PlacementPeer, spareRoom } from '../placing/placement.ts'

export interface SpareSlotsComponents {
  readonly clock: Clock
  readonly dispatcher: Pick<Dispatcher, 'sparePeers' | 'countAhead' | 'subscribe'>
  readonly peers: () => readonly KnownPeer[]
}

/** A peer for which another guess should be started. */
export interface SpareSlot {
  readonly peer: PlacementPeer
  /** Whether it has an idle slot that no other guess is meant for. */
  readonly isFree: boolean
}

/** A lease for a guess. It takes a slot only when the guess has been planned and preprocessed. */
export interface SpareLease extends Lease {
  /** The build has asked for the guess, so it no longer waits at the client. */
  hurry(): void
  /** The peer had no room after all. */
  refused(): void
}

/** A guess that has not been sent yet. */
interface Booking {
  readonly peer: PeerId
  /** Set once it is ready. */
  send?: (room: 'free' | 'queued') => void
}

/** Workers before 0.4.0 let no guess wait. One that has refused to is not asked again for this long. */
const NO_QUEUE_MS = 30_000
/** For each slot of a full peer, this many guesses are preprocessed in advance. */
const PREPARED_PER_SLOT = 1 / 2

/** Finds the room for guesses that peers have once all real compiles are placed. */
export class SpareSlots {
  readonly #components: SpareSlotsComponents
  /** Until when each peer gets no guess, and none that would have to wait. */
  readonly #refused = { free: new Map<PeerId, number>(), queued: new Map<PeerId, number>() }
  /** The oldest first. */
  readonly #bookings = new Set<Booking>()

  constructor(components: SpareSlotsComponents) {
    this.#components = components
    components.dispatcher.subscribe(() => this.#sendReady())
  }

  /** The number of guesses that are being planned, looked up or preprocessed. */
  get preparing(): number {
    return [...this.#bookings].filter(({ send }) => send === undefined).length
  }

  /** All peers that take guesses, and those that need another, the best first. */
  find(needsText: (peer: PlacementPeer) => boolean): {
    readonly all: readonly PlacementPeer[]
    readonly spare: readonly SpareSlot[]
  } {
    const { dispatcher, peers } = this.#components
    // Version 0.1.0 cannot preempt, so builds would wait behind guesses.
    const preempting = new Set(peers().flatMap(({ id, announcement }) => (announcement.ahead === undefined ? [] : id)))
    const all = dispatcher.sparePeers().filter(({ id }) => preempting.has(id))
    const bookings = Map.groupBy(this.#bookings, ({ peer }) => peer)
    const spare = all.flatMap((peer) => {
      const room = this.#roomAt(peer)
      if (room === undefined) return []
      const booked = bookings.get(peer.id)?.length ?? 0
      const prepared = peer.inFlight > 0 && needsText(peer) ? Math.ceil(PREPARED_PER_SLOT * capacity(peer)) : 0
      return booked < room.free + Math.max(room.queued, prepared) ? { peer, isFree: booked < room.free } : []
    })
    spare.sort((a, b) => Number(b.isFree) - Number(a.isFree) || b.peer.relativeSpeed - a.peer.relativeSpeed)
    return { all, spare }
  }

  lease({ peer }: SpareSlot, job: DispatchJob): SpareLease {
    const { clock, dispatcher } = this.#components
    const booking: Booking = { peer: peer.id }
    const taken = Promise.withResolvers<void>()
    let sent: { readonly room: 'free' | 'queued'; readonly uncount: () => void } | undefined
    const send: Booking['send'] = (room) => {
      if (this.#bookings.delete(booking)) sent = { room, uncount: dispatcher.countAhead(peer.id, job) }
      taken.resolve()
    }
    this.#bookings.add(booking)
    return {
      to: 'peer',
      peer: peer.id,
      expectedMs: job.costMs / peer.relativeSpeed,
      take: () => {
        booking.send = send
        this.#sendReady()
        return taken.promise
      },
      hurry: () => send('free'),
      refused: () => {
        if (sent?.room === 'queued') this.#refused.queued.set(peer.id, clock.now() + NO_QUEUE_MS)
        else this.#refused.free.set(peer.id, clock.now() + AHEAD_PEER_REST_MS)
      },
      release: () => {
        this.#bookings.delete(booking)
        sent?.uncount()
      },
    }
  }

  /** A guess for a peer that has left is sent too, so that it fails and is made again. */
  #sendReady(): void {
    const { dispatcher, peers } = this.#components
    const ready = [...this.#bookings].filter(({ send }) => send !== undefined)
    const spare = ready.length > 0 ? dispatcher.sparePeers() : []
    for (const [id, bookings] of Map.groupBy(ready, ({ peer }) => peer)) {
      const peer = spare.find((each) => each.id === id)
      const hasLeft = peer === undefined && !peers().some((each) => each.id === id)
      const { free = hasLeft ? bookings.length : 0, queued = 0 } = (peer && this.#roomAt(peer)) ?? {}
      for (const [at, { send }] of bookings.slice(0, free + queued).entries()) send?.(at < free ? 'free' : 'queued')
    }
  }

  #roomAt(peer: PlacementPeer): ReturnType<typeof spareRoom> {
    for (const refused of Object.values(this.#refused))
      for (const [id, until] of refused) if (until <= this.#components.clock.now()) refused.delete(id)
    const room = this.#refused.free.has(peer.id) ? undefined : spareRoom(peer)
    return room && this.#refused.queued.has(peer.id) ? { ...room, queued: 0 } : room
  }
}
