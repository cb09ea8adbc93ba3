import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PEER_REMEMBERED_MS } from '../../../src/base/limits/discovery-limits.ts'
import { expirePeers, type SeenPeer } from '../../../src/base/state/seen-peers.ts'

test('a peer that is present stays however old its entry is, and one that has long been gone is removed', () => {
  const peers = new Map(['desk', 'runner'].map((id) => [id, { seenAt: 0 }]))
  assert.equal(expirePeers(peers, ['desk'], 1_000), false)
  assert.deepEqual([...peers.keys()], ['runner', 'desk'])
  assert.equal(expirePeers(peers, ['desk', 'stranger'], PEER_REMEMBERED_MS), true)
  assert.deepEqual([...peers], [['desk', { seenAt: PEER_REMEMBERED_MS }]])
})

test('an entry of an older version counts as seen now', () => {
  const peers = new Map<string, SeenPeer>([['desk', {}]])
  expirePeers(peers, [], 2 * PEER_REMEMBERED_MS)
  assert.deepEqual([...peers], [['desk', { seenAt: 2 * PEER_REMEMBERED_MS }]])
})
