import { delimiter, normalize } from 'node:path'
import { type CompilerRunner, hidesFiles, RunnerError, type RunRequest } from '../action/runner.ts'
import { type Sha256Hex, sha256 } from '../base/data/digest.ts'
import { messageOf } from '../base/errors.ts'
import type { AnyToolchain } from '../toolchain/toolchain.ts'
import { programFolders } from '../toolchain/toolchain-driver.ts'
import type { KindOf } from '../toolchain/toolchain-kind.ts'
import { runProbe, type ToolchainProbe } from '../toolchain/toolchain-probe.ts'
import type { ToolchainProcesses } from '../toolchain/toolchain-process.ts'
import type { ToolchainRegistry } from '../toolchain/toolchain-registry.ts'

export interface SandboxProofComponents {
  readonly runner: Pick<CompilerRunner, 'run' | 'takesTrees' | 'view' | 'shows' | 'sandbox'>
  readonly kindOf: KindOf
  readonly processes: ToolchainProcesses
  readonly toolchains: Pick<ToolchainRegistry, 'partsOf' | 'libraryFoldersOf'>
  /** The store that input trees are built from; undefined if trees are not supported. */
  readonly contents: Contents | undefined
  readonly temporaryFolder: string
}

interface Contents {
  /** Resolves false when there is no room. */
  write(digest: Sha256Hex, bytes: Uint8Array): Promise<boolean>
  file(digest: Sha256Hex): string | undefined
}

/** Why a compiler is unfit, as peers are told. */
export type UnfitReason = 'hidden-file' | 'fails' | 'differs'

/** The result of a probe compile in the sandbox. */
export type Proof =
  | { readonly kind: 'fit' }
  /** The sandbox works, but not with this compiler. */
  | { readonly kind: 'unfit'; readonly reason: UnfitReason; readonly why: string }
  /** The sandbox does not work with any compiler. */
  | { readonly kind: 'broken'; readonly why: string }

/** Checks a toolchain in the sandbox. Rejects only with the signal's reason. */
export type Prove = (toolchain: AnyToolchain, signal: AbortSignal) => Promise<Proof>

/**
 * Compiles a probe as if for a peer and compares the object with one compiled outside the sandbox. A compiler may
 * depend on files that the sandbox hides and silently generate different code without them.
 */
export function sandboxProof(components: SandboxProofComponents): Prove {
  const { runner, toolchains } = components
  return async (toolchain, signal) => {
    const parts = hidesFiles(runner.sandbox) ? toolchains.partsOf(toolchain) : []
    const hidden = parts.find((path) => !runner.shows(normalize(path), toolchain.driver))
    if (hidden !== undefined)
      return { kind: 'unfit', reason: 'hidden-file', why: `it reads ${hidden}, which the sandbox does not show` }
    try {
      return await compareProbes(components, toolchain, signal)
    } catch (error) {
      signal.throwIfAborted()
      const isSandboxFault = error instanceof RunnerError && error.reason.code !== 'RUNNER_COMPILER_REFUSED'
      const why = messageOf(error)
      return isSandboxFault ? { kind: 'broken', why } : { kind: 'unfit', reason: 'fails', why }
    }
  }
}

async function compareProbes(
  components: SandboxProofComponents,
  toolchain: AnyToolchain,
  signal: AbortSignal,
): Promise<Proof> {
  const { runner, toolchains, kindOf } = components
  const { probe } = kindOf(toolchain.driver)
  const outside = await runProbe({ ...components, pathFolders: programFolders(toolchain) }, toolchain.driver, probe)
  const libraryFolders = await toolchains.libraryFoldersOf(toolchain)
  const request = await requestFor(components, toolchain, probe)
  const { exitCode, stderr, outputs } = await runner.run({ ...request, libraryFolders }, signal)
  const [object] = outputs
  if (exitCode !== 0 || object === undefined)
    return { kind: 'unfit', reason: 'fails', why: `it fails in the sandbox: ${firstLine(stderr)}` }
  if (probe.digest(object.bytes) === outside.digest) return { kind: 'fit' }
  const where = hidesFiles(runner.sandbox) ? 'in the sandbox, which may hide a file that it reads' : 'in each run'
  return { kind: 'unfit', reason: 'differs', why: `it generates different code ${where}` }
}

const FOLDER = '/hybridgrid'

async function requestFor(
  { runner, contents }: SandboxProofComponents,
  toolchain: AnyToolchain,
  probe: ToolchainProbe,
): Promise<RunRequest> {
  const request = {
    compiler: toolchain.driver,
    args: probe.args,
    cwd: FOLDER,
    env: [`PATH=${programFolders(toolchain).join(delimiter)}`, 'LC_ALL=C'],
    outputs: [probe.output],
  }
  const bytes = Buffer.from(probe.source)
  const digest = sha256(bytes)
  const from = runner.takesTrees && (await contents?.write(digest, bytes)) ? contents?.file(digest) : undefined
  if (from === undefined) return { ...request, files: [{ path: probe.input, bytes }] }
  const files = [{ path: `${FOLDER}/${probe.input}`, digest, bytes: bytes.length, mtimeSeconds: 0 }]
  return { ...request, files: [], tree: { files, sourceOf: () => from, links: [], folders: [], view: runner.view } }
}

function firstLine(printed: Uint8Array): string {
  return Buffer.from(printed).toString().trim().split('\n')[0] || 'no error message'
}
