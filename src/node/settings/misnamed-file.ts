import { existsSync, lstatSync } from 'node:fs'
import { basename, dirname, join, parse } from 'node:path'
import { nearest } from '../../base/data/nearest.ts'
import { ifThere, namesIn } from '../../base/files/if-there.ts'
import { SettingsError } from './settings-error.ts'

/** Notepad and TextEdit add these, and Explorer and Finder hide them. */
const ADDED_EXTENSIONS = /(?:\.(?:txt|rtf))+$/

/**
 * Finds a sibling of `path` that was meant to have its name: `mesh.key.txt`, `mesh.txt`, `Mesh.key`, `mesh_key` or
 * `mesh.kye` for `mesh.key`.
 */
export function misnamedFile(path: string): string | undefined {
  const wanted = basename(path).toLowerCase()
  const names = namesIn(dirname(path)).toSorted()
  const found = names.find((name) => {
    const lower = name.toLowerCase()
    if (lower === wanted) return name !== basename(path) && !isPresent(path)
    const bare = lower.replace(ADDED_EXTENSIONS, '')
    if (bare !== lower && [wanted, parse(wanted).name].includes(bare)) return true
    // `mesh2.key` is another key, and `mesh.key~` a backup.
    return !/[\d~#]/.test(name) && nearest(lettersOf(bare), [lettersOf(wanted)], 1) !== undefined
  })
  return found && join(dirname(path), found)
}

/** Throws `SettingsError` if a missing file exists under a wrong name. Ignoring it could put the node into another mesh. */
export function refuseMisnamed(path: string): void {
  const found = misnamedFile(path)
  if (found === undefined) return
  throw new SettingsError(
    'SETTINGS_FILE_BAD',
    `${found} must be named ${basename(path)}`,
    'rename or remove it; editors add an extension, and the file manager may hide it',
  )
}

/** Whether a directory entry exists, even as a dangling symlink. */
export function isPresent(path: string): boolean {
  // The state directory is unusable, which is reported where it is created.
  return ifThere(() => lstatSync(path, { throwIfNoEntry: false }) !== undefined) ?? false
}

/** The dangling symlink that hides `path`: the path itself, or one of its directories. Such a file is not absent. */
export function brokenLink(path: string): string | undefined {
  if (isPresent(path)) return existsSync(path) ? undefined : path
  return dirname(path) === path ? undefined : brokenLink(dirname(path))
}

function lettersOf(name: string): string {
  return name.replace(/[^a-z]/g, '')
}
