import { accessSync, constants, realpathSync, statfsSync } from 'node:fs'
import { errnoOf } from '../errors.ts'
import { ifThere } from './if-there.ts'

/**
 * What an unchanged `stat` proves on a file system.
 *
 * - `live`: the kernel sets a file's ctime at every change, and nobody can set it back.
 * - `mixed`: likewise, but files may also come from an image, whose maker chose their times.
 * - `unknown`: nothing. Images (squashfs, EROFS) have fixed times, FAT has no ctime, FUSE reports what it likes, and network file
 *   systems answer from a cache.
 */
export type FileSystemKind = 'live' | 'mixed' | 'unknown'

/** Their numbers in Linux's `statfs`. */
export const LIVE_ON_LINUX: ReadonlySet<number> = new Set(
  Object.values({
    bcachefs: 0xca451a4e,
    btrfs: 0x9123683e,
    ecryptfs: 0xf15f,
    ext: 0xef53,
    f2fs: 0xf2f52010,
    jfs: 0x3153464a,
    ramfs: 0x858458f6,
    tmpfs: 0x01021994,
    xfs: 0x58465342,
    zfs: 0x2fc12fc1,
  }),
)
export const OVERLAY = 0x794c7630

/** The kind of the file system that holds `path`. Undefined if the path is gone. */
export function fileSystemKind(path: string, platform = process.platform): FileSystemKind | undefined {
  return ifThere(() => {
    // Windows does not name its file systems to Node.js. A drive that is mapped to a share resolves to a UNC path.
    if (platform === 'win32') return realpathSync.native(path).startsWith('\\\\') ? 'unknown' : 'mixed'
    const type = typeOf(path)
    // APFS gets its number at boot, but macOS always starts from it.
    if (platform === 'darwin') return type === typeOf('/') ? 'live' : 'unknown'
    if (platform !== 'linux') return 'unknown'
    if (type === OVERLAY) return 'mixed'
    if (!LIVE_ON_LINUX.has(type)) return 'unknown'
    return isReadOnly(path) ? 'mixed' : 'live'
  })
}

/** Makers of images write whole seconds, and FAT and exFAT count in steps of at least 10 ms. A kernel's time is finer. */
export function isTimeOfKernel(ctimeMs: number): boolean {
  return Math.abs(ctimeMs - 10 * Math.round(ctimeMs / 10)) > ROUNDING_MS
}

/** A double holds today's time to 0.25 µs. */
const ROUNDING_MS = 0.000_5

/** On 32-bit systems, a number with the highest bit set arrives sign-extended. */
function typeOf(path: string): number {
  return Number(BigInt.asUintN(32, statfsSync(path, { bigint: true }).type))
}

function isReadOnly(path: string): boolean {
  try {
    accessSync(path, constants.W_OK)
    return false
  } catch (error) {
    return errnoOf(error) === 'EROFS'
  }
}
