import { type FileHandle, open } from 'node:fs/promises'
import { checksums } from '../../base/data/checksums.ts'
import type { Sha256Hex } from '../../base/data/digest.ts'
import { HASHED_BYTES, headDigestOf } from '../../execution/privacy/file-parts.ts'
import type { SeenEffect } from './messages.ts'
import type { OutputSearch } from './output-search.ts'

/** No more of a file is read at once. */
export const PIECE_MAX_BYTES = 4 * 1024 * 1024
/** A run keeps this much of its outputs in memory, the smallest first. The rest is read again if it is stored. */
const KEPT_MAX_BYTES = 8 * 1024 * 1024
/** A file that will be read again stays open from this size on, because the build may rename or remove it meanwhile. */
const HELD_MIN_BYTES = 1024 * 1024

/** A range of an output that is no hole. */
export interface Piece {
  readonly position: number
  readonly size: number
  readonly digest: Sha256Hex
  /** Undefined if they were not kept. */
  readonly bytes: Uint8Array | undefined
}

export interface OutputFile {
  readonly size: number
  /** The digest of its first bytes, by which privacy knows it. */
  readonly head: string
  readonly pieces: readonly Piece[]
}

/** The files that a run has written. Close it when the run has been dealt with. */
export class OutputFiles {
  readonly byPath = new Map<string, OutputFile>()
  readonly #held = new Map<string, FileHandle>()
  #keptBytes = 0
  #buffer: Buffer | undefined

  /** Reads, hashes and searches them. Resolves to the path of one that is no longer as the run has left it, if any. */
  async read(written: readonly SeenEffect[], search: OutputSearch): Promise<string | undefined> {
    for (const effect of written.toSorted((one, other) => dataBytes(one) - dataBytes(other))) {
      const file = await this.#readFile(effect, search).catch(() => undefined)
      if (file === undefined) return effect.path
      this.byPath.set(effect.path, file)
    }
    this.#buffer = undefined
    return undefined
  }

  async #readFile(effect: SeenEffect, search: OutputSearch): Promise<OutputFile | undefined> {
    const { path, size, ranges } = effect
    const isKept = this.#keptBytes + dataBytes(effect) <= KEPT_MAX_BYTES
    if (isKept) this.#keptBytes += dataBytes(effect)
    const handle = await open(path)
    if (!isKept && dataBytes(effect) >= HELD_MIN_BYTES) this.#held.set(path, handle)
    try {
      if ((await handle.stat()).size !== size) return undefined
      const pieces: Piece[] = []
      for (const { start, end } of ranges) {
        for (let position = start; position < end; position += PIECE_MAX_BYTES) {
          const size = Math.min(end - position, PIECE_MAX_BYTES)
          const overlap = Math.min(position - start, search.overlapBytes)
          if (!isKept) this.#buffer ??= Buffer.allocUnsafe(search.overlapBytes + PIECE_MAX_BYTES)
          const room = this.#buffer?.subarray(0, overlap + size) ?? Buffer.allocUnsafe(overlap + size)
          search.add(await fill(room, handle, position - overlap))
          const bytes = room.subarray(overlap)
          pieces.push({ position, size, digest: (await checksums(bytes)).digest, bytes: isKept ? bytes : undefined })
        }
      }
      const head = headDigestOf(await fill(Buffer.allocUnsafe(Math.min(size, HASHED_BYTES)), handle, 0))
      return { size, head, pieces }
    } finally {
      if (!this.#held.has(path)) await handle.close()
    }
  }

  /** Reads a piece that was not kept into `room`. False if its file has changed. */
  async readAgain(path: string, { position, digest }: Piece, room: Buffer): Promise<boolean> {
    const handle = this.#held.get(path) ?? (await open(path).catch(() => undefined))
    const bytes = handle && (await fill(room, handle, position).catch(() => undefined))
    if (!this.#held.has(path)) await handle?.close()
    return bytes !== undefined && (await checksums(bytes)).digest === digest
  }

  async close(): Promise<void> {
    await Promise.allSettled(Array.from(this.#held.values(), (handle) => handle.close()))
  }
}

export function dataBytes({ ranges }: SeenEffect): number {
  return ranges.reduce((sum, { start, end }) => sum + end - start, 0)
}

async function fill(room: Buffer, handle: FileHandle, position: number): Promise<Buffer> {
  const { bytesRead } = await handle.read(room, 0, room.length, position)
  if (bytesRead < room.length) throw new Error('an output has become shorter')
  return room
}
