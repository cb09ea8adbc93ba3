import { constants } from 'node:fs'
import { appendFile, chmod, copyFile, readdir, rename, rm, stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { sha256OfFile } from '../../base/data/checksums.ts'
import { sha256 } from '../../base/data/digest.ts'
import { readJson } from '../../base/data/json.ts'
import { added, count, fields, flag, text } from '../../base/data/shape.ts'
import { HybridgridError } from '../../base/errors.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import { replaceFile } from '../../base/files/replace-file.ts'
import { DISK_RESERVE_BYTES } from '../../base/limits/cache-limits.ts'
import { FORMAT_VERSIONS, formatOf } from '../../base/state/format-versions.ts'
import { type FileStamp, stampFile } from '../toolchain-files.ts'
import {
  distinctFiles,
  isInventory,
  referenceKey,
  type ToolchainFile,
  type ToolchainInventory,
  type ToolchainReference,
} from './inventory.ts'

/** A peer's toolchain on this machine's disk. Some of its files may not have arrived yet. */
export interface StoredToolchain {
  readonly inventory: ToolchainInventory
  /** The id and name of the node that sent the inventory. */
  readonly from: string
  readonly fromName: string
  /** When it last compiled, or else arrived, in milliseconds since 1970. */
  readonly usedAt: number
  /** Whether its licence restricts copying. */
  readonly isRestricted?: boolean | undefined
}

const FORMAT = FORMAT_VERSIONS['shipped-toolchains']
/** Ends the name of a file that is still arriving. */
const PARTIAL = '.part'
/** The compile may run as another user, and nobody may change the file. */
const FILE_MODE = 0o555

/** The disk cannot take a toolchain's file. Neither another source nor a resumed transfer would help. */
export class DiskFullError extends HybridgridError<{ readonly code: 'TOOLCHAIN_DISK_FULL' }> {
  constructor() {
    super({ code: 'TOOLCHAIN_DISK_FULL' }, 'there is no room for it on the disk')
  }
}

/** On disk, the inventory has its released name. */
const isStored = fields({
  manifest: isInventory,
  from: text,
  fromName: text,
  usedAt: count,
  isRestricted: added(flag),
})

/**
 * Keeps shipped toolchains across restarts: a JSON file per toolchain, and its files by digest in `files`, where
 * toolchains share them. No path or link from a peer is ever created here.
 */
export class ToolchainStore {
  readonly #stateDirectory: string
  readonly #folder: string
  readonly #files: string
  /** Records of a later version. While there are any, no file is deleted, since they may need it. */
  newerRecords: readonly string[] = []

  constructor(stateDirectory: string) {
    this.#stateDirectory = stateDirectory
    this.#folder = join(stateDirectory, 'shipped-toolchains')
    this.#files = join(this.#folder, 'files')
  }

  /** All toolchains. Damaged records are removed. */
  async load(): Promise<readonly StoredToolchain[]> {
    const loaded: StoredToolchain[] = []
    const newer: string[] = []
    for (const name of (await namesIn(this.#folder)).filter((name) => name.endsWith('.json'))) {
      const path = join(this.#folder, name)
      const record = await readJson(path)
      if (formatOf(record) > FORMAT) newer.push(path)
      else if (isStored(record) && this.#recordOf(record.manifest) === path) {
        const { manifest: inventory, ...rest } = record
        loaded.push({ inventory, ...rest })
      } else await rm(path, { force: true, recursive: true })
    }
    this.newerRecords = newer
    return loaded
  }

  async save({ inventory, ...rest }: StoredToolchain): Promise<void> {
    const path = this.#recordOf(inventory)
    if (this.newerRecords.includes(path)) throw new Error(`${path} belongs to a newer version of hybridgrid`)
    makeFolder(this.#files, 0o700)
    await replaceFile(path, JSON.stringify({ manifest: inventory, ...rest, format: FORMAT }))
  }

  /** Removes a toolchain's record. `sweep` removes its files. */
  forget(toolchain: ToolchainReference): Promise<void> {
    return rm(this.#recordOf(toolchain), { force: true })
  }

  /** Removes all files that none of these toolchains needs. */
  async sweep(kept: () => readonly ToolchainInventory[]): Promise<void> {
    if (this.newerRecords.length > 0) return
    for (const name of await namesIn(this.#files)) {
      const isNeeded = kept().some(({ files }) => files.some(({ digest }) => name.startsWith(digest)))
      if (!isNeeded) await rm(join(this.#files, name), { force: true, recursive: true })
    }
  }

  pathOf({ digest }: Pick<ToolchainFile, 'digest'>): string {
    return join(this.#files, digest)
  }

  has(file: ToolchainFile): boolean {
    return stampFile(this.pathOf(file))?.size === `${file.bytes}`
  }

  /** How much of a file is here, which is where an interrupted transfer resumes. */
  receivedBytes(file: ToolchainFile): number {
    return this.has(file) ? file.bytes : Number(stampFile(this.pathOf(file) + PARTIAL)?.size ?? 0)
  }

  /** How much more may be written to the disk. Negative if less than the reserve is free. */
  async spareBytes(): Promise<number> {
    const { bavail, bsize, blocks } = await statfs(this.#stateDirectory)
    return blocks === 0 ? Number.POSITIVE_INFINITY : bavail * bsize - DISK_RESERVE_BYTES // Some file systems report no size.
  }

  /** Rejects with `DiskFullError` rather than use the reserve: others may have filled the disk since the transfer began. */
  async append(file: ToolchainFile, bytes: Uint8Array): Promise<void> {
    if (bytes.length > 0 && bytes.length > (await this.spareBytes())) throw new DiskFullError()
    await appendFile(this.pathOf(file) + PARTIAL, bytes, { mode: 0o600 }).catch((error: NodeJS.ErrnoException) => {
      throw error.code === 'ENOSPC' || error.code === 'EDQUOT' ? new DiskFullError() : error
    })
  }

  /** Accepts what has arrived of a file if it matches the digest, and otherwise discards it. */
  async finish(file: ToolchainFile): Promise<boolean> {
    await this.append(file, new Uint8Array()) // An empty file has no chunks.
    return this.#accept(file, this.pathOf(file) + PARTIAL)
  }

  /** Takes a file from this machine's own disk, if the one at `path` is the same. */
  async adopt(file: ToolchainFile, path: string): Promise<boolean> {
    const found = await stat(path).catch(() => undefined)
    if (!found?.isFile() || found.size !== file.bytes || file.bytes > (await this.spareBytes())) return false
    const copy = `${this.pathOf(file)}.copy`
    await rm(copy, { force: true })
    return copyFile(path, copy, constants.COPYFILE_FICLONE).then(
      () => this.#accept(file, copy),
      () => rm(copy, { force: true }).then(() => false), // Unreadable: a peer has it, too.
    )
  }

  /** Checks a toolchain's files against their digests, and removes damaged ones. Undefined unless all are intact. */
  async verify(inventory: ToolchainInventory): Promise<readonly FileStamp[] | undefined> {
    const files = distinctFiles(inventory)
    const stamps: FileStamp[] = []
    for (const file of files) {
      const path = this.pathOf(file)
      const stamp = stampFile(path)
      if (stamp !== undefined && (await sha256OfFile(path).catch(() => undefined)) === file.digest) stamps.push(stamp)
      else await rm(path, { force: true })
    }
    return stamps.length === files.length ? stamps : undefined
  }

  async #accept(file: ToolchainFile, candidate: string): Promise<boolean> {
    if ((await sha256OfFile(candidate)) !== file.digest) {
      await rm(candidate, { force: true })
      return false
    }
    await chmod(candidate, FILE_MODE)
    await rename(candidate, this.pathOf(file))
    await rm(this.pathOf(file) + PARTIAL, { force: true })
    return true
  }

  #recordOf(toolchain: ToolchainReference): string {
    return join(this.#folder, `${sha256(referenceKey(toolchain))}.json`)
  }
}

function namesIn(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch(() => [])
}
