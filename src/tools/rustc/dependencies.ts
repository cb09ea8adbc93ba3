import { readFileSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { namesIn } from '../../base/names-in.ts'
import type { RustcComponents } from './components.ts'
import type { RustcCommand } from './rustc-command.ts'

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
export async function findDependencies(
  { suffixes }: RustcComponents,
  { externs, dependencyFolders, outputs, links }: RustcCommand,
): Promise<Dependencies> {
  const libraries = externs.filter((path) => !isNative(path))
  const named = new Set((await Promise.all(libraries.map((path) => suffixes.of(path)))).flat())
  let metadata: readonly Buffer[] | undefined
  const isNamed = (file: string) => {
    const [, name, suffix] = CRATE_FILE.exec(file) ?? []
    if (name === undefined || outputs.includes(file)) return false
    if (suffix !== undefined) return named.has(suffix)
    metadata ??= libraries.map((path) => readFileSync(path)) // A crate that is also a shared library has no suffix.
    return metadata.some((bytes) => bytes.includes(name))
  }
  const searched = libraries.length > 0 ? dependencyFolders : []
  const found = searched.flatMap((folder) =>
    namesIn(folder)
      .filter(isNamed)
      .map((file) => `${folder}/${file}`),
  )
  const indirect = [...Map.groupBy(found, stemOf).values()].flatMap((forms) => {
    const [rmeta, rlib] = ['.rmeta', '.rlib'].map((extension) => forms.find((path) => path.endsWith(extension)))
    // Unless this crate links, cargo has not waited for the library, which may or may not exist yet.
    return links && rlib ? [rmeta ?? [], rlib].flat() : (rmeta ?? rlib ?? forms)
  })
  const files = [...new Set([...externs, ...indirect])].sort()
  const depFiles = new Set(files.map((path) => `${dirname(path)}/${basename(stemOf(path)).slice('lib'.length)}.d`))
  return { files, macros: files.filter(isNative), depFiles: [...depFiles] }
}
