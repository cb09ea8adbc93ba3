import { repeat } from '../base/async/repeat.ts'
import type { Clock } from '../base/clock.ts'
import { lruCache } from '../base/collections/lru-cache.ts'
import { messageOf } from '../base/errors.ts'
import { DISK_RESERVE_BYTES } from '../base/limits/cache-limits.ts'
import type { Logger } from '../base/log.ts'
import type { Announcement } from '../protocols/announcement.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { FileRequest } from '../protocols/toolchain-transfer.ts'
import { isSchedulable, type KnownPeer, type PeerTable } from '../scheduler/peers/peer-table.ts'
import {
  omitsAny,
  programsIn,
  referenceKey,
  type ToolchainFile,
  type ToolchainInventory,
  type ToolchainReference,
  type UsedToolchain,
  withPrograms,
} from '../toolchain/shipping/inventory.ts'
import { DiskFullError, type StoredToolchain, type ToolchainStore } from '../toolchain/shipping/toolchain-store.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'
import { ShippedToolchain, type ShippedToolchainComponents } from './shipped-toolchain.ts'
import { combinedBytes, receivedPercent, storedBytes } from './stored-sizes.ts'
import type { ToolchainFetcher } from './toolchain-fetcher.ts'

export interface ShippedToolchainsComponents extends ShippedToolchainComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly store: ToolchainStore
  readonly fetcher: Pick<ToolchainFetcher, 'inventory' | 'files'>
  readonly peers: Pick<PeerTable, 'get' | 'alive' | 'subscribe'>
  /** Blocked and quarantined peers. Nothing is fetched from them, and what came from them is removed. */
  readonly distrusted: { has(peer: string): boolean; subscribe(listener: () => void): () => void }
  /** This machine's platform, as announced. */
  readonly machine: Pick<Announcement, 'arch' | 'os'>
  /** Whether this machine has the toolchain at a path that serves the client, and it works in the sandbox. */
  readonly isInstalled: (toolchain: ToolchainReference) => Promise<boolean>
  /** Whether the machine takes work from others at present. By default it does. */
  readonly isAvailable?: () => boolean
  /** The disk space for all shipped toolchains together. */
  readonly maxBytes: number
}

/** A toolchain that a client uses and this machine may lack. */
interface Wanted {
  readonly client: KnownPeer
  readonly toolchain: UsedToolchain
}

/** A toolchain that a client uses, and of which nothing, or not all that it needs, is stored. */
export interface RefusedToolchain {
  readonly toolchain: ToolchainReference
  /** The client's name. */
  readonly from: string
  readonly why: string
}

/** When to look at a wanted toolchain again, and why the last attempt failed. */
interface Retry {
  readonly at: number
  readonly pauseMs: number
  readonly why?: string
}

/** Each has a sandbox supervisor while it is in use, and an entry in the announcement. */
const KEPT_MAX = 16
/** A failed transfer or probe is tried again after a pause that doubles from the first figure to the second. */
const RETRY_MIN_MS = 1_000
const RETRY_MAX_MS = 600_000
/** A toolchain that was found installed is looked at again after this long. */
const INSTALLED_MS = 10_000
/** A transfer that has failed is kept this long for its client to come back, so that it can resume. */
const ABANDONED_MS = 3_600_000
/** The time of a toolchain's last use is saved at most this often. */
const USE_SAVED_MS = 60_000

/** Fetches the toolchains that clients use and this worker lacks, one at a time, and keeps them within a disk limit. */
export class ShippedToolchains {
  readonly #components: ShippedToolchainsComponents
  readonly #all = new Map<string, ShippedToolchain>()
  readonly #retries = lruCache<string, Retry>(8 * KEPT_MAX)
  readonly #stopping = new AbortController()
  #subscriptions: readonly (() => void)[] = []
  #removingDistrusted: Promise<void> | undefined
  #tidying: Promise<void> | undefined
  #loaded: Promise<void> | undefined
  #fetchingAll: Promise<void> | undefined
  /** The toolchain that is being fetched; `null` while its inventory is. */
  #fetching: ShippedToolchain | null | undefined

  constructor(components: ShippedToolchainsComponents) {
    this.#components = components
  }

  /** Reads the stored toolchains, once. Before that, `all` is empty and `remove` would delete every file. */
  load(): Promise<void> {
    const { store, log } = this.#components
    this.#loaded ??= store.load().then((all) => {
      for (const stored of all) this.#add(stored)
      for (const file of store.newerRecords) log.info('a shipped toolchain belongs to a later version', { file })
    })
    return this.#loaded
  }

  async start(): Promise<void> {
    const { clock, peers, distrusted } = this.#components
    await this.load()
    await this.#removeUnwanted()
    this.#tidying = repeat(clock, { everyMs: RETRY_MAX_MS, stopping: this.#stopping.signal }, () =>
      this.#removeUnwanted(),
    )
    await this.#makeRoom(undefined, () => true)
    const look = (peer: PeerId) => this.#look([peers.get(peer) ?? []].flat())
    this.#subscriptions = [
      peers.subscribe({ joined: look, changed: look }),
      distrusted.subscribe(() => {
        this.#removingDistrusted = this.#removeUnwanted()
      }),
    ]
    this.#look(peers.alive())
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node is stopping'))
    for (const unsubscribe of this.#subscriptions) unsubscribe()
    const stops = this.all().map((each) => each.stop())
    await Promise.all([this.#fetchingAll, this.#removingDistrusted, this.#tidying, ...stops])
  }

  all(): readonly ShippedToolchain[] {
    return [...this.#all.values()]
  }

  /** The toolchains to announce. */
  offered(): readonly ToolchainInventory[] {
    return inventoriesOf(this.#usable())
  }

  /** How much of the toolchain that is being fetched has arrived; undefined if none is. */
  get fetchedPercent(): number | undefined {
    if (!this.#fetching) return this.#fetching === null ? 0 : undefined
    return this.percentOf(this.#fetching)
  }

  isFetching(toolchain: ShippedToolchain): boolean {
    return this.#fetching === toolchain
  }

  percentOf({ inventory }: ShippedToolchain): number {
    return receivedPercent(this.#components.store, inventory)
  }

  refused(): readonly RefusedToolchain[] {
    return this.#inUse().flatMap((wanted) => {
      const { client, toolchain } = wanted
      // One that is stored shows its own failure, unless it works and only a further program was refused.
      const kept = this.#all.get(referenceKey(toolchain))
      const why = kept?.isUsable === false || this.#has(toolchain) ? undefined : this.#retries.get(keyOf(wanted))?.why
      return why === undefined ? [] : { toolchain, from: client.announcement.name, why }
    })
  }

  /** The usable copies of a toolchain: one for each path that clients have it at. */
  withId(id: ToolchainId): readonly ShippedToolchain[] {
    return this.#usable().filter(({ inventory }) => inventory.id === id)
  }

  /** A stored file that a peer asks for, with its path in the store. */
  file({ id, digest }: Pick<FileRequest, 'id' | 'digest'>): ToolchainFile | undefined {
    const file = this.withId(id)
      .flatMap(({ inventory }) => inventory.files)
      .find((each) => each.digest === digest)
    return file && { ...file, path: this.#components.store.pathOf(file) }
  }

  /** Notes a compile. The least recently used toolchain is the first to be removed. */
  used(toolchain: ShippedToolchain): void {
    const { clock, store } = this.#components
    const usedAt = Math.floor(clock.wallTime())
    if (Math.abs(usedAt - toolchain.stored.usedAt) < USE_SAVED_MS || !this.all().includes(toolchain)) return
    toolchain.stored = { ...toolchain.stored, usedAt }
    store.save(toolchain.stored).catch(() => undefined) // Then it only looks older than it is.
  }

  /** Removes toolchains and their files. A client that still uses one makes this node fetch it again. */
  async remove(toolchains: readonly ShippedToolchain[]): Promise<void> {
    const { store, changed } = this.#components
    for (const { inventory } of toolchains) this.#all.delete(referenceKey(inventory))
    changed()
    await Promise.all(toolchains.flatMap((each) => [each.stop(), store.forget(each.inventory)]))
    await store.sweep(() => inventoriesOf(this.all()))
  }

  /** Removes what distrusted peers sent, abandoned transfers, and files that no toolchain needs, as after a crash. */
  async #removeUnwanted(): Promise<void> {
    const { clock, distrusted, log } = this.#components
    const isAbandoned = (each: ShippedToolchain) =>
      !each.isUsable && !this.isFetching(each) && clock.wallTime() - each.stored.usedAt > ABANDONED_MS
    await this.remove(this.all().filter((each) => distrusted.has(each.stored.from) || isAbandoned(each))).catch(
      (error: unknown) => log.warn('shipped toolchains could not be deleted', { why: messageOf(error) }),
    )
  }

  #usable(): readonly ShippedToolchain[] {
    return this.all().filter(({ isUsable }) => isUsable)
  }

  #add(stored: StoredToolchain): ShippedToolchain {
    const toolchain = new ShippedToolchain(this.#components, stored)
    this.#all.set(referenceKey(stored.inventory), toolchain)
    return toolchain
  }

  /** Runs for every announcement, so it looks only at the peers that have news. */
  #look(clients: readonly KnownPeer[]): void {
    if (this.#fetchingAll !== undefined || this.#due(clients) === undefined) return
    this.#fetchingAll = this.#fetchAll().finally(() => {
      this.#fetchingAll = undefined
    })
  }

  #inUse(clients = this.#components.peers.alive()): readonly Wanted[] {
    const { distrusted, machine } = this.#components
    return clients.flatMap((client) => {
      const { arch, os, shipsToolchains } = client.announcement
      return arch === machine.arch && os === machine.os && !distrusted.has(client.id)
        ? shipsToolchains.map((toolchain) => ({ client, toolchain }))
        : []
    })
  }

  #due(clients = this.#components.peers.alive()): Wanted | undefined {
    if (this.#stopping.signal.aborted || this.#components.isAvailable?.() === false) return undefined
    const now = this.#components.clock.now()
    return this.#inUse(clients.filter(isSchedulable)).find(
      (wanted) => !this.#has(wanted.toolchain) && now >= (this.#retries.get(keyOf(wanted))?.at ?? 0),
    )
  }

  #has(used: UsedToolchain): boolean {
    const kept = this.#all.get(referenceKey(used))
    return kept?.isUsable === true && !omitsAny(kept.inventory, used.programs)
  }

  async #fetchAll(): Promise<void> {
    const { clock, log, isInstalled, changed } = this.#components
    for (let wanted = this.#due(); wanted !== undefined; wanted = this.#due()) {
      const key = keyOf(wanted)
      try {
        if (await isInstalled(wanted.toolchain)) {
          this.#retries.set(key, { at: clock.now() + INSTALLED_MS, pauseMs: 0 })
          continue
        }
        await this.#fetch(wanted)
        this.#retries.delete(key)
      } catch (error) {
        if (this.#stopping.signal.aborted) return
        const pauseMs = Math.min(RETRY_MAX_MS, 2 * (this.#retries.get(key)?.pauseMs ?? 0) || RETRY_MIN_MS)
        this.#retries.set(key, { at: clock.now() + pauseMs, pauseMs, why: messageOf(error) })
        if (this.#fetching) this.#fetching.failure = messageOf(error)
        log[pauseMs === RETRY_MIN_MS ? 'warn' : 'debug']('a peer’s compiler cannot be used here', {
          peer: wanted.client.announcement.name,
          compiler: wanted.toolchain.driver,
          why: messageOf(error),
        })
      } finally {
        const wasFetching = this.#fetching !== undefined
        this.#fetching = undefined
        if (wasFetching) changed()
      }
    }
  }

  async #fetch({ client, toolchain: reference }: Wanted): Promise<void> {
    const { clock, log, store, fetcher, distrusted, kindOf, changed } = this.#components
    const { signal } = this.#stopping
    this.#fetching = null
    changed()
    const whole = await fetcher.inventory(client.id, reference, signal)
    const earlier = this.#all.get(referenceKey(reference))
    const inventory = withPrograms(whole, [...reference.programs, ...(earlier ? programsIn(earlier.inventory) : [])])
    const inUse = new Set(this.#inUse().map(({ toolchain }) => referenceKey(toolchain)))
    await this.#makeRoom(inventory, (each) => !inUse.has(referenceKey(each.inventory)))
    await earlier?.replaced?.stop()
    // Whatever was stopped or removed during these waits did not include this toolchain.
    signal.throwIfAborted()
    if (distrusted.has(client.id)) return
    const { name } = client.announcement
    const stored = { inventory, from: client.id, fromName: name, usedAt: Math.floor(clock.wallTime()) }
    const toolchain = this.#add(kindOf(inventory.driver).shippingOptIn ? { ...stored, isRestricted: true } : stored)
    toolchain.replaced = earlier
    toolchain.isComplete = false // Until its probe has passed.
    this.#fetching = toolchain
    const sweep = () => store.sweep(() => inventoriesOf(this.all()))
    try {
      await store.save(toolchain.stored)
      await sweep()
      await fetcher.files(inventory, client.id, toolchain.stopping)
      if ((await toolchain.start()) === undefined) throw new Error(toolchain.failure)
    } catch (error) {
      if (error instanceof DiskFullError) await this.remove([toolchain])
      throw error
    } finally {
      // It was removed while its record or a file was being written.
      if (!this.all().includes(toolchain)) await store.forget(inventory).then(sweep)
    }
    log.info('a peer’s compiler has arrived', { peer: name, version: inventory.version, compiler: inventory.driver })
  }

  /** Removes the least recently used toolchains until the rest, with `added`, fit the limit and the disk. Throws if that is not possible. */
  async #makeRoom(
    added: ToolchainInventory | undefined,
    mayRemove: (each: ShippedToolchain) => boolean,
  ): Promise<void> {
    const { store, maxBytes } = this.#components
    const stored = storedBytes(store, inventoriesOf(this.all()))
    const diskBytes = added === undefined ? maxBytes : Math.max(0, await store.spareBytes()) + stored
    const others = this.all().filter(({ inventory }) => !added || referenceKey(inventory) !== referenceKey(added))
    const removable = others.filter(mayRemove).sort((one, other) => one.stored.usedAt - other.stored.usedAt)
    for (let count = 0; count <= removable.length; count += 1) {
      const removed = removable.slice(0, count)
      const kept = inventoriesOf(others.filter((each) => !removed.includes(each))).concat(added ?? [])
      if (combinedBytes(kept) <= Math.min(maxBytes, diskBytes) && kept.length <= KEPT_MAX)
        return count === 0 ? undefined : this.remove(removed)
    }
    const mebibytes = Math.ceil(combinedBytes(added ? [added] : []) / 2 ** 20)
    const remedy =
      diskBytes < maxBytes
        ? ` on the disk, where ${DISK_RESERVE_BYTES / 2 ** 20} MiB must stay free`
        : '; raise --toolchain-size'
    throw new Error(`there is no room for its ${mebibytes} MiB${remedy}`)
  }
}

const inventoriesOf = (toolchains: readonly ShippedToolchain[]) => toolchains.map(({ inventory }) => inventory)

/** A client that restarts is asked again at once. */
function keyOf({ client, toolchain }: Wanted): string {
  return `${client.id} ${client.announcement.startedAt} ${referenceKey(toolchain)}`
}
