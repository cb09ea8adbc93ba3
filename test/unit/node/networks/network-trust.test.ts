import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { silentLog } from '../../../../src/base/log.ts'
import { PeerGate } from '../../../../src/node/libp2p/peer-gate.ts'
import { NetworkTrust, type Starter } from '../../../../src/node/networks/network-trust.ts'
import {
  KNOWN_PEERS_MAX,
  NOTHING_TRUSTED,
  type StoredTrust,
  trustFile,
} from '../../../../src/node/networks/trust-file.ts'
import { TrustList } from '../../../../src/node/networks/trust-list.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { untrustedNetworks } from '../../../../src/status/networks.ts'
import { SimClock } from '../../../sim/clock.ts'
import { addressOf, FakeNetworks, type Router } from './fake-networks.ts'

const HOME: Router = { mac: 'aa:00:00:00:00:01', answersProbes: true }
const CAFE: Router = { mac: 'aa:00:00:00:00:02', answersProbes: true }
const NEIGHBOUR = '192.168.1.7'

function laptopAt(router: Router | undefined, { mdns } = { mdns: true }) {
  const clock = new SimClock()
  const networks = new FakeNetworks(clock)
  networks.join(router)
  let stored: StoredTrust | undefined
  const save = async (changed: StoredTrust) => {
    stored = changed
  }
  const create = () =>
    new NetworkTrust({ clock, log: silentLog, networks, store: { load: () => stored, save } }, { mdns })
  /** Runs the clock until the work is done, and no longer. */
  const finish = async <T>(work: Promise<T>) => {
    let isDone = false
    const result = work.finally(() => {
      isDone = true
    })
    assert.ok(await clock.runUntil(() => isDone, 10_000))
    return result
  }
  const laptop = {
    clock,
    networks,
    finish,
    trust: create(),
    start: async (starter: Starter) => {
      await finish(laptop.trust.stop())
      laptop.trust = create()
      await finish(laptop.trust.start(starter))
      if (mdns) await finish(laptop.trust.refresh()) // As its first mDNS packet does.
    },
    admits: (peer: string, host = NEIGHBOUR) => finish(laptop.trust.admitsPeer(peer, host)),
  }
  return laptop
}

test('right after a move that keeps every address, only known peers and this machine are admitted', async () => {
  const laptop = laptopAt(HOME)
  await laptop.start('program')
  assert.equal(await laptop.admits('desk'), true)
  laptop.networks.join(CAFE)
  assert.equal(await laptop.admits('stranger'), false)
  assert.equal(await laptop.admits('stranger', '10.1.2.3'), false, 'nor through the router')
  assert.equal(await laptop.admits('desk'), true)
  for (const own of ['127.0.0.1', '::1', '::ffff:192.168.1.20']) assert.equal(await laptop.admits('local', own), true)
  laptop.networks.join(HOME)
  await laptop.finish(laptop.trust.refresh())
  assert.equal(await laptop.admits('new'), true)
})

test('a stranger who connects just before the laptop comes home is not taken for a peer at home', async () => {
  const laptop = laptopAt(HOME)
  await laptop.start('user')
  laptop.networks.join(CAFE)
  await laptop.finish(laptop.trust.refresh())
  await laptop.clock.run(1_000)
  const admitted = laptop.trust.admitsPeer('stranger', NEIGHBOUR)
  laptop.networks.join(HOME)
  assert.equal(await laptop.finish(admitted), false)
  assert.equal(laptop.trust.knows('stranger'), false)
})

test('an outdated neighbour table does not pass for home', async () => {
  const laptop = laptopAt(HOME)
  await laptop.start('user')
  laptop.networks.router = CAFE
  assert.equal(await laptop.admits('stranger'), false)
  assert.equal(laptop.trust.isAway, true)
})

test('a gateway that ignores probes is identified, and is probed only once', async () => {
  const laptop = laptopAt({ ...HOME, answersProbes: false })
  await laptop.start('user')
  assert.equal(await laptop.admits('desk'), true)
  assert.equal(laptop.networks.probes, 1)
  laptop.networks.join(CAFE)
  assert.equal(await laptop.admits('stranger'), false)
})

test('a program trusts a network only at the first start or in a container; the user does at every start', async () => {
  const laptop = laptopAt(HOME)
  await laptop.start('program')
  await laptop.admits('desk')
  laptop.networks.join(CAFE)
  await laptop.start('program')
  assert.deepEqual([await laptop.admits('stranger'), await laptop.admits('desk')], [false, true])
  await laptop.start('user')
  assert.equal(await laptop.admits('stranger'), true)
  laptop.networks.join({ ...CAFE, mac: 'aa:00:00:00:00:03' })
  laptop.networks.inContainer = true
  await laptop.start('program')
  assert.equal(await laptop.admits('container'), true)
})

test('the user is told once that the mesh is open, also after a restart', async () => {
  const laptop = laptopAt(HOME)
  await laptop.start('program')
  await laptop.start('program')
  assert.deepEqual(laptop.trust.takeNews()?.[0]?.subnets, ['192.168.1.0/24'])
  await laptop.start('program')
  assert.equal(laptop.trust.takeNews(), undefined)
})

test('a first start waits a little for a network, but not for the next cafe', async () => {
  for (const [offlineMs, isTrusted] of [
    [10_000, true],
    [60_000, false],
  ] as const) {
    const laptop = laptopAt(undefined)
    await laptop.start('program')
    await laptop.clock.run(offlineMs)
    laptop.networks.join(HOME)
    await laptop.clock.run(60_000)
    assert.equal(await laptop.admits('peer'), isTrusted)
  }
})

test('without mDNS, the gateway is left alone until another machine connects', async () => {
  const laptop = laptopAt(HOME, { mdns: false })
  await laptop.start('user')
  await laptop.admits('local', '127.0.0.1')
  await laptop.admits('named', 'localhost')
  await laptop.finish(laptop.trust.trust(undefined))
  await laptop.clock.run(600_000)
  assert.equal(laptop.networks.probes, 0)
  assert.equal(await laptop.admits('desk'), true)
  laptop.networks.join(CAFE)
  assert.equal(await laptop.admits('stranger'), false)
})

test('a network that cannot be identified is trusted only until the interface goes down', async () => {
  const laptop = laptopAt(HOME)
  laptop.networks.hidesNeighbours = true
  await laptop.start('program')
  await laptop.clock.run(60_000)
  assert.equal(await laptop.admits('desk'), true)
  laptop.networks.join(undefined)
  await laptop.clock.run(3_000)
  laptop.networks.join(CAFE)
  assert.equal(await laptop.admits('stranger'), false)
  await laptop.start('program')
  assert.deepEqual([await laptop.admits('stranger'), await laptop.admits('desk')], [false, true])
})

test('each interface is trusted or forgotten by itself, with the peers that were met on it', async () => {
  const laptop = laptopAt(HOME)
  await laptop.start('user')
  laptop.networks.others = { docker0: [addressOf('172.17.0.1/16')] }
  const admitted = async () => [await laptop.admits('desk'), await laptop.admits('container', '172.17.0.2')]
  assert.deepEqual(await admitted(), [true, false])
  assert.equal(laptop.trust.isAway, false)
  await laptop.finish(laptop.trust.trust('docker0'))
  assert.deepEqual(await admitted(), [true, true])
  await laptop.finish(laptop.trust.forget('192.168.1.0/24'))
  await laptop.start('program')
  assert.deepEqual(await admitted(), [false, true])
  assert.deepEqual((await laptop.finish(laptop.trust.forget('nonsense'))).networks, [])
})

test('an unresolved second interface on the trusted network raises no alarm', () => {
  const common = { id: '', subnets: ['192.168.1.0/24'], gateway: '192.168.1.1', current: true, knownPeers: 0 }
  const cable = { ...common, interface: 'eth0', gatewayMac: HOME.mac, trusted: true, identified: true }
  const wifi = { ...common, interface: 'wlan0', gatewayMac: null, trusted: false, identified: false }
  const elsewhere = { ...wifi, gatewayMac: CAFE.mac, identified: true }
  assert.deepEqual(untrustedNetworks([cable, wifi]), [])
  assert.deepEqual(untrustedNetworks([cable, elsewhere]), [elsewhere])
})

test('on an untrusted network, results of strangers are rejected and mDNS has no name', async () => {
  const laptop = laptopAt(HOME)
  await laptop.start('user')
  await laptop.admits('desk')
  const gate = new PeerGate({ ...laptop, neighbours: new Map() }, { hasKey: false, staticPeers: [] })
  const { verify } = gate.restrict({ sign: async (bytes) => bytes, verify: async () => true }, 'self' as PeerId)
  const accepted = () => Promise.all(['self', 'desk', 'stranger'].map((id) => verify(id, Buffer.of(), Buffer.of())))
  assert.equal(await laptop.finish(gate.isTrustedLink('IPv4')), true)
  assert.deepEqual(await accepted(), [true, true, true])
  laptop.networks.join(CAFE)
  assert.equal(await laptop.finish(gate.isTrustedLink('IPv4')), false)
  assert.deepEqual(await accepted(), [true, true, false])
})

test('the stored list is bounded; a damaged or newer one trusts nothing and is no first start', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hybridgrid-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'networks.json')
  const open = () => new TrustList({ store: trustFile(silentLog, folder), log: silentLog })
  const list = open()
  assert.equal(list.isNew, true)
  for (let peer = 0; peer <= KNOWN_PEERS_MAX; peer++) list.meet(`peer${peer}`, 'home')
  assert.equal(await list.saved(), undefined)
  assert.deepEqual([open().isNew, open().knows('peer0'), open().knows('peer1')], [false, false, true])

  for (const text of ['', '{"format":1,"networks":7}', '{"format":2}']) {
    writeFileSync(file, text)
    assert.deepEqual(trustFile(silentLog, folder).load(), NOTHING_TRUSTED)
  }
  const newer = open()
  newer.meet('peer', 'home')
  assert.match((await newer.saved()) ?? '', /newer version/)
  assert.equal(readFileSync(file, 'utf8'), '{"format":2}')
})
