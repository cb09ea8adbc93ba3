import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  WAIT_BUDGET_INITIAL_MS,
  WAIT_BUDGET_MAX_MS,
  WAIT_BUDGET_REFILL_SHARE,
} from '../../../../src/base/limits/cache-limits.ts'
import { PREFETCH_LIST_KEYS, STORAGE_PAUSE_MS } from '../../../../src/base/limits/storage-limits.ts'
import { type Bucket, parseBucketUrl, StorageError } from '../../../../src/cache/remote/bucket.ts'
import { NOT_SHARED } from '../../../../src/cache/sharing.ts'
import { SimClock } from '../../../sim/clock.ts'
import { COST_MS, keyOf, NEVER, objectOf, PLAIN_BUCKET, Runner, type RunnerInit } from './runner.ts'

const ROUND_TRIP_MS = 50
const HOUR_MS = 3_600_000
const SOURCES = Array.from({ length: 300 }, (_, index) => `${index}.c`)
const MESH_KEY = new Uint8Array(32).fill(1)

/** A bucket in memory under simulated time. */
function world() {
  const clock = new SimClock()
  const storage = {
    objects: new Map<string, Uint8Array>(),
    requests: [] as string[],
    loadMs: 0,
    setUpMs: 0,
    delayMs: ROUND_TRIP_MS,
    refuses: (_request: string): boolean => false,
  }
  let setUp: Promise<void> | undefined
  const travel = async (request: string, signal: AbortSignal) => {
    await setUp
    storage.requests.push(request)
    await clock.sleep(storage.delayMs, signal)
    if (storage.refuses(request)) throw new StorageError({ code: 'throttled' }, 'SlowDown')
  }
  const bucket: Bucket = {
    get: (name, _maxBytes, signal) => travel(`GET ${name}`, signal).then(() => storage.objects.get(name)),
    put: (name, bytes, signal) => travel(`PUT ${name}`, signal).then(() => void storage.objects.set(name, bytes)),
    ...PLAIN_BUCKET,
    resolve: (signal) => {
      setUp = clock.sleep(storage.setUpMs, signal)
      return setUp.then(() => PLAIN_BUCKET.resolve(signal))
    },
  }
  async function run<T>(work: Promise<T>): Promise<T> {
    let isDone = false
    const watched = work.finally(() => (isDone = true))
    assert.ok(await clock.runUntil(() => isDone, HOUR_MS))
    return watched
  }
  /** Builds one source after the other. */
  async function build(runner: Runner, sources: readonly string[]) {
    const outcome = { hits: 0, waitedMs: 0, totalMs: -clock.now() }
    for (const source of sources) {
      const begun = clock.now()
      const isCompiled = (await run(runner.build(source))) === 'compiled'
      outcome.waitedMs += clock.now() - begun
      if (!isCompiled) outcome.hits += 1
      await clock.run(isCompiled ? COST_MS : 5)
    }
    return { ...outcome, totalMs: outcome.totalMs + clock.now() }
  }
  const open = async () => (storage.loadMs === 0 ? bucket : clock.sleep(storage.loadMs).then(() => bucket))
  const runner = (name: string, init?: RunnerInit) => new Runner(clock, open, name, init)
  async function fill(sources: readonly string[], init?: RunnerInit) {
    const first = runner('first', init)
    await build(first, sources)
    await run(first.remote.flush())
    storage.requests.length = 0
    return first
  }
  return { clock, storage, run, build, runner, fill }
}

test('a new runner finds all results, waits for few round trips, and writes nothing', async () => {
  const { storage, build, run, runner, fill } = world()
  await fill(SOURCES)
  const second = runner('second')
  const { hits, waitedMs } = await build(second, SOURCES)
  await run(second.remote.flush())
  assert.equal(hits, SOURCES.length)
  assert.ok(waitedMs < 0.1 * SOURCES.length * ROUND_TRIP_MS, `waited ${waitedMs} ms`)
  assert.equal(new Set(storage.requests).size, storage.requests.length)
  assert.ok(storage.requests.every((request) => request.startsWith('GET')))
})

test('a prefetched result counts as a hit in the storage once', async () => {
  const { clock, storage, build, run, runner, fill } = world()
  await fill(SOURCES)
  const second = runner('second')
  await build(second, SOURCES.slice(0, 40))
  await clock.run(1_000)
  assert.ok(storage.requests.includes(`GET v1/results/${keyOf('40.c')}`))
  assert.ok(second.remote.status().downloaded <= 40 + PREFETCH_LIST_KEYS)
  assert.equal(await run(second.build('40.c')), 'object of 40.c from storage')
  assert.equal(await run(second.build('40.c')), 'object of 40.c from here')
})

for (const [state, delayMs, problem] of [
  ['empty', ROUND_TRIP_MS, undefined],
  ['slow', 900, undefined],
  ['hanging', HOUR_MS, 'silent'],
] as const) {
  test(`${state} storage costs a second and a hundredth of the build`, async () => {
    const { storage, build, runner } = world()
    storage.delayMs = delayMs
    const first = runner('first')
    const { waitedMs, totalMs } = await build(first, SOURCES)
    assert.ok(waitedMs <= WAIT_BUDGET_INITIAL_MS + WAIT_BUDGET_REFILL_SHARE * totalMs, `waited ${waitedMs} ms`)
    assert.equal(first.problems[0], problem)
  })
}

test('storage that begins to hang costs no more than its hits have earned', async () => {
  const { storage, build, runner, fill } = world()
  await fill(SOURCES)
  const second = runner('second')
  await build(second, SOURCES.slice(0, 100))
  storage.delayMs = HOUR_MS
  const { waitedMs, totalMs } = await build(second, SOURCES.slice(100))
  assert.ok(waitedMs <= WAIT_BUDGET_MAX_MS + WAIT_BUDGET_REFILL_SHARE * totalMs, `waited ${waitedMs} ms`)
})

test('after many misses, one late hit makes lookups wait again', async () => {
  const { build, runner, fill } = world()
  await fill(SOURCES.slice(100))
  assert.ok((await build(runner('second'), SOURCES)).hits >= 199)
})

for (const [how, isChanged] of [
  ['scattered', (at: number) => at % 10 === 0],
  ['in one run', (at: number) => at < 30],
  ['in several runs', (at: number) => at % 100 < 10],
] as const) {
  test(`a change to a tenth of the sources, ${how}, leaves all other hits`, async () => {
    const { build, runner, fill } = world()
    await fill(SOURCES.filter((_, at) => !isChanged(at)))
    assert.equal((await build(runner('second', { expectedMs: COST_MS }), SOURCES)).hits, 270)
  })
}

test('the cost of a compile justifies no wait for storage that is slow or hangs', async () => {
  for (const delayMs of [900, HOUR_MS]) {
    const { storage, build, runner } = world()
    storage.delayMs = delayMs
    const { waitedMs, totalMs } = await build(runner('first', { expectedMs: COST_MS }), SOURCES)
    assert.ok(waitedMs <= WAIT_BUDGET_INITIAL_MS + WAIT_BUDGET_REFILL_SHARE * totalMs, `waited ${waitedMs} ms`)
  }
})

test('getting credentials is not blamed on the storage', async () => {
  for (const [setUpMs, hasAccessKey, hits, problems] of [
    [2_500, false, 1, []],
    [9_000, false, 0, ['slow-credentials']],
    [9_000, true, 1, []],
  ] as const) {
    const { storage, build, runner, fill } = world()
    await fill(['a.c'])
    storage.setUpMs = setUpMs
    const second = runner('second', { hasAccessKey })
    void second.remote.resolve()
    assert.deepEqual([(await build(second, ['a.c'])).hits, second.problems], [hits, problems])
  }
})

test('loading the client library is not blamed on the credentials', async () => {
  for (const [setUpMs, hits, problems] of [
    [2_500, 1, []],
    [9_000, 0, ['slow-credentials']],
  ] as const) {
    const { storage, build, runner, fill } = world()
    await fill(['a.c'])
    Object.assign(storage, { loadMs: 8_000, setUpMs })
    const second = runner('second')
    void second.remote.resolve()
    assert.deepEqual([(await build(second, ['a.c'])).hits, second.problems], [hits, problems])
  }
})

test('uploads that fail during an outage are made when it ends', async () => {
  const { clock, storage, build, run, runner } = world()
  storage.refuses = () => true
  const first = runner('first')
  await build(first, SOURCES.slice(0, 5))
  await run(first.remote.flush())
  await clock.run(HOUR_MS)
  assert.deepEqual(first.problems, ['throttled'])
  storage.refuses = () => false
  await clock.run(2 * STORAGE_PAUSE_MS)
  assert.equal(first.remote.status().pending, 0)
  assert.equal((await build(runner('second'), SOURCES.slice(0, 5))).hits, 5)
})

test('an upload that is always refused does not hold up the others, and is given up', async () => {
  const { clock, storage, build, runner } = world()
  storage.refuses = (request) => request === `PUT v1/results/${keyOf('0.c')}`
  const first = runner('first')
  await build(first, SOURCES)
  await clock.run(2 * STORAGE_PAUSE_MS)
  const { pending, dropped } = first.remote.status()
  assert.deepEqual({ pending, dropped }, { pending: 0, dropped: 1 })
})

test('a runner with a mesh key uses only what was stored with it; one without uses everything', async () => {
  const { run, runner, fill } = world()
  await fill(['open.c'])
  await fill(['keyed.c'], { meshKey: MESH_KEY })
  await fill(['foreign.c'], { meshKey: new Uint8Array(32).fill(2) })
  const found = async (each: Runner) => {
    const outcomes = await run(Promise.all(['open.c', 'keyed.c', 'foreign.c'].map((source) => each.build(source))))
    return outcomes.map((outcome) => outcome !== 'compiled')
  }
  assert.deepEqual(await found(runner('keyless')), [true, true, true])
  const member = runner('member', { meshKey: MESH_KEY })
  assert.deepEqual(await found(member), [false, true, false])
  assert.deepEqual(member.problems, ['other-key'])
})

test('no change to a stored object, nor another result under its name, gives a wrong hit', async () => {
  const { storage, run, runner, fill } = world()
  await fill(['a.c', 'b.c'], { meshKey: MESH_KEY })
  const name = `v1/results/${keyOf('a.c')}`
  const good = storage.objects.get(name) ?? assert.fail()
  const other = storage.objects.get(`v1/results/${keyOf('b.c')}`) ?? assert.fail()
  const renamed = Buffer.concat([good.subarray(0, 32), other.subarray(32)])
  const changed = [...good.keys()].flatMap((at) => [
    good.subarray(0, at),
    good.map((byte, i) => byte ^ Number(i === at)),
  ])
  const reader = () => runner('reader', { meshKey: MESH_KEY, isWritable: false })
  for (const bytes of [other, renamed, ...changed]) {
    storage.objects.set(name, bytes)
    assert.match(await run(reader().build('a.c')), /^(compiled|object of a\.c from storage)$/)
  }
})

test('a read-only runner writes nothing, not even with --recache', async () => {
  const { storage, build, run, runner } = world()
  const reader = runner('reader', { isWritable: false })
  await build(reader, SOURCES.slice(0, 20))
  await run(reader.cache.replace(keyOf('0.c'), objectOf('fresh'), COST_MS, reader.sharing))
  await run(reader.remote.flush())
  assert.equal(storage.objects.size, 0)
})

test('the storage learns nothing of a private job', async () => {
  const { storage, run, runner } = world()
  const { cache, remote, sharing } = runner('first')
  const result = { ...objectOf('secret'), isPrivate: true }
  await run(cache.look(keyOf('a.c'), ['main.o'], 'here', NEVER, sharing))
  cache.overrule(keyOf('a.c'), result, NOT_SHARED)
  await run(cache.store(keyOf('a.c'), result, COST_MS, undefined, sharing))
  await run(cache.storeLater(keyOf('b.c'), result, COST_MS, sharing))
  await run(cache.flush())
  await run(remote.flush())
  assert.deepEqual(storage.requests, [])
})

test('--recache replaces a stored result, and withdraws those for which it has no replacement', async () => {
  const { run, runner, fill } = world()
  await fill(['a.c', 'b.c'])
  const second = runner('second')
  await run(second.cache.replace(keyOf('a.c'), objectOf('fresh'), COST_MS, second.sharing))
  second.cache.overrule(keyOf('b.c'), undefined, second.sharing)
  await run(second.remote.flush())
  const third = runner('third')
  assert.equal(await run(third.build('a.c')), 'fresh from storage')
  assert.equal(await run(third.build('b.c')), 'compiled')
  assert.deepEqual(third.problems, [])
})

test("a blocked producer's stored result is refused and replaced", async () => {
  const { run, runner, fill } = world()
  await fill(['a.c'])
  const second = runner('second')
  second.rules.setProducers(new Map([['first', Number.POSITIVE_INFINITY]]))
  assert.equal(await run(second.build('a.c', 'right')), 'compiled')
  await run(second.remote.flush())
  assert.equal(await run(runner('third').build('a.c')), 'right from storage')
})

test('a node that quarantines a worker withdraws what it has uploaded from it, but clearing its cache does not', async () => {
  const { run, runner, fill } = world()
  const first = await fill(['own.c'])
  await run(
    first.cache.store(
      keyOf('a.c'),
      { ...objectOf('wrong'), producer: { id: 'pi', name: 'pi' } },
      COST_MS,
      undefined,
      first.sharing,
    ),
  )
  await run(first.remote.flush())
  first.rules.setProducers(new Map([['pi', Number.POSITIVE_INFINITY]]))
  await run(first.rules.clear([keyOf('own.c')]))
  await run(first.remote.flush())
  const second = runner('second')
  assert.equal(await run(second.build('a.c')), 'compiled')
  assert.equal(await run(second.build('own.c')), 'object of own.c from storage')
})

test('bucket URLs have a bucket and a plain prefix', () => {
  assert.deepEqual(parseBucketUrl('s3://ci'), { bucket: 'ci', prefix: '' })
  assert.deepEqual(parseBucketUrl('s3://ci.example/a/b/'), { bucket: 'ci.example', prefix: 'a/b/' })
  for (const url of [
    'ci',
    's3://',
    'https://ci/a',
    's3://user:secret@ci/a',
    's3://ci/a/../b',
    's3://ci//a',
    's3://ci/a?b',
  ])
    assert.equal(parseBucketUrl(url), undefined, url)
})
