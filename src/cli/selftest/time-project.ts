import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { messageOf } from '../../base/errors.ts'
import type { BuildSummary } from '../../status/snapshot.ts'
import { CONFIGURE_HINT, copyProject } from './project-copy.ts'
import { median, type Problem, type ProjectReport } from './report.ts'
import { failureLine } from './run-program.ts'
import type { Workspace } from './workspace.ts'

export interface TimeProjectComponents {
  readonly workspace: Pick<Workspace, 'directory' | 'plain' | 'routed'>
  readonly progress: (step: string) => void
}

export interface Project {
  readonly directory: string
  readonly command: readonly string[]
}

const ROUNDS = 3

/** Times clean builds without and with `hgbuild`, alternating, each in a fresh copy and without the cache. */
export async function timeProject(
  { workspace, progress }: TimeProjectComponents,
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
