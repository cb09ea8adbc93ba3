import { type FileHandle, open } from 'node:fs/promises'
import { isBelowAny } from '../../action/shown-paths.ts'
import { checksums } from '../../base/data/checksums.ts'
import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import type { CommandRecord } from '../../execution/calls/command-log.ts'
import { HASHED_BYTES, headDigestOf } from '../../execution/privacy/file-parts.ts'
import { COMMAND_OUTPUTS_MAX_BYTES } from './command-constants.ts'
import { hasContents, type Outcome, type SeenEffect } from './messages.ts'
import type { OutputSearch } from './output-search.ts'

/** Why a run is not cached. */
export type Refusal = { readonly reason: NonNullable<CommandRecord['reason']>; readonly cause?: string }

/** All that a run has left behind. */
export interface RunOutputs extends Readonly<OutputSearch['findings']> {
  /** In the order in which a hit carries them out. `rank` orders the times that they leave, from 1; 0 if they leave none. */
  readonly effects: readonly (SeenEffect & { readonly rank: number })[]
  readonly files: OutputFiles
}

/** Reads a run's outputs into `files`. The build must not have gone on yet. */
export async function readOutputs(
  { effects: seen, prints }: Outcome,
  directories: readonly string[],
  { files, search }: { readonly files: OutputFiles; readonly search: OutputSearch },
): Promise<RunOutputs | Refusal> {
  // No rule depends on the time of the directory for temporary files.
  const effects = seen.filter(({ kind, path }) => kind !== 'touch' || isBelowAny(path, directories))
  const elsewhere = effects.find(({ path }) => !isBelowAny(path, directories))
  if (elsewhere !== undefined) return { reason: 'writes-elsewhere', cause: elsewhere.path }
  const written = effects.filter(hasContents)
  if (written.length === 0) return { reason: 'no-output' }
  if (written.reduce((sum, each) => sum + dataBytes(each), 0) > COMMAND_OUTPUTS_MAX_BYTES)
    return { reason: 'too-large' }
  const changed = await files.read(written, search)
  if (changed !== undefined) return { reason: 'changed', cause: changed }
  for (const { hex } of prints) search.add(Buffer.from(hex, 'hex'))
  return { effects: ranked(effects).sort(byOrderOfReplay), files, ...search.findings }
}

function ranked(effects: readonly SeenEffect[]): RunOutputs['effects'][number][] {
  const leavesTime = ({ kind }: SeenEffect) => kind !== 'remove' && kind !== 'mode'
  const times = [...new Set(effects.filter(leavesTime).map(({ writtenNs }) => writtenNs))].sort((a, b) => a - b)
  const ranks = new Map(times.map((time, at) => [time, at + 1]))
  return effects.map((effect) => ({ ...effect, rank: leavesTime(effect) ? (ranks.get(effect.writtenNs) ?? 0) : 0 }))
}

const STEPS: Readonly<Record<SeenEffect['kind'], number>> = {
  remove: 0,
  directory: 1,
  file: 2,
  symlink: 2,
  overwrite: 3,
  append: 3,
  touch: 4,
  mode: 5,
}

function byOrderOfReplay(one: SeenEffect, other: SeenEffect): number {
  const outerFirst = one.path < other.path ? -1 : 1
  const isInnerFirst = one.kind === 'remove' || one.kind === 'mode'
  return STEPS[one.kind] - STEPS[other.kind] || (isInnerFirst ? -outerFirst : outerFirst)
}

/** Enough to name the file in which two runs differ. */
const FILES_NAMED_MAX = 32

/** `digest` is equal for runs that have left the same behind. `files` has short digests of some outputs, each with its path. */
export function digestsOf(
  { effects, files }: RunOutputs,
  { prints }: Outcome,
): { readonly digest: Sha256Hex; readonly files: readonly string[] } {
  const describe = ({ kind, path, mode, target, size }: SeenEffect) => {
    const pieces = files.byPath.get(path)?.pieces.map(({ position, digest }) => [position, digest])
    return [path, sha256(JSON.stringify([kind, mode, target, size, pieces]))] as const
  }
  const described = effects.map(describe).sort()
  const named = described.slice(0, FILES_NAMED_MAX).map(([path, digest]) => `${digest.slice(0, 8)} ${path}`)
  return { digest: sha256(JSON.stringify([described, prints])), files: named }
}

/** No more of a file is read at once. */
const PIECE_MAX_BYTES = 4 * 1024 * 1024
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

interface OutputFile {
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

function dataBytes({ ranges }: SeenEffect): number {
  return ranges.reduce((sum, { start, end }) => sum + end - start, 0)
}

async function fill(room: Buffer, handle: FileHandle, position: number): Promise<Buffer> {
  const { bytesRead } = await handle.read(room, 0, room.length, position)
  if (bytesRead < room.length) throw new Error('an output has become shorter')
  return room
}
