import { open } from 'node:fs/promises'
import { withDeadline } from '../base/async/deadline.ts'
import { Slots } from '../base/async/slots.ts'
import type { Clock } from '../base/clock.ts'
import { lruCache } from '../base/collections/lru-cache.ts'
import { getOrInsert } from '../base/collections/memoize.ts'
import { compress } from '../protocols/compression.ts'
import type { Mesh, MeshSession } from '../protocols/mesh.ts'
import {
  decodeToolchainRequest,
  encodeToolchainMessage,
  type FileRequest,
  TOOLCHAIN_CHUNK_BYTES,
  TOOLCHAIN_MESSAGE_MAX_BYTES,
  TOOLCHAIN_PROTOCOL,
} from '../protocols/toolchain-transfer.ts'
import type { ToolchainFile } from '../toolchain/shipping/inventory.ts'
import type { OwnInventories } from './own-inventories.ts'

export interface ToolchainServerComponents {
  readonly clock: Clock
  readonly mesh: Pick<Mesh, 'handle'>
  readonly isBlocked: (peer: string) => boolean
  /** Undefined if this machine's own compilers may not leave it. */
  readonly own: Pick<OwnInventories, 'of' | 'withId'> | undefined
  /** A file that was shipped to this machine, with its path in the store. */
  readonly shipped: (request: FileRequest) => ToolchainFile | undefined
}

/** How long either side waits for the next frame. */
export const TRANSFER_SILENCE_MS = 30_000
/** Files that are sent at once. Further requests wait their turn. */
const SENDS_MAX = 8
/** Workers fetch the same files at about the same time, so this many chunks are kept. */
const CHUNKS_KEPT = 32

/** Sends inventories and toolchain files to peers. Spec: docs/protocols/toolchain.md */
export class ToolchainServer {
  readonly #components: ToolchainServerComponents
  readonly #sends = new Slots(SENDS_MAX)
  #chunks = lruCache<string, Promise<Uint8Array>>(CHUNKS_KEPT)

  constructor(components: ToolchainServerComponents) {
    this.#components = components
    components.mesh.handle(TOOLCHAIN_PROTOCOL, (session) => this.#serve(session))
  }

  async #serve(session: MeshSession): Promise<void> {
    if (this.#components.isBlocked(session.peer)) return session.close()
    const frame = await this.#inTime(session, (signal) => session.read(TOOLCHAIN_MESSAGE_MAX_BYTES, signal))
    const request = frame && decodeToolchainRequest(frame)
    if (request?.ask === 'file') await this.#sendFile(session, request)
    const inventory = request?.ask === 'inventory' ? await this.#components.own?.of(request) : undefined
    if (inventory) await this.#inTime(session, (signal) => session.write(encodeToolchainMessage(inventory), signal))
    await session.close()
  }

  async #sendFile(session: MeshSession, request: FileRequest): Promise<void> {
    const file = this.#components.shipped(request) ?? (await this.#ownFile(request))
    if (file === undefined) return
    const slot = await this.#sends.acquire(session.closed)
    try {
      for (let offset = request.offset; offset < file.bytes; offset += TOOLCHAIN_CHUNK_BYTES) {
        const chunk = await this.#chunk(file, offset)
        await this.#inTime(session, (signal) => session.write(chunk, signal))
      }
    } finally {
      slot.release()
      if (this.#sends.used === 0) this.#chunks = lruCache(CHUNKS_KEPT)
    }
  }

  async #ownFile({ id, digest }: FileRequest): Promise<ToolchainFile | undefined> {
    const inventories = (await this.#components.own?.withId(id)) ?? []
    return inventories.flatMap(({ files }) => files).find((file) => file.digest === digest)
  }

  #chunk(file: ToolchainFile, offset: number): Promise<Uint8Array> {
    const key = `${file.digest} ${offset}`
    return getOrInsert(this.#chunks, key, () => readChunk(file, offset).then(compress))
  }

  #inTime<T>(session: MeshSession, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return withDeadline(this.#components.clock, TRANSFER_SILENCE_MS, session.closed, work)
  }
}

async function readChunk({ path, bytes }: ToolchainFile, offset: number): Promise<Uint8Array> {
  await using file = await open(path)
  const length = Math.min(TOOLCHAIN_CHUNK_BYTES, bytes - offset)
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, offset)
  return buffer.subarray(0, bytesRead)
}
