import { pause } from '../../base/async/repeat.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import type { Clock } from '../../base/clock.ts'
import type { Sha256Hex } from '../../base/data/digest.ts'
import type { CallRecords } from '../../cache/call-records.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { MeshPacks } from '../../cache/mesh/mesh-packs.ts'
import type { ResultRules } from '../../cache/result-rules.ts'
import type { Sharing, Storage } from '../../cache/sharing.ts'
import type { QuietTimes } from '../../cache/store/quiet-times.ts'
import { LookupThrottle } from '../../execution/serving/lookup-throttle.ts'
import { SHIPPED_PARTS_MIN } from './pack.ts'
import type { ShippedPacks } from './shipped-packs.ts'

export interface PackExchangeComponents {
  readonly clock: Clock
  readonly quiet: Pick<QuietTimes, 'wait'>
  readonly shipped: Pick<ShippedPacks, 'take' | 'ship'>
  readonly records: Pick<CallRecords, 'peekResult'>
  readonly rules: Pick<ResultRules, 'allows'>
  /** Whether a result's project is marked local-only by now, or that is unknown. `unmarked` saves repeated searches. */
  readonly isMarked: (key: ActionKey, unmarked: Set<string>) => boolean
  readonly meshPacks: Pick<MeshPacks, 'fetch' | 'share'>
}

/** For each pack, the keys of the parts that have been added since it was last sent. */
type Unsent = Map<Sha256Hex, Set<ActionKey>>

/** A pack is sent as a whole, so that waits until the build has added no part for this long. */
const SEND_AFTER_MS = 2_000

/** Gets packs from peers and storages, and sends them there. */
export class PackExchange {
  readonly #components: PackExchangeComponents
  readonly #forStorages = new Map<Storage, Unsent>()
  readonly #forReplicas: Unsent = new Map()
  readonly #throttle = new LookupThrottle()
  readonly #tasks = new RunningTasks()
  readonly #stopping = new AbortController()
  /** Undefined unless there is something to send. */
  #changedAt: number | undefined

  constructor(components: PackExchangeComponents) {
    this.#components = components
  }

  /** Asks the peers and the storage for a pack, after one of them has had the result for `key`. Resolves to whether it came. */
  async fetch(name: Sha256Hex, key: ActionKey, sharing: Sharing | string): Promise<boolean> {
    const { meshPacks, records, shipped } = this.#components
    // Where each source has options of its own, there are no packs.
    if (typeof sharing === 'string' || !this.#throttle.asks()) return false
    const fetching = Promise.all([
      (sharing.replicas && meshPacks.fetch(name, records.peekResult(key)?.producer, this.#stopping.signal)) || [],
      sharing.storage?.fetchPack(name),
    ])
    const found = (await fetching).flatMap((each) => each ?? [])
    this.#throttle.note(found.length > 0)
    if (!this.#stopping.signal.aborted) for (const signed of found) shipped.take(name, signed)
    return found.length > 0
  }

  /** Peers get only what this node has planned itself, so that it is never blamed for the list of another. */
  forPeer(name: Sha256Hex): Uint8Array | undefined {
    const { records, rules, shipped, isMarked } = this.#components
    const unmarked = new Set<string>()
    return shipped.ship(name, ({ key, signer }) => {
      const result = signer === undefined ? records.peekResult(key) : undefined
      return result?.signature !== undefined && rules.allows(key, result) && !isMarked(key, unmarked)
    })
  }

  /** Call this when a build has added a part. */
  notePart({ replicas, storage }: Sharing, name: Sha256Hex, key: ActionKey): void {
    const { clock } = this.#components
    const destinations = [
      ...(replicas ? [this.#forReplicas] : []),
      ...(storage?.isWritable ? [this.#forStorages.getOrInsertComputed(storage, (): Unsent => new Map())] : []),
    ]
    for (const unsent of destinations) unsent.getOrInsertComputed(name, () => new Set()).add(key)
    if (destinations.length === 0) return
    if (this.#changedAt === undefined) this.#tasks.track(this.#sendLater())
    this.#changedAt = clock.now()
  }

  /** Resolves when the parts so far are at their replicas, and queued for their storages. */
  async send(): Promise<void> {
    const { shipped, meshPacks, isMarked } = this.#components
    for (const [storage, packs] of this.#forStorages) {
      for (const [name, own] of packs) {
        storage.uploadPack(name, (earlier) => {
          const kept = new Set(earlier === undefined ? [] : shipped.take(name, earlier))
          if ([...own].every((key) => kept.has(key))) return undefined
          const unmarked = new Set<string>()
          return shipped.ship(name, ({ key }) => (own.has(key) || kept.has(key)) && !isMarked(key, unmarked))
        })
      }
    }
    this.#forStorages.clear()
    // After one edit, the replicas keep the earlier pack, and a colleague's call for that source goes through the node.
    const changed = [...this.#forReplicas].filter(([, keys]) => keys.size >= SHIPPED_PARTS_MIN)
    this.#forReplicas.clear()
    for (const [name] of changed) await meshPacks.share(name, this.#stopping.signal)
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node is stopping'))
    await this.#tasks.ended()
  }

  async #sendLater(): Promise<void> {
    const { clock, quiet } = this.#components
    const { signal } = this.#stopping
    do {
      await pause(clock, SEND_AFTER_MS, signal)
      await quiet.wait(signal).catch(() => undefined) // The node is stopping.
    } while (!signal.aborted && clock.now() - (this.#changedAt ?? 0) < SEND_AFTER_MS)
    this.#changedAt = undefined
    await this.send()
  }
}
