import { absolutePath } from '../../../base/paths/file-name.ts'
import { isAmongDrives, UNKNOWN_DRIVE } from '../../../base/paths/windows-path.ts'
import type { SearchStart } from './directive-scan.ts'
import type { SearchFolder, SearchPath } from './search-path.ts'

/** The including file, which determines where `"x"` and `#include_next` start searching. */
export interface Includer {
  /** The directory of the including file, as it was opened. */
  readonly folder: string
  /** The index of the search directory it was found in, or -1 if there is none. */
  readonly index: number
  /** The compiler's working directory, where an assembler starts searching. */
  readonly cwd: string
}

/** A candidate path for an included file. */
export interface IncludeCandidate {
  readonly folder: string
  readonly name: string
  /** The index of the search directory, or -1 if `folder` is not one. */
  readonly index: number
}

export interface Candidates {
  readonly candidates: readonly IncludeCandidate[]
  /** Whether every match counts and not just the first, because compilers differ in where they start. */
  readonly takesAll: boolean
}

/** Returns the paths that a compiler tries for a header name, in order. */
export function candidatesFor(path: SearchPath, includer: Includer, start: SearchStart, written: string): Candidates {
  const name = searchedName(includer, written)
  if (name.startsWith('/')) return { candidates: [{ folder: '/', name: name.slice(1), index: -1 }], takesAll: false }
  return STARTS[start](path, includer, name)
}

/** A header name in the form that is appended to directories. */
export function searchedName({ cwd }: Includer, written: string): string {
  return isAmongDrives(cwd) ? nameAmongDrives(cwd, written) : written
}

/** Handles `sub\x.h` and `C:/x.h` on Windows. Non-ASCII names are unresolvable, since the code page is unknown. */
function nameAmongDrives(cwd: string, name: string): string {
  if (/[^\x20-\x7e]/.test(name)) return `${UNKNOWN_DRIVE}${name}`
  const slashed = name.replaceAll('\\', '/')
  return /^(?:\/|[A-Za-z]:)/.test(slashed) ? absolutePath(cwd, slashed) : slashed
}

/** Returns the part of the including file's context that affects a search, so that equal searches are shared. */
export function includerKey({ folder, index, cwd }: Includer, start: SearchStart): string {
  if (start === 'quote') return folder
  if (start === 'embed-quote') return `${start} ${folder}\0${cwd}`
  if (start === 'next') return index === -1 ? `${start} ${folder}` : `${start} ${index}`
  return start === 'assembler' || start === 'marker' ? `${start} ${cwd}` : start
}

type PlacesFrom = (path: SearchPath, includer: Includer, name: string) => Candidates

const STARTS: Readonly<Record<SearchStart, PlacesFrom>> = {
  quote: (path, includer, name) => ({
    candidates: [beside(includer, name), ...along(path, 0, name)],
    takesAll: false,
  }),
  angle: (path, _includer, name) => ({ candidates: along(path, path.bracketStart, name), takesAll: false }),
  // For a file not found on the search path, gcc starts over, and clang continues after a directory that has the file.
  next: (path, includer, name) =>
    includer.index === -1
      ? { candidates: [beside(includer, name), ...along(path, 0, name)], takesAll: true }
      : { candidates: along(path, includer.index + 1, name), takesAll: false },
  // Only clang tries the working directory.
  'embed-quote': (path, includer, name) => ({
    candidates: [beside(includer, name), { folder: includer.cwd, name, index: -1 }, ...embedded(path, name)],
    takesAll: true,
  }),
  'embed-angle': (path, _includer, name) => ({ candidates: embedded(path, name), takesAll: false }),
  // Drivers differ in which directories they pass to the assembler.
  assembler: (path, { cwd }, name) => ({
    candidates: [{ folder: cwd, name, index: -1 }, ...along(path, 0, name)],
    takesAll: true,
  }),
  marker: (_path, { cwd }, name) => ({ candidates: [{ folder: cwd, name, index: -1 }], takesAll: false }),
}

function beside({ folder }: Includer, name: string): IncludeCandidate {
  return { folder, name, index: -1 }
}

function embedded({ embedFolders }: SearchPath, name: string): readonly IncludeCandidate[] {
  return embedFolders.map((folder) => ({ folder, name, index: -1 }))
}

function along({ folders }: SearchPath, from: number, name: string): readonly IncludeCandidate[] {
  const candidates: IncludeCandidate[] = []
  for (let index = from; index < folders.length; index += 1) {
    const folder = folders[index]
    if (folder !== undefined) candidates.push(...inSearchFolder(folder, name, index))
  }
  return candidates
}

function inSearchFolder({ path, framework }: SearchFolder, name: string, index: number): readonly IncludeCandidate[] {
  if (!framework) return [{ folder: path, name, index }]
  return frameworkHeaders(path, name).map((place) => ({ ...place, index }))
}

/** The directories in which `<Name/x.h>` may be, given a directory of frameworks, and the header's name in them. */
export function frameworkHeaders(folder: string, name: string): readonly Omit<IncludeCandidate, 'index'>[] {
  const slash = name.indexOf('/')
  if (slash <= 0) return []
  const bundle = `${folder}/${name.slice(0, slash)}.framework`
  return ['Headers', 'PrivateHeaders'].map((part) => ({ folder: `${bundle}/${part}`, name: name.slice(slash + 1) }))
}
