import { existsSync, lstatSync, readlinkSync, realpathSync, statSync, symlinkSync } from 'node:fs'
import { cp, rm } from 'node:fs/promises'
import { isAbsolute, join, relative, resolve, sep } from 'node:path'
import { messageOf } from '../../base/errors.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { markersOver, systemMarkerFiles } from '../../execution/privacy/marker.ts'
import type { BuildSummary } from '../../status/snapshot.ts'
import { usageError } from '../exit-codes.ts'
import { median, type Problem, type ProjectReport } from './report.ts'
import { failureLine } from './run-program.ts'
import type { TestPeersComponents } from './test-peers.ts'

export interface Project {
  readonly directory: string
  readonly command: readonly string[]
}

const ROUNDS = 3

/** Times clean builds without and with `hgbuild`, alternating, each in a fresh copy and without the cache. */
export async function timeProject(
  { workspace, progress }: TestPeersComponents,
  { directory, command, machine }: Project & { readonly machine: string },
  signal: AbortSignal,
): Promise<ProjectReport | Problem> {
  const cwd = join(workspace.directory, 'project')
  const shown = `\`${command.join(' ')}\``
  const plainMs: number[] = []
  const routed: { readonly ms: number; readonly summary: BuildSummary }[] = []
  for (let round = 1; round <= ROUNDS; round++) {
    for (const way of ['without', 'with'] as const) {
      progress(`build ${round} of ${ROUNDS} ${way} hgbuild`)
      try {
        await rm(cwd, { recursive: true, force: true, maxRetries: 10 })
        await copyProject(directory, cwd, signal)
      } catch (error) {
        signal.throwIfAborted()
        return {
          reason: `${directory} cannot be copied: ${messageOf(error)}`,
          remedy: 'check its permissions, or set TMPDIR to a directory outside it with enough space',
        }
      }
      if (way === 'without') {
        const result = await workspace.plain(command, signal, { cwd })
        plainMs.push(Math.round(result.ms))
        if (result.exitCode === 0) continue
        return {
          reason: `${shown} fails in a copy of ${directory} even without hgbuild: ${failureLine(result)}`,
          remedy: `the command must build the project wherever it is copied to; ${CONFIGURE_HINT}`,
        }
      }
      const { results, summary } = await workspace.routed([command], { cache: 'off', fallback: 'on', cwd }, signal)
      const failed = results.find(({ exitCode }) => exitCode !== 0)
      if (failed !== undefined) {
        return {
          reason: `${shown} fails with hgbuild, but not without: ${failureLine(failed)}`,
          remedy:
            'if it has a `-j`, its makefile may lack a dependency; otherwise please report it with `hg doctor --report`',
        }
      }
      if (summary.compiles === 0) {
        return {
          reason: `${shown} compiled nothing through hgbuild`,
          remedy: 'clean the project first, and check that the command calls gcc or clang by a name in PATH',
        }
      }
      routed.push({ ms: Math.round(results[0]?.ms ?? 0), summary })
    }
  }
  const hgbuildMs = routed.map(({ ms }) => ms)
  const { byPlace = {}, localReasons = {} } = routed.find(({ ms }) => ms === median(hgbuildMs))?.summary ?? {}
  const remote = Object.entries(byPlace).map(([name, count]) => ({ machine: name, local: false, count }))
  const local = { machine, local: true, count: Object.values(localReasons).reduce((sum, count) => sum + count, 0) }
  const speedup = Number((median(plainMs) / median(hgbuildMs)).toFixed(2))
  const compiles = [local, ...remote.toSorted((a, b) => b.count - a.count)]
  return { directory, command, plainMs, hgbuildMs, speedup, compiles, localReasons }
}

/** Results of earlier compiles: without them, any build tool compiles everything again. */
const COMPILED = /\.(?:o|lo|gch|pch)$|\.(?:c|cc|cpp|cxx)\.obj$/
/** CMake and Meson record absolute paths: a build in a copy of their build directory would write to the original. */
const BUILD_DIRECTORY_MARKS = ['CMakeCache.txt', 'meson-private']

const CONFIGURE_HINT =
  'build directories of CMake and Meson cannot be copied, so name the source directory and a script that configures and builds it'

/** The real path of a project that can be copied. Throws `CommandError`. */
export function projectDirectory(given: string, cwd: string): string {
  const path = resolve(cwd, given)
  if (given === '' || !existsSync(path) || !statSync(path).isDirectory()) {
    throw usageError(`--project: '${given}' is not a directory`, 'write `--project DIR -- make -j4`')
  }
  if (isBuildDirectory(path)) throw usageError(`${path} is a build directory of CMake or Meson`, CONFIGURE_HINT)
  // A copy would not be covered by a marker above the project.
  const [marker] = markersOver(systemMarkerFiles, path)
  if (marker !== undefined) throw usageError(`${path} is marked local-only by ${marker}`, 'time another project')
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
