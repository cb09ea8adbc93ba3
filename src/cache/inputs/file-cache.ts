import { AgingMap } from '../../base/aging-map.ts'
import type { Clock } from '../../base/clock.ts'
import { type Sha256Hex, sha256 } from '../../base/digest.ts'
import { folderOf } from '../../base/file-name.ts'
import { INCLUDE_FILE_MAX_BYTES, INCLUDE_PATHS_MAX, INCLUDE_SCANS_MAX } from '../../base/limits.ts'
import { FINE_GRANULE_MS, isLargeSettled, isSettled } from '../../base/settled.ts'
import { type FileMark, type FileStat, isSameFile, type SyncFiles } from '../../base/sync-files.ts'
import { type NotedFile, noting } from '../../inputs/dependencies.ts'
import { type Folder, FolderCache } from './folder-cache.ts'

/** The digest and size of a file when it was read. */
export interface FileContent {
  readonly digest: Sha256Hex
  /** The number of bytes read, which may differ from the size that `stat` reported just before. */
  readonly bytes: number
}

/** What is at a path. `blocked` means inaccessible or neither file nor directory, and stops a compiler's search. */
export type FileState = 'file' | 'folder' | 'absent' | 'blocked'

/** The cached state of a path. Only `FileCache` modifies it, except for `mark`. */
export interface FileEntry {
  /** Absolute, as a compiler would open it. */
  readonly path: string
  /** The directory that contains the path. */
  readonly folder: Readonly<Folder>
  readonly name: string
  readonly state: FileState
  /** Set when `state` is `file`. */
  readonly stat: FileStat | undefined
  /** Incremented whenever the state or the content is found to have changed. */
  readonly version: number
  /** The directory's `changes` when it last proved the path absent. That proof holds until the directory changes again. */
  readonly listedAt: number
  /** The last traversal that visited this entry, set by that traversal. This is cheaper than a visited set. */
  mark: number
}

interface Entry<Scan> extends FileEntry, NotedFile {
  readonly folder: Folder
  state: FileState
  stat: FileStat | undefined
  version: number
  listedAt: number
  /** The last epoch in which the path was checked. */
  epoch: number
  content: FileContent | undefined
  /** Computed on demand, since files that are only embedded need no scan. */
  scan: Scan | undefined
  /** Whether any change since the content was read would show in `stat`. */
  settled: boolean
}

/** A file's digest and scan with its `stat` at the time. The file had settled, so any later change shows in `stat`. */
export interface SavedEntry<Scan> {
  readonly path: string
  readonly mark: FileMark
  readonly digest: Sha256Hex
  readonly bytes: number
  /** Undefined if the file was never scanned. */
  readonly scan: Scan | undefined
}

/** Finds a file's references to other files. */
export interface FileScanner<Scan> {
  scan(bytes: Uint8Array): Scan
  readonly scanLarge?: ScanLarge<Scan> | undefined
}

/** Reads, hashes and scans a file off the main thread. Undefined if that fails; never rejects. */
type ScanLarge<Scan> = (path: string) => Promise<(FileContent & { readonly scan: Scan }) | undefined>

export interface FileCacheComponents<Scan> {
  readonly files: SyncFiles
  readonly clock: Clock
  /** Entries saved before the last restart, by path. Each is valid while the file's `stat` is unchanged. */
  readonly saved?: ReadonlyMap<string, SavedEntry<Scan>>
}

/**
 * Caches the `stat`, digest and scan of every file that it has seen. Each entry is revalidated once per
 * epoch. The caller decides when an epoch begins, and must serve a request from an epoch that began after it arrived.
 */
export class FileCache<Scan = never> {
  readonly #files: SyncFiles
  readonly #clock: Clock
  readonly #folders: FolderCache
  readonly #entries = new AgingMap<string, Entry<Scan>>(INCLUDE_PATHS_MAX / 2)
  /** Saved entries that have not been used yet. */
  readonly #saved: Map<string, SavedEntry<Scan>>
  #reads = 0
  #changedIn = 0
  readonly #scans = new AgingMap<Sha256Hex, Scan>(INCLUDE_SCANS_MAX / 2)
  readonly #scanner: FileScanner<Scan> | undefined
  /** `failed` leaves the next scan to the main thread, so that a file that keeps changing holds nobody up. */
  readonly #largeScans = new WeakMap<Entry<Scan>, Promise<void> | 'failed'>()

  constructor({ files, clock, saved }: FileCacheComponents<Scan>, scanner?: FileScanner<Scan>) {
    this.#scanner = scanner
    this.#saved = new Map(saved)
    this.#files = files
    this.#clock = clock
    this.#folders = new FolderCache({ files, clock })
  }

  /** Returns the entry for `path`, revalidated for `epoch`. */
  lookup(path: string, epoch: number): FileEntry {
    return this.refresh(this.entry(path), epoch)
  }

  /** Returns the entry for `path` without disk access. A path keeps the same entry as long as it is in use. */
  entry(path: string): FileEntry {
    const cached = this.#entries.get(path)
    if (cached !== undefined) return cached
    const entry: Entry<Scan> = {
      path,
      folder: this.#folders.folder(folderOf(path)),
      name: path.slice(path.lastIndexOf('/') + 1),
      state: 'absent',
      stat: undefined,
      version: 0,
      listedAt: -1,
      mark: -1,
      notedBy: 0,
      epoch: -1,
      content: undefined,
      scan: undefined,
      settled: true,
    }
    this.#entries.set(path, entry)
    return entry
  }

  /** Revalidates an entry for `epoch` with at most one `stat`, and rereads the file if it had not settled. */
  refresh(given: FileEntry, epoch: number): FileEntry {
    const entry = given as Entry<Scan> // All entries are made by `entry`.
    const { version, epoch: before } = entry
    if (before < epoch) {
      entry.epoch = epoch
      if (entry.listedAt !== this.#folders.refresh(entry.folder, epoch).changes) this.#examine(entry, epoch)
      if (entry.version !== version && before >= 0) this.#changedIn = Math.max(this.#changedIn, epoch)
    }
    noting()?.addFile(entry)
    return entry
  }

  /** The last epoch in which a known path was found to have changed. */
  get changedIn(): number {
    return Math.max(this.#changedIn, this.#folders.turnedIn)
  }

  #examine(entry: Entry<Scan>, epoch: number): void {
    if (entry.state !== 'file' && this.#folders.lacks(entry.folder, entry.name, epoch)) {
      entry.listedAt = entry.folder.changes
      change(entry, 'absent', undefined)
      return
    }
    const stat = this.#files.stat(entry.path)
    if (typeof stat !== 'object') change(entry, stat ?? 'absent', undefined)
    else if (stat.kind !== 'file') change(entry, stat.kind === 'folder' ? 'folder' : 'blocked', undefined)
    else if (entry.stat === undefined || !isSameFile(entry.stat, stat)) change(entry, 'file', stat)
    else if (!entry.settled && entry.content !== undefined)
      this.#read(entry, entry.scan === undefined ? 'digest' : 'scan')
  }

  /** Returns the directory at `path` without disk access. A path keeps the same object as long as it is in use. */
  folder(path: string): Readonly<Folder> {
    return this.#folders.folder(path)
  }

  /** Whether a directory that was revalidated in `epoch` or later had none of these entries. False if that is not known. */
  lacked(path: string, names: readonly string[], epoch: number): boolean {
    const folder = this.#folders.folder(path)
    return folder.epoch >= epoch && this.#folders.lacksAll(folder, names, epoch)
  }

  /** Revalidates a directory for `epoch` with at most one `stat`. */
  refreshFolder(folder: Readonly<Folder>, epoch: number): Readonly<Folder> {
    if (folder.epoch < epoch) this.#folders.refresh(folder as Folder, epoch) // All are made by `folder`.
    noting()?.addFolder(folder)
    return folder
  }

  /** Returns an id that all paths to the same directory share, or undefined if `path` is not a directory. */
  folderIdentity(path: string, epoch: number): string | undefined {
    return this.refreshFolder(this.folder(path), epoch).identity
  }

  /** Returns the digest and size of a file, or undefined if it is unreadable. Each version is read once. */
  content(given: FileEntry): FileContent | undefined {
    const entry = given as Entry<Scan>
    if (entry.state === 'file' && this.#cachedContent(entry) === undefined) this.#read(entry, 'digest')
    return entry.content
  }

  /** Returns a file's references to other files, or undefined if it is unreadable. */
  scan(given: FileEntry): Scan | undefined {
    const entry = given as Entry<Scan>
    if (entry.scan !== undefined || entry.state !== 'file') return entry.scan
    const content = this.#cachedContent(entry)
    if (content !== undefined) entry.scan ??= this.#scans.get(content.digest)
    if (entry.scan === undefined) this.#read(entry, 'scan')
    return entry.scan
  }

  /** If `scan` would take long, does its work in another thread and returns what to wait for. */
  pendingScan(given: FileEntry): Promise<void> | undefined {
    const entry = given as Entry<Scan>
    const { stat } = entry
    if (entry.scan !== undefined || stat === undefined || stat.size < LARGE_SCAN_MIN_BYTES) return undefined
    const content = this.#cachedContent(entry)
    const scanLarge = this.#scanner?.scanLarge
    if (scanLarge === undefined || (content && this.#scans.get(content.digest))) return undefined
    const pending = this.#largeScans.get(entry) ?? this.#readLarge(entry, stat, scanLarge)
    if (pending === 'failed') return undefined
    this.#largeScans.set(entry, pending)
    return pending
  }

  async #readLarge(entry: Entry<Scan>, stat: FileStat, scanLarge: ScanLarge<Scan>): Promise<void> {
    // A source that was just generated would have to be read twice.
    if (!isLargeSettled(stat, this.#clock.wallTime())) await this.#clock.sleep(2 * FINE_GRANULE_MS)
    const begun = this.#clock.wallTime()
    const scanned = await scanLarge(entry.path)
    const now = this.#files.stat(entry.path)
    if (scanned === undefined || entry.stat !== stat || typeof now !== 'object' || !isSameFile(stat, now)) {
      this.#largeScans.set(entry, 'failed')
      return
    }
    const { digest, bytes, scan } = scanned
    this.#scans.set(digest, scan)
    this.#record(entry, { digest, bytes }, scan, begun)
  }

  /** Reads a file, returning undefined unless it still matches the cached digest. */
  bytes(entry: FileEntry): Uint8Array | undefined {
    const bytes = this.#files.read(entry.path, INCLUDE_FILE_MAX_BYTES)
    return bytes !== undefined && sha256(bytes) === this.content(entry)?.digest ? bytes : undefined
  }

  /** Incremented by each read that changes what `saved` yields. */
  get reads(): number {
    return this.#reads
  }

  /** Yields the entries to save for the next start, most recently used first. Omits those whose `stat` proves nothing. */
  *saved(): Generator<SavedEntry<Scan>> {
    for (const { path, state, stat, content, scan, settled } of this.#entries.values()) {
      if (state !== 'file' || stat === undefined || content === undefined || !settled) continue
      if (stat.period !== undefined) continue
      const { digest, bytes } = content
      yield { path, mark: stat, digest, bytes, scan: scan ?? this.#scans.get(digest) }
    }
    yield* this.#saved.values()
  }

  /** Returns the cached content, or the saved content if this epoch's `stat` shows that the file is unchanged. */
  #cachedContent(entry: Entry<Scan>): FileContent | undefined {
    if (entry.content !== undefined) return entry.content
    const saved = this.#saved.get(entry.path)
    if (saved === undefined || entry.stat === undefined) return undefined
    this.#saved.delete(entry.path)
    // Timestamps in the future prove nothing: the clock has been set back.
    if (!isSameFile(saved.mark, entry.stat) || !isSettled(entry.stat, this.#clock.wallTime())) return undefined
    entry.content = { digest: saved.digest, bytes: saved.bytes }
    entry.scan = saved.scan
    entry.settled = true
    if (saved.scan !== undefined) this.#scans.set(saved.digest, saved.scan)
    return entry.content
  }

  #read(entry: Entry<Scan>, aim: 'digest' | 'scan'): void {
    const begun = this.#clock.wallTime()
    const bytes = this.#files.read(entry.path, INCLUDE_FILE_MAX_BYTES)
    if (bytes === undefined) {
      change(entry, 'blocked', undefined)
      return
    }
    const digest = sha256(bytes)
    this.#record(
      entry,
      { digest, bytes: bytes.length },
      aim === 'scan' ? this.#scanOf(digest, bytes) : undefined,
      begun,
    )
  }

  /** Records the outcome of a read that began at the wall time `begun`. */
  #record(entry: Entry<Scan>, content: FileContent, scan: Scan | undefined, begun: number): void {
    const before = entry.content?.digest
    entry.content = content
    entry.scan = scan
    if (scan !== undefined) this.#largeScans.delete(entry)
    if (before !== undefined && before !== content.digest) entry.version += 1
    const stat = this.#isUnchanged(entry) ? entry.stat : undefined
    entry.settled = stat !== undefined && (isSettled(stat, begun) || isLargeSettled(stat, begun))
    if (entry.settled) this.#reads += 1
  }

  /** Whether the file is unchanged since the `stat` before the read. If not, records the new `stat`. */
  #isUnchanged(entry: Entry<Scan>): boolean {
    const now = this.#files.stat(entry.path)
    if (typeof now !== 'object' || entry.stat === undefined) return false
    if (isSameFile(entry.stat, now)) return true
    if (now.kind === 'file') {
      entry.stat = now
      entry.version += 1
    }
    return false
  }

  #scanOf(digest: Sha256Hex, bytes: Uint8Array): Scan | undefined {
    const cached = this.#scans.get(digest)
    if (cached !== undefined) return cached
    const scan = this.#scanner?.scan(bytes)
    if (scan !== undefined) this.#scans.set(digest, scan)
    return scan
  }
}

function change<Scan>(entry: Entry<Scan>, state: FileState, stat: FileStat | undefined): void {
  if (entry.state === state && stat === undefined && entry.stat === undefined) return
  entry.state = state
  entry.stat = stat
  entry.content = undefined
  entry.scan = undefined
  entry.settled = true
  entry.version += 1
}

/** A smaller file is scanned in about the time that a thread takes to start. */
export const LARGE_SCAN_MIN_BYTES = 8 * 1024 * 1024
