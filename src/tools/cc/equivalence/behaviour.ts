import { readFile, rm, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { sha256 } from '../../../base/data/digest.ts'
import { objectDigest } from '../../../toolchain/formats/object-formats.ts'
import { programFolders } from '../../../toolchain/program-folders.ts'
import { inScratchFolder } from '../../../toolchain/scratch-folder.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { askToIdentify } from '../../../toolchain/toolchain-query.ts'
import { FAMILIES } from '../families/families.ts'
import { PROBE_C, PROBE_CXX, PROBE_RUNS } from './probes.ts'

export interface BehaviourComponents {
  readonly processes: ToolchainProcesses
  readonly temporaryFolder: string
}

/** A compiler and the arguments that precede all others in each of its calls. */
export interface CalledCompiler extends Pick<Toolchain, 'driver' | 'assemblerFolder' | 'family'> {
  readonly args: readonly string[]
}

/**
 * Fingerprints a compiler by its output for fixed sources. Compilers with equal fingerprints are taken to produce equal
 * objects. Takes a second or two of CPU. Rejects if the compiler does not answer.
 */
export function behaviourOf(components: BehaviourComponents, compiler: CalledCompiler): Promise<string> {
  const { processes, temporaryFolder } = components
  const { driver, family, args } = compiler
  return inScratchFolder(temporaryFolder, async (folder) => {
    const env = { PATH: programFolders(compiler).join(delimiter), LC_ALL: 'C', TMPDIR: folder }
    const ask = (more: readonly string[]) => askToIdentify(processes, [driver, ...args, ...more], { cwd: folder, env })
    await writeFile(join(folder, 'probe.c'), PROBE_C)
    await writeFile(join(folder, 'probe.cc'), PROBE_CXX)
    const lines: string[] = []
    for (const language of ['c', 'c++'] as const) {
      const { exitCode, stdout } = await ask(['-nostdinc', '-O2', '-dM', '-E', '-x', language, '/dev/null'])
      lines.push(`macros ${language} ${exitCode} ${sha256(stdout)}`)
    }
    for (const [language, runs] of Object.entries(PROBE_RUNS)) {
      const compile = ['-x', language, '-c', language === 'c' ? 'probe.c' : 'probe.cc', '-o', 'probe.o']
      for (const options of runs) {
        const { exitCode } = await ask([`-fdebug-prefix-map=${folder}=/probe`, ...options.split(' '), ...compile])
        const object = exitCode === 0 ? objectDigest(await readFile(join(folder, 'probe.o'))) : 'none' // gcc may lack C++ support.
        await rm(join(folder, 'probe.o'), { force: true })
        lines.push(`${language} ${options} ${object}`)
      }
    }
    // Two versions of the assembler may differ in ways that the probes do not cover.
    if (FAMILIES[family].driver.runsAssembler) {
      const assembler = (await ask(['-print-prog-name=as'])).stdout.trim() || 'as'
      const { stdout } = await askToIdentify(processes, [assembler, '--version'], { cwd: temporaryFolder, env })
      lines.push(`as ${stdout.split('\n')[0]}`)
    }
    return lines.join('\n')
  })
}
