import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type MulticastDNSComponents, mdns } from '@libp2p/mdns'
import { multiaddr } from '@multiformats/multiaddr'
import { mdnsServiceTag } from '../../../../src/node/libp2p/discovery-mdns.ts'
import { MdnsLibrary } from '../../../../src/node/libp2p/mdns-library.ts'
import {
  type Advertisement,
  advertisementParser,
  answer,
  parsePacket,
  question,
  type ReceivedPacket,
  type Records,
} from '../../../../src/node/libp2p/mdns-message.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'

const PEER = '12D3KooWJQPRbQLoa5eQHVKPF3ErPRoSbvJv7Pytzz693p6F6iMG' as PeerId
const ADDRESS = '/ip4/192.168.7.9/tcp/9000'
const TAG = mdnsServiceTag(Buffer.alloc(32))

const TELLING: Advertisement = {
  instance: 'a1b2',
  peer: PEER,
  addresses: [`${ADDRESS}/p2p/${PEER}`],
  about: {
    name: 'box',
    version: '1.2.3',
    port: 9000,
    firewall: 'ufw',
    code: 'valid',
    trusts: 'network',
    unreached: [PEER],
  },
}

/** A packet as it comes from the network: texts are bytes there. */
function received(type: string, packet: object): ReceivedPacket {
  const copy = JSON.parse(JSON.stringify({ questions: [], answers: [], additionals: [], ...packet }))
  for (const record of [...copy.answers, ...copy.additionals]) {
    if (record.type === 'TXT') record.data = [record.data].flat().map((text: string) => Buffer.from(text))
  }
  return { type, ...copy }
}

/** `@libp2p/mdns` as it comes, and as version 0.1 uses it, with no network below it. */
function stockNode(addresses: readonly string[]) {
  const log = Object.assign(() => undefined, { trace: () => undefined, error: () => undefined })
  const addressManager = { getAddresses: () => addresses.map((address) => multiaddr(address)) }
  const components = { logger: { forComponent: () => log }, addressManager } as unknown as MulticastDNSComponents
  return mdns({ serviceTag: TAG, peerName: TELLING.instance })(components) as ReturnType<ReturnType<typeof mdns>> & {
    mdns: unknown
    _onMdnsQuery(packet: ReceivedPacket): void
    _onMdnsResponse(packet: ReceivedPacket): void
    addEventListener(type: 'peer', listener: (event: CustomEvent) => void): void
  }
}

/** What the library answers for a node with these addresses. */
function standardRecords({ addresses }: Advertisement): Records {
  const node = stockNode(addresses)
  let records: Records = []
  node.mdns = { respond: (answers: Records) => (records = answers) }
  node._onMdnsQuery(received('query', question(TAG, [], TELLING)))
  return records
}

function answerOf(advertisement: Advertisement): ReceivedPacket {
  return received('response', answer(TAG, standardRecords(advertisement), advertisement))
}

/** Reads packets as a node does. The library is not started, so it has no socket. */
function listener(serviceTag = TAG) {
  const components = { addresses: () => [], received: () => undefined, queryDue: () => undefined }
  const library = new MdnsLibrary(components, { serviceTag, instance: 'listener', intervalMs: 5_000 })
  const read = advertisementParser((records) => library.discover(records))
  return (packet: ReceivedPacket) => parsePacket(packet, read)
}

const HEARD: Advertisement = { ...TELLING, addresses: [ADDRESS] }

test('the advertisement of a node arrives with its query and with its answer', () => {
  const query = received('query', question(TAG, standardRecords(TELLING), TELLING))
  assert.deepEqual(listener()(query), { service: TAG, isQuery: true, advertisement: HEARD })
  assert.deepEqual(listener()(answerOf(TELLING)), { service: TAG, isQuery: false, advertisement: HEARD })
})

test('public addresses, which the library leaves out, are announced too, and each address once', () => {
  const addresses = [ADDRESS, '/ip4/11.0.0.9/tcp/9000']
  const advertisement = { ...TELLING, addresses: addresses.map((address) => `${address}/p2p/${PEER}`) }
  assert.equal(standardRecords(advertisement).length, 2)
  assert.deepEqual(listener()(answerOf(advertisement))?.advertisement?.addresses, addresses)
})

test('a node of another mesh is reported by name, without addresses to dial', () => {
  const hear = listener(mdnsServiceTag(Uint8Array.of(1)))
  assert.deepEqual(hear(answerOf(TELLING)), {
    service: TAG,
    isQuery: false,
    advertisement: { ...TELLING, addresses: [] },
  })
})

test('a repeated packet is not parsed again, and a changed one is', () => {
  const hear = listener()
  const first = hear(answerOf(TELLING))?.advertisement
  assert.equal(hear(answerOf(TELLING))?.advertisement, first)
  assert.equal(hear(answerOf({ ...TELLING, about: { ...TELLING.about, port: 9001 } }))?.advertisement?.about.port, 9001)
})

test('a plain @libp2p/mdns understands our answer, and we understand its', () => {
  const old = stockNode([])
  const found: unknown[] = []
  old.addEventListener('peer', ({ detail }) => found.push([detail.id.toString(), detail.multiaddrs.map(String)]))
  const renamed = JSON.stringify(answer(TAG, standardRecords(TELLING), TELLING)).replaceAll(TELLING.instance, 'other')
  old._onMdnsResponse(received('response', JSON.parse(renamed)))
  assert.deepEqual(found, [[PEER, [ADDRESS]]])

  const heard = listener()(received('response', { answers: standardRecords(TELLING) }))?.advertisement
  assert.deepEqual([heard?.peer, heard?.addresses, heard?.about.name], [PEER, [ADDRESS], undefined])
})

test('hostile input is ignored: names with terminal escapes, bad peer ids, other services', () => {
  const hear = listener()
  const heard = hear(
    answerOf({ ...TELLING, about: { ...TELLING.about, name: 'a\u001b[2Jb', port: 70_000 } }),
  )?.advertisement
  assert.deepEqual([heard?.about.name, heard?.about.port], [undefined, undefined])
  const nobody = { ...TELLING, peer: 'nobody' as PeerId, addresses: ['/ip4/1.2.3.4/tcp/1/p2p/nonsense'] }
  assert.equal(
    hear(received('response', answer(TAG, standardRecords(TELLING).slice(0, 1), nobody)))?.advertisement,
    undefined,
  )
  assert.equal(hear({ type: 'query', questions: [{ name: '_ipp._tcp.local' }] }), undefined)
  assert.equal(hear({}), undefined)
})
