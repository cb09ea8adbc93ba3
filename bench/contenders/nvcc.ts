import { existsSync } from 'node:fs'
import { mkdtemp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { systemClock } from '../../src/base/clock.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { isWorkerList } from '../../src/status/snapshot.ts'
import { describeResult } from '../../test/lab/command.ts'
import { eventually, NotYet } from '../../test/lab/eventually.ts'
import { bringKnownCompilers } from '../../test/lab/known-compilers.ts'
import { installFromCondaForge } from '../../test/setup/build-tools.ts'
import { CUDA_FOLDER } from '../workloads/ggml.ts'
import { ccacheHits, sccacheHits } from './cache-log.ts'
import type { Contender, Deployed, Field } from './contender.ts'
import { DAEMON_MAX_MS, endAll } from './daemons.ts'
import { hybridgrid, startNodes } from './hybridgrid.ts'
import { plain } from './plain.ts'
import { startSccache } from './sccache-server.ts'
import { meshAtRest } from './whole-mesh.ts'

/** Debian 12's versions are too old for today's nvcc. */
const CACHES = join(PACKAGES_CACHE, 'cuda-caches')
const CCACHE = join(CACHES, 'bin/ccache')
const SCCACHE = join(CACHES, 'bin/sccache')
const NVCC = join(CUDA_FOLDER, 'bin/nvcc')
const READY_MAX_MS = 180_000

export interface NvccContender extends Contender {
  /** What CMake puts in front of nvcc. */
  readonly launcher?: string
}

export function installCudaCaches(): void {
  if (!existsSync(CACHES)) installFromCondaForge(CACHES, ['ccache', 'sccache'])
}

export const plainNvcc: NvccContender = {
  ...plain,
  version: ['sh', '-c', '"$0" --version | grep release', NVCC],
  settings: ['nvcc and ninja as they are'],
}

export const ccacheNvcc: NvccContender = {
  ...plain,
  name: 'ccache',
  launcher: CCACHE,
  version: [CCACHE, '--version'],
  settings: ["CMake's compiler launcher, with a local cache and the default settings"],
  async start({ client, shared }) {
    const env = { CCACHE_DIR: await mkdtemp(join(shared, 'ccache-')) }
    const hits = async () => ccacheHits((await client.run([CCACHE, '--print-stats'], { env })).stdout)
    return localCache(env, hits, async () => undefined)
  },
}

export const sccacheNvcc: NvccContender = {
  ...plain,
  name: 'sccache',
  launcher: SCCACHE,
  version: [SCCACHE, '--version'],
  settings: ["CMake's compiler launcher, with a running server and a local cache"],
  async start({ client, shared }) {
    const { env, server } = await startSccache(client, await mkdtemp(join(shared, 'sccache-')), SCCACHE)
    const hits = async () => sccacheHits((await client.run([SCCACHE, '--show-stats'], { env })).stdout)
    return localCache(env, hits, () => endAll([server]))
  },
}

function localCache(
  env: Readonly<Record<string, string>>,
  hits: () => Promise<number>,
  stop: Deployed['stop'],
): Deployed {
  const counts = async () => ({ remote: 0, hits: await hits(), strays: 0 })
  return { inside: (argv) => ({ argv, env }), cc: ['gcc'], counts, complaints: () => [], stop }
}

export const hybridgridNvcc: NvccContender = {
  ...hybridgrid,
  settings: ['`hgbuild ninja`; all machines have the toolkit, and their nodes have compiled one empty kernel'],
  async start(field) {
    const start = ['hg', 'node', 'start', ...(field.workers.length === 0 ? ['--no-mdns'] : [])]
    const deployed = await startNodes(field, {
      launch(host) {
        bringKnownCompilers(host.home)
        const env = { PATH: `${join(CUDA_FOLDER, 'bin')}:${host.env['PATH']}` }
        return host.spawn(start, { env, log: join(host.folder, 'node.log'), timeoutMs: DAEMON_MAX_MS })
      },
    })
    await compileFirstKernel(field, deployed)
    await meshAtRest([field.client, ...field.workers])
    return deployed
  },
}

/** Nodes identify a toolkit when it is first used. */
async function compileFirstKernel({ client, shared }: Field, deployed: Deployed): Promise<void> {
  const cwd = await mkdtemp(join(shared, 'first-'))
  await writeFile(join(cwd, 'first.cu'), '__global__ void first() {}\n')
  const { argv, env } = deployed.inside(['--no-cache', NVCC, '-arch=sm_86', '-MD', '-c', 'first.cu'])
  const peers = ((await agentOf(client.home, systemClock)('peers', isWorkerList)) ?? []).filter(({ self }) => !self)
  const onEach = peers.map(({ id }) => ({ HG_PEER: id, HG_FALLBACK: 'off' }))
  for (const where of [{}, ...onEach]) {
    await eventually('a node knows the toolkit', READY_MAX_MS, async () => {
      const result = await client.run(argv, { cwd, env: { ...env, ...where } })
      return result.exitCode === 0 || new NotYet(describeResult(result))
    })
  }
}
