import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { untilAborted } from '../../base/async/until-aborted.ts'
import { type Bucket, type ObjectVersion, type ResolvedAccess, StorageError } from './bucket.ts'
import type { S3BucketInit } from './s3/s3-client.ts'
import type { Operation, Request, ThreadAnswer } from './s3/s3-thread.ts'
import { STORAGE_VARIABLES } from './storage-environment.ts'

/**
 * Opens a bucket, which must be closed to free its thread. Resolves when that has loaded the AWS SDK. The SDK reads
 * `process.env` in many places, and only a thread can have an environment of its own.
 */
export async function openS3Bucket(init: S3BucketInit): Promise<Bucket> {
  let thread = new S3Thread(init)
  const ask = <T>(operation: Operation, signal: AbortSignal) => {
    if (thread.hasCrashed) thread = new S3Thread(init)
    return thread.ask(operation, signal) as Promise<T>
  }
  await ask('load', new AbortController().signal).catch(() => undefined) // The first request reports why.
  return {
    resolve: (signal) => ask<ResolvedAccess>('resolve', signal),
    get: async (name, maxBytes, signal) => (await ask<ObjectVersion>({ name, maxBytes }, signal)).content,
    getVersion: (name, maxBytes, signal) => ask({ name, maxBytes }, signal),
    put: (name, bytes, signal, replaces) => ask({ name, bytes, replaces }, signal),
    close: () => thread.close(),
  }
}

/** scripts/bundle-programs.ts puts the bundled program beside the bundle of this file. */
const PROGRAM = join(import.meta.dirname, import.meta.filename.endsWith('.ts') ? 's3/s3-thread.ts' : 's3-thread.js')

class S3Thread {
  hasCrashed = false
  readonly #worker: Worker
  readonly #waiting = new Map<number, (answer: ThreadAnswer) => void>()
  readonly #ended = new AbortController()
  #lastId = 0

  constructor(init: S3BucketInit) {
    // A profile's credential_process needs PATH and the like.
    const others = Object.entries(process.env).filter(([name]) => !STORAGE_VARIABLES.includes(name.toUpperCase()))
    this.#worker = new Worker(PROGRAM, {
      env: { ...Object.fromEntries(others), ...init.env },
      workerData: init,
    })
    this.#worker.on('message', (answer: ThreadAnswer) => this.#waiting.get(answer.id)?.(answer))
    this.#worker.on('error', () => {
      this.hasCrashed = true
    })
    this.#worker.on('exit', () => this.#ended.abort(new StorageError({ code: 'failed' }, 'ClientStopped')))
    this.#worker.unref()
  }

  async ask(operation: Operation, signal: AbortSignal): Promise<unknown> {
    signal.throwIfAborted()
    const id = ++this.#lastId
    const answered = new Promise<ThreadAnswer>((resolve) => this.#waiting.set(id, resolve))
    this.#worker.ref()
    this.#worker.postMessage({ id, operation } satisfies Request)
    try {
      const answer = await untilAborted(answered, AbortSignal.any([signal, this.#ended.signal]))
      if ('code' in answer) throw new StorageError({ code: answer.code }, answer.message)
      return answer.value
    } finally {
      if (signal.aborted) this.#worker.postMessage({ id, operation: 'abort' } satisfies Request)
      this.#waiting.delete(id)
      if (this.#waiting.size === 0) this.#worker.unref()
    }
  }

  close(): void {
    void this.#worker.terminate()
  }
}
