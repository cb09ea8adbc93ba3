import type { Clock } from '../../base/clock.ts'
import type { Random } from '../../base/random.ts'
import type { ToolchainId } from '../../compiler/toolchain/toolchain.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { isSchedulable, type KnownPeer, type PeerTable } from '../peers/peer-table.ts'
import type { JobCosts } from './job-costs.ts'
import { PeerLoads } from './peer-loads.ts'
import {
  capacity,
  expectedMs,
  hasFreeSlot,
  type Placement,
  type PlacementJob,
  type PlacementLocal,
  type PlacementPeer,
  place,
  placeIdle,
} from './placement.ts'
import type { RelativeSpeeds } from './relative-speeds.ts'

/** A slot on a peer that is reserved for a job. */
export interface Lease {
  readonly to: 'peer'
  readonly peer: PeerId
  /** How long the job should take there. */
  readonly expectedMs: number
  /** Set if the slot is taken only when the job is ready to be sent. Resolves once the peer has room. */
  readonly take?: () => Promise<void>
  /** Whether the job is surely still queued there: the peer has as many earlier jobs of ours as it has slots. */
  readonly waits?: () => boolean
  /** Reports how long the job waited for a slot at the peer. */
  readonly waited?: (ms: number) => void
  /** Safe to repeat. */
  release(): void
}

/** Where a job is to run. */
export type Assignment = Lease | LocalAssignment

interface LocalAssignment {
  readonly to: 'local'
  readonly reason: Extract<Placement, { to: 'local' }>['reason'] | 'toolchain-in-transit'
}

export interface DispatcherComponents {
  readonly clock: Clock
  readonly random: Random
  readonly peers: Pick<PeerTable, 'alive' | 'schedulable' | 'subscribe'>
  /** The number of idle cores on this machine. */
  readonly freeCores: () => number
  readonly relativeSpeeds: Pick<RelativeSpeeds, 'of' | 'asLocal' | 'local'>
  readonly costs: Pick<JobCosts, 'typicalMs'>
  readonly latencyMs: (peer: PeerId) => number | undefined
  /** Set if workers fetch this machine's toolchains. */
  readonly arrivals?:
    | { readonly toolchains: { isOnItsWay(id: ToolchainId): boolean }; readonly idleCores: () => number }
    | undefined
}

/** What the dispatcher knows of a job. */
export type DispatchJob = Pick<
  PlacementJob,
  'toolchain' | 'costMs' | 'memoryBytes' | 'brief' | 'prefersLocal' | 'prefersPeer' | 'compatible' | 'refusedBy'
> & {
  /** The job waits for a peer however long that takes, and never takes a local core. */
  readonly remoteOnly?: true
  /** How many local cores it may use, given the number of idle ones. */
  readonly localRoom?: (idleCores: number) => number
  /** The cost of the jobs that will follow it for certain. Slower machines are worth using until those are done. */
  readonly backlogMs?: () => number
  /** The only peers that may get it. */
  readonly only?: ReadonlySet<PeerId> | undefined
}

interface WaitingJob extends Omit<PlacementJob, 'beforeMs'>, DispatchJob {
  readonly since: number
  readonly settle: (lease: Assignment) => void
}

/** Peers fall silent without an event, so waiting jobs are reconsidered this often. */
const POLL_MS = 250
/** The weight of the latest job in the moving average. */
const UNSEEN_WAIT_SHARE = 0.1
/** Older waiting times say nothing about current contention. */
const UNSEEN_WAIT_FRESH_MS = 5_000
/** A job that is placed locally has taken its slot after this long. Until then, that core counts as busy. */
const LOCAL_RESERVATION_MS = 50

/** Announcements are batched for this long per peer: not at all among ten peers, for 25 ms among 250. */
const BATCH_PER_PEER_MS = 0.1

/** Queues the jobs that no peer has room for, and places each as soon as there is room. */
export class Dispatcher {
  readonly #components: DispatcherComponents
  readonly #loads: PeerLoads
  readonly #waiters = new Set<WaitingJob>()
  readonly #listeners = new Set<() => void>()
  #reservedCores = 0
  #unseenWait = { ms: 0, at: Number.NEGATIVE_INFINITY }
  #isPolling = false
  /** When the waiting jobs were last placed, and among how many peers. */
  #servedAt = Number.NEGATIVE_INFINITY
  #servedAmong = 0
  /** Whether a batch of announcements is pending. */
  #batching = false

  constructor(components: DispatcherComponents) {
    this.#components = components
    this.#loads = new PeerLoads(components)
    const onAnnouncement = () => this.#onAnnouncement()
    components.peers.subscribe({ joined: onAnnouncement, changed: onAnnouncement, left: onAnnouncement })
  }

  /** Where the job would go now. Reserves nothing. */
  look(job: DispatchJob): Placement | LocalAssignment {
    const placement = this.#place({ ...job, tried: new Set(), beforeMs: 0 }, this.#candidates())
    return placement.to === 'local' ? this.#explained(placement, job) : placement
  }

  /** How many compiles with this toolchain all peers together run at once. */
  slotsFor(toolchain: ToolchainId): number {
    const able = this.#candidates().filter(({ toolchains }) => toolchains.has(toolchain))
    return able.reduce((slots, peer) => slots + capacity(peer), 0)
  }

  /** Leases a slot on `peer`, if that is where the job would go now. */
  reserve(job: DispatchJob, peer: PeerId): Lease | undefined {
    if (this.#waiters.size > 0) return undefined // Waiting jobs come first.
    const placement = this.look(job)
    return placement.to === 'peer' && placement.peer === peer ? this.#lease(peer, job) : undefined
  }

  /** An idle slot for a second attempt at a job, on a peer that is not in `tried` or on this machine. */
  reserveIdle(job: DispatchJob, tried: ReadonlySet<PeerId>): Lease | { readonly to: 'here' } | undefined {
    if (this.#waiters.size > 0) return undefined
    const { random } = this.#components
    const place = placeIdle({ ...job, tried }, this.#candidates(), this.#local(job), random)
    return place?.to === 'peer' ? this.#lease(place.peer, job) : place
  }

  /** Leases a slot on a peer that is not in `tried`, waiting if necessary, or decides that the job runs locally. */
  async acquire(job: DispatchJob, tried: ReadonlySet<PeerId>, signal: AbortSignal): Promise<Assignment> {
    signal.throwIfAborted()
    return new Promise((resolve, reject) => {
      const onAbort = () => {
        this.#waiters.delete(waiter)
        reject(signal.reason)
      }
      const settle = (lease: Assignment) => {
        signal.removeEventListener('abort', onAbort)
        resolve(lease)
      }
      const waiter = { ...job, tried, settle, since: this.#components.clock.now() }
      signal.addEventListener('abort', onAbort, { once: true })
      this.#waiters.add(waiter)
      this.#serve()
    })
  }

  /** Counts a compile ahead as load on a peer, since a build lets it go on. Returns a function that ends this. */
  countAhead(peer: PeerId, { costMs, memoryBytes }: Omit<DispatchJob, 'toolchain'>): () => void {
    const held = this.#loads.hold(peer, { costMs, memoryBytes }, 'ahead')
    return () => {
      if (held.release()) this.#serve()
    }
  }

  /** The peers that guesses may go to: none while a real job waits for one. */
  sparePeers(): readonly PlacementPeer[] {
    return this.#waiters.size > 0 ? [] : this.#candidates()
  }

  /** Calls `listener` whenever a peer may have gained room that no job waits for. */
  subscribe(listener: () => void): void {
    this.#listeners.add(listener)
  }

  /** Call this when a local slot is released. */
  localSlotFreed(): void {
    this.#serve()
  }

  /** Handles an announcement. Placement compares all waiting jobs with all peers, so large meshes batch them. */
  #onAnnouncement(): void {
    if (this.#batching) return
    const { clock } = this.#components
    const restMs = this.#servedAt + this.#servedAmong * BATCH_PER_PEER_MS - clock.now()
    if (restMs < 1 || this.#waiters.size === 0) this.#serve()
    else void this.#serveIn(restMs)
  }

  async #serveIn(ms: number): Promise<void> {
    this.#batching = true
    await this.#components.clock.sleep(ms)
    this.#batching = false
    this.#serve()
  }

  #serve(): void {
    if (this.#waiters.size > 0) this.#placeWaiters()
    if (this.#waiters.size === 0) for (const listener of this.#listeners) listener()
  }

  #placeWaiters(): void {
    let candidates = this.#candidates()
    this.#servedAt = this.#components.clock.now()
    this.#servedAmong = candidates.length
    let beforeMs = 0
    for (const waiter of [...this.#waiters].sort(costliestFirst)) {
      const placement = this.#place({ ...waiter, beforeMs }, candidates)
      if (placement.to === 'wait') {
        beforeMs += waiter.costMs
        continue
      }
      this.#waiters.delete(waiter)
      if (placement.to === 'local' && placement.reason !== 'no-peers' && placement.reason !== 'peers-lost')
        void this.#reserveCore()
      waiter.settle(placement.to === 'peer' ? this.#lease(placement.peer, waiter) : this.#explained(placement, waiter))
      if (placement.to === 'peer') candidates = this.#withUpdatedLoad(placement.peer, candidates)
    }
    if (this.#waiters.size > 0 && !this.#isPolling) void this.#poll()
  }

  async #poll(): Promise<void> {
    this.#isPolling = true
    while (this.#waiters.size > 0) {
      await this.#components.clock.sleep(POLL_MS)
      this.#serve()
    }
    this.#isPolling = false
  }

  async #reserveCore(): Promise<void> {
    this.#reservedCores += 1
    await this.#components.clock.sleep(LOCAL_RESERVATION_MS)
    this.#reservedCores -= 1
    this.#serve()
  }

  #place(job: PlacementJob & DispatchJob, candidates: readonly PlacementPeer[]): Placement {
    const local = this.#local(job)
    const { only } = job
    const allowed = only === undefined ? candidates : candidates.filter(({ id }) => only.has(id))
    const queued = job.backlogMs ? { ...job, beforeMs: job.beforeMs + job.backlogMs() } : job
    const placement = place(
      queued,
      allowed,
      job.remoteOnly ? { ...local, freeCores: 0 } : local,
      this.#components.random,
    )
    if (placement.to === 'local' && placement.reason === 'no-toolchain' && this.#awaitsToolchain(job))
      return { to: 'wait' }
    if (placement.to !== 'local' || !job.remoteOnly || only === undefined) return placement
    // This job has nowhere else to go, so it waits until a silent peer answers again or is gone.
    const mayReturn = (peer: KnownPeer) => only.has(peer.id) && !job.tried.has(peer.id) && !isSchedulable(peer)
    return this.#components.peers.alive().some(mayReturn) ? { to: 'wait' } : placement
  }

  /**
   * While a toolchain is being shipped, a job that has no local core to itself waits here. A peer may still get it, and
   * it does not take CPU time from the transfer.
   */
  #awaitsToolchain({ toolchain, remoteOnly }: DispatchJob): boolean {
    const { arrivals } = this.#components
    if (arrivals === undefined || (!remoteOnly && arrivals.idleCores() > this.#reservedCores)) return false
    return arrivals.toolchains.isOnItsWay(toolchain)
  }

  #explained(placement: Extract<Placement, { to: 'local' }>, { toolchain }: DispatchJob): LocalAssignment {
    const isOnItsWay =
      placement.reason === 'no-toolchain' && this.#components.arrivals?.toolchains.isOnItsWay(toolchain)
    return isOnItsWay ? { to: 'local', reason: 'toolchain-in-transit' } : placement
  }

  #local({ localRoom }: DispatchJob): PlacementLocal {
    const { freeCores, relativeSpeeds } = this.#components
    return {
      freeCores: (localRoom?.(freeCores()) ?? freeCores()) - this.#reservedCores,
      relativeSpeed: relativeSpeeds.local,
      unseenWaitMs: this.#unseenWaitMs(),
    }
  }

  #unseenWaitMs(): number {
    const { ms, at } = this.#unseenWait
    return this.#components.clock.now() - at < UNSEEN_WAIT_FRESH_MS ? ms : 0
  }

  #candidates(): readonly PlacementPeer[] {
    return this.#components.peers.schedulable().map((peer) => this.#loads.of(peer))
  }

  /** The same candidates, with fresh figures for a peer that has just got a job. */
  #withUpdatedLoad(peer: PeerId, candidates: readonly PlacementPeer[]): readonly PlacementPeer[] {
    const known = this.#components.peers.schedulable().find(({ id }) => id === peer)
    return known ? candidates.map((each) => (each.id === peer ? this.#loads.of(known) : each)) : this.#candidates()
  }

  #lease(peer: PeerId, { costMs, memoryBytes }: DispatchJob): Lease {
    const found = this.#candidates().find(({ id }) => id === peer)
    const takesMs = found === undefined ? costMs : expectedMs(found, costMs)
    const held = this.#loads.hold(peer, { costMs, memoryBytes }, 'build')
    const release = () => {
      if (held.release()) this.#serve()
    }
    const atOnce = found === undefined ? 1 : capacity(found)
    const waits = () => held.position() >= atOnce
    const lookedFree = found !== undefined && hasFreeSlot(found)
    const waited = (ms: number) => {
      if (!lookedFree) return
      const before = this.#unseenWaitMs()
      this.#unseenWait = { ms: before + UNSEEN_WAIT_SHARE * (ms - before), at: this.#components.clock.now() }
    }
    return { to: 'peer', peer, expectedMs: takesMs, waits, waited, release }
  }
}

/** The most expensive job decides when a build ends. Waiting time counts as cost, so that no job starves. */
function costliestFirst(a: WaitingJob, b: WaitingJob): number {
  return b.costMs - b.since - (a.costMs - a.since)
}
