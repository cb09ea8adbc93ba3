import assert from 'node:assert/strict'
import { test } from 'node:test'
import { INVITATION_VALID_MS } from '../../src/node/invite/invitations.ts'
import { SimClock } from './clock.ts'
import { SimRandom } from './random.ts'
import { type LossyLan, TrustingNode } from './trusting-node.ts'

const MINUTE_MS = 60_000

function lossyLan(seed: number, loss: number): LossyLan {
  return { clock: new SimClock(), random: new SimRandom(seed), nodes: [], loss, isLinked: () => true }
}

/** Starts this many nodes within one second. */
function startTogether(lan: LossyLan, count: number): readonly TrustingNode[] {
  const nodes = Array.from({ length: count }, () => new TrustingNode(lan))
  for (const node of nodes) lan.clock.schedule(lan.random.integer(0, 999), () => void node.start())
  return nodes
}

const keysOf = (nodes: readonly TrustingNode[]) => [...new Set(nodes.map(({ meshKey }) => meshKey))]

for (const [count, seeds] of [
  [200, 1],
  [4, 30],
] as const) {
  test(`${count} nodes end with one key, although a fifth of all messages is lost and a partition lasts eight minutes`, async () => {
    for (let seed = 1; seed <= seeds; seed++) {
      const lan = lossyLan(seed, 0.2)
      lan.isLinked = (one, other) => lan.clock.now() > 8 * MINUTE_MS || one.number % 2 === other.number % 2
      const nodes = startTogether(lan, count)
      await lan.clock.run(8 * MINUTE_MS)
      assert.equal(keysOf(nodes).length, 2, `seed ${seed}: each side has one key`)
      await lan.clock.run(2 * MINUTE_MS + 1_000)
      assert.equal(keysOf(nodes).length, 1, `seed ${seed}`)
      assert.ok(
        nodes.every(({ network }) => network.offer === undefined),
        `seed ${seed}: the mesh is closed`,
      )
      assert.ok(
        nodes.every(({ restarts }) => restarts < 20),
        `seed ${seed}`,
      )
    }
  })
}

test('a machine that comes within the ten minutes takes the key of the others, and does not prolong them', async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const lan = lossyLan(seed, 0)
    const first = startTogether(lan, 3)
    await lan.clock.run(9 * MINUTE_MS)
    const keys = keysOf(first)
    const second = startTogether(lan, 1)
    await lan.clock.run(MINUTE_MS + 2_000)
    const late = startTogether(lan, 1)
    await lan.clock.run(INVITATION_VALID_MS)
    assert.deepEqual(keysOf([...first, ...second]), keys, `seed ${seed}`)
    assert.notDeepEqual(keysOf(late), keys, `seed ${seed}`)
  }
})

test('two meshes that are opened at once keep their keys, and each new machine joins one of them', async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const lan = lossyLan(seed, 0.2)
    const opened = [new TrustingNode(lan), new TrustingNode(lan)]
    const keys = keysOf(opened)
    for (const node of opened) await node.start('established')
    const added = startTogether(lan, 5)
    await lan.clock.run(2 * MINUTE_MS)
    assert.deepEqual(keysOf([...opened, ...added]), keys, `seed ${seed}`)
  }
})
