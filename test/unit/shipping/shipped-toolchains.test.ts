import assert from 'node:assert/strict'
import { chmodSync, statSync, writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { compress } from '../../../src/protocols/compression.ts'
import { TOOLCHAIN_CHUNK_BYTES } from '../../../src/protocols/toolchain-transfer.ts'
import type { ShippedToolchains } from '../../../src/shipping/shipped-toolchains.ts'
import { ShippingRig } from './shipping-rig.ts'

/** Four chunks, no two alike. */
const LARGE = Buffer.alloc(3.5 * TOOLCHAIN_CHUNK_BYTES, 'the compiler proper')
const FILES = ['driver', LARGE, '']
const WRONG_CHUNK = await compress(Buffer.alloc(TOOLCHAIN_CHUNK_BYTES))

const versions = (worker: ShippedToolchains) => worker.offered().map(({ version }) => version.split(' ')[0])
const largeRequests = ({ requests }: ShippingRig) => requests.filter(({ digest }) => digest === sha256(LARGE))

test('an optional program is fetched only once a client needs it', async (t) => {
  const rig = new ShippingRig(t)
  const whole = rig.client('mac', ['driver', 'cc1', 'cc1plus'])
  const [driver, cc1, cc1plus] = whole.files
  assert(driver && cc1 && cc1plus)
  Object.assign(cc1plus, { optional: 'cc1plus' })
  const worker = await rig.worker('pi')
  await rig.arrival(worker, { ...whole, files: [driver, cc1] })
  assert.deepEqual(
    rig.requests.map(({ digest }) => digest),
    [driver.digest, cc1.digest],
  )

  const [earlier] = worker.all()
  rig.programs = ['cc1plus']
  await rig.until('cc1plus arrives', () => worker.file({ id: whole.id, digest: cc1plus.digest }) !== undefined)
  await rig.arrival(worker, whole)
  assert.equal(rig.requests.length, 3)
  assert.equal(earlier?.stopping.aborted, false, 'its running compiles go on')
  await worker.remove(worker.all())
  assert.equal(earlier?.stopping.aborted, true)
})

test('a worker fetches and probes a client’s compiler, and keeps it across a restart', async (t) => {
  const rig = new ShippingRig(t)
  const inventory = rig.client('desk', FILES)
  const worker = await rig.worker('pi')
  await rig.arrival(worker, inventory)
  assert.deepEqual(rig.ran, [inventory.driver])
  await worker.stop()

  rig.requests.length = 0
  const restarted = await rig.worker('pi')
  assert.notEqual(await restarted.withId(inventory.id)[0]?.start(), undefined)
  assert.deepEqual(rig.requests, [])
})

test('a compiler that is installed, or is for another platform, is not fetched', async (t) => {
  const rig = new ShippingRig(t)
  rig.client('pc', ['x64 driver'], { arch: 'x64' })
  const inventory = rig.client('desk', FILES)
  const [equipped, bare] = [await rig.worker('nas', { isInstalled: true }), await rig.worker('pi')]
  await rig.arrival(bare, inventory)
  assert.deepEqual([equipped.all().length, bare.all().length], [0, 1])
})

test('a transfer that is cut halfway resumes where it stopped, also after a restart', async (t) => {
  const rig = new ShippingRig(t)
  const inventory = rig.client('desk', FILES)
  rig.fault = async (chunk, { index }) => {
    if (largeRequests(rig).length > 1 || index === 2) throw new Error('the cable is cut')
    return chunk
  }
  const worker = await rig.worker('pi')
  await rig.until('the transfer fails', () => worker.all()[0]?.failure !== undefined)
  assert.deepEqual([worker.offered(), rig.ran], [[], []])
  await worker.stop()
  const partial = rig.storedFiles('pi').find((path) => path.endsWith('.part')) ?? ''
  const received = statSync(partial).size

  rig.fault = async (chunk) => chunk
  await rig.arrival(await rig.worker('pi'), inventory)
  assert(received >= TOOLCHAIN_CHUNK_BYTES)
  assert.equal(largeRequests(rig).at(-1)?.offset, received)
})

for (const [kind, wrong] of [
  ['has other contents', WRONG_CHUNK],
  ['cannot be decompressed', Buffer.from('noise')],
] as const) {
  test(`a file with a chunk that ${kind} is never run, and is fetched again`, async (t) => {
    const rig = new ShippingRig(t)
    const inventory = rig.client('desk', FILES)
    rig.fault = async (chunk) => (largeRequests(rig).length > 0 ? wrong : chunk)
    const worker = await rig.worker('pi')
    await rig.until('the transfer fails', () => /could not be fetched/.test(worker.all()[0]?.failure ?? ''))
    assert.deepEqual([worker.offered(), rig.ran], [[], []])
    rig.fault = async (chunk) => chunk
    await rig.arrival(worker, inventory)
  })
}

for (const when of ['while the node is stopped', 'while it is in use']) {
  test(`a stored file that is damaged ${when} is never run, and only that file is fetched again`, async (t) => {
    const rig = new ShippingRig(t)
    const inventory = rig.client('desk', FILES)
    let worker = await rig.worker('pi')
    await rig.arrival(worker, inventory)
    const path = worker.file({ id: inventory.id, digest: sha256(LARGE) })?.path ?? ''
    if (when.endsWith('stopped')) await worker.stop()
    chmodSync(path, 0o755)
    writeFileSync(path, Buffer.alloc(LARGE.length))
    if (when.endsWith('stopped')) worker = await rig.worker('pi')

    rig.requests.length = 0
    assert.equal(await worker.all()[0]?.start(), undefined)
    assert.deepEqual([worker.offered(), rig.ran.length], [[], 1])
    await rig.arrival(worker, inventory)
    assert.deepEqual(rig.requests, largeRequests(rig))
  })
}

test('files come from a third node that has them, and from the client if that node’s are damaged', async (t) => {
  const rig = new ShippingRig(t)
  const inventory = rig.client('desk', FILES)
  await rig.arrival(await rig.worker('nas'), inventory)
  rig.requests.length = 0
  await rig.arrival(await rig.worker('pi'), inventory)
  assert.deepEqual(new Set(rig.requests.map(({ source }) => source)), new Set(['nas']))

  rig.leave('pi')
  rig.requests.length = 0
  rig.fault = async (chunk, { source, index }) => {
    if (source === 'nas' && index > 1) throw new Error('the cable is cut')
    return source === 'nas' ? WRONG_CHUNK : chunk
  }
  await rig.arrival(await rig.worker('laptop'), inventory)
  assert.equal(largeRequests(rig).at(-1)?.source, 'desk')
})

test('a compiler whose probe gives another object is not offered, and the reason is kept', async (t) => {
  const rig = new ShippingRig(t)
  const { id } = rig.client('desk', FILES)
  const worker = await rig.worker('pi', { object: Buffer.from('another object') })
  await rig.until('the probe fails', () => /another result/.test(worker.all()[0]?.failure ?? ''))
  assert.deepEqual([worker.offered(), worker.withId(id)], [[], []])
  await worker.stop()
  assert.equal(await (await rig.worker('pi', { object: Buffer.from('another object') })).all()[0]?.start(), undefined)
})

test('at the disk limit the least recently used compiler goes, but none that a client still uses', async (t) => {
  const rig = new ShippingRig(t)
  const worker = await rig.worker('pi', { maxBytes: 350 })
  const add = (name: string) => rig.client(name, [name.repeat(100), 'shared'.padEnd(100)])
  for (const name of ['a', 'b']) await rig.arrival(worker, add(name))
  const third = add('c')
  await rig.until('it is refused', () => worker.refused().length > 0)
  assert.match(worker.refused()[0]?.why ?? '', /no room .* --toolchain-size/)
  assert.deepEqual(versions(worker), ['a', 'b'])

  rig.skipTime()
  for (const first of worker.all().slice(0, 1)) worker.used(first)
  for (const name of ['a', 'b']) rig.leave(name)
  await rig.arrival(worker, third)
  assert.deepEqual([versions(worker), worker.refused()], [['a', 'c'], []])
  assert.equal(rig.storedFiles('pi').filter((path) => path.endsWith(sha256('b'.repeat(100)))).length, 0)

  await worker.stop()
  rig.leave('c')
  assert.equal((await rig.worker('pi', { maxBytes: 200 })).all().length, 1, 'a lower limit applies at the next start')
})

test('the compiler of a peer that gets blocked is deleted, also by a node that was stopped', async (t) => {
  const rig = new ShippingRig(t)
  const inventory = rig.client('desk', FILES)
  const [running, stopped] = [await rig.worker('pi'), await rig.worker('nas')]
  for (const worker of [running, stopped]) await rig.arrival(worker, inventory)
  await stopped.stop()
  rig.block('desk')
  assert.deepEqual(running.offered(), [])
  await rig.until('its files are gone', () => rig.storedFiles('pi').length === 0)
  assert.deepEqual([(await rig.worker('nas')).all(), rig.storedFiles('nas')], [[], []])

  await rig.arrival(running, rig.client('laptop', ['another driver']))
  assert.deepEqual(versions(running), ['laptop'], 'it is not fetched again')
})

test('blocking a peer ends its transfer, whose progress was shown, and leaves no file', async (t) => {
  const rig = new ShippingRig(t)
  rig.client('desk', FILES)
  const resumed = Promise.withResolvers<void>()
  rig.fault = async (chunk, { index }) => (index === 2 ? resumed.promise.then(() => chunk) : chunk)
  const worker = await rig.worker('pi')
  await rig.until('two chunks have arrived', () => worker.fetchedPercent === 57)
  rig.block('desk')
  await rig.until('the transfer ends', () => worker.fetchedPercent === undefined && rig.storedFiles('pi').length === 0)
  resumed.resolve()
  assert.deepEqual([worker.all(), rig.ran], [[], []])
})

test('a blocked worker is sent nothing', async (t) => {
  const rig = new ShippingRig(t)
  rig.client('desk', FILES)
  rig.block('pi')
  const worker = await rig.worker('pi')
  await rig.until('it is refused', () => worker.refused().length > 0)
  assert.deepEqual(rig.storedFiles('pi'), [])
})

test('a compiler that would not leave the disk its reserve is refused before a byte is fetched', async (t) => {
  const rig = new ShippingRig(t)
  const inventory = rig.client('desk', FILES)
  rig.diskBytes = LARGE.length - 1
  const worker = await rig.worker('pi')
  await rig.until('it is refused', () => worker.refused().length > 0)
  assert.match(worker.refused()[0]?.why ?? '', /no room for its 4 MiB on the disk/)
  assert.deepEqual([rig.requests, rig.storedFiles('pi')], [[], []])
  rig.diskBytes = 2 * LARGE.length
  await rig.arrival(worker, inventory)
})

test('a transfer stops when something else fills the disk, and leaves nothing', async (t) => {
  const rig = new ShippingRig(t)
  rig.client('desk', FILES)
  rig.fault = async (chunk, { index }) => {
    if (index === 2) rig.diskBytes = 0
    return chunk
  }
  const worker = await rig.worker('pi')
  await rig.until('it is refused', () => /no room/.test(worker.refused()[0]?.why ?? ''))
  assert.deepEqual([largeRequests(rig).length, rig.storedFiles('pi')], [1, []])
})

test('what has arrived of a failed transfer is removed if its client stays away', async (t) => {
  const rig = new ShippingRig(t)
  rig.client('desk', FILES)
  rig.fault = async (chunk) => (largeRequests(rig).length > 0 ? Promise.reject(new Error('the cable is cut')) : chunk)
  const worker = await rig.worker('pi')
  await rig.until('the transfer fails', () => worker.all()[0]?.failure !== undefined)
  rig.leave('desk')
  await worker.stop()
  assert.notDeepEqual(rig.storedFiles('pi'), [])
  for (let minutes = 0; minutes <= 60; minutes += 10) rig.skipTime()
  assert.deepEqual([(await rig.worker('pi')).all(), rig.storedFiles('pi')], [[], []])
})
