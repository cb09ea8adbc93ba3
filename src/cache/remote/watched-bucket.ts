import type { Clock } from '../../base/clock.ts'
import { DeadlineError, withDeadline } from '../../base/deadline.ts'
import type { Logger } from '../../base/log.ts'
import {
  STORAGE_FAILURES_MAX,
  STORAGE_FIRST_ANSWER_MS,
  STORAGE_NEXT_ANSWER_MS,
  STORAGE_PAUSE_MS,
  STORAGE_REQUEST_MS,
  STORAGE_UPLOAD_MIN_BYTES_PER_MS,
} from '../../base/storage-limits.ts'
import { untilAborted } from '../../base/until-aborted.ts'
import { type Bucket, STORAGE_FAILURES, StorageError } from './bucket.ts'

export const STORAGE_PROBLEMS = [...STORAGE_FAILURES, 'silent', 'slow', 'damaged', 'other-key'] as const

/** Something that is wrong with the storage. It contains no secret. */
export interface StorageProblem {
  readonly code: (typeof STORAGE_PROBLEMS)[number]
  /** An error's name, or empty. */
  readonly detail: string
  /** Whether it affects only uploads. */
  readonly isUpload: boolean
  /** The time since it was last seen; 0 while it lasts. */
  readonly agoMs: number
}

export interface WatchedBucketComponents {
  readonly clock: Clock
  readonly log: Logger
  /** Loads the client library and finds the credentials. */
  readonly open: () => Promise<Bucket>
}

type Direction = 'download' | 'upload'

interface Failures {
  readonly inRow: number
  readonly lastAt: number
  readonly last: StorageError
}

/** Makes requests with a timeout, and records their failures instead of rejecting. */
export class WatchedBucket {
  readonly #components: WatchedBucketComponents
  readonly #stopping = new AbortController()
  readonly #failures = new Map<Direction, Failures>()
  /** When each problem that concerns single objects was last seen. */
  readonly #noted = new Map<StorageProblem['code'], number>()
  #opening: Promise<Bucket> | undefined
  #requests = 0
  #hasAnswered = false
  /** Since when requests have been waiting without any of them being answered. */
  #waitingSince: number | undefined

  constructor(components: WatchedBucketComponents) {
    this.#components = components
  }

  /** Resolves to `failed` if the request did. */
  get(name: string, maxBytes: number): Promise<Awaited<ReturnType<Bucket['get']>> | 'failed'> {
    return this.#request('download', STORAGE_REQUEST_MS, (bucket, signal) => bucket.get(name, maxBytes, signal))
  }

  /** Resolves to whether the object was stored. */
  async put(name: string, bytes: Uint8Array): Promise<boolean> {
    const timeoutMs = STORAGE_REQUEST_MS + bytes.length / STORAGE_UPLOAD_MIN_BYTES_PER_MS
    return (await this.#request('upload', timeoutMs, (bucket, signal) => bucket.put(name, bytes, signal))) !== 'failed'
  }

  /** Whether such requests keep failing, so that none should be made for now. */
  isPaused(direction: Direction): boolean {
    const { inRow = 0, lastAt = 0 } = this.#failures.get(direction) ?? {}
    return inRow >= STORAGE_FAILURES_MAX && this.#components.clock.now() - lastAt < STORAGE_PAUSE_MS
  }

  /** Ends the pause of such requests until the next failure. */
  resume(direction: Direction): void {
    const failures = this.#failures.get(direction)
    if (failures !== undefined) this.#failures.set(direction, { ...failures, inRow: STORAGE_FAILURES_MAX - 1 })
  }

  /** Whether the storage seems to hang. */
  get isSilent(): boolean {
    const patienceMs = this.#hasAnswered ? STORAGE_NEXT_ANSWER_MS : STORAGE_FIRST_ANSWER_MS
    return this.#waitingSince !== undefined && this.#components.clock.now() - this.#waitingSince >= patienceMs
  }

  /** Records a problem with a request that succeeded. */
  note(code: 'slow' | 'damaged' | 'other-key'): void {
    this.#noted.set(code, this.#components.clock.now())
  }

  problems(): readonly StorageProblem[] {
    const now = this.#components.clock.now()
    const noted = [...this.#noted].map(([code, at]) => ({ code, detail: '', isUpload: false, agoMs: now - at }))
    if (this.isSilent) return [{ code: 'silent', detail: '', isUpload: false, agoMs: 0 }, ...noted]
    const download = this.#failures.get('download')?.last
    const upload = this.#failures.get('upload')?.last
    const failures = download?.reason.code === upload?.reason.code ? [download] : [download, upload]
    const lasting = failures.flatMap((failure) =>
      failure ? { code: failure.reason.code, detail: failure.message, isUpload: failure === upload, agoMs: 0 } : [],
    )
    return [...lasting, ...noted]
  }

  /** The error's name if the last upload has failed. */
  get uploadFailure(): string | undefined {
    return this.#failures.get('upload')?.last.message
  }

  /** Aborts all requests. */
  stop(): void {
    this.#stopping.abort(new Error('this node is stopping'))
    this.#opening?.then(
      (bucket) => bucket.close(),
      () => undefined, // There is nothing to close.
    )
  }

  async #request<T>(
    direction: Direction,
    timeoutMs: number,
    work: (bucket: Bucket, signal: AbortSignal) => Promise<T>,
  ): Promise<T | 'failed'> {
    const { clock, open } = this.#components
    // A signal of its own, because Node warns about many listeners on one.
    const signal = AbortSignal.any([this.#stopping.signal])
    this.#requests += 1
    this.#waitingSince ??= clock.now()
    let isAnswered = true
    try {
      const answer = await withDeadline(clock, timeoutMs, signal, async (deadline) => {
        this.#opening ??= open()
        return work(await untilAborted(this.#opening, deadline), deadline)
      })
      this.#hasAnswered = true
      this.#failures.delete(direction)
      return answer
    } catch (error) {
      isAnswered = !(error instanceof DeadlineError)
      if (!signal.aborted) this.#failed(direction, error)
      return 'failed'
    } finally {
      this.#requests -= 1
      if (isAnswered) this.#waitingSince = this.#requests > 0 ? clock.now() : undefined
    }
  }

  #failed(direction: Direction, error: unknown): void {
    const { clock, log } = this.#components
    const name = error instanceof DeadlineError ? 'timeout' : 'invalid AWS configuration'
    const last = error instanceof StorageError ? error : new StorageError({ code: 'failed' }, name)
    const before = this.#failures.get(direction)
    if (before?.last.message !== last.message) log.warn(`a storage ${direction} failed`, { why: last.message })
    this.#failures.set(direction, { inRow: (before?.inRow ?? 0) + 1, lastAt: clock.now(), last })
  }
}
