import { disposable } from '../../base/async/disposable.ts'
import { Slots } from '../../base/async/slots.ts'
import { ENTRY_ASKS_AT_ONCE_MAX } from '../../base/limits/limits.ts'
import type { ActionKey } from '../digest.ts'
import { type EntryContent, type EntryName, entryKey, isOf } from '../entry.ts'
import type { FoundEntry, GatewayStore } from '../gateway-store.ts'
import { type LocalStore, storeEntry } from './cache-entry.ts'
import type { MeshCache } from './mesh-cache.ts'

export interface MeshEntriesComponents {
  readonly localStore: LocalStore
  /** The gateway entries in `localStore`. */
  readonly local: GatewayStore
  readonly mesh: Pick<MeshCache, 'look' | 'share'>
}

/** Gateway entries across the mesh: local misses are looked up at the replicas, and writes are replicated. */
export class MeshEntries implements GatewayStore {
  readonly #components: MeshEntriesComponents
  readonly #slots = new Slots(ENTRY_ASKS_AT_ONCE_MAX)
  readonly #stopping = new AbortController()

  constructor(components: MeshEntriesComponents) {
    this.#components = components
  }

  async find(name: EntryName): Promise<FoundEntry | undefined> {
    const { localStore, local } = this.#components
    const key = entryKey(name.path)
    // A local tombstone also answers the lookup.
    return localStore.results.find(key) !== undefined || (await this.#fetch(name, key)) ? local.find(name) : undefined
  }

  async store(name: EntryName, content: EntryContent): Promise<boolean> {
    const { local, mesh } = this.#components
    const stored = await local.store(name, content)
    if (stored) mesh.share(entryKey(name.path), undefined)
    return stored
  }

  async remove(name: EntryName): Promise<boolean> {
    const { local, mesh } = this.#components
    const removed = (await this.find(name)) !== undefined && (await local.remove(name))
    if (removed) mesh.share(entryKey(name.path), undefined)
    return removed
  }

  /** Stops further lookups in the mesh. */
  stop(): void {
    this.#stopping.abort(new Error('this node is stopping'))
  }

  /** Fetches an entry into the local store. Resolves to whether it succeeded. */
  async #fetch(name: EntryName, key: ActionKey): Promise<boolean> {
    const { localStore, mesh } = this.#components
    const { signal } = this.#stopping
    try {
      // An entry stays in memory until it is stored, so concurrent fetches are limited.
      using _slot = disposable((await this.#slots.acquire(signal)).release)
      const found = await mesh.look(key, (result) => isOf(name, result), signal)
      if (found === undefined || !(await storeEntry(localStore, key, found.cacheEntry))) return false
      mesh.share(key, found.from)
      return true
    } catch (error) {
      if (signal.aborted) return false
      throw error
    }
  }
}
