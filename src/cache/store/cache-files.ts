import { disposable } from '../../base/async/disposable.ts'
import type { Clock } from '../../base/clock.ts'
import type { Sha256Hex } from '../../base/data/digest.ts'
import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import type { Random } from '../../base/random.ts'
import {
  bytesOnDisk,
  type CacheFile,
  cacheFile,
  findFiles,
  folderOf,
  isChanged,
  pathOf,
  type StoreArea,
} from './cache-file.ts'
import { CacheIndex } from './cache-index.ts'
import { type Disk, DiskError } from './disk.ts'
import { ImportMarks } from './import-marks.ts'
import { SavedUses } from './saved-uses.ts'

export interface CacheFilesComponents {
  readonly disk: Disk
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
}

interface WrittenFile {
  readonly temporary: string
  readonly length: number
}

export interface CacheFilesInit {
  /** An absolute path, created on first use. */
  readonly folder: string
  /** The limit on disk usage. */
  readonly maxBytes: number
}

/**
 * Files named by SHA-256, with LRU eviction. The index is rebuilt from the directories at each start, so there is none
 * on disk to corrupt. Files are renamed into place only when complete, and readers verify them.
 */
export class CacheFiles {
  readonly #disk: Disk
  readonly #clock: Clock
  readonly #log: Logger
  readonly #folder: string
  readonly #maxBytes: number
  readonly uses: SavedUses
  readonly #writes = new Map<Sha256Hex, Promise<boolean>>()
  readonly #removals = new Map<Sha256Hex, Promise<void>>()
  readonly #foldersMade = new Set<string>()
  readonly #stopping = new AbortController()
  readonly index = new CacheIndex()
  /** Since the start: files evicted, files found corrupt or missing, and failed writes. */
  readonly counts = { evicted: 0, dropped: 0, unwritten: 0 }
  /** Distinguishes this run's temporary files from those left by an earlier run. */
  readonly #run: string
  #temporary = 0
  #loading: Promise<void> | undefined
  #loaded = false
  #roomyUntil = Number.NEGATIVE_INFINITY
  readonly imports: ImportMarks

  constructor({ disk, clock, random, log }: CacheFilesComponents, { folder, maxBytes }: CacheFilesInit) {
    this.#disk = disk
    this.#clock = clock
    this.#log = log
    this.#folder = folder
    this.#maxBytes = maxBytes
    this.#run = random.hex(8)
    this.imports = new ImportMarks({ disk, clock }, folder)
    this.uses = new SavedUses({ clock, importedAt: () => this.imports.lastBegun, save: (file) => this.#saveUse(file) })
  }

  /** Whether the directory scan is complete. */
  get loaded(): boolean {
    return this.#loaded
  }

  /** Starts the directory scan. Until it completes, files missing from the index are looked up on disk. */
  async start(): Promise<void> {
    this.imports.load()
    this.#loading ??= this.#load(this.#stopping.signal)
    this.uses.start()
  }

  /** Resolves when the directory scan is complete. */
  async whenLoaded(): Promise<void> {
    await this.#loading
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the cache is stopping'))
    await Promise.all([this.#loading, ...this.#writes.values()])
    await this.whenRemoved()
    await this.uses.stop()
  }

  /** The index entry for a name, if there is one. */
  get(area: StoreArea, name: Sha256Hex): CacheFile | undefined {
    const file = this.index.get(name)
    if (file !== undefined) return file.area === area ? file : undefined
    if (this.#loaded || this.#loading === undefined || this.#removals.has(name)) return undefined
    // The directory scan may not have reached it yet.
    const stat = this.#disk.stat(this.pathOf({ area, name }))
    const found = stat && cacheFile(area, name, stat)
    if (found !== undefined) this.index.add(found, 'newest')
    return found
  }

  /** Like `get`, and counts as a use. */
  getAndUse(area: StoreArea, name: Sha256Hex): CacheFile | undefined {
    const file = this.get(area, name)
    if (file !== undefined) this.use(file)
    return file
  }

  /** Marks a file as the most recently used. */
  use(file: CacheFile): void {
    if (!this.index.has(file)) return
    this.index.move(file, 'newest')
    file.usedAt = this.#clock.wallTime()
    this.uses.note(file)
  }

  /** Reads a small file synchronously, without verifying it. Undefined if it cannot be read. */
  readNow(file: CacheFile): Uint8Array | undefined {
    return this.#disk.readNow(this.pathOf(file), file.bytes)
  }

  /** Reads a file without verifying it, and protects it from eviction meanwhile. Undefined if it cannot be read. */
  async read(file: CacheFile): Promise<Uint8Array | undefined> {
    using _held = disposable(this.hold([file.name]))
    return await this.#disk.read(this.pathOf(file), file.bytes)
  }

  /** Whether the file is unchanged since it was last verified. */
  isUnchanged(file: CacheFile): boolean {
    const stat = this.#disk.stat(this.pathOf(file))
    return stat !== undefined && file.checked !== undefined && !isChanged(file.checked, stat)
  }

  /** Records that the file has just been verified. */
  setChecked(file: CacheFile): void {
    file.checked = this.#disk.stat(this.pathOf(file))
  }

  /** Stores a file unless it already exists. Resolves to whether it exists afterwards. Never rejects. */
  write(area: StoreArea, name: Sha256Hex, bytes: Uint8Array | WrittenFile): Promise<boolean> {
    if (this.getAndUse(area, name) !== undefined) return Promise.resolve(true)
    return this.#writes.getOrInsertComputed(name, () =>
      this.#write(area, name, bytes).finally(() => this.#writes.delete(name)),
    )
  }

  /** Paths at which another thread may write files for `adopt`. Empty if there is no room. Never rejects. */
  async temporaryPaths(sizes: readonly number[]): Promise<string[]> {
    const bytes = sizes.reduce((sum, size) => sum + bytesOnDisk(size), 0)
    if (bytes > this.limitFor(bytes)) return []
    return this.#makeFolder(TEMPORARY_FOLDER).then(
      () => sizes.map(() => this.#temporaryPath()),
      () => [],
    )
  }

  /** Like `write`, for a file that is complete at a temporary path. That is gone afterwards. */
  async adopt(area: StoreArea, name: Sha256Hex, written: WrittenFile): Promise<boolean> {
    const isNeeded = this.get(area, name) === undefined && !this.#writes.has(name)
    const isStored = await this.write(area, name, written)
    if (!isNeeded || !isStored) await this.#disk.remove(written.temporary).catch(() => undefined) // The next start removes it.
    return isStored
  }

  /** Stores a file in the place of any with its name. If that fails, neither is left. Never rejects. */
  async replace(area: StoreArea, name: Sha256Hex, bytes: Uint8Array): Promise<void> {
    while (this.#writes.has(name)) await this.#writes.get(name)
    const writing = this.#write(area, name, bytes).finally(() => this.#writes.delete(name))
    this.#writes.set(name, writing)
    const outdated = (await writing) ? undefined : this.get(area, name)
    if (outdated !== undefined) this.discard(outdated)
  }

  /** Removes a file that was found corrupt or missing. */
  drop(file: CacheFile): void {
    if (!this.index.has(file)) return
    this.counts.dropped += 1
    this.#remove(file)
  }

  /** Removes a file that is about to be replaced. */
  discard(file: CacheFile): void {
    if (this.index.has(file)) this.#remove(file)
  }

  /** Removes a file unless it is held. Returns whether it was removed. */
  takeOut(file: CacheFile): boolean {
    if (!this.index.has(file) || this.index.isHeld(file.name)) return false
    this.#remove(file)
    return true
  }

  /** Resolves when all pending removals have finished. */
  async whenRemoved(): Promise<void> {
    await Promise.all(this.#removals.values())
  }

  /** Protects files, even unwritten ones, from eviction until released. Held files may exceed the size limit. */
  hold(names: Iterable<Sha256Hex>): () => void {
    let held: readonly Sha256Hex[] = [...names]
    for (const name of held) this.index.hold(name)
    return () => {
      for (const name of held) this.index.release(name)
      held = []
      this.#makeRoom(0)
    }
  }

  /** The cache's size limit when a file is added. On a nearly full disk, the new file takes the place of old ones. */
  limitFor(bytes: number): number {
    const now = this.#clock.now()
    if (now < this.#roomyUntil && bytes <= ROOMY_FILE_MAX_BYTES) return this.#maxBytes
    const spare = this.#disk.spareBytes(this.#folder)
    if (spare > ROOMY_BYTES && Number.isFinite(spare)) this.#roomyUntil = now + ROOMY_MS
    return bytes > spare ? Math.min(this.#maxBytes, this.index.bytes) : this.#maxBytes
  }

  async #write(area: StoreArea, name: Sha256Hex, bytes: Uint8Array | WrittenFile): Promise<boolean> {
    await this.#removals.get(name)
    const size = bytesOnDisk(bytes.length)
    const maxBytes = this.limitFor(size)
    if (size > maxBytes && !this.index.isHeld(name)) return false
    if (area === 'records' && !this.#makeRoomAmongRecords(size)) return false
    this.#makeRoom(size, maxBytes)
    const temporary = bytes instanceof Uint8Array ? this.#temporaryPath() : bytes.temporary
    const path = this.pathOf({ area, name })
    const write = async () => {
      await this.#makeFolder(TEMPORARY_FOLDER)
      await this.#makeFolder(folderOf(area, name))
      if (bytes instanceof Uint8Array) await this.#disk.write(temporary, bytes)
      await this.#disk.rename(temporary, path)
    }
    try {
      await write().catch(async (error: unknown) => {
        if (!(error instanceof DiskError) || error.reason.errno !== 'ENOENT') throw error
        this.#foldersMade.clear() // One of them has been deleted.
        await this.#disk.remove(temporary)
        await write()
      })
    } catch (error) {
      this.counts.unwritten += 1
      this.#log.debug('the cache could not store a file', { why: messageOf(error) })
      this.#foldersMade.clear() // They may have been replaced.
      await this.#disk.remove(temporary).catch(() => undefined) // The next start removes it.
      return false
    }
    const stat = this.#disk.stat(path)
    if (stat?.bytes !== bytes.length) return false // Another process is modifying it.
    // The directory scan may have indexed it already. Only a record has other bytes under the same name.
    const known = this.index.get(name)
    if (known?.area === 'records') {
      this.index.remove(known)
      this.uses.forget(known)
    }
    if (this.index.get(name) === undefined) this.index.add({ ...cacheFile(area, name, stat), checked: stat }, 'newest')
    this.#makeRoom(0) // Concurrent writes may have used up the room.
    return true
  }

  #temporaryPath(): string {
    this.#temporary += 1
    return `${this.#folder}/${TEMPORARY_FOLDER}/${this.#run}-${this.#temporary}`
  }

  async #makeFolder(folder: string): Promise<void> {
    if (this.#foldersMade.has(folder)) return
    if (this.#foldersMade.size === 0) await this.#disk.makeFolder(this.#folder, 0o700) // It hides all that is below.
    await this.#disk.makeFolder(`${this.#folder}/${folder}`)
    this.#foldersMade.add(folder)
  }

  /** Evicts until `bytes` more fit or only held files remain. */
  #makeRoom(bytes: number, maxBytes = this.#maxBytes): void {
    if (!this.#loaded) return // The LRU order is not known yet.
    for (const file of this.index.oldest(this.index.bytes + bytes - maxBytes, ({ name }) => !this.index.isHeld(name))) {
      this.counts.evicted += 1
      this.#remove(file)
    }
  }

  /** Once records have filled their share, a new one takes the place of other records. False if it is too large for that. */
  #makeRoomAmongRecords(bytes: number): boolean {
    const maxBytes = RECORDS_SHARE * this.#maxBytes - bytes
    if (maxBytes < 0) return false
    if (this.index.recordBytes <= maxBytes) return true
    // Finding the oldest ones may pass every file, so this makes room for more than one.
    const excess = this.index.recordBytes - 0.9 * maxBytes
    for (const file of this.index.oldest(excess, ({ area }) => area === 'records')) this.#remove(file)
    return true
  }

  #remove(file: CacheFile): void {
    this.index.remove(file)
    this.uses.forget(file)
    const removal = this.#disk
      .remove(this.pathOf(file))
      .catch((error: unknown) => this.#log.debug('the cache could not remove a file', { why: messageOf(error) }))
      .finally(() => this.#removals.delete(file.name))
    this.#removals.set(file.name, removal)
  }

  async #load(signal: AbortSignal): Promise<void> {
    const found: CacheFile[] = []
    for await (const files of findFiles(this.#disk, this.#folder)) {
      if (signal.aborted) return
      for (const file of files) {
        if (this.index.get(file.name) !== undefined || this.#removals.has(file.name)) continue
        this.index.add(file, 'oldest')
        found.push(file)
      }
    }
    this.#orderByUse(found)
    this.#loaded = true
    this.#makeRoom(0)
    await this.#removeLeftovers()
  }

  /** Sorts files from earlier runs by last use, ranking them older than any file used since the start. */
  #orderByUse(found: readonly CacheFile[]): void {
    const now = this.#clock.wallTime()
    const unused = found.filter((file) => this.index.has(file) && file.usedAt === file.savedAt)
    for (const file of unused.sort((a, b) => b.usedAt - a.usedAt)) {
      this.index.move(file, 'oldest')
      if (file.savedAt <= now) continue
      file.usedAt = now // In the future: the clock was set back, or the file system uses another clock.
      this.uses.note(file)
    }
  }

  async #removeLeftovers(): Promise<void> {
    for (const name of await this.#disk.list(`${this.#folder}/${TEMPORARY_FOLDER}`)) {
      if (name.startsWith(this.#run)) continue
      await this.#disk.remove(`${this.#folder}/${TEMPORARY_FOLDER}/${name}`).catch(() => undefined) // The next start tries again.
    }
  }

  async #saveUse(file: CacheFile): Promise<void> {
    const { usedAt, checked } = file
    const isUnchanged = this.isUnchanged(file)
    try {
      await this.#disk.setMtime(this.pathOf(file), usedAt)
    } catch {
      return // The file is gone or the disk is read-only. Only the eviction order after a restart suffers.
    }
    file.savedAt = usedAt
    if (checked !== undefined && isUnchanged) file.checked = { ino: checked.ino, mtimeMs: usedAt }
  }

  /** A file's absolute path. */
  pathOf({ area, name }: Pick<CacheFile, 'area' | 'name'>): string {
    return `${this.#folder}/${pathOf(area, name)}`
  }
}

/** A record saves milliseconds, and a result seconds. At the default size, this is room for the records of 6,000 large sources. */
const RECORDS_SHARE = 1 / 8

/** A disk with this much room is not asked again for each small file, because it cannot fill up so fast. */
const ROOMY_BYTES = 1024 * 1024 * 1024
const ROOMY_MS = 250
const ROOMY_FILE_MAX_BYTES = ROOMY_BYTES / 64

/** On the same file system as the store areas, so that renames are atomic. */
const TEMPORARY_FOLDER = 'tmp'
