import { COUNTED_CAUSES } from '../../action/local-reason.ts'
import type { Random } from '../../base/random.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { ToolchainId } from '../../toolchain/toolchain.ts'
import { isSchedulable, type KnownPeer, type PeerTable } from '../peers/peer-table.ts'
import { type Demand, demandOf } from './demand.ts'
import { JobQueue, type Queued } from './job-queue.ts'
import { capacity, PeerLoads, type PeerLoadsComponents, type PlacementPeer } from './peer-loads.ts'
import {
  allowedPeers,
  canRun,
  expectedMs,
  freeSlots,
  isPreemptible,
  JOB_KINDS,
  type LocalPlacement,
  type Placement,
  type PlacementJob,
  place,
} from './placement.ts'
import { FAR_SLOWER, type RelativeSpeeds } from './relative-speeds.ts'

/** A slot on a peer that is reserved for a job. */
export interface Lease {
  readonly to: 'peer'
  readonly peer: PeerId
  /** How long the job should take there. */
  readonly expectedMs: number
  /** Whether the job is surely still queued there: the peer has as many earlier jobs of ours as it has slots. */
  readonly waits?: () => boolean
  /** Whether the peer is to treat the job as a call, even if it is a guess. */
  readonly keepsSlot?: boolean
  /** Reports that the peer had no room after all. */
  readonly refused?: () => void
  /** Safe to repeat. */
  release(): void
}

/** Where a job is to run. Only a guess is given no place at all. */
export type Assignment = Lease | LocalPlacement | typeof NOWHERE

const NOWHERE = { to: 'nowhere' } as const

export interface DispatcherComponents extends PeerLoadsComponents {
  readonly random: Random
  readonly peers: Pick<PeerTable, 'alive' | 'schedulable' | 'subscribe'>
  /** The number of idle cores on this machine. */
  readonly freeCores: () => number
  /** Jobs that no peer can take run in these, whether or not a core is idle. */
  readonly localSlots?: { readonly free: number }
  readonly relativeSpeeds: Pick<RelativeSpeeds, 'of' | 'asLocal' | 'local'>
  /** Set if workers fetch this machine's toolchains. */
  readonly arrivals?:
    | { readonly toolchains: { isOnItsWay(id: ToolchainId): boolean }; readonly idleCores: () => number }
    | undefined
}

/** What the dispatcher knows of a job. */
export interface DispatchJob extends Omit<PlacementJob, 'beforeMs' | 'tried'> {
  /** The job waits for a peer however long that takes, and never takes a local core. */
  readonly remoteOnly?: true
  /** Whether it needs a local slot if no peer can take it. It waits for that here, in case a peer comes back first. */
  readonly needsLocalSlot?: boolean
  /** How many local cores it may use, given the number of idle ones. */
  readonly localRoom?: (idleCores: number) => number
  /** The cost of the jobs that will follow it. Slower machines are worth using until those are done. */
  readonly backlogMs?: () => number
  /** For a guess: resolves when the build asks for it. From then on it has the priority of a call. */
  readonly asked?: Promise<void>
  /** For a guess: resolves when it has turned out to be critical. From then on it waits among the calls. */
  readonly hurried?: Promise<void>
  /** Set if its local place is a lease on this node's own worker. Such leases count against `localRoom`. */
  readonly ownWorker?: PeerId
  /** The build that it belongs to. */
  readonly build?: string | undefined
  /** For a guess: cancels it, because a call of another build needs its slot. */
  readonly giveWay?: () => void
}

type TriedJob = DispatchJob & Pick<PlacementJob, 'tried'>

interface WaitingJob extends TriedJob, Queued {
  readonly settle: (assignment: Assignment) => void
}

/** Peers fall silent and cores become idle without an event, so waiting jobs are reconsidered this often. */
const POLL_MS = 250
/** Announcements are batched for this long per peer: not at all among ten peers, for 25 ms among 250. */
const BATCH_PER_PEER_MS = 0.1
/** A guess can take neither a local core nor a turn among other clients' calls, so after this long its call queues instead. */
const ASKED_GUESS_MAX_MS = 1_000
/** Longer than any job waits, so that one kind never overtakes another. */
const RANKS_PER_KIND = 1e10

const ALL_SILENT: LocalPlacement = { to: 'local', reason: 'no-peers', cause: COUNTED_CAUSES['peers-silent'].cause }

const NOBODY: ReadonlySet<PeerId> = new Set()

/** The one queue of a client. Every job waits here until a peer or a local core can start it. */
export class Dispatcher {
  readonly #components: DispatcherComponents
  readonly #loads: PeerLoads
  readonly #queue = new JobQueue<WaitingJob>()
  /** The running jobs that can give way, the oldest first. */
  readonly #yielding = new Map<Lease, DispatchJob>()
  readonly #ownLeases = new Set<Lease>()
  readonly #listeners = new Set<() => void>()
  /** Jobs that were placed locally and may not have taken their slot yet. */
  #reservedCores = 0
  readonly #timers = new Set<'poll' | 'batch'>()
  #batchEnds = 0

  constructor(components: DispatcherComponents) {
    this.#components = components
    this.#loads = new PeerLoads(components)
    const onAnnouncement = () => {
      const restMs = this.#batchEnds - components.clock.now()
      if (restMs < 1) this.#serve()
      else void this.#serveIn('batch', restMs)
    }
    components.peers.subscribe({ joined: onAnnouncement, changed: onAnnouncement, left: onAnnouncement })
  }

  /** The number and the cost of the waiting jobs. */
  get waiting(): { readonly size: number; readonly totalMs: number } {
    return this.#queue
  }

  /** The peers that answer, with their present load. */
  peers(): readonly PlacementPeer[] {
    return this.#components.peers.schedulable().map((peer) => this.#loads.of(peer))
  }

  /** Where the job would go now. Reserves nothing. */
  look(job: DispatchJob): Placement {
    return this.#place({ ...job, tried: NOBODY }, 0, this.peers())
  }

  /** Whether a machine that could start the job now is sure to end before a running attempt. In doubt, hedging decides later. */
  wouldOvertake(job: DispatchJob, { lease, since }: { readonly lease: Lease; readonly since: number }): boolean {
    const { clock, peers, relativeSpeeds } = this.#components
    const leftMs = since + job.costMs / relativeSpeeds.of(lease.peer) - clock.now()
    const overtakes = (speed: number) => leftMs > (FAR_SLOWER * job.costMs) / speed
    // Among equal machines, this spares each call a placement.
    if (!overtakes(Math.max(relativeSpeeds.local, ...peers.alive().map(({ id }) => relativeSpeeds.of(id)))))
      return false
    const other = this.look({ ...job, kind: 'hedge' })
    return other.to !== 'wait' && overtakes(other.to === 'peer' ? relativeSpeeds.of(other.peer) : relativeSpeeds.local)
  }

  /** What the peers could take of jobs like these. */
  demandFor(examples: readonly DispatchJob[]): Demand {
    return demandOf(examples, this.peers(), { relativeSpeed: this.#components.relativeSpeeds.local })
  }

  /** Whether a peer that `suits` lends idle slots, now or when it has some. */
  hasLender(suits: DispatchJob['suits'] = () => true): boolean {
    return this.#components.peers.schedulable().some(({ id, announcement }) => announcement.slots > 0 && suits(id))
  }

  /** How many compiles with this toolchain all peers together run at once. */
  slotsFor(toolchain: ToolchainId): number {
    return this.peers().reduce((slots, peer) => slots + (peer.toolchains.has(toolchain) ? capacity(peer) : 0), 0)
  }

  /** Leases a slot on `peer`, if that is where the job would go now. */
  reserve(job: DispatchJob, peer: PeerId): Lease | undefined {
    if (this.#queue.size > 0) return undefined // Waiting jobs come first.
    const placement = this.look(job)
    return placement.to === 'peer' && placement.peer === peer ? this.#lease(peer, job, this.peers()) : undefined
  }

  /** Like `acquire`, but gives up unless there is room that no waiting job has taken. */
  tryAcquire(job: DispatchJob, tried = NOBODY): Assignment | undefined {
    return this.#assign({ ...job, tried }, 0, this.peers())
  }

  /** Leases a slot on a peer that is not in `tried`, or decides that the job runs locally. Waits for either. */
  async acquire(job: DispatchJob, tried: ReadonlySet<PeerId>, signal: AbortSignal): Promise<Assignment> {
    signal.throwIfAborted()
    const { promise, resolve: settle, reject } = Promise.withResolvers<Assignment>()
    const since = this.#components.clock.now()
    const enqueue = (kind: (typeof JOB_KINDS)[number], keepsSlot = job.keepsSlot ?? false) => {
      // The costliest call decides when a build ends. Waiting time counts as cost, so that none starves.
      const rank = JOB_KINDS.indexOf(kind) * RANKS_PER_KIND + since - (kind === 'call' ? job.costMs : 0)
      const waiter = { ...job, keepsSlot, tried, settle, rank, group: `${kind} ${job.toolchain} ${job.remoteOnly}` }
      this.#queue.add(waiter)
      this.#startAll()
      return waiter
    }
    let waiter = enqueue(job.isCritical ? 'call' : (job.kind ?? 'call'))
    if (this.#queue.has(waiter)) this.#makeRoom(waiter)
    let isCall = job.isCritical
    void job.hurried?.then(() => {
      if (!isCall && this.#queue.delete(waiter)) waiter = enqueue('call')
    })
    void job.asked?.then(async () => {
      isCall = true
      if (!this.#queue.delete(waiter)) return
      waiter = enqueue('call', true)
      await this.#components.clock.sleep(ASKED_GUESS_MAX_MS)
      if (this.#queue.delete(waiter)) settle(NOWHERE)
    })
    const onAbort = () => {
      if (this.#queue.delete(waiter)) reject(signal.reason)
    }
    signal.addEventListener('abort', onAbort, { once: true })
    return promise.finally(() => signal.removeEventListener('abort', onAbort))
  }

  /** Calls `listener` whenever there may be room for another job. */
  subscribe(listener: () => void): void {
    this.#listeners.add(listener)
  }

  /** Call this when a local slot is released. */
  localSlotFreed(): void {
    this.#serve()
  }

  /** Workers cannot tell the builds of one client apart, so guesses give way here. The latest has cost the least. */
  #makeRoom(call: WaitingJob, lease?: Lease): void {
    const others = [...this.#yielding].filter(([, { build }]) => build !== call.build).reverse()
    if ((call.kind ?? 'call') !== 'call' || others.length === 0) return
    const peers = lease === undefined ? this.demandFor([call]).peers : [lease.peer]
    const waits = () => (lease === undefined ? this.#queue.has(call) : lease.waits?.())
    for (const [{ peer }, guess] of others) if (peers.includes(peer) && waits()) guess.giveWay?.()
  }

  #serve(): void {
    this.#startAll()
    for (const listener of this.#listeners) listener()
  }

  #startAll(): void {
    while (this.#queue.size > 0 && this.#startOne());
    if (this.#queue.size > 0) void this.#serveIn('poll', POLL_MS)
  }

  async #serveIn(timer: 'poll' | 'batch', ms: number): Promise<void> {
    if (this.#timers.has(timer)) return
    this.#timers.add(timer)
    await this.#components.clock.sleep(ms)
    this.#timers.delete(timer)
    this.#serve()
  }

  #startOne(): boolean {
    const peers = this.peers()
    this.#batchEnds = this.#components.clock.now() + peers.length * BATCH_PER_PEER_MS
    for (const { job, beforeMs } of this.#queue.offered()) {
      const assignment = this.#assign(job, beforeMs, peers)
      if (assignment === undefined) continue
      this.#queue.delete(job)
      job.settle(assignment)
      if (assignment.to === 'peer' && assignment.waits?.()) this.#makeRoom(job, assignment)
      return true
    }
    return false
  }

  #assign(job: TriedJob, beforeMs: number, peers: readonly PlacementPeer[]): Assignment | undefined {
    const placement = this.#place(job, beforeMs, peers)
    if (placement.to !== 'local') return placement.to === 'peer' ? this.#lease(placement.peer, job, peers) : undefined
    const { kind = 'call', needsLocalSlot } = job
    const hasCore = this.#freeCores(job) >= 1
    if (kind !== 'call' && !hasCore) return kind === 'guess' ? NOWHERE : undefined
    if (job.ownWorker !== undefined) return this.#leaseOwnWorker(job.ownWorker, job)
    if (needsLocalSlot && (this.#components.localSlots?.free ?? Number.POSITIVE_INFINITY) <= this.#reservedCores)
      return undefined
    if (hasCore || needsLocalSlot) void this.#reserveCore()
    return placement
  }

  #leaseOwnWorker(peer: PeerId, { costMs }: DispatchJob): Lease {
    const release = () => {
      if (this.#ownLeases.delete(lease)) this.#serve()
    }
    const lease: Lease = { to: 'peer', peer, expectedMs: costMs, release }
    this.#ownLeases.add(lease)
    return lease
  }

  /** The job takes its slot before the next turn of the event loop. */
  async #reserveCore(): Promise<void> {
    this.#reservedCores += 1
    await this.#components.clock.sleep(1)
    this.#reservedCores -= 1
    this.#serve()
  }

  #freeCores({ remoteOnly, localRoom, ownWorker }: DispatchJob): number {
    const idle = this.#components.freeCores()
    const taken = this.#reservedCores + (ownWorker === undefined ? 0 : this.#ownLeases.size)
    return remoteOnly ? 0 : (localRoom?.(idle) ?? idle) - taken
  }

  #place(job: TriedJob, beforeMs: number, peers: readonly PlacementPeer[]): Placement {
    const { relativeSpeeds, random, arrivals } = this.#components
    const { only, remoteOnly, tried } = job
    const placed = { ...job, beforeMs: beforeMs + (job.backlogMs?.() ?? 0) }
    const local = { freeCores: this.#freeCores(job), relativeSpeed: relativeSpeeds.local }
    const placement = place(placed, peers, local, random)
    if (placement.to !== 'local') return placement
    const allowed = allowedPeers(job, peers)
    const lacksToolchain = tried.size === 0 && allowed.length > 0 && !allowed.some((peer) => canRun(peer, job))
    if (lacksToolchain && arrivals?.toolchains.isOnItsWay(job.toolchain)) {
      // A job without a core to itself would take CPU time from the transfer.
      const hasCore = !remoteOnly && arrivals.idleCores() > this.#reservedCores
      return hasCore ? { to: 'local', reason: 'toolchain-in-transit' } : { to: 'wait' }
    }
    // A job for certain peers has nowhere else to go, so it waits until a silent one answers again or is gone.
    const mayReturn = (peer: KnownPeer) => only?.has(peer.id) && !tried.has(peer.id) && !isSchedulable(peer)
    if (remoteOnly && this.#components.peers.alive().some(mayReturn)) return { to: 'wait' }
    return this.#isDueToSilence(job, placement) ? ALL_SILENT : placement
  }

  /** Whether the peer or compiler that a job lacks is in the mesh, but has not answered lately. */
  #isDueToSilence(job: TriedJob, { reason }: LocalPlacement): boolean {
    if (reason !== 'no-peers' && reason !== 'no-toolchain') return false
    const silent = this.#components.peers
      .alive()
      .filter((peer) => peer.connected && !isSchedulable(peer))
      .map((peer) => this.#loads.of(peer))
    return allowedPeers(job, silent).some((peer) => reason === 'no-peers' || canRun(peer, job))
  }

  #lease(id: PeerId, job: DispatchJob, peers: readonly PlacementPeer[]): Lease | undefined {
    const peer = peers.find((each) => each.id === id)
    if (peer === undefined) return undefined
    const { keepsSlot = false, costMs, memoryBytes } = job
    const held = this.#loads.hold(peer, { costMs, memoryBytes, isLent: isPreemptible(job) && !keepsSlot })
    const lease: Lease = {
      to: 'peer',
      peer: id,
      keepsSlot,
      expectedMs: expectedMs(peer, costMs),
      waits: () => held.position() >= capacity(peer),
      refused: () => this.#loads.noteRefusal(id, freeSlots(peer) > peer.lent ? 'nothing' : 'slots'),
      release: () => {
        this.#yielding.delete(lease)
        if (held.release()) this.#serve()
      },
    }
    if (job.giveWay !== undefined) this.#yielding.set(lease, job)
    return lease
  }
}
