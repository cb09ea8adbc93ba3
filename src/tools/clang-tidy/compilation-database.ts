import { basename, dirname, isAbsolute, resolve } from 'node:path'
import { AgingMap } from '../../base/aging-map.ts'
import type { Clock } from '../../base/clock.ts'
import { isSettled } from '../../base/settled.ts'
import { added, fields, list, text } from '../../base/shape.ts'
import { type FileStat, isSameFile, type SyncFiles } from '../../base/sync-files.ts'

/** https://clang.llvm.org/docs/JSONCompilationDatabase.html */
export interface DatabaseEntry {
  readonly directory: string
  readonly file: string
  /** The compiler comes first. */
  readonly arguments: readonly string[]
}

export interface CompilationDatabase {
  readonly folder: string
  readonly stat: FileStat
  /** The absolute and normalized paths of its sources. */
  readonly sources: readonly string[]
  /** The entries of the file at an absolute path, which they may reach through other symlinks. */
  entriesOf(source: string): readonly DatabaseEntry[]
}

export const DATABASE_NAME = 'compile_commands.json'
/** LLVM's own has 10 MB. */
const DATABASE_MAX_BYTES = 256 * 2 ** 20
const DATABASES_MAX = 4

/** Reads compilation databases as clang's tools do, each again only when it has changed. */
export class CompilationDatabases {
  readonly #components: { readonly files: SyncFiles; readonly clock: Pick<Clock, 'wallTime'> }
  readonly #read = new AgingMap<string, CompilationDatabase>(DATABASES_MAX)

  constructor(components: { readonly files: SyncFiles; readonly clock: Pick<Clock, 'wallTime'> }) {
    this.#components = components
  }

  /** The first database in `folder` or above it. Undefined if there is none, or it is not a valid JSON database. */
  find(folder: string): CompilationDatabase | undefined {
    const { files, clock } = this.#components
    if (files.stat(`${folder}/compile_flags.txt`) !== undefined) return undefined
    const path = `${folder}/${DATABASE_NAME}` // `join` would drop a symlink before `..`.
    const stat = files.stat(path)
    if (stat === undefined) return dirname(folder) === folder ? undefined : this.find(dirname(folder))
    if (stat === 'blocked') return undefined
    const known = this.#read.get(folder)
    if (known !== undefined && isSameFile(known.stat, stat)) return known
    const mayKeep = isSettled(stat, clock.wallTime())
    const entries = parseDatabase(files.read(path, DATABASE_MAX_BYTES))
    if (entries === undefined) return undefined
    const bySource = Map.groupBy(entries, ({ directory, file }) => resolve(directory, file))
    const byName = Map.groupBy(bySource.keys(), (source) => basename(source))
    const entriesOf = (source: string) => {
      const same = (byName.get(basename(source)) ?? []).filter((listed) => areOneFile(files, listed, source))
      return same.flatMap((listed) => bySource.get(listed) ?? []).map(withArguments)
    }
    const database = { folder, stat, sources: [...bySource.keys()], entriesOf }
    if (mayKeep) this.#read.set(folder, database)
    return database
  }
}

function areOneFile(files: SyncFiles, ...paths: readonly [string, string]): boolean {
  const [one, other] = paths.map((path) => files.stat(path))
  return typeof one === 'object' && typeof other === 'object' && one.ino === other.ino && one.dev === other.dev
}

interface StoredEntry extends Omit<DatabaseEntry, 'arguments'> {
  readonly command?: string | undefined
  readonly arguments?: readonly string[] | undefined
  readonly output?: string | undefined
}

const STORED = {
  directory: text,
  file: text,
  command: added(text),
  arguments: added(list(text, Number.POSITIVE_INFINITY)),
  output: added(text),
}
const hasFields = fields<StoredEntry>(STORED)

/** clang rejects the whole database if one entry has an unknown key or no command. */
function isEntry(value: unknown): value is StoredEntry {
  if (!hasFields(value) || !isAbsolute(value.directory)) return false
  return Object.keys(value).every((key) => key in STORED) && (value.command ?? value.arguments) !== undefined
}

function parseDatabase(bytes: Uint8Array | undefined): readonly StoredEntry[] | undefined {
  try {
    const value: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes))
    return Array.isArray(value) && value.every(isEntry) ? value : undefined
  } catch {
    return undefined // clang-tidy reports that itself.
  }
}

function withArguments({ directory, file, command = '', arguments: given }: StoredEntry): DatabaseEntry {
  // clang splits a lone argument like a command.
  return { directory, file, arguments: given && given.length > 1 ? given : splitCommand(given?.[0] ?? command) }
}

/**
 * Splits the `command` of an entry. Unlike in a shell, only spaces separate arguments, and a backslash escapes any
 * character between double quotes too.
 */
export function splitCommand(command: string): readonly string[] {
  const args = command.match(/(?:[^ "'\\]|\\.?|"(?:[^"\\]|\\.?)*"?|'[^']*'?)+/gs) ?? []
  return args.map((arg) =>
    arg.replace(/'([^']*)'?|"((?:[^"\\]|\\.?)*)"?|\\(.?)/gs, (_, single, double, escaped) =>
      String(single ?? escaped ?? double.replace(/\\(.?)/gs, '$1')),
    ),
  )
}
