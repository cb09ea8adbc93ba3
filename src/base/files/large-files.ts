import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { open, stat } from 'node:fs/promises'
import { Worker } from 'node:worker_threads'
import { Slots } from '../async/slots.ts'
import { isSha256, type Sha256Hex } from '../data/digest.ts'

const READ_BYTES = 1024 * 1024

/** A smaller file is hashed in about the time that a thread takes to start. */
const THREAD_MIN_BYTES = 16 * 1024 * 1024
/** gcc and clang each have two large files. A thread takes about 10 MB. */
const threads = new Slots(2)

/** The SHA-256 of a file, read in chunks because a compiler can be a hundred megabytes. */
export async function sha256OfFile(path: string): Promise<Sha256Hex> {
  const isLarge = (await stat(path)).size >= THREAD_MIN_BYTES
  // The process may be out of threads.
  const digest = await (isLarge ? hashInThread(path).catch(() => hashHere(path)) : hashHere(path))
  if (!isSha256(digest)) throw new Error('a SHA-256 has 64 digits')
  return digest
}

/** Node closes a thread's files when it ends. */
const THREAD_PROGRAM = `
const { parentPort, workerData } = require('node:worker_threads')
const { openSync, readSync } = require('node:fs')
const hash = require('node:crypto').createHash('sha256')
const file = openSync(workerData)
const chunk = Buffer.allocUnsafe(${READ_BYTES})
for (let bytes; (bytes = readSync(file, chunk)) > 0; ) hash.update(chunk.subarray(0, bytes))
parentPort.postMessage(hash.digest('hex'))
`

async function hashInThread(path: string): Promise<unknown> {
  const slot = await threads.acquire(new AbortController().signal)
  try {
    const thread = new Worker(THREAD_PROGRAM, { eval: true, workerData: path, execArgv: [], env: {} })
    const [digest] = await once(thread, 'message')
    return digest
  } finally {
    slot.release()
  }
}

async function hashHere(path: string): Promise<string> {
  const hash = createHash('sha256')
  const file = await open(path)
  try {
    const chunk = Buffer.allocUnsafe(READ_BYTES) // Reused: allocating costs more than reading.
    for (;;) {
      const { bytesRead } = await file.read(chunk, 0, READ_BYTES)
      if (bytesRead === 0) break
      hash.update(chunk.subarray(0, bytesRead))
    }
  } finally {
    await file.close()
  }
  return hash.digest('hex')
}

/** Whether a file contains the given string. */
export async function hasText(path: string, text: string): Promise<boolean> {
  const file = await open(path)
  try {
    const chunk = Buffer.allocUnsafe(READ_BYTES)
    let overlapBytes = 0 // A match may start in the previous chunk.
    for (;;) {
      const { bytesRead } = await file.read(chunk, overlapBytes, READ_BYTES - overlapBytes)
      const end = overlapBytes + bytesRead
      if (chunk.subarray(0, end).includes(text)) return true
      if (bytesRead === 0) return false
      overlapBytes = Math.min(end, Buffer.byteLength(text))
      chunk.copyWithin(0, end - overlapBytes, end)
    }
  } finally {
    await file.close()
  }
}
