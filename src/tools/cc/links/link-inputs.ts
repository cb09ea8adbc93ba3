import type { TreeFile } from '../../../action/input-tree.ts'
import type { Clock } from '../../../base/clock.ts'
import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { absolutePath, isDevice } from '../../../base/paths/file-name.ts'
import { type InputPath, type InputPaths, pathsIn } from '../../../cache/inputs/input-check.ts'
import { noting } from '../../../inputs/dependencies.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { isArchive, readArchive } from '../../../toolchain/formats/archive.ts'
import { Queries } from '../../../toolchain/queries.ts'
import type { CompilerStart } from '../../../toolchain/registry-entries.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { isApplesObject } from './hidden-inputs.ts'
import { LinkClosures, type LinkerKind } from './link-closure.ts'
import { isBitcode, type LinkPart } from './link-part.ts'
import { LINK_LIMITS } from './link-walk.ts'
import type { LinkQuery } from './linker-query.ts'
import { findMachOLink, type MachOLink } from './mach-o/mach-o-linkers.ts'

export interface LinkInputsComponents {
  readonly clock: Clock
  readonly table: PathTable
  readonly processes: ToolchainProcesses
  /** By default, drivers are not observed. */
  readonly queries?: Queries
}

/** Files as they were at one moment. Their paths are as a program opens them, and their times are left out. */
export interface FileSnapshot {
  readonly files: readonly TreeFile[]
  readonly paths: InputPaths
}

export interface InputSnapshot extends FileSnapshot {
  /** Whether no object makes the link use further files. This reads all new objects, and yields to other work. */
  isComplete(): Promise<boolean>
}

export interface LinkSnapshot extends InputSnapshot {
  readonly linker: Pick<LinkerKind, 'colours'>
  /** The sizes and times of further programs and their libraries, which are hashed only where those prove nothing. */
  readonly programs: string
  /** The options that the driver gives an ELF linker. */
  readonly settings?: string
  /** The main output first. */
  readonly outputs: readonly string[]
  /** Set for Mach-O. The files are then only those that the command names, and the linker has to report the others. */
  readonly machO?: MachOLink
}

/** What an input of a Mach-O link is. An archive's digest leaves out its times. */
type MachOPart =
  | { readonly kind: 'object' | 'data' | 'unknown' }
  | { readonly kind: 'archive'; readonly digest: Sha256Hex; readonly members: readonly (string | undefined)[] }

/** Stands for the contents of a directory, of which only the existence counts. */
const FOLDER_DIGEST = sha256('hybridgrid directory')

/** Verdicts on objects and archives, about 100 bytes each: those of several large projects. */
const MACH_O_PART = { of: readMachOPart, keptMax: 32_768 }
/** How long the search for hidden inputs may block the agent at a time. */
const SEARCH_SLICE_MS = 10

/** Takes snapshots of what links without a source read. */
export class LinkInputs {
  readonly machO: { find(start: CompilerStart): Promise<MachOLink | string> }
  readonly #clock: Clock
  readonly #files: PathTable
  readonly #closures: LinkClosures

  constructor({ clock, table, processes, queries = new Queries({ clock, processes }) }: LinkInputsComponents) {
    this.machO = { find: (start) => findMachOLink({ table, processes, queries }, start) }
    this.#clock = clock
    this.#files = table
    this.#closures = new LinkClosures({ files: table, processes, clock, queries })
  }

  /** The inputs of an ELF link. Undefined if they are not all known. */
  async ofLink(query: Omit<LinkQuery, 'pass'>): Promise<LinkSnapshot | undefined> {
    const pass = this.#files.passes.begin()
    const found = await this.#closures.find({ ...query, pass })
    if (found === undefined) return undefined
    const { answer, linker, linked } = found
    const snapshot = this.#snapshot(found.files, [...found.missing, ...found.absentLinkers], linked)
    const [output = 'a.out', ...overriding] = answer.call.outputs
    if (snapshot === undefined || overriding.length > 0) return undefined
    const stamps = answer.programs.flatMap((path): (readonly unknown[])[] => {
      const entry = this.#files.lookup(path, pass)
      const { stat } = entry
      if (stat?.period !== undefined) return [[path, this.#files.content(entry)?.digest]]
      if (stat !== undefined) noting()?.add({ kind: 'stat', path, stat }) // Even if it is also an input.
      return stat === undefined ? [] : [[path, stat.size, stat.mtimeMs, stat.ctimeMs]]
    })
    if (stamps.some(([, state]) => state === undefined)) return undefined
    return {
      ...snapshot,
      linker,
      programs: JSON.stringify(stamps),
      settings: answer.settings,
      outputs: [output, ...answer.call.extraOutputs],
      isComplete: this.#completeness(linked.keys()),
    }
  }

  /** What is known of a Mach-O link before it runs. Undefined if it cannot be cached. */
  async ofMachOLink(query: CompilerStart): Promise<LinkSnapshot | undefined> {
    noting()?.addObstacle('a debug map holds the times of the objects')
    const link = await this.machO.find(query)
    if (typeof link === 'string') return undefined
    const { command, setup, colours } = link
    const snapshot = this.ofPaths(query.cwd, [...command.files, ...command.folders, ...command.candidates])
    const programs = JSON.stringify([setup, command.args])
    return snapshot && { ...snapshot, linker: { colours }, programs, outputs: [command.output], machO: link }
  }

  /** What a Mach-O linker finds at these paths. Undefined if one cannot be read or is a thin archive, or beyond a limit. */
  ofPaths(cwd: string, names: readonly string[]): InputSnapshot | undefined {
    const entries = this.#existing(cwd, names)
    const regular = entries.filter(({ state }) => state !== 'folder')
    const sizes = regular.map(({ stat }) => stat?.size ?? 0)
    const fits =
      sizes.length <= LINK_LIMITS.filesMax &&
      sizes.every((size) => size <= LINK_LIMITS.fileMaxBytes) &&
      sizes.reduce((sum, size) => sum + size, 0) <= LINK_LIMITS.totalMaxBytes
    if (!fits || names.some((name) => isDevice(absolutePath(cwd, name)))) return undefined
    const parts = new Map(regular.map((entry) => [entry, this.#files.fact(entry, MACH_O_PART)]))
    const snapshot = this.#snapshot(regular, pathsIn(cwd, names), parts)
    if (snapshot === undefined || [...parts.values()].some((part) => (part?.kind ?? 'unknown') === 'unknown'))
      return undefined
    const folders = entries
      .filter(({ state }) => state === 'folder')
      .map(({ path }) => ({ path, digest: FOLDER_DIGEST, bytes: 0, mtimeSeconds: 0 }))
    const objects = regular.filter((entry) => parts.get(entry)?.kind !== 'data')
    return { ...snapshot, files: [...snapshot.files, ...folders], isComplete: this.#completeness(objects) }
  }

  /** The names of the members of the archives at these paths. */
  membersOf(cwd: string, names: readonly string[]): ReadonlySet<string | undefined> {
    const parts = this.#existing(cwd, names).map((entry) => this.#files.fact(entry, MACH_O_PART))
    return new Set(parts.flatMap((part) => (part?.kind === 'archive' ? part.members : [])))
  }

  /** Those of the files that exist. Undefined if one cannot be read. */
  ofFiles(cwd: string, names: readonly string[]): FileSnapshot | undefined {
    return this.#snapshot(this.#existing(cwd, names), pathsIn(cwd, names))
  }

  #existing(cwd: string, names: readonly string[]): readonly FileEntry[] {
    const pass = this.#files.passes.begin()
    const entries = new Set(names.map((name) => this.#files.lookup(absolutePath(cwd, name), pass)))
    return [...entries].filter(({ state }) => state !== 'absent')
  }

  #snapshot(
    entries: readonly FileEntry[],
    probed: readonly InputPath[],
    parts?: ReadonlyMap<FileEntry, LinkPart | MachOPart | undefined>,
  ): FileSnapshot | undefined {
    const files: TreeFile[] = []
    for (const entry of entries) {
      const content = this.#files.content(entry)
      if (content === undefined || entry.stat === undefined) return undefined
      const part = parts?.get(entry)
      const digest = part?.kind === 'archive' ? part.digest : content.digest
      files.push({ path: entry.path, digest, bytes: content.bytes, mtimeSeconds: 0 })
    }
    return { files, paths: { files: entries, probed } }
  }

  #completeness(objects: Iterable<FileEntry>): InputSnapshot['isComplete'] {
    const search = this.#closures.searchHiddenInputs(objects)
    return async () => {
      let sliceEnd = 0
      for (const isFound of search) {
        if (isFound) return false
        if (this.#clock.now() < sliceEnd) continue
        await this.#clock.sleep(0)
        sliceEnd = this.#clock.now() + SEARCH_SLICE_MS
      }
      return true
    }
  }
}

function readMachOPart(bytes: Buffer): MachOPart {
  if (!isArchive(bytes)) return { kind: isApplesObject(bytes) || isBitcode(bytes) ? 'object' : 'data' }
  const archive = readArchive(bytes)
  if (archive === undefined || archive.paths.length > 0) return { kind: 'unknown' }
  return { kind: 'archive', digest: archive.digest(), members: archive.times.map(({ name }) => name) }
}
