import { DeadlineError, withDeadline } from '../../base/async/deadline.ts'
import { untilAborted } from '../../base/async/until-aborted.ts'
import type { Clock } from '../../base/clock.ts'
import {
  STORAGE_FAILURES_MAX,
  STORAGE_FIRST_ANSWER_MS,
  STORAGE_NEXT_ANSWER_MS,
  STORAGE_PAUSE_MS,
  STORAGE_READABLE_MS,
  STORAGE_REQUEST_MS,
  STORAGE_SET_UP_MS,
  STORAGE_UPLOAD_MIN_BYTES_PER_MS,
} from '../../base/limits/storage-limits.ts'
import type { Logger } from '../../base/log.ts'
import {
  type Bucket,
  isExpiry,
  type ObjectVersion,
  type Replaced,
  type ResolvedAccess,
  STORAGE_FAILURES,
  StorageError,
} from './bucket.ts'

export const STORAGE_PROBLEMS = [
  ...STORAGE_FAILURES,
  'silent',
  'slow',
  'slow-credentials',
  'damaged',
  'other-key',
] as const

/** Something that is wrong with the storage. It contains no secret. */
export interface StorageProblem {
  readonly code: (typeof STORAGE_PROBLEMS)[number]
  /** An error's name, or empty. */
  readonly detail: string
  /** Whether it affects only uploads. */
  readonly isUpload: boolean
  /** The time since it last affected a request; 0 for uploads, which are retried. */
  readonly agoMs: number
}

export interface WatchedBucketComponents {
  readonly clock: Clock
  readonly log: Logger
  /** Loads the client library. */
  readonly open: () => Promise<Bucket>
  /** Whether the environment has the credentials. The set-up then takes long only on a machine where compiles do too. */
  readonly hasAccessKey?: boolean
}

/** The next attempt has no condition, because some servers reject every one, and some credentials cannot read. */
const CONFLICTS_MAX = 4

type Direction = 'download' | 'upload'

/** The loading of the client library, and then the request for credentials. */
interface SetUp {
  readonly since: number
  /** Resolves to the time at which the library was ready to ask for them, or failed to load. */
  readonly askedAt: Promise<number>
  readonly done: Promise<unknown>
}

interface Failures {
  readonly inRow: number
  readonly lastAt: number
  readonly last: StorageError
  /** When a request last failed, or was left out for that reason. */
  seenAt: number
}

/** Makes requests with a timeout, and records their failures instead of rejecting. */
export class WatchedBucket {
  /** Whether an upload has failed since the last success for a reason other than an outage or expired credentials. */
  isRefused = false
  readonly #components: WatchedBucketComponents
  readonly #stopping = new AbortController()
  readonly #failures = new Map<Direction, Failures>()
  /** When each problem that concerns single objects was last seen. */
  readonly #noted = new Map<StorageProblem['code'], number>()
  #opening: Promise<Bucket> | undefined
  /** The requests in flight, each with the time by which a slow uplink has sent it. */
  readonly #requests = new Set<{ readonly sentBy: number }>()
  #lastEndedAt = 0
  /** The name of an object that exists. */
  #existing: string | undefined
  #lastHitAt = Number.NEGATIVE_INFINITY
  #readCheck: { readonly at: number; readonly done: Promise<unknown> } | undefined
  #hasAnswered = false
  #lastDownloadMs = 0
  /** Set while the client library is loading or getting credentials. No request is sent meanwhile. */
  #setUp: SetUp | undefined
  #setUpAt = Number.NEGATIVE_INFINITY
  /** Since when requests have been waiting without any of them being answered. */
  #waitingSince: number | undefined

  constructor(components: WatchedBucketComponents) {
    this.#components = components
  }

  /** Undefined if the settings are invalid, which every request reports. */
  resolve(): Promise<ResolvedAccess | undefined> {
    const signal = AbortSignal.any([this.#stopping.signal])
    const { clock } = this.#components
    const asked = Promise.withResolvers<number>()
    const work = async (deadline: AbortSignal) => {
      const bucket = await this.#open(deadline)
      asked.resolve(clock.now())
      return bucket.resolve(deadline)
    }
    const done: Promise<ResolvedAccess | undefined> = withDeadline(clock, STORAGE_REQUEST_MS, signal, work)
      .catch(() => undefined)
      .finally(() => {
        asked.resolve(clock.now())
        if (this.#setUp?.done !== done) return
        // The requests that were made meanwhile have only now been sent.
        if (this.#waitingSince !== undefined && this.#waitingSince >= this.#setUp.since)
          this.#waitingSince = clock.now()
        this.#setUp = undefined
        this.#setUpAt = clock.now()
      })
    this.#setUp = { since: clock.now(), askedAt: asked.promise, done }
    return done
  }

  /** Resolves when requests can be sent, or when that has taken too long. Never rejects. */
  async whenSetUp(signal: AbortSignal): Promise<void> {
    if (this.#setUp === undefined) return
    const { clock, hasAccessKey } = this.#components
    const { askedAt, done } = this.#setUp
    const since = await untilAborted(askedAt, signal).catch(() => undefined)
    if (since === undefined) return // The lookup was cancelled.
    const leftMs = since + (hasAccessKey ? STORAGE_REQUEST_MS : STORAGE_SET_UP_MS) - clock.now()
    if (leftMs > 0) await withDeadline(clock, leftMs, signal, () => done).catch(() => undefined)
    if (this.#setUp !== undefined && !signal.aborted && !hasAccessKey) this.#noted.set('slow-credentials', clock.now())
  }

  /** The time since `begun` that the storage is to blame for. */
  msSinceSent(begun: number): number {
    return this.#components.clock.now() - Math.max(begun, this.#setUpAt)
  }

  /** How long a download will probably take. */
  get answerMs(): number {
    const now = this.#components.clock.now()
    const waitedMs = this.#isIdle ? 0 : now - (this.#waitingSince ?? now)
    return Math.max(this.#lastDownloadMs, waitedMs)
  }

  /** Resolves to `failed` if the request did. */
  get(name: string, maxBytes: number): Promise<Awaited<ReturnType<Bucket['get']>> | 'failed'> {
    return this.#request('download', 0, (bucket, signal) =>
      this.#read(bucket, name, maxBytes, signal).catch(async (error: unknown) => {
        if (!mayBeMiss(error)) throw error
        if (!this.#isReadable) await this.#checkReading()
        if (!this.#isReadable) throw error
        return undefined
      }),
    )
  }

  /** Resolves to whether the object was stored. */
  async put(name: string, bytes: Uint8Array): Promise<boolean> {
    return (await this.#write(name, bytes, undefined)) !== 'failed'
  }

  /** Replaces an object with what `merge` makes of it, if anything. Resolves to false if that has to be tried again. */
  async update(
    name: string,
    maxBytes: number,
    merge: (earlier: ObjectVersion['content']) => Promise<Uint8Array | undefined>,
  ): Promise<boolean> {
    for (let conflicts = 0; ; conflicts += 1) {
      const read = await this.#request('download', 0, (bucket, signal) => bucket.getVersion(name, maxBytes, signal))
      const failure = this.#failures.get('download')?.last
      if (read === 'failed' && !mayBeMiss(failure)) {
        if (failure !== undefined) this.#failed('upload', failure) // So that uploads pause, as in any outage.
        return false
      }
      const { content, etag } = read === 'failed' ? { content: undefined, etag: null } : read
      const bytes = await merge(content)
      const answer = bytes && (await this.#write(name, bytes, conflicts < CONFLICTS_MAX ? etag : undefined))
      if (answer !== 'changed') return answer !== 'failed'
    }
  }

  async #write(name: string, bytes: Uint8Array, replaces: Replaced): Promise<'changed' | 'failed' | undefined> {
    const sendingMs = bytes.length / STORAGE_UPLOAD_MIN_BYTES_PER_MS
    const answer = await this.#request('upload', sendingMs, (bucket, signal) =>
      bucket.put(name, bytes, signal, replaces),
    )
    if (answer === 'failed') return answer
    this.isRefused = false
    this.#existing = name
    if (this.#failures.has('download')) await this.#checkReading()
    return answer
  }

  /** Whether such requests keep failing, so that the caller should leave one out. */
  isPaused(direction: Direction): boolean {
    const now = this.#components.clock.now()
    const failures = this.#failures.get(direction)
    if (!failures || failures.inRow < STORAGE_FAILURES_MAX || now - failures.lastAt >= STORAGE_PAUSE_MS) return false
    failures.seenAt = now
    return true
  }

  /** Ends the pause of such requests until the next failure. */
  resume(direction: Direction): void {
    const failures = this.#failures.get(direction)
    if (failures !== undefined) this.#failures.set(direction, { ...failures, inRow: STORAGE_FAILURES_MAX - 1 })
  }

  /** Whether the storage seems to hang. */
  get isSilent(): boolean {
    if (this.#waitingSince === undefined || this.#isIdle) return false
    if (this.#setUp !== undefined && this.#waitingSince >= this.#setUp.since) return false
    const now = this.#components.clock.now()
    if (!this.#hasAnswered) return now - this.#waitingSince >= STORAGE_FIRST_ANSWER_MS
    const sentBy = Math.max(this.#waitingSince, ...[...this.#requests].map((request) => request.sentBy))
    return now - sentBy >= STORAGE_NEXT_ANSWER_MS
  }

  /** Records a problem with a request that succeeded. */
  note(code: 'slow' | 'damaged' | 'other-key'): void {
    this.#noted.set(code, this.#components.clock.now())
  }

  problems(): readonly StorageProblem[] {
    const now = this.#components.clock.now()
    const problem = (code: StorageProblem['code'], agoMs = 0, detail = '') => ({ code, detail, isUpload: false, agoMs })
    const describe = ({ last }: Failures, agoMs = 0) => problem(last.reason.code, agoMs, last.message)
    const noted = [...this.#noted].map(([code, at]) => problem(code, now - at))
    if (this.isSilent) return [problem('silent'), ...noted]
    const download = this.#failures.get('download')
    const upload = this.#failures.get('upload')
    if (upload && upload.last.reason.code === download?.last.reason.code && !mayBeMiss(upload.last))
      return [describe(upload), ...noted]
    const ofUploads = upload ? [{ ...describe(upload), isUpload: true }] : []
    return [...ofUploads, ...(download ? [describe(download, now - download.seenAt)] : []), ...noted]
  }

  /** Whether the last upload has failed. */
  get isFailing(): boolean {
    return this.#failures.has('upload')
  }

  /** Aborts all requests. */
  stop(): void {
    this.#stopping.abort(new Error('this node is stopping'))
    this.#opening?.then(
      (bucket) => bucket.close(),
      () => undefined, // There is nothing to close.
    )
  }

  /** Whether the last request is too long ago to say that the storage still hangs. */
  get #isIdle(): boolean {
    return this.#requests.size === 0 && this.#components.clock.now() - this.#lastEndedAt > STORAGE_NEXT_ANSWER_MS
  }

  get #isReadable(): boolean {
    return this.#components.clock.now() - this.#lastHitAt < STORAGE_READABLE_MS
  }

  #open(signal: AbortSignal): Promise<Bucket> {
    signal.throwIfAborted()
    this.#opening ??= this.#components.open()
    return untilAborted(this.#opening, signal)
  }

  async #read(bucket: Bucket, name: string, maxBytes: number, signal: AbortSignal): ReturnType<Bucket['get']> {
    const found = await bucket.get(name, maxBytes, signal)
    if (found !== undefined) [this.#existing, this.#lastHitAt] = [name, this.#components.clock.now()]
    return found
  }

  /** Finds out whether downloads work, by beginning one of an object that exists. At most one request for each pause. */
  async #checkReading(): Promise<void> {
    const [name, at] = [this.#existing, this.#components.clock.now()]
    if (name === undefined) return
    const read = () => this.#request('download', 0, (bucket, signal) => this.#read(bucket, name, 0, signal))
    if (this.#readCheck === undefined || at - this.#readCheck.at >= STORAGE_PAUSE_MS)
      this.#readCheck = { at, done: read() }
    await this.#readCheck.done
  }

  async #request<T>(
    direction: Direction,
    sendingMs: number,
    work: (bucket: Bucket, signal: AbortSignal) => Promise<T>,
  ): Promise<T | 'failed'> {
    const { clock } = this.#components
    // A signal of its own, because Node warns about many listeners on one.
    const signal = AbortSignal.any([this.#stopping.signal])
    if (this.#waitingSince === undefined || this.#isIdle) this.#waitingSince = clock.now()
    // Not from now, or new requests would keep hiding that the storage hangs.
    const request = { sentBy: this.#waitingSince + sendingMs }
    this.#requests.add(request)
    const begun = clock.now()
    let isAnswered = true
    try {
      const answer = await withDeadline(clock, STORAGE_REQUEST_MS + sendingMs, signal, async (deadline) =>
        work(await this.#open(deadline), deadline),
      )
      this.#hasAnswered = true
      this.#failures.delete(direction)
      return answer
    } catch (error) {
      isAnswered = !(error instanceof DeadlineError)
      this.#hasAnswered ||= mayBeMiss(error)
      if (!signal.aborted) this.#failed(direction, error)
      return 'failed'
    } finally {
      this.#requests.delete(request)
      this.#lastEndedAt = clock.now()
      if (direction === 'download') this.#lastDownloadMs = this.msSinceSent(begun)
      if (isAnswered) this.#waitingSince = this.#requests.size > 0 ? clock.now() : undefined
    }
  }

  #failed(direction: Direction, error: unknown): void {
    const { clock, log } = this.#components
    const name = error instanceof DeadlineError ? 'timeout' : 'invalid AWS configuration'
    const last = error instanceof StorageError ? error : new StorageError({ code: 'failed' }, name)
    this.isRefused ||= direction === 'upload' && !isTemporary(last)
    const before = this.#failures.get(direction)
    if (before?.last.message !== last.message) log.warn(`a storage ${direction} failed`, { why: last.message })
    // A pause after misses would lose the hits that follow them.
    const inRow = direction === 'download' && mayBeMiss(last) ? 0 : (before?.inRow ?? 0) + 1
    this.#failures.set(direction, { inRow, lastAt: clock.now(), seenAt: clock.now(), last })
  }
}

function isTemporary({ reason, message }: StorageError): boolean {
  return reason.code === 'failed' || reason.code === 'throttled' || isExpiry(message)
}

/** Without the permission s3:ListBucket, Amazon S3 refuses to say that an object does not exist. */
function mayBeMiss(error: unknown): boolean {
  return error instanceof StorageError && /^AccessDenied\b/.test(error.message)
}
