import { existsSync, readdirSync } from 'node:fs'
import { arch, platform } from 'node:os'
import { join } from 'node:path'
import type { CompilerRunner } from '../action/runner.ts'
import type { ByteBudget } from '../base/byte-budget.ts'
import { TOOLCHAINS_MAX } from '../base/limits.ts'
import type { SyncFiles } from '../base/sync-files.ts'
import type { ToolName } from '../base/tool-names.ts'
import { DEFAULT_TOOL, TOOL_NAMES, toolOf } from '../base/tool-names.ts'
import type { Cache } from '../cache/cache.ts'
import type { NodeDescription } from '../protocols/announcement.ts'
import { sandboxProof } from '../sandbox/sandbox-proof.ts'
import { createSandboxRunner } from '../sandbox/sandbox-runner.ts'
import { isClang } from '../scheduler/peers/offered-version.ts'
import type { PeerTable } from '../scheduler/peers/peer-table.ts'
import type { RecentClients } from '../scheduler/peers/recent-clients.ts'
import { compileRequests } from '../scheduler/worker/compile-requests.ts'
import type { LentSlots } from '../scheduler/worker/lent-slots.ts'
import { Worker } from '../scheduler/worker/worker.ts'
import { WorkerCache } from '../scheduler/worker/worker-cache.ts'
import { WorkerHealth } from '../scheduler/worker/worker-health.ts'
import { scratchParent } from '../toolchain/scratch-folder.ts'
import { servesLto } from '../toolchain/shipping/optional-programs.ts'
import { ToolchainDescriptions } from '../tools/cc/equivalence/toolchain-descriptions.ts'
import { llvmMajorOf } from '../tools/cc/toolchain/llvm-version.ts'
import { EquivalentToolchains } from '../tools/cc/worker/equivalent-toolchains.ts'
import { ProgramCompilers } from '../tools/cc/worker/program-compilers.ts'
import { programRequests } from '../tools/cc/worker/program-requests.ts'
import { kindOf, rulesOf } from '../tools/registry.ts'
import type { Libp2pMesh } from './libp2p/libp2p-mesh.ts'
import type { SharedCache } from './make-cache.ts'
import type { Compilers } from './make-compilers.ts'
import { makeShipping } from './make-shipping.ts'
import type { NodeBasics } from './node-basics.ts'
import { identifyOnDemand } from './tools-on-demand.ts'

export interface WorkerParts {
  readonly mesh: Libp2pMesh
  readonly peers: PeerTable
  readonly runner: CompilerRunner
  readonly compilers: Compilers
  readonly slots: LentSlots
  readonly onPeakMemory: (bytes: number) => void
  readonly files: SyncFiles
  readonly cache: Cache
  readonly shared: SharedCache
  readonly clients: RecentClients
  readonly inputs: ByteBudget
  readonly sandboxHelper: string
  /** Called when the worker becomes able or unable to compile. */
  readonly changed: () => void
}

/** Creates the worker, which compiles for peers, and its health check. */
export function makeWorker(basics: NodeBasics, parts: WorkerParts) {
  const { clock, random, log, stateDirectory, stops } = basics
  const { mesh, peers, runner, compilers, slots, files, cache, shared, clients, inputs, changed, onPeakMemory } = parts
  const { processes, toolchains, watch } = compilers
  const proved = {
    kindOf,
    runner,
    processes,
    toolchains,
    contents: cache.blobs,
    temporaryFolder: scratchParent(stateDirectory),
  }
  const all = () => toolchains.ofAllTools()
  const fitness = new WorkerHealth({ clock, log, runner, toolchains: { all }, prove: sandboxProof(proved), changed })
  const tried = { clock, log, processes, temporaryFolder: scratchParent(stateDirectory) }
  const descriptions = new ToolchainDescriptions({ ...tried, mesh, toolchains })
  const equivalents = new EquivalentToolchains({
    ...tried,
    machine: { arch: arch(), os: platform() },
    peers,
    descriptions,
    toolchains,
    changed,
  })
  const identified = basics.settings.slots > 0 ? identifyOnDemand({ peers, toolchains, changed }) : undefined
  const shipping = makeShipping(basics, {
    ...parts,
    distrusted: shared.provenance.distrusted,
    contentFolder: cache.blobs.folder,
    isInstalled: async ({ id, driver }) => {
      await identified?.()
      // A path from a peer is looked up only among known compilers, since identifying a program runs it.
      const own = toolchains.knows(driver) ? await toolchains.ofProgram(driver) : undefined
      return own?.id === id && own.driver === driver && (await fitness.objection(own)) !== 'toolchain-missing'
    },
  })
  const { members, claims, sent } = shared
  const compiles = compileRequests({
    rulesOf,
    clock,
    runner,
    toolchains: {
      byId: async (id, driver) => (await equivalents.byId(id)) ?? watch.byId(id, driver),
      libraryFoldersOf: (toolchain) => toolchains.libraryFoldersOf(toolchain),
    },
    contents: cache.blobs,
    files,
    cache: new WorkerCache({ clock, self: mesh.self, members, claims, cache: shared.forWorker }),
    fitness,
    ltoCompilers: compilers.ltoCompilers,
    shipped: shipping.shipped,
    inputs,
  })
  let programRunner: Promise<CompilerRunner> | undefined
  const programs = programRequests({
    runner: () => {
      const init = { helper: parts.sandboxHelper, workFolder: join(stateDirectory, 'work', 'programs') }
      programRunner ??= createSandboxRunner({ clock, random, log }, { ...init, shownFolders: headerFolders() })
      return programRunner
    },
    compilers: new ProgramCompilers({ clock, log, toolchains }),
    blobs: cache.blobs,
    inputs,
  })
  const isBlocked = (peer: string) => shared.provenance.distrusted.isBlocked(peer)
  const worker = new Worker({ clock, log, mesh, slots, clients, isBlocked, inputs, sent, onPeakMemory }, [
    compiles,
    programs,
  ])
  stops.add(async () => (await programRunner)?.stop())
  stops.add(() => Promise.all([worker.stop(), fitness.stop(), equivalents.stop()]))
  /** The toolchains to announce: installed, equivalent and shipped ones. */
  const offered = (): Pick<NodeDescription, 'toolchains' | 'tools' | 'withdrawn'> => {
    const usable = [...fitness.offered(), ...(shipping.shipped?.offered() ?? [])]
    const byTool = Object.groupBy(usable, ({ driver }) => toolOf(driver))
    const all = [...(byTool[DEFAULT_TOOL] ?? []), ...equivalents.offered()]
    // An equivalent toolchain generates no code for links.
    const shipped = all.flatMap(({ id }) => shipping.shipped?.withId(id) ?? []).map(({ manifest }) => manifest)
    const withLto = new Set([...fitness.offered(), ...shipped.filter(servesLto)].map(({ id }) => id))
    // Only installed compilers serve as compatible ones: an equivalent toolchain refuses other targets.
    const llvmMajors = new Map(fitness.offered().map((toolchain) => [toolchain.id, llvmMajorOf(toolchain)]))
    const announced = all.map(({ id, version, target }) => ({
      id,
      version,
      target,
      ...(withLto.has(id) && { compilesPartitions: true }),
      ...(isClang({ version }) && { llvmMajor: llvmMajors.get(id) ?? 0 }),
    }))
    const distinct = new Map(announced.map((toolchain) => [toolchain.id, toolchain])).values()
    const withdrawn = fitness.withdrawn().map((toolchain) => {
      const { id, version, target, reason } = toolchain
      return { id, version, target, reason, ...(isClang(toolchain) && { llvmMajor: llvmMajorOf(toolchain) ?? 0 }) }
    })
    const idsOf = (tool: ToolName) => [...new Set(byTool[tool]?.map(({ id }) => id))].slice(0, TOOLCHAINS_MAX)
    const tools = Object.fromEntries(
      TOOL_NAMES.filter((tool) => tool !== DEFAULT_TOOL).map((tool) => [tool, idsOf(tool)]),
    )
    return { toolchains: [...distinct], withdrawn, tools }
  }
  const start = () => Promise.all([equivalents.start(), shipping.shipped?.start()])
  return { worker, fitness, shipping, offered, start }
}

/**
 * The system header directories, including those of cross targets. Compiles of a client's input tree cannot see them.
 */
function headerFolders(): readonly string[] {
  const ofTargets = existsSync('/usr') ? readdirSync('/usr').filter((name) => /-.*-/.test(name)) : []
  return ['/usr/include', '/usr/local/include', ...ofTargets.map((name) => `/usr/${name}/include`)].filter(existsSync)
}
