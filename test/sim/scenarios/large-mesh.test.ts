import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ANNOUNCE_RESTING_AT_ONCE, LOAD_INTEREST_MS } from '../../../src/base/limits/idle-limits.ts'
import { ANNOUNCE_INTERVAL_MS, PEER_GONE_MS } from '../../../src/base/limits/limits.ts'
import { restMs } from '../../../src/scheduler/peers/announcement-recipients.ts'
import type { SimNode } from '../node.ts'
import { mesh, type World } from '../world.ts'

const SEED = 4711
const NODES = 24
const MINUTE_MS = 60_000
/** Who starts has news for all; after so long it is over. */
const CALM_MS = 10_000

async function largeMesh() {
  const inits = Array.from({ length: NODES }, (_, index) => ({ name: `n${String(index).padStart(2, '0')}`, slots: 2 }))
  const { world, nodes } = await mesh(SEED, ...inits)
  await world.clock.run(CALM_MS)
  const [client, worker] = nodes
  assert.ok(client !== undefined && worker !== undefined)
  return { world, nodes, client, worker }
}

/** Frames and their bytes that each node sends while `ms` pass. */
async function sentDuring(world: World, ms: number) {
  const before = world.network.trace.length
  await world.clock.run(ms)
  const frames = world.network.trace.slice(before).flatMap((line) => / (\S+)>\S+ frame (\d+)/.exec(line) ?? [])
  return { frames: frames.length / 3 / NODES, bytes: sum(frames.filter((_, index) => index % 3 === 2)) / NODES }
}

const sum = (values: readonly string[]) => values.reduce((total, value) => total + Number(value), 0)
const seesAll = (node: SimNode) => node.peers.schedulable().length === NODES - 1

test('an idle node tells a few at a time, and only what is new, however many there are', async () => {
  const { world, nodes } = await largeMesh()
  const { frames, bytes } = await sentDuring(world, MINUTE_MS)
  assert.ok(frames <= 1.05 * ANNOUNCE_RESTING_AT_ONCE * (MINUTE_MS / ANNOUNCE_INTERVAL_MS), `${frames} frames`)
  assert.ok(bytes <= 100 * frames, `${bytes / frames} bytes in each`)
  assert.ok(nodes.every(seesAll), world.story())
})

test('who begins to build hears at once how busy all are, and each second from then on', async () => {
  const { world, client, worker } = await largeMesh()
  await worker.slots.acquire(new AbortController().signal)
  assert.equal(client.peers.get(worker.id)?.announcement.running, 0, 'it need not know')
  void client.build({ name: 'job', durationMs: 5_000 })
  await world.clock.run(5)
  assert.equal(client.peers.get(worker.id)?.announcement.running, 1, world.story())
  await worker.slots.acquire(new AbortController().signal)
  await world.clock.run(ANNOUNCE_INTERVAL_MS)
  assert.equal(client.peers.get(worker.id)?.announcement.running, 2, world.story())
  await world.clock.run(5_000 + LOAD_INTEREST_MS + CALM_MS)
  const { frames } = await sentDuring(world, MINUTE_MS)
  assert.ok(frames <= 1.05 * ANNOUNCE_RESTING_AT_ONCE * (MINUTE_MS / ANNOUNCE_INTERVAL_MS), `${frames} afterwards`)
})

test('a worker that loses power with jobs on it is given up as soon as in a small mesh', async () => {
  const { world, nodes, client } = await largeMesh()
  const builds = Array.from({ length: NODES }, (_, index) => client.build({ name: `job${index}`, durationMs: 20_000 }))
  await world.clock.run(2_000)
  const busy = nodes.find((node) => node !== client && node.slots.used > 0)
  assert.ok(busy)
  world.kill(busy, 'vanish')
  await world.clock.run(PEER_GONE_MS + ANNOUNCE_INTERVAL_MS)
  assert.equal(client.peers.get(busy.id), undefined, world.story())
  await world.clock.run(MINUTE_MS)
  await Promise.all(builds)
})

test('one that loses power while all are idle is missed when its next word is', async () => {
  const { world, client: first } = await largeMesh()
  world.kill(first, 'vanish')
  await world.clock.run(restMs(NODES) + PEER_GONE_MS)
  assert.deepEqual(
    world.nodes.filter(({ peers }) => peers.get(first.id) !== undefined),
    [],
    world.story(),
  )
  assert.notEqual(world.coordinator, undefined, world.story())
})
