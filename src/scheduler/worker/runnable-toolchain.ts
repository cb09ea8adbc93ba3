import { FAMILIES } from '../../compiler/families/families.ts'
import type { LtoCompilers } from '../../compiler/lto/lto-compilers.ts'
import type { CompilerRunner } from '../../compiler/runner.ts'
import { hasCompilerFor, ltoCompilerIn } from '../../compiler/shipping/optional-programs.ts'
import { isBackendCall } from '../../compiler/thin-lto/backend-args.ts'
import { isClangTidy } from '../../compiler/toolchain/compiler-names.ts'
import { anyGccMarkerFiles, gccMarkerFile } from '../../compiler/toolchain/gcc-installation.ts'
import type { Toolchain, ToolchainId } from '../../compiler/toolchain/toolchain.ts'
import { isNameOf } from '../../compiler/toolchain/toolchain-driver.ts'
import type { InputTree } from '../../compiler/trees/input-tree.ts'
import type { OwnFiles, PlacedPart } from '../../compiler/trees/own-files.ts'
import type { CompileRequest, WorkerRefusal } from '../../protocols/compile.ts'
import type { ShippedToolchains } from '../shipping/shipped-toolchains.ts'
import { relocatedClang } from './relocated-clang.ts'
import type { WorkerHealth } from './worker-health.ts'

/** A toolchain with the sandbox that it runs in on this worker. It is either installed here or was shipped. */
export interface RunnableToolchain {
  readonly toolchain: Toolchain
  readonly runner: Pick<CompilerRunner, 'run' | 'view'>
  /** Whether a client's name for its compiler can start this one. */
  answersTo(compiler: string): boolean
  /** What the sandbox lacks of a tree. Undefined if the tree conflicts with what the sandbox has. */
  partToPlace(tree: InputTree, compiler: string): PlacedPart | undefined
  /** Empty files by which clang recognizes a gcc installation in this directory of a tree. */
  markersOf(folder: string): readonly string[]
  /** The digest of its lto1, if it has one. */
  ltoCompiler(): Promise<string | undefined>
  /** Why it may not run at the moment. */
  objection(): Promise<WorkerRefusal | undefined>
  /** Reports that a compile could not be started. */
  doubt(why: string): void
  /** Reports the end of a compile. Resolves to false if the compiler has changed since the request came. */
  ended(exitCode: number | undefined, stderr?: Uint8Array): Promise<boolean>
}

export interface RunnableToolchainComponents {
  readonly runner: Pick<CompilerRunner, 'run' | 'view'>
  readonly toolchains: {
    byId(id: ToolchainId, driver?: string): Promise<Toolchain | undefined>
    libraryFoldersOf(toolchain: Toolchain): Promise<readonly string[]>
  }
  readonly own: Pick<OwnFiles, 'partToPlace'>
  readonly fitness: Pick<WorkerHealth, 'objection' | 'ended' | 'doubt'>
  /** Without it, installed compilers take no LTO partitions. */
  readonly ltoCompilers?: Pick<LtoCompilers, 'digestOf'> | undefined
  readonly shipped?: Pick<ShippedToolchains, 'withId' | 'used'> | undefined
}

/** The toolchain that a request names. For a tree, a shipped one at the client's path comes first. */
export async function findRunnable(
  components: RunnableToolchainComponents,
  request: CompileRequest,
): Promise<RunnableToolchain | WorkerRefusal> {
  const { shipped, toolchains } = components
  const { toolchain: id, input, sdk } = request
  // An SDK is a directory of this machine, which a shipped toolchain cannot see.
  const copies =
    shipped !== undefined && sdk === undefined
      ? shipped.withId(id).filter(({ manifest }) => hasCompilerFor(manifest, request.args))
      : []
  const driver = input.kind === 'tree' ? (input.driver ?? input.compiler) : undefined
  const copy = copies.find(({ manifest }) => driver === undefined || manifest.driver === driver)
  // The id of a shipped toolchain is only its sender's word, and preprocessed source does not depend on the path.
  const prefersInstalled = copy !== undefined && input.kind === 'text' && (await isInstalledAndFit(components, id))
  const started = prefersInstalled ? undefined : await copy?.start()
  if (copy !== undefined && started !== undefined) {
    const { runner, root, isUnchanged } = started
    return {
      toolchain: copy.manifest,
      runner,
      answersTo: () => true, // `partToPlace` links the name to the driver.
      partToPlace: (tree, compiler) => root.partToPlace(tree, compiler),
      markersOf: anyGccMarkerFiles,
      ltoCompiler: async () => ltoCompilerIn(copy.manifest)?.digest,
      objection: async () => undefined,
      doubt: () => void runner.renew(),
      ended: async () => {
        shipped?.used(copy)
        return isUnchanged()
      },
    }
  }
  const toolchain = await toolchains.byId(id, driver)
  if (toolchain !== undefined) {
    const own = installed(components, toolchain)
    if (input.kind === 'text' || isBackendCall(request.args) || own.answersTo(input.compiler)) return own
    if (isClangTidy(toolchain.driver)) return 'tree-refused'
    return { ...own, ...relocatedClang(own, { ...input, args: request.args }) }
  }
  // A copy from a client that has it at another path can still compile preprocessed source.
  return copy === undefined && copies.length > 0 ? 'tree-refused' : 'toolchain-missing'
}

async function isInstalledAndFit(
  { toolchains, fitness }: RunnableToolchainComponents,
  id: ToolchainId,
): Promise<boolean> {
  const toolchain = await toolchains.byId(id)
  if (toolchain === undefined || toolchain.equivalenceArgs !== undefined) return false
  return (await fitness.objection(toolchain)) === undefined
}

function installed(
  { runner, toolchains, own, fitness, ltoCompilers }: RunnableToolchainComponents,
  toolchain: Toolchain,
): RunnableToolchain {
  return {
    toolchain,
    runner: {
      get view() {
        return runner.view
      },
      run: async (request, signal) =>
        runner.run({ ...request, libraryFolders: await toolchains.libraryFoldersOf(toolchain) }, signal),
    },
    answersTo: (compiler) => isNameOf(compiler, toolchain.driver),
    partToPlace: (tree, compiler) => own.partToPlace(tree, compiler),
    markersOf: (folder) => [gccMarkerFile(folder) ?? anyGccMarkerFiles(folder)].flat(),
    ltoCompiler: async () => {
      const hasOne = FAMILIES[toolchain.family].driver.ltoInterface === 'lto-wrapper'
      return hasOne && toolchain.equivalenceArgs === undefined ? ltoCompilers?.digestOf(toolchain) : undefined
    },
    objection: () => fitness.objection(toolchain),
    doubt: (why) => fitness.doubt(toolchain, why),
    ended: async (exitCode, stderr) => {
      if ((await toolchains.byId(toolchain.id, toolchain.driver))?.driver !== toolchain.driver) return false
      fitness.ended(toolchain, exitCode, stderr)
      return true
    },
  }
}
