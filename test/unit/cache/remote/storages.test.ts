import assert from 'node:assert/strict'
import { test } from 'node:test'
import { encode } from 'cborg'
import { sha256 } from '../../../../src/base/data/digest.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { type Bucket, StorageError } from '../../../../src/cache/remote/bucket.ts'
import { Storages } from '../../../../src/cache/remote/storages.ts'
import { SimClock } from '../../../sim/clock.ts'
import { MemoryStore } from '../memory-store.ts'
import { keyOf, PLAIN_BUCKET, Runner } from './runner.ts'

const SOURCE = 'a.c'
const KEY = keyOf(SOURCE)

/** A machine with one result in its cache. A job's files are just the names of its server and its user. */
async function machine() {
  const clock = new SimClock()
  const store = new MemoryStore()
  const file = store.stateFile('unsent')
  const world = { down: '', isMarked: false, lookups: 0, uploads: [] as string[] }
  const isMarked = () => world.isMarked
  const bucketOf = ({ server = '', user = '' }: Readonly<Record<string, string>>): Bucket => ({
    ...PLAIN_BUCKET,
    resolve: async () => ({ server, hasCredentials: user !== '' }),
    async get(name) {
      if (name.endsWith(KEY)) world.lookups += 1
      return world.uploads.some((each) => each.startsWith(server)) ? 'too-large' : undefined
    },
    async put(name) {
      if (server === world.down) throw new StorageError({ code: 'failed' }, 'timeout')
      if (user === '') throw new StorageError({ code: 'no-credentials' }, 'CredentialsProviderError')
      if (/^[A-Z]/.test(user)) throw new StorageError({ code: 'denied' }, user)
      if (name.includes('results')) world.uploads.push(`${server} ${user}`)
      return undefined
    },
  })
  const start = () =>
    new Storages(
      {
        clock,
        log: silentLog,
        file,
        isMarked,
        connect: ({ files }, onSettled) =>
          new Runner(clock, async () => bucketOf(files), 'self', { store, isMarked, onSettled }).remote,
      },
      { meshKeyDigest: undefined },
    )
  await new Runner(clock, async () => bucketOf({}), 'self', { store, isWritable: false }).build(SOURCE)
  world.lookups = 0
  let storages = start()
  async function job(server: string, user: string, work?: 'compiles' | 'hits', env = {}) {
    const storage = storages.of({ url: 's3://cache', mode: 'read-write', env, files: { server, user } })
    storage.prepare()
    if (work === 'compiles') storage.upload(KEY)
    if (work === 'hits') storage.noteLocalHit(KEY, 0)
    await storages.flush(storage.connect())
  }
  async function restart(): Promise<void> {
    await storages.stop()
    storages = start()
  }
  return { clock, file, world, job, restart, postponed: () => storages.postponed() }
}

for (const restarts of [false, true]) {
  for (const [what, user, down, expected] of [
    ['an outage', 'ann', 'one', ['one bob']],
    ['expired credentials', 'ExpiredToken', '', ['one bob']],
    ['a missing permission', 'AccessDenied', '', []],
    ['wrong credentials', 'InvalidAccessKeyId', '', []],
    ['no credentials', '', '', []],
    ['no credentials during an outage', '', 'one', []],
  ] as const) {
    test(`what later jobs upload after ${what}${restarts ? ' and restarts' : ''}`, async () => {
      const { clock, world, job, restart, postponed } = await machine()
      world.down = down
      await job('one', user, 'compiles')
      world.down = ''
      for (const [server, later] of [
        ['two', 'eve'],
        ['one', 'AccessDenied'],
        ['one', 'bob'],
      ] as const) {
        if (restarts) await restart()
        await job(server, later)
      }
      await clock.run(60_000)
      assert.deepEqual(world.uploads, expected)
      await restart()
      assert.deepEqual(postponed(), [])
    })
  }
}

for (const isMarked of [false, true]) {
  test(`a waiting upload ${isMarked ? 'stays if its project is marked' : 'leaves'} when the outage ends`, async () => {
    const { clock, world, job } = await machine()
    world.down = 'one'
    await job('one', 'ann', 'compiles')
    Object.assign(world, { down: '', isMarked })
    await clock.run(60_000)
    assert.deepEqual(world.uploads, isMarked ? [] : ['one ann'])
  })
}

test('a local hit goes to each bucket that lacks it, which is asked once', async () => {
  const { world, job, restart } = await machine()
  await job('one', 'ann', 'hits')
  await job('one', 'bob', 'hits')
  assert.equal(world.lookups, 1)
  await restart()
  for (const server of ['one', 'two']) await job(server, 'bob', 'hits')
  assert.deepEqual(world.uploads, ['one ann', 'two bob'])
})

test('a list of 0.5.0 is kept, and is retried only if a variable named its server', async () => {
  const { file, world, job, restart, postponed } = await machine()
  const listOf = (endpoint: string) => ({
    place: sha256(`["s3://cache",null,[${endpoint},null,null,null]]`),
    keys: [KEY],
  })
  await file.write(encode([listOf('"one"'), listOf('null')]))
  await restart()
  await job('two', 'eve')
  await restart()
  await job('one', 'ann', undefined, { AWS_ENDPOINT_URL: 'one' })
  assert.deepEqual(world.uploads, ['one ann'])
  assert.deepEqual(postponed(), [{ url: '', count: 1 }])
})
