import { parentPort, workerData } from 'node:worker_threads'
import type { Replaced, StorageFailure } from '../bucket.ts'
import { s3Client } from './s3-client.ts'
import { storageError } from './s3-errors.ts'

// Entry point of the thread that makes one bucket's requests. Its `process.env` has that bucket's settings.

export type Operation =
  | 'load'
  | 'resolve'
  | { readonly name: string; readonly maxBytes: number }
  | { readonly name: string; readonly bytes: Uint8Array; readonly replaces: Replaced }

export interface Request {
  readonly id: number
  readonly operation: Operation | 'abort'
}

export type ThreadAnswer =
  | { readonly id: number; readonly value: unknown }
  | { readonly id: number; readonly code: StorageFailure; readonly message: string }

const client = s3Client(workerData)
const running = new Map<number, AbortController>()

parentPort?.on('message', async ({ id, operation }: Request) => {
  if (operation === 'abort') running.get(id)?.abort()
  else parentPort?.postMessage(await answer(id, operation))
})

async function answer(id: number, operation: Operation): Promise<ThreadAnswer> {
  const aborting = new AbortController()
  const { signal } = aborting
  running.set(id, aborting)
  try {
    if (operation === 'load') return { id, value: undefined } // Any answer shows that the library has been loaded.
    if (operation === 'resolve') return { id, value: await client.resolve(signal) }
    if ('maxBytes' in operation)
      return { id, value: await client.getVersion(operation.name, operation.maxBytes, signal) }
    return { id, value: await client.put(operation.name, operation.bytes, signal, operation.replaces) }
  } catch (error) {
    const { reason, message } = storageError(error, process.env)
    return { id, code: reason.code, message }
  } finally {
    running.delete(id)
  }
}
