import { existsSync, lstatSync, readlinkSync, realpathSync, statSync, symlinkSync } from 'node:fs'
import { cp } from 'node:fs/promises'
import { isAbsolute, join, relative, resolve, sep } from 'node:path'
import { isBelow } from '../../base/paths/is-below.ts'
import { markersOver, systemMarkerFiles } from '../../execution/privacy/marker.ts'
import { CommandError, EXIT } from '../exit-codes.ts'

/** Results of earlier compiles: without them, any build tool compiles everything again. */
const COMPILED = /\.(?:o|lo|gch|pch)$|\.(?:c|cc|cpp|cxx)\.obj$/
/** CMake and Meson record absolute paths: a build in a copy of their build directory would write to the original. */
const BUILD_DIRECTORY_MARKS = ['CMakeCache.txt', 'meson-private']

export const CONFIGURE_HINT =
  'build directories of CMake and Meson cannot be copied, so name the source directory and a script that configures and builds it'

/** The real path of a project that can be copied. Throws `CommandError`. */
export function projectDirectory(given: string, cwd: string): string {
  const path = resolve(cwd, given)
  if (given === '' || !existsSync(path) || !statSync(path).isDirectory()) {
    throw new CommandError(EXIT.usage, `--project: '${given}' is not a directory`, 'write `--project DIR -- make -j4`')
  }
  if (isBuildDirectory(path))
    throw new CommandError(EXIT.usage, `${path} is a build directory of CMake or Meson`, CONFIGURE_HINT)
  // A copy would not be covered by a marker above the project.
  const [marker] = markersOver(systemMarkerFiles, path)
  if (marker !== undefined)
    throw new CommandError(EXIT.usage, `${path} is marked local-only by ${marker}`, 'time another project')
  return realpathSync.native(path)
}

/** Copies a project without its object files, so that nothing in the copy leads back to the original. */
export async function copyProject(project: string, copy: string, signal: AbortSignal): Promise<void> {
  const filter = (from: string, to: string) => {
    signal.throwIfAborted()
    const entry = lstatSync(from)
    if (entry.isDirectory()) return !isBuildDirectory(from)
    if (!entry.isSymbolicLink()) return entry.isFile() && !COMPILED.test(from)
    const target = readlinkSync(from)
    if (!isAbsolute(target) || !isBelow(target, project, sep)) return true
    symlinkSync(join(copy, relative(project, target)), to)
    return false
  }
  // Timestamps keep make from running autoconf again.
  await cp(project, copy, { recursive: true, preserveTimestamps: true, verbatimSymlinks: true, filter })
}

function isBuildDirectory(path: string): boolean {
  return BUILD_DIRECTORY_MARKS.some((name) => existsSync(join(path, name)))
}
