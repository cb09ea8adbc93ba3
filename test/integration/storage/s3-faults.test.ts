import assert from 'node:assert/strict'
import { after, before, beforeEach, describe, type TestContext, test } from 'node:test'
import { silentLog } from '../../../src/base/log.ts'
import { openS3Bucket } from '../../../src/cache/remote/s3-bucket.ts'
import { WatchedBucket } from '../../../src/cache/remote/watched-bucket.ts'
import { storageToolsMissing } from '../../setup/storage-tools.ts'
import { SimClock } from '../../sim/clock.ts'
import { keyOf, NEVER, objectOf, Runner } from '../../unit/cache/remote/runner.ts'
import { type FaultyStorage, startFaultyStorage } from './faulty-storage.ts'
import { BUCKET } from './minio.ts'

// The runners' clock stands still, so no lookup times out however slow this machine is.

describe('the cache over a real S3 server', { skip: storageToolsMissing() }, () => {
  let storage: FaultyStorage
  let prefixes = 0
  let prefix = ''
  let env: Record<string, string> = {}
  before(async () => {
    storage = await startFaultyStorage()
  })
  after(() => storage?.stop())
  beforeEach(() => {
    env = { ...storage.env }
    storage.fault = 'none'
    prefix = `test-${++prefixes}/`
  })

  function runner(t: TestContext, name: string, { bucket = BUCKET, isWritable = true } = {}): Runner {
    const open = () => openS3Bucket({ bucket, prefix, env, allowsAnonymous: !isWritable })
    const made = new Runner(new SimClock(), open, name, { isWritable })
    t.after(() => made.remote.stop())
    return made
  }

  async function buildAndFlush(each: Runner, object?: string): Promise<string> {
    const outcome = await each.build('a.c', object)
    await each.remote.flush()
    return outcome
  }

  test('a hit takes one request', async (t) => {
    const first = runner(t, 'first')
    assert.equal(await buildAndFlush(first), 'compiled')
    assert.deepEqual(first.problems, [])
    storage.requests.length = 0
    assert.equal(await runner(t, 'second').build('a.c'), 'object of a.c from storage')
    assert.equal(storage.requests.filter((request) => request.includes('/v1/results/')).length, 1)
  })

  test('of two jobs that update an object at once, neither loses the other’s part', async (t) => {
    const open = () => openS3Bucket({ bucket: BUCKET, prefix, env, allowsAnonymous: false })
    const bucket = new WatchedBucket({ clock: new SimClock(), log: silentLog, open })
    t.after(() => bucket.stop())
    const append = (part: number, meanwhile: (() => Promise<unknown>)[] = []) =>
      bucket.update('pack', 100, async (earlier) => {
        await meanwhile.shift()?.()
        return Uint8Array.of(...(earlier instanceof Uint8Array ? earlier : []), part)
      })
    for (const part of [2, 4]) assert.equal(await append(part, [() => append(part - 1)]), true)
    assert.deepEqual([...((await bucket.get('pack', 100)) ?? [])], [1, 2, 3, 4])
  })

  for (const [what, variables, problem] of [
    ['a wrong secret', { AWS_SECRET_ACCESS_KEY: 'wrong-secret' }, 'denied'],
    ['an unknown user', { AWS_ACCESS_KEY_ID: 'nobody' }, 'denied'],
    ['no credentials', { AWS_ACCESS_KEY_ID: '', AWS_SECRET_ACCESS_KEY: '' }, 'no-credentials'],
  ] as const) {
    test(`with ${what}, it compiles and names the problem`, async (t) => {
      Object.assign(env, variables)
      const first = runner(t, 'first')
      assert.equal(await buildAndFlush(first), 'compiled')
      assert.deepEqual(first.problems, [problem])
    })
  }

  test('with a missing bucket, it compiles and names the problem', async (t) => {
    const first = runner(t, 'first', { bucket: 'missing' })
    assert.equal(await buildAndFlush(first), 'compiled')
    assert.deepEqual(first.problems, ['no-bucket'])
  })

  for (const [fault, problem] of [
    ['throttled', 'throttled'],
    ['full', 'full'],
    ['cut', 'failed'],
  ] as const) {
    test(`an upload to storage that is ${fault} succeeds later`, async (t) => {
      storage.fault = fault
      const first = runner(t, 'first')
      assert.equal(await buildAndFlush(first), 'compiled')
      assert.deepEqual(first.problems, [problem])
      storage.fault = 'none'
      await first.remote.flush()
      assert.equal(await runner(t, 'second').build('a.c'), 'object of a.c from storage')
    })
  }

  test('a download that is cut off is a miss', async (t) => {
    await buildAndFlush(runner(t, 'first'))
    storage.fault = 'cut'
    const second = runner(t, 'second', { isWritable: false })
    assert.equal(await second.build('a.c'), 'compiled')
    assert.deepEqual(second.problems, ['failed'])
  })

  test('a corrupt object is a miss, and is replaced', async (t) => {
    await buildAndFlush(runner(t, 'first'))
    const object = { Bucket: BUCKET, Key: `${prefix}v1/results/${keyOf('a.c')}` }
    const good = (await (await storage.direct.getObject(object)).Body?.transformToByteArray()) ?? assert.fail()
    await storage.direct.putObject({ ...object, Body: good.map((byte, at) => (at === good.length - 1 ? ~byte : byte)) })
    const second = runner(t, 'second')
    assert.equal(await buildAndFlush(second), 'compiled')
    assert.deepEqual(second.problems, ['damaged'])
    assert.equal(await runner(t, 'third').build('a.c'), 'object of a.c from storage')
  })

  test('an object is not read beyond its limit', async () => {
    const bucket = await openS3Bucket({ bucket: BUCKET, prefix, env, allowsAnonymous: false })
    await bucket.put('large', new Uint8Array(1001), NEVER)
    assert.equal(await bucket.get('large', 1000, NEVER), 'too-large')
    bucket.close()
  })

  test('of two runners that write the same key at once, one whole result stays', async (t) => {
    const both = ['one', 'two'].map((name) => ({ name, ...runner(t, name) }))
    const store = ({ name, cache, sharing }: (typeof both)[number]) =>
      cache.store(keyOf('a.c'), objectOf(name), 1, undefined, sharing)
    await Promise.all(both.map(store))
    await Promise.all(both.map(({ remote }) => remote.flush()))
    assert.deepEqual(
      both.map(({ remote }) => remote.status().problems),
      [[], []],
    )
    assert.match(await runner(t, 'third').build('a.c'), /^(one|two) from storage$/)
  })

  test('a read-only runner without credentials reads a public prefix', async (t) => {
    await buildAndFlush(runner(t, 'first'))
    const Resource = `arn:aws:s3:::${BUCKET}/${prefix}*`
    const Statement = [{ Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource }]
    await storage.direct.putBucketPolicy({
      Bucket: BUCKET,
      Policy: JSON.stringify({ Version: '2012-10-17', Statement }),
    })
    Object.assign(env, { AWS_ACCESS_KEY_ID: '', AWS_SECRET_ACCESS_KEY: '' })
    assert.equal(await runner(t, 'fork', { isWritable: false }).build('a.c'), 'object of a.c from storage')
  })

  test('what a server repeats of a request is not reported', async (t) => {
    storage.fault = 'echoing'
    const first = runner(t, 'first')
    await first.remote.probe()
    assert.deepEqual(first.remote.status().problems, [
      { code: 'denied', detail: 'Error, HTTP 403', isUpload: false, agoMs: 0 },
    ])
  })
})
