import assert from 'node:assert/strict'
import { test } from 'node:test'
import { STORAGE_FAILURES_MAX, STORAGE_READABLE_MS } from '../../../../src/base/limits/storage-limits.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { type Bucket, StorageError } from '../../../../src/cache/remote/bucket.ts'
import { WatchedBucket } from '../../../../src/cache/remote/watched-bucket.ts'
import { SimClock } from '../../../sim/clock.ts'
import { PLAIN_BUCKET } from './runner.ts'

const HOUR_MS = 3_600_000
const BYTES = Uint8Array.of(1)
const refused = () => Promise.reject(new StorageError({ code: 'denied' }, 'AccessDenied, HTTP 403'))
const withoutListing: Bucket['get'] = async (name) => (name === 'stored' ? BYTES : refused())

function world(get: Bucket['get']) {
  const clock = new SimClock()
  const server: Bucket = { get, put: async () => undefined, ...PLAIN_BUCKET }
  const bucket = new WatchedBucket({ clock, log: silentLog, open: async () => server })
  const current = () => bucket.problems().flatMap(({ code, agoMs }) => (agoMs === 0 ? code : []))
  return { clock, server, bucket, current }
}

test('refused misses pause nothing, and are no problem once a download has worked', async () => {
  const { clock, server, bucket, current } = world(withoutListing)
  for (let miss = 0; miss < STORAGE_FAILURES_MAX; miss++) await bucket.get('new', 1)
  assert.deepEqual([bucket.isPaused('download'), current()], [false, ['denied']])
  assert.equal(await bucket.get('stored', 1), BYTES)
  await clock.run(HOUR_MS)
  assert.deepEqual([await bucket.get('new', 1), current()], [undefined, []])

  server.get = refused
  await clock.run(STORAGE_READABLE_MS)
  assert.deepEqual([await bucket.get('new', 1), current()], ['failed', ['denied']])
})

test('an upload shows whether the refusals before it were misses', async () => {
  for (const [get, problems] of [
    [withoutListing, []],
    [refused, ['denied']],
  ] as const) {
    const { bucket, current } = world(get)
    await bucket.get('new', 1)
    await bucket.put('stored', BYTES)
    assert.deepEqual(current(), problems)
  }
})

test('failed downloads concern only the builds that needed the storage, and end with an upload', async () => {
  const { clock, server, bucket, current } = world(() => Promise.reject(new StorageError({ code: 'failed' }, 'EPIPE')))
  for (let failure = 0; failure < STORAGE_FAILURES_MAX; failure++) await bucket.get('new', 1)
  await clock.run(1)
  assert.deepEqual(current(), [])
  assert.deepEqual([bucket.isPaused('download'), current()], [true, ['failed']])
  server.get = withoutListing
  await bucket.put('stored', BYTES)
  assert.deepEqual([bucket.isPaused('download'), bucket.problems()], [false, []])
})

test('an update waits for a download that works, but takes a refusal for a miss', async () => {
  const { server, bucket } = world(withoutListing)
  const replaced: unknown[] = []
  server.put = async (_name, _bytes, _signal, replaces) => void replaced.push(replaces)
  const update = () => bucket.update('pack', 1, async () => BYTES)
  server.getVersion = () => Promise.reject(new StorageError({ code: 'throttled' }, 'SlowDown'))
  for (let failure = 0; failure < STORAGE_FAILURES_MAX; failure++) assert.equal(await update(), false)
  assert.deepEqual([replaced, bucket.isPaused('upload')], [[], true])
  server.getVersion = refused
  assert.deepEqual([await update(), replaced], [true, [null]])
})

test('an update ends without a condition on a server that rejects every one', async () => {
  const { server, bucket } = world(withoutListing)
  server.put = async (_name, _bytes, _signal, replaces) => (replaces === undefined ? undefined : 'changed')
  assert.equal(await bucket.update('pack', 1, async () => BYTES), true)
})

test('storage that hung long ago does not count as hanging', async () => {
  const { clock, server, bucket, current } = world(refused)
  server.get = (_name, _maxBytes, signal) => clock.sleep(HOUR_MS, signal).then(() => undefined)
  for (const name of ['first', 'second']) {
    void bucket.get(name, 1)
    assert.deepEqual(current(), [])
    await clock.run(20_000)
    assert.deepEqual(current(), ['silent'])
    await clock.run(HOUR_MS)
    assert.deepEqual(current(), [])
  }
})

test('large uploads that share 1 Mbit/s neither hang nor time out, but a small one that takes as long does', async () => {
  const { clock, server, bucket } = world(withoutListing)
  await bucket.get('stored', 1)
  server.put = (_name, _bytes, signal) => clock.sleep(128_000, signal).then(() => undefined)
  const uploads = Array.from({ length: 8 }, (_, at) => bucket.put(`${at}`, new Uint8Array(2_000_000)))
  await clock.run(127_000)
  assert.equal(bucket.isSilent, false)
  await clock.run(2_000)
  assert.deepEqual(new Set(await Promise.all(uploads)), new Set([true]))
  void bucket.put('small', BYTES)
  await clock.run(11_000)
  assert.ok(bucket.isSilent)
})
