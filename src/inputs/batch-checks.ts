import { lowerHalf, upperHalf } from '../base/files/inodes.ts'
import type { FileStat } from '../base/files/sync-files.ts'
import type { Entry, FileEntry, Folder } from './entries.ts'

/**
 * The `lstat` of each path, as a row of doubles: device, upper and lower half of the inode, size, mode, mtime and ctime.
 * A path that cannot be reached gets zeroes. Undefined if the caller had better check them itself.
 */
export type StatBatch = (paths: readonly string[]) => Promise<Float64Array | undefined>

const ROW_LENGTH = 7

/**
 * Has another process revalidate entries of the path table, for a pass that has begun. All that is not plainly unchanged is
 * left for the table to examine. Resolves to whether there was an answer.
 */
export async function checkInBatch(
  examined: { readonly files: readonly FileEntry[]; readonly folders: readonly Folder[] },
  pass: number,
  statBatch: StatBatch,
): Promise<boolean> {
  const folders = examined.folders.filter((folder) => folder.pass < pass && isPlain(folder.state))
  const files = (examined.files as readonly Entry[]).filter((entry) => entry.pass < pass)
  const paths = folders.map(({ path }) => path).concat(files.map(({ path }) => path))
  const rows = await statBatch(paths)
  if (rows?.length !== paths.length * ROW_LENGTH) return false
  confirm(folders, files, rows, pass)
  return true
}

/** Compares with what the table holds now, which other calls may have changed meanwhile. */
function confirm(folders: readonly Folder[], files: readonly Entry[], rows: Float64Array, pass: number): void {
  let at = 0
  for (const folder of folders) {
    if (folder.pass < pass && isRowOf(folder.state, rows, at)) folder.pass = pass
    at += ROW_LENGTH
  }
  for (const entry of files) {
    // A fresh entry implies a fresh directory.
    const isConfirmed = entry.folder.pass >= pass && entry.settled && isRowOf(entry.stat, rows, at)
    if (isConfirmed && entry.pass < pass) entry.pass = pass
    at += ROW_LENGTH
  }
}

function isPlain(stat: FileStat | string | undefined): stat is FileStat {
  return typeof stat === 'object' && stat.link === undefined && stat.period === undefined
}

function isRowOf(stat: FileStat | string | undefined, rows: Float64Array, at: number): boolean {
  return (
    isPlain(stat) &&
    stat.dev === rows[at] &&
    upperHalf(stat.ino) === rows[at + 1] &&
    lowerHalf(stat.ino) === rows[at + 2] &&
    stat.size === rows[at + 3] &&
    stat.mode === rows[at + 4] &&
    stat.mtimeMs === rows[at + 5] &&
    stat.ctimeMs === rows[at + 6]
  )
}
