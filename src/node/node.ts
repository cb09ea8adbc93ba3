import { arch as machineArch, platform } from 'node:os'
import { join } from 'node:path'
import { ByteBudget } from '../base/async/byte-budget.ts'
import { Slots } from '../base/async/slots.ts'
import { LOCAL_SLOTS_EXTRA } from '../base/launcher/launcher-constants.ts'
import { INPUTS_HELD_MEMORY_SHARE } from '../base/limits/idle-limits.ts'
import { INPUTS_HELD_MAX_BYTES } from '../base/limits/limits.ts'
import { JobLog } from '../execution/calls/job-log.ts'
import type { NodeDescription } from '../protocols/announcement.ts'
import type { PeerId } from '../protocols/mesh.ts'
import { SessionPool } from '../protocols/session-pool.ts'
import { createSandboxRunner } from '../sandbox/sandbox-runner.ts'
import { Announcer } from '../scheduler/peers/announcer.ts'
import { CoLocatedNodes } from '../scheduler/peers/co-located-nodes.ts'
import { Coordinator } from '../scheduler/peers/election.ts'
import { isMeshInUse, LoadInterest, onMeshUse } from '../scheduler/peers/load-interest.ts'
import { type KnownPeer, PeerTable } from '../scheduler/peers/peer-table.ts'
import { RecentClients } from '../scheduler/peers/recent-clients.ts'
import { lastCalls } from '../status/last-calls.ts'
import { LostPeers } from '../status/lost-peers.ts'
import { notJoined } from '../status/not-joined.ts'
import { meshStatus, type NodeFacts, nodeStatus, type SeenMesh, workerList } from '../status/snapshot.ts'
import { LentSlots } from '../worker/lent-slots.ts'
import { answers } from './answers.ts'
import { answerPause, followAvailability, startAvailability } from './availability.ts'
import { gatheringOf } from './gathering.ts'
import { joinMesh } from './join-mesh.ts'
import { recordJoinTimes } from './join-times.ts'
import { usableBytes } from './machine/load.ts'
import { coreSpeed, cpuModel, machineCpu } from './machine/machine-cpu.ts'
import { MachineLoad } from './machine/machine-load.ts'
import { machineMemory, memoryBytes } from './machine/machine-memory.ts'
import { MemorySlots } from './machine/memory-slots.ts'
import { heapMaxBytes, ownHeap, returnSpareMemory } from './machine/spare-memory.ts'
import { startAgent } from './make-agent.ts'
import { openCache, shareCache } from './make-cache.ts'
import { makeCompilers } from './make-compilers.ts'
import { shareActivity, startHistory } from './make-history.ts'
import { makeMembership } from './make-membership.ts'
import { makePrivacy } from './make-privacy.ts'
import { makeProcesses } from './make-processes.ts'
import { noteSettings } from './make-repeats.ts'
import { makeRotation } from './make-rotation.ts'
import { makeWorker } from './make-worker.ts'
import { neighbourAnswers } from './mesh-news.ts'
import { makeBasics, type NodeBasics } from './node-basics.ts'
import type { NodeEnding, NodeInit, RunningNode } from './running-node.ts'
import { servePages } from './serve-pages.ts'
import type { Settings } from './settings/settings-table.ts'
import { storageAnswers } from './storage-answers.ts'
import { untilIdle } from './until-idle.ts'

/** Short local tasks (preprocessing) get an extra slot, because one of them seldom keeps a core busy. */
const LIGHT_SLOTS_EXTRA = 1

/** Idle time before a restart with a new identity. A running build calls the compiler more often than this. */
const RENEWAL_IDLE_MS = 5_000

/** Starts a node. If a component fails to start, those already started are stopped. */
export async function startNode(settings: Settings, init: NodeInit): Promise<RunningNode> {
  const basics = makeBasics(settings, init)
  try {
    return await startParts(basics, init)
  } catch (error) {
    await basics.stops.stop().catch(() => undefined) // Report the startup error, not a cleanup error.
    throw error
  }
}

/** The composition root: creates the components, wires them together and starts them in order. */
async function startParts(basics: NodeBasics, init: NodeInit): Promise<RunningNode> {
  const { sandboxHelper, followLibrary, launcher, pageFolder, builds } = init
  const given = { sandboxHelper, followLibrary, launcher, pageFolder, builds }
  const { clock, random, log, settings, stateDirectory, version, stops } = basics
  const startedAt = clock.wallTime()
  const cpu = machineCpu(clock)
  const processor = { coreSpeed: coreSpeed(() => clock.now()), cpuModel: cpuModel() }
  const slots = new Slots(settings.slots)
  const memory = machineMemory({ clock })
  const memorySlots = new MemorySlots({ clock, slots, memory })
  const localSlots = new Slots(cpu.cores + LOCAL_SLOTS_EXTRA)
  const lightSlots = new Slots(cpu.cores + LIGHT_SLOTS_EXTRA)
  const lending = {
    get cores() {
      return Math.max(cpu.cores, settings.slots)
    },
  }
  const lentSlots = new LentSlots({ slots, own: localSlots }, lending)

  const { queriesUntil, ...runners } = makeProcesses(basics, launcher)
  const compilers = makeCompilers(basics, {
    queriesUntil,
    changed: () => {
      if (isAvailable()) health.begin()
      announcer.changed()
    },
    isBusy: () => worker.running > 0 || !shared.quiet.isQuiet,
    isBuilding: () => isBuilding(),
    mayServePeers: () => isAvailable() && peers.alive().length > 0,
    isNeeded: () => isMeshInUse(loadInterest, peers),
    isGathering: () => isGathering(),
  })
  const membership = await makeMembership(basics, init.membership)
  const cache = await openCache(basics)
  const runner = await createSandboxRunner(
    { clock, random, log },
    { helper: sandboxHelper, workFolder: join(stateDirectory, 'work'), contentFolder: cache.blobs.folder },
  )
  stops.add(() => runner.stop())
  const mesh = await joinMesh(basics, membership)
  const isGathering = gatheringOf({ clock, mesh })
  const sessions = new SessionPool({ clock, mesh })
  stops.add(() => sessions.stop())
  const peers = new PeerTable({ clock })
  const joinTimeOf = recordJoinTimes({ clock, peers }, startedAt)
  const jobs = new JobLog()
  const watched = { peers: () => elsewhere.schedulable(), ownLoad: (): number => machine.loadByOthers }
  const { history, recorder } = startHistory(basics, jobs, cpu.cores, watched)
  const nameOf = (peer: string) => peers.get(peer as PeerId)?.announcement.name ?? peer
  const lost = new LostPeers({ clock, log, peers, jobs })
  // Compiles for peers are not subtracted: local builds take priority.
  const freeCores = (): number => Math.round(cpu.cores - machine.loadByOthers) - localSlots.used
  const isBuilding = (): boolean => ahead?.builds.any === true
  const network = { mesh, sessions, peers, membership }
  const shared = shareCache(basics, { ...network, cache, isBuilding, freeCores })
  const { privacy, whyUnsafe } = makePrivacy(basics, shared, membership, history)
  const loadInterest = new LoadInterest({ clock })
  const changed = () => announcer.changed()
  const records = { jobs, history, recorder, lost, nameOf }
  const parts = { ...given, ...network, ...records, compilers, runner, cache, shared, privacy, loadInterest, changed }
  const rotation = makeRotation(basics, parts)
  const self = { id: mesh.self, coordinatorRole: settings.coordinatorRole, startedAt, user: process.getuid?.() }
  const coLocated = new CoLocatedNodes({ peers, self, isHere: (peer) => mesh.isHere(peer) })
  const availability = startAvailability(basics, coLocated, sandboxHelper)
  const isAvailable = () => availability.slots > 0
  const clients = new RecentClients({ clock })
  const inputs = new ByteBudget(Math.min(INPUTS_HELD_MAX_BYTES, INPUTS_HELD_MEMORY_SHARE * memoryBytes()))
  const { worker, health, shipping, ...offering } = makeWorker(basics, {
    ...parts,
    inputs,
    slots: lentSlots,
    isAvailable,
    onServed: (peer, cpuMs) => {
      if (peer !== mesh.self) history.addServed(jobs.addServed(nameOf(peer), cpuMs), cpuMs)
    },
    onPeakMemory: (bytes) => memorySlots.record(bytes),
    clients,
  })
  const running = () => worker.running + localSlots.used
  const onLowMemory = () => worker.evictHeavy()
  const machine = new MachineLoad(
    { clock, cpu, memory, running: () => running() + lentSlots.lent, onLowMemory, fixedLoad: settings.fixedLoad },
    availability,
  )

  let httpPort = 0
  const describe = (): NodeDescription => ({
    name: settings.name,
    version,
    arch: machineArch(),
    os: platform(),
    slots: health.trouble === undefined && !coLocated.offered ? machine.slots : 0,
    running: running(),
    queued: worker.queued,
    ahead: lentSlots.lent,
    loadByOthers: machine.loadByOthers,
    freeMemoryBytes: machine.freeMemoryBytes,
    ...processor,
    ...offering.offered(),
    ...shipping.announced(),
    sandboxed: runner.sandbox.kind !== 'none',
    takesTrees: runner.takesTrees && settings.trees,
    makesPrograms: isAvailable(),
    unavailable: availability.reason,
    failing: health.trouble !== undefined,
    user: settings.slots > 0 ? self.user : undefined,
    coordinatorRole: settings.coordinatorRole,
    coordinator: coordinator.current,
    startedAt,
    upMs: clock.wallTime() - startedAt,
    cacheBytes: settings.cacheSize,
    httpPort,
  })
  const coordinator = new Coordinator({ peers, self })
  const announcer = new Announcer({ clock, log, mesh, peers, clients, loadInterest, describe })
  coordinator.subscribe(changed)
  for (const pool of [slots, localSlots]) pool.subscribe(() => announcer.loadChanged())
  for (const service of [peers, machine, coordinator, announcer]) {
    stops.add(() => service.stop())
    await service.start()
  }

  const seen = (): SeenMesh => ({
    self: { id: mesh.self, announcement: describe(), latencyMs: undefined },
    peers: peers.alive().map(({ id, announcement }) => ({
      id,
      announcement,
      latencyMs: mesh.latencyMs(id),
      foundBy: mesh.foundBy(id),
      foundInMs: joinTimeOf(id),
    })),
    coordinator: coordinator.current,
  })
  const facts = (): NodeFacts => ({
    id: mesh.self,
    version,
    pid: process.pid,
    home: stateDirectory,
    startedAt,
    port: mesh.port(),
    httpHost: settings.httpHost,
    mdns: settings.mdns,
    leavesWhenIdle: settings.idleExitMs > 0,
    sandboxMissing: runner.sandbox.kind === 'none' ? runner.sandbox.why : null,
    failing: health.trouble ?? null,
    pausedUntil: availability.pausedUntil,
    ...(coLocated.offered && { sharesCores: true }),
    unsafe: whyUnsafe() ?? null,
  })

  const activity = shareActivity(basics, parts)
  const storage = storageAnswers(basics, parts)
  const ending = Promise.withResolvers<NodeEnding>()
  const isUsable = (peer: KnownPeer) => !coLocated.has(peer) && !shared.provenance.distrusted.has(peer.id)
  const elsewhere: Pick<PeerTable, 'alive' | 'schedulable' | 'subscribe'> = {
    alive: () => peers.alive().filter(isUsable),
    schedulable: () => peers.schedulable().filter(isUsable),
    subscribe: (listener) => peers.subscribe(listener),
  }
  const { server, ahead, repeatedAt, sampling, forget, leaveToLaunchers } = await startAgent(basics, {
    ...parts,
    ...runners,
    elsewhere,
    own: {
      self: mesh.self,
      worker,
      slots: lentSlots,
      takesTrees: runner.takesTrees,
      // Leave the cores that other programs use.
      free: () => {
        if (health.trouble !== undefined || !isAvailable()) return 0
        return Math.min(lentSlots.idle + lentSlots.lent, Math.floor(cpu.cores - machine.loadByOthers))
      },
      freeMemoryBytes: () => machine.freeMemoryBytes,
      toolchains: () => health.offered().map(({ id }) => id),
    },
    usableMemoryBytes: () => usableBytes(memory()),
    countedAhead: (change) => history.addAhead(change),
    toolchainsInUse: shipping.inUse,
    localSlots,
    lightSlots,
    cores: cpu.cores,
    processor,
    freeCores,
    answers: (ofAgent) => [
      ...(init.answers ?? []),
      ...shipping.answers,
      ...rotation.answers,
      ...storage,
      ['pause', (args) => answerPause(availability, args)],
      ...neighbourAnswers(basics, parts, rotation.neighbours),
      ...answers({
        ...parts,
        ...ofAgent,
        clock,
        facts,
        mesh: seen,
        lastCall: lastCalls({ jobs, history, cache: shared.compiles }),
        activity: activity.forUser,
        toolchains: { ...compilers, unidentified: () => compilers.toolchains.unidentified() },
        lookAround: () => void mesh.refresh(),
        stop: () => ending.resolve('done'),
      }),
    ],
  })

  let entriesUsedAt = clock.now()
  const workers = () => {
    loadInterest.renew()
    compilers.noteInterest()
    void mesh.refresh()
    return [...workerList(seen()), ...notJoined(rotation.neighbours.unreached())]
  }
  const own = { '/status': () => meshStatus(facts(), seen()), '/workers': workers }
  httpPort = await servePages(basics, {
    ...parts,
    coordinator,
    own,
    used: () => {
      entriesUsedAt = clock.now()
    },
    activity,
    headers: { history, memory: ahead?.memory },
    metrics: {
      totals: jobs.totals,
      sampling,
      ahead: () => ahead?.ahead.totals,
      status: () => nodeStatus(facts(), seen()),
      process,
    },
  })
  stops.add(() => compilers.watch.stop())
  await compilers.watch.start()
  peers.subscribe({ joined: compilers.noteInterest })
  onMeshUse(loadInterest, peers, () => compilers.watch.catchUp())
  if (peers.alive().length > 0) compilers.noteInterest()
  await followAvailability(basics, { availability, slots, worker, offering, changed })
  stops.add(() => announcer.leave())

  const stopping = new AbortController()
  const busy = () => server.busy > 0 || worker.running + lentSlots.lent > 0
  const isBusy = () => busy() || loadInterest.isActive
  const spare = returnSpareMemory(
    { clock, heap: ownHeap, isBusy, forget },
    { heapMaxBytes: heapMaxBytes(memoryBytes()) },
    stopping.signal,
  )
  stops.add(() => spare)
  stops.add(() => stopping.abort())
  stops.add(compilers.cancelProbes)
  stops.add(() => ending.resolve('done'))
  const endWhenIdle = (idleMs: number, how: NodeEnding) => {
    const usedAt = () => Math.max(entriesUsedAt, repeatedAt(), membership.invitedAt, ahead?.ahead.savedAt ?? 0)
    const idle = untilIdle({ clock, busy, usedAt }, idleMs, stopping.signal)
    idle.then(() => ending.resolve(how), ending.reject)
  }
  if (settings.idleExitMs > 0) endWhenIdle(settings.idleExitMs, 'done')
  if (init.renewsIdentity) mesh.cloned.then(() => endWhenIdle(RENEWAL_IDLE_MS, 'renewed'), ending.reject)

  return {
    port: mesh.port(),
    httpPort,
    meshKey: membership.meshKey,
    status: () => nodeStatus(facts(), seen()),
    idle: ending.promise,
    rekeyed: rotation.rekeyed,
    settingsChanged() {
      availability.update()
      noteSettings(basics)
    },
    stop: () => stops.stop(),
    leaveToLaunchers,
  }
}
