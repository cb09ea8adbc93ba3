import { PairMap } from '../../../base/collections/pair-map.ts'
import { tidyPath } from '../../../base/paths/file-name.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import { candidatesFor, type Includer, includerKey, searchedName } from './candidates.ts'
import type { DirectiveScan, IncludeRequest } from './directive-scan.ts'
import { joinedPath } from './header-name.ts'
import { DIRECTIVES } from './scan-directives.ts'
import type { SearchPath } from './search-path.ts'
import { isProjectHeader, isStandardHeader, isSystemHeader } from './system-headers.ts'

/** A file together with the search directory it was found in, which determines what `#include_next` means in it. */
export interface IncludeNode {
  readonly entry: FileEntry
  /** The index of that search directory, or -1 if there is none. */
  readonly index: number
  readonly scan: DirectiveScan | undefined
  readonly resolutions: readonly Resolution[]
  /** As in `IncludeClosure`. */
  readonly namesFiles: boolean
  readonly marksSystem: boolean
  /** Whether its scan has found a use that names files only with some options or compilers. */
  readonly mayNameFiles: boolean
  /** Whether it has `#embed "x"`. */
  readonly embeds: boolean
  /** Whether its includes are all that it adds to a closure, as with nearly all headers. */
  readonly isOrdinary: boolean
  /** The last traversal that visited this node. */
  mark: number
}

/** The result of searching for one name from one starting point, including the failed lookups. */
export interface Resolution {
  readonly includer: Includer
  readonly request: IncludeRequest
  readonly absent: readonly FileEntry[]
  /** What exists under the name's first component but lacks the rest. It need not be a directory. */
  readonly entered: readonly FileEntry[]
  /** The source files found, whose includes must be followed. */
  readonly nodes: readonly IncludeNode[]
  /** The files found of which only the bytes or the existence matter. */
  readonly present: readonly FileEntry[]
  /** A path that exists but can be neither read nor skipped. */
  readonly blocked: FileEntry | undefined
  /** Whether the request is an assembler `.include`. */
  readonly assembled: boolean
  /** Whether the compiler may take a backslash in the name for a slash, as clang does with `-fms-extensions`. */
  readonly isAmbiguous: boolean
  /** Whether the name is absolute and outside the system's headers. */
  readonly mayMove: boolean
  /** What a directory earlier on the search path needs to change this result. Undefined if none would be searched. */
  readonly hiddenBy: RelativeName | undefined
  /** The last traversal that visited this resolution. */
  mark: number
}

/** A header's name, or its first directory. Resolutions share one object for each name. */
export interface RelativeName {
  readonly name: string
  /** The last traversal that looked for it. */
  mark: number
}

/** Shared by nodes with the same includes, such as `a/../b/x.h` and `b/x.h`. */
interface Location {
  /** The last traversal that followed those includes. */
  mark: number
}

/** Only the graph changes its nodes and resolutions. */
type Writable<T> = { -readonly [K in keyof T]: T[K] }

interface Node extends Writable<IncludeNode> {
  location: Location | undefined
  placedIn: string | undefined
  version: number
}

interface Search extends Writable<Resolution> {
  pass: number
}

/** What does not depend on the search path, so that all graphs share it. */
export class SharedTables {
  readonly locations = new PairMap<string, string, Location>()
  /** By directory and relative name. */
  readonly entries = new PairMap<string, string, FileEntry>()
  /** By a suffix and the entry to whose name it is added. */
  readonly suffixed = new PairMap<string, FileEntry, FileEntry>()

  get size(): number {
    return this.locations.size + this.entries.size + this.suffixed.size
  }
}

export interface IncludeGraphInit {
  readonly searchPath: SearchPath
  readonly family: CompilerFamily
}

/**
 * The include graph for one search path. Each file's includes are resolved once. After that they are only revalidated,
 * once per pass, by checking that found files still exist and absent ones are still absent.
 */
export class IncludeGraph {
  /** The longest relative name by which any search has found a file. */
  readonly foundAs = new WeakMap<FileEntry, string>()
  readonly #files: PathTable
  readonly #searchPath: SearchPath
  readonly #family: CompilerFamily
  readonly #nodes = new PairMap<number, string, Node>()
  readonly #searches = new PairMap<string, string, Search>()
  readonly #names = new Map<string, RelativeName>()
  readonly #shared: SharedTables

  constructor(
    { files, shared }: { readonly files: PathTable; readonly shared: SharedTables },
    { searchPath, family }: IncludeGraphInit,
  ) {
    this.#files = files
    this.#shared = shared
    this.#searchPath = searchPath
    this.#family = family
  }

  get size(): number {
    return this.#nodes.size + this.#searches.size
  }

  node(entry: FileEntry, index: number): IncludeNode {
    const cached = this.#nodes.get(index, entry.path)
    if (cached !== undefined) return cached
    const node: Node = {
      entry,
      index,
      namesFiles: false,
      mayNameFiles: false,
      marksSystem: false,
      embeds: false,
      isOrdinary: false,
      location: undefined,
      placedIn: undefined,
      version: -1,
      scan: undefined,
      resolutions: NONE,
      mark: -1,
    }
    return this.#nodes.set(index, entry.path, node)
  }

  /** The entry must be fresh. */
  location(given: IncludeNode): Location {
    const node = given as Node // All nodes are made by `node`.
    const { folder, name } = node.entry
    if (node.location === undefined || node.placedIn !== folder.identity) {
      node.placedIn = folder.identity
      const place = `${node.index} ${folder.identity ?? folder.path}`
      const { locations } = this.#shared
      node.location = locations.get(place, name) ?? locations.set(place, name, { mark: -1 })
    }
    return node.location
  }

  /** Whether `open` has nothing to do. */
  isOpen(node: IncludeNode): boolean {
    return (node as Node).version === node.entry.version && node.scan !== undefined
  }

  /** Updates the includes of a node if its content has changed. The entry must have been refreshed in this pass. */
  open(given: IncludeNode, cwd: string): IncludeNode {
    const node = given as Node // All nodes are made by `node`.
    if (this.isOpen(node)) return node
    const scan = this.#files.fact(node.entry, DIRECTIVES)
    const includer = { folder: node.entry.folder.path, index: node.index, cwd }
    node.version = node.entry.version
    node.scan = scan
    node.namesFiles = scan?.namesFiles === true && !isStandardHeader(node.entry.path)
    const mayName = scan !== undefined && (scan.asserts || scan.namesOwnFunction || scan.mayPasteBuiltin)
    node.mayNameFiles = mayName && isProjectHeader(node.entry.path)
    node.marksSystem = scan?.marksSystem === true && !isSystemHeader(node.entry.path)
    const { readsLineMarkerFiles } = FAMILIES[this.#family].includes
    const requests = scan?.requests.filter(({ start }) => start !== 'marker' || readsLineMarkerFiles) ?? []
    node.embeds = requests.some(({ start }) => start === 'embed-quote')
    const isSpecial =
      node.namesFiles || node.mayNameFiles || node.marksSystem || node.embeds || node.entry.stat?.link !== undefined
    node.isOrdinary = !isSpecial && scan !== undefined && hasOnlyIncludes(scan)
    node.resolutions = requests.map((request) => this.#search(includer, request))
    return node
  }

  /** Resolves a request from the given including file. The result is valid for `pass`. */
  resolve(includer: Includer, request: IncludeRequest, pass: number): Resolution {
    return this.check(this.#search(includer, request), pass)
  }

  /** Revalidates a resolution for `pass`, searching again if necessary. */
  check(given: Resolution, pass: number): Resolution {
    const search = given as Search
    if (search.pass >= pass) return search
    if (search.pass === -1 || !this.#isValid(search, pass)) this.#runSearch(search, pass)
    search.pass = pass
    return search
  }

  /**
   * Returns the candidate precompiled headers, without revalidating them. gcc tries `x.h.gch`, a file or a directory,
   * before `x.h` in each search directory; clang tries `.pch` and `.gch` next to a forced include.
   */
  precompiledFor({ request, absent, nodes }: Resolution, earlier: readonly FileEntry[]): readonly FileEntry[] {
    const candidates: FileEntry[] = []
    for (const header of [...earlier, ...absent, ...nodes.map(({ entry }) => entry)]) {
      if (!request.name.endsWith(header.name)) continue
      for (const suffix of FAMILIES[this.#family].precompiled.suffixes) candidates.push(this.#beside(header, suffix))
    }
    return candidates
  }

  #beside(header: FileEntry, suffix: string): FileEntry {
    const { suffixed } = this.#shared
    const known = suffixed.get(suffix, header)
    return (
      known ?? suffixed.set(suffix, header, this.#files.entry(joinedPath(header.folder.path, header.name + suffix)))
    )
  }

  #search(includer: Includer, request: IncludeRequest): Search {
    const from = includerKey(includer, request.start)
    const key = request.purpose === 'text' ? from : `presence ${from}`
    const cached = this.#searches.get(key, request.name)
    if (cached !== undefined) return cached
    const search: Search = {
      includer,
      request,
      entered: NONE,
      absent: NONE,
      nodes: NONE,
      present: NONE,
      mayMove: request.start !== 'marker' && MAY_MOVE.test(request.name),
      isAmbiguous: this.#isAmbiguous(includer, request),
      blocked: undefined,
      assembled: request.start === 'assembler' && request.purpose === 'text',
      hiddenBy: undefined,
      pass: -1,
      mark: -1,
    }
    return this.#searches.set(key, request.name, search)
  }

  #isAmbiguous(includer: Includer, { start, name }: IncludeRequest): boolean {
    if (!name.includes('\\') || start === 'marker') return false
    return FAMILIES[this.#family].includes.mayConvertBackslashes && searchedName(includer, name) === name
  }

  #isValid({ entered, absent, nodes, present, blocked }: Search, pass: number): boolean {
    for (const entry of entered) if (this.#files.refresh(entry, pass).state === 'absent') return false
    for (const entry of absent) if (this.#files.refresh(entry, pass).state !== 'absent') return false
    for (const { entry } of nodes) if (this.#files.refresh(entry, pass).state !== 'file') return false
    for (const entry of present) if (this.#files.refresh(entry, pass).state !== 'file') return false
    return blocked === undefined
  }

  #runSearch(search: Search, pass: number): void {
    const entered: FileEntry[] = []
    const absent: FileEntry[] = []
    const nodes: IncludeNode[] = []
    const present: FileEntry[] = []
    search.blocked = undefined
    const { includer, request } = search
    const { candidates, takesAll } = candidatesFor(this.#searchPath, includer, request.start, request.name)
    const first = firstFolderOf(request.name)
    const searched = searchedName(includer, request.name)
    const resumes = request.start === 'next' && includer.index !== -1
    let searchesPath = !searched.startsWith('/') && !resumes
    for (const { folder, name, index } of candidates) {
      // One absent `llvm` stands for hundreds of failed lookups of `llvm/…`.
      const top = first !== undefined && name === request.name ? this.#lookup(folder, first, pass) : undefined
      const entry = top?.state === 'absent' ? top : this.#lookup(folder, name, pass)
      // A search skips a directory that has the header's name.
      if (entry.state === 'absent' || entry.state === 'folder') {
        if (top !== undefined && top !== entry) entered.push(top)
        absent.push(entry)
        continue
      }
      if (entry.state === 'blocked' && request.start === 'marker') break // gcc just quotes no source line.
      if (entry.state === 'blocked') search.blocked = entry
      else if (request.purpose === 'text') nodes.push(this.node(entry, index))
      else present.push(entry)
      const relative = searched.startsWith('/') ? '' : tidyPath(name)
      if (relative.length > (this.foundAs.get(entry)?.length ?? 0)) this.foundAs.set(entry, relative)
      if (!takesAll && index === -1) searchesPath = false
      if (!takesAll || search.blocked !== undefined) break
    }
    search.hiddenBy = searchesPath ? this.#name(first ?? searched) : undefined
    search.entered = compact(entered)
    search.absent = compact(absent)
    search.nodes = compact(nodes)
    search.present = compact(present)
  }

  #name(name: string): RelativeName {
    return this.#names.getOrInsertComputed(name, () => ({ name, mark: -1 }))
  }

  #lookup(folder: string, name: string, pass: number): FileEntry {
    return this.#files.refresh(this.entry(folder, name), pass)
  }

  /** The entry for a name in a directory, without revalidating it. */
  entry(folder: string, name: string): FileEntry {
    const { entries } = this.#shared
    return entries.get(folder, name) ?? entries.set(folder, name, this.#files.entry(joinedPath(folder, name)))
  }
}

function hasOnlyIncludes(scan: DirectiveScan): boolean {
  const uses = scan.usesDate || scan.usesTime || scan.usesTimestamp || scan.usesModules || scan.hasUnicodeSpace
  return !uses && scan.opaque === undefined && scan.computed.length + scan.watchedMacros.length === 0
}

const MAY_MOVE = /^(?:\/(?!usr\/include\/)|[A-Za-z]:)/
const NONE: readonly never[] = []

/** The directory without which `name` leads nowhere. Unusual names have none: Windows resolves `..` without looking. */
export function firstFolderOf(name: string): string | undefined {
  return name.includes('./') ? undefined : /^[\w+-]+(?=\/[\w+./-]{1,128}$)/.exec(name)?.[0]
}

/** `push` reserves room for 16 more elements, which a copy lacks. */
function compact<T>(list: readonly T[]): readonly T[] {
  return list.length === 0 ? NONE : list.slice()
}
