import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { drainEvents } from '../base/clock.ts'
import { fileView } from '../base/file-view.ts'
import { systemStateFile } from '../base/saved-state.ts'
import type { Slots } from '../base/slots.ts'
import type { SyncFiles } from '../base/sync-files.ts'
import { temporaryFolder } from '../base/temporary-folder.ts'
import { FolderEvents } from '../cache/inputs/folder-events.ts'
import { PrecompiledHeaders } from '../cache/precompiled-headers.ts'
import { PreviousActions } from '../cache/previous-actions.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { SessionPool } from '../protocols/session-pool.ts'
import { type AgentComponents, serveLauncher } from '../scheduler/agent/agent.ts'
import { AgentServer } from '../scheduler/agent/agent-server.ts'
import type { BuildStarter } from '../scheduler/agent/build-launcher.ts'
import { NO_BUILD_OBSERVER } from '../scheduler/agent/build-observer.ts'
import { Spawners } from '../scheduler/agent/spawners.ts'
import type { JobLog } from '../scheduler/calls/job-log.ts'
import type { Executor } from '../scheduler/execution/action.ts'
import { createExecutor } from '../scheduler/execution/executors.ts'
import { LookupThrottle } from '../scheduler/execution/lookup-throttle.ts'
import { memoryExecutor } from '../scheduler/execution/memory-executor.ts'
import { PeerFailures } from '../scheduler/execution/peer-failures.ts'
import { PeerRefusals } from '../scheduler/execution/peer-refusals.ts'
import { PendingOutputs } from '../scheduler/execution/pending-outputs.ts'
import type { Attention } from '../scheduler/peers/attention.ts'
import type { PeerTable } from '../scheduler/peers/peer-table.ts'
import { Dispatcher } from '../scheduler/placing/dispatcher.ts'
import { JobCosts, JobMemory } from '../scheduler/placing/job-costs.ts'
import type { Processor } from '../scheduler/placing/relative-speeds.ts'
import { RelativeSpeeds, speedRatio } from '../scheduler/placing/relative-speeds.ts'
import { createRunInNode, type RunInNode } from '../scheduler/planning/run-in-node.ts'
import type { Privacy } from '../scheduler/privacy/privacy.ts'
import { createRemoteCompile } from '../scheduler/remote/remote-compile.ts'
import type { ToolchainsInUse } from '../scheduler/shipping/toolchains-in-use.ts'
import type { Speculator } from '../scheduler/speculation/speculator.ts'
import type { SamplingTotals } from '../scheduler/verification/sampling-ledger.ts'
import type { History } from '../status/history/history.ts'
import { scratchParent } from '../toolchain/scratch-folder.ts'
import { localFiles } from '../tools/cc/calls/local-files.ts'
import { DriverQueries } from '../tools/cc/compatible/driver-queries.ts'
import type { LinkComponents } from '../tools/cc/components.ts'
import { DiagnosticsProbe } from '../tools/cc/diagnostics/diagnostics-probe.ts'
import { FollowedWrappers } from '../tools/cc/followed-wrappers.ts'
import { scansInThreads } from '../tools/cc/includes/large-scans.ts'
import { LinkInputs } from '../tools/cc/links/link-inputs.ts'
import { probeLinker } from '../tools/cc/links/mach-o/linker-probe.ts'
import { LinkerVerdicts } from '../tools/cc/links/mach-o/linker-verdicts.ts'
import { CompatibleLedger } from '../tools/cc/plans/compatible-ledger.ts'
import { compilerTool } from '../tools/cc/plans/compiler-tool.ts'
import { LinkCosts } from '../tools/cc/plans/link-costs.ts'
import { TreePacker } from '../tools/cc/plans/tree-packer.ts'
import { ProgramFiles } from '../tools/cc/programs/program-inputs.ts'
import { DriverDecisions } from '../tools/cc/toolchain/driver-decisions.ts'
import { ImplicitOptions } from '../tools/cc/toolchain/implicit-options.ts'
import { LinkedCompiles } from '../tools/cc/toolchain/linked-compiles.ts'
import { NativeTuning } from '../tools/cc/toolchain/native-tuning.ts'
import { StoredIncludeReports } from '../tools/cc/trees/include-reports.ts'
import { readMemory, ScanCacheSaver } from '../tools/cc/trees/scan-cache-saver.ts'
import { mayBeShown } from '../tools/cc/trees/shown-folders.ts'
import { createTreeBuilder } from '../tools/cc/trees/tree-builder.ts'
import { filesAmongDrives, treesOnWindows } from '../tools/cc/trees/trees-on-windows.ts'
import { WarmUp } from '../tools/cc/warm-up.ts'
import { reasonText } from '../tools/reasons.ts'
import { createTools, describeCall } from '../tools/registry.ts'
import type { Libp2pMesh } from './libp2p/libp2p-mesh.ts'
import {
  type AheadPart,
  type AheadParts,
  startAhead,
  startSourceRecords,
  startSpeculator,
  withOwnWorker,
} from './make-ahead.ts'
import type { SharedCache } from './make-cache.ts'
import type { Compilers } from './make-compilers.ts'
import { qualificationAnswers, startQualification } from './make-qualification.ts'
import { startVerification, verificationAnswers } from './make-verification.ts'
import type { NodeBasics } from './node-basics.ts'
import { peerAnswers } from './peer-answers.ts'
import { watchFolder } from './watch-folder.ts'

export interface AgentParts {
  readonly mesh: Libp2pMesh
  readonly sessions: SessionPool
  readonly peers: PeerTable
  /** The peers that run on other machines. */
  readonly elsewhere: Pick<PeerTable, 'alive' | 'schedulable' | 'subscribe'>
  readonly attention: Attention
  readonly compilers: Compilers
  readonly toolchainsInUse: ToolchainsInUse
  readonly followLibrary: string | undefined
  /** The path of the native launcher. */
  readonly launcher: string | undefined
  readonly files: SyncFiles
  readonly shared: SharedCache
  readonly privacy: Privacy
  readonly jobs: JobLog
  readonly history: History
  readonly localSlots: Slots
  readonly lightSlots: Slots
  readonly cores: number
  readonly processor: Processor
  /** The number of idle cores. */
  readonly freeCores: () => number
  /** This node's own worker, for ahead-of-time compiles. */
  readonly own: AheadParts['own']
  readonly countedAhead: AheadParts['counted']
  readonly builds: BuildStarter
  /** Handlers for the requests of `hg`, by request name. */
  readonly answers: (
    ahead: AheadPart | undefined,
    speculator: Speculator | undefined,
    warmUp: WarmUp | undefined,
  ) => ReadonlyMap<string, (args: unknown) => unknown>
}

export interface StartedAgent {
  readonly server: AgentServer
  readonly ahead: AheadPart | undefined
  readonly sampling: Readonly<SamplingTotals>
  /** Drops the cached information about local files. */
  readonly forget: () => void
}

/** Starts the agent, which serves the launchers of local builds, and ahead-of-time compilation. */
export async function startAgent(basics: NodeBasics, parts: AgentParts): Promise<StartedAgent> {
  const { clock, log, stateDirectory, version, stops } = basics
  const { compilers, files, answers } = parts
  const memoryFile = { file: join(stateDirectory, 'files.json'), version }
  const saved = readMemory(memoryFile)
  const reports = new StoredIncludeReports({ log }, { stateDirectory })
  stops.add(() => reports.close())
  const seen = { clock, files, processes: compilers.processes, saved, reports, scanLarge: scansInThreads() }
  const isWindows = process.platform === 'win32'
  const trees = isWindows
    ? treesOnWindows({ ...seen, drives: process.env['HG_DRIVES'] })
    : createTreeBuilder({ ...seen, mayBeShown })
  const memory = new ScanCacheSaver({ clock, log, trees }, memoryFile)
  const precompiled = new PrecompiledHeaders({ cache: parts.shared.compiles })
  const { self } = parts.mesh
  const treePacker = new TreePacker({
    clock,
    trees,
    takesTrees: (peer) => peer === self || (!isWindows && (parts.peers.get(peer)?.announcement.takesTrees ?? false)),
    precompiled,
    timeZone: process.env['TZ'],
    sharesDebugInfo: basics.settings.sharedDebugInfo,
  })
  const client = clientComponents(basics, parts, treePacker, precompiled)
  const qualifications = startQualification(basics, { ...client, peers: parts.elsewhere })
  const compatible = {
    get byDefault() {
      return basics.settings.compatible // `hg config` changes it while the node runs.
    },
    compilers: qualifications,
    drivers: new DriverQueries({ clock, processes: compilers.processes }),
    ledger: new CompatibleLedger({ clock }),
  }
  const components = { ...client, compatible, toolFor: createTools({ ...client, compatible }) }
  const verification = startVerification(basics, parts, components)
  const executor = expectingStores(
    parts.shared.compiles,
    memoryExecutor(parts.shared.memory, createExecutor(components, verification)),
  )
  const ahead = startAhead(basics, {
    client: { ...components, executor },
    attention: parts.attention,
    peers: parts.elsewhere,
    quiet: parts.shared.quiet,
    own: parts.own,
    counted: parts.countedAhead,
  })
  const { attention, cores } = parts
  const sources = startSourceRecords(basics, parts.jobs)
  const speculator = startSpeculator(basics, { ...components, sources, executor, attention, cores }, ahead)
  const { followLibrary: library = '' } = parts
  // LD_PRELOAD splits at spaces and colons, and expands `$`.
  const canFollow = process.platform === 'linux' && existsSync(library) && !/[\s:$]/.test(library)
  const agent: AgentComponents = {
    ...components,
    executor: speculator ?? executor,
    wrappers: new FollowedWrappers(components, { library: canFollow ? library : undefined }),
    buildObserver: ahead?.ahead ?? NO_BUILD_OBSERVER,
    describe: describeCall,
  }
  const warmUp = isWindows
    ? undefined
    : new WarmUp(
        { clock, log, tool: compilerTool(components), toolchains: compilers.toolchains },
        { path: process.env['PATH'] ?? '', scratchParent: scratchParent(stateDirectory), fileView: client.fileView },
      )
  stops.add(() => warmUp?.stop())
  const handlers = new Map([
    ...answers(ahead, speculator, warmUp),
    ...peerAnswers(parts.shared.provenance, self),
    ...verificationAnswers(verification, parts),
    ...qualificationAnswers(qualifications),
    ['last-guess', (source: unknown) => sources.lastGuess(String(source)) ?? null],
    ['peer-failures', () => client.peerFailures.all()],
  ])
  const answer = async (name: string, args: unknown) => handlers.get(name)?.(args)
  const server = new AgentServer(
    {
      clock,
      log,
      serveLauncher: (launcher) => {
        warmUp?.noteCall(launcher.hello)
        return parts.attention.during(() => serveLauncher(agent, launcher))
      },
      serveBuild: (launcher) => parts.builds.serve(launcher, answer),
      answer,
    },
    { stateDirectory },
  )
  for (const service of [memory, server]) {
    stops.add(() => service.stop())
    await service.start()
  }
  const forget = () => {
    trees.forget()
    client.folderEvents?.clear()
  }
  return { server, ahead, sampling: verification.totals, forget }
}

/** A job's result is stored after its launcher has ended. This lets a flush of the cache wait for that. */
function expectingStores(cache: SharedCache['compiles'], inner: Executor): Executor {
  return {
    async execute(job, signal) {
      const outcome = await inner.execute(job, signal)
      if (outcome.kind === 'finished' && outcome.stored !== undefined) cache.expectStore(outcome.stored)
      return outcome
    },
  }
}

/** Creates the components shared by the tools and executors. */
function clientComponents(
  basics: NodeBasics,
  parts: AgentParts,
  treePacker: TreePacker,
  precompiled: PrecompiledHeaders,
) {
  const { clock, random, log, settings, stateDirectory } = basics
  const { mesh, sessions, peers, elsewhere, compilers, files, shared, jobs, localSlots, lightSlots, freeCores } = parts
  const { processes, toolchains } = compilers
  const costs = new JobCosts()
  const speedOf = (peer: PeerId) => speedRatio(peers.get(peer)?.announcement, parts.processor)
  const relativeSpeeds = new RelativeSpeeds({ clock, speedOf })
  peers.subscribe({ left: (peer) => relativeSpeeds.forget(peer) })
  const latencyMs = (peer: PeerId) => mesh.latencyMs(peer)
  const { toolchainsInUse } = parts
  const arrivals = {
    toolchains: toolchainsInUse,
    idleCores: () => parts.cores - localSlots.used - lightSlots.used,
  }
  const dispatcher = new Dispatcher({
    clock,
    random,
    peers: elsewhere,
    freeCores,
    localSlots,
    relativeSpeeds,
    costs,
    latencyMs,
    arrivals,
  })
  for (const slots of [localSlots, lightSlots]) slots.subscribe(() => dispatcher.localSlotFreed())
  return {
    clock,
    random,
    log,
    privacy: parts.privacy,
    reasonText,
    files: localFiles,
    fileView: fileView(),
    toolchains,
    toolchainsInUse,
    ltoCompilers: compilers.ltoCompilers,
    processes,
    scratchFolder: scratchParent(stateDirectory),
    launcherPath: parts.launcher,
    linkedCompiles: new LinkedCompiles({ clock, processes }),
    driverDecisions: new DriverDecisions({ clock, processes }),
    nativeTuning: new NativeTuning({ clock, processes, files: localFiles }),
    implicitOptions: new ImplicitOptions({ clock, processes, files: localFiles }),
    localSlots,
    lightSlots,
    jobs,
    dispatcher,
    costs,
    memory: new JobMemory(),
    relativeSpeeds,
    overdueMarginMs: settings.overdueMarginMs,
    reputation: peers,
    refusals: new PeerRefusals({ clock }),
    peerFailures: new PeerFailures({ log, treeFiles: files }),
    nameOf: (peer: PeerId) => (peer === mesh.self ? 'local' : (peers.get(peer)?.announcement.name ?? peer)),
    producerOf: (id: PeerId) => ({
      id,
      name:
        id === mesh.self ? settings.name : (peers.get(id)?.announcement.name ?? shared.provenance.names.get(id) ?? id),
    }),
    temporaryFolder: temporaryFolder(stateDirectory),
    runInNode: startSpawners(basics, parts),
    treeFiles: files,
    folderEvents: startFolderEvents(basics),
    pendingOutputs: new PendingOutputs({ files }),
    cache: shared.compiles,
    layouts: shared.layouts,
    cacheRules: shared.compiles,
    previousActions: new PreviousActions(),
    localOnlyLookups: new LookupThrottle(),
    compileLookups: new LookupThrottle(),
    quiet: shared.quiet,
    compileOn: withOwnWorker(clock, createRemoteCompile({ clock, sessions }), parts.own),
    treePacker,
    diagnosticsProbe: new DiagnosticsProbe({ clock }),
    peers: () => elsewhere.alive(),
    programFiles: new ProgramFiles({ files: process.platform === 'win32' ? filesAmongDrives(files) : files, clock }),
    // Version 0.1.0 announces no version.
    honoursFormat: (peer: PeerId) => peer === mesh.self || peers.get(peer)?.announcement.version !== undefined,
    precompiled,
    links: process.platform === 'win32' ? undefined : linkComponents({ clock, log, stateDirectory }, parts),
  }
}

/** inotify queues an event before the change returns. macOS reports later, and on Windows a watch locks the directories above it. */
function startFolderEvents({ clock, stops }: NodeBasics): FolderEvents | undefined {
  if (process.platform !== 'linux') return undefined
  const events = new FolderEvents({ clock, watchFolder, drain: drainEvents })
  stops.add(() => events.clear())
  return events
}

/** Only the native launcher for POSIX systems can spawn programs for the node. */
function startSpawners({ clock, stops }: NodeBasics, { launcher }: AgentParts): RunInNode {
  if (process.platform === 'win32' || launcher === undefined || !existsSync(launcher)) return createRunInNode({ clock })
  const spawners = new Spawners({ launcherPath: launcher })
  stops.add(() => spawners.stop())
  return spawners.run
}

function linkComponents(
  { clock, log, stateDirectory }: Pick<NodeBasics, 'clock' | 'log' | 'stateDirectory'>,
  { files, compilers: { processes }, shared }: AgentParts,
): LinkComponents {
  const inputs = new LinkInputs({ clock, files, processes })
  const verdicts = new LinkerVerdicts({
    clock,
    log,
    file: systemStateFile(join(stateDirectory, 'probed-linkers')),
    probe: (link) => probeLinker({ files, processes, inputs, temporaryFolder: temporaryFolder(stateDirectory) }, link),
  })
  return { inputs, results: shared.links, costs: new LinkCosts(), verdicts }
}
