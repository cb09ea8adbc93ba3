import { type Dirent, existsSync, readdirSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { type LruCache, lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert, memoize } from '../../base/collections/memoize.ts'
import { statStamp } from '../../base/files/file-stamp.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { allExpansions, type BuildFileWords, buildFileWords } from './build-file-words.ts'
import { fileStat, textAtStart } from './file-parts.ts'
import { MARKER_NAMES, resemblesMarker, systemMarkerFiles, withAncestors } from './marker.ts'
import { isSourceName } from './source-records.ts'

/** What a build tool reads in a directory without being told to. */
const DEFAULT_FILES = ['GNUmakefile', 'makefile', 'Makefile', 'build.ninja', 'CMakeLists.txt', 'meson.build']
/** These are read wherever they are named. */
const BUILD_FILE = /^(?:GNUm|[Mm])akefile\d*$|^CMakeLists\.txt$|\.(?:mk|make?|ninja|cmake|build|sh)$/
/** These are large, and list only what compilers have read. */
const DEPENDENCY_FILE = /\.(?:d|Pl?o)$|depend\.make$/
/** The variables of make that name files or directories. */
const OF_MAKE = ['VPATH', 'MAKEFILES', 'MAKEFLAGS']
/** About twice the `build.ninja` of LLVM with clang. */
const FILE_MAX_BYTES = 64 * 1024 ** 2

/** Several times as many as the makefiles of a large project have. */
const WILDCARDS_MAX = 4_096

const wildcardTest = memoize((pattern: string) => {
  const expression = new RegExp(`^${pattern.replace(/[^\w*]/g, '\\$&').replace(/\*+/g, '.*')}$`)
  return (name: string) => expression.test(name)
}, WILDCARDS_MAX)

/** The words of files by path and stamp, so that they are kept while a file is unchanged. */
export function buildFileCache(): LruCache<string, { readonly words: BuildFileWords; readonly bytes: number }> {
  return lruCache(FILE_MAX_BYTES, ({ bytes }) => bytes)
}

type BuildFileCache = ReturnType<typeof buildFileCache>

/** One run of a build tool, as far as it is known. */
interface Scope {
  readonly cwd: string
  readonly env: Pick<ReadonlyMap<string, string>, 'get'>
  readonly variables: Map<string, readonly string[]>
}

type Match = readonly [directory: string, names: readonly string[]]

/**
 * Looks for a marked directory among all that a build's commands and build files name. It goes on to the build files that
 * those name, and to those of each named directory. Nothing is looked at twice.
 */
export class BuildFileSearch {
  /** The first marked directory. The search ends there. */
  marked: string | undefined
  readonly #cache: BuildFileCache
  readonly #seen = new Set<string>()
  readonly #unmarked = new Set<string>()
  readonly #listings = new Map<string, ReadonlyMap<string, Dirent>>()
  readonly #realPaths = new Map<string, string>()
  readonly #existing = new Map<string, boolean>()
  readonly #matched = new Map<string, readonly Match[]>()
  readonly #matchedDirectories = new Map<string, readonly string[]>()
  readonly #directories: string[] = []

  constructor(cache: BuildFileCache) {
    this.#cache = cache
  }

  /** How much it has looked at. */
  get size(): number {
    return this.#seen.size
  }

  /** Any word of a command may be a script or a makefile. */
  addCommand(words: readonly string[], cwd: string, env: Scope['env']): void {
    const all = [...words, ...OF_MAKE.flatMap((name) => env.get(name) ?? [])]
    if (!this.#isNew([cwd, ...all].join('\0'))) return
    const scope = { cwd: systemMarkerFiles.realPath(cwd), env, variables: new Map() }
    // A word may be a path with blanks, or a script for the shell.
    const found = buildFileWords([all.join(' '), ...all, ...all.map((word) => `"${word}"`)].join('\n'))
    const files = [...found.names].flatMap(([directory, names]) => names.map((name) => directory + name))
    this.#addWords({ ...found, included: files.filter((name) => !isSourceName(name)) }, scope, scope.cwd)
    this.#addDefaultFiles(scope, DEFAULT_FILES)
    this.#finish(env)
  }

  /** The build may have written a directory's build files since the last time. */
  addDirectory(cwd: string, env: Scope['env']): void {
    this.#addDefaultFiles({ cwd: systemMarkerFiles.realPath(cwd), env, variables: new Map() }, DEFAULT_FILES)
    this.#finish(env)
  }

  #finish(env: Scope['env']): void {
    for (const cwd of this.#directories) {
      const present = DEFAULT_FILES.filter((name) => this.#list(cwd).has(name))
      this.#addDefaultFiles({ cwd, env, variables: new Map() }, present)
    }
    this.#directories.length = 0
    for (const known of [this.#realPaths, this.#listings, this.#existing, this.#matched, this.#matchedDirectories])
      known.clear()
  }

  #addDefaultFiles(scope: Scope, names: readonly string[]): void {
    for (const name of names) this.#addFile(join(scope.cwd, name), scope)
  }

  #addFile(path: string, scope: Scope): void {
    const stat = this.marked !== undefined || DEPENDENCY_FILE.test(path) ? undefined : fileStat(path)
    if (stat === undefined || !this.#isNew(`${scope.cwd}\0${path}\0${statStamp(stat)}`)) return
    this.#check(dirname(this.#realPath(path)))
    const read = () => ({ words: buildFileWords(textAtStart(path, FILE_MAX_BYTES)), bytes: stat.size })
    this.#addWords(getOrInsert(this.#cache, `${path} ${statStamp(stat)}`, read).words, scope, dirname(path))
  }

  /** A relative path may start at the build tool's directory, or at `home`, that of the file. */
  #addWords({ names, patterns, included, variables }: BuildFileWords, scope: Scope, home: string): void {
    const bases = [...new Set([scope.cwd, home])]
    for (const [name, assigned] of variables)
      scope.variables.set(name, [...new Set([...assigned, ...(scope.variables.get(name) ?? [])])])
    const valuesOf = (name: string) => [scope.env.get(name) || [], scope.variables.get(name) ?? []].flat()
    const matchesOf = (words: readonly string[]) =>
      allExpansions(words, valuesOf).flatMap((word) => bases.flatMap((base) => this.#matches(resolve(base, word))))
    for (const [directory, inside] of matchesOf(included))
      for (const name of inside) this.#addFile(join(directory, name), scope)
    for (const [directory, inside] of names)
      for (const base of bases) this.#addNames(resolve(base, directory), inside, scope)
    for (const [directory, inside] of matchesOf(patterns)) this.#addNames(directory, inside, scope)
  }

  #addNames(directory: string, names: readonly string[], scope: Scope): void {
    this.#check(directory)
    const listing = this.#list(directory)
    for (const name of this.marked === undefined ? names : []) {
      const entry = listing.get(name)
      if (entry?.isFile() && BUILD_FILE.test(name)) this.#addFile(join(directory, name), scope)
      if (entry === undefined ? !/^\.{0,2}$/.test(name) : entry.isFile()) continue
      const real = this.#realPath(join(directory, name))
      if (!this.#isNew(real)) continue
      this.#check(real)
      this.#directories.push(real)
    }
  }

  /** The names that a path with wildcards matches, by directory. */
  #matches(pattern: string): readonly Match[] {
    if (!pattern.includes('*')) return [[dirname(pattern), [basename(pattern)]]]
    return this.#matched.getOrInsertComputed(pattern, () => {
      const wanted = basename(pattern)
      return this.#directoriesMatching(dirname(pattern)).flatMap((parent): Match[] => {
        const listing = this.#list(parent)
        const names = wanted.includes('*')
          ? [...listing.keys()].filter(wildcardTest(wanted))
          : [wanted].filter((each) => listing.has(each))
        return names.length === 0 ? [] : [[parent, names]]
      })
    })
  }

  /** The root is left out, because a wildcard there stands for an unknown variable. */
  #directoriesMatching(pattern: string): readonly string[] {
    if (!pattern.includes('*')) return dirname(pattern) === pattern ? [] : [pattern]
    return this.#matchedDirectories.getOrInsertComputed(pattern, () =>
      this.#matches(pattern).flatMap(([parent, names]) =>
        names.flatMap((name) => (this.#list(parent).get(name)?.isFile() ? [] : join(parent, name))),
      ),
    )
  }

  #check(directory: string): void {
    if (this.marked !== undefined || this.#unmarked.has(directory)) return
    const real = this.#realPath(directory)
    for (const each of withAncestors([directory, real], this.#unmarked)) {
      if (this.#hasMarker(each)) this.marked ??= each
      this.#unmarked.add(each)
    }
  }

  /** A directory that may not be listed can still be searched. One that may not be entered gives a build nothing. */
  #hasMarker(directory: string): boolean {
    const names = [...this.#list(directory).keys()]
    return names.length > 0
      ? names.some(resemblesMarker)
      : this.#exists(directory) && MARKER_NAMES.some((name) => existsSync(join(directory, name)))
  }

  /** The listings show which names are links, which saves most system calls. */
  #realPath(path: string): string {
    return this.#realPaths.getOrInsertComputed(path, () => {
      if (dirname(path) === path) return path
      const [parent, name] = [this.#realPath(dirname(path)), basename(path)]
      const entry = this.#list(parent).get(name)
      const mayBeLink = entry?.isSymbolicLink() ?? this.#exists(path)
      return mayBeLink ? systemMarkerFiles.realPath(path) : join(parent, name)
    })
  }

  #list(directory: string): ReadonlyMap<string, Dirent> {
    return this.#listings.getOrInsertComputed(directory, () => {
      const entries = this.#exists(directory) ? ifThere(() => readdirSync(directory, { withFileTypes: true })) : []
      return new Map(entries?.map((entry) => [entry.name, entry]))
    })
  }

  /** Most words of a build file name nothing. */
  #exists(path: string): boolean {
    const parent = dirname(path)
    return this.#existing.getOrInsertComputed(path, () => (parent === path || this.#exists(parent)) && existsSync(path))
  }

  #isNew(id: string): boolean {
    return this.#seen.size < this.#seen.add(id).size
  }
}
