import {
  INCLUDE_CLOSURE_FILES_MAX,
  INCLUDE_CLOSURE_MISSING_MAX,
  INCLUDE_FILE_MAX_BYTES,
  SOURCE_MAX_BYTES,
} from '../../../base/limits/limits.ts'
import { absolutePath } from '../../../base/paths/file-name.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { FAMILIES } from '../families/families.ts'
import type { Includer } from './candidates.ts'
import type { ComputedRequest, DirectiveScan, IncludeRequest, WatchedMacro } from './directive-scan.ts'
import { FrameworkSearch } from './framework-search.ts'
import type { ClosureRequest, IncludeClosure, SearchingWalk, UnresolvedReason } from './include-closure.ts'
import type { IncludeGraph, IncludeNode, RelativeName, Resolution } from './include-graph.ts'
import { IncluderSearch } from './includer-search.ts'
import type { ScanLarge } from './large-scans.ts'
import { PrecompiledSearch } from './precompiled-search.ts'
import type { ScanHelper } from './scan-ahead.ts'
import { DIRECTIVES } from './scan-directives.ts'

/** gcc includes this header first if it exists. Looking for it is harmless with other compilers. */
const IMPLICIT_INCLUDE: IncludeRequest = { start: 'angle', purpose: 'text', name: 'stdc-predef.h' }

/** Without these, the main thread scans all files. */
export interface ScanThreads {
  readonly scanLarge?: ScanLarge | undefined
  readonly scanAhead?: ScanHelper | undefined
}

export interface ClosureWalkComponents extends ScanThreads {
  readonly files: PathTable
  readonly graph: IncludeGraph
  /** The first directories of the search path, which the graph leaves out. They must hold no header that is searched for. */
  readonly skipped: readonly string[]
}

/** A computed include and the file that contains it. */
export interface PendingInclude {
  readonly file: FileEntry
  readonly includer: Includer
  readonly request: ComputedRequest
}

/** One traversal of the include graph, from a source through everything that it may include. */
export class ClosureWalk implements SearchingWalk {
  readonly files: PathTable
  readonly request: ClosureRequest
  readonly #components: ClosureWalkComponents
  readonly #graph: IncludeGraph
  /** Marks the objects that this traversal has visited, which is cheaper than a visited set. */
  readonly #mark: number
  readonly #found: FileEntry[] = []
  readonly #missing: FileEntry[] = []
  /** Files at which a lookup needed a directory. They get no mark, because they may be headers too. */
  readonly #nonFolders = new Set<FileEntry>()
  readonly #precompiled = new PrecompiledSearch(this)
  readonly #stack: IncludeNode[] = []
  readonly #frameworks = new FrameworkSearch(this)
  readonly #includers: IncluderSearch | undefined
  readonly #absoluteLookups = new Set<string>()
  /** The files that were read as source. */
  readonly texts: FileEntry[] = []
  /** The files that a lookup has found without reading them as source. */
  readonly probed: FileEntry[] = []
  readonly computed: PendingInclude[] = []
  /** Each with the file that defines it. */
  readonly watchedMacros: (WatchedMacro & { readonly path: string })[] = []
  /** A project's file with the beginning of a name that macros may paste together. */
  pasting: FileEntry | undefined
  /** Whether a file is included by the assembler's `.include`. */
  includesAssembly = false
  /** The index of a skipped directory that may hold a header after all. The traversal is then void. */
  neededFolder: number | undefined
  #unresolved: UnresolvedReason | undefined
  #cause: string | undefined
  #blocked: FileEntry | undefined
  #embeds = false
  #assemblesFiles = false
  #followsLinks = false
  #pending: Promise<unknown> | undefined
  readonly #uses = { usesDate: false, usesTime: false, usesTimestamp: false, usesModules: false }
  readonly #naming = { namesFiles: false, namesFunctions: false, marksSystem: false, includesByPath: false }
  readonly #lines = { linePaths: [] as string[], computesLinePath: false }

  constructor(components: ClosureWalkComponents, request: ClosureRequest) {
    this.files = components.files
    this.request = request
    this.#components = components
    this.#graph = components.graph
    this.#mark = components.files.newMark()
    this.#includers = request.searchesIncluders ? new IncluderSearch(this) : undefined
  }

  /** Visits the source, the forced includes and everything that they include. */
  begin(): void {
    const { family, source, cwd, forcedIncludes, pass } = this.request
    const entry = this.files.lookup(absolutePath(cwd, source), pass)
    if (entry.state !== 'file') {
      this.giveUp('unreadable', entry.path)
      return
    }
    // Forced includes are searched from the working directory, not from the source's directory.
    const commandLine: Includer = { folder: cwd, index: -1, cwd }
    const main = this.#graph.node(entry, -1)
    this.#enter(main)
    const implicit = this.#graph.resolve(commandLine, IMPLICIT_INCLUDE, pass)
    this.#take(implicit)
    const { replacesFirstInclude } = FAMILIES[family].precompiled
    if (replacesFirstInclude) {
      // The source itself and the implicit include may be precompiled, too.
      this.#precompiled.add([this.files.entry(`${entry.path}.gch`)])
      this.#precompiledFor(implicit)
    }
    for (const name of forcedIncludes) {
      const resolution = this.#graph.resolve(commandLine, { start: 'quote', purpose: 'text', name }, pass)
      this.#precompiledFor(resolution)
      this.#take(this.#precompiled.withoutProgram(resolution))
    }
    for (const name of this.request.probed ?? []) this.takePath(name, 'presence')
    this.#walk()
    // A precompiled header counts only where it is included first.
    if (replacesFirstInclude && forcedIncludes.length === 0)
      for (const resolution of main.resolutions) this.#precompiledFor(resolution)
    this.#walk()
  }

  follow(includer: Includer, request: IncludeRequest): void {
    const { family, forcedIncludes, pass } = this.request
    const resolution = this.#graph.resolve(includer, request, pass)
    // A computed include may also be the first include.
    const mayBeFirst = FAMILIES[family].precompiled.replacesFirstInclude && forcedIncludes.length === 0
    if (mayBeFirst && request.purpose === 'text') this.#precompiledFor(resolution)
    this.#take(resolution)
    this.#noteAbsolute(resolution)
    this.#walk()
  }

  giveUp(reason: UnresolvedReason, cause?: string): void {
    if (this.resolved) this.#cause = cause
    this.#unresolved ??= reason
  }

  get resolved(): boolean {
    return this.#unresolved === undefined
  }

  /** Grows with each lookup that adds something, also if it only reads a file that was known to be present. */
  get progress(): number {
    return this.#found.length + this.#missing.length + this.texts.length
  }

  done(): Omit<IncludeClosure, 'reported'> {
    return {
      files: this.#found,
      missing: [...this.#missing, ...this.#nonFolders],
      absoluteLookups: [...this.#absoluteLookups].sort(),
      isRevised: this.#embeds || this.#followsLinks || this.#includers?.hasSearched === true,
      embeds: this.#embeds,
      assemblesFiles: this.#assemblesFiles,
      unresolved: this.#unresolved,
      cause: this.#cause,
      ...this.#precompiled.done(),
      blocked: this.#blocked,
      pending: this.#pending,
      ...this.#uses,
      ...this.#naming,
      ...this.#lines,
      foundAs: this.#graph.foundAs,
    }
  }

  #enter(node: IncludeNode): void {
    if (node.mark === this.#mark) return
    node.mark = this.#mark
    this.addFound(node.entry)
    if (this.#found.length > INCLUDE_CLOSURE_FILES_MAX) this.giveUp('too-many-files')
    else this.#stack.push(node)
  }

  #walk(): void {
    do {
      this.#walkIncludes()
      this.#includers?.search()
      this.#frameworks.search()
    } while (this.resolved && this.#stack.length > 0)
  }

  takePath(name: string, purpose: IncludeRequest['purpose']): void {
    const { cwd, pass } = this.request
    this.#take(this.#graph.resolve({ folder: cwd, index: -1, cwd }, { start: 'angle', purpose, name }, pass))
  }

  #walkIncludes(): void {
    const { pass } = this.request
    for (let node = this.#stack.pop(); node !== undefined && this.resolved; node = this.#stack.pop()) {
      // Headers that include each other through `..` have infinitely many paths, but each is followed only once.
      const location = this.#graph.location(node)
      if (location.mark === this.#mark) continue
      location.mark = this.#mark
      if (!this.#graph.isOpen(node) && !this.#open(node)) continue
      this.texts.push(node.entry)
      this.#includers?.opened(node.entry)
      if (!node.isOrdinary && node.scan !== undefined) this.#noteFindings(node, node.scan)
      for (const resolution of node.resolutions) {
        if (resolution.mark !== this.#mark) this.#take(this.#graph.check(resolution, pass))
        this.#noteAbsolute(resolution)
      }
    }
  }

  /** Gives up if the file is unreadable or too large, or another thread has yet to scan it. */
  #open(node: IncludeNode): boolean {
    if (this.#exceeds(node.entry, SOURCE_MAX_BYTES)) return false
    const { scanLarge } = this.#components
    this.#pending = scanLarge && this.files.pendingFact(node.entry, DIRECTIVES, scanLarge)
    if (node.scan === undefined) this.#pending ??= this.#scannedAhead(node)
    const isOpen = this.#pending === undefined && this.#graph.open(node, this.request.cwd).scan !== undefined
    if (!isOpen) this.giveUp('unreadable', node.entry.path)
    return isOpen
  }

  #exceeds({ path, stat }: FileEntry, maxBytes: number): boolean {
    const isTooLarge = stat !== undefined && stat.size > maxBytes
    if (isTooLarge) this.giveUp('too-large', path)
    return isTooLarge
  }

  /** Whatever is noted here must keep a node from being `isOrdinary`. */
  #noteFindings(node: IncludeNode, scan: DirectiveScan): void {
    const { entry, index, namesFiles, marksSystem } = node
    const { cwd } = this.request
    if (node.embeds) this.#embeds = true
    if (entry.stat?.link !== undefined) this.#enterTarget(node, entry.stat.link)
    if (scan.hasUnicodeSpace && FAMILIES[this.request.family].includes.skipsUnicodeSpaces)
      this.giveUp('unicode-space', entry.path)
    if (scan.opaque !== undefined) this.giveUp(scan.opaque, entry.path)
    for (const use of ['usesDate', 'usesTime', 'usesTimestamp'] as const) this.#uses[use] ||= scan[use]
    for (const macro of scan.watchedMacros) this.watchedMacros.push({ ...macro, path: entry.path })
    if (scan.usesModules && entry === this.#found[0]) this.#uses.usesModules = true
    if (namesFiles) this.#noteNaming(scan)
    if (node.mayNameFiles) this.#notePossibleNaming(scan)
    if (node.mayNameFiles && scan.mayPasteBuiltin) this.pasting ??= entry
    if (marksSystem) this.#naming.marksSystem = true
    for (const request of scan.computed) {
      // Every C++ source reaches such a test in libstdc++, whose names no program may define as macros.
      if (request.form === 'words' && entry.path.includes('/include/c++/')) continue
      this.computed.push({ file: entry, includer: { folder: entry.folder.path, index, cwd }, request })
    }
  }

  #scannedAhead(node: IncludeNode): Promise<void> | undefined {
    const { cwd, source, searchPath } = this.request
    const request = () => ({ paths: [...this.#stack, node].map(({ entry }) => entry.path), cwd, searchPath })
    return this.#components.scanAhead?.pending(node.entry, this.#found[0]?.path ?? source, request)
  }

  /** Follows a symlinked header's includes from its target too, if the compiler may look there. */
  #enterTarget({ entry, index, scan, embeds }: IncludeNode, link: string): void {
    const { family, searchPath, pass } = this.request
    // A header beside its includer is a system header if that is one.
    const { skipped } = this.#components
    const mayBeSystem = index === -1 ? entry !== this.#found[0] : index + skipped.length >= searchPath.systemStart
    const looksBeside =
      scan?.computed.length || scan?.requests.some(({ start }) => start === 'quote' || start === 'next')
    if (!embeds && !(looksBeside && mayBeSystem && FAMILIES[family].includes.shortensSystemPaths)) return
    const target = this.files.lookup(absolutePath(entry.folder.path, link), pass)
    if (target.folder.identity === entry.folder.identity && target.stat?.link === undefined) return
    this.#followsLinks = true
    if (target.state === 'file') this.#enter(this.#graph.node(target, index))
    else this.giveUp('unreadable', entry.path)
  }

  #noteNaming({ namesFunctions, computesLinePath, requests }: DirectiveScan): void {
    this.#naming.namesFiles = true
    this.#naming.namesFunctions ||= namesFunctions
    this.#lines.computesLinePath ||= computesLinePath
    for (const { start, name } of requests)
      if (start === 'marker' && name.startsWith('/')) this.#lines.linePaths.push(name)
  }

  #notePossibleNaming({ asserts, namesOwnFunction, mayPasteBuiltin }: DirectiveScan): void {
    const { skipsAssertions, hasPathsInFunctionNames } = this.request
    const namesFunctions = namesOwnFunction && hasPathsInFunctionNames === true
    this.#naming.namesFiles ||= mayPasteBuiltin || namesFunctions || (asserts && !skipsAssertions)
    this.#naming.namesFunctions ||= namesFunctions
  }

  /** An `#include` that finds its file needs no note, since a compile that succeeded without the file has skipped it. */
  #noteAbsolute({ mayMove, request, nodes, present }: Resolution): void {
    if (!mayMove) return
    if (nodes.length > 0) this.#naming.includesByPath = true
    else this.#absoluteLookups.add(`${present.length > 0 ? 'found' : 'missing'} ${request.name}`)
  }

  #take(resolution: Resolution): void {
    resolution.mark = this.#mark
    const { hiddenBy } = resolution
    if (hiddenBy !== undefined && hiddenBy.mark !== this.#mark) this.#searchSkipped(hiddenBy)
    for (const entry of resolution.absent) this.addMissing(entry)
    for (const entry of resolution.entered) if (entry.state !== 'folder') this.#nonFolders.add(entry)
    if (this.#missing.length > INCLUDE_CLOSURE_MISSING_MAX) this.giveUp('too-many-files')
    for (const entry of resolution.present) {
      this.#exceeds(entry, INCLUDE_FILE_MAX_BYTES)
      this.addFound(entry)
      this.probed.push(entry)
    }
    for (const node of resolution.nodes) this.#enter(node)
    const { request, nodes, present } = resolution
    if (nodes.length + present.length === 0) this.#frameworks.missed(request)
    if (hiddenBy !== undefined && this.#includers && request.start === 'quote') this.#includers.missed(request)
    if (resolution.isAmbiguous) this.#takeWithSlashes(resolution)
    if (request.start === 'assembler') this.#assemblesFiles = true
    if (resolution.assembled) this.includesAssembly = true
    this.#blocked ??= resolution.blocked
    if (resolution.blocked !== undefined) this.giveUp('unreadable', resolution.blocked.path)
  }

  /** A name that exists as it is written would be misspelled in clang's list of inputs. */
  #takeWithSlashes({ includer, request, nodes, present }: Resolution): void {
    if (nodes.length + present.length > 0) this.giveUp('unspeakable-name', request.name)
    const slashed = { ...request, name: request.name.replaceAll('\\', '/') }
    const resolution = this.#graph.resolve(includer, slashed, this.request.pass)
    this.#take(resolution)
    this.#noteAbsolute(resolution)
  }

  #searchSkipped(name: RelativeName): void {
    name.mark = this.#mark
    this.#inSkipped(name).forEach((entry, index) => {
      if (this.files.refresh(entry, this.request.pass).state === 'absent') this.addMissing(entry)
      else this.neededFolder ??= index
    })
    if (this.neededFolder !== undefined) this.giveUp('search-path')
  }

  #inSkipped(wanted: RelativeName | undefined): readonly FileEntry[] {
    return wanted ? this.#components.skipped.map((folder) => this.#graph.entry(folder, wanted.name)) : []
  }

  addFound(entry: FileEntry): void {
    if (entry.mark === this.#mark) return
    entry.mark = this.#mark
    this.#found.push(entry)
    if (entry.folder.isInFramework) this.#frameworks.found(entry)
  }

  addMissing(entry: FileEntry): void {
    if (entry.mark === this.#mark) return
    entry.mark = this.#mark
    this.#missing.push(entry)
  }

  #precompiledFor(resolution: Resolution): void {
    this.#precompiled.add(this.#graph.precompiledFor(resolution, this.#inSkipped(resolution.hiddenBy)))
  }
}
