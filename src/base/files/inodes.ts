import { type Stats, statSync } from 'node:fs'

/**
 * An exact inode number. It is a bigint only if a double cannot hold it, as on Lustre and on overlayfs with `xino`. Each
 * number thus has one form, so `===` and maps work.
 */
export type Inode = number | bigint

/** Node reports a number whose highest bit is set as a negative bigint. */
export function inodeOf(reported: bigint): Inode {
  const unsigned = BigInt.asUintN(64, reported)
  return unsigned <= Number.MAX_SAFE_INTEGER ? Number(unsigned) : unsigned
}

/** Calls `stat` or `lstat`, and calls it again if the inode number was rounded. Undefined if the path is absent. */
export function statWithExactInode(path: string, stat = statSync): ExactStats | undefined {
  const found: ExactStats | undefined = stat(path, NO_THROW)
  if (found === undefined || Number.isSafeInteger(found.ino)) return found
  const exact = stat(path, { bigint: true, ...NO_THROW })
  return exact && Object.assign(found, { ino: inodeOf(exact.ino) })
}

export type ExactStats = Omit<Stats, 'ino'> & { readonly ino: Inode }

const NO_THROW = { throwIfNoEntry: false } as const

/** The upper and lower 32 bits, for formats that have no wider integers. */
export function upperHalf(ino: Inode): number {
  return typeof ino === 'number' ? Math.floor(ino / 2 ** 32) : Number(ino >> 32n)
}

export function lowerHalf(ino: Inode): number {
  return typeof ino === 'number' ? ino >>> 0 : Number(BigInt.asUintN(32, ino))
}
