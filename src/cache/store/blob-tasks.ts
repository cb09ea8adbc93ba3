import { chmodSync, readSync, rmSync, writeFileSync } from 'node:fs'
import { crc32, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { sha256 } from '../../base/data/digest.ts'
import { ifThere, withFile } from '../../base/files/if-there.ts'
import { COMPRESS_OPTIONS, DECOMPRESS_OPTIONS } from '../../protocols/compression.ts'
import { FILE_MODE } from './disk.ts'

// These functions run in a thread pool. They compress or decompress the outputs of many results, and read or write their files.

interface OutputFile<Path> {
  readonly bytes: number
  /** Undefined if the content need not be verified. */
  readonly digest: string | undefined
  readonly file: Path
}

/** The outputs of one result, as one zstd frame, and the files that they are to become. Some need not be written. */
interface PackedOutputs {
  readonly packed: Uint8Array
  readonly outputs: readonly OutputFile<string | undefined>[]
}

/** The CRC-32 of each output, or undefined for a result whose files were not written. */
export function unpack(batch: readonly PackedOutputs[]): readonly (readonly number[] | undefined)[] {
  return batch.map(({ packed, outputs }) => {
    try {
      return writeOutputs(packed, outputs)
    } catch {
      for (const { file } of outputs) if (file !== undefined) rmSync(file, { force: true })
      return undefined
    }
  })
}

/** One zstd frame for each result, or undefined if one of its files is missing or corrupt. */
export function pack(batch: readonly (readonly OutputFile<string>[])[]): readonly (Uint8Array | undefined)[] {
  return batch.map((outputs) => ifThere(() => readOutputs(outputs)))
}

function writeOutputs(packed: Uint8Array, outputs: PackedOutputs['outputs']): readonly number[] {
  const total = totalOf(outputs)
  const limits = { maxOutputLength: total + 1, chunkSize: Math.max(total + 1, 64) }
  const all = zstdDecompressSync(packed, { ...DECOMPRESS_OPTIONS, ...limits })
  if (all.length !== total) throw new Error('the size is wrong')
  const crcs = contentsIn(all, outputs).map(({ content, digest, file }) => {
    verify(content, digest)
    if (file !== undefined) {
      writeFileSync(file, content, { flag: 'wx' })
      chmodSync(file, FILE_MODE)
    }
    return crc32(content)
  })
  free(all)
  return crcs
}

function readOutputs(outputs: readonly OutputFile<string>[]): Uint8Array {
  const all = Buffer.allocUnsafeSlow(totalOf(outputs))
  for (const { content, digest, file } of contentsIn(all, outputs)) {
    if (withFile(file, (handle) => readSync(handle, content)) < content.length) throw new Error('the file is too short')
    verify(content, digest)
  }
  const sizes = { pledgedSrcSize: all.length, chunkSize: 1024 + (all.length >> 1) }
  const packed = zstdCompressSync(all, { ...COMPRESS_OPTIONS, ...sizes })
  const exact = new Uint8Array(packed)
  free(all)
  free(packed)
  return exact
}

function totalOf(outputs: readonly OutputFile<unknown>[]): number {
  return outputs.reduce((sum, { bytes }) => sum + bytes, 0)
}

function contentsIn<T extends OutputFile<unknown>>(all: Buffer, outputs: readonly T[]): (T & { content: Buffer })[] {
  let end = 0
  return outputs.map((output) => {
    end += output.bytes
    return { ...output, content: all.subarray(end - output.bytes, end) }
  })
}

function verify(content: Uint8Array, digest: string | undefined): void {
  if (digest !== undefined && sha256(content) !== digest) throw new Error('the digest is wrong')
}

/** Frees a large buffer at once, so that the next one gets the same pages without faults. */
function free({ buffer }: Buffer<ArrayBuffer>): void {
  if (buffer.byteLength > 8 * Buffer.poolSize) buffer.transfer(0)
}
