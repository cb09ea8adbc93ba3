import { readFile, rm, writeFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { sha256 } from '../../../base/data/digest.ts'
import { isCxxDriver } from '../../../toolchain/compiler-names.ts'
import { objectDigest } from '../../../toolchain/formats/object-formats.ts'
import { inScratchFolder } from '../../../toolchain/scratch-folder.ts'
import type { Toolchain, ToolchainId } from '../../../toolchain/toolchain.ts'
import { programFolders } from '../../../toolchain/toolchain-driver.ts'
import { askToIdentify, type ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { FAMILIES } from '../families/families.ts'
import { compileProbe } from '../toolchain/probes.ts'
import { PROBE_C, PROBE_CXX, PROBE_RUNS } from './probes.ts'

/** A node's description of one of its toolchains, from which peers determine whether they have an equivalent one. */
export interface ToolchainDescription {
  /** The text whose digest is the toolchain's ID. */
  readonly identity: string
  readonly behaviour: string
}

const VERSION = /^(?:gcc version|(?:[\w-]+ )*clang version) /

/**
 * The arguments that make `own` equivalent to the toolchain `id` of another platform. Undefined if the two differ or
 * cannot be shown to be equivalent. Takes a few seconds of CPU.
 */
export async function equivalenceArgsFor(
  components: BehaviourComponents,
  { own, ownVersion }: { readonly own: Toolchain; readonly ownVersion: string },
  id: ToolchainId,
  description: ToolchainDescription,
): Promise<readonly string[] | undefined> {
  const { identity } = description
  if (sha256(identity) !== id || versionLine(identity) !== ownVersion) return undefined
  // These parts of an identity do not depend on the platform that the compiler runs on.
  const lines = identity.split('\n')
  const [family, language, target = ''] = lines
  const probe = lines.at(-1)?.replace(/^probe /, '')
  if (family !== own.family || !TARGET.test(target)) return undefined
  if (language !== ((own.cxx ?? isCxxDriver(own.driver)) ? 'c++' : 'c')) return undefined
  if (!FAMILIES[own.family].driver.isCrossCompiler && target !== own.target) return undefined
  const args = own.target === target ? [] : [`--target=${target}`]
  // The probe's digest is part of the ID, so a peer cannot forge it, unlike the behaviour fingerprint.
  if ((await compileProbe({ ...components, pathFolders: programFolders(own) }, own.driver, args)) !== probe)
    return undefined
  const behaviour = await behaviourOf(components, { ...own, args })
  return behaviour === description.behaviour ? args : undefined
}

/** A target may be a single word, such as `avr`. */
const TARGET = /^[\w.]+(?:-[\w.]+){0,4}$/

/** An identity's line with the version and the package revision, which gcc writes into objects and which may indicate a bug fix. */
export function versionLine(identity: string): string | undefined {
  return identity.split('\n').find((line) => VERSION.test(line))
}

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
