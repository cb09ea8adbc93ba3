import { absolutePath, folderOf, isDevice } from '../../../base/paths/file-name.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { Reads } from '../../../inputs/reads.ts'
import { joinedPath } from '../includes/header-name.ts'
import { type LinkPart, readLinkPart, UNKNOWN_PART } from './link-part.ts'
import type { LinkerAnswer } from './linker-answers.ts'
import type { LibraryForm, LinkerInput } from './linker-call.ts'
import type { LinkerQuery } from './linker-query.ts'
import type { ScriptInput } from './linker-script.ts'

// The limits bound how much a link may read, since the agent blocks while it hashes new files.
const MIB = 1024 * 1024
/** A configure test reads a dozen of the compiler's own files and a few per library, and is too quick to hash LLVM. */
export const TEST_LIMITS = { filesMax: 256, fileMaxBytes: 32 * MIB, totalMaxBytes: 512 * MIB }
/** Hashing this much takes a second or two, once for each version of a file. */
export const LINK_LIMITS = { filesMax: 16_384, fileMaxBytes: 256 * MIB, totalMaxBytes: 512 * MIB }
/** Classified inputs, about 100 bytes each: those of the largest link, twice. */
export const PARTS_MAX = 2 * LINK_LIMITS.filesMax
const LINK_PART = { of: readLinkPart, keptMax: PARTS_MAX }

export interface LinkWalkInit {
  readonly cwd: string
  readonly pass: number
  readonly query: LinkerQuery
  readonly answer: LinkerAnswer
  readonly limits: typeof LINK_LIMITS
  /** Whether the linker reads the dependencies of shared libraries. */
  readonly readsNeeded: boolean
}

type Shared = Extract<LinkPart, { kind: 'shared' }>

/** Collects the inputs of one link. Where linkers search in different orders, it takes every candidate. */
export class LinkWalk {
  readonly files = new Set<FileEntry>()
  readonly missing = new Set<FileEntry>()
  /** The objects and archives among `files`. */
  readonly linked = new Map<FileEntry, LinkPart>()
  readonly #table: PathTable
  readonly #init: LinkWalkInit
  /** The library search path. */
  readonly #folders: readonly string[]
  readonly #visited = new Set<string>()
  readonly #sonames = new Set<string>()
  readonly #shared = new Map<string, Shared>()
  readonly #machines = new Set<string>()
  #bytes = 0
  #configured: readonly string[] | undefined

  constructor(table: PathTable, init: LinkWalkInit) {
    this.#table = table
    this.#init = init
    const { query, answer, cwd } = init
    const explicit = [...query.folders, ...answer.call.folders].map((path) => absolutePath(cwd, path))
    this.#folders = [...new Set([...explicit, ...answer.linkerFolders])]
  }

  /** Returns false if some input cannot be found. */
  run(): boolean {
    const { query, answer, cwd, readsNeeded } = this.#init
    const { call, linker, absentFolders, specs } = answer
    for (const path of absentFolders) this.#lookAt(path)
    const specsFiles = [...specs.read, ...specs.passed].filter((path) => this.#lookAt(path) === 'file')
    const programs = [linker, call.program, ...call.plugins, ...specsFiles]
    return (
      programs.every((path) => this.#take(absolutePath(cwd, path)) !== undefined) &&
      [...call.inputs, ...query.libraries].every((input) => this.#input(input)) &&
      // A linker skips a library for another machine, and takes one that comes later.
      this.#machines.size <= 1 &&
      (!readsNeeded || this.#openNeeded()) &&
      // Paths such as `/proc/self/cwd/lib` and `/dev/fd/3` lead the linker to other files than the node.
      ![...this.files, ...this.missing].some(({ path }) => isDevice(path))
    )
  }

  #input(input: LinkerInput): boolean {
    if (input.kind === 'library') return this.#library(input.name, input.form)
    const path = absolutePath(this.#init.cwd, input.path)
    if (input.kind === 'data') return this.#take(path) !== undefined
    if (input.kind === 'file') return this.#comesFirst(path) && this.#open(path, input.form)
    // A `-T` script that is not in the working directory is searched on the library path.
    const candidates = this.#lookAt(path) === 'absent' ? this.#candidatesOf(input.path, path) : [path]
    const existing = candidates.filter((candidate) => this.#lookAt(candidate) !== 'absent')
    return existing.length > 0 && existing.every((candidate) => this.#script(candidate, input.form))
  }

  /** The driver takes its own files from the first directory that has them, so the earlier ones must still lack them. */
  #comesFirst(path: string): boolean {
    const { driverFolders } = this.#init.answer
    const name = path.slice(path.lastIndexOf('/') + 1)
    const found = driverFolders.findIndex((folder) => joinedPath(folder, name) === path)
    return driverFolders
      .slice(0, Math.max(found, 0))
      .every((folder) => this.#lookAt(joinedPath(folder, name)) === 'absent')
  }

  /** Opens the first file on the search path that satisfies `-lNAME` or `-l:FILE`. */
  #library(name: string, form: LibraryForm): boolean {
    if (!this.#isNew(`library ${form} ${name}`)) return true
    const names = name.startsWith(':')
      ? [name.slice(1)]
      : [...(form === 'any' ? [`lib${name}.so`] : []), `lib${name}.a`]
    for (const path of this.#folders.flatMap((folder) => names.map((file) => joinedPath(folder, file)))) {
      const state = this.#lookAt(path)
      if (state !== 'absent') return state === 'file' && this.#open(path, form)
    }
    return false
  }

  #open(path: string, form: LibraryForm): boolean {
    if (!this.#isNew(`file ${form} ${path}`)) return true
    const { entry, part } = this.#parse(path) ?? {}
    if (entry === undefined || part === undefined || part.kind === 'unknown') return false
    if (part.kind === 'script') return part.inputs?.every((input) => this.#ofScript(input, path, form)) ?? false
    if (part.machine !== undefined) this.#machines.add(part.machine)
    if (part.kind === 'shared') {
      this.#sonames.add(part.soname ?? entry.name)
      this.#shared.set(path, part)
      return true
    }
    this.linked.set(entry, part)
    return part.kind === 'object' || part.paths.every((name) => this.#open(absolutePath(folderOf(path), name), form))
  }

  #ofScript(input: ScriptInput, script: string, form: LibraryForm): boolean {
    if (input.kind === 'library') return this.#library(input.name, form)
    const existing = this.#candidatesOf(input.path, script).filter((path) => this.#lookAt(path) !== 'absent')
    return existing.length > 0 && existing.every((path) => this.#open(path, form))
  }

  /** A relative path in a script is searched in the working directory, the script's directory and the library path. */
  #candidatesOf(name: string, script: string): readonly string[] {
    const folders = name.startsWith('/') ? ['/'] : [this.#init.cwd, folderOf(script), ...this.#folders]
    return folders.map((folder) => absolutePath(folder, name))
  }

  /** Opens a `-T` script, and every file that one of its words names: even a section description can load an object. */
  #script(path: string, form: LibraryForm): boolean {
    if (!this.#isNew(`script ${form} ${path}`)) return true
    const part = this.#parse(path)?.part
    if (part?.kind !== 'script') return this.#open(path, form)
    return part.words.every((word) => {
      if (word.startsWith('-l')) return this.#library(word.slice(2), form)
      return this.#candidatesOf(word, path).every(
        (candidate) => this.#lookAt(candidate) !== 'file' || this.#script(candidate, form),
      )
    })
  }

  /** Opens the dependencies of shared libraries. The linker reads their symbols but copies nothing from them. */
  #openNeeded(): boolean {
    // The map grows during iteration.
    for (const [path, { needed, runPaths }] of this.#shared) {
      const names = needed.filter((name) => !this.#sonames.has(name))
      const folders = names.length === 0 ? [] : this.#loaderFolders(path, runPaths)
      if (folders === undefined || !names.every((name) => this.#dependency(name, folders))) return false
    }
    return true
  }

  #loaderFolders(library: string, runPaths: readonly string[]): readonly string[] | undefined {
    const { query, answer, cwd } = this.#init
    this.#configured ??= configuredFolders(this.#table)
    const origins = [library, answer.call.outputs[0] ?? 'a.out'].map((path) => folderOf(absolutePath(cwd, path)))
    const named = [...answer.call.runPaths, ...query.loaderFolders, ...runPaths].flatMap((folder) =>
      origins.map((origin) => folder.replaceAll(/\$ORIGIN|\$\{ORIGIN\}/g, () => origin)),
    )
    if (this.#configured === undefined || named.some((folder) => folder.includes('$'))) return undefined
    const given = named.map((folder) => absolutePath(cwd, folder))
    return [...new Set([...given, ...this.#configured, ...this.#folders, '/lib', '/usr/lib'])]
  }

  #dependency(name: string, folders: readonly string[]): boolean {
    const candidates = (name.includes('/') ? [this.#init.cwd, ...folders] : folders).map((folder) =>
      absolutePath(folder, name),
    )
    const existing = candidates.filter((path) => this.#lookAt(path) !== 'absent')
    const isShared = (path: string) => {
      const part = this.#parse(path)?.part
      if (part?.kind !== 'shared') return false
      if (this.#machines.has(part.machine ?? '')) this.#shared.set(path, part)
      return true
    }
    return existing.length > 0 && existing.every(isShared)
  }

  #isNew(visit: string): boolean {
    return this.#visited.size < this.#visited.add(visit).size
  }

  /** Records an input file. Returns undefined if it is missing or unreadable, or exceeds a limit. */
  #take(path: string): FileEntry | undefined {
    const entry = this.#add(path)
    return entry && this.#table.content(entry) && entry
  }

  /** Like `#take`. Parsing comes first, so that a new file is read and hashed only once. */
  #parse(path: string): { readonly entry: FileEntry; readonly part: LinkPart } | undefined {
    const entry = this.#add(path)
    if (entry === undefined) return undefined
    const part = this.#table.fact(entry, LINK_PART) ?? UNKNOWN_PART
    return this.#table.content(entry) && { entry, part }
  }

  #add(path: string): FileEntry | undefined {
    const { pass, limits } = this.#init
    const entry = this.#table.lookup(path, pass)
    if (entry.stat === undefined || entry.stat.size > limits.fileMaxBytes) return undefined
    if (!this.files.has(entry)) this.#bytes += entry.stat.size
    this.files.add(entry)
    const fits = this.files.size <= limits.filesMax && this.#bytes <= limits.totalMaxBytes
    return fits ? entry : undefined
  }

  /** Returns the state of `path`, and records it as a failed lookup if it is absent. */
  #lookAt(path: string): FileEntry['state'] {
    const entry = this.#table.lookup(path, this.#init.pass)
    if (entry.state === 'absent') this.missing.add(entry)
    return entry.state
  }
}

/** bfd reads the first of these that exists; the first is below its usual installation prefix. */
const CONFIGURATIONS = ['/usr/etc/ld.so.conf', '/etc/ld.so.conf']
const CONFIGURATION_MAX_BYTES = 64 * 1024
const INCLUDE_MAX_DEPTH = 4

/** The directories in `ld.so.conf`, where bfd looks for the dependencies of shared libraries. Undefined if unknown. */
function configuredFolders(disk: Reads): readonly string[] | undefined {
  const folders: string[] = []
  const read = (path: string, depth: number): boolean => {
    const text = disk.read(path, CONFIGURATION_MAX_BYTES)?.toString() ?? ''
    return text.split('\n').every((line) => {
      const [first = '', ...patterns] = line.replace(/#.*/, '').trim().split(/\s+/)
      if (first !== 'include') {
        if (first.startsWith('/')) folders.push(first.replace(/=.*/, ''))
        return true
      }
      const included = patterns.map((pattern) => matching(disk, absolutePath(folderOf(path), pattern)))
      return depth < INCLUDE_MAX_DEPTH && included.every((paths) => paths?.every((file) => read(file, depth + 1)))
    })
  }
  return CONFIGURATIONS.every((path) => read(path, 0)) ? folders : undefined
}

/** Expands a pattern of the form `DIRECTORY/*SUFFIX`. */
function matching(disk: Reads, pattern: string): readonly string[] | undefined {
  if (!/[*?[]/.test(pattern)) return [pattern]
  const [, folder, suffix = ''] = /^([^*?[]*)\/\*([^*?[/]*)$/.exec(pattern) ?? []
  if (folder === undefined) return undefined
  const names = disk.stat(folder) === undefined ? [] : disk.list(folder)
  return names?.filter((name) => name.endsWith(suffix)).map((name) => joinedPath(folder, name))
}
