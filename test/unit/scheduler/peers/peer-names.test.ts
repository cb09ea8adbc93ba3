import assert from 'node:assert/strict'
import { test } from 'node:test'
import { encode } from 'cborg'
import { systemClock } from '../../../../src/base/clock.ts'
import { PEER_REMEMBERED_MS } from '../../../../src/base/limits/discovery-limits.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { PeerNames, storedPeerNames } from '../../../../src/scheduler/peers/peer-names.ts'

async function afterSeeing(stored: readonly object[], present: readonly string[], now: number) {
  let bytes: Uint8Array = encode(stored)
  const write = async (written: Uint8Array) => {
    bytes = written
  }
  const file = { read: () => bytes, write }
  const names = new PeerNames({ clock: systemClock, log: silentLog, file })
  names.seen(present, now)
  await names.flush()
  return storedPeerNames(file).map(({ id, seenAt }) => [id, seenAt])
}

test('a peer that is present stays however old its entry is, and one that has long been gone is removed', async () => {
  const stored = ['desk', 'runner'].map((id) => ({ id, name: id, seenAt: 0 }))
  assert.deepEqual(await afterSeeing(stored, ['desk', 'stranger'], PEER_REMEMBERED_MS), [['desk', PEER_REMEMBERED_MS]])
})

test('an entry of an older version counts as seen now', async () => {
  const now = 2 * PEER_REMEMBERED_MS
  assert.deepEqual(await afterSeeing([{ id: 'desk', name: 'desk' }], [], now), [['desk', now]])
})
