import { randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { systemClock } from '../../../src/base/clock.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { isJobList, JOBS_LISTED_MAX, type JobStatus } from '../../../src/status/job-listing.ts'
import { isNodeStatus, isWorkerList } from '../../../src/status/snapshot.ts'
import { isToolchainListing } from '../../../src/status/toolchain-listing.ts'
import { readToolchainCache } from '../../../src/toolchain/toolchain-cache.ts'
import { discoverDrivers } from '../../../src/toolchain/toolchain-discovery.ts'
import { findDriver, findInPath } from '../../../src/toolchain/toolchain-driver.ts'
import { type Running, runCommand, startCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { bringKnownCompilers, keepKnownCompilers } from '../../lab/known-compilers.ts'
import { RUNNER_ENVIRONMENT } from '../../lab/runner-environment.ts'
import { withoutCompilers } from '../../lab/without-compilers.ts'

/** Two nodes on this machine's loopback: one whose agent is called, and one that compiles. */
export interface OracleMesh {
  /** Environment with which a launcher finds the agent. */
  readonly env: Readonly<Record<string, string>>
  /** State folders of all nodes. */
  readonly homes: readonly string[]
  /** What the agent noted of the calls of one build, as far as they are among its `last` ones. */
  jobsOf(build: string, last?: number): Promise<readonly JobStatus[]>
  stop(): Promise<void>
}

const ROOT = join(import.meta.dirname, '../../..')
/** More than rows at once, so that a machine that is busy with others still takes all. */
const WORKER_SLOTS = '16'
const START_MAX_MS = 60_000
/** A sample of Debian's Rust programs takes hours. */
const RUN_MAX_MS = 6 * 3_600_000
/** Ends the nodes of a test run that was killed. On a busy machine the rows that stay here keep a worker idle for minutes. */
const IDLE_EXIT_MS = '600000'

/** With `HG_ORACLE=shipped`, the worker has no compilers and fetches the client's. That needs root. */
export const IS_SHIPPED = process.env['HG_ORACLE'] === 'shipped'

/** What the worker takes; `alone` there is none. */
export type Way = 'trees' | 'text' | 'alone'

/** Starts both nodes and waits until the client knows which compilers there are. */
export function startOracleMesh(way: Way, ...clientOptions: readonly string[]): Promise<OracleMesh> {
  return startMesh(way, IS_SHIPPED, clientOptions)
}

/** With a mesh key, the worker fetches the toolchains that it does not find. */
export function startKeyedMesh(): Promise<OracleMesh> {
  return startMesh('trees', true, [])
}

/** Without a key, and with a worker whose user has another home directory. */
export function startMeshWithWorkerIn(HOME: string): Promise<OracleMesh> {
  return startMesh('trees', false, [], { HOME })
}

async function startMesh(
  way: Way,
  hasKey: boolean,
  clientOptions: readonly string[],
  workerEnv = {},
): Promise<OracleMesh> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-oracle-mesh-')))
  const nodes: Running[] = []
  const homes: string[] = []
  const key = randomBytes(32).toString('hex')
  const start = (name: string, ...options: readonly string[]): string => {
    const home = join(folder, name)
    mkdirSync(home)
    bringKnownCompilers(home)
    homes.push(home)
    if (hasKey) writeFileSync(join(home, 'mesh.key'), key, { mode: 0o600 })
    nodes.push(
      startCommand(
        [
          ...(IS_SHIPPED && name === 'worker' ? withoutCompilers([]) : []),
          join(ROOT, 'bin/hg'),
          'node',
          'start',
          '--name',
          name,
          '--no-mdns',
          '--idle-exit-ms',
          IDLE_EXIT_MS,
          ...options,
        ],
        {
          env: {
            ...machineEnvironment(),
            ...(name === 'worker' && workerEnv),
            HG_HOME: home,
            HG_PORT: '0',
            HG_HTTP_PORT: '0',
          },
          log: join(folder, `${name}.log`),
          timeoutMs: RUN_MAX_MS,
        },
      ),
    )
    return home
  }
  const stop = async () => {
    for (const node of nodes) node.kill('SIGTERM')
    await Promise.all(nodes.map(({ ended }) => ended))
    rmSync(folder, { recursive: true, force: true })
  }
  try {
    const home = start('client', '--slots', way === 'alone' ? WORKER_SLOTS : '0', ...clientOptions)
    const ask = agentOf(home, systemClock)
    const status = await eventually('the client serves', START_MAX_MS, () => ask('status', isNodeStatus))
    const joining = ['--peer', `127.0.0.1:${status.port}`]
    if (way !== 'alone') start('worker', '--slots', WORKER_SLOTS, ...joining, ...(way === 'text' ? ['--no-trees'] : []))
    const drivers = usualDrivers()
    await eventually('the client knows the compilers of all', START_MAX_MS, async () => {
      const nodes = (await ask('peers', isWorkerList)) ?? []
      const [own, peer] = [true, false].map((self) => nodes.find((node) => node.self === self)?.toolchains)
      // Nodes identify one compiler after the other, so equally long lists may both lack the one that a test needs.
      const known = await readToolchainCache(join(home, 'toolchains.json'))
      const needed = drivers.map((driver) => known.find(({ path }) => path === driver)?.toolchain.id)
      const offered = way === 'alone' || IS_SHIPPED ? own : peer
      if (!needed.every((id) => offered?.some((each) => each.id === id))) return false
      return own !== undefined && own.length > 0 && (way === 'alone' || peer?.length === (IS_SHIPPED ? 0 : own.length))
    })
    keepKnownCompilers(home)
    if (IS_SHIPPED && way !== 'alone') await shipCompilers(folder, home)
    const jobsOf = async (build: string, last = JOBS_LISTED_MAX) =>
      ((await ask('jobs', isJobList, { last })) ?? []).filter((job) => job.build === build)
    return {
      env: { HG_HOME: home, HG_NODE_STARTED: '1' },
      homes,
      jobsOf,
      stop,
    }
  } catch (error) {
    await stop()
    throw error
  }
}

const USUAL_COMPILERS = ['gcc', 'g++', 'clang', 'clang++']

/** The drivers behind those of the usual compilers, and the tests' newer clang, that a node finds in PATH. */
function usualDrivers(): readonly string[] {
  const folders = machineEnvironment()['PATH']?.split(delimiter) ?? []
  const paths = [...USUAL_COMPILERS, 'clang-19'].flatMap((name) => findInPath(name, folders) ?? [])
  const drivers = new Set(paths.map((path) => findDriver(path, folders)))
  return discoverDrivers(folders).filter((driver) => drivers.has(driver))
}

/** Compiles with each of the client's usual compilers until the worker has them. */
async function shipCompilers(folder: string, home: string): Promise<void> {
  const env = { ...machineEnvironment(), HG_HOME: home }
  writeFileSync(join(folder, 'first.c'), 'int first;\n')
  for (const tool of USUAL_COMPILERS) {
    await eventually(`the worker compiles with ${tool}`, START_MAX_MS, async () => {
      const command = [join(ROOT, 'bin/hgbuild'), '-v', '--no-cache', tool, '-c', 'first.c']
      if ((await runCommand(command, { cwd: folder, env })).stderr.includes('[remote worker]')) return true
      throw new Error(
        JSON.stringify(await agentOf(join(folder, 'worker'), systemClock)('toolchains', isToolchainListing)),
      )
    })
  }
}

/**
 * What a program needs to run at all; nothing of the terminal that the tests run in. mDNS is off, because with it any
 * node that a command starts would multicast on the real network and probe its router.
 */
export function machineEnvironment(): Readonly<Record<string, string>> {
  const { PATH = '/usr/bin:/bin', HOME = '/' } = process.env
  return { PATH, HOME, LC_ALL: 'C.UTF-8', HG_MDNS: 'off', ...RUNNER_ENVIRONMENT }
}
