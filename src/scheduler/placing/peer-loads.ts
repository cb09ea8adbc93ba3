import { AgingMap } from '../../base/aging-map.ts'
import type { Clock } from '../../base/clock.ts'
import { PEER_QUIET_MS, PEERS_MAX } from '../../base/limits.ts'
import type { AnnouncedToolchain, Announcement } from '../../protocols/announcement.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { offeredLlvmMajor } from '../peers/offered-version.ts'
import type { KnownPeer } from '../peers/peer-table.ts'
import type { PeerToolchains } from './compatible-terms.ts'
import type { JobCosts } from './job-costs.ts'
import type { PlacementPeer } from './placement.ts'
import type { RelativeSpeeds } from './relative-speeds.ts'

export interface PeerLoadsComponents {
  readonly clock: Clock
  readonly relativeSpeeds: Pick<RelativeSpeeds, 'of' | 'asLocal'>
  readonly costs: Pick<JobCosts, 'typicalMs'>
  readonly latencyMs: (peer: PeerId) => number | undefined
}

/** One of our jobs, as long as it counts as load on a peer. */
export interface HeldJob {
  /** How many earlier jobs of its kind we have there. */
  position(): number
  /** Returns false if it was released before. */
  release(): boolean
}

/** A job that is at a peer. */
interface Held {
  readonly costMs: number
  readonly memoryBytes: number
  readonly since: number
}

const NONE: ReadonlySet<Held> = new Set()
/** A job is always expected to need at least this share of its elapsed time again. */
const UNSURE_SHARE = 0.25

/** Estimates the present load of peers, from their announcements and the jobs that this node has sent them since. */
export class PeerLoads {
  readonly #components: PeerLoadsComponents
  readonly #inFlight = new Map<PeerId, Set<Held>>()
  /** Our compiles ahead at each peer. */
  readonly #compilesAhead = new Map<PeerId, Set<Held>>()
  /** When our jobs ended at each peer. Announcements from before then still count those jobs. */
  readonly #ended = new AgingMap<PeerId, readonly number[]>(PEERS_MAX)
  readonly #endedCompilesAhead = new AgingMap<PeerId, readonly number[]>(PEERS_MAX)
  /** Cached by the announced list, which stays the same object until it changes. */
  readonly #toolchainIds = new WeakMap<
    readonly AnnouncedToolchain[],
    { readonly tools: unknown; readonly ids: PeerToolchains }
  >()

  constructor(components: PeerLoadsComponents) {
    this.#components = components
  }

  /** Counts a job as load on a peer. Its announcements count those of builds, but not those compiled ahead. */
  hold(peer: PeerId, job: Omit<Held, 'since'>, kind: 'build' | 'ahead'): HeldJob {
    const { clock } = this.#components
    const jobs = kind === 'build' ? this.#inFlight : this.#compilesAhead
    const held = { ...job, since: clock.now() }
    const own = jobs.get(peer) ?? new Set()
    jobs.set(peer, own.add(held))
    const release = () => {
      if (!own.delete(held)) return false
      if (own.size === 0 && jobs.get(peer) === own) jobs.delete(peer)
      const ended = kind === 'build' ? this.#ended : this.#endedCompilesAhead
      ended.set(peer, [...this.#endedWithin(ended, peer, PEER_QUIET_MS), clock.now()])
      return true
    }
    return { position: () => [...own].indexOf(held), release }
  }

  /** What placement needs to know of a peer. */
  of({ id, announcement, silentMs, failures }: KnownPeer): PlacementPeer {
    const { relativeSpeeds, costs, latencyMs } = this.#components
    const { slots, queued, loadByOthers, freeMemoryBytes } = announcement
    // Most jobs are placed just after another has ended, which the peer's last announcement still counts.
    const running = Math.max(0, announcement.running - this.#endedWithin(this.#ended, id, silentMs).length)
    const inFlight = this.#inFlight.get(id)?.size ?? 0
    const foreign = Math.max(0, running + queued - inFlight)
    const ahead = this.#compilesAhead.get(id)?.size ?? 0
    return {
      id,
      ...this.#idsOf(announcement),
      slots,
      running: running + ahead,
      queued,
      loadByOthers,
      lent: Math.max(
        0,
        (announcement.ahead ?? 0) - ahead - this.#endedWithin(this.#endedCompilesAhead, id, silentMs).length,
      ),
      inFlight: inFlight + ahead,
      remainingMs: this.#remainingMs(id) + foreign * costs.typicalMs,
      speed: relativeSpeeds.asLocal(id, 1),
      relativeSpeed: relativeSpeeds.of(id),
      roomBytes: freeMemoryBytes - this.#wantedBytes(id, silentMs),
      latencyMs: latencyMs(id),
      silentMs,
      failures,
    }
  }

  #idsOf({ toolchains, tools }: Announcement): PeerToolchains {
    const known = this.#toolchainIds.get(toolchains)
    if (known !== undefined && known.tools === tools) return known.ids
    const exactOnly = toolchains.filter((toolchain) => offeredLlvmMajor(toolchain) === undefined)
    const ids = {
      toolchains: new Set([...toolchains.map(({ id }) => id), ...Object.values(tools ?? {}).flat()]),
      exactOnly: new Set(exactOnly.map(({ id }) => id)),
    }
    this.#toolchainIds.set(toolchains, { tools, ids })
    return ids
  }

  /** The CPU time that our jobs at a peer still need. */
  #remainingMs(peer: PeerId): number {
    const now = this.#components.clock.now()
    const relativeSpeed = this.#components.relativeSpeeds.of(peer)
    const left = ({ costMs, since }: Held) => {
      const doneMs = (now - since) * relativeSpeed
      return Math.max(costMs - doneMs, doneMs * UNSURE_SHARE)
    }
    return this.#sumOfHeld(peer, left)
  }

  /** How much more memory our jobs at a peer will take than they had at its last announcement. */
  #wantedBytes(peer: PeerId, silentMs: number): number {
    const announcedAt = this.#components.clock.now() - silentMs
    const relativeSpeed = this.#components.relativeSpeeds.of(peer)
    const wanted = ({ costMs, memoryBytes, since }: Held) => {
      const doneShare = Math.min(1, (Math.max(0, announcedAt - since) * relativeSpeed) / Math.max(1, costMs))
      return (1 - doneShare) * memoryBytes
    }
    return this.#sumOfHeld(peer, wanted)
  }

  /** This runs for hundreds of peers per waiting job, so it allocates nothing. */
  #sumOfHeld(peer: PeerId, figure: (held: Held) => number): number {
    let total = 0
    for (const held of this.#inFlight.get(peer) ?? NONE) total += figure(held)
    for (const held of this.#compilesAhead.get(peer) ?? NONE) total += figure(held)
    return total
  }

  #endedWithin(ended: AgingMap<PeerId, readonly number[]>, peer: PeerId, ms: number): readonly number[] {
    const since = this.#components.clock.now() - ms
    return ended.get(peer)?.filter((at) => at > since) ?? []
  }
}
