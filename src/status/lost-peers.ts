import type { Clock } from '../base/clock.ts'
import type { Logger } from '../base/log.ts'
import type { JobLog } from '../execution/calls/job-log.ts'
import type { PeerId } from '../protocols/mesh.ts'
import { isSchedulable, type PeerTable } from '../scheduler/peers/peer-table.ts'
import { LOSSES_MAX, type LostPeer } from './lost-listing.ts'

export interface LostPeersComponents {
  readonly clock: Pick<Clock, 'wallTime'>
  readonly log: Logger
  readonly peers: Pick<PeerTable, 'get' | 'subscribe'>
  readonly jobs: Pick<JobLog, 'running' | 'build'>
}

interface Loss extends LostPeer {
  /** The builds that had a job running there. */
  readonly builds: ReadonlySet<string | undefined>
}

/** A machine that has been gone for a day is no longer missed. */
const MISSED_FOR_MS = 86_400_000

/** Logs the machines that join, leave and return, and remembers those that were lost. */
export class LostPeers {
  readonly #components: LostPeersComponents
  /** The members of the peer table. `loss` is set while one is silent or disconnected, but may still recover. */
  readonly #members = new Map<
    PeerId,
    { readonly name: string; readonly loss?: Loss | undefined; readonly isLeaving?: boolean }
  >()
  #losses: readonly Loss[] = []
  /** The machines that were stopped on purpose, and are not back. */
  #departures: readonly Loss[] = []

  constructor(components: LostPeersComponents) {
    this.#components = components
    components.peers.subscribe({
      joined: (peer) => this.#joined(peer),
      changed: (peer) => this.#changed(peer),
      left: (peer) => this.#left(peer),
    })
  }

  /** The machines that have left the mesh and are not back. */
  missing(): readonly LostPeer[] {
    const since = this.#components.clock.wallTime() - MISSED_FOR_MS
    return this.#losses.filter(({ lostAt, returnedAt }) => returnedAt === null && lostAt > since).map(withoutBuilds)
  }

  /** The machines that were lost while a build used them or was short of help. It may end before they leave the peer table. */
  during({ id, startedAt }: { readonly id: string; readonly startedAt: number }): readonly LostPeer[] {
    const totals = this.#components.jobs.build(id)
    // A job may have failed over before the peer table heard of the loss, and a machine that ran only guesses has no jobs.
    const lackedHelp = (['peers-lost', 'peers-busy', 'no-peers'] as const).some((reason) =>
      totals?.byReason.has(reason),
    )
    const wasUsed = ({ name, builds }: Loss) => builds.has(id) || totals?.byPeer.has(name) || lackedHelp
    return [...this.#departures, ...this.#losses, ...[...this.#members.values()].flatMap(({ loss }) => loss ?? [])]
      .filter((loss) => loss.lostAt >= startedAt && wasUsed(loss))
      .slice(-LOSSES_MAX)
      .map(withoutBuilds)
  }

  #joined(id: PeerId): void {
    const { clock, log, peers } = this.#components
    const name = peers.get(id)?.announcement.name ?? id
    this.#members.set(id, { name, isLeaving: peers.get(id)?.announcement.unavailable === 'leaving' })
    this.#departures = this.#departures.filter((departure) => departure.id !== id)
    // A machine that was set up again has a new id.
    const missing = this.#losses.filter(({ returnedAt }) => returnedAt === null)
    const ended = missing.find((loss) => loss.id === id) ?? missing.find((loss) => loss.name === name)
    this.#losses = this.#losses.map((loss) => (loss === ended ? { ...loss, returnedAt: clock.wallTime() } : loss))
    log.info(ended === undefined ? 'a machine joined the mesh' : 'a lost machine is back', { name, peer: id })
  }

  #changed(id: PeerId): void {
    const peer = this.#components.peers.get(id)
    if (peer === undefined) return
    const { name, unavailable } = peer.announcement
    const isLeaving = unavailable === 'leaving'
    this.#members.set(id, {
      name,
      isLeaving,
      loss: isLeaving ? { ...this.#lossOf(id), hasLeft: true } : isSchedulable(peer) ? undefined : this.#lossOf(id),
    })
  }

  #left(id: PeerId): void {
    const loss = this.#lossOf(id)
    const { isLeaving } = this.#members.get(id) ?? {}
    this.#members.delete(id)
    if (isLeaving) {
      this.#departures = [...this.#departures, { ...loss, hasLeft: true }].slice(-LOSSES_MAX)
      this.#components.log.info('a machine left the mesh', { name: loss.name, peer: id })
      return
    }
    this.#losses = [...this.#losses.filter((earlier) => earlier.id !== id), loss].slice(-LOSSES_MAX)
    this.#components.log.info('lost contact with a machine', { name: loss.name, peer: id })
  }

  #lossOf(id: PeerId): Loss {
    const { clock, jobs } = this.#components
    const { name = id, loss } = this.#members.get(id) ?? {}
    if (loss !== undefined) return loss
    const builds = new Set([...jobs.running()].filter(({ progress }) => progress.at === id).map(({ build }) => build))
    return { id, name, lostAt: clock.wallTime(), returnedAt: null, builds }
  }
}

function withoutBuilds({ builds: _, ...peer }: Loss): LostPeer {
  return peer
}
