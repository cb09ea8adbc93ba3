import assert from 'node:assert/strict'
import { Slots } from '../../src/base/async/slots.ts'
import type { Clock } from '../../src/base/clock.ts'
import { lazy } from '../../src/base/collections/memoize.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import { silentLog } from '../../src/base/log.ts'
import type { NodeDescription } from '../../src/protocols/announcement.ts'
import type { PeerId } from '../../src/protocols/mesh.ts'
import { Announcer } from '../../src/scheduler/peers/announcer.ts'
import { Coordinator } from '../../src/scheduler/peers/election.ts'
import { LoadInterest } from '../../src/scheduler/peers/load-interest.ts'
import { PeerTable } from '../../src/scheduler/peers/peer-table.ts'
import { RecentClients } from '../../src/scheduler/peers/recent-clients.ts'
import { Dispatcher } from '../../src/scheduler/placing/dispatcher.ts'
import { type CompileSize, JobCosts, JobMemory } from '../../src/scheduler/placing/job-costs.ts'
import { RelativeSpeeds, speedRatio } from '../../src/scheduler/placing/relative-speeds.ts'
import type { ToolchainId } from '../../src/toolchain/toolchain.ts'
import { type AgentWorld, compiled } from '../unit/agent/agent-rig.ts'
import { SimClient } from './client.ts'
import { HostClock, type SimClock } from './clock.ts'
import {
  type Compilers,
  compileOn,
  FAKE_COMPILE_PROTOCOL,
  type FakeJob,
  fakeCompileHandler,
  runCompiler,
} from './fake-compile.ts'
import { type Neighbours, SimMesh } from './mesh.ts'
import type { SimNetwork } from './network.ts'
import type { SimRandom } from './random.ts'

export interface SimNodeComponents {
  readonly clock: SimClock
  readonly network: SimNetwork
  readonly neighbours: Neighbours
  readonly random: SimRandom
}

export interface SimNodeInit {
  readonly name: string
  readonly slots?: number
  /** How much of a core of speed 1 its cores are. */
  readonly speed?: number
  readonly memoryBytes?: number
  readonly coordinatorRole?: boolean
  /** How wrong the host's date is. */
  readonly skewMs?: number
  readonly windowBytes?: number
  /** Whom it finds of those with larger ids; everybody if left out. */
  readonly finds?: (peer: PeerId) => boolean
  /** False on a network without multicast. */
  readonly multicast?: boolean
  /** What it gives for results of the mesh. */
  readonly cacheBytes?: number
}

/** As nodes measure it. */
function coreSpeedOf({ speed = 1 }: SimNodeInit): number {
  return 100_000 * speed
}

/** The compiler that all simulated nodes have. */
export const TOOLCHAIN = sha256('a compiler') as ToolchainId
/** A peer that holds a fake job so long is given up. */
const JOB_MAX_MS = 30_000

/** A machine of the simulated mesh: our real scheduler and `serve` over simulated time, chance and network. */
export class SimNode {
  readonly id: PeerId
  readonly slots: Slots
  readonly peers: PeerTable
  readonly coordinator: Coordinator
  readonly mesh: SimMesh
  /** Who has jobs here, or had some a moment ago. */
  readonly clients: RecentClients
  /** Those that run here, for whomever. */
  readonly compilers: Compilers
  readonly #clock: HostClock
  readonly #startedAt: number
  readonly #began: number
  readonly #init: SimNodeInit
  readonly #announcer: Announcer
  readonly #loadInterest: LoadInterest
  readonly #dispatcher: Dispatcher
  readonly #client: () => SimClient
  readonly #jobs = new Map<string, FakeJob>()

  constructor({ clock, network, neighbours, random }: SimNodeComponents, init: SimNodeInit) {
    const { name, slots = 4, coordinatorRole = false, skewMs = 0, windowBytes, finds, multicast = true } = init
    this.id = name as PeerId
    this.compilers = { stopped: false, begun: 0, speed: init.speed ?? 1, memoryBytes: 0, memoryMostBytes: 0 }
    this.#init = init
    this.#clock = new HostClock(clock, { skewMs })
    this.#startedAt = this.#clock.wallTime()
    this.#began = this.#clock.now()
    const components = { clock: this.#clock, log: silentLog }
    const meshInit = { self: this.id, multicast, ...(windowBytes && { windowBytes }), ...(finds && { finds }) }
    this.mesh = new SimMesh({ clock: this.#clock, network, neighbours }, meshInit)
    this.slots = new Slots(slots)
    this.peers = new PeerTable(components)
    const self = { id: this.id, coordinatorRole, startedAt: this.#startedAt }
    this.coordinator = new Coordinator({ peers: this.peers, self })
    const describe = () => this.#describe()
    this.clients = new RecentClients(components)
    this.#loadInterest = new LoadInterest(components)
    this.#announcer = new Announcer({
      ...components,
      loadInterest: this.#loadInterest,
      mesh: this.mesh,
      peers: this.peers,
      clients: this.clients,
      describe,
    })
    const own = coreSpeedOf(init)
    const speedOf = (peer: PeerId) => speedRatio(this.peers.get(peer)?.announcement, { coreSpeed: own })
    const relativeSpeeds = new RelativeSpeeds({ clock: this.#clock, speedOf })
    this.#client = lazy(() => this.#makeClient(relativeSpeeds))
    this.#dispatcher = new Dispatcher({
      clock: this.#clock,
      random: random.fork(`${name} ${clock.now()}`),
      peers: this.peers,
      freeCores: () => this.slots.free,
      localSlots: this.slots,
      relativeSpeeds,
      costs: new JobCosts(),
      latencyMs: (peer) => this.mesh.latencyMs(peer),
    })
    this.slots.subscribe(() => {
      this.#announcer.loadChanged()
      this.#dispatcher.localSlotFreed()
    })
    this.coordinator.subscribe((elected) => {
      network.note(`${name} elects ${elected}`)
      this.#announcer.changed()
    })
  }

  async start(): Promise<void> {
    this.mesh.handle(FAKE_COMPILE_PROTOCOL, fakeCompileHandler(this, this.clients))
    await this.peers.start()
    await this.coordinator.start()
    await this.#announcer.start()
    this.mesh.start()
  }

  /** Leaves in good order. */
  async stop(): Promise<void> {
    await this.#announcer.stop()
    await this.coordinator.stop()
    await this.peers.stop()
    this.mesh.stop()
  }

  /** The process dies. */
  crash(): void {
    this.mesh.crash()
    this.#clock.halt()
  }

  /** The machine loses power: its peers hear nothing more, not even that. */
  vanish(): void {
    this.mesh.vanish()
    this.#clock.halt()
  }

  /** This host's time: it stops when the host crashes. */
  get clock(): Clock {
    return this.#clock
  }

  get cacheBytes(): number {
    return this.#init.cacheBytes ?? 0
  }

  /** Ids of the other nodes that this one takes for alive. */
  sees(): readonly PeerId[] {
    return this.peers.alive().map(({ id }) => id)
  }

  /** Jobs that wait here for a place. */
  get waiting(): number {
    return this.#dispatcher.waiting.size
  }

  /** Serves one job from beginning to end, with the code of a real client. */
  async build(job: FakeJob): Promise<{ readonly object: string; readonly at: PeerId }> {
    this.#jobs.set(job.name, job)
    const { object, place } = await this.#loadInterest.during(() =>
      this.#client().serve({
        name: job.name,
        toolchain: TOOLCHAIN,
        policy: { where: 'any', retries: true, hedges: true },
        compileHere: (signal) => runCompiler(this, job, signal),
      }),
    )
    return { object, at: place.at === 'peer' ? place.peer : this.id }
  }

  /** It knows what each job costs, and takes the local slots from those that also serve peers. */
  #makeClient(relativeSpeeds: RelativeSpeeds): SimClient {
    const jobOf = (name: string) => this.#jobs.get(name) ?? assert.fail(name)
    const costs = Object.assign(new JobCosts(), {
      estimate: ({ source }: CompileSize) => jobOf(source).durationMs / this.compilers.speed,
    })
    const memory = Object.assign(new JobMemory(), {
      estimate: ({ source }: CompileSize) => jobOf(source).memoryBytes ?? 0,
    })
    const compileOn: AgentWorld['compileOn'] = async (peer, { args: [, name = ''] }, _inputs, signal) => {
      const job = jobOf(name)
      const { object, queuedMs } = await this.#remote(peer, job, signal)
      const usage = { wallMs: job.durationMs, userMs: job.durationMs, systemMs: 0, maxRssBytes: 0 }
      return compiled({ outputs: new Map([['main.o', Buffer.from(object)]]), usage, queuedMs })
    }
    const parts = { dispatcher: this.#dispatcher, localSlots: this.slots, reputation: this.peers }
    return new SimClient({ clock: this.#clock, compileOn }, { ...parts, costs, memory, relativeSpeeds })
  }

  /** Given up after JOB_MAX_MS, or as soon as the peer is gone. */
  async #remote(peer: PeerId, job: FakeJob, signal: AbortSignal): ReturnType<typeof compileOn> {
    const over = new AbortController()
    const giveUp = () => over.abort(new Error('given up'))
    const unsubscribe = this.peers.subscribe({ left: (gone) => (gone === peer ? giveUp() : undefined) })
    const timer = new AbortController()
    this.#clock.sleep(JOB_MAX_MS, timer.signal).then(giveUp, () => undefined)
    signal.addEventListener('abort', giveUp, { once: true })
    try {
      return await compileOn(this.mesh, peer, job, over.signal)
    } finally {
      unsubscribe()
      timer.abort()
    }
  }

  #describe(): NodeDescription {
    const { name, coordinatorRole = false } = this.#init
    return {
      name,
      version: '0.10.0',
      arch: 'x64',
      os: 'linux',
      slots: this.slots.total,
      running: this.slots.used,
      queued: this.slots.waiting,
      ahead: 0,
      loadByOthers: 0,
      freeMemoryBytes: Math.max(0, (this.#init.memoryBytes ?? 8 * 1024 ** 3) - this.compilers.memoryBytes),
      toolchains: [{ id: TOOLCHAIN, version: 'cc 1.0', target: 'x86_64-linux-gnu' }],
      sandboxed: true,
      failing: false,
      makesPrograms: false,
      coreSpeed: coreSpeedOf(this.#init),
      cpuModel: undefined,
      shipsToolchains: [],
      fetchesToolchains: false,
      fetchedPercent: undefined,
      takesTrees: true,
      user: undefined,
      coordinatorRole,
      coordinator: this.coordinator.current,
      startedAt: this.#startedAt,
      upMs: this.#clock.now() - this.#began,
      cacheBytes: this.cacheBytes,
      httpPort: 0,
    }
  }
}
