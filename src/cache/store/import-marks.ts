import type { Clock } from '../../base/clock.ts'
import { sha256 } from '../../base/data/digest.ts'
import type { Disk } from './disk.ts'

/** No CI job runs for longer. */
const KEPT_MS = 7 * 86_400_000
/** The mark of the last import that failed. */
const FAILED = 'failed'
/** The index of the last archive that was imported. Another format would get another name. */
const INDEX = 'index-1'
/** Enough for 300,000 results. */
const INDEX_MAX_BYTES = 32 * 1024 * 1024

/**
 * When archives were imported, as the modification times of empty files. Jobs that share a cache are told apart by
 * their paths: the archive and the working directory.
 */
export class ImportMarks {
  /** When the last job began, with or without an archive. */
  lastBegun = Number.NEGATIVE_INFINITY
  /** The time of the last import by any job. */
  last = Number.NEGATIVE_INFINITY
  readonly #disk: Disk
  readonly #clock: Clock
  readonly #lastMark: string
  readonly #folder: string

  constructor({ disk, clock }: { readonly disk: Disk; readonly clock: Clock }, cacheFolder: string) {
    this.#disk = disk
    this.#clock = clock
    this.#lastMark = `${cacheFolder}/imported`
    this.#folder = `${cacheFolder}/imports`
  }

  load(): void {
    this.last = this.#timeOf(this.#lastMark) ?? this.last
    this.lastBegun = Math.max(this.last, this.#timeOf(`${this.#folder}/${FAILED}`) ?? this.last)
  }

  /** Records that a job's import has just ended. Never rejects. */
  async note(paths: readonly string[]): Promise<void> {
    this.last = this.#clock.wallTime() + 1 // Modification times are rounded.
    this.lastBegun = this.last
    await this.#write([this.#lastMark, ...this.#marksOf(paths)], this.last)
  }

  /** Records the start of a job that had no archive to import, unless its paths are known. Never rejects. */
  async noteFailed(paths: readonly string[]): Promise<void> {
    const unknown = this.#marksOf(paths).filter((mark) => this.#timeOf(mark) === undefined)
    this.lastBegun = this.#clock.wallTime()
    await this.#write([...unknown, `${this.#folder}/${FAILED}`], this.lastBegun)
  }

  /** Replaces the index of the imported archive. Never rejects: without it, an export only takes longer. */
  async saveIndex(bytes: Uint8Array): Promise<void> {
    const file = `${this.#folder}/${INDEX}`
    await this.#disk.remove(file).catch(() => undefined)
    if (bytes.length <= INDEX_MAX_BYTES) await this.#disk.write(file, bytes).catch(() => undefined)
  }

  /** It may be incomplete or outdated. */
  readIndex(): Promise<Uint8Array | undefined> {
    return this.#disk.read(`${this.#folder}/${INDEX}`, INDEX_MAX_BYTES)
  }

  async #write(marks: readonly string[], now: number): Promise<void> {
    await this.#disk.makeFolder(this.#folder).catch(() => undefined) // Then only the last import is known.
    for (const name of await this.#disk.list(this.#folder)) {
      const mark = `${this.#folder}/${name}`
      if (now - (this.#timeOf(mark) ?? 0) > KEPT_MS) await this.#disk.remove(mark).catch(() => undefined)
    }
    for (const mark of marks) {
      await this.#disk.write(mark, new Uint8Array()).catch(() => undefined) // It exists already.
      await this.#disk.setMtime(mark, now).catch(() => undefined) // A later export then includes more.
    }
  }

  /** When the job with these paths imported. Another job may share one of them, so the earliest counts. */
  of(paths: readonly string[]): number {
    const own = this.#marksOf(paths).flatMap((mark) => this.#timeOf(mark) ?? [])
    return own.length > 0 ? Math.min(...own) : this.last
  }

  #marksOf(paths: readonly string[]): readonly string[] {
    return paths.map((path) => `${this.#folder}/${sha256(path)}`)
  }

  #timeOf(mark: string): number | undefined {
    const stat = this.#disk.stat(mark)
    return stat && Math.round(stat.mtimeMs)
  }
}
