import { basename } from 'node:path'
import { HEADER } from '../../action/tree-files.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'
import { statStamp } from '../../base/files/file-stamp.ts'
import type { Row, Tables } from '../../base/state/tables.ts'
import {
  archiveMembers,
  type FilePart,
  fileStat,
  headDigest,
  headDigestOf,
  isArchiveName,
  wholeFile,
} from './file-parts.ts'
import { foldersOf, RepeatedRows } from './folder-lists.ts'
import { type DeferredLookup, InputFolders, type RecordedInputFolders } from './input-folders.ts'
import { type MarkerFiles, MarkerSearch } from './marker.ts'
import {
  insertOutput,
  lastRowAt,
  OUTPUT_TABLES,
  type Output,
  OutputSummary,
  pruneOutputs,
  rowsOfCopy,
  rowsOfMember,
  UNKNOWN_SIZE,
} from './output-tables.ts'
import { RecordFile, type RecordFileComponents } from './record-file.ts'
import { isSourceName } from './source-records.ts'

/** More archives than a large program is linked from. */
const ARCHIVES_MAX = 1_024

export interface OutputRecordsComponents extends RecordFileComponents {
  readonly files: MarkerFiles
  /** Adds the outputs of the hits that launchers have served by themselves. */
  readonly reports?: { catchUp(): void } | undefined
}

/** The outputs of a running call. */
export interface RunningOutputs {
  /** Records them at once, because the compiler may outlive this node. */
  provedPrivate(): void
  /** Records the contents of a private one while the build still waits: its next step may move the file. */
  wrote(path: string, contents: Uint8Array): void
  /** Returns whether they have proved private. `held` has those that will be written later. Safe to repeat. */
  end(held?: ReadonlyMap<string, Uint8Array>): boolean
}

interface NotedOutput extends Output {
  readonly folders: readonly string[]
  readonly isPrivate: boolean
  readonly deferred: readonly DeferredLookup[]
}

/** `inputFolders` holds until an output with the name or size of a member is recorded. */
interface Archive {
  readonly members: readonly FilePart[]
  readonly namesAndSizes: ReadonlySet<string | number | undefined>
  inputFolders?: RecordedInputFolders | undefined
}

/**
 * Remembers what each output of a call was made from. Programs such as `ar` and `cp` run unseen, so an output is also
 * recognized elsewhere and inside archives: by its name and size or, if it is private, by its contents. Paths are real paths.
 */
export class OutputRecords extends RecordFile<NotedOutput> {
  readonly #files: MarkerFiles
  readonly #reports: OutputRecordsComponents['reports']
  readonly #running = new Map<InputFolders, readonly string[]>()
  readonly #archives = lruCache<string, Archive>(ARCHIVES_MAX)
  #summary: OutputSummary | undefined

  constructor(components: OutputRecordsComponents) {
    super(components, {
      kind: OUTPUT_TABLES,
      apply: (tables, outputs) => this.#insert(tables, outputs),
      prune: (tables) => {
        pruneOutputs(tables)
        this.#summary = undefined
      },
    })
    this.#files = components.files
    this.#reports = components.reports
  }

  begin(inputFolders: InputFolders, paths: readonly string[]): RunningOutputs {
    const before = paths.map(stampOf)
    let isPrivate = false
    const mayBePrivate = () => isPrivate || inputFolders.deferred.size > 0
    const examine = (path: string, at: number): readonly Output[] => {
      const stat = fileStat(path)
      if (stat === undefined) return isPrivate ? [unknownOutput(path)] : []
      if (statStamp(stat) === before[at]) return isPrivate ? [{ path, bytes: undefined, digest: undefined }] : []
      const digest = mayBePrivate() ? (headDigest(wholeFile(path, stat.size)) ?? '') : undefined
      return [{ path, bytes: stat.size, digest }]
    }
    this.#running.set(inputFolders, paths)
    for (const path of paths) this.#summary?.add({ path })
    return {
      provedPrivate: () => {
        if (isPrivate || !this.#running.has(inputFolders)) return
        isPrivate = true
        this.#add(inputFolders, paths.map(unknownOutput))
        if (this.isAvailable) this.write()
      },
      wrote: (path, contents) => {
        if (mayBePrivate() && paths.includes(path))
          this.#add(inputFolders, [{ path, bytes: contents.length, digest: headDigestOf(contents) }])
      },
      end: (held) => {
        const describe = (path: string, at: number): readonly Output[] => {
          const contents = held?.get(path)
          if (contents === undefined) return examine(path, at)
          return [{ path, bytes: contents.length, digest: mayBePrivate() ? headDigestOf(contents) : undefined }]
        }
        if (this.#running.delete(inputFolders)) this.#add(inputFolders, paths.flatMap(describe))
        return isPrivate
      },
    }
  }

  /** Records outputs that a launcher has written by itself, and that may have moved since. Only private ones have a digest. */
  addFinished(inputFolders: InputFolders, outputs: readonly Output[]): void {
    this.#add(inputFolders, outputs)
    if (outputs.some(({ digest }) => digest !== undefined) && this.isAvailable) this.write()
  }

  /**
   * The input directories of the outputs that these files are or contain. Those of a running call may still grow. `headers` may list
   * other files too.
   */
  find(files: Iterable<string>, headers: () => readonly string[] = () => []): readonly RecordedInputFolders[] {
    this.#reports?.catchUp()
    const outputHeaders = (summary: OutputSummary) =>
      summary.headers.size === 0 ? [] : headers().filter((path) => summary.headers.has(path))
    const summary = this.#summary ?? this.read((tables) => this.#summaryOf(tables))
    if (summary === undefined) {
      const ofHeaders = deferredFolders((tables) => this.#lookUp(tables, outputHeaders(this.#summaryOf(tables))))
      return [...this.#find(new Set(files)), ofHeaders]
    }
    const candidates = this.isAvailable ? [...files].filter((path) => summary.mayMatch(path)) : files
    return this.#find(new Set([...candidates, ...outputHeaders(summary)]))
  }

  #find(paths: ReadonlySet<string>): readonly RecordedInputFolders[] {
    if (paths.size === 0) return []
    const names = new Set(Array.from(paths, (path) => basename(path)))
    const hasArchive = [...names].some(isArchiveName)
    const mayMatch = ({ path, digest }: Output) => hasArchive || digest || names.has(basename(path))
    if (this.isAvailable && this.unwritten.some(mayMatch)) this.write()
    const running = [...this.#running].filter(([, outputs]) => outputs.some((path) => paths.has(path)))
    // The records of these paths describe earlier files.
    const unfinished = new Set(running.flatMap(([, outputs]) => outputs))
    const finished = [...paths].filter((path) => !unfinished.has(path))
    const recorded = this.read((tables) => this.#lookUp(tables, finished)) ?? [this.#defer(finished)]
    return [...recorded, ...running.map(([inputFolders]) => inputFolders)]
  }

  /** Whether the latest recorded output at a path has this size. */
  has(path: string, bytes: number): boolean {
    if (this.isAvailable && this.unwritten.some((output) => output.path === path)) this.write()
    return this.read((tables) => lastRowAt(tables, path)[0]?.['bytes'] === bytes) ?? false
  }

  #summaryOf(tables: Tables): OutputSummary {
    if (this.#summary !== undefined) return this.#summary
    const summary = new OutputSummary(tables)
    for (const output of this.unwritten) summary.add(output)
    for (const path of [...this.#running.values()].flat()) summary.add({ path })
    this.#summary = summary
    return summary
  }

  #lookUp(tables: Tables, paths: readonly string[]): readonly RecordedInputFolders[] {
    const archives: RecordedInputFolders[] = []
    const rows = paths.flatMap((path) => {
      const stat = fileStat(path)
      if (stat === undefined) return []
      const file = wholeFile(path, stat.size)
      const last = lastRowAt(tables, path)
      if (last[0]?.['bytes'] === file.bytes) return last
      if (isArchiveName(path)) archives.push(this.#ofMembers(tables, file, statStamp(stat)))
      return [...last, ...rowsOfCopy(tables, file)]
    })
    return [inputFoldersOf(tables, rows), ...archives]
  }

  #ofMembers(tables: Tables, file: FilePart, stamp: string): RecordedInputFolders {
    const archive = getOrInsert(this.#archives, `${file.path} ${stamp}`, (): Archive => {
      const members = archiveMembers(file)
      return { members, namesAndSizes: new Set(members.flatMap(({ name, bytes }) => [name, bytes])) }
    })
    const rows = () => archive.members.flatMap((member) => rowsOfMember(tables, member))
    archive.inputFolders ??= inputFoldersOf(tables, rows())
    return archive.inputFolders
  }

  /**
   * Changes are written in order, so the lookup sees the rows as they would have been now. The files may be others by then.
   * If such a file was no output or source, nothing shows what it held, and it counts as private.
   */
  #defer(paths: readonly string[]): RecordedInputFolders {
    const seen = paths.flatMap((path) => {
      const stat = fileStat(path)
      return stat === undefined ? [] : { path, bytes: stat.size, stamp: statStamp(stat) }
    })
    return deferredFolders((tables) =>
      seen.flatMap(({ path, bytes, stamp }) => {
        if (stampOf(path) === stamp) return this.#lookUp(tables, [path])
        const last = lastRowAt(tables, path)
        const isKnown = last[0]?.['bytes'] === bytes || isSourceName(path) || HEADER.test(path)
        return isKnown ? inputFoldersOf(tables, last) : { folders: [], isPrivate: true }
      }),
    )
  }

  #add(inputFolders: InputFolders, outputs: readonly Output[]): void {
    const { isPrivate, deferred } = inputFolders
    for (const output of outputs) {
      this.#summary?.add(output)
      this.add({ ...output, folders: inputFolders.innermostFolders(), isPrivate, deferred: [...deferred] })
    }
  }

  #insert(tables: Tables, outputs: readonly NotedOutput[]): void {
    const repeats = new RepeatedRows(tables, this.#files)
    const markers = new MarkerSearch(this.#files)
    for (const noted of outputs) {
      const output = noted.deferred.length === 0 ? noted : completed(tables, markers, noted)
      insertOutput(tables, repeats, output)
      const name = basename(output.path)
      for (const archive of this.#archives.values()) {
        const { namesAndSizes } = archive
        if (namesAndSizes.has(name) || (output.digest !== undefined && namesAndSizes.has(output.bytes)))
          archive.inputFolders = undefined
      }
    }
  }
}

/** An output as it would have been noted if the record had been available during its call. */
function completed(tables: Tables, markers: MarkerSearch, output: NotedOutput): NotedOutput {
  const inputFolders = new InputFolders()
  inputFolders.inherit({ folders: output.folders, isPrivate: output.isPrivate })
  for (const found of output.deferred.flatMap((lookUp) => lookUp(tables))) inputFolders.inherit(found)
  const { isPrivate, folders } = inputFolders
  const keepsDigest = isPrivate || output.bytes === UNKNOWN_SIZE || markers.findsIn(folders)
  const digest = keepsDigest ? output.digest : undefined
  return { ...output, digest, folders: inputFolders.innermostFolders(), isPrivate, deferred: [] }
}

function inputFoldersOf(tables: Tables, rows: readonly Row[]): RecordedInputFolders {
  return { folders: new Set(foldersOf(tables, rows)), isPrivate: rows.some((row) => row['private'] !== 0) }
}

function deferredFolders(lookUp: DeferredLookup): RecordedInputFolders {
  return { folders: [], isPrivate: false, deferred: [lookUp] }
}

function stampOf(path: string): string | undefined {
  const stat = fileStat(path)
  return stat && statStamp(stat)
}

function unknownOutput(path: string): Output {
  return { path, bytes: UNKNOWN_SIZE, digest: '' }
}
