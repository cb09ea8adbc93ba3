import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PEERS_MAX, UNREACHED_LOGGED_MAX, UNREACHED_RETENTION_MS } from '../../../../src/base/limits/limits.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { UnreachedPeers } from '../../../../src/node/libp2p/unreached-peers.ts'
import { SimClock } from '../../../sim/clock.ts'

const BOX = {
  address: '10.0.0.9:9000',
  name: 'box',
  version: '1.0.0',
  firewall: 'ufw',
  port: 9000,
  cannotReachUs: false,
}
const HERE = { version: '1.0.0', port: 9000, firewall: 'ufw' as const, hasKey: false }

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

test('strangers fill neither memory nor log', () => {
  const { unreached, lines } = aNode()
  for (let id = 0; id < 2 * PEERS_MAX; id++) {
    unreached.heard(String(id), BOX)
    unreached.failed(String(id), 'other-key')
  }
  assert.equal(unreached.list().length, PEERS_MAX)
  assert.equal(lines.length, UNREACHED_LOGGED_MAX)
})

test('a machine that has joined is no longer listed as a member of its former mesh', () => {
  const { unreached } = aNode()
  unreached.heard('tag of an open mesh', { ...BOX, peer: 'box' })
  unreached.failed('tag of an open mesh', 'other-key')
  unreached.reached('another')
  assert.equal(unreached.list().length, 1)
  unreached.reached('box')
  assert.deepEqual(unreached.list(), [])
})

for (const id of ['box', '/ip4/10.0.0.9/tcp/9000']) {
  test(`${id} is listed as refusing while it hangs up after every handshake`, () => {
    const { unreached } = aNode()
    const reasons = () => unreached.list().map(({ reason }) => reason)
    const hangUp = () => {
      unreached.reached(id, 'box')
      unreached.lost('box')
    }
    unreached.heard(id, BOX)
    hangUp()
    assert.deepEqual(reasons(), [], 'it may have been stopping')
    for (const redial of [hangUp, () => unreached.failed(id, 'no-answer'), () => unreached.reached(id, 'box')]) {
      redial()
      assert.deepEqual(reasons(), ['refused'])
    }
    unreached.admitted('box')
    assert.deepEqual(reasons(), [])
    unreached.lost('box')
    unreached.failed(id, 'no-answer')
    assert.deepEqual(reasons(), [], 'a member that leaves has not refused')
  })
}
