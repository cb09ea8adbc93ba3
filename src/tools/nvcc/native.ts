import { dirname } from 'node:path'
import { asBuffer } from '../../base/data/bytes.ts'
import { disk } from '../../inputs/reads.ts'

// For `-arch=native`, nvcc runs a program that asks the driver for the visible GPUs. It does so even in a dry run.

export const DEVICE_QUERY = '__nvcc_device_query'
const NO_GPU = 'none'

/** What `-arch=native` stands for in one call. */
export interface NativeArchitectures {
  /** The program that was asked. */
  readonly query: string
  /** Such as `86,89`, or `none` if nvcc will warn and use its default. */
  readonly answer: string
}

/** The program that nvcc will probably ask. Only its dry run shows where it really looks. */
export function findDeviceQuery(compiler: string, driver: string): string | undefined {
  return [compiler, driver].map((path) => `${dirname(path)}/${DEVICE_QUERY}`).find((path) => disk.exists(path))
}

/** Undefined if the query was killed, or printed something that is not understood. */
export function parseDeviceQuery(exitCode: number | undefined, stdout: string, stderr: string): string | undefined {
  if (exitCode === undefined || stderr !== '') return undefined
  if (exitCode !== 0) return NO_GPU
  return /^\d+[a-z]?(?:,\d+[a-z]?)*$/.test(stdout) ? stdout : undefined
}

/** Whether a dry run, with these images and messages, has had this answer too. */
export function agreesWith({ answer }: NativeArchitectures, images: readonly number[], printed: string): boolean {
  if (printed.includes('Cannot find valid GPU')) return answer === NO_GPU
  return answer.split(',').every((architecture) => images.includes(Number.parseInt(architecture, 10)))
}

/** A fat binary begins with its magic number, version 1 and a header size of 16. The size of its images follows. */
const FAT_BINARY = { start: Buffer.from('50ed55ba01001000', 'hex'), headerBytes: 16 } as const
/** The offsets of the fields in the header of an image. */
const IMAGE = { headerBytes: 4, codeBytes: 8, architecture: 28, end: 32 } as const

/** Whether an object's device code has exactly one image for each entry of `architectures`, in any order. */
export function hasImagesFor(object: Uint8Array, architectures: readonly number[]): boolean {
  const bytes = asBuffer(object)
  const start = bytes.indexOf(FAT_BINARY.start)
  // A second one is data that the source embeds, and either could be that.
  if (start < 0 || bytes.includes(FAT_BINARY.start, start + 1)) return false
  let at = start + FAT_BINARY.headerBytes
  const end = at > bytes.length ? at : at + Number(bytes.readBigUInt64LE(start + FAT_BINARY.start.length))
  const found: number[] = []
  while (end <= bytes.length && at + IMAGE.end <= end && found.length < architectures.length) {
    found.push(bytes.readUInt32LE(at + IMAGE.architecture))
    at += bytes.readUInt32LE(at + IMAGE.headerBytes) + Number(bytes.readBigUInt64LE(at + IMAGE.codeBytes))
  }
  return at === end && found.length > 0 && String(found.sort()) === String(architectures.toSorted())
}
