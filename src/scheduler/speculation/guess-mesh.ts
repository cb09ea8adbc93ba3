import type { ExecutorComponents } from '../execution/components.ts'
import { placementOf } from '../execution/retrying-executor.ts'
import type { DispatchJob } from '../placing/dispatcher.ts'
import { capacity, hasCompiler, type PlacementPeer } from '../placing/placement.ts'
import type { Seen } from './candidate.ts'
import type { SpareSlot, SpareSlots } from './spare-slots.ts'

/** The part of the mesh that can run one build's guesses, at one moment. */
export interface GuessMesh {
  readonly peers: readonly PlacementPeer[]
  /** The total of their slots. */
  readonly slots: number
  /** Those that need another guess, the best first. */
  readonly spare: readonly SpareSlot[]
  /** Where a compile like each of the build's calls may run. */
  readonly placements: ReadonlyMap<Seen, DispatchJob>
  /** Whether sources have to be preprocessed for a peer. */
  readonly needsText: (peer: PlacementPeer) => boolean
}

/** Finds the peers that have a compiler for any of these calls. */
export function meshFor(
  components: ExecutorComponents & { readonly spareSlots: Pick<SpareSlots, 'find'> },
  calls: ReadonlySet<Seen>,
): GuessMesh {
  const placements = new Map([...calls].map((seen) => [seen, placementOf(components, seen.job)]))
  const isAble = (peer: PlacementPeer) => [...placements.values()].some((job) => hasCompiler(peer, job))
  const needsText = ({ id }: PlacementPeer) =>
    [...calls].some(({ job }) => job.remote?.actionFor(job.action, id)?.inputs?.kind !== 'tree')
  const { all, spare } = components.spareSlots.find(needsText)
  const peers = all.filter(isAble)
  const slots = peers.reduce((sum, peer) => sum + capacity(peer), 0)
  return { peers, slots, spare: spare.filter(({ peer }) => isAble(peer)), placements, needsText }
}
