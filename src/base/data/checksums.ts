import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { crc32 } from 'node:zlib'
import { type Sha256Hex, sha256 } from './digest.ts'

export interface Checksums {
  readonly digest: Sha256Hex
  /** zlib's CRC-32, by which launchers check what they copy. */
  readonly crc32: number
}

/** Up to this size, hashing costs the main thread about as much as a trip to another thread. */
export const HASH_NOW_MAX_BYTES = 128 * 1024

/**
 * Computes both checksums. Large data is hashed in another thread, and only once, so `bytes` must never change again.
 * Never rejects.
 */
export async function checksums(bytes: Uint8Array): Promise<Checksums> {
  // A process may be denied another thread.
  const computed = bytes.length > HASH_NOW_MAX_BYTES ? await thread.hash(bytes).catch(() => undefined) : undefined
  return computed ?? checksumsNow(bytes)
}

function checksumsNow(bytes: Uint8Array): Checksums {
  return { digest: sha256(bytes), crc32: crc32(bytes) }
}

/** Hashing this much takes about as long as starting the thread, which a short CI job thus never does. */
const BYTES_BEFORE_THREAD = 32 * 1024 * 1024

/** Copying this much takes the main thread under a millisecond. */
const WINDOW_BYTES = 4 * 1024 * 1024

const PROGRAM = `
const { parentPort, workerData: window } = require('node:worker_threads')
const { createHash } = require('node:crypto')
const { crc32 } = require('node:zlib')
let hash, crc
parentPort.on('message', ({ length, isFirst }) => {
  if (isFirst) [hash, crc] = [createHash('sha256'), 0]
  const part = window.subarray(0, length)
  crc = crc32(part, crc)
  parentPort.postMessage({ digest: hash.update(part).copy().digest('hex'), crc32: crc })
})`

/**
 * Passes data to a thread through one reused window of shared memory. Web Crypto would copy all of it to new memory
 * first, which doubles the memory in use and blocks about as long as hashing does.
 */
class HashThread {
  #started: { readonly worker: Worker; readonly window: Uint8Array } | undefined
  readonly #known = new WeakMap<Uint8Array, Promise<Checksums | undefined>>()
  #totalBytes = 0
  #last: Promise<unknown> = Promise.resolve()

  hash(bytes: Uint8Array): Promise<Checksums | undefined> {
    const known = this.#known.get(bytes)
    if (known !== undefined) return known
    const hashed = this.#last.then(() => this.#hash(bytes))
    this.#last = hashed.catch(() => {
      this.#started = undefined // The thread has ended.
    })
    this.#known.set(bytes, hashed)
    return hashed
  }

  async #hash(bytes: Uint8Array): Promise<Checksums | undefined> {
    this.#totalBytes += bytes.length
    if (this.#totalBytes <= BYTES_BEFORE_THREAD && bytes.length <= WINDOW_BYTES) return checksumsNow(bytes)
    this.#started ??= start()
    const { worker, window } = this.#started
    let soFar: Checksums | undefined
    worker.ref()
    for (let at = 0; at < bytes.length; at += WINDOW_BYTES) {
      const part = bytes.subarray(at, at + WINDOW_BYTES)
      // `set` copies to shared memory in atomic steps, which is several times slower.
      Buffer.from(window.buffer, 0, part.length).fill(part)
      worker.postMessage({ length: part.length, isFirst: at === 0 })
      soFar = (await once(worker, 'message'))[0]
    }
    worker.unref()
    return soFar
  }
}

function start() {
  const window = new Uint8Array(new SharedArrayBuffer(WINDOW_BYTES))
  return { window, worker: new Worker(PROGRAM, { eval: true, execArgv: [], env: {}, workerData: window }) }
}

/** Like Node's own thread pool, it serves the whole process and starts when it is needed. */
const thread = new HashThread()
