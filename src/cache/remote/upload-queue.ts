import { pause } from '../../base/async/repeat.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import type { Clock } from '../../base/clock.ts'
import {
  STORAGE_KEYS_MAX,
  STORAGE_PAUSE_MS,
  STORAGE_UPLOAD_ATTEMPTS_MAX,
  STORAGE_UPLOADS_MAX,
} from '../../base/limits/storage-limits.ts'
import type { WatchedBucket } from './watched-bucket.ts'

/**
 * Produces an object's content when its turn comes, or undefined if there is no longer anything to upload. It may also
 * upload the object itself, and resolve to whether that worked.
 */
export type Content = () => Promise<Uint8Array | boolean | undefined>

interface Upload {
  readonly content: Content
  readonly failures: number
  /** How many uploads had succeeded when this one last failed. */
  readonly failedAfter?: number
}

export interface UploadQueueComponents {
  readonly clock: Clock
  readonly bucket: Pick<WatchedBucket, 'put' | 'isPaused' | 'resume' | 'isRefused'>
  /** Called when an upload has arrived, has become needless, or keeps failing while others succeed. */
  readonly onEnded: (name: string) => void
}

/** Uploads objects in the background, and retries after an outage. Uploads of one name happen in order. */
export class UploadQueue {
  readonly #components: UploadQueueComponents
  /** By name, oldest first. */
  readonly #waiting = new Map<string, Upload>()
  readonly #running = new Set<string>()
  readonly #tasks = new RunningTasks()
  readonly #stopping = new AbortController()
  #idle: PromiseWithResolvers<void> | undefined
  #isRetryScheduled = false
  #succeeded = 0
  /** Uploads that were given up, or found the queue full. */
  dropped = 0

  constructor(components: UploadQueueComponents) {
    this.#components = components
  }

  get pending(): number {
    return this.#waiting.size + this.#running.size
  }

  /** The names of the pending uploads. */
  names(): readonly string[] {
    return [...this.#running, ...this.#waiting.keys()]
  }

  has(name: string): boolean {
    return this.#waiting.has(name) || this.#running.has(name)
  }

  /** Forgets an upload that is waiting. */
  cancel(name: string): void {
    this.#waiting.delete(name)
  }

  /** Gives up the uploads that are waiting. */
  drop(): void {
    this.dropped += this.#waiting.size
    this.#waiting.clear()
  }

  /** Queues an upload, in place of a waiting one of the same name. */
  add(name: string, content: Content): void {
    if (this.#waiting.size >= STORAGE_KEYS_MAX && !this.#waiting.has(name)) this.dropped += 1
    else this.#waiting.set(name, { content, failures: 0 })
    this.#next()
  }

  /** Retries at once if uploads are paused. Resolves when all are done, or when they are paused again. */
  flush(): Promise<void> {
    this.#idle ??= Promise.withResolvers()
    const { promise } = this.#idle
    if (this.#running.size === 0) this.#components.bucket.resume('upload')
    this.#next()
    return promise
  }

  /** Starts no more uploads, and waits for the running ones. */
  async stop(): Promise<void> {
    this.#stopping.abort(new Error('this node is stopping'))
    await this.#tasks.ended()
  }

  #next(): void {
    const isPaused = this.#stopping.signal.aborted || this.#components.bucket.isPaused('upload')
    for (const [name, upload] of isPaused ? [] : this.#waiting) {
      if (this.#running.size >= STORAGE_UPLOADS_MAX) break
      if (this.#running.has(name)) continue
      this.#waiting.delete(name)
      this.#running.add(name)
      this.#tasks.track(this.#send(name, upload))
    }
    if (this.#running.size > 0) return
    this.#idle?.resolve()
    this.#idle = undefined
    if (this.#components.bucket.isRefused) return
    if (this.#waiting.size > 0 && !this.#isRetryScheduled && !this.#stopping.signal.aborted)
      this.#tasks.track(this.#retryLater())
  }

  async #send(name: string, { content, failures, failedAfter }: Upload): Promise<void> {
    const bytes = await content().catch(() => undefined) // Without the memory to compress it, it is left out.
    const isDone = bytes instanceof Uint8Array ? await this.#components.bucket.put(name, bytes) : bytes !== false
    if (isDone && bytes instanceof Uint8Array) this.#succeeded += 1
    if (!isDone && !this.#waiting.has(name)) {
      // A failure during an outage says nothing about this object.
      const counted = failedAfter === this.#succeeded ? failures : failures + 1
      const again = { content, failures: counted, failedAfter: this.#succeeded }
      if (counted < STORAGE_UPLOAD_ATTEMPTS_MAX) this.#waiting.set(name, again)
      else this.dropped += 1
    }
    this.#running.delete(name)
    if (!this.#waiting.has(name)) this.#components.onEnded(name)
    this.#next()
  }

  async #retryLater(): Promise<void> {
    this.#isRetryScheduled = true
    await pause(this.#components.clock, STORAGE_PAUSE_MS, this.#stopping.signal)
    this.#isRetryScheduled = false
    this.#next()
  }
}
