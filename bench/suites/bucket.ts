import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { awsEnvironment, BUCKET, minioCall } from '../../test/integration/storage/minio.ts'
import { eventually } from '../../test/lab/eventually.ts'
import type { Host } from '../../test/lab/host.ts'
import { createLab, type Lab } from '../../test/lab/lab.ts'
import { installStorageTools, SCCACHE_WITH_S3 } from '../../test/setup/storage-tools.ts'
import { sccacheHits } from '../contenders/cache-log.ts'
import { DAEMON_MAX_MS } from '../contenders/daemons.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { meshAtRest } from '../contenders/whole-mesh.ts'
import type { Table } from '../results.ts'
import { inRounds } from '../rounds.ts'
import type { Suite, SuiteOptions } from '../suite.ts'
import { type NinjaCompile, NinjaJob, renewMachine, summaryHits } from '../timing/ninja-job.ts'
import { tinySource } from '../workloads/tiny-files.ts'

const SOURCES = { full: 300, quick: 20 }
const LATENCY_MS = 50
const PORTS = { server: '9100', proxy: '9101' }
const START_MAX_MS = 120_000

const described = (count: number) => ({
  title: 'A CI job with a bucket',
  question: `${count} tiny C sources with \`ninja -j2\` on an empty machine. All are hits from MinIO, whose requests are delayed by ${LATENCY_MS} ms. The time includes starting our node or sccache's server.`,
})

/** What a new CI machine pays for results in a distant bucket. */
export const bucketSuite: Suite = {
  name: 'bucket',
  ...described(SOURCES.full),
  quick: described(SOURCES.quick),
  rounds: { full: 3, quick: 1 },
  contenders: [
    { ...hybridgrid, settings: ['`hgbuild ninja` with `HG_CACHE_REMOTE`'] },
    { name: 'sccache', packages: {}, version: [SCCACHE_WITH_S3, '--version'], settings: ['`SCCACHE_BUCKET`'] },
  ],
  packages: { ninja: 'ninja-build', curl: 'curl' },
  install: installStorageTools,
  async *run(options) {
    const lab = createLab({ hosts: 2 })
    try {
      yield await measure(lab, options)
    } finally {
      lab.destroy()
    }
  },
}

async function measure({ host, hosts, shared }: Lab, { quick, rounds, say }: SuiteOptions): Promise<Table> {
  const client = host(1)
  const address = await startBucket(host(2))
  const compiles = writeSources(shared, quick ? SOURCES.quick : SOURCES.full)
  const env = {
    ...awsEnvironment(address),
    CI: 'true',
    HG_MDNS: 'off',
    HG_CACHE_REMOTE: `s3://${BUCKET}/hybridgrid`,
    HG_CACHE_REMOTE_MODE: 'read-write',
    SCCACHE_BUCKET: BUCKET,
    SCCACHE_ENDPOINT: `http://${address}`,
    SCCACHE_REGION: 'us-east-1',
    SCCACHE_S3_KEY_PREFIX: 'sccache',
  }
  const ours = new NinjaJob({ directory: join(shared, 'hybridgrid'), compiles, env })
  const theirs = new NinjaJob({ directory: join(shared, 'sccache'), compiles, env, launcher: SCCACHE_WITH_S3 })
  const onNewMachine = async (job: NinjaJob, script: string) => {
    await meshAtRest(hosts) // sccache uploads in the background.
    await renewMachine(client)
    return job.build(client, script)
  }
  const ourJob = () => onNewMachine(ours, 'hgbuild ninja -j2')
  const theirJob = () =>
    onNewMachine(theirs, `${SCCACHE_WITH_S3} --start-server; ninja -j2; ${SCCACHE_WITH_S3} --show-stats`)
  say('filling the bucket')
  await ourJob()
  await theirJob()
  const measureOurs = async () => {
    const result = await ourJob()
    return { wall: ours.run(result.ms / 1000, summaryHits(result), theirs) }
  }
  const measureTheirs = async () => {
    const { ms, stdout } = await theirJob()
    return { wall: theirs.run(ms / 1000, sccacheHits(stdout), ours) }
  }
  const entrants = [
    { name: hybridgrid.name, measure: measureOurs },
    { name: 'sccache', measure: measureTheirs },
  ]
  const { wall } = await inRounds(rounds, ['wall'], entrants)
  return { title: `${compiles.length} hits`, unit: 's', rows: wall, notes: [] }
}

/** Resolves to the address of the proxy in front of it. */
async function startBucket(host: Host): Promise<string> {
  const { argv, env } = minioCall(host.folder, `127.0.0.1:${PORTS.server}`)
  host.spawn(argv, { env, timeoutMs: DAEMON_MAX_MS })
  const proxy = [process.execPath, join(import.meta.dirname, '../workloads/delaying-proxy.ts')]
  host.spawn([...proxy, host.address, PORTS.proxy, PORTS.server, `${LATENCY_MS}`], { timeoutMs: DAEMON_MAX_MS })
  const address = `${host.address}:${PORTS.proxy}`
  const health = ['curl', '--fail', `http://${address}/minio/health/cluster`]
  await eventually('MinIO serves', START_MAX_MS, async () => (await host.run(health)).exitCode === 0)
  return address
}

function writeSources(directory: string, count: number): readonly NinjaCompile[] {
  return Array.from({ length: count }, (_, index) => {
    const source = join(directory, `tiny${index}.c`)
    writeFileSync(source, tinySource('tiny', index))
    return { source, command: 'gcc -O2' }
  })
}
