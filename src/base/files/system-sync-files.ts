import {
  type BigIntStats,
  constants,
  fstatSync,
  lstatSync,
  readdirSync,
  readlinkSync,
  readSync,
  statSync,
} from 'node:fs'
import { type Clock, systemClock } from '../clock.ts'
import { errnoOf } from '../errors.ts'
import { fromDrives } from '../paths/windows-path.ts'
import { ifThere, withFile } from './if-there.ts'
import { statWithExactInode } from './inodes.ts'
import { MeasuredClocks } from './measured-clocks.ts'
import { StatTrust } from './stat-trust.ts'
import type { FileStat, SyncFiles } from './sync-files.ts'

/** Implements `SyncFiles` on the real file system. */
export function systemSyncFiles(
  trust = new StatTrust({ clock: systemClock }),
  clock: Pick<Clock, 'wallTime'> = systemClock,
): SyncFiles {
  const { platform } = process
  const files: SyncFiles = {
    hasDrives: platform === 'win32',
    stat: (path) => {
      try {
        const stat = platform === 'win32' ? statOnWindows(path) : statOnPosix(path)
        return typeof stat !== 'object' || trust.proves(path, stat) ? stat : { ...stat, period: trust.period() }
      } catch (error) {
        // ENOTDIR means that a parent component is a file, so the path cannot exist.
        return errnoOf(error) === 'ENOTDIR' ? undefined : 'blocked'
      }
    },
    lstat: (path) => ifThere(() => (platform === 'win32' ? lstatAmongDrives(path) : lstatOnPosix(path))),
    read: (path, maxBytes) => ifThere(() => withFile(path, (file) => readWhole(file, maxBytes))),
    // Elsewhere, a directory's times may not even show what the running build adds to it.
    list: (folder, dev) =>
      platform === 'win32' || trust.kindOf(folder, dev) === 'unknown' ? undefined : searchableNames(folder),
  }
  return { ...files, clocks: new MeasuredClocks({ clock, files, trust }) }
}

/** A directory with the mode 644 can be listed, but a lookup in it fails instead of finding nothing. So does one of `.`. */
function searchableNames(folder: string): readonly string[] | undefined {
  return ifThere(() => readdirSync(`${folder}/.`))
}

function statOnPosix(path: string): FileStat | 'blocked' | undefined {
  const stat = statWithExactInode(path, lstatSync)
  return stat && (stat.isSymbolicLink() ? followLink(path) : toFileStat(stat, undefined))
}

function lstatOnPosix(path: string): FileStat | undefined {
  const stat = statWithExactInode(path, lstatSync)
  return stat && toFileStat(stat, stat.isSymbolicLink() ? readlinkSync(path) : undefined)
}

/** Windows resolves `..` from a link's location, so a link counts as its target, with the later of their two times. */
function lstatAmongDrives(path: string): FileStat | undefined {
  if (path === '/') return ROOT_OF_DRIVES
  const native = fromDrives(path)
  const stat = native && statOnWindows(native)
  if (native === undefined || typeof stat !== 'object') return undefined
  if (stat.link === undefined) return stat
  return { ...stat, link: undefined, ctimeMs: Math.max(stat.ctimeMs, lstatSync(native).ctimeMs) }
}

/** The imaginary directory that contains Windows' drives. */
export const ROOT_OF_DRIVES: FileStat = {
  kind: 'folder',
  dev: 0,
  ino: 1,
  size: 0,
  mode: 0,
  mtimeMs: 0,
  ctimeMs: 0,
  link: undefined,
}

/** Only symlinks, which are rare, cost three system calls instead of one. */
function followLink(path: string): FileStat | 'blocked' | undefined {
  const link = readlinkSync(path)
  const stat = statWithExactInode(path)
  if (stat === undefined) return undefined
  return link.includes('\uFFFD') ? 'blocked' : toFileStat(stat, link) // U+FFFD: the target is not valid UTF-8.
}

type StatFields = Omit<FileStat, 'kind' | 'link'>

function toFileStat({ dev, ino, size, mode, mtimeMs, ctimeMs }: StatFields, link: string | undefined): FileStat {
  const type = mode & constants.S_IFMT
  const kind = type === constants.S_IFREG ? 'file' : type === constants.S_IFDIR ? 'folder' : 'other'
  return { kind, dev, ino, size, mode, mtimeMs, ctimeMs, link }
}

/** Uses bigint, because Windows file ids do not fit in a double. */
function statOnWindows(path: string): FileStat | 'blocked' | undefined {
  const exactly = { bigint: true, throwIfNoEntry: false } as const
  const found = lstatSync(path, exactly)
  if (found === undefined) return undefined
  const link = found.isSymbolicLink() ? readlinkSync(path) : undefined
  const stat = link === undefined ? found : statSync(path, exactly)
  if (stat === undefined) return undefined
  const times = { mtimeMs: Number(stat.mtimeNs) / 1e6, ctimeMs: Number(stat.ctimeNs) / 1e6 }
  return toFileStat({ ...identityOnWindows(stat), ...times, size: Number(stat.size), mode: Number(stat.mode) }, link)
}

/**
 * Packs the ids into two exact doubles: the file id's upper 16 bits go into `dev`, above the volume's serial number.
 */
export function identityOnWindows({ dev, ino }: Pick<BigIntStats, 'dev' | 'ino'>): Pick<FileStat, 'dev' | 'ino'> {
  const upper = BigInt.asUintN(16, ino >> 48n)
  return { dev: Number((upper << 37n) | BigInt.asUintN(37, dev)), ino: Number(BigInt.asUintN(48, ino)) }
}

/** Reads to the end of the file, so that one that grows meanwhile is not truncated. */
function readWhole(file: number, maxBytes: number): Uint8Array | undefined {
  const { size } = fstatSync(file)
  if (size > maxBytes) return undefined
  let bytes = Buffer.allocUnsafe(size + 1)
  for (let length = 0; length <= maxBytes;) {
    if (length === bytes.length) bytes = Buffer.concat([bytes], length * 2)
    const count = readSync(file, bytes, length, bytes.length - length, length)
    if (count === 0) return bytes.subarray(0, length)
    length += count
  }
  return undefined
}
