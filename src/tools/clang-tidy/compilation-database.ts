import { basename, dirname, isAbsolute, resolve } from 'node:path'
import { added, fields, list, type Shaped, text } from '../../base/data/shape.ts'
import { ifThere } from '../../base/files/if-there.ts'
import type { FileStat } from '../../base/files/sync-files.ts'
import type { PathTable } from '../../inputs/path-table.ts'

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

/** The first database in `folder` or above it, as clang's tools find it. Undefined if there is none, or it is not valid. */
export function findDatabase(table: PathTable, folder: string): CompilationDatabase | undefined {
  if (table.file(`${folder}/compile_flags.txt`).state !== 'absent') return undefined
  const file = table.file(`${folder}/${DATABASE_NAME}`) // `join` would drop a symlink before `..`.
  if (file.state === 'absent') return dirname(folder) === folder ? undefined : findDatabase(table, dirname(folder))
  const index = table.fact(file, INDEX)
  if (index === undefined || file.stat === undefined) return undefined
  const { sources, bySource, byName } = index
  const entriesOf = (source: string) => {
    const same = (byName.get(basename(source)) ?? []).filter((listed) => areOneFile(table, listed, source))
    return same.flatMap((listed) => bySource.get(listed) ?? []).map(withArguments)
  }
  return { folder, stat: file.stat, sources, entriesOf }
}

const INDEX = {
  keptMax: 8,
  of(bytes: Buffer) {
    const entries: unknown = ifThere(() => JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)))
    if (!Array.isArray(entries) || !entries.every(isEntry)) return undefined // clang-tidy reports that itself.
    const bySource = Map.groupBy(entries, ({ directory, file }) => resolve(directory, file))
    return { sources: [...bySource.keys()], bySource, byName: Map.groupBy(bySource.keys(), (path) => basename(path)) }
  },
}

function areOneFile(table: PathTable, ...paths: readonly [string, string]): boolean {
  const files = paths.map((path) => table.file(path))
  // Once they are hashed, the answer survives a fresh clone.
  const [one, other] = files.map((file) => table.content(file) && file.stat)
  return one !== undefined && other !== undefined && one.ino === other.ino && one.dev === other.dev
}

const STORED = {
  directory: text,
  file: text,
  command: added(text),
  arguments: added(list(text, Number.POSITIVE_INFINITY)),
  output: added(text),
}
const hasFields = fields(STORED)
type StoredEntry = Shaped<typeof hasFields>

/** clang rejects the whole database if one entry has an unknown key or no command. */
function isEntry(value: unknown): value is StoredEntry {
  if (!hasFields(value) || !isAbsolute(value.directory)) return false
  return Object.keys(value).every((key) => key in STORED) && (value.command ?? value.arguments) !== undefined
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
