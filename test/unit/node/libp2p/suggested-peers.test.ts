import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  PEERS_WANTED,
  REDIALED_AT_FULL_RATE,
  SUGGESTED_AGAIN_MS,
  SUGGESTED_DIAL_INTERVAL_MS,
  SUGGESTED_DIALS_BURST,
} from '../../../../src/base/limits/discovery-limits.ts'
import { PEERS_MAX, REDIAL_MAX_MS } from '../../../../src/base/limits/limits.ts'
import { addressesFromMember, dialableAddresses } from '../../../../src/node/libp2p/discovery-addresses.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { SimRandom } from '../../../sim/random.ts'
import { HERE, node, YOUNGER } from './dialing-node.ts'

const MEMBER = '10.0.0.7'
const dialed = (addresses: readonly string[]) => dialableAddresses(addressesFromMember(addresses, MEMBER), [], [])

test('a peer that a member passes on is dialed, and counts as found by a member', async () => {
  const { clock, dialer, connected, up } = node()
  up.set(HERE[0] ?? '', YOUNGER)
  dialer.suggested(YOUNGER, HERE)
  await clock.run(0)
  assert.deepEqual([[...connected], dialer.foundBy(YOUNGER)], [[YOUNGER], 'member'])
})

test('members that list endless peers cannot make a node dial without limit', async () => {
  const { clock, dialer, calls } = node()
  for (let second = 0; second < 60; second++) {
    for (let peer = 0; peer < 500; peer++) dialer.suggested(`z${second}-${peer}` as PeerId, HERE)
    await clock.run(1_000)
  }
  const most = SUGGESTED_DIALS_BURST + 60_000 / SUGGESTED_DIAL_INTERVAL_MS
  assert.ok(calls.length > SUGGESTED_DIALS_BURST && calls.length <= most, `${calls.length} dials`)
})

test('an unreachable peer that every member lists is dialed only now and then', async () => {
  const { clock, dialer, calls } = node()
  for (let second = 0; second < 60; second++) {
    dialer.suggested(YOUNGER, HERE)
    await clock.run(1_000)
  }
  assert.equal(calls.length, 60_000 / SUGGESTED_AGAIN_MS)
})

test('a list of dead peers does not delay one that mDNS finds', async () => {
  const { clock, dialer, calls } = node({ answerMs: 2_000 })
  for (let peer = 0; peer < PEERS_WANTED; peer++) dialer.suggested(`z${peer}` as PeerId, ['/ip4/10.0.0.1/tcp/1'])
  dialer.found(YOUNGER, HERE)
  await clock.run(0)
  assert.ok(calls.some(({ addresses }) => addresses[0] === HERE[0]))
})

test('a node with enough peers dials no more on the word of a member', async () => {
  const { clock, dialer, connected, calls } = node()
  for (let peer = 0; peer < PEERS_WANTED; peer++) connected.add(`z${peer}` as PeerId)
  dialer.suggested(YOUNGER, HERE)
  await clock.run(10_000)
  assert.deepEqual(calls, [])
})

test('hundreds of departed peers cost no more dials than a few, and leave room for new ones', async () => {
  const { clock, dialer, connected, up, calls } = node()
  for (let peer = 0; peer < PEERS_MAX; peer++) {
    dialer.remember(`z${peer}` as PeerId, ['/ip4/10.0.0.1/tcp/1'])
    dialer.lost(`z${peer}` as PeerId)
  }
  await clock.run(300_000)
  calls.length = 0
  await clock.run(120_000)
  assert.ok(calls.length <= (1.3 * REDIALED_AT_FULL_RATE * 120_000) / REDIAL_MAX_MS, `${calls.length} dials`)
  up.set(HERE[0] ?? '', YOUNGER)
  dialer.suggested(YOUNGER, HERE)
  await clock.run(0)
  assert.ok(connected.has(YOUNGER))
})

test('a loopback address in a list means the machine of the member', () => {
  assert.deepEqual(dialed(['/ip4/127.0.0.1/tcp/9001', '/ip6/::1/tcp/9002', '/ip6/::ffff:127.0.0.2/tcp/9003']), [
    `/ip4/${MEMBER}/tcp/9001`,
    `/ip4/${MEMBER}/tcp/9002`,
    `/ip4/${MEMBER}/tcp/9003`,
  ])
})

test('whatever a list holds, only private addresses beyond this machine and its links are selected', () => {
  const hosts = [
    '10.1.2.3',
    'fd00::1',
    '127.0.0.1',
    '::1',
    '0:0:0:0:0:0:0:1',
    '0.0.0.0',
    '::',
    '169.254.7.7',
    'fe80::1',
  ]
  const odd = ['::ffff:169.254.7.7', '::ffff:7f00:1', '192.0.2.1', '10.1.2', '010.1.2.3', '2130706433', 'box', '']
  const selected = new Set<string>()
  for (let seed = 1; seed <= 2_000; seed++) {
    const random = new SimRandom(seed)
    const kind = random.pick(['ip4', 'ip6', 'dns', 'ip6zone/eth0/ip6'])
    const rest = random.pick(['tcp/9000', 'tcp/9000/p2p/id', 'tcp/0', 'tcp/99999', 'udp/9000', 'tcp/9000/ws'])
    for (const address of dialed([`/${kind}/${random.pick([...hosts, ...odd])}/${rest}`])) selected.add(address)
  }
  assert.deepEqual([...selected].sort(), [`/ip4/${MEMBER}/tcp/9000`, '/ip4/10.1.2.3/tcp/9000', '/ip6/fd00::1/tcp/9000'])
})
