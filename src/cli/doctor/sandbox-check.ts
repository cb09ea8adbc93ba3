import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { CompilerRunner } from '../../action/runner.ts'
import { systemClock } from '../../base/clock.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { temporaryFolder } from '../../base/files/temporary-folder.ts'
import { silentLog } from '../../base/log.ts'
import { systemRandom } from '../../base/random.ts'
import { type Proof, sandboxProof } from '../../sandbox/sandbox-proof.ts'
import { createSandboxRunner } from '../../sandbox/sandbox-runner.ts'
import { isNodeStatus } from '../../status/snapshot.ts'
import { findInPath, pathFolders } from '../../toolchain/toolchain-driver.ts'
import { toolchainProcesses } from '../../toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../toolchain/toolchain-registry.ts'
import { kindOf } from '../../tools/registry.ts'
import { nativeRemedy, sandboxFile } from '../package-folder.ts'
import { isProgram } from '../wrappers/programs-in-path.ts'
import { bad, type CheckContext, type Diagnosis, ok, warn } from './diagnosis.ts'
import { DOCTOR_ADVICE } from './doctor-advice.ts'
import { sandboxHint } from './sandbox-hint.ts'

/** Checks that this machine can compile for peers, and whether it can sandbox those compiles. */
export async function checkSandbox({ ask, stateDirectory, env }: CheckContext): Promise<Diagnosis> {
  const status = await ask('status', isNodeStatus).catch(() => undefined)
  if (status?.failing) {
    const found = `the node cannot compile for other machines: ${status.failing}`
    return bad(found, DOCTOR_ADVICE['restart-worker'])
  }
  // Test with the same runner that a node would use.
  const folder = mkdtempSync(join(temporaryFolder(stateDirectory), 'hybridgrid-doctor-'))
  const components = { clock: systemClock, random: systemRandom, log: silentLog }
  const runner = await createSandboxRunner(components, { helper: sandboxFile, workFolder: join(folder, 'work') })
  try {
    const proof = await proofOf(runner, env.PATH, folder)
    if (proof.kind === 'fit') return confinement(runner, env)
    const found = `compiles for other machines cannot be run: ${proof.why}`
    return bad(found, DOCTOR_ADVICE['worker-unfit'])
  } finally {
    await runner.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Runs a test compile with the first compiler found. Passes if there is none, which another check reports. */
async function proofOf(runner: CompilerRunner, path: string | undefined, folder: string): Promise<Proof> {
  const components = { clock: systemClock, log: silentLog }
  const toolchains = new ToolchainRegistry({ ...components, kindOf }, { cacheFile: join(folder, 'toolchains.json') })
  try {
    const compiler = ['cc', 'gcc', 'clang'].map((name) => findInPath(name, pathFolders(path, '/'))).find(Boolean)
    const toolchain = compiler === undefined ? undefined : await toolchains.byDriver(compiler)
    if (toolchain === undefined) return { kind: 'fit' }
    const components = { runner, toolchains, contents: undefined, processes: toolchainProcesses }
    const prove = sandboxProof({ kindOf, ...components, temporaryFolder: folder })
    return await prove(toolchain, new AbortController().signal)
  } finally {
    await toolchains.stop()
  }
}

function confinement({ sandbox }: CompilerRunner, env: CheckContext['env']): Diagnosis {
  if (sandbox.kind === 'namespaces') return ok('compiles for other machines are sandboxed in namespaces')
  const found = sandbox.restrictsFiles
    ? `compiles for other machines have no full sandbox (${sandbox.why}); Landlock guards this machine’s files, but it takes only preprocessed source and no shipped compilers`
    : `compiles for other machines are not sandboxed: ${sandbox.why}`
  const allow =
    process.platform !== 'linux'
      ? undefined
      : !isProgram(sandboxFile)
        ? nativeRemedy
        : sandboxHint(read, { isRoot: process.getuid?.() === 0, sandbox: sandboxFile, env })
  return warn(found, allow || DOCTOR_ADVICE['trust-members'])
}

function read(path: string): string | undefined {
  return ifThere(() => readFileSync(path, 'utf8').trim())
}
