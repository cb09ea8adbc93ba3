import type { Clock } from '../base/clock.ts'
import { lruCache } from '../base/collections/lru-cache.ts'
import { asBuffer } from '../base/data/bytes.ts'
import { sha256OfFile } from '../base/data/checksums.ts'
import { type Sha256Hex, sha256 } from '../base/data/digest.ts'
import { FINE_GRANULE_MS, hasSettled, isLargeSettled, isSettled } from '../base/files/settled.ts'
import { type FileMark, type FileStat, isSameFile, isSameStat, type SyncFiles } from '../base/files/sync-files.ts'
import { INCLUDE_FILE_MAX_BYTES, INCLUDE_PATHS_MAX } from '../base/limits/limits.ts'
import { folderOf, NULL_DEVICE } from '../base/paths/file-name.ts'
import { fromDrives } from '../base/paths/windows-path.ts'
import { noting } from './dependencies.ts'
import { filesAmongDrives } from './drives.ts'
import { type Entry, type FileContent, type FileEntry, type FileState, type Folder, newEntry } from './entries.ts'
import { Folders } from './folders.ts'
import { Passes } from './passes.ts'
import { Reads, type ReadsComponents } from './reads.ts'

/** A file's digest and scan with its `stat` at the time. The file had settled, so any later change shows in `stat`. */
export interface SavedEntry<Scan> {
  readonly path: string
  readonly mark: FileMark
  readonly digest: Sha256Hex
  readonly bytes: number
  /** Undefined if the file was never scanned. */
  readonly scan: Scan | undefined
}

/** Something that follows from a file's bytes, and perhaps an argument. Declare it once: it is the key of its values. */
export interface Fact<T> {
  readonly of: (bytes: Buffer, argument: string) => T | undefined
  /** How many values are kept. */
  readonly keptMax: number
}

interface FactValues<T> {
  get(key: string): T | undefined
  set(key: string, value: T): unknown
}

/** Reads and hashes a file and computes a fact, off the main thread. Undefined if that fails; never rejects. */
export type ReadLarge<T> = (path: string) => Promise<(FileContent & { readonly scan: T }) | undefined>

/**
 * A node's one cache of the file system: the `stat` and digest of each path, and facts about contents. Every lookup is
 * noted. An entry is revalidated once per pass, and a request must be served from a pass that began after it arrived.
 */
export class PathTable extends Reads {
  readonly passes: Passes
  readonly #files: SyncFiles
  readonly #clock: Clock
  #folders: Folders
  #entries = lruCache<string, Entry>(INCLUDE_PATHS_MAX)
  /** Saved entries that have not been used yet. */
  #saved = new Map<string, SavedEntry<unknown>>()
  /** By digest and argument. */
  readonly #facts = new Map<Fact<unknown>, FactValues<unknown>>()
  #reads = 0
  /** How often `fact` has had to do its work. */
  factsComputed = 0
  #marks = 0
  #changedIn = 0

  constructor({ files, clock }: ReadsComponents) {
    const view = { files: files.hasDrives ? filesAmongDrives(files) : files, clock }
    super(view)
    this.#files = view.files
    this.#clock = clock
    this.#folders = new Folders(view)
    this.passes = new Passes(clock)
  }

  /** A number for `FileEntry.mark` that no traversal has used. */
  newMark(): number {
    return ++this.#marks
  }

  /** Drops all entries. Those that are still in use stay valid. */
  forget(): void {
    this.#changedIn = this.changedIn
    this.#folders = new Folders({ files: this.#files, clock: this.#clock })
    this.#entries = lruCache(INCLUDE_PATHS_MAX)
    this.#saved.clear()
    this.#facts.clear()
  }

  /** Returns the entry for `path` as it is now. An unchanged file costs one `stat`. */
  file(path: string): FileEntry {
    const entry = this.entry(path) as Entry
    const { version } = entry
    entry.listedAt = -1
    this.#examine(entry)
    // An entry is noted with its directory, which may have been created, removed or replaced.
    if (typeof entry.folder.state !== 'object' || entry.state === 'absent' || entry.version !== version)
      this.#folders.refresh(entry.folder, this.passes.begin())
    // The directory has changed since it was listed, so no `AbsentNames` may rely on that any longer.
    if (entry.state !== 'absent' && entry.version !== version && entry.folder.names?.lacks(entry.name))
      entry.folder.changes += 1
    if (entry.version !== version && entry.pass >= 0) this.#changedIn = this.passes.begin()
    noting()?.addFile(entry)
    return entry
  }

  /** Returns the entry for `path`, revalidated for `pass`. */
  lookup(path: string, pass: number): FileEntry {
    return this.refresh(this.entry(path), pass)
  }

  /** Returns the entry for `path` without disk access. A path keeps the same entry as long as it is in use. */
  entry(path: string): FileEntry {
    const cached = this.#entries.get(path)
    if (cached !== undefined) return cached
    const entry = newEntry(path, this.#folders.folder(folderOf(path)))
    this.#entries.set(path, entry)
    return entry
  }

  /** Revalidates an entry for `pass` with at most one `stat`, and rereads the file if it had not settled. */
  refresh(given: FileEntry, pass: number): FileEntry {
    const entry = given as Entry // All entries are made by `entry`.
    const { version, pass: before, folder } = entry
    if (before < pass) {
      entry.pass = pass
      if (entry.listedAt !== this.#folders.refresh(folder, pass).changes) {
        if (entry.state !== 'file' && this.#folders.lacks(folder, entry.name, pass)) {
          entry.listedAt = folder.changes
          change(entry, 'absent', undefined)
        } else this.#examine(entry)
      }
      if (entry.version !== version && before >= 0) this.#changedIn = Math.max(this.#changedIn, pass)
    }
    noting()?.addFile(entry)
    return entry
  }

  /** The last pass in which a known path was found to have changed. */
  get changedIn(): number {
    return Math.max(this.#changedIn, this.#folders.turnedIn)
  }

  #examine(entry: Entry): void {
    const stat = this.#stat(entry)
    if (typeof stat !== 'object') change(entry, stat ?? 'absent', undefined)
    else if (stat.kind !== 'file') change(entry, stat.kind === 'folder' ? 'folder' : 'blocked', undefined)
    else if (entry.stat === undefined || !isSameFile(entry.stat, stat)) change(entry, 'file', stat)
    else if (!entry.settled && stat.size >= LARGE_SCAN_MIN_BYTES && !entry.skipsThreads) change(entry, 'file', stat)
    else if (!entry.settled) this.#read(entry)
  }

  /** To a compiler, the null device is an empty file. Kbuild tests each option by compiling it. */
  #stat({ path }: Entry): FileStat | 'blocked' | undefined {
    const found = this.#files.stat(path)
    const isNull = typeof found === 'object' && found.kind === 'other' && path === NULL_DEVICE
    // Some systems update its times whenever something is written to it.
    return isNull ? { ...found, kind: 'file', size: 0, mtimeMs: 0, ctimeMs: 0 } : found
  }

  /** Returns the directory at `path` without disk access. A path keeps the same object as long as it is in use. */
  folder(path: string): Readonly<Folder> {
    return this.#folders.folder(path)
  }

  /** Whether no name in a directory passes a test in `pass`. False if that is not known. This is not noted. */
  lacksAny(path: string, test: (name: string) => boolean, pass: number): boolean {
    const { state, names } = this.listed(path, pass)
    return state === 'absent' || names?.lacksAny(test) === true
  }

  /** A directory in `pass`, with its listing if that can be relied on. This is not noted. */
  listed(path: string, pass: number): Readonly<Folder> {
    return this.#folders.listed(this.#folders.folder(path), pass)
  }

  /** Revalidates a directory for `pass` with at most one `stat`. */
  refreshFolder(folder: Readonly<Folder>, pass: number): Readonly<Folder> {
    if (folder.pass < pass) this.#folders.refresh(folder as Folder, pass) // All are made by `folder`.
    noting()?.addFolder(folder)
    return folder
  }

  /** A directory's `changes`, for an answer that depends on its entries. */
  changesOf(folder: Readonly<Folder>, pass: number): number {
    const { path, state, changes } = this.refreshFolder(folder, pass)
    if (typeof state === 'object') noting()?.add({ kind: 'stat', path, stat: state })
    return changes
  }

  /** Costs one `stat` while the directory is unchanged. */
  override namesEndingIn(path: string, suffix: string): readonly string[] {
    const stat = this.stat(path)
    if (typeof stat !== 'object') return []
    const folder = this.#folders.folder(path)
    if (folder.selected?.suffix === suffix && isSameFile(folder.selected.stat, stat)) return folder.selected.names
    const isFinal = isSettled(stat, this.timeFor(path, stat))
    const names = super.namesEndingIn(path, suffix)
    folder.selected = isFinal ? { suffix, stat, names } : undefined
    return names
  }

  /** Returns an id that all paths to the same directory share, or undefined if `path` is not a directory. */
  folderIdentity(path: string, pass: number): string | undefined {
    return this.refreshFolder(this.folder(path), pass).identity
  }

  /** Returns the digest and size of a file, or undefined if it is unreadable. Each version is read once. */
  content(given: FileEntry): FileContent | undefined {
    const entry = given as Entry
    if (entry.state === 'file' && this.#cachedContent(entry) === undefined) this.#read(entry)
    return entry.content
  }

  /** Like `content`, for a file of any size. A large one is hashed without blocking the thread. */
  async digest(given: FileEntry): Promise<FileContent | undefined> {
    const entry = given as Entry
    if (entry.stat === undefined || entry.stat.size < LARGE_DIGEST_MIN_BYTES) return this.content(entry)
    const { path, stat } = entry
    const hash = async () => ({ digest: await sha256OfFile(fromDrives(path) ?? path), bytes: stat.size })
    return this.#cachedContent(entry) ?? this.#once(entry, sha256OfFile, () => this.#readLarge(entry, hash))
  }

  /** Reads a file, returning undefined unless it still matches the cached digest. */
  bytes(given: FileEntry): Uint8Array | undefined {
    const entry = given as Entry
    if (entry.state !== 'file') return undefined
    if (this.#cachedContent(entry) === undefined) return this.#read(entry)
    const bytes = this.#files.read(entry.path, INCLUDE_FILE_MAX_BYTES)
    return bytes !== undefined && sha256(bytes) === entry.content?.digest ? bytes : undefined
  }

  /** Computes a fact once for each content. Undefined if the file is unreadable, or has changed since it was hashed. */
  fact<T>(given: FileEntry, fact: Fact<T>, argument = ''): T | undefined {
    const entry = given as Entry
    const values = this.#valuesOf(fact)
    const known = () => entry.content && values.get(entry.content.digest + argument)
    const cached = this.#cachedContent(entry) && known()
    if (cached !== undefined) return cached
    const bytes = this.bytes(entry)
    if (bytes === undefined || entry.content === undefined) return undefined
    if (known() === undefined) this.factsComputed += 1
    const value = known() ?? fact.of(asBuffer(bytes), argument)
    entry.skipsThreads &&= !entry.settled
    if (value !== undefined) values.set(entry.content.digest + argument, value)
    return value
  }

  /** If `fact` would take long, has `scanLarge` do its work and returns what to wait for. That is tried only once. */
  pendingFact<T>(given: FileEntry, fact: Fact<T>, scanLarge: ReadLarge<T>): Promise<unknown> | undefined {
    const entry = given as Entry
    if ((entry.stat?.size ?? 0) < LARGE_SCAN_MIN_BYTES || entry.skipsThreads) return undefined
    const content = this.#cachedContent(entry)
    if (content !== undefined && this.#valuesOf(fact).get(content.digest) !== undefined) return undefined
    return this.#once(entry, fact, async () => {
      const scanned = await this.#readLarge(entry, () => scanLarge(fromDrives(entry.path) ?? entry.path))
      if (scanned !== undefined) this.#valuesOf(fact).set(scanned.digest, scanned.scan)
      entry.skipsThreads = scanned === undefined || !entry.settled
      entry.tasks?.delete(fact)
    })
  }

  /**
   * What `compute` finds out about a regular file by reading parts of it. It runs once for each settled version, so
   * declare it once. Undefined if it rejects.
   */
  async computed<T>(given: FileEntry, compute: (path: string, stat: FileStat) => Promise<T>): Promise<T | undefined> {
    const entry = given as Entry
    const { path, stat } = entry
    if (stat === undefined) return undefined
    const run = () => compute(path, stat).catch(() => void entry.tasks?.delete(compute))
    return hasSettled(stat, this.timeFor(path, stat)) ? this.#once(entry, compute, run) : run()
  }

  #once<T>(entry: Entry, key: object, run: () => Promise<T>): Promise<T> {
    entry.tasks ??= new Map()
    return entry.tasks.getOrInsertComputed(key, run) as Promise<T>
  }

  #valuesOf<T>(fact: Fact<T>): FactValues<T> {
    return this.#facts.getOrInsertComputed(fact, ({ keptMax }) =>
      lruCache<string, NonNullable<unknown>>(keptMax),
    ) as FactValues<T>
  }

  /** Undefined if `read` fails, or the file changes meanwhile. A build that begins meanwhile reads it again. */
  async #readLarge<T extends FileContent>(entry: Entry, read: () => Promise<T | undefined>): Promise<T | undefined> {
    const { stat, version } = entry
    // A file that was just generated would have to be read twice.
    if (stat && !isLargeSettled(stat, this.#clock.wallTime())) await this.#clock.sleep(2 * FINE_GRANULE_MS)
    const begun = this.#clock.wallTime()
    const found = await read().catch(() => undefined)
    entry.tasks?.delete(sha256OfFile)
    const now = this.#stat(entry)
    if (!found || !stat || typeof now !== 'object' || !isSameStat(stat, now)) return undefined
    if (entry.version === version) this.#record(entry, { digest: found.digest, bytes: found.bytes }, begun)
    return found
  }

  /** A file as it was when it was last read, without disk access. */
  lastRead(path: string): Pick<SavedEntry<unknown>, 'mark' | 'digest'> | undefined {
    const { stat: mark, content } = this.#entries.get(path) ?? {}
    return mark && content ? { mark, digest: content.digest } : this.#saved.get(path)
  }

  /** Incremented by each read that changes what `saved` yields. */
  get reads(): number {
    return this.#reads
  }

  /** Yields the entries to save for the next start, most recently used first. Omits those whose `stat` proves nothing. */
  *saved<T>(fact: Fact<T>): Generator<SavedEntry<T>> {
    const values = this.#valuesOf(fact)
    for (const { path, state, stat, content, settled } of this.#entries.values()) {
      if (state !== 'file' || stat === undefined || content === undefined || !settled) continue
      if (stat.period === undefined) yield { path, mark: stat, ...content, scan: values.get(content.digest) }
    }
    for (const entry of this.#saved.values()) yield { ...entry, scan: values.get(entry.digest) }
  }

  /** Takes the entries that an earlier run saved. Each is valid while the file's `stat` is unchanged. */
  restore<T>(fact: Fact<T>, saved: ReadonlyMap<string, SavedEntry<T>>): void {
    this.#saved = new Map(saved)
    for (const { digest, scan } of saved.values()) if (scan !== undefined) this.#valuesOf(fact).set(digest, scan)
  }

  /** Adds such entries that another thread has made. */
  adopt<T>(fact: Fact<T>, saved: Iterable<SavedEntry<T>>): void {
    for (const entry of saved) {
      if (this.#entries.get(entry.path)?.content !== undefined || this.#saved.size >= INCLUDE_PATHS_MAX) continue
      this.#reads += 1
      this.#saved.set(entry.path, entry)
      if (entry.scan !== undefined) this.#valuesOf(fact).set(entry.digest, entry.scan)
    }
  }

  isRead(entry: FileEntry): boolean {
    return this.#cachedContent(entry as Entry) !== undefined
  }

  /** Returns the cached content, or the saved content if this pass's `stat` shows that the file is unchanged. */
  #cachedContent(entry: Entry): FileContent | undefined {
    if (entry.content !== undefined) return entry.content
    const saved = this.#saved.get(entry.path)
    if (saved === undefined || entry.stat === undefined) return undefined
    this.#saved.delete(entry.path)
    // Timestamps in the future prove nothing: the clock has been set back.
    if (!isSameFile(saved.mark, entry.stat) || !isSettled(entry.stat, this.#clock.wallTime())) return undefined
    entry.content = { digest: saved.digest, bytes: saved.bytes }
    entry.settled = true
    return entry.content
  }

  #read(entry: Entry): Uint8Array | undefined {
    const begun = this.#clock.wallTime()
    const bytes = this.#files.read(entry.path, INCLUDE_FILE_MAX_BYTES)
    if (bytes === undefined) change(entry, 'blocked', undefined)
    else this.#record(entry, { digest: sha256(bytes), bytes: bytes.length }, begun)
    return bytes
  }

  /** Records the outcome of a read that began at the wall time `begun`. */
  #record(entry: Entry, content: FileContent, begun: number): void {
    const before = entry.content?.digest
    entry.content = content
    if (before !== undefined && before !== content.digest) entry.version += 1
    const stat = this.#isUnchanged(entry) ? entry.stat : undefined
    entry.settled = stat !== undefined && hasSettled(stat, this.timeFor(entry.path, stat, begun))
    if (entry.settled) this.#reads += 1
  }

  /** Whether the file is unchanged since the `stat` before the read. If not, records the new `stat`. */
  #isUnchanged(entry: Entry): boolean {
    const now = this.#stat(entry)
    if (typeof now !== 'object' || entry.stat === undefined) return false
    if (isSameFile(entry.stat, now)) return true
    if (now.kind === 'file') {
      entry.stat = now
      entry.tasks = undefined
      entry.version += 1
    }
    return false
  }
}

function change(entry: Entry, state: FileState, stat: FileStat | undefined): void {
  if (entry.state === state && stat === undefined && entry.stat === undefined) return
  entry.state = state
  entry.stat = stat
  entry.content = undefined
  entry.tasks = undefined
  entry.settled = true
  entry.version += 1
}

/** A smaller file is hashed in a few milliseconds. */
const LARGE_DIGEST_MIN_BYTES = 4 * 1024 * 1024
/** A smaller file is scanned in about the time that a thread takes to start. */
export const LARGE_SCAN_MIN_BYTES = 8 * 1024 * 1024
