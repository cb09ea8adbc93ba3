import { LOCAL_CAUSES } from '../../action/local-reason.ts'
import { QUEUED_MAX, QUEUED_PER_CLIENT_MAX } from '../../base/limits/limits.ts'
import { type Random, sample } from '../../base/random.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { ToolchainId } from '../../toolchain/toolchain.ts'
import { type CompatibleTerms, hasCompatible, paysOff } from './compatible-terms.ts'
import { capacity, type PlacementPeer } from './peer-loads.ts'
import { FAR_SLOWER } from './relative-speeds.ts'

/** In the order of their priority: a build's call, a guess, a second attempt, and work for idle slots such as a compile on save. */
export const JOB_KINDS = ['call', 'guess', 'hedge', 'idle'] as const

export interface PlacementJob {
  /** By default, a call. */
  readonly kind?: (typeof JOB_KINDS)[number]
  readonly toolchain: ToolchainId
  /** Set if peers without that toolchain may get the job, too. */
  readonly compatible?: CompatibleTerms | undefined
  /** Which peers can run it, in place of the two fields above. */
  readonly suits?: ((peer: PeerId) => boolean) | undefined
  /** Its estimated CPU time. */
  readonly costMs: number
  /** The part of `costMs` that this machine has done already, in a paused compiler. */
  readonly savedLocallyMs?: number
  /** Its estimated peak memory. */
  readonly memoryBytes: number
  /** The total `costMs` of the work that can be done in its place. The build does not end before that is done. */
  readonly beforeMs: number
  /** Whether it may decide when the build ends. */
  readonly isCritical?: boolean
  /** For a guess: whether its build would be held up if it had to start again, so that it does not give way to other clients. */
  readonly keepsSlot?: boolean
  /** For a guess: whether this machine has to preprocess it for a peer. */
  readonly needsPreprocessing?: (peer: PeerId) => boolean
  /** Whether it is so short that a peer cannot beat an idle local core. */
  readonly brief?: boolean
  /** Whether guesses will keep the peers busy without it. */
  readonly prefersLocal?: boolean
  /** Whether a free peer gets it although a local core is idle and faster. */
  readonly prefersPeer?: boolean
  /** Whether it waits for peers that have no slots or too little memory at present, because it cannot run locally. */
  readonly waitsForRoom?: boolean
  /** The only peers that may get it. */
  readonly only?: ReadonlySet<PeerId> | undefined
  /** Peers that have refused a job like it. */
  readonly refusedBy?: ReadonlySet<PeerId> | undefined
  /** Peers that already failed this job. */
  readonly tried: ReadonlySet<PeerId>
}

export interface PlacementLocal {
  /** The number of idle cores that the job may use. */
  readonly freeCores: number
  readonly relativeSpeed: number
}

/** For `wait`, `peer` is where the job will probably go. */
export type Placement =
  { readonly to: 'peer'; readonly peer: PeerId } | { readonly to: 'wait'; readonly peer?: PeerId } | LocalPlacement

export interface LocalPlacement {
  readonly to: 'local'
  /** What users are told. Nothing is decided by it. */
  readonly reason:
    | 'no-peers'
    | 'no-toolchain'
    | 'toolchain-in-transit'
    | 'peers-busy'
    | 'peers-lost'
    | 'declined-before'
  readonly cause?: string
}

/** A peer with this many failures gets work only if there is no better one. One failure decays to this in one half-life. */
const FAILURES_AVOIDED = 0.5
/** Times and speeds are estimates, so those within this factor count as equal. */
const TOLERANCE = 1.25
/** Measured times are noisy, but not by this factor: such a peer is starved of CPU time. */
const STARVED = 4
/** A job may be sent to a full peer that will have room this soon, so that it starts while the last result is on its way. */
const SOON_MS = 700

/**
 * Places a job where it should end soonest. A job that waits for a full machine ends only after the work that can be
 * done in its place, so a slow machine gets whatever it finishes by then. Until a machine has room, the job waits at the
 * client, from where it can still go anywhere.
 */
export function place(
  job: PlacementJob,
  peers: readonly PlacementPeer[],
  local: PlacementLocal,
  random: Pick<Random, 'float'>,
): Placement {
  const { kind = 'call', toolchain, compatible, costMs, beforeMs } = job
  const usable = usablePeers(job, peers, local)
  if ('to' in usable) return usable
  // A guess runs beside the jobs that the user has asked for, so it stays only if no peer with room is as good a place.
  // A critical one also waits for a faster peer.
  const isAsGood = ({ id, speed }: PlacementPeer) => speed > 1 || (speed === 1 && !job.needsPreprocessing?.(id))
  const isOpen = (peer: PlacementPeer) => freeSlots(peer) > peer.lent || (job.isCritical && peer.speed > 1)
  const hasCore = local.freeCores >= 1 && !(kind === 'guess' && usable.some((peer) => isAsGood(peer) && isOpen(peer)))
  const mayStay = hasCore && !job.prefersPeer
  // Slower machines only get what would have to wait locally. Measured times are noisy, so the announced speed
  // decides unless they are far off.
  const slowestTimes = kind === 'hedge' ? FAR_SLOWER : STARVED
  const keepsUp = (peer: PlacementPeer) =>
    peer.speed >= local.relativeSpeed && slowestTimes * peer.relativeSpeed > local.relativeSpeed
  const candidates = mayStay ? usable.filter(keepsUp) : usable
  if (candidates.length === 0) return stays('slower')
  if (mayStay && job.brief && TOLERANCE * local.relativeSpeed >= 1) return stays('brief')

  // Another client's guess gives way to a call, but is not thrown away while a local core is idle.
  const hasRoom = (peer: PlacementPeer) =>
    freeSlots(peer) > (hasCore || kind !== 'call' ? peer.lent : 0) && fits(peer, job)
  const turnMs = beforeMs / throughput(candidates)
  const sendMs = (peer: PlacementPeer) => (peer.toolchains.has(toolchain) ? 0 : (compatible?.clientMs ?? 0))
  const endMs = (peer: PlacementPeer) =>
    sendMs(peer) + costMs / peer.relativeSpeed + (hasRoom(peer) ? 0 : waitMs(peer) + turnMs)
  const firstMs = Math.min(...candidates.map(endMs))
  const localMs = Math.max(0, costMs - (job.savedLocallyMs ?? 0)) / local.relativeSpeed
  if (mayStay && job.savedLocallyMs !== undefined && localMs <= firstMs) return stays('slower')
  if (hasCore && localMs <= firstMs && !candidates.some(hasRoom))
    return stays(candidates.some((peer) => freeSlots(peer) > peer.lent) ? 'memory' : 'busy')
  if (mayStay && job.isCritical) return stays('critical')
  if (mayStay && job.prefersLocal && localMs <= FAR_SLOWER * firstMs) return stays('guesses')

  const inTime = candidates.filter((peer) => endMs(peer) <= TOLERANCE * firstMs)
  const free = inTime.filter(hasRoom)
  const open = free.length > 0 ? free : inTime.filter((peer) => mayQueue(peer, job))
  const fastest = Math.max(...free.map(({ relativeSpeed }) => relativeSpeed))
  const preferences: readonly ((peer: PlacementPeer) => number)[] = [
    free.length > 0 ? (peer) => Number(TOLERANCE * peer.relativeSpeed < fastest) : endMs,
    (peer) => Number(!peer.toolchains.has(toolchain)),
    // Until speeds are measured, the larger machine is likely to be the faster one.
    (peer) => (job.isCritical ? -capacity(peer) : 0),
    (peer) => (load(peer) + peer.lent) / capacity(peer),
  ]
  // The nearer of two random ones among equals, so that clients do not all pick the same.
  const equals = preferences.reduce(withLeast, open.length > 0 ? open : inTime)
  const drawn = [...sample(random, equals, 1), ...sample(random, equals, 1)]
  const [best] = withLeast(drawn, ({ latencyMs = Number.POSITIVE_INFINITY }) => latencyMs)
  return best === undefined ? { to: 'wait' } : { to: open.length > 0 ? 'peer' : 'wait', peer: best.id }
}

/** The peers that may get a job, now or when they have room, or why there is none. */
export function usablePeers(
  job: Omit<PlacementJob, 'beforeMs'>,
  peers: readonly PlacementPeer[],
  local: Pick<PlacementLocal, 'relativeSpeed'>,
): readonly PlacementPeer[] | Placement {
  const { kind = 'call', toolchain, compatible, costMs, tried } = job
  const lost = (reason: LocalPlacement['reason']) =>
    ({ to: 'local', reason: tried.size > 0 ? 'peers-lost' : reason }) as const
  const noRoom = (cause: 'slots' | 'memory'): Placement => (job.waitsForRoom ? { to: 'wait' } : stays(cause))
  const gains = (peer: PlacementPeer, speed: number) =>
    peer.toolchains.has(toolchain) ||
    !compatible ||
    paysOff(compatible, costMs, { peer: speed, local: local.relativeSpeed })
  const isReliable = ({ failures }: PlacementPeer) => failures < FAILURES_AVOIDED
  const conditions: readonly (readonly [(peer: PlacementPeer) => boolean, Placement])[] = [
    [(peer) => canRun(peer, job), lost('no-toolchain')],
    [(peer) => !job.refusedBy?.has(peer.id), { to: 'local', reason: 'declined-before' }],
    [(peer) => !tried.has(peer.id) && (kind === 'call' || isReliable(peer)), lost('peers-lost')],
    [(peer) => capacity(peer) > 0 && !(isPreemptible(job) && peer.lends === 'nothing'), noRoom('slots')],
    [(peer) => fits(peer, job) || load(peer) > 0, noRoom('memory')],
    [(peer) => gains(peer, Number.POSITIVE_INFINITY), stays('brief')],
    [(peer) => gains(peer, peer.relativeSpeed), stays('slower')],
  ]
  let usable = allowedPeers(job, peers)
  if (usable.length === 0) return lost('no-peers')
  for (const [holds, otherwise] of conditions) {
    usable = usable.filter(holds)
    if (usable.length === 0) return otherwise
  }
  return usable.some(isReliable) ? usable.filter(isReliable) : usable
}

export function allowedPeers(
  { only }: Pick<PlacementJob, 'only'>,
  peers: readonly PlacementPeer[],
): readonly PlacementPeer[] {
  return only === undefined ? peers : peers.filter(({ id }) => only.has(id))
}

/** Whether a peer has a toolchain for a job. */
export function canRun(
  peer: PlacementPeer,
  { toolchain, compatible, suits }: Pick<PlacementJob, 'toolchain' | 'compatible' | 'suits'>,
): boolean {
  return suits?.(peer.id) ?? (peer.toolchains.has(toolchain) || hasCompatible(peer, compatible))
}

function stays(cause: keyof typeof LOCAL_CAUSES): LocalPlacement {
  return { to: 'local', reason: 'peers-busy', cause: LOCAL_CAUSES[cause] }
}

/** Whether a worker takes the job's slot back for other clients' calls. */
export function isPreemptible({ kind }: Pick<PlacementJob, 'kind'>): boolean {
  return kind === 'guess' || kind === 'idle'
}

/** A worker serves its queue by turns, so a client with less than its share joins that queue however long it has to wait. */
function mayQueue(peer: PlacementPeer, job: PlacementJob): boolean {
  const { kind = 'call' } = job
  const isAllowed = kind === 'call' || (kind === 'guess' && peer.lends === 'queue' && peer.queued === 0)
  if (!isAllowed || !fits(peer, job) || peer.queued >= QUEUED_MAX) return false
  if (peer.inFlight === 0) return true
  const slots = capacity(peer)
  const depth = Math.min(QUEUED_PER_CLIENT_MAX, slots / 4)
  // A guess that waits there would take the next slot. A call joins the queue too, and is served first, unless the peer is slow.
  const overtakes = (kind === 'call' || job.keepsSlot) && FAR_SLOWER * peer.relativeSpeed > 1
  if (overtakes && peer.waitingGuesses > 0) return -freeSlots(peer) - peer.waitingGuesses < depth
  const isSoon = waitMs(peer) / (kind === 'call' ? 1 : slots) <= SOON_MS
  const hasLess = 2 * peer.inFlight < slots
  return -freeSlots(peer) < depth && (isSoon || hasLess)
}

/** How long a job that goes to a peer now should take, including its wait. */
export function expectedMs(peer: PlacementPeer, costMs: number): number {
  return (freeSlots(peer) > 0 ? 0 : waitMs(peer)) + costMs / peer.relativeSpeed
}

/** How many local cores these peers are worth. */
export function throughput(peers: readonly PlacementPeer[]): number {
  return peers.reduce((cores, peer) => cores + capacity(peer) * peer.relativeSpeed, 0)
}

/** Negative if jobs are queued there. */
export function freeSlots(peer: PlacementPeer): number {
  return capacity(peer) - load(peer)
}

function load({ running, queued, inFlight }: PlacementPeer): number {
  return Math.max(running + queued, inFlight)
}

function fits({ roomBytes }: PlacementPeer, { memoryBytes }: Pick<PlacementJob, 'memoryBytes'>): boolean {
  return roomBytes >= memoryBytes
}

/** The time until a full peer has done what it has. */
function waitMs(peer: PlacementPeer): number {
  return peer.remainingMs / capacity(peer) / peer.relativeSpeed
}

function withLeast(peers: readonly PlacementPeer[], figure: (peer: PlacementPeer) => number): readonly PlacementPeer[] {
  const least = Math.min(...peers.map(figure))
  return peers.filter((peer) => figure(peer) === least)
}
