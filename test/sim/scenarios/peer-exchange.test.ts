import assert from 'node:assert/strict'
import { test } from 'node:test'
import { EXCHANGE_REST_MAX_MS } from '../../../src/base/limits/discovery-limits.ts'
import { REDIAL_FOR_MS } from '../../../src/base/limits/limits.ts'
import { churn, faultsOf } from '../churn.ts'
import { RoutedMesh, type RoutedNode } from '../routed-mesh.ts'

const SEED = 4711

/** Whom a new node names, given the earlier ones. */
const SHAPES: Readonly<Record<string, (earlier: readonly RoutedNode[], mesh: RoutedMesh) => readonly RoutedNode[]>> = {
  'the first': (earlier) => earlier.slice(0, 1),
  'the one before': (earlier) => earlier.slice(-1),
  'any other': (earlier, { random }) => (earlier.length === 0 ? [] : [random.pick(earlier)]),
}

async function assertFullWithin(mesh: RoutedMesh, seconds: number): Promise<void> {
  for (let second = 0; second < seconds && !mesh.isFull; second++) await mesh.clock.run(1_000)
  assert.ok(mesh.isFull, `seed ${SEED}: the nodes have ${mesh.nodes.map(({ sim }) => sim.sees().length)} peers`)
}

async function star(nodes: number) {
  const mesh = new RoutedMesh(SEED)
  const first = await mesh.start([])
  while (mesh.nodes.length < nodes) await mesh.start([first])
  await assertFullWithin(mesh, 5)
  return { mesh, first }
}

for (const [whom, named] of Object.entries(SHAPES)) {
  test(`20 nodes that start at once and each name ${whom} all see all within seconds`, async () => {
    const mesh = new RoutedMesh(SEED)
    while (mesh.nodes.length < 20) await mesh.start(named(mesh.nodes, mesh))
    await assertFullWithin(mesh, 7)
  })
}

test('the mesh outlives the member that all have named, and any other member lets a newcomer in', async () => {
  const { mesh, first } = await star(6)
  mesh.kill(first, 'vanish')
  await assertFullWithin(mesh, 15)
  await mesh.start(mesh.nodes.slice(-1))
  await assertFullWithin(mesh, 2)
})

test('a node that names members of two meshes joins them', async () => {
  const { mesh, first } = await star(5)
  const second = await mesh.start([])
  for (let more = 0; more < 4; more++) await mesh.start([second])
  await mesh.clock.run(2 * EXCHANGE_REST_MAX_MS)
  await mesh.start([first, second])
  await assertFullWithin(mesh, 5)
})

test('a split that outlasts the redials heals through the named member', async () => {
  const { mesh } = await star(4)
  const heal = mesh.network.partition(mesh.ids.slice(0, 2), mesh.ids.slice(2))
  await mesh.clock.run(REDIAL_FOR_MS + 60_000)
  heal()
  await assertFullWithin(mesh, 10)
})

test('a departed node is forgotten by all, and no member keeps passing it on', async () => {
  const { mesh, first } = await star(4)
  const runner = await mesh.start([first])
  await assertFullWithin(mesh, 5)
  mesh.kill(runner, 'crash')
  await assertFullWithin(mesh, 3)
  await mesh.clock.run(REDIAL_FOR_MS + 10_000)
  const state = () => mesh.nodes.map(({ dialer, dials }) => [dialer.addressesOf(runner.sim.id), dials])
  const expected = mesh.nodes.map(({ dials }) => [[], dials])
  await mesh.clock.run(2 * EXCHANGE_REST_MAX_MS)
  assert.deepEqual(state(), expected)
})

test('a mesh with five times more nodes than each wants stays whole and bounded while nodes are replaced', async () => {
  const init = { seed: SEED, nodes: 40, minutes: 2, limits: { wanted: 8, keptMax: 15 } }
  for await (const minute of churn(init)) assert.deepEqual(faultsOf(minute, init), [], JSON.stringify(minute))
})
