import { dirname, join, relative, resolve, sep } from 'node:path'
import type { TreeFile } from '../../action/input-tree.ts'
import { memoize } from '../../base/collections/memoize.ts'
import type { FileStat } from '../../base/files/sync-files.ts'
import { BUILD_FILE_BYTES_MAX, PREDICTIONS_MAX } from '../../base/limits/speculation-limits.ts'
import { resolvedPath } from '../../execution/privacy/call-inputs.ts'
import { withAncestors } from '../../execution/privacy/marker.ts'
import { isFromPackageManager } from '../../toolchain/package-managers.ts'
import type { ListingsComponents, SeenCall } from './listings.ts'

type Compile = Pick<SeenCall, 'cwd' | 'source'>

/** What setuptools and its like, cargo, CRAN and gnulib add to a package as they pack it. */
const PACKAGE_FILES = ['PKG-INFO', 'Cargo.toml.orig', 'MD5', '.tarball-version']
const ARCHIVE_EXTENSIONS = ['.tar.gz', '.tgz', '.tar.xz', '.tar.bz2', '.tar.zst', '.tar', '.zip']
/** Where `make install`, Xcode and pip put headers. */
const LIBRARY = /^\/usr\/local\/(?:include|lib)|\.(?:sdk|xctoolchain)\/|\/CommandLineTools\/|[\\/]site-packages[\\/]/
/** The files of one package are unpacked within this time. */
const UNPACKING_MS = 5_000

/** Tells the files of a project from those that merely lie in its directories. A guess at a neighbour may send only the former. */
export class KnownFiles {
  readonly #components: ListingsComponents
  /** The inputs of the build's own compiles. */
  readonly #read = new Set<string>()
  /** By the root of the work tree. */
  readonly #tracked = new Map<string, ReadonlySet<string>>()
  readonly #exists = memoize((path: string) => this.#stat(path) !== undefined, PREDICTIONS_MAX)

  constructor(components: ListingsComponents) {
    this.#components = components
  }

  noteRead(files: readonly TreeFile[]): void {
    for (const file of files) this.#read.add(resolvedPath(file))
  }

  /** `like` is a compile of the build, whose source shows when their package was unpacked. */
  hasSource(name: string, like: Compile): boolean {
    const path = resolve(this.#components.buildFiles.realPath(name))
    if (this.#read.has(path) || this.#components.earlierBuilds?.reads(path)) return true
    const around = [...withAncestors([dirname(path)])]
    return this.#isTracked(path, around) || this.#wasUnpacked(path, resolve(like.cwd, like.source), around)
  }

  /** Its other inputs may also be installed headers. */
  hasInputs(files: readonly TreeFile[], like: Compile): boolean {
    const isLibrary = (path: string) => LIBRARY.test(path) || isFromPackageManager(path, this.#exists)
    return files
      .map(resolvedPath)
      .every((path) => this.#read.has(path) || isLibrary(path) || this.hasSource(path, like))
  }

  #isTracked(path: string, around: readonly string[]): boolean {
    const root = around.find((directory) => this.#exists(join(directory, '.git')))
    if (root === undefined) return false
    const tracked = this.#tracked.getOrInsertComputed(root, () => {
      // In a submodule or a further work tree, `.git` is a file that names the real directory.
      const [, directory = '.git'] = /^gitdir: (.*)/.exec(this.#bytes(join(root, '.git')).toString()) ?? []
      return trackedPaths(this.#bytes(resolve(root, directory, 'index')))
    })
    return tracked.has(relative(root, path).replaceAll(sep, '/'))
  }

  /** Whether it appeared together with a source of the build, and was last written before their package was made. */
  #wasUnpacked(path: string, compiled: string, around: readonly string[]): boolean {
    const [file, other] = [this.#stat(path), this.#stat(compiled)]
    if (file === undefined || other === undefined || Math.abs(file.ctimeMs - other.ctimeMs) > UNPACKING_MS) return false
    const isNewer = (packed: string) => (this.#stat(packed)?.mtimeMs ?? Number.NEGATIVE_INFINITY) >= file.mtimeMs
    // An archive that is newer than the unpacked file was made from it, as a backup is.
    const isOrigin = (archive: string) => isNewer(archive) && (this.#stat(archive)?.ctimeMs ?? 0) <= file.ctimeMs
    const isUnpackedWith = (packed: string) =>
      this.#exists(packed) && Math.abs((this.#stat(packed)?.ctimeMs ?? 0) - file.ctimeMs) <= UNPACKING_MS
    return around.some((root, at) => {
      const archives = ARCHIVE_EXTENSIONS.map((extension) => root + extension)
      if (archives.filter(this.#exists).some(isOrigin)) return true
      const packed = PACKAGE_FILES.map((name) => join(root, name)).filter(isUnpackedWith)
      // uv and cargo do not keep the times, but unpack into their caches, where nobody puts other files.
      const isInCache = () => around.slice(at).some((directory) => this.#exists(join(directory, 'CACHEDIR.TAG')))
      return packed.some(isNewer) || (packed.length > 0 && isInCache())
    })
  }

  #stat(path: string): FileStat | undefined {
    const found = this.#components.buildFiles.stat(path)
    return typeof found === 'object' ? found : undefined
  }

  /** Empty unless it is a regular file that can be read. */
  #bytes(path: string): Buffer {
    const { kind, size = 0 } = this.#stat(path) ?? {}
    const isReadable = kind === 'file' && size <= BUILD_FILE_BYTES_MAX
    return Buffer.from((isReadable && this.#components.buildFiles.read(path, size)) || [])
  }
}

const HEADER_BYTES = 12
/** The times, inode, mode, owner and size that precede an entry's object name. */
const STAT_BYTES = 40
const FLAGS = { assumeValid: 0x8000, extended: 0x4000, length: 0x0fff } as const

/**
 * The paths in git's index, or none if it is not understood. It leaves out those that are marked `assume-unchanged`,
 * `skip-worktree` or `intent-to-add`, whose contents are not meant to be committed. Spec: gitformat-index(5)
 */
export function trackedPaths(index: Buffer): ReadonlySet<string> {
  // Only the repository's configuration tells whether it uses SHA-1 or SHA-256.
  return entries(index, 20) ?? entries(index, 32) ?? new Set()
}

function entries(index: Buffer, hashBytes: number): ReadonlySet<string> | undefined {
  if (index.length < HEADER_BYTES || index.toString('latin1', 0, 4) !== 'DIRC') return undefined
  const version = index.readUInt32BE(4)
  const paths = new Set<string>()
  let [at, path] = [HEADER_BYTES, '']
  for (let left = index.readUInt32BE(8); left > 0; left -= 1) {
    const start = at
    at += STAT_BYTES + hashBytes + 2
    if (version > 4 || at > index.length) return undefined
    const flags = index.readUInt16BE(at - 2)
    if (flags & FLAGS.extended) at += 2
    // Version 4 says how much of the previous path to remove.
    let removed = version === 4 ? -1 : path.length
    for (let byte = version === 4 ? 0x80 : 0; byte & 0x80; removed = 0x80 * (removed + 1) + (byte & 0x7f))
      byte = index[at++] ?? 0
    const end = index.indexOf(0, at)
    path = path.slice(0, path.length - removed) + index.toString('latin1', at, end)
    if (end < 0 || Math.min(path.length, FLAGS.length) !== (flags & FLAGS.length)) return undefined
    if (!(flags & (FLAGS.assumeValid | FLAGS.extended))) paths.add(Buffer.from(path, 'latin1').toString())
    at = version === 4 ? end + 1 : start + ((end - start + 8) & ~7)
  }
  return paths
}
