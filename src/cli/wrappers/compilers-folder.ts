import {
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { basename, delimiter, dirname, isAbsolute, join, resolve, sep } from 'node:path'
import { sha256 } from '../../base/data/digest.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import { realName } from '../../base/launcher/wrapper-record.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { COMMAND_STARTERS } from '../../base/programs/build-systems.ts'
import { moduleScanners } from '../cc/compiler-programs.ts'
import { COMPILE_RECORDERS, isRunByTool, WRAPPED_BUILD_TOOLS } from './build-tools.ts'
import { isWrappedName } from './compiler-commands.ts'
import { compilerAt, compilersToWrap } from './compilers-in-path.ts'
import { compilersRoot, compilersRoots } from './compilers-root.ts'
import { mirrorDataFiles } from './data-files.ts'
import { isDirectory, linkSharedTree, linkSurroundings, ownWrappers, shadowingSiblings, siblingsIn } from './mirror.ts'
import { type Preload, preloadLibrary } from './preload.ts'
import { findProgram, isProgram, type LauncherProgram, pathWithout } from './programs-in-path.ts'
import { markAsUsed, replaceWith, stampOf, type WrapperComponents, WrapperFiles } from './wrapper-files.ts'
import {
  makeOwnFolder,
  RECORD,
  readRecord,
  replaceTrees,
  TREE_KINDS,
  type TreeKind,
  toolsBeyond,
  type Wrappers,
  type WrapperTree,
  wrapperTrees,
} from './wrapper-trees.ts'

export interface CompilersFolderInit {
  readonly stateDirectory: string
  /** Undefined if the launcher has not been built, in which case no wrappers can be created. */
  readonly launcher: LauncherProgram | undefined
}

export interface PreparedPath {
  /** Whether CMake's build trees call their compilers through our `nice`: see cmake-launcher.ts. */
  readonly withNice?: boolean
  /** Whether the build has the preload library, which the wrappers of build tools bring back. */
  readonly withPreload?: boolean
}

/**
 * Manages the trees of compiler wrappers. A `path-…` tree serves a build's PATH and mirrors each compiler's location:
 * `path-…/usr/bin/gcc` goes in PATH just before `/usr/bin`. An `abs-…` tree serves one compiler that is called by
 * absolute path. Next to each wrapper, `.real-NAME` links to its compiler, because a build may record the wrapper's
 * path and use it later under another PATH. The compiler's surroundings are mirrored too; see mirror.ts.
 * The real compiler, CMake and tools with the preload library get the user's own PATH, without these trees.
 *
 * There is one tree per set of compilers, because builds with different PATHs may run concurrently. Every build
 * refreshes all trees, in case the package has moved or a compiler was upgraded. Wrappers are replaced atomically.
 *
 * Build trees keep these paths for years, so an obsolete or unused tree becomes a link to another with its compilers.
 */
export class CompilersFolder {
  readonly #components: WrapperComponents
  readonly #stateDirectory: string
  readonly #launcher: LauncherProgram | undefined
  #root: string | undefined
  #files: WrapperFiles | undefined

  constructor(components: WrapperComponents, { stateDirectory, launcher }: CompilersFolderInit) {
    this.#components = components
    this.#stateDirectory = stateDirectory
    this.#launcher = launcher
  }

  /** Returns `path` with each directory of wrappers before the directory that it mirrors, and `hgbuild` first. */
  prepare(path: string, { withNice = false, withPreload = false }: PreparedPath = {}): string {
    const others = compilersRoots(this.#stateDirectory).reduce(pathWithout, path)
    const compilers = compilersToWrap(others, this.#launcher?.file)
    const withCompilers = new Set([...compilers.keys()].map((program) => dirname(program)))
    // The shared tree is the same whichever of its tools an environment hides.
    const ofCompilers = others.split(delimiter).filter((entry) => entry !== '' && withCompilers.has(resolve(entry)))
    const toolsIn = (entries: string) => this.#buildToolsIn(entries, withPreload ? WRAPPED_BUILD_TOOLS : [])
    const wrapped = new Map([...compilers, ...toolsIn(ofCompilers.join(delimiter)), ...toolsIn(others)])
    const nice = withNice ? findProgram('nice', others) : undefined
    const led = new Set([...wrapped.keys()].map((program) => dirname(program)))
    for (const file of shadowingSiblings(led, others)) {
      if (!wrapped.has(file) && compilerAt(file, this.#launcher?.file) === file) wrapped.set(file, [file])
    }
    const tools = new Map([...wrapped].filter(([program]) => !withCompilers.has(dirname(program))))
    const rest = new Map([...wrapped].filter(([program]) => !tools.has(program)))
    const shared = this.#fill('path', rest, nice === undefined ? [] : [['nice', [nice]]])
    const folder = tools.size === 0 ? shared : this.#makeLinked(shared, tools)
    this.#install(join(folder, 'hgbuild'), [], [])
    for (const root of compilersRoots(this.#stateDirectory)) this.#refresh(root, folder, shared)
    const entries = others.split(delimiter).flatMap((entry) => {
      const hasWrappers = entry !== '' && led.delete(resolve(entry))
      return hasWrappers ? [join(folder, nameBelow(resolve(entry))), entry] : [entry]
    })
    return [folder, ...entries].join(delimiter)
  }

  /** The wrapper for the compiler at an absolute path; undefined if that is no compiler or is already a wrapper. */
  wrapper(compiler: string): string | undefined {
    const isCompiler = isAbsolute(compiler) && isWrappedName(compiler) && isProgram(compiler)
    if (!isCompiler || compilerAt(compiler, this.#launcher?.file) !== compiler) return undefined
    const file = resolve(compiler)
    // Normalizing `link/..` can change which file a path refers to.
    if (ifThere(() => realpathSync.native(file)) !== realpathSync.native(compiler)) return undefined
    return join(this.#fill('abs', new Map([[file, [compiler]]]), []), nameBelow(file))
  }

  get hasPreload(): boolean {
    return this.#launcher?.preload !== undefined
  }

  /**
   * Prepares the library that redirects these tools to wrappers, for the compilers in a PATH from `prepare` and those
   * in `named`. Undefined if preloading is not available.
   */
  preload(tools: readonly string[], led: string, named: readonly string[]): Preload | undefined {
    if (this.#launcher?.preload === undefined) return undefined
    const { file: launcher, preload: library } = this.#launcher
    const [folder = ''] = led.split(delimiter)
    const inPath = [...readRecord(folder).keys()].filter(
      (name) => isWrappedName(name) || COMPILE_RECORDERS.includes(basename(name)),
    )
    const wrappers = new Map(inPath.map((name) => [sep + name, join(folder, name)]))
    for (const compiler of named) {
      const wrapper = wrappers.has(compiler) ? undefined : this.wrapper(compiler)
      if (wrapper !== undefined) wrappers.set(compiler, wrapper)
    }
    // CMake calls them by absolute path, so they need no wrappers in PATH.
    const scanners = moduleScanners([...wrappers.keys()])
    if (scanners.length > 0) {
      const top = this.#fill('abs', new Map(scanners.map((scanner) => [scanner, [scanner]])), [])
      for (const scanner of scanners) wrappers.set(scanner, join(top, nameBelow(scanner)))
    }
    const init = { root: this.#open(), library, launcher, path: led, tools, wrappers, mirrors: mirrorsIn(led) }
    return preloadLibrary(this.#components, init)
  }

  /** Build tools record what they find in PATH. Their wrappers start them with the user's own (call.c). */
  #buildToolsIn(path: string, preloaded: readonly string[]): Wrappers {
    const isPreloadable = (name: string) => isRunByTool(name, new Set(), { path, cwd: '/' })
    const names = hasLinks() ? ['cmake', ...COMPILE_RECORDERS, ...preloaded.filter(isPreloadable)] : []
    return new Map(
      names.flatMap((name) => {
        const found = findProgram(name, path)
        const tool = found && compilerAt(found, this.#launcher?.file)
        return found && tool ? [[found, [tool]] as const] : []
      }),
    )
  }

  #open(): string {
    this.#root ??= compilersRoot(this.#stateDirectory)
    makeFolder(this.#root, 0o700)
    const launcher = this.#launcher?.file
    if (launcher !== undefined) this.#files ??= new WrapperFiles(this.#components, { root: this.#root, launcher })
    return this.#root
  }

  /** Updates the trees of other builds to the current launcher and compilers. */
  #refresh(root: string, fresh: string, shared = fresh): void {
    const trees = wrapperTrees(root, this.#components.clock.wallTime()).filter(({ top }) => top !== fresh)
    const unused = trees.filter(({ top, isUnused }) => isUnused && top !== shared)
    // The kinds are merged apart, so that the trees of environments without compilers can still link to the shared one.
    const merged = TREE_KINDS.flatMap((kind) => {
      const ofKind = unused.filter(({ top }) => basename(top).startsWith(kind))
      // A failure must not stop this build: the directory may belong to root.
      return ofKind.length > 1 && ifThere(() => this.#merge(kind, ofKind, shared)) ? ofKind : []
    })
    for (const { top, wrappers, remaining } of trees.filter((tree) => !merged.includes(tree)))
      ifThere(() => (remaining ? this.#retire(top, remaining) : this.#refreshTree(top, wrappers)))
    ifThere(() => this.#files?.sweep(root))
  }

  #refreshTree(folder: string, wrappers: Wrappers): void {
    this.#installAll(folder, ownWrappers(folder, wrappers))
    for (const name of readdirSync(folder)) {
      const own = name.replace(/\.(?:cmd|exe)$/, '') // Such as `hgbuild`, and all wrappers of early versions.
      // Leave the mirror's dangling directory links alone.
      const isOurs = own === 'hgbuild' || isWrappedName(own)
      if (isOurs && !wrappers.has(own) && !isDirectory(join(folder, name))) this.#install(join(folder, own), [], [])
    }
  }

  #retire(top: string, remaining: Wrappers): void {
    const mirrored = mirroredAmong(remaining)
    const successor = remaining.size > 0 ? this.#make(join(dirname(top), 'path'), remaining, mirrored) : undefined
    if (successor !== undefined) this.#install(join(successor, 'hgbuild'), [], [])
    replaceTrees(this.#components.random, [top], successor)
  }

  /** The tree that takes their place is itself unused, so the next ones are merged into it. */
  #merge(kind: TreeKind, trees: readonly WrapperTree[], shared: string): true {
    const root = dirname(trees[0]?.top ?? shared)
    const all = new Map(trees.toReversed().flatMap(({ wrappers }) => [...wrappers]))
    const mayLink = kind === 'path' && hasLinks() && dirname(shared) === root
    const tools = mayLink ? toolsBeyond(all, readRecord(shared)) : undefined
    const top = tools ? this.#makeLinked(shared, tools) : this.#make(join(root, kind), all, mirroredAmong(all))
    this.#install(join(top, 'hgbuild'), [], [])
    if (top !== shared) utimesSync(top, 0, 0)
    const replaced = trees.map((tree) => tree.top)
    replaceTrees(this.#components.random, replaced, top)
    return true
  }

  /** Makes the tree of wrappers for these programs and returns its top. Its name covers every directory in it, so no link is ever in their way. */
  #fill(kind: TreeKind, wrapped: Wrappers, others: Iterable<readonly [string, readonly string[]]>): string {
    const programs = new Map([...this.#relatedTo(wrapped), ...wrapped])
    const names = [...programs].map(([file, behind]) => [nameBelow(file.replace(/\.exe$/i, '')), behind] as const)
    return this.#make(join(this.#open(), kind), new Map([...names, ...others]), [...programs.keys()])
  }

  #make(prefix: string, wrappers: Wrappers, mirrored: readonly string[]): string {
    const record = JSON.stringify([...wrappers])
    const top = `${prefix}-${shortDigest(record)}`
    makeOwnFolder(dirname(top), basename(top))
    this.#write(join(top, RECORD), record)
    this.#installAll(top, wrappers)
    for (const real of new Set(mirrored.map((file) => dirname(file)))) {
      linkSurroundings({ top, mirror: join(top, nameBelow(real)), real })
    }
    markAsUsed(this.#components.clock, top)
    return top
  }

  /** Makes the tree for build tools in directories without compilers. Its record lists the shared wrappers too. */
  #makeLinked(shared: string, programs: Wrappers): string {
    const compilers = readRecord(shared)
    const tools = new Map([...programs].map(([file, behind]) => [nameBelow(file), behind]))
    const wrappers = new Map([...compilers, ...tools])
    const top = join(dirname(shared), `path-${shortDigest(JSON.stringify([shared, ...tools]))}`)
    makeOwnFolder(dirname(top), basename(top))
    for (const name of tools.keys()) makeOwnFolder(top, dirname(name))
    linkSharedTree(top, shared, tools, compilers)
    this.#installAll(top, ownWrappers(top, wrappers))
    this.#write(join(top, RECORD), JSON.stringify([...wrappers])) // Only now may another build refresh it.
    // Nothing is looked for beside make or ninja.
    for (const real of [...programs.keys()].filter((file) => !COMMAND_STARTERS.includes(basename(file))).map(dirname))
      linkSurroundings({ top, mirror: join(top, nameBelow(real)), real })
    markAsUsed(this.#components.clock, top)
    return top
  }

  /**
   * Other programs that need a wrapper: the targets of compiler symlinks, so that `realpath` stays inside the mirrored
   * toolchain, and on Windows the tools next to the compilers.
   */
  #relatedTo(wrapped: Wrappers): Wrappers {
    const folders = new Set([...wrapped.keys()].map((file) => dirname(file)))
    const files =
      process.platform === 'win32'
        ? [...folders]
            .flatMap((folder) => siblingsIn(folder).map((name) => join(folder, name)))
            .filter((file) => /\.exe$/i.test(file))
        : [...wrapped.values()].flatMap(([compiler]) => this.#linkedCompiler(compiler) ?? [])
    return new Map(
      files.filter((file) => compilerAt(file, this.#launcher?.file) === file).map((file) => [file, [file]]),
    )
  }

  #linkedCompiler(compiler: string | undefined): string | undefined {
    const real = compiler === undefined || !hasLinks() ? undefined : ifThere(() => realpathSync.native(compiler))
    return real !== undefined && isWrappedName(real) ? real : undefined
  }

  #installAll(folder: string, wrappers: Wrappers): void {
    // The wrapper of a link to a compiler is a link to that compiler's wrapper.
    const targetOf = (name: string) => {
      const target = nameBelow(this.#linkedCompiler(wrappers.get(name)?.[0]) ?? name)
      return wrappers.has(target) ? target : name
    }
    const targets = new Map([...wrappers.keys()].map((name) => [name, targetOf(name)]))
    // Names for the same compiler in one directory share a wrapper program, which records all of them.
    const kinds = new Map(
      [...targets].map(([name, target]) => [name, `${dirname(target)} ${stampOf(wrappers.get(target) ?? [])}`]),
    )
    const byKind = Map.groupBy(wrappers, ([name]) => kinds.get(name))
    const namesOf = (name: string) => byKind.get(kinds.get(name))?.flatMap(([, all]) => all.slice(0, 1)) ?? []
    for (const below of new Set([...wrappers.keys()].map((name) => dirname(name)))) makeOwnFolder(folder, below)
    for (const [name, compilers] of wrappers) {
      const file = join(folder, name)
      const target = targets.get(name) ?? name
      // Create this link first: the launcher reads it as soon as it runs. On Windows, symlinks need privileges.
      const link = join(dirname(file), realName(basename(file)))
      if (process.platform !== 'win32' && compilers[0] !== undefined) this.#link(link, compilers[0])
      if (target === name) this.#install(file, compilers, namesOf(name))
      else this.#link(file, join(folder, target))
    }
    if (process.platform !== 'win32') return
    for (const real of new Set(mirroredAmong(wrappers).map((file) => dirname(file))))
      mirrorDataFiles(this.#components, { top: folder, mirror: join(folder, nameBelow(real)), real })
  }

  #install(file: string, compilers: readonly string[], names: readonly string[]): void {
    const launcher = this.#launcher
    if (launcher === undefined) throw new Error('the launcher is not built')
    if (process.platform === 'win32') {
      // A wrapper without a compiler records the launcher's path instead, and finds the package through it.
      const wrappedCompiler =
        compilers.length > 0 ? { compilers, names } : { compilers: [launcher.file], names: [launcher.file] }
      this.#files?.place(`${file}.exe`, wrappedCompiler)
      return
    }
    const isPlaced = compilers.length > 0 && this.#files?.place(file, { compilers, names })
    if (!isPlaced) this.#link(file, launcher.file)
  }

  #link(file: string, target: string): void {
    if (ifThere(() => readlinkSync(file)) === target) return
    replaceWith(this.#components.random, file, (temporary) => symlinkSync(target, temporary))
  }

  #write(file: string, contents: string): void {
    const there = ifThere(() => (lstatSync(file).isFile() ? readFileSync(file, 'utf8') : undefined))
    if (there === contents) return
    replaceWith(this.#components.random, file, (temporary) => writeFileSync(temporary, contents, { mode: 0o600 }))
  }
}

/** For each absolute entry of a prepared PATH that has wrappers, their directory. */
export function mirrorsIn(led: string): ReadonlyMap<string, string> {
  const [top = '', ...entries] = led.split(delimiter)
  return new Map(
    entries.flatMap((mirror, index) => {
      const entry = entries[index + 1] ?? ''
      return isBelow(mirror, top, sep) && isAbsolute(entry) ? [[entry, mirror] as const] : []
    }),
  )
}

/** Whether wrappers can be symlinks to each other. Windows copies each know only their own compiler. */
function hasLinks(): boolean {
  return process.platform !== 'win32'
}

/** The programs whose wrappers are in the mirror of their own directory. */
function mirroredAmong(wrappers: Wrappers): readonly string[] {
  return [...wrappers].flatMap(([name, [file = '']]) => (dirname(nameBelow(file)) === dirname(name) ? file : []))
}

/** Makes a path relative to its root: `/usr/bin/gcc` → `usr/bin/gcc`, `C:/msys/bin/gcc.exe` → `C/msys/bin/gcc.exe`. */
function nameBelow(path: string): string {
  return path.replace(/^([A-Za-z]):/, '$1').replace(/^[/\\]+/, '')
}

/** Long enough to distinguish a few dozen trees. */
function shortDigest(words: string): string {
  return sha256(words).slice(0, 8)
}
