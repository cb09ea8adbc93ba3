import type { TreeFile } from '../../action/input-tree.ts'
import { asBuffer } from '../../base/data/bytes.ts'
import { ifThere } from '../../base/files/if-there.ts'
import type { Fact, PathTable } from '../../inputs/path-table.ts'
import { readMacroLibrary } from './macro-library.ts'

/** Undefined unless it is a regular file that can be read. */
export async function hashedFile(table: PathTable, path: string): Promise<TreeFile | undefined> {
  const content = await table.digest(table.file(path))
  return content && { path, ...content, mtimeSeconds: 0 }
}

export const depInfoAt = factAt(parseDepInfo)
export const macroLibraryAt = factAt((bytes) => ifThere(() => readMacroLibrary(bytes)))
export const containsName = factAt((bytes, name) => bytes.includes(name))

/** Whether a source or a crate's metadata may have inline assembly that includes files, which rustc does not list. */
export const includesFiles = factAt((bytes) => /\.(?:incbin|include)\s*\\?["{]/i.test(bytes.toString('latin1')))

/** What could be the suffixes of other crates' files. They are copied, because a substring would keep the whole text in memory. */
export const suffixesAt = factAt((metadata) => {
  const found = metadata.toString('latin1').matchAll(/-[\da-f]{16}/g)
  const suffixes = found.map(({ index, 0: match }) => metadata.toString('latin1', index, index + match.length))
  return [...new Set(suffixes)]
})

function factAt<T>(of: Fact<T>['of']): (table: PathTable, path: string, argument?: string) => T | undefined {
  const fact = { of, keptMax: 32_768 } // The sources and outputs of a few large workspaces.
  return (table, path, argument) => table.fact(table.file(path), fact, argument)
}

/** What rustc's dependency file lists. It leaves out other crates, native libraries and all that macros read. */
export interface DepInfo {
  readonly sources: readonly string[]
  /** What `env!` and `option_env!` read, with undefined for a variable that was not set. */
  readonly variables: ReadonlyMap<string, string | undefined>
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r' }

/** Each source has a rule without prerequisites, in which only spaces are escaped. */
export function parseDepInfo(bytes: Uint8Array): DepInfo {
  const sources: string[] = []
  const variables = new Map<string, string | undefined>()
  for (const line of asBuffer(bytes).toString().split('\n')) {
    const [, name, value] = /^# env-dep:([^=]*)(?:=(.*))?$/s.exec(line) ?? []
    if (name !== undefined) variables.set(unescaped(name), value && unescaped(value))
    else if (line.endsWith(':')) sources.push(line.slice(0, -1).replaceAll('\\ ', ' '))
  }
  return { sources, variables }
}

function unescaped(escaped: string): string {
  return escaped.replace(/\\(.)/g, (_, letter: string) => ESCAPES[letter] ?? letter)
}
