import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { AHEAD_PEER_REST_MS } from '../../base/limits/ahead-limits.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import type { Announcement } from '../../protocols/announcement.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { KnownPeer } from '../peers/peer-table.ts'
import type { PeerToolchains } from './compatible-terms.ts'
import type { JobCosts } from './job-costs.ts'
import type { RelativeSpeeds } from './relative-speeds.ts'

/** What placement knows of a peer. */
export interface PlacementPeer extends PeerToolchains {
  readonly id: PeerId
  readonly slots: number
  /** The compiles that it runs, including ours. */
  readonly running: number
  readonly queued: number
  readonly loadByOthers: number
  /** Free slots that run compiles ahead, which would have to be preempted. */
  readonly lent: number
  /** What it offers to jobs that it can preempt: idle slots, and also places in its queue. */
  readonly lends: 'nothing' | 'slots' | 'queue'
  /** The number of our jobs that it has. */
  readonly inFlight: number
  /** How many of them are guesses that still wait there. The peer serves a call before these. */
  readonly waitingGuesses: number
  /** The estimated CPU time, in ms, that all its jobs still need. */
  readonly remainingMs: number
  /** The speed of one of its cores, relative to this machine's. */
  readonly speed: number
  /** The speed that its compiles really get, which load and quotas reduce. */
  readonly relativeSpeed: number
  /** The memory that will be left when our jobs there have reached their peak. */
  readonly roomBytes: number
  readonly latencyMs: number | undefined
  /** Recent failures, decaying towards 0. */
  readonly failures: number
}

export interface PeerLoadsComponents {
  readonly clock: Clock
  readonly relativeSpeeds: Pick<RelativeSpeeds, 'of' | 'asLocal'>
  readonly costs: Pick<JobCosts, 'typicalMs'>
  readonly latencyMs: (peer: PeerId) => number | undefined
}

/** One of our jobs, as long as it counts as load on a peer. */
export interface HeldJob {
  /** How many of our jobs there come before it. */
  position(): number
  /** Returns false if it was released before. */
  release(): boolean
}

/** A job that is at a peer. */
interface Held {
  readonly costMs: number
  readonly memoryBytes: number
  /** Whether it runs in a lent slot. Announcements count those separately. */
  readonly isLent: boolean
  readonly since: number
  until?: number
}

/** A worker on which a guess has waited in vain runs long compiles. For this long, guesses take only its idle slots. */
const NO_QUEUE_MS = 30_000
/** A job is always expected to need at least this share of its elapsed time again. */
const UNSURE_SHARE = 0.25

/** Estimates the present load of peers, from their announcements and the jobs that this node has sent them since. */
export class PeerLoads {
  readonly #components: PeerLoadsComponents
  /** Our jobs at each peer, and those that ended so recently that its last announcement may still count them. */
  readonly #held = lruCache<PeerId, Set<Held>>(PEERS_MAX)
  readonly #refusals = lruCache<PeerId, Pick<PlacementPeer, 'lends'> & { readonly until: number }>(PEERS_MAX)
  /** Cached by the announced list, which stays the same object until it changes. */
  readonly #toolchainIds = new WeakMap<Announcement['toolchains'], { tools: unknown; ids: PeerToolchains }>()

  constructor(components: PeerLoadsComponents) {
    this.#components = components
  }

  /** Counts a job as load on a peer. */
  hold({ id: peer, waitingGuesses }: PlacementPeer, job: Omit<Held, 'since'>): HeldJob {
    const { clock } = this.#components
    const held: Held = { ...job, since: clock.now() }
    const own = this.#held.get(peer) ?? new Set()
    const all = [...own].filter(isUnderWay)
    const guesses = all.filter(({ isLent }) => isLent)
    const overtaken = job.isLent ? [] : guesses.slice(guesses.length - waitingGuesses)
    const earlier = all.filter((each) => !overtaken.includes(each))
    this.#held.set(peer, own.add(held))
    const release = () => {
      const wasHeld = isUnderWay(held)
      held.until ??= clock.now()
      return wasHeld
    }
    return { position: () => (isUnderWay(held) ? earlier.filter(isUnderWay).length : 0), release }
  }

  /** A peer has refused a job, so for a while it is assumed to lend no more than this. */
  noteRefusal(peer: PeerId, lends: PlacementPeer['lends']): void {
    const until = this.#components.clock.now() + (lends === 'nothing' ? AHEAD_PEER_REST_MS : NO_QUEUE_MS)
    this.#refusals.set(peer, { lends, until })
  }

  /** What placement needs to know of a peer. */
  of({ id, announcement, silentMs, failures }: KnownPeer): PlacementPeer {
    const { clock, relativeSpeeds, costs, latencyMs } = this.#components
    const { slots, running, queued, ahead, loadByOthers } = announcement
    const now = clock.now()
    const announcedAt = now - silentMs
    const relativeSpeed = relativeSpeeds.of(id)
    const own = this.#held.get(id)
    let foreign = running + queued
    let lent = ahead
    let inFlight = 0
    let remainingMs = 0
    let roomBytes = announcement.freeMemoryBytes
    for (const held of own ?? []) {
      const { costMs, memoryBytes, isLent, since, until } = held
      if (until !== undefined && until <= announcedAt) own?.delete(held)
      else if (since <= announcedAt && isLent) lent -= 1
      else if (since <= announcedAt) foreign -= 1
      if (until !== undefined) continue
      inFlight += 1
      const doneMs = (now - since) * relativeSpeed
      remainingMs += Math.max(costMs - doneMs, doneMs * UNSURE_SHARE)
      // Its memory grows evenly, and the announcement has the part that it had by then.
      roomBytes -=
        memoryBytes * Math.max(0, 1 - (Math.max(0, announcedAt - since) * relativeSpeed) / Math.max(1, costMs))
    }
    const beyondSlots = Math.max(0, foreign) + inFlight - capacity(announcement)
    const waiting = beyondSlots > 0 ? [...(own ?? [])].filter(isUnderWay).slice(-beyondSlots) : []
    const refusal = this.#refusals.get(id)
    const { toolchains, exactOnly } = this.#idsOf(announcement)
    return {
      id,
      toolchains,
      exactOnly,
      slots,
      queued,
      loadByOthers,
      inFlight,
      waitingGuesses: waiting.filter(({ isLent }) => isLent).length,
      relativeSpeed,
      roomBytes,
      failures,
      running: Math.max(0, foreign) + inFlight - queued,
      lent: Math.max(0, lent),
      lends: refusal !== undefined && now < refusal.until ? refusal.lends : 'queue',
      remainingMs: remainingMs + Math.max(0, foreign) * costs.typicalMs,
      speed: relativeSpeeds.asLocal(id, 1),
      latencyMs: latencyMs(id),
    }
  }

  #idsOf({ toolchains, tools }: Announcement): PeerToolchains {
    const known = this.#toolchainIds.get(toolchains)
    if (known !== undefined && known.tools === tools) return known.ids
    const exactOnly = toolchains.filter(({ llvmMajor }) => llvmMajor === undefined)
    const ids = {
      toolchains: new Set([...toolchains.map(({ id }) => id), ...Object.values(tools ?? {}).flat()]),
      exactOnly: new Set(exactOnly.map(({ id }) => id)),
    }
    this.#toolchainIds.set(toolchains, { tools, ids })
    return ids
  }
}

/** How many compiles a peer can run for us at once. Cores that its own user needs are left out, but one always remains. */
export function capacity({ slots, loadByOthers }: Pick<PlacementPeer, 'slots' | 'loadByOthers'>): number {
  return slots === 0 ? 0 : Math.max(1, Math.round(slots - loadByOthers))
}

function isUnderWay({ until }: Held): boolean {
  return until === undefined
}
