import { fstatSync, lstatSync, readlinkSync, readSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { ifThere, withFile } from '../files/if-there.ts'
import { LINKS_MAX, WRAPPER_RECORD_MAX_BYTES } from '../limits/limits.ts'
import { WRAPPER_MARK } from './launcher-constants.ts'

const MARK = Buffer.from(WRAPPER_MARK, 'latin1')
const LENGTH_BYTES = 4

/** The trailer appended to a compiler wrapper, so that even a copy of it can find the compilers that it wraps. */
export function wrapperRecord(compilers: readonly string[]): Uint8Array {
  const names = Buffer.from(compilers.map((compiler) => `${compiler}\0`).join(''))
  const length = Buffer.alloc(LENGTH_BYTES)
  length.writeUInt32LE(names.length)
  return Buffer.concat([names, length, MARK])
}

/**
 * The compiler behind one of our wrappers, or behind a link to or copy of one. Undefined for any other file. Mirrored
 * in wrapper-record.c.
 */
export function wrappedCompiler(path: string): string | undefined {
  let at = path
  for (let links = 0; links < LINKS_MAX; links++) {
    const real = targetOf(join(dirname(at), realName(basename(at))))
    if (real !== undefined) return real
    const target = targetOf(at)
    if (target === undefined) break
    at = target
  }
  const names = readRecord(at)
  return names.find((name) => basename(name) === basename(path)) ?? names[0]
}

/** The name of the link from a wrapper to its compiler: `.real-gcc` next to `gcc`. */
export function realName(name: string): string {
  return `.real-${name}`
}

/** Whether a file ends with a wrapper record. */
export function isOurWrapper(file: string): boolean {
  return readRecord(file).length > 0
}

/** Empty if the file is missing, unreadable or shorter than a record. */
function readRecord(file: string): readonly string[] {
  const read = (descriptor: number) => {
    const markAt = fstatSync(descriptor).size - MARK.length
    if (!readAt(descriptor, markAt, MARK.length).equals(MARK)) return []
    const length = readAt(descriptor, markAt - LENGTH_BYTES, LENGTH_BYTES).readUInt32LE()
    if (length > WRAPPER_RECORD_MAX_BYTES) return []
    const names = readAt(descriptor, markAt - LENGTH_BYTES - length, length).toString()
    return names.split('\0').filter((name) => name !== '')
  }
  return ifThere(() => withFile(file, read)) ?? []
}

function readAt(descriptor: number, position: number, length: number): Buffer {
  const bytes = Buffer.alloc(length)
  return bytes.subarray(0, readSync(descriptor, bytes, 0, length, position))
}

function targetOf(link: string): string | undefined {
  // An exception costs far more than this check.
  const isLink = ifThere(() => lstatSync(link, { throwIfNoEntry: false }))?.isSymbolicLink()
  return isLink ? ifThere(() => resolve(dirname(link), readlinkSync(link))) : undefined
}
