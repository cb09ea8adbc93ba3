import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isStats } from '../../src/status/job-listing.ts'
import { describeResult } from '../../test/lab/command.ts'
import { eventually } from '../../test/lab/eventually.ts'
import { ccacheHits } from '../contenders/cache-log.ts'
import { endAll } from '../contenders/daemons.ts'
import { SPARE_JOBS } from '../contenders/distcc.ts'
import { PUMP_REPAIR } from '../contenders/distcc-pump.ts'
import { isNodeList } from '../contenders/whole-mesh.ts'
import type { Machine } from './machine.ts'
import { DATA } from './programs.ts'
import type { Plan } from './replay.ts'

/** A tool's own totals by name: `calls`, `remote`, `cached`, `local: REASON` and others. */
export type Counts = Readonly<Record<string, number>>

/** A contender that is ready to build. */
export interface Tool {
  readonly compiler: string
  /** The words in front of the build command. */
  readonly prefix?: readonly string[]
  env(client: Machine): Readonly<Record<string, string>>
  counts?(client: Machine): Promise<Counts>
  restart?(state: 'keep' | 'remove'): Promise<void>
  finish?(): Promise<void>
}

export interface Network {
  readonly clients: readonly Machine[]
  readonly workers: readonly Machine[]
}

export const TOOLS = {
  hybridgrid: startHybridgrid,
  distcc: (network: Network, plan: Plan) => startDistcc(network, plan, { hostOptions: '', localShare: 0.5 }),
  pump: startPump,
  ccache: startCcache,
}
export type ToolName = keyof typeof TOOLS

const FIRST_PORT = 20_000
const START_MAX_MS = 30_000
const POLL_MS = 200

async function startHybridgrid({ clients, workers }: Network, plan: Plan): Promise<Tool> {
  const hg = join(plan.checkout, 'bin/hg')
  const all = [...workers, ...clients]
  const nodes = [...all]
  const portOf = (machine: Machine) => FIRST_PORT + 2 * nodes.lastIndexOf(machine)
  const keyFile = join(plan.root, 'mesh.key')
  writeFileSync(keyFile, 'ab'.repeat(32), { mode: 0o600 })
  const env = ({ folder }: Machine) => ({
    HG_MESH_KEY: keyFile,
    HG_HOME: join(folder, 'hg'),
    HG_MDNS: 'off',
    // It would go on for minutes after a build, on text that a replayed compiler only imitates.
    HG_IDLE_PREPROCESSING: 'off',
    NODE_OPTIONS: `--require "${join(import.meta.dirname, 'core-count.cjs')}"`,
    NODE_COMPILE_CACHE: join(plan.relinked, 'code'),
  })
  const knownCompilers = join(plan.relinked, plan.session.isReal ? 'real-toolchains.json' : 'toolchains.json')
  const compilersOf = (machine: Machine) => join(env(machine).HG_HOME, 'toolchains.json')

  const start = (machine: Machine) => {
    const own = env(machine)
    if (mkdirSync(own.HG_HOME, { recursive: true, mode: 0o700 }) && existsSync(knownCompilers))
      copyFileSync(knownCompilers, compilersOf(machine))
    if (plan.profile && clients.includes(machine)) own.NODE_OPTIONS += ` --cpu-prof --cpu-prof-dir="${plan.profile}"`
    const ports = ['--port', `${portOf(machine)}`, '--http-port', `${portOf(machine) + 1}`]
    const peers = all.slice(0, all.indexOf(machine)).flatMap((peer) => ['--peer', `127.0.0.1:${portOf(peer)}`])
    startDaemon(machine, plan, [hg, 'node', 'start', '--name', machine.name, ...ports, ...peers], own)
  }
  const awaitNodes = (machine: Machine, count: number) => {
    const isComplete = async () => {
      const response = await fetch(`http://127.0.0.1:${portOf(machine) + 1}/workers`).catch(() => undefined) // It is still starting.
      const seen: unknown = await response?.json()
      return isNodeList(seen) && seen.filter(({ toolchains }) => toolchains.length >= 2).length >= count
    }
    return eventually(`${machine.name} sees ${count} nodes with gcc and g++`, START_MAX_MS, isComplete, POLL_MS)
  }
  const addToMesh = async (machines: readonly Machine[]) => {
    for (const machine of machines) start(machine)
    for (const client of clients) await awaitNodes(client, all.length)
  }
  const stopClients = () => endAll(clients.flatMap(({ daemon }) => daemon ?? []))

  // The first node identifies the compilers for the others, and for later runs.
  for (const first of all.slice(0, 1)) {
    start(first)
    await awaitNodes(first, 1)
    await eventually('the compilers are saved', START_MAX_MS, () => existsSync(compilersOf(first)))
    const fresh = `${knownCompilers}.${crypto.randomUUID()}`
    copyFileSync(compilersOf(first), fresh)
    renameSync(fresh, knownCompilers)
  }
  await addToMesh(all.slice(1))
  return {
    compiler: 'g++',
    prefix: [join(plan.checkout, 'bin/hgbuild')],
    env,
    counts: async (client) => hybridgridCounts(await outputOf(client, [hg, 'stats', '--json'], env(client))),
    restart: async (state) => {
      await stopClients()
      for (const client of state === 'remove' ? clients : []) {
        rmSync(env(client).HG_HOME, { recursive: true })
        nodes.push(client) // It gets new ports, because 0.6.0 keeps dialing the old node at its address.
      }
      await addToMesh(clients)
    },
    finish: async () => {
      for (const client of plan.keep ? clients : []) {
        const jobs = await outputOf(client, [hg, 'jobs', '--json', '--last', `${plan.compiles.length}`], env(client))
        writeFileSync(join(plan.logs, `${client.name}-jobs.json`), jobs)
      }
      if (plan.profile) await stopClients() // Node writes a profile when it exits.
    },
  }
}

function hybridgridCounts(json: string): Counts {
  const stats: unknown = JSON.parse(json)
  if (!isStats(stats)) throw new Error(`hg stats has another shape: ${json}`)
  const prefixed = (prefix: string, counts: Counts = {}) =>
    Object.fromEntries(Object.entries(counts).map(([name, count]) => [`${prefix}: ${name}`, count]))
  const { calls, remote, cached, byReason, lookAhead } = stats
  return { calls, remote, cached, ...prefixed('local', byReason), ...prefixed('guesses', lookAhead) }
}

interface DistccMode {
  readonly hostOptions: string
  /** The share of the client's cores that compile; the others preprocess. */
  readonly localShare: number
}

/** Local compiles hold the same locks as preprocessors, also in pump mode, so one for each core would starve the workers. */
const PREPROCESSORS_PER_CORE = 4

async function startDistcc({ workers }: Network, plan: Plan, { hostOptions, localShare }: DistccMode): Promise<Tool> {
  const library = join(DATA, 'no-sleep.so') // Where distccd can still read it after giving up root.
  copyFileSync(join(plan.standIns, 'no-sleep'), library)
  const hosts: string[] = []
  for (const [index, worker] of workers.entries()) {
    const { cores } = worker.hardware
    const jobs = cores + SPARE_JOBS
    const address = ['--allow', '127.0.0.1/32', '--listen', '127.0.0.1', '--port', `${FIRST_PORT + index}`]
    const argv = ['distccd', '--daemon', '--no-detach', '--log-stderr', '--nice', '0', '--jobs', `${jobs}`, ...address]
    const pid = startDaemon(worker, plan, argv, { LD_PRELOAD: library })
    const children = () => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ').length
    await eventually('distccd has started its processes', START_MAX_MS, () => children() >= jobs)
    hosts.push(`127.0.0.1:${FIRST_PORT + index}/${cores}${hostOptions}`)
  }
  return {
    compiler: 'distcc g++',
    env: ({ hardware: { cores } }) => ({
      DISTCC_HOSTS: `--localslots=${cores} --localslots_cpp=${PREPROCESSORS_PER_CORE * cores} --randomize localhost/${Math.ceil(cores * localShare)} ${hosts.join(' ')}`,
    }),
  }
}

const INCLUDE_SERVER = '/usr/lib/python3/dist-packages/include_server/include_server.py'

/** Starts the include server as `distcc-pump` does, but apart from the build, so that its CPU time can be read. */
async function startPump(network: Network, plan: Plan): Promise<Tool> {
  const distcc = await startDistcc(network, plan, { hostOptions: ',cpp,lzo', localShare: 1 })
  const socketOf = ({ folder }: Machine) => join(folder, 'pump')
  for (const client of network.clients) {
    const pidFile = `${socketOf(client)}.pid`
    const argv = ['/usr/bin/python3', '-B', INCLUDE_SERVER, '--port', socketOf(client), '--pid_file', pidFile]
    const env = { PYTHONPATH: `${dirname(INCLUDE_SERVER)}:${PUMP_REPAIR}` }
    const parent = client.spawn(argv, { env, log: join(plan.logs, `${client.name}.log`) })
    await parent.ended
    client.daemon = { ...parent, pid: Number(readFileSync(pidFile, 'utf8')) }
  }
  return { ...distcc, env: (client) => ({ ...distcc.env(client), INCLUDE_SERVER_PORT: socketOf(client) }) }
}

async function startCcache(): Promise<Tool> {
  const env = ({ folder }: Machine) => ({
    CCACHE_DEPEND: '1',
    CCACHE_INODECACHE: '1',
    CCACHE_TEMPDIR: join(folder, 'ccache'),
  })
  return {
    compiler: 'ccache g++',
    env,
    counts: async (client) => ({
      cached: ccacheHits(await outputOf(client, ['ccache', '--print-stats'], env(client))),
    }),
  }
}

function startDaemon(machine: Machine, { logs }: Plan, argv: readonly string[], env: Record<string, string>): number {
  machine.daemon = machine.spawn(argv, { env, log: join(logs, `${machine.name}.log`) })
  return machine.daemon.pid
}

async function outputOf(machine: Machine, argv: readonly string[], env: Record<string, string>): Promise<string> {
  const result = await machine.spawn(argv, { env }).ended
  if (result.exitCode !== 0) throw new Error(describeResult(result))
  return result.stdout
}
