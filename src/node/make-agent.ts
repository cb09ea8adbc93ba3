import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { type AgentComponents, serveLauncher } from '../agent/agent.ts'
import { AgentServer } from '../agent/agent-server.ts'
import { NO_BUILD_OBSERVER } from '../agent/build-observer.ts'
import { startRepeating } from '../base/async/repeat.ts'
import type { Slots } from '../base/async/slots.ts'
import { drainEvents } from '../base/clock.ts'
import { fields, word } from '../base/data/shape.ts'
import { fileView } from '../base/files/file-view.ts'
import { ifThere } from '../base/files/if-there.ts'
import { privateTemporaryFolder, temporaryFolder } from '../base/files/temporary-folder.ts'
import { BUILD_SPAWNER_OPTION, DEFERRED_NODE_FILE } from '../base/launcher/launcher-constants.ts'
import { COMMAND_LOOKUP_QUERY, PART_QUERY } from '../base/launcher/record-constants.ts'
import { INPUT_WATCHES_REST_MS } from '../base/limits/idle-limits.ts'
import { FolderEvents } from '../cache/inputs/folder-events.ts'
import { PreviousActions } from '../cache/previous-actions.ts'
import { environmentOf } from '../execution/calls/call.ts'
import { IdleKeys } from '../execution/planning/idle-keys.ts'
import { createRemoteCompile } from '../execution/remote/remote-compile.ts'
import { InnerCalls } from '../execution/serving/inner-calls.ts'
import { LookupThrottle } from '../execution/serving/lookup-throttle.ts'
import { PeerFailures } from '../execution/serving/peer-failures.ts'
import { PeerRefusals } from '../execution/serving/peer-refusals.ts'
import { PendingOutputs } from '../execution/serving/pending-outputs.ts'
import { observerBeside } from '../observer/observer-program.ts'
import type { PeerId } from '../protocols/mesh.ts'
import { readEarlyCall } from '../repeats/early-calls.ts'
import type { PeerTable } from '../scheduler/peers/peer-table.ts'
import { Dispatcher } from '../scheduler/placing/dispatcher.ts'
import { JobCosts, JobMemory } from '../scheduler/placing/job-costs.ts'
import { type Processor, RelativeSpeeds, speedRatio } from '../scheduler/placing/relative-speeds.ts'
import type { ToolchainsInUse } from '../shipping/toolchains-in-use.ts'
import { Queries } from '../toolchain/queries.ts'
import { scratchParent } from '../toolchain/scratch-folder.ts'
import { toolchainProcesses } from '../toolchain/toolchain-process.ts'
import { reasonText } from '../tools/reasons.ts'
import { createClients, createCommandCache, describeCall, namedPaths } from '../tools/registry.ts'
import type { AnswersComponents } from './answers.ts'
import { batteryWatch } from './machine/battery.ts'
import { type AheadParts, startAhead, startSourceRecords, startSpeculator, withOwnWorker } from './make-ahead.ts'
import type { Processes } from './make-processes.ts'
import { makeRepeats } from './make-repeats.ts'
import { peerAnswers, startVerification, verificationAnswers } from './make-verification.ts'
import type { Answers, NodeBasics } from './node-basics.ts'
import type { NodeParts } from './node-parts.ts'

export interface AgentParts extends NodeParts, Omit<Processes, 'queriesUntil'> {
  /** The peers that run on other machines. */
  readonly elsewhere: Pick<PeerTable, 'alive' | 'schedulable' | 'subscribe'>
  readonly toolchainsInUse: ToolchainsInUse
  readonly localSlots: Slots
  readonly lightSlots: Slots
  readonly cores: number
  readonly processor: Processor
  /** The number of idle cores. */
  readonly freeCores: () => number
  /** The memory that further compiles may take. */
  readonly usableMemoryBytes: () => number
  /** This node's own worker, for ahead-of-time compiles. */
  readonly own: AheadParts['own']
  readonly countedAhead: AheadParts['counted']
  readonly answers: (ofAgent: Pick<AnswersComponents, 'ahead' | 'speculator' | 'tools'>) => Answers
}

/** Starts the agent, which serves the launchers of local builds, and ahead-of-time compilation. */
export async function startAgent(basics: NodeBasics, parts: AgentParts) {
  const { clock, log, stateDirectory, stops } = basics
  const { self } = parts.mesh
  const client = clientComponents(basics, parts)
  const tools = createClients(client)
  const planning = { ...client, toolFor: tools.toolFor, treeRefused: tools.treeRefused }
  const { loadInterest, freeCores } = parts
  const onBattery = batteryWatch({ clock, processes: toolchainProcesses })
  const hasIdleCore = () => freeCores() > parts.own.worker.running && !onBattery()
  const verification = startVerification(basics, { ...parts, hasIdleCore }, planning)
  // In a build with peers, the node's main thread has no time to spare.
  const hasSpareCore = () =>
    parts.elsewhere.alive().length === 0 && hasIdleCore() && parts.shared.quiet.calls < parts.cores
  const savesPower = () => !basics.settings.workOnBattery && onBattery()
  const idleKeys = basics.settings.idlePreprocessing
    ? new IdleKeys({ ...planning, hasSpareCore, savesPower })
    : undefined
  stops.add(() => idleKeys?.stop())
  const components = { ...planning, checks: verification, idleKeys }
  const { own, countedAhead: counted } = parts
  const ahead = startAhead(basics, { client: components, loadInterest, quiet: parts.shared.quiet, own, counted })
  const sources = startSourceRecords(basics, parts.jobs)
  const speculator = startSpeculator(basics, { ...components, sources, loadInterest, freeCores }, ahead)
  const served = {
    ...components,
    lookAhead: speculator,
    wrappers: tools.wrappers,
    buildObserver: ahead?.ahead ?? NO_BUILD_OBSERVER,
    describe: describeCall,
  }
  const { records, blobs } = client.localStore
  const commands = createCommandCache({ ...served, records, blobs, verified: verification.verified })
  const readOtherReport: typeof commands.readReport = (line, batch) =>
    commands.readReport(line, batch) || readEarlyCall(served, line, batch)
  const reporters = { noteRepeatedLink: tools.noteRepeatedLink, readOtherReport }
  const repeats = makeRepeats(basics, { ...served, loadInterest, speculator, ...reporters }, parts.shared)
  const agent: AgentComponents = { ...served, recorder: repeats.recorder, revise: commands.revise }
  const handlers = new Map([
    ...parts.answers({ ahead, speculator, tools }),
    ...peerAnswers(parts.shared.provenance, self),
    ...verificationAnswers(verification, parts),
    ...tools.answers,
    ...commands.answers,
    [PART_QUERY, repeats.answerPartQuery],
    ['last-guess', (source: unknown) => sources.lastGuess(String(source)) ?? null],
    ['record-failures', () => [...parts.privacy.checkRecords(), sources.check() ?? []].flat()],
    ['peer-failures', () => client.peerFailures.all()],
    ['flush', (args: unknown) => flush(basics, parts, args)],
  ])
  const answer = async (name: string, args: unknown) => {
    // Reports cost less in large batches, and these two queries come once for each hit.
    if (name !== PART_QUERY && name !== COMMAND_LOOKUP_QUERY) basics.reports.catchUp()
    return handlers.get(name)?.(args)
  }
  const server = new AgentServer(
    {
      clock,
      log,
      serveLauncher: (launcher) => {
        basics.reports.catchUp()
        tools.noteCall(launcher.hello)
        const serving = parts.loadInterest.during(() => serveLauncher(agent, launcher))
        commands.noteCall(launcher, serving)
        return serving
      },
      serveBuild: async (launcher) =>
        launcher.hello.tool === BUILD_SPAWNER_OPTION
          ? speculator?.serveSpawner(environmentOf(launcher).get('HG_BUILD') ?? '', launcher)
          : parts.builds.serve(launcher, answer),
      checkRecord: repeats.recorder.check,
      answer,
    },
    { stateDirectory },
  )
  await tools.start()
  stops.add(() => parts.builds.stop())
  stops.add(() => server.stop())
  await server.start()
  ifThere(() => rmSync(join(stateDirectory, DEFERRED_NODE_FILE)))
  repeats.start(server.folder)
  /** Drops the cached information about local files. Directory events stay, because running compiles need them to be stored. */
  const forget = () => {
    tools.forget()
    repeats.forget()
  }
  const leaveToLaunchers = () => repeats.leave(parts.builds)
  return { server, ahead, repeatedAt: repeats.usedAt, sampling: verification.totals, forget, leaveToLaunchers }
}

const isForCallsOnly = fields({ only: word('calls') })

/**
 * Finishes the work that ended calls have left behind. It does not wait for running calls, or for guesses. With
 * `only: 'calls'` it hurries nothing, and waits until the calls are counted and this node can find their results.
 */
async function flush({ flushes }: NodeBasics, { jobs, shared }: NodeParts, args: unknown): Promise<{ flushed: true }> {
  await drainEvents() // A launcher may have exited just before the request.
  await jobs.exitedCallsCounted()
  const runSteps = async () => {
    // In reverse order, as at shutdown, because a component hands work to those that were created before it.
    for (const step of [...flushes].reverse()) await step()
  }
  await (isForCallsOnly(args) ? shared.compiles.stored() : shared.quiet.suspendDuring(runSteps))
  return { flushed: true }
}

/** Creates the components shared by the tools and `serve`. */
function clientComponents(basics: NodeBasics, parts: AgentParts) {
  const { clock, random, log, settings, stateDirectory, treeFiles: files } = basics
  const { mesh, sessions, peers, elsewhere, compilers, shared, jobs, localSlots, lightSlots, freeCores } = parts
  const { toolchainsInUse } = parts
  const { processes, toolchains } = compilers
  const directory = observerBeside(parts.launcher)
  const logDirectory = temporaryFolder(stateDirectory)
  const observer = directory === undefined ? undefined : { directory, logDirectory, random, table: basics.table }
  const privateTemporary = privateTemporaryFolder(stateDirectory)
  const costs = new JobCosts()
  const speedOf = (peer: PeerId) => speedRatio(peers.get(peer)?.announcement, parts.processor)
  const relativeSpeeds = new RelativeSpeeds({ clock, speedOf }, { measures: settings.fixedLoad === undefined })
  peers.subscribe({ left: (peer) => relativeSpeeds.forget(peer) })
  const latencyMs = (peer: PeerId) => mesh.latencyMs(peer)
  const arrivals = { toolchains: toolchainsInUse, idleCores: () => parts.cores - localSlots.used - lightSlots.used }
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
    ...basics,
    self: mesh.self,
    privacy: parts.privacy,
    reasonText,
    namedPaths,
    fileView: fileView(),
    toolchains,
    toolchainsInUse,
    processes,
    queries: new Queries({ ...basics, processes, observer }),
    scratchFolder: scratchParent(stateDirectory),
    launcherPath: parts.launcher,
    followLibrary: parts.followLibrary,
    localSlots,
    lightSlots,
    jobs,
    dispatcher,
    costs,
    memory: new JobMemory(),
    cores: parts.cores,
    ownSlots: () => settings.slots,
    usableMemoryBytes: parts.usableMemoryBytes,
    relativeSpeeds,
    overdueMarginMs: settings.overdueMarginMs,
    reputation: peers,
    refusals: new PeerRefusals({ clock, startOf: (peer) => peers.get(peer)?.announcement.startedAt }),
    peerFailures: new PeerFailures({ log, namedPaths, treeFiles: files }),
    nameOf: (peer: PeerId) => (peer === mesh.self ? 'local' : (peers.get(peer)?.announcement.name ?? peer)),
    producerOf: (id: PeerId) => ({
      id,
      name:
        id === mesh.self ? settings.name : (peers.get(id)?.announcement.name ?? shared.provenance.names.get(id) ?? id),
    }),
    temporaryFolder: temporaryFolder(stateDirectory),
    temporaryFile: (extension: string) => join(privateTemporary(), `hg-${random.hex(8)}${extension}`),
    runInNode: parts.runInNode,
    runInBackground: parts.runInBackground,
    folderEvents: startFolderEvents(basics, parts),
    innerCalls: new InnerCalls({ random, privacy: parts.privacy }),
    pendingOutputs: new PendingOutputs({ files, reports: basics.reports }),
    cache: shared.compiles,
    resultMemory: shared.memory,
    recentManifests: shared.recentManifests,
    cacheRules: shared.compiles,
    previousActions: new PreviousActions(),
    compileLookups: new LookupThrottle(),
    quiet: shared.quiet,
    compileOn: withOwnWorker(clock, createRemoteCompile({ clock, sessions }), parts.own),
    peers: () => elsewhere.alive(),
    elsewhere,
    announcementOf: (peer: PeerId) => peers.get(peer)?.announcement,
    localStore: shared.localStore,
  }
}

/** inotify queues an event before the change returns. macOS reports later, and on Windows a watch locks the directories above it. */
function startFolderEvents(
  { clock, folderWatcher, stops }: NodeBasics,
  { loadInterest, localSlots, lightSlots, shared }: AgentParts,
): FolderEvents | undefined {
  if (process.platform !== 'linux') return undefined
  const events = new FolderEvents({ clock, folderWatcher, drain: drainEvents })
  const stopRepeating = startRepeating(clock, INPUT_WATCHES_REST_MS, () => {
    // A result is checked after its call has ended, and that needs the events of the whole compile.
    const isBusy = loadInterest.isActive || localSlots.used + lightSlots.used > 0 || shared.compiles.isStoring
    if (!isBusy) events.clearIfUnused(INPUT_WATCHES_REST_MS)
  })
  stops.add(() => events.clear())
  stops.add(stopRepeating)
  return events
}
