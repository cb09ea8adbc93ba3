import { Batcher } from '../base/async/batcher.ts'
import { RunningTasks } from '../base/async/running-tasks.ts'
import type { Sha256Hex } from '../base/data/digest.ts'
import { messageOf } from '../base/errors.ts'
import type { Logger } from '../base/log.ts'
import { noting } from '../inputs/dependencies.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { KeyRule } from '../protocols/notices.ts'
import type { Producer } from '../protocols/producer.ts'
import type { ActionResult } from './action-result.ts'
import { isDamagedEntry, matchesOutputs, outputsOf, resultOf } from './compile-entry.ts'
import { type CompileResult, outputBytes } from './compile-result.ts'
import { DeferredStores } from './deferred-stores.ts'
import { type ActionKey, asBlobDigest } from './digest.ts'
import { fingerprintOf } from './fingerprint.ts'
import {
  type LargeOutputsComponents,
  movedToStore,
  noteChecked,
  openResult,
  withLargeDigests,
  withLargeStored,
} from './large-outputs.ts'
import { LocalClaims } from './local-claims.ts'
import { type CacheEntry, storeEntry } from './mesh/cache-entry.ts'
import type { MeshCache } from './mesh/mesh-cache.ts'
import { type Sharing, WITH_REPLICAS } from './sharing.ts'
import type { QuietTimes } from './store/quiet-times.ts'
import { prevailing, producerOf, type StoreResultComponents, storeResult } from './store-result.ts'

export interface LookupOptions {
  /** With `here`, neither a peer nor the storage is asked, and only local lookups wait for the claim. */
  readonly where?: 'here' | 'mesh'
  /** If only one peer would be queried, this can skip the query because that peer gets the compile and looks by itself. */
  readonly spares?: ((peer: PeerId) => boolean) | undefined
  readonly sharing: Sharing
}

export interface CompileCacheComponents extends LargeOutputsComponents, StoreResultComponents {
  readonly log: Logger
  readonly mesh: Pick<MeshCache, 'find' | 'look' | 'share' | 'repair' | 'end' | 'soleReplica'> &
    Partial<Pick<MeshCache, 'pauseDuring'>>
  readonly quiet: Pick<QuietTimes, 'wait'>
  /** The memory budget for deferred stores. */
  readonly laterMaxBytes: number
  /** The size limit of the local store. */
  readonly maxBytes?: number
  readonly provenance: { announce(rule: KeyRule): void; noteProducer(producer: Producer): void }
}

/** Stands for the remote storage where a hit names its source. No peer's id is this short. */
export const FROM_STORAGE = 'storage' as PeerId

export interface CacheHit {
  readonly kind: 'hit'
  readonly result: CompileResult
  /** The peer that had the result, `FROM_STORAGE`, or undefined for a local hit. */
  readonly from: PeerId | undefined
}

export type CacheLookup =
  | CacheHit
  /** A miss. Other lookups of the key, on any node, wait until `end` is called. */
  | { readonly kind: 'miss'; end(): void }

/** Caches compile results by action key, and deduplicates concurrent compiles of the same action. */
export class CompileCache {
  readonly #components: CompileCacheComponents
  readonly #claims: LocalClaims
  /** The keys whose results have been delivered, and are still being checked and stored. */
  readonly #expected: LocalClaims
  readonly #storing = new RunningTasks()
  readonly #deferred: DeferredStores
  readonly #batcher: Batcher

  constructor(components: CompileCacheComponents) {
    this.#components = components
    this.#claims = new LocalClaims(components)
    this.#expected = new LocalClaims(components)
    this.#batcher = new Batcher(components)
    const { quiet, laterMaxBytes } = components
    this.#deferred = new DeferredStores({
      quiet,
      maxBytes: laterMaxBytes,
      store: (...args) => this.#trackStore(() => this.#storeAndShare(...args, undefined, WITH_REPLICAS)),
    })
    components.rules.subscribe(() => this.#deferred.clear())
  }

  /**
   * Looks up a result locally, in the mesh and then in the storage, waiting for any compile of the action that is in
   * progress. `outputs` are the files that the compile may write; it always writes the first. Rejects only with the
   * reason of `signal`.
   */
  async lookUpAndClaim(
    key: ActionKey,
    outputs: readonly string[],
    signal: AbortSignal,
    { where = 'mesh', spares, sharing }: LookupOptions,
  ): Promise<CacheLookup> {
    const cached = await this.#find(key, outputs, signal)
    if (cached !== undefined) return this.#withSource(key, cached, sharing)
    const isRunning = this.#claims.has(key)
    if (!isRunning && where === 'here') return { kind: 'miss', end: this.#claims.claim(key) }
    if (!isRunning) return this.#lookUpInMesh(key, outputs, signal, { spares, sharing })
    this.#batcher.release()
    await this.#claims.wait(key, signal)
    // The other compile may have failed, hung or been uncacheable. Its waiters then proceed in parallel.
    return (await this.#find(key, outputs, signal)) ?? { kind: 'miss', end: () => undefined }
  }

  /**
   * Looks up a result without claiming the key or waiting for a compile; `where` limits the search. It does wait for a
   * result that has been delivered and is about to be stored.
   */
  async look(
    key: ActionKey,
    outputs: readonly string[],
    where: 'here' | 'mesh',
    signal: AbortSignal,
    sharing: Sharing,
  ): Promise<CacheHit | undefined> {
    if (this.#expected.has(key)) {
      this.#batcher.release()
      await this.#expected.wait(key, signal)
    }
    const cached = await this.#find(key, outputs, signal)
    if (cached !== undefined) return this.#withSource(key, cached, sharing)
    if (where === 'here') return undefined
    const found = await this.#mesh(sharing)?.look(key, (result) => matchesOutputs(result, outputs), signal)
    if (found === undefined || isDamagedEntry(found.cacheEntry, outputs))
      return this.#findInStorage(key, outputs, signal, sharing)
    void this.#storeFound(key, found.cacheEntry, found.from)
    return this.#hit(resultOf(found.cacheEntry), found.from)
  }

  /**
   * Brings the result with these outputs into the local store, without opening it. Resolves to its source if it has arrived.
   * Rejects only with the reason of `signal`.
   */
  async prefetch(
    key: ActionKey,
    digests: readonly string[],
    signal: AbortSignal,
    sharing: Sharing,
  ): Promise<PeerId | undefined> {
    const hasOutputs = ({ outputs }: ActionResult) => outputs.some(({ digest }) => digests.includes(digest))
    const found = await this.#mesh(sharing)?.look(key, () => true, signal)
    if (found !== undefined) {
      if (hasOutputs(found.cacheEntry.result)) await this.#storeFound(key, found.cacheEntry, found.from, 'now')
      return found.from
    }
    if (!(await sharing.storage?.fetch(key, signal, Number.POSITIVE_INFINITY))) return undefined
    this.#mesh(sharing)?.share(key, undefined)
    return FROM_STORAGE
  }

  /**
   * Writes a result's large outputs to the blob store early, so that launchers can copy them instead of receiving them
   * over the socket. An output that cannot be written is sent as usual.
   */
  storeLarge(result: CompileResult): Promise<CompileResult> {
    return withLargeStored(this.#components.localStore, result)
  }

  /** Moves large outputs that a peer has just sent from memory to the blob store. */
  offload(outputs: CompileResult['outputs']): Promise<CompileResult['outputs']> {
    return movedToStore(this.#components.localStore, outputs)
  }

  /** Stores a result locally and queues it for the storage and its replicas, except `from`. Resolves when it can be found locally. */
  store(
    key: ActionKey,
    result: CompileResult,
    costMs: number,
    from: PeerId | undefined,
    sharing: Sharing,
  ): Promise<void> {
    return this.#trackStore(() => this.#storeAndShare(key, result, costMs, from, sharing), this.#batcher)
  }

  async #storeAndShare(...[key, result, costMs, from, sharing]: Parameters<CompileCache['store']>): Promise<void> {
    const hashing = withLargeDigests(result)
    const made = prevailing(this.#components, key, hashing ? await hashing : result)
    if (!(await storeResult(this.#components, key, made, costMs))) return
    this.#mesh(sharing)?.share(key, from)
    if (!result.isPrivate) sharing.storage?.upload(key)
  }

  /** Stores a result without replicating it. */
  storeLocally(key: ActionKey, result: CompileResult, costMs: number): Promise<void> {
    return this.#trackStore(async () => {
      const hashing = withLargeDigests(result)
      await storeResult(this.#components, key, hashing ? await hashing : result, costMs)
    })
  }

  /** Stores a result once the node is idle, or now if too many are pending. Until then only this node can find it. */
  async storeLater(key: ActionKey, result: CompileResult, costMs: number, sharing: Sharing): Promise<void> {
    // Uploads run during the build, so that its end does not wait for all of them. A deferred result goes to replicas.
    const mayWait = result.isPrivate || (sharing.replicas && !sharing.storage?.isWritable)
    if (!mayWait || !this.#deferred.add(key, result, costMs)) await this.store(key, result, costMs, undefined, sharing)
  }

  /** Makes `flush`, `stop` and a `look` for the key wait for work that may end with a store. */
  expectStore(work: Promise<unknown>, key?: ActionKey): void {
    this.#storing.track(work)
    const end = key && this.#expected.claim(key)
    if (end) work.then(end, end)
  }

  /** Whether a result is being checked or stored. */
  get isStoring(): boolean {
    return !this.#storing.isEmpty
  }

  /** Resolves when the stores that have been asked for so far have ended, without hurrying them. */
  stored(): Promise<void> {
    return this.#storing.ended()
  }

  /** Resolves when the results so far are in the local store. Each deferred one waits for `beforeEach`. */
  async flush(beforeEach?: () => Promise<void>): Promise<void> {
    this.#batcher.release()
    await this.#storing.ended()
    const storing = this.#deferred.flush(beforeEach)
    // The end of a build may wait for this, and replicating takes longer than storing.
    await (beforeEach ? storing : (this.#components.mesh.pauseDuring?.(storing) ?? storing))
  }

  /**
   * Refuses from now on every result for the key that differs from `fresh`; without one, every result made so far.
   * As far as `sharing` allows, all other nodes are told to do the same, and the result in the storage is overwritten.
   */
  overrule(key: ActionKey, fresh: CompileResult | undefined, sharing: Sharing): void {
    const { rules, provenance } = this.#components
    const rule = rules.require(key, fresh && fingerprintOf(outputsOf(fresh)))
    this.#deferred.discard(key)
    if (sharing.replicas) provenance.announce(rule)
    sharing.storage?.withdraw(key)
  }

  /** Replaces a key's result here, at its replicas and in every other node's store. */
  replace(key: ActionKey, result: CompileResult, costMs: number, sharing: Sharing): Promise<void> {
    this.overrule(key, result, sharing)
    return this.store(key, { ...result, replaces: true }, costMs, undefined, sharing)
  }

  /** Whether this node holds a result for the key. */
  has(key: ActionKey): boolean {
    return (this.#deferred.find(key) ?? this.#components.localStore.results.find(key)) !== undefined
  }

  /** False for a result that the local store evicts as soon as its call has ended. */
  fits(result: CompileResult): boolean {
    const { maxBytes = Number.POSITIVE_INFINITY } = this.#components
    return outputBytes(result) <= maxBytes
  }

  /** Whether the local store holds a file with these contents. */
  hasOutput(digest: Sha256Hex): boolean {
    return this.#components.localStore.blobs.has(asBlobDigest(digest))
  }

  /** Whether this node might refuse a result for the key, so that no worker should answer from its cache. */
  isRestricted(key: ActionKey): boolean {
    return this.#components.rules.restricts(key)
  }

  distrusted(): string {
    return this.#components.rules.distrusted()
  }

  /** Whether earlier results for the key have been cleared or overruled. */
  isOverruled(key: ActionKey): boolean {
    return this.#components.rules.hasRule(key)
  }

  /** Resolves when all pending stores have finished. */
  async stop(): Promise<void> {
    this.#batcher.release()
    await this.#deferred.stop()
    await this.#storing.ended()
  }

  #mesh({ replicas }: Sharing): CompileCacheComponents['mesh'] | undefined {
    return replicas ? this.#components.mesh : undefined
  }

  async #lookUpInMesh(
    key: ActionKey,
    outputs: readonly string[],
    signal: AbortSignal,
    { spares, sharing }: LookupOptions,
  ): Promise<CacheLookup> {
    const release = this.#claims.claim(key)
    const mesh = this.#mesh(sharing)
    const sole = mesh?.soleReplica(key)
    const spared = sole !== undefined && spares?.(sole) ? sole : undefined
    const end = () => {
      release()
      mesh?.end(key)
    }
    try {
      const found = await mesh?.find(key, (result) => matchesOutputs(result, outputs), signal, spared)
      if (found?.kind === 'hit' && !isDamagedEntry(found.cacheEntry, outputs)) {
        const { cacheEntry, from } = found
        void this.#storeFound(key, cacheEntry, from).then(end)
        return this.#hit(resultOf(cacheEntry), from)
      }
      const hit = await (found?.kind === 'here'
        ? this.#find(key, outputs, signal)
        : this.#findInStorage(key, outputs, signal, sharing))
      if (hit === undefined) return { kind: 'miss', end }
      end()
      return hit
    } catch (error) {
      end()
      throw error
    }
  }

  async #findInStorage(
    key: ActionKey,
    outputs: readonly string[],
    signal: AbortSignal,
    sharing: Sharing,
  ): Promise<CacheHit | undefined> {
    if (!(await sharing.storage?.fetch(key, signal, sharing.costMs))) return undefined
    const hit = await this.#find(key, outputs, signal)
    return hit && this.#fromStorage(key, hit, sharing)
  }

  /** A prefetched result is in the local store, but counts as a hit in the storage. */
  #withSource(key: ActionKey, hit: CacheHit, sharing: Sharing): CacheHit {
    noting()?.results.set(key, sharing.storage !== undefined)
    return sharing.storage?.noteLocalHit(key, hit.result.costMs ?? 0) ? this.#fromStorage(key, hit, sharing) : hit
  }

  #fromStorage(key: ActionKey, hit: CacheHit, sharing: Sharing): CacheHit {
    this.#mesh(sharing)?.share(key, undefined)
    return { ...hit, from: FROM_STORAGE }
  }

  async #find(key: ActionKey, outputs: readonly string[], signal: AbortSignal): Promise<CacheHit | undefined> {
    const later = this.#deferred.find(key)
    if (later !== undefined) return this.#hit({ ...later, producer: producerOf(this.#components, later) })
    const { localStore } = this.#components
    const found = localStore.results.find(key)
    // A result that a peer stored on this node has not been checked against a command line yet.
    if (found === undefined || !matchesOutputs(found, outputs)) return undefined
    const result = await openResult(this.#components, found, outputs, signal)
    if (result === 'damaged') localStore.results.discard(key)
    return typeof result === 'object' ? this.#hit(result) : undefined
  }

  #hit(result: CompileResult, from?: PeerId): CacheHit {
    if (result.producer !== undefined) this.#components.provenance.noteProducer(result.producer)
    return { kind: 'hit', result, from }
  }

  /** Stores a peer's result locally for next time, and offers it to the key's other replica. */
  #storeFound(key: ActionKey, cacheEntry: CacheEntry, from: PeerId, when?: 'now'): Promise<void> {
    const { localStore, mesh } = this.#components
    const store = async () => {
      if (!(await storeEntry(localStore, key, cacheEntry))) return
      noteChecked(localStore, cacheEntry)
      mesh.repair(key, from)
    }
    return this.#trackStore(store, when === 'now' ? undefined : this.#batcher)
  }

  #trackStore(store: () => Promise<void>, batcher?: Batcher): Promise<void> {
    const storing = (batcher?.join()?.then(store) ?? store()).catch((error: unknown) =>
      this.#components.log.warn('a result could not be stored', { why: messageOf(error) }),
    )
    return this.#storing.track(storing)
  }
}
