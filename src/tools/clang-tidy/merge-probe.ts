import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { inScratchFolder } from '../../toolchain/scratch-folder.ts'
import type { ToolchainProcesses } from '../../toolchain/toolchain-process.ts'
import { type MergeInit, mergeReports } from './merge-reports.ts'
import { reportOf } from './tidy-report.ts'

export interface MergeProbeComponents {
  readonly processes: ToolchainProcesses
  readonly temporaryFolder: string
}

const BODY = '(int x) {\n  if (x) return 1;\n  return 0;\n}\n'
/** They have a repeated finding, suppressed ones, fixes and errors, and are not named in the order of their findings. */
const FILES = {
  'shared.h': `static int shared${BODY}`,
  'hidden.h': `static int hidden${BODY}`,
  'b.c': `#include "shared.h"\n#include "hidden.h"\nint b${BODY}void e(int x) { if (x) return; } // NOLINT\n`,
  'a.c': `#include "shared.h"\n#include "hidden.h"\nint a${BODY}`,
}
const OPTIONS = [
  '--config={Checks: "-*,readability-braces-around-statements", WarningsAsErrors: "*"}',
  '--header-filter=shared',
  '--export-fixes=-',
]

/**
 * Tries whether `mergeReports` gives what this clang-tidy prints for two sources. `options` are those that change the
 * form of its output. Resolves to the way in which it does, or to undefined.
 */
export function probeMerging(
  { processes, temporaryFolder }: MergeProbeComponents,
  program: string,
  options: readonly string[],
): Promise<Pick<MergeInit, 'namesSources'> | undefined> {
  return inScratchFolder(temporaryFolder, async (cwd) => {
    for (const [name, contents] of Object.entries(FILES)) await writeFile(join(cwd, name), contents)
    const sources = ['b.c', 'a.c'].map((name) => join(cwd, name))
    const run = async (checked: readonly string[]) => {
      const answer = await processes.ask([program, ...OPTIONS, ...options, ...checked, '--'], { cwd, env: {} })
      return answer && reportOf({ ...answer, stdout: Buffer.from(answer.stdout), stderr: Buffer.from(answer.stderr) })
    }
    const [whole, first, second] = await Promise.all([sources, ...sources.map((source) => [source])].map(run))
    if (!whole?.findings || first === undefined || second === undefined) return undefined
    return [{ namesSources: true }, { namesSources: false }].find((way) =>
      isDeepStrictEqual(mergeReports([first, second], { ...way, sources, mayRead: () => true }), whole),
    )
  })
}
