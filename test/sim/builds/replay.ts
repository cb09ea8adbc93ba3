import assert from 'node:assert/strict'
import { type AgentComponents, serveLauncher } from '../../../src/agent/agent.ts'
import { Slots } from '../../../src/base/async/slots.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { NO_PATHS, pathsIn } from '../../../src/cache/inputs/input-check.ts'
import { Speculator } from '../../../src/look-ahead/speculation/speculator.ts'
import { MachineLoad } from '../../../src/node/machine/machine-load.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { Dispatcher } from '../../../src/scheduler/placing/dispatcher.ts'
import { RelativeSpeeds, speedRatio } from '../../../src/scheduler/placing/relative-speeds.ts'
import { Queries } from '../../../src/toolchain/queries.ts'
import { GroupVerdicts } from '../../../src/tools/cc/grouped/group-verdicts.ts'
import { type GroupRequest, PreprocessorGroups } from '../../../src/tools/cc/grouped/preprocessor-groups.ts'
import { CompatibleLedger } from '../../../src/tools/cc/plans/compatible-ledger.ts'
import type { PackedTree, TreeJob } from '../../../src/tools/cc/plans/tree-packer.ts'
import { LentSlots } from '../../../src/worker/lent-slots.ts'
import { WorkerQueue } from '../../../src/worker/worker-queue.ts'
import { agentBench, compiled, refusal } from '../../unit/agent/agent-rig.ts'
import { FakeLauncher } from '../../unit/agent/fake-launcher.ts'
import { FOLDER, projectFiles } from '../../unit/look-ahead/speculation/project-files.ts'
import { announcementOf } from '../../unit/scheduler/peers/announcements.ts'
import { GCC } from '../../unit/worker/worker-rig.ts'
import { SimClock } from '../clock.ts'
import { SimRandom } from '../random.ts'
import { type FakePreprocessorInit, fakePreprocessor } from './fake-preprocessor.ts'
import { memoryCache } from './memory-cache.ts'
import { Processor } from './processor.ts'
import { make, type Recipe, type RecordedBuild } from './recorded-build.ts'

export interface Machine {
  readonly name: string
  readonly cores: number
  readonly speed: number
  /** Whether it announces full speed, as a machine with a CPU quota does. */
  readonly hidesSpeed?: boolean
}

export const MAC: Machine = { name: 'mac', cores: 4, speed: 1 }
export const PC: Machine = { name: 'pc', cores: 8, speed: 0.8 }
export const PI: Machine = { name: 'pi', cores: 4, speed: 0.3 }

export interface ReplayInit extends Pick<FakePreprocessorInit, 'inGroup'> {
  readonly client?: Machine
  readonly workers: readonly Machine[]
  /** What the workers get: source for a compatible compiler, or input trees. */
  readonly form: 'text' | 'tree'
  readonly jobs?: number
  /** Whether the client's compiler fails the probe for preprocessing in groups. */
  readonly lacksGroups?: boolean
  /** Whether the build's files tell nothing, so that it has no guesses. */
  readonly lacksGuesses?: boolean
  /** Whether the client has compiled the same sources before. */
  readonly knowsCosts?: boolean
  /** Varies each compile's cost by up to a tenth. */
  readonly seed?: number
}

const OURS = { ...GCC, family: 'clang', version: 'clang 19.1.7', versionScheme: 'llvm' } as const
const THEIRS = { ...OURS, id: sha256('theirs') as typeof GCC.id, llvmMajor: 19 }
/** The client's CPU time for a scan and for sending an input tree, and one way through the network. */
const [SCAN_MS, REQUEST_MS, NETWORK_MS] = [3, 12, 10]
/** The part of preprocessing that a group does only once, and the probe for groups. */
const [PROCESS_MS, PROBE_MS] = [60, 250]
const BUILD_MAX_MS = 3_600_000

/** How long plain make takes. */
export async function replayPlain(build: RecordedBuild, { client = MAC, jobs = 4 }: Partial<ReplayInit> = {}) {
  const clock = new SimClock()
  const cpu = new Processor(clock, client)
  await finish(
    clock,
    make(build, jobs, ({ compileMs, otherMs }) => cpu.run(compileMs + otherMs)),
  )
  return clock.now()
}

/**
 * Replays a build through the real agent, dispatcher, speculator and workers' queues, on simulated processors. `waitsMs` tells
 * how long each call that went to a peer without a guess waited for its slot.
 */
export async function replay(build: RecordedBuild, { client = MAC, form, jobs = 4, seed = 1, ...init }: ReplayInit) {
  const [clock, random] = [new SimClock(), new SimRandom(seed)]
  const cpu = new Processor(clock, client)
  const mainThread = new Slots(1)
  const inNode = async (ms: number) => {
    const turn = await mainThread.acquire(new AbortController().signal)
    await cpu.run(ms).finally(turn.release)
  }
  // Sending a text costs about as much as preprocessing it in a group, and other threads do half of that.
  const textMs = build.preprocessMs - PROCESS_MS
  const request = () => (form === 'tree' ? inNode(REQUEST_MS) : inNode(textMs / 2).then(() => cpu.run(textMs / 2)))
  const workers = new Map(init.workers.map((each) => [each.name, workerOn(clock, each, form)]))
  const compiles = build.recipes.filter(({ source }) => source !== '')
  const costs = new Map(compiles.map(({ source, compileMs }) => [source, compileMs * (0.9 + 0.2 * random.float())]))
  /** Every compiler that was started for a source, whether or not its result was used. */
  const attempts: { source: string; machine: string; at: number; ms?: number }[] = []
  const attempt = <T>(args: readonly string[], machine: string, run: (costMs: number) => Promise<T>) => {
    const source = args.find((arg) => arg.startsWith(NAMING))?.slice(NAMING.length) ?? ''
    const record: (typeof attempts)[number] = { source, machine, at: clock.now() }
    attempts.push(record)
    return run(costs.get(source) ?? assert.fail(args.join())).finally(() => (record.ms = clock.now() - record.at))
  }
  const runCompiler = async (argv: readonly string[], signal?: AbortSignal) => {
    const run = (ms: number) => cpu.run(ms, signal).then(() => ms)
    const cpuMs = await (argv.includes('-E') ? run(build.preprocessMs) : attempt(argv, client.name, run))
    return { exitCode: 0, signal: undefined, stdout: Buffer.of(), stderr: Buffer.of(), overflowed: false, cpuMs }
  }
  const compileOn: AgentComponents['compileOn'] = async (peer, { args, ahead, outputs: [output = ''] }, _, signal) => {
    const worker = workers.get(peer) ?? assert.fail(peer)
    await request()
    await clock.sleep(NETWORK_MS, signal)
    const times = await attempt(args, peer, (costMs) => worker.compile({ costMs, ahead }, signal))
    await clock.sleep(NETWORK_MS, signal)
    return compiled({ ...times, outputs: new Map([[output, Buffer.from('object')]]) })
  }

  const { components, treeFiles, ended } = agentBench({ clock, compileOn, cache: memoryCache() })
  if (init.knowsCosts)
    for (const [name, ms] of costs) components.costs.learn({ source: `${FOLDER}/${name}`, bytes: 0 }, ms)
  const argsOf = ({ source, output }: Recipe) => [NAMING + source, '-c', source, '-o', output]
  const rules = compiles.map((each) => `all: ${each.output}\n${each.output}: ; gcc ${argsOf(each).join(' ')}\n`)
  const sources = Object.fromEntries(compiles.map(({ source, sourceBytes }) => [source, ' '.repeat(sourceBytes)]))
  const buildFiles = projectFiles({ ...sources, 'common.h': '', Makefile: rules.join('') }, treeFiles)
  const [localSlots, lightSlots] = [new Slots(client.cores + 1), new Slots(client.cores + 1)]
  const load = await loadOf(clock, cpu, client, localSlots)
  const peers = () => [...workers.values()].map(({ known }) => known())
  const relativeSpeeds = new RelativeSpeeds({
    clock,
    speedOf: (peer) => speedRatio({ coreSpeed: workers.get(peer)?.speed ?? 0 }, { coreSpeed: 1 }),
  })
  const dispatcher = new Dispatcher({
    ...{ clock, relativeSpeeds, random, localSlots, costs: components.costs },
    peers: { alive: peers, schedulable: peers, subscribe: () => () => undefined },
    freeCores: () => Math.round(client.cores - load.loadByOthers) - localSlots.used,
    latencyMs: () => NETWORK_MS,
  })
  for (const slots of [localSlots, lightSlots]) slots.subscribe(() => dispatcher.localSlotFreed())
  const pack = (job: TreeJob) =>
    cpu.run(SCAN_MS).then(() => treeOf(job, [sources[job.invocation.source]?.length ?? 0, build.headerBytes]))
  const runInNode = fakePreprocessor({
    ...init,
    work: (source, signal) => {
      const ms = source === undefined ? PROCESS_MS : build.preprocessMs - PROCESS_MS
      return cpu.run(ms, signal).then(() => ms)
    },
  })
  const verdicts = new GroupVerdicts({
    ...components,
    file: { read: () => undefined, write: async () => undefined },
    probe: () => cpu.run(PROBE_MS).then(() => (init.lacksGroups ? 'it is too old' : undefined)),
  })
  const groups = new PreprocessorGroups({
    ...components,
    queries: new Queries(components),
    random,
    lightSlots,
    runInNode,
  })
  const preprocess = ({ command, ...request }: GroupRequest, signal: AbortSignal) =>
    groups.preprocess(
      { ...request, command: { ...command, argv: command.argv.filter((arg) => !arg.startsWith(NAMING)) } },
      signal,
    )
  const overruled: string[] = []
  const agent = {
    ...{ ...components, dispatcher, relativeSpeeds, peers, localSlots, lightSlots },
    toolchains: { ...components.toolchains, byDriver: async () => OURS },
    treePacker: { ...components.treePacker, pack },
    cacheRules: { ...components.cacheRules, overrule: (key: string) => void overruled.push(key) },
    runInNode,
    groups: { verdicts, processes: { preprocess } },
    compatible: {
      byDefault: form === 'text',
      ledger: new CompatibleLedger({ clock }),
      compilers: { noteUse: () => undefined, qualified: () => [THEIRS], whenQualified: async () => [THEIRS] },
      drivers: { defaults: async () => ({ triple: GCC.target, args: [] }) },
    },
  }
  const speculator = new Speculator({
    ...{ ...agent, buildFiles, cores: client.cores, freeCores: () => 0, usableMemoryBytes: () => 0 },
    compileInPlace: async ({ call, action }, signal) => {
      const { cpuMs: costMs } = await runCompiler(call.hello.args, signal)
      const result = {
        ...compiled(),
        costMs,
        outputs: new Map([[action.command.outputs[0] ?? '', Buffer.from('object')]]),
      }
      return { result, exitCode: 0, format: undefined, readFrom: 'files', inputList: Buffer.from('x: common.h') }
    },
    loadInterest: { during: (work) => work() },
  })
  if (!init.lacksGuesses) speculator.buildBegins('1', { words: ['make'], cwd: FOLDER })
  void speculator.serveSpawner('1', new FakeLauncher([]))
  const run = async (recipe: Recipe) => {
    await cpu.run(recipe.otherMs)
    if (recipe.source === '') return
    const launcher = new FakeLauncher(argsOf(recipe), ['HG_BUILD=1', 'HG_QUIET=1'])
    launcher.run = ({ argv, signal }) => runCompiler(argv, signal)
    launcher.become = async (argv) => void (await runCompiler(argv))
    await serveLauncher({ ...agent, lookAhead: speculator }, launcher)
  }
  await finish(clock, make(build, jobs, run))
  const ms = clock.now()
  const busy = [{ cpu, ...client }, ...workers.values()].map((each) => each.cpu.busyMs / each.cores / ms)
  const sent = ended.filter(({ place, phases }) => place.at === 'peer' && phases.callMs === undefined)
  const waitsMs = sent.map(({ phases: { waitMs = 0, queueMs = 0 } }) => waitMs + queueMs)
  return { ms, busy, waitsMs, attempts, ended, overruled, guesses: speculator.totals }
}

/** An option that reaches the worker in either form, and tells it the source. */
const NAMING = '-frandom-seed='

function workerOn(clock: SimClock, machine: Machine, form: ReplayInit['form']) {
  const { name, cores, hidesSpeed } = machine
  const [cpu, all] = [new Processor(clock, machine), new Slots(cores)]
  const slots = new LentSlots({ slots: all, own: new Slots(0) }, { cores })
  const queue = new WorkerQueue({ slots })
  const speed = hidesSpeed ? 1 : machine.speed
  const toolchains = [form === 'text' ? THEIRS : OURS]
  const idle = announcementOf({ slots: cores, loadByOthers: 0, freeMemoryBytes: 2 ** 33, toolchains })
  const known = () => {
    const announcement = { ...idle, running: all.used - slots.lent, queued: queue.length, ahead: slots.lent }
    return { id: name as PeerId, announcement, connected: true, silentMs: 0, failures: 0 }
  }
  const compile = async ({ costMs, ahead }: { costMs: number; ahead: unknown }, signal: AbortSignal) => {
    const arrived = clock.now()
    const admitted = ahead ? slots.queue(clock, CLIENT) : queue.admit(CLIENT)
    const slot = await admitted?.acquire(signal).catch(() => signal.throwIfAborted())
    if (!slot) throw refusal('busy')
    const begun = clock.now()
    await cpu.run(costMs, signal).finally(() => slot.release())
    const usage = { wallMs: clock.now() - begun, userMs: costMs / speed - 1, systemMs: 1, maxRssBytes: 2 ** 27 }
    return { usage, queuedMs: begun - arrived }
  }
  return { cpu, cores, speed, known, compile }
}

const CLIENT = 'client' as PeerId

async function loadOf(clock: SimClock, processor: Processor, { cores }: Machine, slots: Slots) {
  const times = () => ({ totalMs: cores * clock.now(), idleMs: cores * clock.now() - processor.busyMs })
  const memory = () => ({ totalBytes: 2 ** 34, freeBytes: 2 ** 33 })
  const cpu = { cores, loadCores: cores, times }
  const load = new MachineLoad({ clock, cpu, memory, running: () => slots.used }, { slots: cores })
  await load.start()
  return load
}

function treeOf({ invocation, toolchain }: TreeJob, sizes: readonly number[]): PackedTree {
  const files = [invocation.source, 'common.h'].map((name, at) => ({
    path: `${FOLDER}/${name}`,
    digest: sha256(name),
    bytes: sizes[at] ?? 0,
    mtimeSeconds: 0,
  }))
  const tree = { files, links: [], folders: [], absent: [] }
  return {
    request: { toolchain: toolchain.id, args: invocation.args, cwd: FOLDER, env: [], outputs: [invocation.output] },
    shipment: { kind: 'tree', compiler: toolchain.driver, tree, contents: () => new Uint8Array() },
    clocks: { usesDate: false, usesTime: false, usesTimestamp: false },
    inputs: () => ({ ...NO_PATHS, files: pathsIn(FOLDER, [invocation.source, 'common.h']) }),
    pathStates: () => [],
    distributable: true,
  }
}

async function finish(clock: SimClock, build: Promise<void>): Promise<void> {
  let hasEnded = false
  const ending = build.finally(() => (hasEnded = true))
  assert.ok(await clock.runUntil(() => hasEnded, BUILD_MAX_MS), 'the build ends')
  await ending
}
