import type { CompilerFamily } from '../../../compiler/calls/invocation.ts'
import { FAMILIES } from '../../../compiler/families/families.ts'
import type { DirectiveScan, IncludeRequest } from '../../../compiler/includes/directive-scan.ts'
import { joinedPath } from '../../../compiler/includes/header-name.ts'
import type { FileEntry, KnownFiles } from '../../../compiler/includes/known-files.ts'
import { candidatesFor, type Includer, includerKey } from './candidates.ts'
import type { SearchPath } from './search-path.ts'

/** A file together with the search directory it was found in, which determines what `#include_next` means in it. */
export interface IncludeNode {
  readonly entry: FileEntry
  /** The index of that search directory, or -1 if there is none. */
  readonly index: number
  readonly scan: DirectiveScan | undefined
  readonly resolutions: readonly Resolution[]
  /** The last traversal that visited this node. */
  mark: number
}

/** The result of searching for one name from one starting point, including the failed lookups. */
export interface Resolution {
  readonly request: IncludeRequest
  readonly absent: readonly FileEntry[]
  /** The source files found, whose includes must be followed. */
  readonly nodes: readonly IncludeNode[]
  /** The files found of which only the bytes or the existence matter. */
  readonly present: readonly FileEntry[]
  /** A path that exists but can be neither read nor skipped. */
  readonly blocked: FileEntry | undefined
  /** Whether the request is an assembler `.include`. */
  readonly assembled: boolean
  /** The last traversal that visited this resolution. */
  mark: number
}

interface Node extends IncludeNode {
  location: string
  placedIn: string | undefined
  version: number
  scan: DirectiveScan | undefined
  resolutions: readonly Resolution[]
}

interface Search extends Resolution {
  readonly includer: Includer
  absent: FileEntry[]
  nodes: Node[]
  present: FileEntry[]
  blocked: FileEntry | undefined
  /** Precompiled headers that may be used instead; computed on demand. */
  precompiled: readonly FileEntry[] | undefined
  epoch: number
}

export interface IncludeGraphInit {
  readonly searchPath: SearchPath
  readonly family: CompilerFamily
}

/**
 * The include graph for one search path. Each file's includes are resolved once. After that they are only revalidated,
 * once per epoch, by checking that found files still exist and absent ones are still absent.
 */
export class IncludeGraph {
  readonly #files: KnownFiles
  readonly #searchPath: SearchPath
  readonly #family: CompilerFamily
  readonly #nodes = new Map<string, Node>()
  readonly #searches = new Map<string, Search>()

  constructor({ files }: { readonly files: KnownFiles }, { searchPath, family }: IncludeGraphInit) {
    this.#files = files
    this.#searchPath = searchPath
    this.#family = family
  }

  get size(): number {
    return this.#nodes.size + this.#searches.size
  }

  node(entry: FileEntry, index: number): IncludeNode {
    return this.#node(entry, index)
  }

  #node(entry: FileEntry, index: number): Node {
    const key = `${index} ${entry.path}`
    const cached = this.#nodes.get(key)
    if (cached !== undefined) return cached
    const node: Node = {
      entry,
      index,
      location: '',
      placedIn: undefined,
      version: -1,
      scan: undefined,
      resolutions: [],
      mark: -1,
    }
    this.#nodes.set(key, node)
    return node
  }

  /** Returns a key that is equal for nodes with the same includes, whatever their paths. The entry must be fresh. */
  location(given: IncludeNode): string {
    const node = given as Node // All nodes are made by `node`.
    const { folder, name } = node.entry
    if (node.placedIn === undefined || node.placedIn !== folder.identity) {
      node.placedIn = folder.identity
      node.location = `${node.index} ${folder.identity ?? folder.path}/${name}`
    }
    return node.location
  }

  /** Updates the includes of a node if its content has changed. The entry must have been refreshed in this epoch. */
  open(given: IncludeNode, cwd: string): IncludeNode {
    const node = given as Node // All nodes are made by `node`.
    if (node.version === node.entry.version && node.scan !== undefined) return node
    const scan = this.#files.scan(node.entry)
    const includer = { folder: node.entry.folder.path, index: node.index, cwd }
    node.version = node.entry.version
    node.scan = scan
    const requests = scan?.requests.filter((request) => this.#isFollowed(request)) ?? []
    node.resolutions = requests.map((request) => this.#search(includer, request))
    return node
  }

  #isFollowed({ start }: IncludeRequest): boolean {
    return start !== 'marker' || FAMILIES[this.#family].includes.readsLineMarkerFiles
  }

  /** Resolves a request from the given including file. The result is valid for `epoch`. */
  resolve(includer: Includer, request: IncludeRequest, epoch: number): Resolution {
    return this.check(this.#search(includer, request), epoch)
  }

  /** Revalidates a resolution for `epoch`, searching again if necessary. */
  check(given: Resolution, epoch: number): Resolution {
    const search = given as Search
    if (search.epoch >= epoch) return search
    if (search.epoch === -1 || !this.#isValid(search, epoch)) this.#runSearch(search, epoch)
    search.epoch = epoch
    return search
  }

  /**
   * Returns the candidate precompiled headers, without revalidating them. gcc tries `x.h.gch`, a file or a directory,
   * before `x.h` in each search directory; clang tries `.pch` and `.gch` next to a forced include.
   */
  precompiledFor(given: Resolution, family: CompilerFamily): readonly FileEntry[] {
    const search = given as Search
    search.precompiled ??= [...search.absent, ...search.nodes.map(({ entry }) => entry)].flatMap(({ path }) =>
      FAMILIES[family].precompiled.suffixes.map((suffix) => this.#files.entry(path + suffix)),
    )
    return search.precompiled
  }

  #search(includer: Includer, request: IncludeRequest): Search {
    const key = `${request.purpose} ${includerKey(includer, request.start)}\0${request.name}`
    const cached = this.#searches.get(key)
    if (cached !== undefined) return cached
    const search: Search = {
      includer,
      request,
      absent: [],
      nodes: [],
      present: [],
      blocked: undefined,
      assembled: request.start === 'assembler' && request.purpose === 'text',
      precompiled: undefined,
      epoch: -1,
      mark: -1,
    }
    this.#searches.set(key, search)
    return search
  }

  #isValid({ absent, nodes, present, blocked }: Search, epoch: number): boolean {
    for (const entry of absent) if (!isSkipped(this.#files.refresh(entry, epoch))) return false
    for (const { entry } of nodes) if (this.#files.refresh(entry, epoch).state !== 'file') return false
    for (const entry of present) if (this.#files.refresh(entry, epoch).state !== 'file') return false
    return blocked === undefined
  }

  #runSearch(search: Search, epoch: number): void {
    search.absent = []
    search.nodes = []
    search.present = []
    search.blocked = undefined
    search.precompiled = undefined
    const { includer, request } = search
    const { candidates, takesAll } = candidatesFor(this.#searchPath, includer, request.start, request.name)
    for (const { folder, name, index } of candidates) {
      const entry = this.#files.lookup(joinedPath(folder, name), epoch)
      if (isSkipped(entry)) {
        search.absent.push(entry)
        continue
      }
      if (entry.state === 'blocked' && request.start === 'marker') return // gcc just quotes no source line.
      if (entry.state === 'blocked') search.blocked = entry
      else if (request.purpose === 'text') search.nodes.push(this.#node(entry, index))
      else search.present.push(entry)
      if (!takesAll || search.blocked !== undefined) return
    }
  }
}

/** A search skips a directory that has the header's name. */
function isSkipped({ state }: FileEntry): boolean {
  return state === 'absent' || state === 'folder'
}
