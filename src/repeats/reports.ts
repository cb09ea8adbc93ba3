import { closeSync, fstatSync, openSync, readSync, renameSync, rmSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../base/files/if-there.ts'
import { RECORD_MAX_BYTES, REPORTS_NAME } from '../base/launcher/record-constants.ts'

// Launchers append their reports to a file, so that they never wait for the node, and a node that is killed loses none. The
// first line is the offset up to which the node has read. A report has two lines, with tabs between the fields:
//
//   before the outputs appear   start in µs, process ID, record name, checksum, build, summary
//                               or, for a part: ... pack name, part ID, build, and what part-summary.ts reads
//   afterwards                  start in µs, process ID, duration in µs or -1 if they could not be written

const OFFSET_DIGITS = 15
/** Each chunk is one batch for the listener. */
const CHUNK_BYTES = 1024 * 1024
/** Replacing the file costs as much as reading a few reports. */
const REPLACE_FROM_BYTES = 256 * 1024
const NEWLINE = 10

interface ReportFile {
  readonly fd: number
  offset: number
}

/** Reads the reports of launchers that have repeated hits. */
export class Reports {
  readonly #path: string
  readonly #chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES)
  #current: ReportFile | undefined
  /** A launcher may have opened it just before it was replaced. */
  #previous: ReportFile | undefined
  #listener: ((lines: readonly string[]) => void) | undefined
  #isReading = false
  #hasRead = false

  constructor({ stateDirectory }: { readonly stateDirectory: string }) {
    this.#path = join(stateDirectory, REPORTS_NAME)
  }

  /** Passes on what an earlier node has left unread, and from then on what `catchUp` finds. */
  start(listener: (lines: readonly string[]) => void): void {
    this.#listener = listener
    const fd = ifThere(() => openSync(this.#path, 'r+'))
    if (fd !== undefined) {
      const length = ifThere(() => readSync(fd, this.#chunk, 0, OFFSET_DIGITS, 0))
      const offset = Number(this.#chunk.toString('latin1', 0, length))
      this.#current = { fd, offset: Number.isSafeInteger(offset) && offset > 0 ? offset : 0 }
    }
    this.#replace()
    this.#hasRead = false
  }

  /** Whether a launcher has reported a hit since the start. */
  hasAny(): boolean {
    this.catchUp()
    return this.#hasRead
  }

  /** The size of the reports in the current file that have not been read. */
  get unreadBytes(): number {
    const current = this.#current
    return current === undefined ? 0 : fstatSync(current.fd).size - current.offset
  }

  /** Handles all reports so far. Call this before anything that depends on which calls have ended. */
  catchUp(): void {
    if (this.#isReading) return
    this.#isReading = true
    try {
      for (const file of [this.#previous, this.#current]) if (file !== undefined) this.#read(file)
    } finally {
      this.#isReading = false
    }
  }

  /** Begins a new file if the current one is large or was removed. Call this at most once a second. */
  tidy(): void {
    this.catchUp()
    if (this.#previous !== undefined) closeSync(this.#previous.fd)
    this.#previous = undefined
    const current = this.#current
    if (current === undefined || current.offset >= REPLACE_FROM_BYTES || fstatSync(current.fd).nlink === 0)
      this.#replace()
  }

  /** The file stays, for launchers that have not noticed yet. */
  stop(): void {
    this.catchUp()
    for (const file of [this.#previous, this.#current]) if (file !== undefined) closeSync(file.fd)
    this.#previous = this.#current = undefined
  }

  /** On a full disk, the old file stays in use. */
  #replace(): void {
    this.catchUp()
    const temporary = `${this.#path}.new`
    const fd = ifThere(() => openSync(temporary, 'w+', 0o600))
    if (fd === undefined) return
    const file = { fd, offset: OFFSET_DIGITS + 1 }
    try {
      if (!saveOffset(file)) throw new Error('the disk is full')
      renameSync(temporary, this.#path)
      this.#previous = this.#current
      this.#current = file
    } catch {
      closeSync(fd)
      ifThere(() => rmSync(temporary))
    }
  }

  #read(file: ReportFile): void {
    const { offset: before } = file
    for (let chunk = this.#chunk; ;) {
      const length = ifThere(() => readSync(file.fd, chunk, 0, chunk.length, file.offset)) ?? 0
      const end = length === 0 ? 0 : chunk.lastIndexOf(NEWLINE, length - 1) + 1
      if (end > 0) {
        file.offset += end
        this.#hasRead = true
        this.#listener?.(chunk.toString('utf8', 0, end).split('\n'))
      }
      if (length < chunk.length) break
      if (end > 0) continue
      if (chunk.length <= RECORD_MAX_BYTES) chunk = Buffer.allocUnsafeSlow(2 * chunk.length)
      else file.offset += length // No report is this long.
    }
    if (file.offset !== before) saveOffset(file)
  }
}

function saveOffset({ fd, offset }: ReportFile): boolean {
  return ifThere(() => writeSync(fd, `${String(offset).padStart(OFFSET_DIGITS, '0')}\n`, 0)) === OFFSET_DIGITS + 1
}
