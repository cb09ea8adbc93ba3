import assert from 'node:assert/strict'
import { test } from 'node:test'
import { encode } from 'cborg'
import { EXCHANGE_ADDRESSES_MAX, PEERS_WANTED } from '../../../src/base/limits/discovery-limits.ts'
import { CONNECTIONS_MAX, PEER_ID_MAX_LENGTH } from '../../../src/base/limits/limits.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import {
  decodePeersReply,
  decodePeersRequest,
  encodePeersReply,
  encodePeersRequest,
  PeerExchangeError,
} from '../../../src/protocols/peer-exchange.ts'
import { SimRandom } from '../../sim/random.ts'

const PEER = { id: '12D3KooW' as PeerId, addresses: ['/ip4/10.0.0.1/tcp/9000'] }
const REQUEST = { port: 9000, count: 5, known: ['abcdefgh'] }
const times = <T>(length: number, value: T) => Array.from({ length }, () => value)

test('the largest reply can be read', () => {
  const addresses = times(EXCHANGE_ADDRESSES_MAX, '/ip6/ffff:ffff:ffff:ffff:ffff:ffff:255.255.255.255/tcp/65535')
  const peers = times(PEERS_WANTED, { id: 'a'.repeat(PEER_ID_MAX_LENGTH) as PeerId, addresses })
  assert.deepEqual(decodePeersReply(encodePeersReply(peers)), peers)
})

test('a message beyond its bounds is refused', () => {
  const requests = [
    { port: 65_536 },
    { count: -1 },
    { known: times(CONNECTIONS_MAX + 1, 'a') },
    { known: ['123456789'] },
  ]
  for (const fields of requests) {
    assert.throws(() => decodePeersRequest(encode({ ...REQUEST, ...fields })), PeerExchangeError)
  }
  const replies = [
    times(PEERS_WANTED + 1, PEER),
    [{ ...PEER, id: 'a/p2p-circuit' }],
    [{ ...PEER, id: '' }],
    [{ ...PEER, addresses: times(EXCHANGE_ADDRESSES_MAX + 1, 'a') }],
    [{ ...PEER, addresses: ['a'.repeat(81)] }],
    ['a'],
  ]
  for (const peers of replies) assert.throws(() => decodePeersReply(encode({ peers })), PeerExchangeError)
})

test('a damaged message is refused, or read as a valid one', () => {
  for (let seed = 1; seed <= 1_000; seed++) {
    const random = new SimRandom(seed)
    const check = <T>(value: T, write: (value: T) => Uint8Array, read: (frame: Uint8Array) => T) => {
      const whole = write(value)
      assert.deepEqual(read(whole), value, `seed ${seed}`)
      const frame = Uint8Array.from(whole.subarray(0, random.pick([whole.length, random.integer(0, whole.length)])))
      frame[random.integer(0, frame.length)] = random.integer(0, 255)
      let damaged: T
      try {
        damaged = read(frame)
      } catch (error) {
        return assert.ok(error instanceof PeerExchangeError, `seed ${seed}: ${error}`)
      }
      assert.deepEqual(read(write(damaged)), damaged, `seed ${seed}`)
    }
    const known = times(random.integer(0, 4), random.hex(4))
    check({ ...REQUEST, port: random.integer(0, 65_535), known }, encodePeersRequest, decodePeersRequest)
    check(times(random.integer(0, 4), { ...PEER, id: random.hex(26) as PeerId }), encodePeersReply, decodePeersReply)
  }
})
