import { withDeadline } from '../../base/async/deadline.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import type { Sha256Hex } from '../../base/data/digest.ts'
import { LOOKUP_WAIT_MAX_MS } from '../../base/limits/cache-limits.ts'
import {
  LOOKUP_WAIT_COST_SHARE,
  PREFETCH_LIST_KEYS,
  STORAGE_DOWNLOADS_MAX,
  STORAGE_KEYS_MAX,
  STORAGE_PREFETCHES_MAX,
} from '../../base/limits/storage-limits.ts'
import type { ActionResult } from '../action-result.ts'
import { type ActionKey, keysIn } from '../digest.ts'
import { type LocalStore, mayReplicate, openEntry, storeEntry } from '../mesh/cache-entry.ts'
import { PACK_ENTRY_MAX_BYTES, type SignedPack, verifyPackEntry } from '../pack-entry.ts'
import {
  decodePortableEntry,
  type EntryChecks,
  encodePortableEntry,
  PORTABLE_ENTRY_MAX_BYTES,
  verifyPortableEntry,
} from '../portable-entry.ts'
import type { ResultRules } from '../result-rules.ts'
import { WaitBudget } from '../wait-budget.ts'
import type { ResolvedAccess } from './bucket.ts'
import { hasPrefetchList, PREFETCH_LIST_MAX_BYTES, PrefetchListWriter } from './prefetch-lists.ts'
import { UploadQueue } from './upload-queue.ts'
import { type StorageProblem, WatchedBucket, type WatchedBucketComponents } from './watched-bucket.ts'

export interface RemoteCacheComponents extends WatchedBucketComponents, EntryChecks {
  readonly clock: Clock
  /** This node's id. */
  readonly self: string
  readonly localStore: LocalStore
  readonly rules: Pick<ResultRules, 'admit' | 'hasRule' | 'allowsProducer' | 'subscribe'>
  /** Whether a result's project is marked local-only by now. */
  readonly isMarked: (key: ActionKey) => boolean
  /** Called when a result needs no upload any more. */
  readonly onSettled: (key: ActionKey) => void
  /** Signs a pack as this node. */
  readonly encodePack: (pack: readonly [Sha256Hex, Uint8Array]) => Promise<Uint8Array | undefined>
  /** Extra time for each lookup. */
  readonly lookupGraceMs?: number
}

/** What has happened since the node started. */
export interface RemoteCacheStatus {
  /** Results that were downloaded and passed all checks. */
  readonly downloaded: number
  /** Objects that are still to be uploaded. */
  readonly pending: number
  /** Uploads that were given up. */
  readonly dropped: number
  readonly problems: readonly StorageProblem[]
}

/** The last cache level, behind the local store and the replicas. Spec: docs/storage.md */
export class RemoteCache {
  readonly isWritable: boolean
  readonly #components: RemoteCacheComponents
  readonly #bucket: WatchedBucket
  readonly #budget: WaitBudget
  readonly #uploads: UploadQueue
  readonly #lists: PrefetchListWriter
  /** Each resolves to the result once it is in the local store. */
  readonly #downloads = new Map<ActionKey, Promise<ActionResult | undefined>>()
  /** Keys that wait to be prefetched, in the expected order of use. */
  readonly #wanted = new Set<ActionKey>()
  /** Keys that were prefetched, and whether that has brought a result which nobody has used yet. */
  readonly #prefetched = lruCache<ActionKey, boolean>(STORAGE_KEYS_MAX)
  /** What this node has uploaded, without the contents, in case a producer turns out to be faulty. */
  readonly #uploaded = lruCache<ActionKey, readonly [ActionKey, ActionResult]>(STORAGE_KEYS_MAX)
  readonly #tasks = new RunningTasks()
  readonly #unsubscribe: () => void
  #downloaded = 0
  #isStopped = false

  constructor(components: RemoteCacheComponents, { isWritable }: { readonly isWritable: boolean }) {
    const { clock, rules, isMarked, onSettled } = components
    this.isWritable = isWritable
    this.#components = components
    this.#bucket = new WatchedBucket(components)
    this.#budget = new WaitBudget(clock)
    this.#uploads = new UploadQueue({
      clock,
      bucket: this.#bucket,
      onEnded: (name) => resultKeys([name]).forEach(onSettled),
    })
    this.#lists = new PrefetchListWriter((key, list) =>
      this.#uploads.add(listName(key), async () => (isMarked(key) ? undefined : list)),
    )
    this.#unsubscribe = rules.subscribe(() => this.#withdrawDistrusted())
  }

  /** Asks for the credentials again. They may be another job's, so what was refused until now is given up. */
  resolve(): Promise<ResolvedAccess | undefined> {
    if (this.isRefused) {
      this.#lists.flush()
      this.#uploads.drop()
    }
    return this.#bucket.resolve()
  }

  /** Makes one request, which opens a connection and shows whether the storage works. Never rejects. */
  async probe(): Promise<void> {
    await this.#tasks.track(this.#bucket.get(PROBE_NAME, 0))
  }

  /**
   * Downloads a result into the local store, and resolves to whether it arrived within the time that is worth waiting.
   * The download goes on after that. `costMs` is what a hit would save. Rejects only with the reason of `signal`.
   */
  async fetch(key: ActionKey, signal: AbortSignal, costMs = 0): Promise<boolean> {
    const { clock, lookupGraceMs = 0 } = this.#components
    const download = this.#downloads.get(key) ?? this.#startDownload(key)
    if (download === undefined) return false
    await this.#bucket.whenSetUp(signal)
    const begun = clock.now()
    const arrival = download.then((result) => {
      const tookMs = this.#bucket.msSinceSent(begun)
      if (result === undefined) return false
      // A hit that nobody waited for counts too: it shows that waiting pays again.
      if (tookMs < LOOKUP_WAIT_MAX_MS) this.#budget.add(result.costMs - tookMs)
      else this.#bucket.note('slow')
      this.#onUse(key)
      return true
    })
    // However many lookups have missed, an answer that is quick beside the compile is worth waiting for.
    const worthMs = Math.min(LOOKUP_WAIT_COST_SHARE * costMs, LOOKUP_WAIT_MAX_MS)
    const allowedMs = Math.max(this.#budget.allowedMs(), this.#bucket.answerMs < worthMs ? worthMs : 0) + lookupGraceMs
    if (allowedMs === 0) return false
    const isFound = await withDeadline(clock, allowedMs, signal, () => arrival).catch(() => false) // Too late.
    signal.throwIfAborted()
    if (!isFound) this.#budget.add(begun - clock.now())
    return isFound
  }

  /** Records a hit in the local store. Returns whether it is the first use of a prefetched result. */
  noteLocalHit(key: ActionKey, costMs: number): boolean {
    if (this.#prefetched.get(key) !== true) return false
    this.#budget.add(costMs)
    this.#onUse(key)
    return true
  }

  /** Queues the key's local result for upload, if this node has signed it. */
  upload(key: ActionKey): void {
    if (!this.isWritable) return
    // This may take the place of a queued withdrawal.
    const otherwise = this.#components.rules.hasRule(key) ? WITHDRAWN : undefined
    this.#uploads.add(resultName(key), async () => (await this.#ownEntry(key)) ?? otherwise)
    this.#lists.add(key, 'uploaded')
  }

  /** Queues an earlier result for upload, unless the bucket has an object for it, which may be a newer one or a withdrawal. */
  uploadIfMissing(key: ActionKey): void {
    const name = resultName(key)
    if (!this.isWritable || this.#uploads.has(name)) return
    this.#uploads.add(name, async () => {
      if (this.#ownResult(key) === undefined || this.#components.isMarked(key)) return undefined
      const found = await this.#bucket.get(name, 0)
      if (found === undefined) this.#lists.add(key, 'uploaded')
      // Amazon S3 may refuse to report a miss. In an outage, the upload fails too, and both are repeated.
      return found === undefined || found === 'failed' ? this.#ownEntry(key) : undefined
    })
  }

  /** Queues an upload or a withdrawal that another connection has not finished. */
  retry(key: ActionKey): void {
    if (this.#uploads.has(resultName(key))) return
    if (this.#components.rules.hasRule(key)) this.withdraw(key)
    else this.uploadIfMissing(key)
  }

  /** Overwrites the key's stored result, which may be wrong, with this node's own or with an empty object. */
  withdraw(key: ActionKey): void {
    if (this.isWritable) this.#uploads.add(resultName(key), async () => (await this.#ownEntry(key)) ?? WITHDRAWN)
  }

  /** Undefined if the bucket has no valid one. Never rejects. */
  async fetchPack(name: Sha256Hex): Promise<SignedPack | undefined> {
    if (this.#isStopped || this.#bucket.isPaused('download')) return undefined
    return this.#verifyPack(name, await this.#tasks.track(this.#bucket.get(packObjectName(name), PACK_ENTRY_MAX_BYTES)))
  }

  async #verifyPack(name: Sha256Hex, bytes: unknown): Promise<SignedPack | undefined> {
    return bytes instanceof Uint8Array ? verifyPackEntry(this.#components, name, decodePortableEntry(bytes)) : undefined
  }

  /** Queues a pack. `merge` gets the one that the bucket has by then, and returns what is to replace it, if anything. */
  uploadPack(name: Sha256Hex, merge: (earlier: SignedPack | undefined) => Uint8Array | undefined): void {
    if (!this.isWritable) return
    const merged = async (earlier: unknown) => {
      const bytes = merge(await this.#verifyPack(name, earlier))
      return bytes && this.#components.encodePack([name, bytes])
    }
    this.#uploads.add(packObjectName(name), () =>
      this.#bucket.update(packObjectName(name), PACK_ENTRY_MAX_BYTES, merged),
    )
  }

  /** Resolves when everything is uploaded, or when uploads keep failing. */
  flush(): Promise<void> {
    this.#lists.flush()
    return this.#uploads.flush()
  }

  get isFailing(): boolean {
    return this.#bucket.isFailing
  }

  get isRefused(): boolean {
    return this.#bucket.isRefused
  }

  /** The keys of the results that are still to be uploaded. */
  unsentKeys(): readonly ActionKey[] {
    return resultKeys(this.#uploads.names())
  }

  cancelUpload(key: ActionKey): void {
    this.#uploads.cancel(resultName(key))
    this.#uploads.cancel(listName(key))
  }

  status(): RemoteCacheStatus {
    const { pending, dropped } = this.#uploads
    return { downloaded: this.#downloaded, pending, dropped, problems: this.#bucket.problems() }
  }

  /** Aborts all requests. Nothing is stored after this resolves. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#unsubscribe()
    this.#bucket.stop()
    await this.#uploads.stop()
    await this.#tasks.ended()
  }

  #mayDownload(limit: number): boolean {
    return !this.#isStopped && this.#downloads.size < limit && !this.#bucket.isPaused('download')
  }

  #startDownload(key: ActionKey, onStored?: () => void): Promise<ActionResult | undefined> | undefined {
    if (!this.#mayDownload(STORAGE_DOWNLOADS_MAX)) return undefined
    this.#wanted.delete(key)
    const download = this.#download(key, onStored).finally(() => {
      this.#downloads.delete(key)
      this.#prefetch()
    })
    this.#downloads.set(key, download)
    return this.#tasks.track(download)
  }

  async #download(key: ActionKey, onStored?: () => void): Promise<ActionResult | undefined> {
    const bytes = await this.#bucket.get(resultName(key), PORTABLE_ENTRY_MAX_BYTES)
    if (bytes === undefined || bytes === 'failed' || bytes.length === WITHDRAWN.length) return undefined
    const entry = bytes === 'too-large' ? undefined : decodePortableEntry(bytes)
    const verified = entry?.key === key ? await verifyPortableEntry(this.#components, entry) : 'damaged'
    if (verified === 'damaged' || verified === 'other-key') this.#bucket.note(verified)
    if (typeof verified === 'string' || !(await storeEntry(this.#components.localStore, key, verified)))
      return undefined
    this.#downloaded += 1
    onStored?.()
    return verified.result
  }

  #onUse(key: ActionKey): void {
    this.#prefetched.set(key, false)
    if (this.isWritable) this.#lists.add(key, 'downloaded')
    if (hasPrefetchList(key) && this.#mayDownload(STORAGE_DOWNLOADS_MAX)) this.#tasks.track(this.#followList(key))
  }

  async #followList(key: ActionKey): Promise<void> {
    const list = await this.#bucket.get(listName(key), PREFETCH_LIST_MAX_BYTES)
    for (const next of list instanceof Uint8Array ? keysIn(list) : []) {
      if (this.#wanted.size < 2 * PREFETCH_LIST_KEYS && this.#prefetched.get(next) === undefined) this.#wanted.add(next)
    }
    this.#prefetch()
  }

  #prefetch(): void {
    for (const key of this.#wanted) {
      if (!this.#mayDownload(STORAGE_PREFETCHES_MAX)) return
      this.#wanted.delete(key)
      if (this.#downloads.has(key) || this.#components.localStore.results.find(key) !== undefined) continue
      this.#prefetched.set(key, false)
      this.#startDownload(key, () => this.#prefetched.set(key, true))
    }
  }

  /** Others' results are never uploaded, so that a peer without write access cannot store one through this node. */
  #ownResult(key: ActionKey): ActionResult | undefined {
    const result = this.#components.localStore.results.find(key)
    return result?.producer === this.#components.self && mayReplicate(result) ? result : undefined
  }

  /** Every attempt to upload a result gets its bytes here, so that a new marker stops one that has been waiting. */
  async #ownEntry(key: ActionKey): Promise<Uint8Array | undefined> {
    const { localStore, meshKey, isMarked } = this.#components
    const result = this.#ownResult(key)
    if (result === undefined || isMarked(key)) return undefined
    this.#uploaded.set(key, [key, { ...result, outputs: [], stdout: WITHDRAWN, stderr: WITHDRAWN }])
    const cacheEntry = await openEntry(localStore, result)
    return cacheEntry && encodePortableEntry(meshKey, key, cacheEntry)
  }

  /** A new runner does not know whom this node has blocked or quarantined. */
  #withdrawDistrusted(): void {
    for (const [key, result] of [...this.#uploaded.values()]) {
      if (this.#components.rules.allowsProducer(key, result)) continue
      this.#uploaded.delete(key)
      this.withdraw(key)
    }
  }
}

/** An empty object is a miss. Unlike deleting, writing one needs no further permission. */
const WITHDRAWN = new Uint8Array()

/** A new format gets another version, so that versions can share a bucket. */
const VERSION = 'v1'
const RESULTS = `${VERSION}/results/`
/** An object that is never written. */
export const PROBE_NAME = `${VERSION}/probe`

function resultName(key: ActionKey): string {
  return RESULTS + key
}

function resultKeys(names: readonly string[]): readonly ActionKey[] {
  return names.flatMap((name) => (name.startsWith(RESULTS) ? (name.slice(RESULTS.length) as ActionKey) : []))
}

function listName(key: ActionKey): string {
  return `${VERSION}/lists/${key}`
}

function packObjectName(name: Sha256Hex): string {
  return `${VERSION}/packs/${name}`
}
