import { PEER_QUIET_MS, QUEUED_MAX } from '../../base/limits.ts'
import type { Random } from '../../base/random.ts'
import type { ToolchainId } from '../../compiler/toolchain/toolchain.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { type CompatibleTerms, hasCompatible, type PeerToolchains, paysOff } from './compatible-terms.ts'

/** What placement knows of a peer. */
export interface PlacementPeer extends PeerToolchains {
  readonly id: PeerId
  readonly slots: number
  /** The compiles that it announced as running, including ours. */
  readonly running: number
  readonly queued: number
  readonly loadByOthers: number
  /** Free slots that run compiles ahead, which would have to be preempted. */
  readonly lent: number
  /** The number of our jobs that it has. */
  readonly inFlight: number
  /** The estimated CPU time, in ms, that all its jobs still need. */
  readonly remainingMs: number
  /** The speed of one of its cores, relative to this machine's. */
  readonly speed: number
  /** The speed that its compiles really get, which load and quotas reduce. */
  readonly relativeSpeed: number
  /** The memory that will be left when our jobs there have reached their peak. */
  readonly roomBytes: number
  readonly latencyMs: number | undefined
  /** Milliseconds since its last announcement. */
  readonly silentMs: number
  /** Recent failures, decaying towards 0. */
  readonly failures: number
}

export interface PlacementJob {
  readonly toolchain: ToolchainId
  /** Set if peers without that toolchain may get the job, too. */
  readonly compatible?: CompatibleTerms | undefined
  /** Its estimated CPU time, in ms. */
  readonly costMs: number
  /** Its estimated peak memory. */
  readonly memoryBytes: number
  /** The total `costMs` of the jobs that wait at this client ahead of it. */
  readonly beforeMs: number
  /** Whether it is so short that a peer cannot beat an idle local core. */
  readonly brief?: boolean
  /** Whether guesses will keep the peers busy without it. Only a real call can use an idle local core. */
  readonly prefersLocal?: boolean
  /** Whether a free peer gets it although a local core is idle and faster. */
  readonly prefersPeer?: boolean
  /** Peers that have refused a job like it. */
  readonly refusedBy?: ReadonlySet<PeerId> | undefined
  /** Peers that already failed this job. */
  readonly tried: ReadonlySet<PeerId>
}

export interface PlacementLocal {
  /** The number of idle cores. */
  readonly freeCores: number
  readonly relativeSpeed: number
  /** How long jobs recently waited at peers that looked free. */
  readonly unseenWaitMs: number
}

export type Placement =
  | { readonly to: 'peer'; readonly peer: PeerId }
  | {
      readonly to: 'local'
      readonly reason: 'no-peers' | 'no-toolchain' | 'peers-busy' | 'peers-lost' | 'declined-before'
    }
  | { readonly to: 'wait' }

/**
 * A peer with this many failures gets work only if there is no better one. One failure decays to this in one half-life.
 */
const FAILURES_AVOIDED = 0.5
/**
 * A job may queue at a full peer that will have room this soon. Until then it stays at the client, free to go anywhere.
 */
const SOON_MS = 700
/** Relative speeds within this factor count as equal, since they are measured on only a few compiles. */
const AS_FAST = 1.25
/** Even a free peer is skipped if the job would end this many times later there than at the best peer. */
const TOO_SLOW = 1.25
/** A job that prefers a local core takes it unless that is this many times slower than the best peer. */
const LOCAL_TIMES = 2
/** How many jobs may queue at a full peer, so that the next starts while the last result is on its way. */
const EXTRA_JOBS = 1
/** A large peer ends several compiles within one round trip, so this many guesses may queue for each of its slots. */
const QUEUED_GUESSES_PER_SLOT = 1 / 4
/** Compiles with a higher relative speed have a core to themselves. */
const WHOLE_CORE = 0.75
/** Longer waits at peers that look free mean that other clients compete for the same slots. */
const CROWDED_MS = 200

/**
 * Places a job where it should end soonest: a free peer that is not far too slow, a free local core, or the queue of a
 * peer that will soon have room. Otherwise the job waits at the client, where it can still go anywhere (late binding).
 *
 * - A peer with a free slot wins, unless the compile would end much later there than elsewhere. Faster peers come first,
 *   then those with the job's own toolchain, then less loaded ones.
 * - If jobs recently waited at peers that looked free, other clients are competing for them. Free local cores then come
 *   first.
 * - So they do while guesses can fill the peers.
 * - If no slot is free, the earliest expected end decides: a free local core, or a peer that will be free soon.
 * - A file's cost is its last CPU time, or an estimate from its size (job-costs.ts). A peer's relative speed comes from
 *   its recent compiles, and from the speed of its cores if that clearly differs (relative-speeds.ts).
 * - A peer gets no more than its memory holds. Each compile counts with its last peak, or with that of others.
 * - A full peer may queue one more job. If that has not started after a second and another peer is idle, it moves there.
 */
export function place(
  job: PlacementJob,
  peers: readonly PlacementPeer[],
  local: PlacementLocal,
  random: Pick<Random, 'float'>,
): Placement {
  const { toolchain, compatible, costMs, beforeMs, tried } = job
  const responsive = peers.filter(({ silentMs }) => silentMs < PEER_QUIET_MS)
  if (responsive.length === 0) return { to: 'local', reason: tried.size > 0 ? 'peers-lost' : 'no-peers' }
  const able = responsive.filter((peer) => hasCompiler(peer, job))
  if (able.length === 0) return { to: 'local', reason: tried.size > 0 ? 'peers-lost' : 'no-toolchain' }
  if (able.every(({ id }) => job.refusedBy?.has(id))) return { to: 'local', reason: 'declined-before' }
  const untried = able.filter(({ id }) => !tried.has(id))
  if (untried.length === 0) return { to: 'local', reason: 'peers-lost' }

  const offering = untried.filter((peer) => capacity(peer) > 0 && mayEverFit(peer, job) && suits(peer, job, local))
  if (offering.length === 0) return { to: 'local', reason: 'peers-busy' }
  const reliable = offering.filter(({ failures }) => failures < FAILURES_AVOIDED)
  const { freeCores, relativeSpeed, unseenWaitMs } = local
  // Slower machines only get what would have to wait locally. Their announced speed decides, as measured times are too noisy.
  const usable = reliable.length > 0 ? reliable : offering
  const candidates = freeCores >= 1 && !job.prefersPeer ? usable.filter(({ speed }) => speed >= relativeSpeed) : usable
  const isBrief = job.brief === true && freeCores >= 1 && relativeSpeed > WHOLE_CORE
  if (isBrief || candidates.length === 0) return { to: 'local', reason: 'peers-busy' }
  const turnMs = beforeMs / candidates.reduce((cores, peer) => cores + capacity(peer) * peer.relativeSpeed, 0)
  // Another client's guess gives way to this job, but is not thrown away while a local core is idle.
  const hasRoom = (peer: PlacementPeer) =>
    load(peer) + (freeCores >= 1 ? peer.lent : 0) < capacity(peer) && fits(peer, job)
  const sendMs = (peer: PlacementPeer) => (peer.toolchains.has(toolchain) ? 0 : (compatible?.clientMs ?? 0))
  const endMs = (peer: PlacementPeer) =>
    sendMs(peer) + costMs / peer.relativeSpeed + (hasRoom(peer) ? 0 : waitMs(peer) + turnMs)
  const ends = new Map(candidates.map((peer) => [peer, endMs(peer)]))
  const firstMs = Math.min(...ends.values())
  const inTime = candidates.filter((peer) => (ends.get(peer) ?? 0) <= TOO_SLOW * firstMs)
  const free = inTime.filter(hasRoom)
  const isCrowded = unseenWaitMs > CROWDED_MS && !job.prefersPeer
  const isFirst = freeCores >= 1 && costMs / relativeSpeed <= firstMs + (isCrowded ? unseenWaitMs : 0)
  const isSpare = job.prefersLocal === true && freeCores >= 1 && costMs / relativeSpeed <= LOCAL_TIMES * firstMs
  if (isSpare || (isFirst && (isCrowded || !candidates.some(hasRoom)))) return { to: 'local', reason: 'peers-busy' }
  if (free.length > 0) return { to: 'peer', peer: best(identicalFirst(asFast(free), job), random).id }
  const soon = inTime.filter((peer) => mayQueue(peer) && fits(peer, job))
  if (soon.length === 0) return { to: 'wait' }
  const soonestMs = Math.min(...soon.map((peer) => ends.get(peer) ?? 0))
  const soonest = soon.filter((peer) => ends.get(peer) === soonestMs)
  return { to: 'peer', peer: best(identicalFirst(soonest, job), random).id }
}

/** An idle slot or core for a second attempt at a job. Undefined if there is none. */
export function placeIdle(
  job: Omit<PlacementJob, 'beforeMs'>,
  peers: readonly PlacementPeer[],
  local: Pick<PlacementLocal, 'freeCores' | 'relativeSpeed'>,
  random: Pick<Random, 'float'>,
): Extract<Placement, { to: 'peer' }> | { readonly to: 'here' } | undefined {
  const idle = peers.filter(
    (peer) =>
      peer.silentMs < PEER_QUIET_MS &&
      suits(peer, job, local) &&
      !job.tried.has(peer.id) &&
      peer.failures < FAILURES_AVOIDED &&
      fits(peer, job) &&
      hasFreeSlot(peer),
  )
  const faster =
    local.freeCores >= 1 ? idle.filter((peer) => LOCAL_TIMES * peer.relativeSpeed > local.relativeSpeed) : idle
  if (faster.length > 0) return { to: 'peer', peer: best(identicalFirst(asFast(faster), job), random).id }
  return local.freeCores >= 1 ? { to: 'here' } : undefined
}

/** Whether a peer has the job's toolchain or a compatible one. */
export function hasCompiler(
  peer: PlacementPeer,
  { toolchain, compatible }: Pick<PlacementJob, 'toolchain' | 'compatible'>,
): boolean {
  return peer.toolchains.has(toolchain) || hasCompatible(peer, compatible)
}

/**
 * How many more guesses a peer can take now: in idle slots, and behind slots that will be idle soon. Undefined if it
 * should get none at all.
 */
export function spareRoom(peer: PlacementPeer): { readonly free: number; readonly queued: number } | undefined {
  const slots = capacity(peer)
  if (peer.silentMs >= PEER_QUIET_MS || peer.failures >= FAILURES_AVOIDED || slots === 0) return undefined
  const free = Math.max(0, slots - load(peer) - peer.lent)
  // Behind other clients' guesses, one of ours may always wait, or we would never get a turn.
  const isSoon = peer.inFlight === 0 ? peer.lent > 0 : waitMs(peer) / slots <= SOON_MS
  const places = Math.ceil(QUEUED_GUESSES_PER_SLOT * slots) + slots - load(peer) - free
  return { free, queued: isSoon && peer.queued === 0 ? Math.max(0, places) : 0 }
}

/** Whether a peer with room may get this guess. */
export function takesGuess(
  peer: PlacementPeer,
  job: Omit<PlacementJob, 'beforeMs' | 'tried'>,
  localSpeed: number,
): boolean {
  return fits(peer, job) && suits(peer, job, { relativeSpeed: localSpeed })
}

/** Whether a peer has the job's toolchain, or a compatible one that is worth using. */
function suits(
  peer: PlacementPeer,
  { toolchain, compatible, costMs, refusedBy }: Pick<PlacementJob, 'toolchain' | 'compatible' | 'costMs' | 'refusedBy'>,
  local: Pick<PlacementLocal, 'relativeSpeed'>,
): boolean {
  if (refusedBy?.has(peer.id)) return false
  if (peer.toolchains.has(toolchain)) return true
  if (compatible === undefined || !hasCompatible(peer, compatible)) return false
  return paysOff(compatible, costMs, { peer: peer.relativeSpeed, local: local.relativeSpeed })
}

/** The peers with the job's own toolchain, or all if none has it. */
function identicalFirst(
  peers: readonly PlacementPeer[],
  { toolchain }: Pick<PlacementJob, 'toolchain'>,
): readonly PlacementPeer[] {
  const identical = peers.filter(({ toolchains }) => toolchains.has(toolchain))
  return identical.length > 0 ? identical : peers
}

/** How long a job that goes to a peer now should take, including its wait. */
export function expectedMs(peer: PlacementPeer, costMs: number): number {
  return (hasFreeSlot(peer) ? 0 : waitMs(peer)) + costMs / peer.relativeSpeed
}

/** Whether a job fits into a peer's memory now, or may once other jobs have ended there. */
function mayEverFit(peer: PlacementPeer, job: PlacementJob): boolean {
  return fits(peer, job) || load(peer) > 0
}

function fits({ roomBytes }: PlacementPeer, { memoryBytes }: Pick<PlacementJob, 'memoryBytes'>): boolean {
  return roomBytes >= memoryBytes
}

/** Whether a peer has a free slot, as far as this node knows. */
export function hasFreeSlot(peer: PlacementPeer): boolean {
  return load(peer) < capacity(peer)
}

/** The time until a full peer has room. */
function waitMs({ remainingMs, relativeSpeed, ...offer }: PlacementPeer): number {
  return remainingMs / capacity(offer) / relativeSpeed
}

/** The peers that are about as fast as the fastest. */
function asFast(peers: readonly PlacementPeer[]): readonly PlacementPeer[] {
  const fastest = Math.max(...peers.map(({ relativeSpeed }) => relativeSpeed))
  return peers.filter(({ relativeSpeed }) => relativeSpeed * AS_FAST >= fastest)
}

/**
 * How many compiles a peer can run for us at once. Cores that its own user needs are left out, but one always remains.
 */
export function capacity({ slots, loadByOthers }: Pick<PlacementPeer, 'slots' | 'loadByOthers'>): number {
  return slots === 0 ? 0 : Math.max(1, Math.round(slots - loadByOthers))
}

/**
 * How many jobs a peer has. Its announcement includes ours but is up to a second old, so the larger of the two figures
 * counts.
 */
function load({ running, queued, inFlight }: PlacementPeer): number {
  return Math.max(running + queued, inFlight)
}

/** Whether a full peer may queue one more job. One of ours always may, or other clients could starve this one. */
function mayQueue(peer: PlacementPeer): boolean {
  if (peer.queued >= QUEUED_MAX) return false
  if (peer.inFlight === 0) return true
  return load(peer) < capacity(peer) + EXTRA_JOBS && waitMs(peer) <= SOON_MS
}

/**
 * The least loaded peer for its size. Among equals, the nearer of two random ones, so that clients do not all pick the
 * same.
 */
function best(peers: readonly PlacementPeer[], random: Pick<Random, 'float'>): PlacementPeer {
  const loads = peers.map((peer) => (load(peer) + peer.lent) / capacity(peer))
  const least = Math.min(...loads)
  const equals = peers.filter((_, index) => loads[index] === least)
  const one = draw(equals, random)
  const other = draw(equals, random)
  return (other.latencyMs ?? Number.POSITIVE_INFINITY) < (one.latencyMs ?? Number.POSITIVE_INFINITY) ? other : one
}

function draw<T>(values: readonly T[], random: Pick<Random, 'float'>): T {
  const drawn = values[Math.floor(random.float() * values.length)]
  if (drawn === undefined) throw new RangeError('nothing to draw from')
  return drawn
}
