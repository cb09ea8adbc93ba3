import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PEERS_WANTED, RESOLVE_INTERVAL_MS } from '../../../../src/base/limits/discovery-limits.ts'
import { nameIn, parsePeerAddress, tcpAddress } from '../../../../src/node/libp2p/discovery-addresses.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { node } from './dialing-node.ts'

const NAME = '/dns/workers/tcp/9000'
const at = (host: string) => tcpAddress(host, 9000)

/** A node that names `workers`, with a node at each of `hosts` whose id is its address. */
function naming(hosts: readonly string[]) {
  const naming = node()
  for (const host of hosts) naming.up.set(at(host), host as PeerId)
  naming.names.set('workers', hosts)
  naming.dialer.addStatic(NAME)
  return naming
}

test('a name stands for all its addresses, and for those that it gains', async () => {
  const { clock, dialer, connected, up, names } = naming(['10.0.0.1', 'fd00::2'])
  await clock.run(0)
  assert.deepEqual([...connected].sort(), ['10.0.0.1', 'fd00::2'])
  up.set(at('10.0.0.3'), 'new' as PeerId)
  names.set('workers', ['10.0.0.1', '10.0.0.3'])
  await clock.run(RESOLVE_INTERVAL_MS)
  assert.equal(dialer.foundBy('new' as PeerId), 'address')
})

test('an address that the name has lost is no longer dialed, but a failing name service changes nothing', async () => {
  const { clock, names, calls, up } = naming(['10.0.0.1'])
  up.clear()
  const dialsAfter = async (answer: string) => {
    names.set('workers', answer)
    await clock.run(2 * RESOLVE_INTERVAL_MS)
    calls.length = 0
    await clock.run(60_000)
    return calls.length
  }
  assert.ok((await dialsAfter('EAI_AGAIN')) > 0)
  assert.equal(await dialsAfter('ENOTFOUND'), 0)
})

test('a name is reported only while none of its addresses answers', async () => {
  const { clock, names, up, reported } = naming([])
  const reportsAfter = async (answer: string | readonly string[]) => {
    names.set('workers', answer)
    await clock.run(2 * RESOLVE_INTERVAL_MS)
    reported.length = 0
    await clock.run(2 * RESOLVE_INTERVAL_MS)
    return [...new Set(reported)]
  }
  assert.deepEqual(await reportsAfter('ENOTFOUND'), [NAME])
  assert.deepEqual(await reportsAfter(['10.0.0.1', 'fd00::1']), [NAME])
  up.set(at('10.0.0.1'), 'z' as PeerId)
  assert.deepEqual(await reportsAfter(['10.0.0.1', 'fd00::1']), [])
})

test('a node behind the name that has connected by itself is not dialed', async () => {
  const { clock, dialer, connected, names, calls } = naming(['10.0.0.1'])
  await clock.run(0)
  connected.add('z' as PeerId)
  dialer.confirm('z' as PeerId, at('10.0.0.2'))
  names.set('workers', ['10.0.0.1', '10.0.0.2'])
  await clock.run(RESOLVE_INTERVAL_MS)
  assert.deepEqual([calls.length, dialer.foundBy('z' as PeerId)], [1, 'address'])
})

test('of a name with thousands of addresses, a fixed part is dialed', async () => {
  const { clock, up, calls } = naming(Array.from({ length: 2_000 }, (_, n) => `10.0.${n >> 8}.${n & 255}`))
  up.clear()
  await clock.run(2 * RESOLVE_INTERVAL_MS)
  assert.equal(new Set(calls.flatMap(({ addresses }) => addresses)).size, PEERS_WANTED)
})

test('a multiaddr with a name keeps its IP version and its peer id', () => {
  assert.deepEqual(nameIn(parsePeerAddress('box:1')), { host: 'box', family: 0, port: 1, suffix: '' })
  assert.deepEqual(nameIn('/dns6/box/tcp/1/p2p/id'), { host: 'box', family: 6, port: 1, suffix: '/p2p/id' })
  assert.equal(nameIn(parsePeerAddress('10.0.0.1:1')), undefined)
})
