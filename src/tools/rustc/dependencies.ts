import { basename, dirname } from 'node:path'
import { unnoted } from '../../inputs/dependencies.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import { containsName, suffixesAt } from './crate-files.ts'
import type { Obstacle, RustcCommand } from './rustc-command.ts'

/** The crates that a compile loads, directly or not. */
export interface Dependencies {
  /** What rustc reads of them. */
  readonly files: readonly string[]
  /** Those of the files that are native code, which rustc runs. */
  readonly macros: readonly string[]
  /** Their dependency files. */
  readonly depFiles: readonly string[]
}

const CRATE_FILE = /^lib(\w+)(-[\da-f]{16})?\.(?:rmeta|rlib|so|dylib)$/
const isNative = (path: string) => /\.(?:so|dylib)$/.test(path)

/** A crate's file without its extension. */
export function stemOf(path: string): string {
  return path.replace(/\.\w+$/, '')
}

/**
 * A crate's metadata names all crates below it, each with the suffix that cargo gave its files. The format changes with
 * every release, so it is only searched for those. A false match merely adds an input.
 */
export function findDependencies(
  table: PathTable,
  { externs, dependencyFolders, outputs, links }: RustcCommand,
): Dependencies | Obstacle {
  const libraries = externs.filter((path) => !isNative(path))
  const suffixes = libraries.map((path) => suffixesAt(table, path))
  if (suffixes.includes(undefined)) return { reason: 'extra-input', cause: libraries[suffixes.indexOf(undefined)] }
  const named = new Set(suffixes.flat())
  const isNamed = (file: string) => {
    const [, name, suffix] = CRATE_FILE.exec(file) ?? []
    if (name === undefined || outputs.includes(file)) return false
    if (suffix !== undefined) return named.has(suffix)
    // A crate that is also a shared library has no suffix.
    return libraries.some((path) => containsName(table, path, name) !== false)
  }
  // Other crates come and go during a build. A stored result proves that its compile needed none of them.
  const namedIn = (folder: string) => unnoted(() => table.namesIn(folder)).filter(isNamed)
  const searched = libraries.length > 0 ? dependencyFolders : []
  const found = searched.flatMap((folder) => namedIn(folder).map((file) => `${folder}/${file}`))
  const indirect = [...Map.groupBy(found, stemOf)].flatMap(([stem, forms]) => {
    const ifFound = (path: string) => (table.exists(path) && forms.includes(path) ? [path] : [])
    const metadata = ifFound(`${stem}.rmeta`)
    // Unless this crate links, cargo has not waited for the library, which may or may not exist yet.
    const read = links || metadata.length === 0 ? [...metadata, ...ifFound(`${stem}.rlib`)] : metadata
    return read.length > 0 ? read : forms
  })
  const files = [...new Set([...externs, ...indirect])].sort()
  const depFiles = new Set(files.map((path) => `${dirname(path)}/${basename(stemOf(path)).slice('lib'.length)}.d`))
  return { files, macros: files.filter(isNative), depFiles: [...depFiles] }
}
