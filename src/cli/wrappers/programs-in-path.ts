import { accessSync, constants, existsSync, statSync } from 'node:fs'
import { delimiter, join, resolve, sep } from 'node:path'
import { namesIn } from '../../base/files/if-there.ts'
import { pathWithoutMirrors } from '../../base/launcher/path-mirrors.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { programName } from '../../base/programs/program-name.ts'
import { TOOL_PROGRAMS } from '../../base/programs/tool-programs.ts'
import { currentFolder } from '../current-folder.ts'
import { launcherFile, preloadFile } from '../package-folder.ts'
import { isWrappedName } from './compiler-commands.ts'

/** Maps each compiler name in `path` to all programs of that name, in PATH order. */
export function compilersInPath(path: string): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>()
  for (const folder of new Set(path.split(delimiter))) {
    if (folder === '') continue
    for (const entry of namesIn(folder)) {
      if (!MAY_BE_WRAPPED.test(entry)) continue
      const name = programName(entry)
      if (!isWrappedName(name) || !isProgram(join(folder, entry))) continue
      found.set(name, [...(found.get(name) ?? []), resolve(folder, entry)])
    }
  }
  return found
}

/** A quick first test for the thousands of programs in PATH. */
const MAY_BE_WRAPPED = new RegExp(
  Object.values(TOOL_PROGRAMS)
    .flatMap(({ names }) => names)
    .join('|')
    .replaceAll('+', '[+]'),
  'i',
)

/** The first program of that name in `path`. */
export function findProgram(name: string, path: string): string | undefined {
  const folders = path.split(delimiter).filter((folder) => folder !== '')
  const file = process.platform === 'win32' ? `${name}.exe` : name
  return folders.map((folder) => resolve(folder, file)).find(isProgram)
}

export type Place = { readonly path: string; readonly cwd: string }

/** The file that a command's first word names. */
export function locateProgram(program: string, { path, cwd }: Place): string | undefined {
  return program.includes('/') ? resolve(cwd, program) : findProgram(program, path)
}

/** `path` without the entries that are inside `except`. The directories that they mirror remain in it. */
export function pathWithout(path: string, except: string): string {
  const context = { platform: process.platform, cwd: currentFolder() }
  return pathWithoutMirrors(path, context, (mirror) => isBelow(mirror, except, sep))
    .split(delimiter)
    .filter((folder) => !isBelow(folder, except, sep))
    .join(delimiter)
}

/** Whether a file can be run. */
export function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK)
    return statSync(file).isFile()
  } catch {
    return false
  }
}

/** The program that builds run instead of the compiler. */
export interface LauncherProgram {
  readonly file: string
  /** The library that redirects build tools to the launcher, if available. */
  readonly preload?: string
}

/** Undefined if the launcher has not been built. */
export function launcherProgram(): LauncherProgram | undefined {
  return isProgram(launcherFile)
    ? { file: launcherFile, ...(existsSync(preloadFile) && { preload: preloadFile }) }
    : undefined
}
