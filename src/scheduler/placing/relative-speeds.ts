import type { Clock } from '../../base/clock.ts'
import type { NodeDescription } from '../../protocols/announcement.ts'
import type { PeerId } from '../../protocols/mesh.ts'

/** A shorter compile is mostly process start-up. */
const MEANINGFUL_MS = 20
/** The decay of the moving average per compile. New load on a machine should show within a few compiles. */
const DECAY = 0.75
/** The lowest relative speed that is believed. */
const RELATIVE_SPEED_MIN = 0.01
/**
 * A slow machine is seldom measured, so its deficit halves in a multiple of the time for which it has been slow. A hitch is
 * forgotten within seconds, while a machine that is always slow is still known after a minute of configuring.
 */
const HALF_LIFE = { minMs: 2_000, times: 8, maxMs: 300_000 }
/** A compile below this relative speed has had less than a whole core. */
const SLOW = 0.75
/** A machine that takes this many times longer loses a job that would otherwise prefer it. */
export const FAR_SLOWER = 2

/**
 * Caps the weight of one compile. Long ones count more, because a CPU quota does not slow short ones, but a single
 * stalled compile must not outweigh all others.
 */
const COUNTED_MAX_MS = 4_000
/** The prior: this much time at full speed, because the first compile on a cold disk says little. */
const FIRST = { cpuMs: 500, wallMs: 500 }

/** Sums over the recent compiles on one machine. */
interface Measured {
  readonly cpuMs: number
  readonly wallMs: number
  readonly at: number
  /** When the first of the slow compiles in a row ended. */
  readonly slowSince: number | undefined
}

export interface RelativeSpeedsComponents {
  readonly clock: Pick<Clock, 'now'>
  /** How much faster a peer's cores are than this machine's. */
  readonly speedOf?: (peer: PeerId) => number
}

/**
 * Measures how fast compiles run on each machine, relative to an idle local core. Load, quotas and slow cores lower it.
 */
export class RelativeSpeeds {
  readonly #clock: Pick<Clock, 'now'>
  readonly #speedOf: (peer: PeerId) => number
  /** If not, every machine is assumed to compile at the full speed of its cores. */
  readonly #measures: boolean
  readonly #peers = new Map<PeerId, Measured>()
  #local: Measured | undefined

  constructor({ clock, speedOf = () => 1 }: RelativeSpeedsComponents, { measures } = { measures: true }) {
    this.#measures = measures
    this.#clock = clock
    this.#speedOf = speedOf
  }

  /** The relative speed of a peer. One that has not compiled yet is assumed to be idle, so that it gets tried. */
  of(peer: PeerId): number {
    return this.#speedOf(peer) * this.#now(this.#peers.get(peer))
  }

  /** Converts CPU time on a peer to CPU time on this machine. */
  asLocal(peer: PeerId, cpuMs: number): number {
    return this.#speedOf(peer) * cpuMs
  }

  get local(): number {
    return this.#now(this.#local)
  }

  /** Whether load or a quota makes a peer far slower than it announces, and than this machine. */
  isSlowedDown(peer: PeerId): boolean {
    return FAR_SLOWER * this.of(peer) < Math.min(1, this.#speedOf(peer)) * this.local
  }

  noteAt(peer: PeerId, cpuMs: number, wallMs: number): void {
    if (isMeaningful(cpuMs, wallMs)) this.#peers.set(peer, this.#next(this.#peers.get(peer), cpuMs, wallMs))
  }

  noteLocal(cpuMs: number, wallMs: number): void {
    if (isMeaningful(cpuMs, wallMs)) this.#local = this.#next(this.#local, cpuMs, wallMs)
  }

  forget(peer: PeerId): void {
    this.#peers.delete(peer)
  }

  #now(seen: Measured | undefined): number {
    if (seen === undefined || !this.#measures) return 1
    return 1 - (1 - seen.cpuMs / seen.wallMs) * this.#unforgiven(seen)
  }

  #next(seen: Measured | undefined, cpuMs: number, wallMs: number): Measured {
    const before = seen === undefined ? FIRST : this.#forgiving(seen)
    const countedMs = Math.min(COUNTED_MAX_MS, wallMs)
    const relativeSpeed = Math.min(1, Math.max(RELATIVE_SPEED_MIN, cpuMs / wallMs))
    return {
      cpuMs: DECAY * before.cpuMs + relativeSpeed * countedMs,
      wallMs: DECAY * before.wallMs + countedMs,
      at: this.#clock.now(),
      slowSince: relativeSpeed < SLOW ? (seen?.slowSince ?? this.#clock.now()) : undefined,
    }
  }

  /** The sums after decay: older measurements weigh less, and have moved towards full speed. */
  #forgiving(seen: Measured): Pick<Measured, 'cpuMs' | 'wallMs'> {
    const wallMs = seen.wallMs * this.#unforgiven(seen)
    return { cpuMs: wallMs * this.#now(seen), wallMs }
  }

  #unforgiven({ at, slowSince = at }: Measured): number {
    const halfLifeMs = Math.min(HALF_LIFE.maxMs, HALF_LIFE.minMs + HALF_LIFE.times * (at - slowSince))
    return 0.5 ** ((this.#clock.now() - at) / halfLifeMs)
  }
}

/** False for NaN, too. */
function isMeaningful(cpuMs: number, wallMs: number): boolean {
  return cpuMs >= MEANINGFUL_MS && wallMs >= MEANINGFUL_MS
}

/** Peers report their own speeds, so the ratio is capped. */
const RATIO_MAX = 16
/** Speeds are measured in a few milliseconds, so only a ratio above this counts as a difference. */
const ALIKE = 1.6

export type Processor = Partial<Pick<NodeDescription, 'coreSpeed' | 'cpuModel'>>

/**
 * How much faster a peer's core is than this machine's. 1 if they are alike, or if either speed is unknown. Processors
 * of one model are always alike, since load during the measurement can make one of them look much slower.
 */
export function speedRatio(theirs: Processor | undefined, own: Processor): number {
  if (!theirs?.coreSpeed || !own.coreSpeed) return 1
  if (own.cpuModel !== undefined && own.cpuModel === theirs.cpuModel) return 1
  const ratio = theirs.coreSpeed / own.coreSpeed
  return ratio < ALIKE && ratio > 1 / ALIKE ? 1 : Math.min(RATIO_MAX, Math.max(1 / RATIO_MAX, ratio))
}
