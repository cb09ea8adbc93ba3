import type { Clock } from '../base/clock.ts'
import { GATHERING_MAX_MS, GATHERING_PAUSE_MAX_MS, GATHERING_PAUSE_MS } from '../base/limits/idle-limits.ts'
import type { Libp2pMesh } from './libp2p/libp2p-mesh.ts'

export interface GatheringComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly mesh: Pick<Libp2pMesh, 'subscribe' | 'isDialing'>
}

/**
 * Returns a test for whether peers are still joining a node that has just started. Deferrable work should wait
 * meanwhile, because all nodes may have started together and may share a machine.
 */
export function gatheringOf({ clock, mesh }: GatheringComponents): () => boolean {
  const latest = clock.now() + GATHERING_MAX_MS
  let joinedAt = Number.NEGATIVE_INFINITY
  const unsubscribe = mesh.subscribe({
    connected: () => {
      joinedAt = clock.now()
      if (joinedAt >= latest) unsubscribe()
    },
  })
  return () => {
    // Wait longer while a dial is pending, since a busy machine answers slowly, but not for ever.
    const pauseMs = mesh.isDialing ? GATHERING_PAUSE_MAX_MS : GATHERING_PAUSE_MS
    return clock.now() < Math.min(latest, joinedAt + pauseMs)
  }
}
