import { lruCache } from '../../../base/collections/lru-cache.ts'
import {
  INCLUDE_COMPUTED_ROUNDS_MAX,
  INCLUDE_GRAPH_FILES_MAX,
  INCLUDE_GRAPHS_MAX,
  INCLUDE_PATHS_MAX,
  INCLUDE_SCANS_MAX,
  SEARCH_ANSWERS_MAX,
} from '../../../base/limits/limits.ts'
import { absolutePath } from '../../../base/paths/file-name.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { Fact, PathTable } from '../../../inputs/path-table.ts'
import { FAMILIES } from '../families/families.ts'
import { ClosureWalk, type PendingInclude, type ScanThreads } from './closure-walk.ts'
import { mayComposeInclusion } from './composed-directives.ts'
import { resolveComputed } from './computed-includes.ts'
import { fileIdentity } from './file-identity.ts'
import type { ClosureRequest, IncludeClosure } from './include-closure.ts'
import { IncludeGraph, SharedTables } from './include-graph.ts'
import { inertRanges } from './inert-text.ts'
import { isMacroUsed } from './macro-uses.ts'
import { mayPasteProbe } from './pasted-names.ts'
import type { ReportedInclude } from './reported-includes.ts'
import { scanAssembly } from './scan-assembly.ts'
import { DIRECTIVES } from './scan-directives.ts'
import { type SearchPath, withoutLeading } from './search-path.ts'
import { readingsOf } from './source-text.ts'
import { isProjectHeader } from './system-headers.ts'
import { TextScanner } from './text-scanner.ts'

/** CMake and automake put a target's own source and build directories first. Each one more may cost a useless traversal. */
const SKIPPED_FOLDERS_MAX = 3

/** Matches a value of `-D` that may make the compiler or the assembler look for a file. */
const LOOKS_UP = /=.*(?:__has_(?:include|embed|(?![a-z]))|\.inc(?:bin|lude)(?:[ \t"\\]|$))/is

/**
 * Computes include closures from cached include graphs. The search paths of a project often differ only in leading
 * directories in which no search finds anything, so those are checked separately, and the rest shares one graph.
 */
export class IncludeScanner {
  readonly #files: PathTable
  readonly #threads: ScanThreads
  #shared = new SharedTables()
  #graphs = lruCache<string, IncludeGraph>(INCLUDE_GRAPHS_MAX)
  /** How many leading directories each search path can skip, if that has proved to be fewer than at first. */
  readonly #skippable = lruCache<string, number>(SEARCH_ANSWERS_MAX)

  constructor({ files, scanLarge, scanAhead }: ScanThreads & { readonly files: PathTable }) {
    this.#files = files
    this.#threads = { scanLarge, scanAhead }
  }

  /** Most of its time goes into the `stat` of each file that has not been checked in this pass. */
  closure(request: ClosureRequest): IncludeClosure {
    const { key, folders } = request.searchPath
    const leading = folders.slice(0, this.#skippable.get(key) ?? SKIPPED_FOLDERS_MAX)
    const skipped = leading.some(({ framework }) => framework) ? [] : leading.map(({ path }) => path)
    const graph = this.#graph(request.family, withoutLeading(request.searchPath, skipped.length))
    const walk = new ClosureWalk({ files: this.#files, graph, skipped, ...this.#threads }, request)
    const probing = request.defines.find((define) => LOOKS_UP.test(define))
    if (probing !== undefined)
      walk.giveUp(probing.includes('__has_') ? 'computed-probe' : 'assembler-include', `-D${probing}`)
    walk.begin()
    const reported = this.#followReported(walk)
    this.#resolveComputed(walk)
    if (walk.neededFolder !== undefined) {
      this.#skippable.set(key, walk.neededFolder)
      return this.closure(request)
    }
    if (walk.pasting !== undefined && walk.resolved) {
      const own = walk.texts.filter(({ path }) => isProjectHeader(path))
      if (mayPasteProbe(this.#files, own, request.defines)) walk.giveUp('computed-probe', walk.pasting.path)
    }
    const assembled = request.assembled || walk.includesAssembly
    const hiding = assembled && walk.texts.find((entry) => this.#files.fact(entry, HIDES_INCLUSION) ?? true)
    if (hiding) walk.giveUp('assembler-include', hiding.path)
    const alias = FAMILIES[request.family].includes.identifiesFilesByInode ? probedAlias(walk) : undefined
    if (alias !== undefined) walk.giveUp('several-names', alias.path)
    return { ...this.#withUsedMacros(walk), reported }
  }

  #withUsedMacros(walk: ClosureWalk): Omit<IncludeClosure, 'reported'> {
    const { defines } = walk.request
    let closure = walk.done()
    for (const { macro, tells, path } of walk.resolved ? walk.watchedMacros : []) {
      if ((tells !== 'hidesInclusion' && closure[tells]) || !isMacroUsed(this.#files, macro, walk.texts, defines))
        continue
      if (tells === 'hidesInclusion') return { ...closure, unresolved: 'assembler-include', cause: path }
      closure = { ...closure, [tells]: true }
    }
    return closure
  }

  /** Searches for the names that computed includes had for the compiler, and returns those. */
  #followReported(walk: ClosureWalk): readonly ReportedInclude[] {
    const { reportedIncludes, cwd, pass } = walk.request
    if (reportedIncludes === undefined) return []
    // Compilers may call a file by another path than the one at which they found it.
    const byFile = Map.groupBy(reportedIncludes, ({ includer }) =>
      fileIdentity(this.#files.lookup(absolutePath(cwd, includer), pass)),
    )
    const computedIn = (file: FileEntry) => {
      const written = this.#files.fact(file, DIRECTIVES)?.requests.filter(({ purpose }) => purpose === 'text') ?? []
      const includes = byFile.get(fileIdentity(file)) ?? []
      return includes.filter(
        ({ start, name }) => !written.some((other) => other.start === start && other.name === name),
      )
    }
    const followed = new Set<ReportedInclude>()
    // The list grows meanwhile.
    for (const { file, includer } of walk.computed) {
      for (const include of computedIn(file)) {
        followed.add(include)
        walk.follow(includer, { start: include.start, purpose: 'text', name: include.name })
      }
    }
    // Line markers in a source can make a directive seem to be in another file.
    for (const text of walk.texts)
      if (computedIn(text).every((include) => followed.has(include))) byFile.delete(fileIdentity(text))
    for (const [unknown] of byFile.values())
      walk.giveUp('computed-include', unknown && absolutePath(cwd, unknown.includer))
    return [...followed]
  }

  #graph(family: ClosureRequest['family'], searchPath: SearchPath): IncludeGraph {
    if (this.#shared.size > INCLUDE_PATHS_MAX / 2) {
      this.#shared = new SharedTables()
      this.#graphs = lruCache(INCLUDE_GRAPHS_MAX)
    }
    const key = `${family} ${searchPath.key}`
    const cached = this.#graphs.get(key)
    // An oversized graph consists mostly of deleted files, and rebuilding it takes only milliseconds.
    if (cached !== undefined && cached.size < INCLUDE_GRAPH_FILES_MAX) return cached
    const graph = new IncludeGraph({ files: this.#files, shared: this.#shared }, { searchPath, family })
    this.#graphs.set(key, graph)
    return graph
  }

  /** Repeats until no new file is found, because computed includes may define further macros. */
  #resolveComputed(walk: ClosureWalk): void {
    if (walk.computed.length === 0) return
    for (let round = 0, before = -1; walk.progress !== before && walk.resolved; round += 1) {
      if (round === INCLUDE_COMPUTED_ROUNDS_MAX) walk.giveUp('computed-include', walk.computed.at(-1)?.file.path)
      before = walk.progress
      const pending = walk.request.reportedIncludes === undefined ? walk.computed : walk.computed.filter(isProbe)
      // Try function-like macros first: they most likely cannot be resolved, which makes the rest unnecessary.
      for (const one of pending.toSorted(calledFirst)) if (walk.resolved) this.#resolveOne(walk, one)
    }
  }

  #resolveOne(walk: ClosureWalk, { file, includer, request }: PendingInclude): void {
    const { requests, unresolved } = resolveComputed(this.#files, request, walk.request.defines, walk.texts)
    if (unresolved) walk.giveUp(request.purpose === 'text' ? 'computed-include' : 'computed-probe', file.path)
    for (const { from, ...found } of requests)
      walk.follow(from === undefined ? includer : { ...includer, folder: from, index: -1 }, found)
  }
}

/** A file that is tested for under one name and included under another. Older clangs look for its includes beside the first. */
function probedAlias({ texts, probed }: ClosureWalk): FileEntry | undefined {
  const isAlias = (one: FileEntry, { stat, folder }: FileEntry) =>
    stat?.ino === one.stat?.ino && stat?.dev === one.stat?.dev && folder.identity !== one.folder.identity
  return probed.find((entry) => texts.some((text) => isAlias(entry, text)) && !texts.includes(entry))
}

function isProbe({ request }: PendingInclude): boolean {
  return request.purpose === 'presence'
}

function calledFirst(a: PendingInclude, b: PendingInclude): number {
  return Number(b.request.form === 'more') - Number(a.request.form === 'more')
}

const HIDES_INCLUSION: Fact<boolean> = { of: mayHideInclusion, keptMax: INCLUDE_SCANS_MAX }

/** Whether assembly may read a file that it does not name. Few scanned files reach an assembler, so scans leave this out. */
function mayHideInclusion(bytes: Uint8Array): boolean {
  return readingsOf(bytes)
    .map((text) => withoutLeadingComments(text, bytes))
    .some((text) => mayComposeInclusion(text) || hasComputedName(text))
}

/** Removes the comments that every assembler skips: those that begin a line, and that no line splice may have extended. */
function withoutLeadingComments(text: string, written: Uint8Array): string {
  const opening = text.length === written.length ? '/' : '/*'
  const scanner = new TextScanner(text)
  let [kept, keptUntil] = ['', 0]
  for (const [from, to] of inertRanges(text) ?? []) {
    if (!text.startsWith(opening, from) || scanner.lineBefore(from)?.trim() !== '') continue
    kept += text.slice(keptUntil, from)
    keptUntil = to
  }
  return kept + text.slice(keptUntil)
}

/** A file's own scan does not tell, because it skips all comments of C. */
function hasComputedName(text: string): boolean {
  const scanner = new TextScanner(text)
  for (const { index } of text.matchAll(/\.inc/gi)) scanAssembly(scanner, index)
  return scanner.findings.hasObstacles
}
