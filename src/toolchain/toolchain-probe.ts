import { readFile, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import type { Sha256Hex } from '../base/data/digest.ts'
import { inScratchFolder } from './scratch-folder.ts'
import { askToIdentify, broken, type ToolchainProcesses } from './toolchain-process.ts'

/** A small test compile. Its files are in the working directory. */
export interface ToolchainProbe {
  /** The program to run, if not the driver. */
  program?(driver: string): string
  readonly input: string
  readonly source: string
  readonly args: readonly string[]
  readonly output: string
  /** Leaves out whatever rightly differs between two runs. */
  digest(output: Uint8Array): Sha256Hex
}

export interface ProbeComponents {
  readonly processes: ToolchainProcesses
  /** The PATH in which the driver looks up programs that it runs by name. */
  readonly pathFolders: readonly string[]
  /** Where the probe is compiled. */
  readonly temporaryFolder: string
}

/** Runs a probe outside any sandbox. Returns the digest of its output, and its messages. */
export function runProbe(
  { processes, pathFolders, temporaryFolder }: ProbeComponents,
  driver: string,
  probe: ToolchainProbe,
  locale = 'C',
): Promise<{ readonly digest: Sha256Hex; readonly stderr: string }> {
  return inScratchFolder(temporaryFolder, async (cwd) => {
    await writeFile(join(cwd, probe.input), probe.source)
    const env = { PATH: pathFolders.join(delimiter), LC_ALL: locale, TMPDIR: cwd }
    const argv = [probe.program?.(driver) ?? driver, ...probe.args]
    const { exitCode, stderr } = await askToIdentify(processes, argv, { cwd, env })
    if (exitCode !== 0) throw broken('it cannot compile a test file', stderr)
    return { digest: probe.digest(await readFile(join(cwd, probe.output))), stderr }
  })
}
