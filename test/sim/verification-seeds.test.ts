import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ActionKey } from '../../src/cache/digest.ts'
import { WITH_REPLICAS } from '../../src/cache/sharing.ts'
import type { PeerId } from '../../src/protocols/mesh.ts'
import { CheckedClient, objectOf, type Run } from '../unit/execution/verification/checked-client.ts'
import { CachingNode } from './caching-node.ts'
import { SETTLE_MS, World } from './world.ts'

const [FIRST = 1, LAST = FIRST] = (process.env['HG_SEEDS'] ?? '1-100').split('-').map(Number)
const HONEST = ['amy', 'bob'] as PeerId[]
/** It corrupts one result in ten. */
const FAULTY = 'eve' as PeerId
/** In every fourth run: it compiles correctly for builds, and wrongly when it checks another worker. */
const BAD_CHECKER = 'mal' as PeerId
const COMPILES_OF_A_BUILD = 50
/** A bound for a broken sampler; a working one needs a fraction of it. */
const BUILDS_MAX = 200
/** Results of each worker that go into the mesh's cache. */
const STORED_MAX = 4

interface Stored {
  readonly key: ActionKey
  readonly outputs: readonly string[]
  readonly producer: string | undefined
}

/** Builds until the faulty workers are quarantined. Resolves to the number of compiles that it took. */
async function play(seed: number) {
  const world = new World(seed, { traces: false })
  const random = world.random.fork('compiles')
  const faulty = seed % 4 === 0 ? [FAULTY, BAD_CHECKER] : [FAULTY]
  const workers = [...HONEST, ...faulty]
  const nodes: CachingNode[] = []
  for (const name of ['client', ...workers]) nodes.push(new CachingNode(await world.start({ name, cacheBytes: 1e9 })))
  await world.clock.run(SETTLE_MS)
  const [own] = nodes
  assert.ok(own)

  const costs = new Map<string, number>()
  const speeds = new Map(workers.map((id) => [id, 0.5 + random.float()]))
  const compiler = ({ at, source, text, isCheck }: Run) => {
    const isCorrupt = (at === FAULTY && random.float() < 0.1) || (at === BAD_CHECKER && isCheck)
    const noise = isCorrupt || /^(?:lto|varying)/.test(source) ? ` ${random.hex(8)}` : ''
    return { object: objectOf(text) + noise, cpuMs: (costs.get(source) ?? 0) / (speeds.get(at) ?? 1) }
  }
  const client = new CheckedClient(own, { workers, compiler, random: world.random.fork('client') })
  const isCaught = (id: PeerId) => own.provenance.distrusted.has(id)
  // Every key is new, and replicating every result would take most of the simulation's time.
  own.cache.lookUpAndClaim = async () => ({ kind: 'miss', end: () => undefined })
  const stored: Stored[] = []
  const store = own.cache.store.bind(own.cache)
  own.cache.store = async (key, result, ...rest) => {
    const producer = result.producer?.id
    if (producer !== undefined && stored.filter((each) => each.producer === producer).length >= STORED_MAX) return
    stored.push({ key, outputs: [...result.outputs.keys()], producer })
    await store(key, result, ...rest)
  }

  let untilCaught = { all: 0, own: 0 }
  for (let build = 0; build < BUILDS_MAX && !faulty.every(isCaught); build++) {
    // Options show that some compiles differ from run to run; of others, nothing does.
    const sources = Array.from({ length: COMPILES_OF_A_BUILD }, (_, at) => {
      const source = `${at % 10 === 0 ? 'lto' : at % 10 === 1 ? 'varying' : 'plain'}-${build}-${at}.c`
      costs.set(source, 20 * 150 ** random.float()) // From 20 ms to 3 s.
      return source
    })
    let left = sources.length
    for (const source of sources)
      void client.compile(source, { args: source.startsWith('lto') ? ['-flto'] : [] }).then(() => left--)
    const checks = () => client.runs.filter(({ isCheck }) => isCheck).length
    const checksBefore = checks()
    await world.clock.runUntil(() => left === 0, 60_000)
    assert.deepEqual(
      [left, client.checking, checks()],
      [0, 0, checksBefore],
      `seed ${seed}: no check runs beside a build`,
    )
    for (let edits = 0; edits < 5; edits++) client.edit(random.pick(sources), random.hex(4))
    if (!isCaught(FAULTY)) {
      const compiles = client.runs.filter(({ isCheck }) => !isCheck)
      untilCaught = { all: compiles.length, own: compiles.filter(({ at }) => at === FAULTY).length }
    }
    await world.clock.run(random.integer(6_000, 8_000)) // The next build may interrupt a check.
  }
  await world.clock.run(SETTLE_MS)

  assert.deepEqual(workers.filter(isCaught), faulty, `seed ${seed}: the faulty workers are quarantined, and no other`)
  for (const { id, provenance } of nodes.slice(1))
    assert.deepEqual(provenance.distrusted.list(), [], `seed ${seed}: ${id} quarantines nobody on hearsay`)
  const served = await producersServed(world, nodes, stored)
  assert.ok(stored.some(({ producer }) => producer === FAULTY))
  assert.deepEqual(served, HONEST, `seed ${seed}: no node serves the results of a faulty worker`)

  const { builds, checks } = client.cpuMs
  const { cpuMs, remoteCpuMs } = client.verification.totals
  assert.ok(checks <= 0.02 * builds, `seed ${seed}: checks took ${checks} ms of CPU, and builds ${builds} ms`)
  assert.ok(cpuMs >= checks - 1 && remoteCpuMs <= builds + 1, `seed ${seed}: the metrics do not understate the cost`)
  return { ...untilCaught, share: checks / builds }
}

/** The workers whose results any node still finds, in its own store or in another's. */
async function producersServed(world: World, nodes: readonly CachingNode[], stored: readonly Stored[]) {
  const { signal } = new AbortController()
  const lookups = nodes.flatMap(({ cache }) =>
    stored.map(({ key, outputs }) => cache.look(key, outputs, 'mesh', signal, WITH_REPLICAS)),
  )
  await world.clock.run(SETTLE_MS)
  const producers = new Set((await Promise.all(lookups)).map((hit) => hit?.result.producer?.id))
  return [...HONEST, FAULTY, BAD_CHECKER].filter((id) => producers.has(id))
}

// Inside a test, the runner tracks every promise, which doubles the CPU time.
const runs: Awaited<ReturnType<typeof play>>[] = []
let failure: unknown
try {
  for (let seed = FIRST; seed <= LAST; seed++) runs.push(await play(seed))
} catch (error) {
  failure = error
}

test('a worker that corrupts one result in ten is quarantined, and no honest one, for 2% of the CPU time', (t) => {
  assert.ifError(failure)
  const spread = (values: readonly number[]) => {
    const sorted = values.toSorted((a, b) => a - b)
    return `median ${sorted[sorted.length >> 1]}, worst ${sorted.at(-1)}`
  }
  t.diagnostic(`compiles of the mesh until quarantine: ${spread(runs.map(({ all }) => all))}`)
  t.diagnostic(`compiles of that worker: ${spread(runs.map(({ own }) => own))}`)
  t.diagnostic(`percent of CPU time: ${spread(runs.map(({ share }) => Math.round(share * 1e4) / 100))}`)
})
