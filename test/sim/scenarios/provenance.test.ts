import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { CompileResult } from '../../../src/cache/compile-result.ts'
import type { ActionKey } from '../../../src/cache/digest.ts'
import { NOT_SHARED, WITH_REPLICAS } from '../../../src/cache/sharing.ts'
import { keyOf } from '../../unit/cache/actions.ts'
import type { MemoryStore } from '../../unit/cache/memory-store.ts'
import { type Built, CachingNode, objectOf } from '../caching-node.ts'
import { SETTLE_MS, World } from '../world.ts'

const KEYS = Array.from({ length: 12 }, (_, at) => keyOf(`source ${at}`))
const RIGHT = KEYS.map(objectOf)
const WRONG = KEYS.map(() => 'wrong')
const FAULTY = { id: 'faulty', name: 'faulty' }
const DAY_MS = 86_400_000
/** The clocks disagree by days, in both directions. */
const SKEWS_MS: Readonly<Record<string, number>> = { a: -3 * DAY_MS, b: 2 * DAY_MS, c: 0, d: DAY_MS }

function resultWith(object: string): CompileResult {
  return { outputs: new Map([['main.o', Buffer.from(object)]]), stdout: new Uint8Array(), stderr: new Uint8Array() }
}

async function start(world: World, name: string, disk?: MemoryStore): Promise<CachingNode> {
  const node = new CachingNode(await world.start({ name, cacheBytes: 1000, skewMs: SKEWS_MS[name] ?? 0 }), disk)
  await world.clock.run(SETTLE_MS)
  return node
}

/** Runs the world until `work` is done, and until what it has started in the background is too. */
async function finish<T>(world: World, work: Promise<T>): Promise<T> {
  let isDone = false
  void work.finally(() => {
    isDone = true
  })
  await world.clock.runUntil(() => isDone, 60_000)
  assert.ok(isDone, world.story())
  await world.clock.run(SETTLE_MS)
  return work
}

function build(world: World, node: CachingNode, keys: readonly ActionKey[] = KEYS): Promise<readonly Built[]> {
  return finish(world, Promise.all(keys.map((key) => node.build(key))))
}

async function objects(world: World, node: CachingNode): Promise<readonly string[]> {
  return (await build(world, node)).map(({ object }) => object)
}

function clear(world: World, { rules, localStore }: CachingNode): Promise<void> {
  const keys = [...localStore.known.keys()]
  localStore.known.clear()
  return finish(world, rules.clear(keys))
}

/** Four nodes that have all used the wrong results of a worker that is gone. */
async function poisonedMesh(seed: number) {
  const world = new World(seed)
  const [a, b] = [await start(world, 'a'), await start(world, 'b')]
  const [c, d] = [await start(world, 'c'), await start(world, 'd')]
  await clear(world, b) // The wrong results get their epoch from the clock that is furthest ahead.
  await finish(
    world,
    Promise.all(
      KEYS.map((key) => b.cache.store(key, { ...resultWith('wrong'), producer: FAULTY }, 1, undefined, WITH_REPLICAS)),
    ),
  )
  for (const node of [a, c, d]) assert.deepEqual(await objects(world, node), WRONG, world.story())
  return { world, a, b, c, d }
}

for (const seed of [1, 2, 3]) {
  test(`cleared results do not come back, even after a restart, and others are still shared (seed ${seed})`, async () => {
    const { world, a, c } = await poisonedMesh(seed)
    const other = [keyOf('other')]
    await build(world, c, other)
    a.localStore.known.delete(keyOf('other')) // As if it were no replica.
    await clear(world, a)
    await finish(world, a.stop())
    const again = await start(world, 'a', a.localStore)
    assert.deepEqual(await objects(world, again), RIGHT, world.story())
    assert.notEqual((await build(world, again, other))[0]?.from, undefined, world.story())
  })

  test(`nodes that have all cleared their caches share what is compiled afterwards (seed ${seed})`, async () => {
    const { world, a, b, c, d } = await poisonedMesh(seed)
    for (const node of [a, b, c, d]) await clear(world, node)
    for (const node of [a, b, c, d]) assert.deepEqual(await objects(world, node), RIGHT, world.story())
    assert.deepEqual(
      [a, b, c, d].map(({ compiled }) => compiled.length),
      [KEYS.length, 0, 0, 0],
      world.story(),
    )
  })

  test(`a replacement reaches every store, and a node that returns after its author left (seed ${seed})`, async () => {
    const { world, a, b, c, d } = await poisonedMesh(seed)
    await finish(world, d.stop())
    await finish(
      world,
      Promise.all(KEYS.map((key) => a.cache.replace(key, resultWith(objectOf(key)), 1, WITH_REPLICAS))),
    )
    for (const node of [b, c]) assert.deepEqual(await objects(world, node), RIGHT, world.story())
    assert.deepEqual([b.compiled, c.compiled], [[], []], world.story())
    await finish(world, a.stop())
    assert.deepEqual(await objects(world, await start(world, 'd', d.localStore)), RIGHT, world.story())
  })

  test(`a quarantine drops the producer's results everywhere, but others do not block it (seed ${seed})`, async () => {
    const { world, a, b, c, d } = await poisonedMesh(seed)
    await finish(world, d.stop())
    await finish(world, a.provenance.distrusted.quarantine(FAULTY, 'a wrong object'))
    await finish(world, a.stop())
    for (const node of [await start(world, 'd', d.localStore), b, c]) {
      assert.deepEqual(await objects(world, node), RIGHT, world.story())
      assert.equal(node.provenance.distrusted.has(FAULTY.id), false)
      assert.deepEqual(
        node.provenance.standingAccusations().map(({ by, id }) => [by, id]),
        [['a', FAULTY.id]],
      )
    }
  })
}

test('what a node has compiled itself overrules the mesh, and nobody is told', async () => {
  const { world, a, c } = await poisonedMesh(4)
  for (const key of KEYS) a.cache.overrule(key, resultWith(objectOf(key)), NOT_SHARED)
  assert.deepEqual([await objects(world, a), await objects(world, c)], [RIGHT, WRONG], world.story())
})

test('a block is local and survives a restart', async () => {
  const { world, a, c } = await poisonedMesh(5)
  await finish(world, a.provenance.distrusted.block(FAULTY))
  world.kill(a.node, 'crash')
  const again = await start(world, 'a', a.localStore)
  assert.deepEqual([await objects(world, again), await objects(world, c)], [RIGHT, WRONG], world.story())
})

test('after a quarantine is lifted, only the new results of the producer are used', async () => {
  const { world, a, b, c } = await poisonedMesh(6)
  await finish(world, a.provenance.distrusted.quarantine(FAULTY, 'a wrong object'))
  await finish(world, a.provenance.distrusted.lift(FAULTY))
  const key = keyOf('new')
  await finish(world, b.cache.store(key, { ...resultWith('repaired'), producer: FAULTY }, 1, undefined, WITH_REPLICAS))
  assert.equal((await build(world, c, [key]))[0]?.object, 'repaired', world.story())
  assert.deepEqual(await objects(world, c), RIGHT, world.story())
  assert.deepEqual(c.provenance.standingAccusations(), [])
})

test('the notices of a distrusted peer count for nothing', async () => {
  const { world, a, b } = await poisonedMesh(7)
  await finish(world, a.provenance.distrusted.block({ id: 'b', name: 'b' }))
  await finish(world, b.provenance.distrusted.quarantine({ id: 'c', name: 'c' }, 'revenge'))
  assert.deepEqual(a.provenance.standingAccusations(), [])
})
