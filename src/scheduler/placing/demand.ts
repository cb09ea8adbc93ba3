import type { PeerId } from '../../protocols/mesh.ts'
import { capacity, type PlacementPeer } from './peer-loads.ts'
import { freeSlots, type PlacementJob, type PlacementLocal, throughput, usablePeers } from './placement.ts'

type Job = Omit<PlacementJob, 'beforeMs' | 'tried'>

/** How much work of some kind the queue can place. A source that must spend time on making jobs makes only that many. */
export interface Demand {
  /** The peers that may get such jobs. */
  readonly peers: readonly PeerId[]
  /** Their slots, and how many of those are free. */
  readonly slots: number
  readonly free: number
  /** How many local cores they are worth, by their measured speeds and by their announced ones. */
  readonly throughput: number
  readonly announcedThroughput: number
  /** The speed of the fastest, divided by that of this machine. */
  readonly speed: number
  /** The CPU time that they still need for the jobs that they have. */
  readonly remainingMs: number
  /** Whether one of them may get this job. */
  accepts(job: Job): boolean
}

/** The demand for jobs like `examples`. */
export function demandOf(
  examples: readonly Job[],
  all: readonly PlacementPeer[],
  local: Pick<PlacementLocal, 'relativeSpeed'>,
): Demand {
  const peersFor = (job: Job) => {
    const usable = usablePeers({ tried: new Set(), ...job }, all, local)
    return 'to' in usable ? [] : usable
  }
  const peers = [...new Set(examples.flatMap(peersFor))]
  const sum = (figure: (peer: PlacementPeer) => number) => peers.reduce((total, peer) => total + figure(peer), 0)
  return {
    peers: peers.map(({ id }) => id),
    slots: sum(capacity),
    free: sum((peer) => Math.max(0, freeSlots(peer))),
    throughput: throughput(peers),
    announcedThroughput: sum((peer) => capacity(peer) * peer.speed),
    speed: Math.max(...peers.map(({ relativeSpeed }) => relativeSpeed)) / local.relativeSpeed,
    remainingMs: sum((peer) => peer.remainingMs),
    accepts: (job) => peersFor(job).length > 0,
  }
}
