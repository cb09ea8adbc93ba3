import { PEERS_MAX, TOOLCHAINS_MAX } from '../../base/limits/limits.ts'
import type { CalledWith, JobRecord } from '../../execution/calls/job-log.ts'
import type { NodeDescription } from '../../protocols/announcement.ts'
import type { KnownPeer } from '../../scheduler/peers/peer-table.ts'
import { OBSTACLES } from './machines.ts'
import type { RecordedBuild, WatchedPeer } from './recorded-build.ts'
import { largest, sumOf } from './timeline.ts'

interface Sums {
  last: NodeDescription
  slots: number
  running: number
  load: number
  /** How often it was seen with each obstacle, or with none. */
  readonly samples: Map<string | null, number>
}

/** Sums up what the peers announce during one build. */
export class PeerWatch {
  readonly #peers = new Map<string, Sums>()
  readonly #helpers = new Set<string>()
  /** The toolchains that the build's compiles would accept. */
  readonly #toolchains = new Set<string>()
  #samples = 0
  #ownLoad = 0

  noteCall({ place, compile }: JobRecord, { toolchains = [] }: CalledWith): void {
    if (place.at === 'peer' && this.#helpers.size < PEERS_MAX) this.#helpers.add(place.peer)
    if (compile && this.#toolchains.size < TOOLCHAINS_MAX) for (const id of toolchains) this.#toolchains.add(id)
  }

  sample(peers: readonly Pick<KnownPeer, 'id' | 'announcement'>[], ownLoad: number): void {
    this.#ownLoad += ownLoad
    this.#samples += 1
    for (const { id, announcement: last } of peers) {
      if (!this.#peers.has(id) && this.#peers.size >= PEERS_MAX) continue
      const sums: Sums = this.#peers.get(id) ?? { last, slots: 0, running: 0, load: 0, samples: new Map() }
      const obstacle = obstacleOf(last)
      sums.last = last
      sums.slots = Math.max(sums.slots, last.slots)
      sums.running += last.running
      sums.load += last.loadByOthers
      sums.samples.set(obstacle, (sums.samples.get(obstacle) ?? 0) + 1)
      this.#peers.set(id, sums)
    }
  }

  /** Jobs name their peer only by its name, so peers that share one count as one machine. */
  result(self: RecordedBuild['self']): readonly WatchedPeer[] {
    const all = [...this.#peers].map(([id, sums]) => this.#watched(id, sums))
    const peers = [...Map.groupBy(all, ({ name }) => name)].map(([name, same]) => ({
      name,
      slots: sumOf(same, ({ slots }) => slots),
      running: sumOf(same, ({ running }) => running),
      load: sumOf(same, ({ load }) => load),
      obstacle: same.some(({ obstacle }) => obstacle === null) ? null : (same[0]?.obstacle ?? null),
    }))
    const load = this.#ownLoad / this.#samples
    return [{ name: self.name, self: true, slots: self.cores, running: 0, load, obstacle: null }, ...peers]
  }

  #watched(id: string, { last, slots, running, load, samples }: Sums): WatchedPeer {
    const seen = sumOf([...samples], ([, count]) => count)
    const [usual = null] = largest([...samples, ['absent', this.#samples - seen] as const], ([, count]) => count) ?? []
    const offered = [...last.toolchains.map((toolchain) => toolchain.id), ...Object.values(last.tools ?? {}).flat()]
    const suits =
      this.#helpers.has(id) || this.#toolchains.size === 0 || offered.some((each) => this.#toolchains.has(each))
    return {
      name: last.name,
      slots,
      running: running / seen,
      load: load / seen,
      obstacle: usual ?? (suits ? null : 'no-compiler'),
    }
  }
}

function obstacleOf({ unavailable = '', failing, slots, fetchedPercent, running }: NodeDescription): string | null {
  if (OBSTACLES.has(unavailable)) return unavailable
  if (unavailable === 'leaving') return 'absent'
  if (failing) return 'failing'
  if (slots === 0) return 'no-slots'
  return fetchedPercent !== undefined && running === 0 ? 'fetching' : null
}
