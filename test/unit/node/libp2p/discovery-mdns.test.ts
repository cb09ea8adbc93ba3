import assert from 'node:assert/strict'
import { test } from 'node:test'
import { repeat } from '../../../../src/base/async/repeat.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { MdnsDiscovery, mdnsServiceTag } from '../../../../src/node/libp2p/discovery-mdns.ts'
import type { Advertisement } from '../../../../src/node/libp2p/mdns-message.ts'
import type { MdnsSocketsComponents, Sender } from '../../../../src/node/libp2p/mdns-sockets.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { SimClock } from '../../../sim/clock.ts'

const TAG = mdnsServiceTag(Buffer.alloc(32))
const SELF: Advertisement = {
  instance: 'self',
  peer: 'self' as PeerId,
  addresses: ['/ip4/10.0.0.1/tcp/9000'],
  about: { name: 'self', version: '1.0.0', port: 9000, firewall: 'ufw', unreached: [] },
}
const LAN: Sender = { address: '10.0.0.2', family: 'IPv4' }

/** A started discovery over sockets that record the simulated time of each packet. */
async function started(peers: number) {
  const clock = new SimClock()
  const sent = { queries: [] as number[], answers: [] as number[] }
  const network = { isOutdated: false, heard: (() => undefined) as MdnsSocketsComponents['onMessage'] }
  const discovery = new MdnsDiscovery(
    {
      clock,
      random: { float: () => 0.5, hex: () => '' },
      log: silentLog,
      connected: () => ({ size: peers, has: () => false }),
      advertise: () => SELF,
      onMessage: () => undefined,
      openSockets: async ({ onMessage: heard, queryDue }, { intervalMs }) => {
        Object.assign(network, { heard, isOutdated: false })
        const closed = new AbortController()
        const timer = repeat(clock, { everyMs: intervalMs, stopping: closed.signal }, queryDue)
        const ask = () => void sent.queries.push(clock.now())
        ask()
        return {
          links: ['IPv4'],
          isOutdated: () => network.isOutdated,
          ask,
          answer: () => void sent.answers.push(clock.now()),
          close: () => {
            closed.abort()
            return timer
          },
        }
      },
    },
    { serviceTag: TAG },
  )
  await discovery.start()
  return { clock, sent, network, discovery }
}

test('a node that starts asks and announces itself twice, a second apart, and asks ever less often', async () => {
  const { clock, sent } = await started(2)
  await clock.run(160_000)
  assert.deepEqual(sent.answers, [0, 1_000])
  assert.deepEqual(sent.queries, [0, 1_000, 5_000, 15_000, 35_000, 75_000, 155_000])
})

test('a node that is alone keeps asking every five seconds', async () => {
  const { clock, sent } = await started(0)
  await clock.run(21_000)
  assert.deepEqual(sent.queries, [0, 1_000, 5_000, 10_000, 15_000, 20_000])
})

test('a burst of queries is answered after a random delay, and then once a second', async () => {
  const { clock, sent, network } = await started(2)
  await clock.run(3_000)
  for (let query = 0; query < 100; query++) {
    network.heard({ service: TAG, isQuery: true, advertisement: undefined }, LAN)
    await clock.run(10)
  }
  await clock.run(3_000)
  assert.deepEqual(sent.answers.slice(2), [3_070, 4_070])
})

test('a settled node that gets a new address starts over within five seconds', async () => {
  const { clock, sent, network } = await started(2)
  await clock.run(81_000)
  network.isOutdated = true
  await clock.run(6_000)
  assert.deepEqual(sent.queries.slice(-2), [85_000, 86_000])
  assert.deepEqual(sent.answers.slice(2), [85_000, 86_000])
})

test('a query that comes back only over an IPv6 tunnel does not prove that the LAN is heard', async () => {
  const { discovery, network } = await started(0)
  const own = { service: TAG, isQuery: true, advertisement: SELF }
  discovery.ask()
  network.heard(own, { address: 'fe80::1%utun0', family: 'IPv6' })
  assert.equal(discovery.isDeaf, true)
  network.heard(own, LAN)
  assert.equal(discovery.isDeaf, false)
})

test('nothing is sent after stop', async () => {
  const { clock, sent, discovery } = await started(0)
  await discovery.stop()
  await clock.run(60_000)
  assert.deepEqual(sent, { queries: [0], answers: [0] })
})
