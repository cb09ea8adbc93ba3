import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PEERS_MAX, UNREACHED_LOGGED_MAX, UNREACHED_RETENTION_MS } from '../../../../src/base/limits/limits.ts'
import { silentLog } from '../../../../src/base/log.ts'
import type { About } from '../../../../src/node/libp2p/mdns-message.ts'
import { UnreachedPeers } from '../../../../src/node/libp2p/unreached-peers.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { SimClock } from '../../../sim/clock.ts'

const BOX = {
  address: '10.0.0.9:9000',
  name: 'box',
  version: '1.0.0',
  firewall: 'ufw',
  port: 9000,
  cannotReachUs: false,
}
const HERE = { version: '1.0.0', port: 9000, firewall: 'ufw' as const }

function aNode() {
  const clock = new SimClock()
  const lines: string[] = []
  const say = (line: string) => void lines.push(line)
  const unreached = new UnreachedPeers({ clock, log: { ...silentLog, info: say, warn: say }, local: () => HERE })
  /** It says that it is there, and two seconds later a call has failed. */
  const callInVain = async (id = 'box') => {
    unreached.heard(id, BOX)
    await clock.run(2_000)
    unreached.failed(id, 'no-connection')
    await clock.run(3_000)
  }
  return { clock, unreached, lines, callInVain }
}

test('a peer seen again after a failed dial is blocked: it is listed, and logged once', async () => {
  const { unreached, lines, callInVain } = aNode()
  await callInVain()
  assert.deepEqual(unreached.list(), [], 'it may have been switched off')
  for (let round = 0; round < 5; round++) await callInVain()
  const [{ reason, address, problem, hint } = {}, ...others] = unreached.list()
  assert.deepEqual([reason, address, others], ['no-connection', BOX.address, []])
  assert.match(`${problem} ${hint}`, /^box at 10\.0\.0\.9:9000 .*firewall.* on box: `sudo ufw allow 9000\/tcp`$/)
  assert.deepEqual(lines, [problem])
})

test('a peer that is reached, or has not been seen for long, is no longer listed', async () => {
  const { clock, unreached, callInVain } = aNode()
  for (const id of ['box', 'other']) for (let round = 0; round < 2; round++) await callInVain(id)
  assert.equal(unreached.list().length, 2)
  unreached.reached('box')
  assert.equal(unreached.list().length, 1)
  await clock.run(UNREACHED_RETENTION_MS)
  assert.deepEqual(unreached.list(), [])
})

test('a peer that is both static and discovered is listed once', () => {
  const { unreached } = aNode()
  const named = { ...BOX, name: undefined }
  for (const [id, stranger] of [
    ['/ip4/10.0.0.9/tcp/9000', named],
    ['tag', BOX],
  ] as const) {
    unreached.heard(id, stranger)
    unreached.failed(id, 'other-key')
  }
  assert.deepEqual(
    unreached.list().map(({ name }) => name),
    ['box'],
  )
})

test('a failed handshake is blamed on the version only if that differs', () => {
  const { unreached } = aNode()
  for (const version of ['1.0.3', '1.1.0']) {
    unreached.heard(version, { ...BOX, version })
    unreached.failed(version, 'other-version')
  }
  assert.deepEqual(
    unreached.list().map(({ problem }) => problem),
    ['box at 10.0.0.9:9000 has not joined this mesh', 'box runs 1.1.0, and this machine 1.0.0'],
  )
})

test('strangers fill neither memory nor log', () => {
  const { unreached, lines } = aNode()
  for (let id = 0; id < 2 * PEERS_MAX; id++) {
    unreached.heard(String(id), BOX)
    unreached.failed(String(id), 'other-key')
  }
  assert.equal(unreached.list().length, PEERS_MAX)
  assert.equal(lines.length, UNREACHED_LOGGED_MAX)
})

const advertisement = (about: Partial<About>) => ({
  instance: 'one',
  peer: 'box' as PeerId,
  addresses: [],
  about: { name: 'box', version: '1.0.0', port: 9000, firewall: undefined, unreached: [], ...about },
})

test('a machine of another mesh is listed until it announces this one, or connects', () => {
  const { unreached } = aNode()
  for (const join of [() => unreached.heard('box', BOX), () => unreached.reached('box')]) {
    unreached.heardInOtherMesh(advertisement({}), '10.0.0.9')
    assert.deepEqual(
      unreached.list().map(({ id, problem }) => [id, problem]),
      [['box', 'box at 10.0.0.9:9000 has not joined this mesh']],
    )
    join()
    assert.deepEqual(unreached.list(), [])
  }
})

for (const [about, advice] of [
  [{ version: '1.0.7' }, /^box at .* has not joined this mesh: to add it, run `hg mesh invite` here/],
  [{ code: 'valid' }, /: it is inviting machines; to join it, run `hg mesh join CODE` here/],
  [{ version: '0.10.0' }, /^box runs 0\.10\.0, and this machine 1\.0\.0.*: upgrade box; then, to add it/],
  [{ version: '1.10.0' }, /: upgrade this machine; then, to add it/],
] as const) {
  test(`a machine of another mesh with ${JSON.stringify(about)} comes with the way to join`, () => {
    const { unreached } = aNode()
    unreached.heardInOtherMesh(advertisement(about), '10.0.0.9')
    assert.match(
      unreached
        .list()
        .map(({ problem, hint }) => `${problem}: ${hint}`)
        .join(),
      advice,
    )
  })
}
