import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  DIALS_AT_ONCE,
  PEERS_MAX,
  REDIAL_FOR_MS,
  REDIAL_MAX_MS,
  REDIAL_MIN_MS,
} from '../../../../src/base/limits/limits.ts'
import { mdnsServiceTag, searchIntervalMs } from '../../../../src/node/libp2p/discovery-mdns.ts'
import { redialDelayMs } from '../../../../src/node/libp2p/redial-timing.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { ELDER, HERE, node, SELF, YOUNGER } from './dialing-node.ts'

test('a discovered peer is dialed once per sighting', async () => {
  const { clock, dialer, calls } = node()
  dialer.found(YOUNGER, HERE)
  await clock.run(60_000)
  assert.deepEqual(calls, [{ at: 0, addresses: HERE }])
  dialer.found(YOUNGER, HERE)
  await clock.run(60_000)
  assert.equal(calls.length, 2)
})

test('of two peers that find each other, the smaller id dials first, so that one connection is made', async () => {
  const { clock, dialer, connected, calls } = node()
  dialer.found(ELDER, HERE)
  await clock.run(1_000)
  connected.add(ELDER) // It was faster.
  await clock.run(10_000)
  assert.deepEqual(calls, [])
})

test('when a whole mesh starts at once, a few peers are dialed at a time', async () => {
  const { clock, dialer, connected, up, calls } = node({ answerMs: 1_000 })
  const all = Array.from({ length: 3 * DIALS_AT_ONCE }, (_, index) => `z${index}` as PeerId)
  for (const peer of all) {
    up.set(`/ip4/10.0.0.9/tcp/${peer}`, peer)
    dialer.found(peer, [`/ip4/10.0.0.9/tcp/${peer}`])
  }
  await clock.run(500)
  assert.equal(calls.length, DIALS_AT_ONCE)
  await clock.run(3_000)
  assert.deepEqual([calls.length, connected.size], [all.length, all.length])
})

test('a peer that is too busy to answer is left alone for as long as it took, however often it is seen', async () => {
  const { clock, dialer, calls } = node({ answerMs: 10_000 })
  for (let second = 0; second < 60; second += 1) {
    dialer.found(YOUNGER, HERE)
    await clock.run(1_000)
  }
  assert.deepEqual(
    calls.map(({ at }) => at),
    [0, 20_000, 40_000],
  )
})

test('this node, a connected peer, and one without addresses are not dialed', async () => {
  const { clock, dialer, connected, calls } = node()
  connected.add(YOUNGER)
  dialer.found(SELF, HERE)
  dialer.found(YOUNGER, HERE)
  dialer.found(ELDER, [])
  await clock.run(10_000)
  assert.deepEqual(calls, [])
})

test('a lost peer is redialed at its last addresses until it is back', async () => {
  const { clock, dialer, connected, up, calls } = node()
  dialer.remember(YOUNGER, HERE)
  dialer.lost(YOUNGER)
  await clock.run(60_000)
  const before = calls.length
  assert.ok(before >= 60_000 / (1.25 * REDIAL_MAX_MS), `${before} calls in a minute`)
  up.set(HERE[0] ?? '', YOUNGER)
  await clock.run(2 * REDIAL_MAX_MS)
  assert.ok(connected.has(YOUNGER))
  const then = calls.length
  await clock.run(60_000)
  assert.equal(calls.length, then)
})

test('a peer that does not come back is given up after REDIAL_FOR_MS', async () => {
  const { clock, dialer, calls } = node()
  dialer.remember(YOUNGER, HERE)
  dialer.lost(YOUNGER)
  await clock.run(REDIAL_FOR_MS + 2 * REDIAL_MAX_MS)
  const before = calls.length
  await clock.run(REDIAL_FOR_MS)
  assert.equal(calls.length, before)
  assert.equal(clock.pending, 0)
})

test('a sighting cuts a wait short, but a flood of them does not speed up dialing', async () => {
  const { clock, dialer, calls } = node()
  dialer.remember(YOUNGER, HERE)
  dialer.lost(YOUNGER)
  await clock.run(30_000)
  const before = calls.length
  for (let flood = 0; flood < 1_000; flood++) {
    dialer.found(YOUNGER, HERE)
    await clock.run(10)
  }
  assert.ok(calls.length - before <= 10_000 / REDIAL_MIN_MS + 1, `${calls.length - before} calls in ten seconds`)
})

test('a static peer is dialed until it answers, and again whenever it is lost', async () => {
  const { clock, dialer, connected, up } = node()
  const [address = ''] = HERE
  dialer.addStatic(address)
  await clock.run(2 * REDIAL_FOR_MS)
  up.set(address, YOUNGER)
  await clock.run(2 * REDIAL_MAX_MS)
  assert.ok(connected.has(YOUNGER))
  connected.delete(YOUNGER)
  dialer.lost(YOUNGER)
  await clock.run(2 * REDIAL_MAX_MS)
  assert.ok(connected.has(YOUNGER))
})

test('a static peer that is this node itself is dialed once', async () => {
  const { clock, dialer, up, calls } = node()
  const [address = ''] = HERE
  up.set(address, SELF)
  dialer.addStatic(address)
  await clock.run(60_000)
  assert.equal(calls.length, 1)
})

test('strangers that are seen and never answer make room for others', async () => {
  const { clock, dialer, calls } = node()
  for (let peer = 0; peer < PEERS_MAX; peer++) dialer.found(`z-${peer}` as PeerId, HERE)
  await clock.run(10)
  dialer.found('z-late' as PeerId, HERE)
  await clock.run(10)
  assert.equal(calls.length, PEERS_MAX + 1)
})

test('a stopped dialer dials nothing', async () => {
  const { clock, dialer, calls } = node()
  dialer.remember(YOUNGER, HERE)
  dialer.lost(YOUNGER)
  dialer.addStatic('/ip4/10.0.0.8/tcp/9000')
  await clock.run(1_000)
  const before = calls.length
  const stopping = dialer.stop()
  await clock.run(0)
  await stopping
  await dialer.stop()
  dialer.found(ELDER, HERE)
  dialer.lost(YOUNGER)
  await clock.run(60_000)
  assert.equal(calls.length, before)
})

test('waits are doubled up to a bound, and spread by a quarter to both sides', () => {
  const least = { float: () => 0 }
  const most = { float: () => 1 }
  assert.equal(redialDelayMs(0, least), 0.75 * REDIAL_MIN_MS)
  assert.equal(redialDelayMs(1, most), 1.25 * 2 * REDIAL_MIN_MS)
  assert.equal(redialDelayMs(1_000_000, most), 1.25 * REDIAL_MAX_MS)
})

test('meshes with different keys use different service names, which do not reveal the key', () => {
  const [one, other] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)].map(mdnsServiceTag)
  assert.notEqual(one, other)
  assert.equal(mdnsServiceTag(Buffer.alloc(32, 1)), one)
  assert.match(one ?? '', /^_hg-[0-9a-f]{12}\._udp\.local$/)
})

test('a small mesh is searched often; in a large one all together ask twice a second', () => {
  assert.equal(searchIntervalMs(0, 0), 5_000)
  assert.equal(searchIntervalMs(10, 0), 5_000)
  assert.equal(searchIntervalMs(100, 0), 50_000)
  assert.equal(searchIntervalMs(1_000_000, 0), searchIntervalMs(PEERS_MAX, 0))
})

test('queries back off in an unchanged mesh, but not on a node without peers', () => {
  assert.equal(searchIntervalMs(4, 1), 10_000)
  assert.equal(searchIntervalMs(4, 2), 20_000)
  assert.equal(searchIntervalMs(4, 1_000), 80_000)
  assert.equal(searchIntervalMs(0, 1_000), 5_000)
})

test('a connected peer was found by mDNS, at a given address, or connected by itself', async () => {
  const { clock, dialer, connected, up } = node()
  connected.add(ELDER)
  dialer.remember(ELDER, ['/ip4/10.0.0.1/tcp/9000'])
  assert.equal(dialer.foundBy(ELDER), 'inbound')
  dialer.found(ELDER, ['/ip4/10.0.0.1/tcp/9000'])
  assert.equal(dialer.foundBy(ELDER), 'mdns')
  up.set('/ip4/10.0.0.2/tcp/9000', YOUNGER)
  dialer.addStatic('/ip4/10.0.0.2/tcp/9000')
  await clock.run(1_000)
  assert.equal(dialer.foundBy(YOUNGER), 'address')
})

test('a lost peer is not dialed at the addresses of a node that has taken its place', async () => {
  const [wired, wireless] = ['/ip4/10.0.0.9/tcp/9000', '/ip4/10.0.0.77/tcp/9000']
  for (const others of [[], [wireless]]) {
    const { clock, dialer, connected, calls } = node()
    dialer.remember(YOUNGER, others)
    dialer.confirm(YOUNGER, wired)
    dialer.lost(YOUNGER)
    await clock.run(5_000)
    assert.ok(calls.splice(0).every(({ addresses }) => addresses.includes(wired)))
    connected.add(ELDER)
    dialer.confirm(ELDER, wired)
    await clock.run(10_000)
    assert.deepEqual([...new Set(calls.flatMap(({ addresses }) => addresses))], others)
    assert.equal(dialer.pendingDials, others.length)
  }
})
