import assert from 'node:assert/strict'
import type { NetworkInterfaceInfo } from 'node:os'
import { test } from 'node:test'
import { sendFault } from '../../../../src/node/libp2p/discovery.ts'
import { mdnsInterfaces } from '../../../../src/node/libp2p/mdns-interfaces.ts'
import { asMeshStartError } from '../../../../src/node/libp2p/mesh-start-error.ts'
import { PeerConnector, type PeerConnectorComponents } from '../../../../src/node/libp2p/peer-connector.ts'
import { explainBlockedMdns, explainUnreached } from '../../../../src/node/libp2p/unreached-explanations.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import type { UnreachedReason } from '../../../../src/status/unreached.ts'
import { SimClock } from '../../../sim/clock.ts'

const PEER = '12D3KooWJQPRbQLoa5eQHVKPF3ErPRoSbvJv7Pytzz693p6F6iMG' as PeerId
const MAC = { name: 'mac', version: '1.0.0', port: 9000, firewall: 'macos', hasKey: false } as const
const PI = { address: '10.0.0.9:9000', name: 'pi', version: '1.0.0', firewall: 'ufw', port: 9000, cannotReachUs: false }

async function reasonFor(error: Error, platform: NodeJS.Platform): Promise<UnreachedReason | undefined> {
  const reasons: UnreachedReason[] = []
  const components: PeerConnectorComponents = {
    clock: new SimClock(),
    onOtherMesh: () => undefined,
    node: { dial: () => Promise.reject(error) } as unknown as PeerConnectorComponents['node'],
    unreached: { heard: () => undefined, reached: () => undefined, failed: (_, reason) => void reasons.push(reason) },
  }
  await assert.rejects(
    new PeerConnector(components, platform).dial(['/ip4/10.0.0.9/tcp/9000'], PEER, new AbortController().signal),
  )
  return reasons[0]
}

test('on a Mac, no route to any address of a peer points to Local Network privacy, not to the firewall there', async () => {
  const [noRoute, timeout] = [new Error('connect EHOSTUNREACH 10.0.0.9:9000'), new Error('Connection timeout')]
  assert.equal(await reasonFor(noRoute, 'darwin'), 'local-network-denied')
  assert.equal(await reasonFor(new AggregateError([noRoute, noRoute]), 'darwin'), 'local-network-denied')
  assert.equal(await reasonFor(new AggregateError([timeout, noRoute]), 'darwin'), 'no-connection')
  assert.equal(await reasonFor(noRoute, 'linux'), 'no-connection')
  const { hint } = explainUnreached('local-network-denied', PI, MAC)
  assert.match(hint, /Privacy & Security > Local Network/)
  assert.doesNotMatch(hint, /ufw/)
})

test('errors of sending mDNS are told apart', () => {
  assert.equal(sendFault(['ENETUNREACH', 'EHOSTUNREACH'], 'darwin'), 'local-network-denied')
  assert.equal(sendFault(['EHOSTUNREACH'], 'linux'), 'no-multicast')
  assert.equal(sendFault(['EPERM'], 'linux'), 'send-refused')
  assert.equal(sendFault(['EADDRINUSE'], 'win32'), 'port-refused')
})

test('a node that macOS keeps off the network says so itself: `hg doctor` may run with the permission', () => {
  const [denied] = explainBlockedMdns(MAC, { kind: 'silent', why: 'local-network-denied' })
  assert.match(denied?.hint ?? '', /Local Network/)
  assert.deepEqual(explainBlockedMdns(MAC, { kind: 'silent', why: 'no-network' }), [])
})

test('a port that Hyper-V has reserved counts as taken, a privileged one does not', () => {
  const codeFor = (port: number) => asMeshStartError(new Error('listen EACCES'), '0.0.0.0', port)?.reason.code
  assert.deepEqual([codeFor(9000), codeFor(80)], ['MESH_PORT_TAKEN', 'MESH_PORT_FORBIDDEN'])
})

test('an IPv6 zone is the number of the interface on Windows, and its name elsewhere', () => {
  const common = { netmask: '', mac: '', internal: false, cidr: null }
  const all: Record<string, NetworkInterfaceInfo[]> = {
    'Ethernet 2': [
      { ...common, family: 'IPv6', address: '2001:db8::1', scopeid: 0 },
      { ...common, family: 'IPv6', address: 'fe80::1', scopeid: 12 },
    ],
    'vEthernet (WSL)': [{ ...common, family: 'IPv4', address: '172.20.0.1' }],
    Loopback: [{ ...common, family: 'IPv4', address: '127.0.0.1', internal: true }],
  }
  const { ipv4, ipv6 } = mdnsInterfaces(all, 'win32')
  assert.deepEqual([ipv4, ipv6], [['172.20.0.1'], [{ zone: '12', hasIpv4: false }]])
  assert.equal(mdnsInterfaces(all, 'linux').ipv6[0]?.zone, 'Ethernet 2')
})
