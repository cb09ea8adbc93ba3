import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { mustRun, type Running, startCommand } from '../../lab/command.ts'
import { bringKnownCompilers, keepKnownCompilers } from '../../lab/known-compilers.ts'
import { IS_LARGE_MACHINE, SIXTEEN_CORES } from '../../lab/large-machine.ts'
import { makeMember } from '../../lab/mesh-member.ts'
import { jobsOfBuild, nodeListens, nodesReady, toolchainsFetched } from '../../lab/nodes.ts'
import { RUNNER_ENVIRONMENT } from '../../lab/runner-environment.ts'
import { withoutCompilers } from '../../lab/without-compilers.ts'

/** Two nodes on this machine's loopback: one whose agent is called, and one that compiles. */
export interface OracleMesh {
  /** Environment with which a launcher finds the agent. */
  readonly env: Readonly<Record<string, string>>
  /** State folders of all nodes. */
  readonly homes: readonly string[]
  /** `jobsOfBuild` for the client. */
  jobsOf(build: string, last?: number): Promise<readonly JobStatus[]>
  stop(): Promise<void>
}

const ROOT = join(import.meta.dirname, '../../..')
/** More than rows at once, so that a machine that is busy with others still takes all. */
const WORKER_SLOTS = '16'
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
  return startMesh(way, clientOptions)
}

/** With a worker whose user has another home directory. */
export function startMeshWithWorkerIn(HOME: string): Promise<OracleMesh> {
  return startMesh('trees', [], { HOME })
}

async function startMesh(way: Way, clientOptions: readonly string[], workerEnv = {}): Promise<OracleMesh> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-oracle-mesh-')))
  const nodes: Running[] = []
  const homes: string[] = []
  const start = (name: string, ...options: readonly string[]): string => {
    const home = join(folder, name)
    mkdirSync(home)
    bringKnownCompilers(home)
    makeMember(home)
    homes.push(home)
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
            ...(IS_LARGE_MACHINE && SIXTEEN_CORES),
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
    const status = await nodeListens(home)
    const joining = ['--peer', `127.0.0.1:${status.port}`]
    if (way !== 'alone') start('worker', '--slots', WORKER_SLOTS, ...joining, ...(way === 'text' ? ['--no-trees'] : []))
    await nodesReady(...homes)
    keepKnownCompilers(home)
    if (IS_SHIPPED && way !== 'alone') await shipCompilers(folder, home)
    return {
      env: { HG_HOME: home, HG_NODE_STARTED: '1' },
      homes,
      jobsOf: (build, last) => jobsOfBuild(home, build, last),
      stop,
    }
  } catch (error) {
    await stop()
    throw error
  }
}

const USUAL_COMPILERS = ['gcc', 'g++', 'clang', 'clang++']

/** Compiles with each of the client's usual compilers, and waits until the worker has fetched them. */
async function shipCompilers(folder: string, home: string): Promise<void> {
  const env = { ...machineEnvironment(), HG_HOME: home }
  writeFileSync(join(folder, 'first.c'), 'int first;\n')
  for (const tool of USUAL_COMPILERS) {
    await mustRun([join(ROOT, 'bin/hgbuild'), '--no-cache', tool, '-c', 'first.c'], { cwd: folder, env })
    await toolchainsFetched(home)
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
