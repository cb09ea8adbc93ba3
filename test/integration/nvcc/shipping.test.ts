import assert from 'node:assert/strict'
import { globSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { toolchainGapsOf } from '../../../src/cli/shipping-hints.ts'
import { isJobList } from '../../../src/status/job-listing.ts'
import { isToolchainListing } from '../../../src/status/toolchain-listing.ts'
import type { StoredToolchain } from '../../../src/toolchain/shipping/toolchain-store.ts'
import { partOf } from '../../../src/tools/nvcc/toolkit.ts'
import { eventually } from '../../lab/eventually.ts'
import { nodesReady } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { cudaMissing, NVCC } from '../../setup/cuda-toolkit.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { undo } from '../undo.ts'
import { CudaFolder } from './cuda-folder.ts'
import { addLinkedToolkit } from './linked-toolkit.ts'

const skip = cudaMissing() || programsMissing('g++', 'strip')
const MESH_KEY = '5a'.repeat(32)
const WAIT_MS = 120_000

test('a worker without the toolkit gets cicc and ptxas only with --ship-cuda', { skip }, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-cuda-')))
  undo(t, () => rmSync(root, { recursive: true, force: true, maxRetries: 3 }))
  const worker = await startLoopbackNode(root, 'worker', { meshKey: MESH_KEY, flags: ['--slots', '2'] })
  undo(t, () => stopLoopbackNodes([worker]))
  const folder = new CudaFolder(t, { 'a.cu': '__global__ void run(float *a) { int unused; *a = sinf(*a); }\n' })
  writeFileSync(join(folder.home, 'mesh.key'), MESH_KEY, { mode: 0o600 })
  const ask = agentOf(folder.home, systemClock)
  // A longer profile makes it another toolkit than any that the worker may find on this machine.
  const profile = `${readFileSync(partOf(NVCC, 'profile'), 'utf8')}\n\n`
  const call = `${addLinkedToolkit(folder, { 'nvcc.profile': profile })} -arch=sm_80 -MD -c a.cu -o a.o`
  const plain = await folder.plain(call)

  async function startClient(...flags: readonly string[]): Promise<void> {
    await folder.hg('node', 'start', '--detach', '--slots', '0', '--peer', `127.0.0.1:${worker.status.port}`, ...flags)
    await nodesReady(folder, worker)
  }

  /** Compiles, and returns the device steps that have run on the worker. */
  async function compile(options = ''): Promise<readonly string[]> {
    assert.deepEqual(await folder.served(`--recache ${options} ${call}`), { place: 'cuda', outcome: plain })
    const remote = ((await ask('jobs', isJobList)) ?? []).filter(({ peer }) => peer === 'worker')
    return [...new Set(remote.flatMap(({ subject }) => /: (cicc|ptxas) /.exec(subject)?.[1] ?? []))].sort()
  }

  async function toolkitOnWorker() {
    const listing = await agentOf(worker.status.home, systemClock)('toolchains', isToolchainListing)
    return listing?.shipped.find(({ driver }) => basename(driver) === 'nvcc')
  }

  await t.test('by default they run locally, and the client says why', async () => {
    await startClient()
    assert.deepEqual(await compile(), [])
    const states = (await toolchainGapsOf(ask)).map(({ peer, state }) => [peer, state])
    assert.deepEqual(states, [['worker', 'needs-opt-in']])
    assert.equal(await toolkitOnWorker(), undefined)
  })

  await t.test('with the setting they run on the worker, and the outcome is that of a plain run', async () => {
    await folder.stopNode()
    await startClient('--ship-cuda')
    await compile()
    await eventually('the worker offers the toolkit', WAIT_MS, async () => {
      const toolkit = await toolkitOnWorker()
      assert.equal(toolkit?.failure ?? null, null)
      return toolkit?.state === 'ready' && (await toolchainGapsOf(ask)).length === 0
    })
    assert.deepEqual(await compile('--no-fallback'), ['cicc', 'ptxas'])
  })

  await t.test('the worker keeps no other step’s program', () => {
    const records = globSync(join(worker.status.home, 'shipped-toolchains/*.json')).map(
      (path): Omit<StoredToolchain, 'inventory'> & { manifest: StoredToolchain['inventory'] } =>
        JSON.parse(readFileSync(path, 'utf8')),
    )
    const { manifest: inventory } = records.find(({ isRestricted }) => isRestricted) ?? assert.fail()
    assert.deepEqual(inventory.omitted?.toSorted(), ['cudafe++', 'fatbinary', 'libdevice.10.bc', 'nvcc.profile'])
  })
})
