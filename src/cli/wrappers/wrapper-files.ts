import {
  appendFileSync,
  chmodSync,
  constants,
  copyFileSync,
  existsSync,
  linkSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { crc32 } from 'node:zlib'
import type { Clock } from '../../base/clock.ts'
import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import { wrapperRecord } from '../../base/launcher/wrapper-record.ts'
import type { Random } from '../../base/random.ts'
import { stampFile } from '../../toolchain/toolchain-files.ts'
import { isCompilerName, isWrappedName } from './compiler-commands.ts'
import { isProgram } from './programs-in-path.ts'

export interface WrapperComponents {
  readonly clock: Clock
  readonly random: Random
}

export interface WrapperFilesInit {
  /** The directory that holds one subdirectory per wrapper program. */
  readonly root: string
  /** The native launcher. */
  readonly launcher: string
}

/** The compiler that a wrapper program represents. */
export interface WrappedCompiler {
  /** The compilers of one name, in PATH order; tools such as ccache run the next one. */
  readonly compilers: readonly string[]
  /** The paths recorded in the wrapper: every name of the compiler that shares this program. */
  readonly names: readonly string[]
}

/**
 * Creates wrapper programs: one copy of the native launcher per compiler. ccache and sccache identify a compiler by the
 * time, size or content of the file that they call. So each copy gets its compiler's modification time, and has the
 * compiler's digest appended, plus padding that makes sizes differ. Machines with equal compilers get equal copies, so
 * shared caches keep working. The wrapped compiler's paths are recorded at the very end.
 *
 * Each copy lives in a `launcher-…` directory named after the metadata of compiler and launcher, so upgrading either
 * creates a new one. Wrappers are hard links to the copy, which a configure script cannot resolve to another path and
 * which outlive the copy's directory.
 */
export class WrapperFiles {
  readonly #components: WrapperComponents
  readonly #root: string
  readonly #launcher: string
  /** Caches the program for each wrapped compiler during one build; many wrappers share few programs. */
  readonly #files = new Map<string, string>()

  constructor(components: WrapperComponents, { root, launcher }: WrapperFilesInit) {
    this.#components = components
    this.#root = root
    this.#launcher = launcher
  }

  /** Installs the wrapper at `file` unless it is up to date. False if the file system does not allow execution. */
  place(file: string, wrappedCompiler: WrappedCompiler): boolean {
    const key = JSON.stringify(wrappedCompiler)
    const program = this.#files.getOrInsertComputed(key, () => this.#find(wrappedCompiler))
    if (!isProgram(program)) return false
    if (isSame(program, file)) return true
    const temporary = join(dirname(file), `.${this.#components.random.hex(6)}`)
    try {
      linkSync(program, temporary)
    } catch {
      copyWithTime(program, temporary) // Not every file system has hard links.
    }
    putInPlace(temporary, file)
    return true
  }

  /** Removes programs unused for a day; wrappers survive as hard links. Call this after placing all wrappers. */
  sweep(root = this.#root): void {
    const oldest = this.#components.clock.wallTime() - UNUSED_MAX_MS
    for (const name of readdirSync(root)) {
      const folder = join(root, name)
      if (!SWEPT.test(name) || (ifThere(() => statSync(folder).mtimeMs) ?? oldest) >= oldest) continue
      rmSync(folder, { recursive: true, force: true })
    }
  }

  #find(wrappedCompiler: WrappedCompiler): string {
    const { compilers, names } = wrappedCompiler
    const stamp = sha256(`${stampOf([this.#launcher, ...compilers])} ${names.join('\0')}`)
    const folder = join(this.#root, `${PREFIX}${stamp.slice(0, STAMP_DIGITS)}`)
    const file = join(folder, NAME)
    if (!existsSync(file)) this.#make(file, wrappedCompiler)
    markAsUsed(this.#components.clock, folder)
    return file
  }

  #make(file: string, { compilers, names }: WrappedCompiler): void {
    makeFolder(dirname(file), 0o700)
    const temporary = `${file}.${this.#components.random.hex(6)}`
    copyFileSync(this.#launcher, temporary, constants.COPYFILE_FICLONE)
    chmodSync(temporary, 0o700)
    const identity = sha256(compilers.map(contentOf).join('\n'))
    appendFileSync(temporary, identity)
    truncateSync(temporary, statSync(temporary).size + Number.parseInt(identity.slice(0, SIZE_DIGITS), 16))
    appendFileSync(temporary, wrapperRecord(names))
    setTime(temporary, compilers)
    renameSync(temporary, file)
  }
}

/** Keeps a directory from being removed as unused. */
export function markAsUsed(clock: Clock, folder: string): void {
  const now = clock.wallTime() / 1000
  utimesSync(folder, now, now)
}

/** Replaces a file atomically with the one that `make` creates under a temporary name. */
export function replaceWith(random: Random, file: string, make: (temporary: string) => void): void {
  const temporary = join(dirname(file), `.${random.hex(6)}`)
  make(temporary)
  renameSync(temporary, file)
}

/** Windows cannot overwrite a running program, but it can be renamed and deleted after it has exited. */
export function putInPlace(program: string, file: string): void {
  try {
    renameSync(program, file)
  } catch (error) {
    if (process.platform !== 'win32') throw error
    const folder = dirname(file)
    renameSync(file, `${program}${RUNNING}`)
    renameSync(program, file)
    const left = readdirSync(folder).filter((name) => name.endsWith(RUNNING))
    for (const name of left) ifThere(() => rmSync(join(folder, name)))
  }
}

const RUNNING = '.running'

/** Compares by inode where the file system has hard links, otherwise by content. */
function isSame(program: string, file: string): boolean {
  const [one, other] = [program, file].map((path) => statSync(path, { bigint: true, throwIfNoEntry: false }))
  if (one === undefined || other === undefined) return false
  if (one.dev === other.dev && one.ino === other.ino) return true
  const hasLinks = one.nlink > 1 || other.nlink > 1
  return !hasLinks && one.size === other.size && readFileSync(program).equals(readFileSync(file))
}

export function copyWithTime(from: string, to: string): void {
  copyFileSync(from, to, constants.COPYFILE_FICLONE)
  const { atime, mtime } = statSync(from)
  utimesSync(to, atime, mtime)
}

/** A digest of the files' metadata; their content is not read. */
export function stampOf(files: readonly string[]): Sha256Hex {
  return sha256(files.map((file) => JSON.stringify({ ...ifThere(() => stampFile(file)), path: '' })).join('\n'))
}

/**
 * Gives a wrapper the modification time of the first entry that resolves to a real compiler. Earlier entries, such as
 * ccache, are the tools that check this time.
 */
function setTime(file: string, compilers: readonly string[]): void {
  const compiler = compilers.find((each) => isWrappedName(ifThere(() => realpathSync(each)) ?? '')) ?? compilers[0]
  const time = compiler === undefined ? undefined : ifThere(() => statSync(compiler).mtimeMs / 1000)
  if (time !== undefined) utimesSync(file, time, time)
}

/** A new machine's first build waits for this. So only compilers get a digest, and programs that no cache knows are not read. */
function contentOf(file: string): string {
  const bytes = isWrappedName(file) ? ifThere(() => readFileSync(file)) : undefined
  if (bytes === undefined) return stampOf([file]) // A compiler too may be executable but not readable.
  return isCompilerName(file) ? sha256(bytes) : `${bytes.length} ${crc32(bytes)}`
}

const PREFIX = 'launcher-'
const NAME = 'launcher'
/** Directories of wrapper programs, of the libraries from preload.ts, and of the copies from data-files.ts. */
const SWEPT = /^(?:launcher|preload|copy)-/
const STAMP_DIGITS = 16
/** Hex digits of the digest that set the padding: a million sizes. The padding is sparse on most file systems. */
const SIZE_DIGITS = 5
/** Long enough that a program is not removed while a build is still linking wrappers to it. */
const UNUSED_MAX_MS = 86_400_000
