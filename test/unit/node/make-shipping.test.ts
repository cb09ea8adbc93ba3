import assert from 'node:assert/strict'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { silentLog } from '../../../src/base/log.ts'
import { makeShipping, type ShippingParts } from '../../../src/node/make-shipping.ts'
import type { NodeBasics } from '../../../src/node/node-basics.ts'
import { SimClock } from '../../sim/clock.ts'
import { inventoryOf } from '../shipping/inventories.ts'

/** What a node with these settings and this sandbox does after a build. */
function roles(changes: Partial<NodeBasics['settings']>, sandbox = 'namespaces') {
  const settings = { slots: 2, toolchainSize: 1, shipToolchains: true, ...changes }
  const stops = { add: () => undefined }
  const basics = { clock: new SimClock(), log: silentLog, settings, stateDirectory: tmpdir(), stops }
  const protocols: string[] = []
  const parts = {
    mesh: { handle: (protocol: string) => protocols.push(protocol) },
    compilers: { toolchains: {} },
    runner: { sandbox: { kind: sandbox }, takesTrees: true },
    isAvailable: () => settings.slots > 0,
    changed: () => undefined,
  }
  const { inUse, shipped, announced } = makeShipping(basics as unknown as NodeBasics, parts as unknown as ShippingParts)
  inUse.note(inventoryOf('gcc', ['']))
  return {
    runs: shipped !== undefined && announced().fetchesToolchains,
    serves: protocols.length > 0,
    offers: announced().shipsToolchains.length > 0,
  }
}

const offers = process.platform === 'linux'

test('by default, a node runs, serves and offers compilers', () => {
  assert.deepEqual(roles({}), { runs: true, serves: true, offers })
})

test('without a sandbox, slots or disk space, a node runs no peer’s compiler but still offers its own', () => {
  for (const each of [roles({}, 'none'), roles({ slots: 0 }), roles({ toolchainSize: 0 })])
    assert.deepEqual(each, { runs: false, serves: true, offers })
})

test('with --no-ship-toolchains, a node offers none', () => {
  assert.deepEqual(roles({ shipToolchains: false }), { runs: true, serves: true, offers: false })
})
