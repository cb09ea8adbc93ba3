import { lowerHalf, upperHalf } from '../base/files/inodes.ts'
import type { FileStat, SyncFiles } from '../base/files/sync-files.ts'
import type { Entry, FileEntry, Folder } from './entries.ts'

/** The `stat` of each path in a list, as a row of numbers. Both the list and the rows are cheap to pass between threads. */
export type StatBatch = (paths: string) => Promise<Float64Array | undefined>

const SEPARATOR = '\0'
const ROW_LENGTH = 7

/** The rows for a `StatBatch`. What is missing, a symlink, or not proved by its `stat` gets a row that equals nothing. */
export function statRows(files: Pick<SyncFiles, 'stat'>, list: string): Float64Array {
  const paths = list.split(SEPARATOR)
  const rows = new Float64Array(paths.length * ROW_LENGTH).fill(Number.NaN)
  paths.forEach((path, at) => {
    const stat = files.stat(path)
    if (!isPlain(stat)) return
    const { dev, ino, size, mode, mtimeMs, ctimeMs } = stat
    rows.set([dev, upperHalf(ino), lowerHalf(ino), size, mode, mtimeMs, ctimeMs], at * ROW_LENGTH)
  })
  return rows
}

/** Revalidates entries of the path table elsewhere. All that is not plainly unchanged is left for the table to examine. */
export class BatchCheck {
  readonly #files: readonly Entry[]
  readonly #folders: readonly Folder[]
  readonly #pass: number

  /** The pass must have begun. */
  constructor(paths: { readonly files: readonly FileEntry[]; readonly folders: readonly Folder[] }, pass: number) {
    this.#files = (paths.files as readonly Entry[]).filter((entry) => entry.pass < pass)
    this.#folders = paths.folders.filter((folder) => folder.pass < pass && isPlain(folder.state))
    this.#pass = pass
  }

  /** How many calls of `stat` it can spare. */
  get size(): number {
    return this.#files.length + this.#folders.length
  }

  async run(statBatch: StatBatch): Promise<void> {
    const paths = this.#folders.map(({ path }) => path)
    for (const { path } of this.#files) paths.push(path)
    const rows = await statBatch(paths.join(SEPARATOR))
    if (rows?.length === paths.length * ROW_LENGTH) this.#confirm(rows)
  }

  /** Compares with what the table holds now, which other calls may have changed meanwhile. */
  #confirm(rows: Float64Array): void {
    const pass = this.#pass
    let at = 0
    for (const folder of this.#folders) {
      if (folder.pass < pass && isRowOf(folder.state, rows, at)) folder.pass = pass
      at += ROW_LENGTH
    }
    for (const entry of this.#files) {
      // A fresh entry implies a fresh directory.
      const isConfirmed = entry.folder.pass >= pass && entry.settled && isRowOf(entry.stat, rows, at)
      if (isConfirmed && entry.pass < pass) entry.pass = pass
      at += ROW_LENGTH
    }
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
