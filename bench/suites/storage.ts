import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { awsEnvironment, BUCKET, minioCall } from '../../test/integration/storage/minio.ts'
import { describeResult } from '../../test/lab/command.ts'
import { eventually } from '../../test/lab/eventually.ts'
import type { Host } from '../../test/lab/host.ts'
import { WIFI_PACKAGES } from '../../test/lab/wifi.ts'
import { copyTree, debianSource } from '../../test/lan/builds/debian-source.ts'
import { installStorageTools, SCCACHE_WITH_S3 } from '../../test/setup/storage-tools.ts'
import { sccacheHits } from '../contenders/cache-log.ts'
import type { Field } from '../contenders/contender.ts'
import { DAEMON_MAX_MS, endAll } from '../contenders/daemons.ts'
import { hybridgridCounts } from '../contenders/hybridgrid-log.ts'
import { onField } from '../field.ts'
import type { Run, Table } from '../results.ts'
import type { Suite, SuiteOptions } from '../suite.ts'
import { type BuildWork, treeWork } from '../timing/timed-build.ts'
import { cpython } from '../workloads/shipped-projects.ts'

const LINK = { delayMs: 25, jitterMs: 0, megabits: 1_000 }
const PORT = 9100
const BUILD_MAX_MS = 600_000
/** A new runner's build counts only if it found this share of the project's compiles. */
const HITS_MIN_SHARE = 0.85

const question = (project: string) =>
  `\`make -j4\` of ${project} on a machine with an empty disk and no peers. The storage is MinIO behind a link with a round trip of ${2 * LINK.delayMs} ms, and sccache is conda-forge's. Times include starting the node or sccache's server, and the uploads.`

/** CI runners that share nothing but S3-compatible storage. */
export const storage: Suite = {
  name: 'storage',
  title: 'Runners with shared storage',
  question: question('CPython, configured beforehand,'),
  quick: { title: 'Runners with shared storage', question: question('lua') },
  rounds: { full: 1, quick: 1 },
  contenders: [],
  packages: { ...WIFI_PACKAGES, ...cpython.packages, curl: 'curl', 'dpkg-source': 'dpkg-dev' },
  run: (options) => onField({ hosts: 2, jobs: 0 }, (_deployments, field) => tables(field, options)),
}

async function* tables(field: Field, { quick, rounds, say }: SuiteOptions): AsyncIterable<Table> {
  const { client, workers } = field
  const [server] = workers
  if (server === undefined || !installStorageTools()) throw new Error('MinIO and sccache could not be installed')
  const address = `${server.address}:${PORT}`
  const { argv, env } = minioCall(server.folder, address)
  const minio = server.spawn(argv, { env, timeoutMs: DAEMON_MAX_MS })
  try {
    const work = await (quick ? luaWork(field) : cpythonWork(field))
    await server.useWifi(LINK)
    const health = ['curl', '--fail', '--silent', `http://${address}/minio/health/cluster`]
    await eventually('MinIO serves', 60_000, async () => (await client.run(health)).exitCode === 0)
    const runner = { host: client, work, address }
    const runs = new Map<string, Run[]>()
    const measure = async (cell: string, build: () => Promise<Built>, hitsMin = 0) => {
      const { seconds, hits } = await build()
      say(`${cell}: ${seconds.toFixed(1)} s, ${hits} hits`)
      const fault = hits < hitsMin ? `only ${hits} compiles were answered from the storage` : null
      runs.set(cell, [...(runs.get(cell) ?? []), { value: seconds, fault, remote: null }])
    }
    const table = (title: string, cells: Readonly<Record<string, string>>): Table => {
      const rows = Object.entries(cells).map(([contender, cell]) => ({
        contender,
        runs: runs.get(cell) ?? [],
        missing: null,
      }))
      return { title, unit: 's', rows, notes: [], at: null }
    }

    for (let round = 0; round < rounds; round++) {
      for (const [name, build] of Object.entries({ hybridgrid: withHybridgrid, sccache: withSccache })) {
        await measure(`${name}, first`, () => build(runner, `${name}-${round}`))
        await measure(`${name}, again`, () => build(runner, `${name}-${round}`), HITS_MIN_SHARE * work.compiles)
      }
    }
    yield table('a new runner, after another has built', { sccache: 'sccache, again', hybridgrid: 'hybridgrid, again' })
    yield table('the first build, with empty storage', { sccache: 'sccache, first', hybridgrid: 'hybridgrid, first' })

    minio.kill('SIGSTOP') // The kernel still accepts connections.
    for (let round = 0; round < rounds; round++) {
      await measure('no storage', () => withHybridgrid(runner, undefined))
      await measure('hanging storage', () => withHybridgrid(runner, 'hanging'))
    }
    yield table('while the storage hangs', { 'without storage': 'no storage', hybridgrid: 'hanging storage' })
  } finally {
    minio.kill('SIGCONT')
    await endAll([minio])
  }
}

interface Work extends BuildWork {
  readonly compiles: number
}

async function luaWork({ shared }: Field): Promise<Work> {
  const fill = async (tree: string) => copyTree(await debianSource('lua5.4', '5.4'), tree)
  return {
    ...(await treeWork(shared, 'lua', ['make', '-C', 'src', '-j4', 'linux', 'MYCFLAGS=-g'], fill)),
    compiles: 34,
  }
}

async function cpythonWork({ shared, client }: Field): Promise<Work> {
  const work = await treeWork(shared, cpython.name, ['make', '-j4'], async (pristine) => {
    const tree = join(shared, 'work', cpython.name) // The makefile has the directory's path.
    await cpython.fetch(tree)
    await mustSucceed(client, cpython.configure ?? [], {}, tree)
    await copyTree(tree, pristine)
  })
  return { ...work, compiles: cpython.compiles }
}

interface Runner {
  readonly host: Host
  readonly work: Work
  /** The storage's. */
  readonly address: string
}

interface Built {
  readonly seconds: number
  readonly hits: number
}

async function withHybridgrid({ host, work, address }: Runner, prefix: string | undefined): Promise<Built> {
  await rm(host.home, { recursive: true, force: true })
  await mkdir(host.home)
  await work.reset()
  const remote = prefix === undefined ? {} : { HG_CACHE_REMOTE: `s3://${BUCKET}/${prefix}` }
  const env = { ...awsEnvironment(address), ...remote, CI: 'true', HG_MDNS: 'off' }
  const { ms } = await mustSucceed(host, ['hgbuild', ...work.command, 'CC=gcc'], env, work.tree)
  const { hits } = hybridgridCounts((await mustSucceed(host, ['hg', 'stats', '--json'], env)).stdout)
  await mustSucceed(host, ['hg', 'node', 'stop'], env)
  return { seconds: ms / 1000, hits }
}

async function withSccache({ host, work, address }: Runner, prefix: string | undefined): Promise<Built> {
  await work.reset()
  const env = {
    ...awsEnvironment(address),
    SCCACHE_BUCKET: BUCKET,
    SCCACHE_S3_KEY_PREFIX: prefix ?? '',
    SCCACHE_ENDPOINT: `http://${address}`,
    SCCACHE_REGION: 'us-east-1',
  }
  const start = await mustSucceed(host, [SCCACHE_WITH_S3, '--start-server'], env)
  const build = await mustSucceed(host, [...work.command, `CC=${SCCACHE_WITH_S3} gcc`], env, work.tree)
  const stop = await mustSucceed(host, [SCCACHE_WITH_S3, '--stop-server'], env)
  return { seconds: (start.ms + build.ms + stop.ms) / 1000, hits: sccacheHits(stop.stdout) }
}

/** Without a terminal, as in CI. */
async function mustSucceed(host: Host, argv: readonly string[], env: Record<string, string>, cwd = host.folder) {
  const result = await host.run(argv, { cwd, env, stderr: 'pipe', timeoutMs: BUILD_MAX_MS })
  if (result.exitCode !== 0) throw new Error(describeResult(result))
  return result
}
