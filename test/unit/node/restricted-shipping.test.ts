import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock as clock } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { StatTrust } from '../../../src/base/files/stat-trust.ts'
import { systemSyncFiles } from '../../../src/base/files/system-sync-files.ts'
import { silentLog } from '../../../src/base/log.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import { makeShipping, type ShippingParts } from '../../../src/node/make-shipping.ts'
import type { NodeBasics } from '../../../src/node/node-basics.ts'
import type { MeshSession } from '../../../src/protocols/mesh.ts'
import { encodeToolchainMessage, type ToolchainRequest } from '../../../src/protocols/toolchain-transfer.ts'
import { ToolchainStore } from '../../../src/toolchain/shipping/toolchain-store.ts'
import type { QueryInit } from '../../../src/toolchain/toolchain-process.ts'
import { filesOf } from '../../../src/tools/nvcc/toolkit.ts'
import { inventoryOf, writeByDigest } from '../shipping/inventories.ts'

const skip = process.platform !== 'linux' && 'only Linux ships toolchains'
const PROGRAM = 'a program of NVIDIA'

/** What a node with these settings gives away of a toolkit that its builds use, and of one that it has fetched. */
async function givenAway(t: TestContext, changes: Partial<NodeBasics['settings']>) {
  const stateDirectory = realpathSync(mkdtempSync(join(tmpdir(), 'hg-restricted-')))
  t.after(() => rmSync(stateDirectory, { recursive: true }))
  const { id, version, target } = inventoryOf('own', [])
  const own = { id, version, target, driver: join(stateDirectory, 'cuda/bin/nvcc') }
  for (const path of filesOf(own.driver)) {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, PROGRAM)
  }
  const driver = '/opt/fetched/bin/nvcc'
  const fetched = { ...inventoryOf('fetched', [PROGRAM]), driver, links: [{ path: driver, target: '../lib/0' }] }
  await new ToolchainStore(stateDirectory).save({ inventory: fetched, from: 'a', fromName: 'a', usedAt: 0 })
  writeByDigest(join(stateDirectory, 'shipped-toolchains/files'), [PROGRAM])

  const settings = { toolchainSize: 1, shipToolchains: true, shipCuda: true, ...changes }
  const table = new PathTable({ files: systemSyncFiles(new StatTrust({ clock })), clock })
  const basics = { clock, log: silentLog, settings, stateDirectory, table, stops: { add: () => undefined } }
  let serve: ((session: MeshSession) => Promise<void>) | undefined
  const ask = async (argv: readonly string[], { cwd }: QueryInit) => {
    writeFileSync(join(cwd, argv.at(-1) ?? ''), '')
    return { exitCode: 0, stdout: '', stderr: '' }
  }
  const toolchains = { byId: async (wanted: string) => (wanted === id ? own : undefined), ofProgram: async () => own }
  const parts = {
    mesh: { handle: (_: string, handler: typeof serve) => (serve = handler) },
    distrusted: { isBlocked: () => false },
    compilers: { processes: { ask }, toolchains: { ...toolchains, partsOf: () => filesOf(own.driver) } },
    runner: { sandbox: { kind: 'namespaces' }, takesTrees: true },
    isAvailable: () => true,
    changed: () => undefined,
  }
  const { inUse, shipped, announced } = makeShipping(basics as unknown as NodeBasics, parts as unknown as ShippingParts)
  await shipped?.load()

  async function isAnswered(request: ToolchainRequest): Promise<boolean> {
    const sent: Uint8Array[] = []
    const session = {
      closed: new AbortController().signal,
      read: async () => encodeToolchainMessage(request),
      write: async (frame: Uint8Array) => sent.push(frame),
      close: async () => undefined,
    }
    await serve?.(session as unknown as MeshSession)
    return sent.length > 0
  }

  const file = { ask: 'file', digest: sha256(PROGRAM), offset: 0 } as const
  const unusedFile = await isAnswered({ ...file, id })
  inUse.note(own)
  return {
    unusedFile,
    offer: announced().shipsToolchains.length > 0,
    inventory: await isAnswered({ ask: 'inventory', id, driver: own.driver }),
    usedFile: await isAnswered({ ...file, id }),
    fetchedFile: await isAnswered({ ...file, id: fetched.id }),
  }
}

const every = (is: boolean) => ({ unusedFile: is, offer: is, inventory: is, usedFile: is, fetchedFile: is })

test('with a mesh key and --ship-cuda, a node sends a CUDA toolkit', { skip }, async (t) => {
  assert.deepEqual(await givenAway(t, {}), every(true))
})

test('otherwise it sends nothing of its own toolkit or a fetched one, whatever a peer asks for', {
  skip,
}, async (t) => {
  for (const changes of [{ shipCuda: false }, { shipToolchains: false }])
    assert.deepEqual(await givenAway(t, changes), every(false), Object.keys(changes).join())
})
