import { absolutePath, folderOf } from '../../../base/paths/file-name.ts'
import type { Reads } from '../../../inputs/reads.ts'
import { driverCommands } from '../toolchain/driver-commands.ts'
import { decisionIn, mayCallLibgccAtomics } from '../toolchain/driver-decision.ts'
import type { TargetDecision } from './default-search-path.ts'

export interface TargetDecisionComponents {
  readonly disk: Pick<Reads, 'list'>
  /** Repeats the query for the search path with other target options. Resolves to its output. */
  readonly ask: (targetArgs: readonly string[]) => Promise<string | undefined>
}

export interface TargetReport {
  /** What clang printed for `targetArgs` and `-v`. */
  readonly printed: string
  readonly targetArgs: readonly string[]
  readonly cwd: string
}

/** Finds out what clang decides for a target, and whether it would decide otherwise without the gcc that it selects. */
export async function targetDecision(
  { disk, ask }: TargetDecisionComponents,
  report: TargetReport,
): Promise<TargetDecision> {
  const { printed, targetArgs, cwd } = report
  const digest = decisionIn(printed)
  const selected = /^Selected GCC installation: (.+)$/m.exec(printed)?.[1]
  const dependsOnGcc =
    mayCallLibgccAtomics(printed) ||
    // clang fails if this installation is missing.
    targetArgs.some((arg) => arg.startsWith('--gcc-install-dir=')) ||
    (selected !== undefined && decisionIn((await ask([...targetArgs, WITHOUT_GCC])) ?? '') !== digest)
  if (!dependsOnGcc) return { digest }
  const installation = selected && absolutePath(cwd, selected)
  const watched = new Set([...gccFolders(disk, report), ...(installation ? [installation] : [])])
  return { digest, gcc: { installation, watched: [...watched] } }
}

const WITHOUT_GCC = '--gcc-toolchain=/nonexistent'

/**
 * The directories that change when a gcc for the target is added or removed. clang reports only the candidates that it
 * has found, so those in which it looks are added (`GCCInstallationDetector` in its driver).
 */
function gccFolders(disk: TargetDecisionComponents['disk'], { printed, targetArgs, cwd }: TargetReport): string[] {
  const reported = (title: string) =>
    Array.from(printed.matchAll(new RegExp(`^${title}: (.+)$`, 'gm')), ([, value = '']) => value)
  const command = driverCommands(printed).flat()
  const sysroot = command.findLast((_, at) => command[at - 1] === '-isysroot') ?? ''
  const prefixes = [
    ...targetArgs.flatMap((arg) => /^--gcc-toolchain=(.+)/.exec(arg)?.[1] ?? []),
    ...reported('InstalledDir').map((folder) => `${folder}/..`),
    sysroot,
    `${sysroot}/usr`,
  ]
  const inside = (folder: string, prefix = '') =>
    (disk.list(folder) ?? []).filter((name) => name.startsWith(prefix)).map((name) => `${folder}/${name}`)
  const architecture = reported('Target')[0]?.split('-')[0]
  const roots = prefixes.flatMap((prefix) => GCC_ROOTS.map((root) => absolutePath(cwd, `${prefix}/${root}`)))
  const targets = [
    ...roots.flatMap((root) => inside(root, architecture)),
    ...reported('Found candidate GCC installation').map((candidate) => folderOf(absolutePath(cwd, candidate))),
  ]
  return [...roots, ...targets, ...targets.flatMap((target) => inside(target))]
}

const GCC_ROOTS = ['lib/gcc', 'lib/gcc-cross', 'lib64/gcc']
