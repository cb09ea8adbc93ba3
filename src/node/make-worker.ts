import { delimiter } from 'node:path'
import type { ByteBudget } from '../base/async/byte-budget.ts'
import { TOOLCHAINS_MAX } from '../base/limits/limits.ts'
import { DEFAULT_TOOL, TOOL_NAMES, type ToolName, toolOf } from '../base/programs/tool-names.ts'
import type { NodeDescription } from '../protocols/announcement.ts'
import type { PeerId } from '../protocols/mesh.ts'
import { sandboxProof } from '../sandbox/sandbox-proof.ts'
import type { RecentClients } from '../scheduler/peers/recent-clients.ts'
import { Queries } from '../toolchain/queries.ts'
import { scratchParent } from '../toolchain/scratch-folder.ts'
import { searchFolders } from '../toolchain/toolchain-discovery.ts'
import { forEachTool, kindOf, TOOLS } from '../tools/registry.ts'
import { compileRequests } from '../worker/compile-requests.ts'
import type { LentSlots } from '../worker/lent-slots.ts'
import { Worker } from '../worker/worker.ts'
import { WorkerCache } from '../worker/worker-cache.ts'
import { WorkerHealth } from '../worker/worker-health.ts'
import { makeShipping } from './make-shipping.ts'
import type { NodeBasics } from './node-basics.ts'
import type { NodeParts } from './node-parts.ts'

export interface WorkerParts extends NodeParts {
  readonly slots: LentSlots
  /** Whether the machine takes work from others at present. */
  readonly isAvailable: () => boolean
  readonly onServed: (client: string, cpuMs: number) => void
  readonly onPeakMemory: (bytes: number) => void
  readonly clients: RecentClients
  readonly inputs: ByteBudget
}

/** Creates the worker, which compiles for peers, and its health check. */
export function makeWorker(basics: NodeBasics, parts: WorkerParts) {
  const { clock, log, stateDirectory, stops } = basics
  const { mesh, runner, compilers, cache, shared, inputs, changed } = parts
  const { processes, toolchains, watch } = compilers
  const temporaryFolder = scratchParent(stateDirectory)
  const prove = sandboxProof({ kindOf, runner, processes, toolchains, contents: cache.blobs, temporaryFolder })
  const all = () => toolchains.ofAllTools()
  const health = new WorkerHealth({ clock, log, runner, toolchains: { all }, prove, changed })
  const { safeOptions, runUnlistedOptions } = basics.settings
  const observes = runUnlistedOptions && runner.sandbox.kind === 'namespaces'
  const unlisted = { safeOptions, observes }
  const host = {
    ...basics,
    ...parts,
    ...unlisted,
    processes,
    toolchains,
    queries: new Queries({ clock, processes }),
    blobs: cache.blobs,
    scratchFolder: temporaryFolder,
  }
  const tools = forEachTool((tool) => tool.worker(host))
  const identified = identifyOnDemand(parts)
  basics.flushes.add(identified)
  // A path from a peer is looked up only among known compilers, since identifying a program runs it.
  const knownAt = async (driver: string) => {
    const own = toolchains.knows(driver) ? await toolchains.ofProgram(driver) : undefined
    return own?.driver === driver ? own : undefined
  }
  const shipping = makeShipping(basics, {
    ...parts,
    distrusted: shared.provenance.distrusted,
    contentFolder: cache.blobs.folder,
    isInstalled: async ({ id, driver }) => {
      await identified()
      const own = kindOf(driver).isRelocatable ? await toolchains.byId(id) : await knownAt(driver)
      return own?.id === id && (await health.objection(own)) !== 'toolchain-missing'
    },
  })
  const { members, claims, sent } = shared
  const compiles = compileRequests({
    rulesOf: (driver) => tools[toolOf(driver)].rules,
    clock,
    runner,
    toolchains: {
      byId: async (id, driver) => (await tools[DEFAULT_TOOL].equivalentOf?.(id)) ?? watch.byId(id, driver),
      libraryFoldersOf: (toolchain) => toolchains.libraryFoldersOf(toolchain),
    },
    contents: cache.blobs,
    files: basics.treeFiles,
    table: basics.table,
    cache: new WorkerCache({ clock, self: mesh.self, members, claims, cache: shared.forWorker }),
    health,
    shipped: shipping.shipped,
    inputs,
  })
  const isBlocked = (peer: string) => shared.provenance.distrusted.isBlocked(peer)
  const worker = new Worker({ ...parts, clock, log, isBlocked, sent }, [
    compiles,
    ...Object.values(tools).flatMap(({ requests }) => requests ?? []),
  ])
  stops.add(() => Promise.all([worker.stop(), health.stop()]))
  /** The toolchains to announce: installed, equivalent and shipped ones. */
  const offered = (): Pick<NodeDescription, 'toolchains' | 'tools' | 'withdrawn' | keyof typeof unlisted> => {
    const usable = {
      installed: health.offered(),
      shipped: shipping.shipped?.offered() ?? [],
      withdrawn: health.withdrawn(),
    }
    const byTool = Object.groupBy([...usable.installed, ...usable.shipped], ({ driver }) => toolOf(driver))
    const idsOf = (tool: ToolName) => [...new Set(byTool[tool]?.map(({ id }) => id))].slice(0, TOOLCHAINS_MAX)
    const others = Object.fromEntries(
      TOOL_NAMES.filter((tool) => tool !== DEFAULT_TOOL).map((tool) => [tool, idsOf(tool)]),
    )
    return { toolchains: [], ...tools[DEFAULT_TOOL].announce?.(usable), tools: others, ...unlisted }
  }
  const start = () => Promise.all([...Object.values(tools).map((tool) => tool.start?.()), shipping.shipped?.start()])
  return { worker, health, shipping, offered, start }
}

/** Identifies this machine's toolchains of a costly tool once a peer has one. Returns a function that waits for that. */
function identifyOnDemand({ peers, compilers, isAvailable, changed }: WorkerParts): () => Promise<void> {
  const unused = new Set(TOOL_NAMES.filter((tool) => TOOLS[tool].toolchains.findOnDemand))
  let identifying = Promise.resolve()
  const heard = (peer: PeerId) => {
    const { tools, shipsToolchains = [] } = peers.get(peer)?.announcement ?? {}
    for (const tool of unused) {
      const hasOne = tools?.[tool]?.length || shipsToolchains.some(({ driver }) => toolOf(driver) === tool)
      if (!hasOne || !isAvailable()) continue
      unused.delete(tool)
      const folders = searchFolders((process.env['PATH'] ?? '').split(delimiter))
      for (const driver of TOOLS[tool].toolchains.findOnDemand?.(folders) ?? [])
        identifying = identifying.then(() => compilers.toolchains.ofProgram(driver)).then(changed)
    }
  }
  peers.subscribe({ joined: heard, changed: heard })
  return () => identifying
}
