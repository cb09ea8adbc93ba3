import type { ExecutorComponents } from '../execution/components.ts'
import { placementOf } from '../execution/retrying-executor.ts'
import type { Dispatcher } from '../placing/dispatcher.ts'
import type { PlacementPeer } from '../placing/peer-loads.ts'
import { capacity, freeSlots, usablePeers } from '../placing/placement.ts'
import type { RelativeSpeeds } from '../placing/relative-speeds.ts'
import type { Seen } from './candidate.ts'

type GuessPeersComponents = ExecutorComponents & {
  readonly relativeSpeeds: Pick<RelativeSpeeds, 'local'>
  readonly dispatcher: Pick<Dispatcher, 'peers'>
}

export interface GuessPeers {
  /** The peers that may get any guess. */
  readonly peers: readonly PlacementPeer[]
  /** Their slots, and how many of those are free. */
  readonly slots: number
  readonly free: number
  /** Whether some guesses cost less in batches, whichever of these peers gets them. */
  readonly prefersBatches: boolean
  /** Whether one of them may get a compile that is like one of the build's calls. */
  mayGet(like: Seen, costMs: number): boolean
}

/** Where guesses that are derived from these calls may go at present. */
export function guessPeers(components: GuessPeersComponents, examples: readonly Seen[]): GuessPeers {
  const { dispatcher, relativeSpeeds } = components
  const all = dispatcher.peers()
  const placements = new Map(examples.map((seen) => [seen, placementOf(components, seen.job)]))
  const peersFor = (like: Seen, costMs?: number) => {
    const job = placements.get(like)
    if (job === undefined) return []
    const terms = job.compatible
    const compatible = terms && { ...terms, clientMs: costMs === undefined ? 0 : (terms.batchedMs ?? terms.clientMs) }
    const guess = { ...job, kind: 'guess', costMs: costMs ?? 0, compatible, tried: NOBODY } as const
    const usable = usablePeers(guess, all, { relativeSpeed: relativeSpeeds.local })
    return 'to' in usable ? [] : usable.filter(({ id }) => job.only?.has(id) !== false)
  }
  const peers = [...new Set([...placements.keys()].flatMap((like) => peersFor(like)))]
  return {
    peers,
    slots: sumOver(peers, capacity),
    free: sumOver(peers, (peer) => Math.max(0, freeSlots(peer))),
    prefersBatches: examples.some(({ job }) => peers.every(({ id }) => job.remote?.prefersBatches?.(id))),
    mayGet: (like, costMs) => peersFor(like, costMs).length > 0,
  }
}

export function sumOver(peers: readonly PlacementPeer[], figure: (peer: PlacementPeer) => number): number {
  return peers.reduce((sum, peer) => sum + figure(peer), 0)
}

const NOBODY: ReadonlySet<never> = new Set()
