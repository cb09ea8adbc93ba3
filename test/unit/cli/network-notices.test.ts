import assert from 'node:assert/strict'
import { test } from 'node:test'
import { untrustedNotice } from '../../../src/cli/network-notices.ts'
import { explainUnreached } from '../../../src/node/libp2p/unreached-explanations.ts'
import type { NetworkStatus } from '../../../src/status/networks.ts'

const WIFI: NetworkStatus = {
  id: 'wifi',
  interface: 'en0',
  subnets: ['192.168.1.0/24'],
  gateway: '192.168.1.1',
  gatewayMac: '02:00:00:00:00:01',
  current: true,
  trusted: false,
  identified: true,
  knownPeers: 0,
}
const PI = {
  address: '192.168.1.5:9000',
  name: 'pi',
  version: undefined,
  firewall: undefined,
  port: 9000,
  cannotReachUs: false,
}

test('`hg network trust` is recommended only where it lasts, and a mesh key elsewhere', () => {
  for (const [network, command] of [
    [WIFI, '`hg network trust`'],
    [{ ...WIFI, gatewayMac: null, identified: false }, '`hg mesh invite`'],
  ] as const) {
    const local = { version: '0.4.0', port: 9000, firewall: 'macos' as const, hasKey: false, networks: [network] }
    const hints = [untrustedNotice([network])?.hint, explainUnreached('untrusted-network', PI, local).hint]
    for (const hint of hints) assert.equal(/`.*?`/.exec(hint ?? '')?.[0], command)
  }
})
