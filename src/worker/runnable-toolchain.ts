import { realpathSync } from 'node:fs'
import type { CompilerRunner } from '../action/runner.ts'
import { toolchainFolder } from '../action/shown-paths.ts'
import { ifThere } from '../base/files/if-there.ts'
import type { RunnableToolchain, WorkerRules } from '../contract/worker-rules.ts'
import type { CompileRequest, WorkerRefusal } from '../protocols/compile.ts'
import type { ShippedToolchains } from '../shipping/shipped-toolchains.ts'
import type { AnyToolchain, ToolchainId } from '../toolchain/toolchain.ts'
import { isNameOf } from '../toolchain/toolchain-driver.ts'
import type { OwnFiles } from './own-files.ts'
import type { WorkerHealth } from './worker-health.ts'

export interface RunnableToolchainComponents {
  readonly rulesOf: (driver: string) => WorkerRules
  readonly runner: Pick<CompilerRunner, 'run' | 'view'>
  readonly toolchains: {
    byId(id: ToolchainId, driver?: string): Promise<AnyToolchain | undefined>
    libraryFoldersOf(toolchain: AnyToolchain): Promise<readonly string[]>
  }
  readonly own: Pick<OwnFiles, 'partToPlace'>
  readonly health: Pick<WorkerHealth, 'objection' | 'ended' | 'doubt'>
  readonly shipped?: Pick<ShippedToolchains, 'withId' | 'used'> | undefined
}

/** The toolchain that a request names. For a tree, a shipped one at the client's path comes first. */
export async function findRunnable(
  components: RunnableToolchainComponents,
  request: CompileRequest,
): Promise<RunnableToolchain | WorkerRefusal> {
  const { shipped, toolchains, rulesOf } = components
  const { toolchain: id, input } = request
  const copies = (shipped?.withId(id) ?? []).filter(
    ({ inventory }) => rulesOf(inventory.driver).suitsCopy?.(request, inventory) ?? true,
  )
  const driver = input.kind === 'tree' ? (input.driver ?? input.compiler) : undefined
  const atSamePath = copies.find(({ inventory }) => driver === undefined || inventory.driver === driver)
  const copy = atSamePath ?? copies.find(({ inventory }) => rulesOf(inventory.driver).ignoresLocation?.(request))
  // The id of a shipped toolchain is only its sender's word, and preprocessed source does not depend on the path.
  const suitsAnyPath = input.kind === 'text' || copy !== atSamePath
  const prefersInstalled = copy !== undefined && suitsAnyPath && (await isInstalledAndFit(components, id))
  const started = prefersInstalled ? undefined : await copy?.start()
  if (copy !== undefined && started !== undefined) {
    const { runner, root, isUnchanged } = started
    return {
      toolchain: copy.inventory,
      runner,
      answersTo: () => true, // `partToPlace` links the name to the driver.
      partToPlace: (tree, compiler) => root.partToPlace(tree, compiler),
      inventory: copy.inventory,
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
    const rules = rulesOf(toolchain.driver)
    if (input.kind === 'text' || rules.ignoresLocation?.(request) || own.answersTo(input.compiler)) return own
    return rules.relocated?.(own, input, request) ?? 'tree-refused'
  }
  // A copy from a client that has it at another path can still compile preprocessed source.
  return copy === undefined && copies.length > 0 ? 'tree-refused' : 'toolchain-missing'
}

async function isInstalledAndFit(components: RunnableToolchainComponents, id: ToolchainId): Promise<boolean> {
  const { toolchains, health } = components
  const toolchain = await toolchains.byId(id)
  if (toolchain === undefined || toolchain.equivalenceArgs !== undefined) return false
  return (await health.objection(toolchain)) === undefined
}

function installed(components: RunnableToolchainComponents, toolchain: AnyToolchain): RunnableToolchain {
  const { runner, toolchains, own, health } = components
  return {
    toolchain,
    runner: {
      get view() {
        return runner.view
      },
      run: async (request, signal) =>
        runner.run({ ...request, libraryFolders: await toolchains.libraryFoldersOf(toolchain) }, signal),
    },
    // The sandbox exposes the directory around the name. For a link outside the installation, that could be a project.
    answersTo: (compiler) => isNameOf(compiler, toolchain.driver) && isInInstallation(compiler, toolchain.driver),
    partToPlace: (tree, compiler) => own.partToPlace(tree, compiler),
    objection: () => health.objection(toolchain),
    doubt: (why) => health.doubt(toolchain, why),
    ended: async (exitCode, stderr) => {
      if ((await toolchains.byId(toolchain.id, toolchain.driver))?.driver !== toolchain.driver) return false
      health.ended(toolchain, exitCode, stderr)
      return true
    },
  }
}

function isInInstallation(compiler: string, driver: string): boolean {
  const folder = compiler === driver ? undefined : toolchainFolder(compiler)
  return folder === undefined || ifThere(() => realpathSync.native(folder)) === toolchainFolder(driver)
}
