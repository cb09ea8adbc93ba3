import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Announcement } from '../../../../src/protocols/announcement.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { CoLocatedNodes } from '../../../../src/scheduler/peers/co-located-nodes.ts'
import { announcementOf } from './announcements.ts'

const HERE = 'here' as PeerId
const AWAY = 'away' as PeerId

function matesWith(id: PeerId, facts: Partial<Announcement>) {
  const peer = { id, announcement: announcementOf(facts), connected: true, silentMs: 0, failures: 0 }
  const self = { id: 'me' as PeerId, user: 1000, startedAt: 500 }
  const coLocated = new CoLocatedNodes({ peers: { alive: () => [peer] }, self, isHere: (each) => each === HERE })
  return { has: coLocated.has(peer), offered: coLocated.offered }
}

test('of two users’ nodes on one machine, the first offers its cores', () => {
  assert.deepEqual(matesWith(HERE, { user: 1001, startedAt: 400 }), { has: true, offered: true })
  assert.deepEqual(matesWith(HERE, { user: 1001, startedAt: 600 }), { has: true, offered: false })
  assert.deepEqual(
    matesWith(HERE, { user: 1001, startedAt: 500 }),
    { has: true, offered: true },
    'the smaller id decides',
  )
})

test('other machines, other nodes of this user and nodes without a user ID count for themselves', () => {
  const none = { has: false, offered: false }
  assert.deepEqual(matesWith(AWAY, { user: 1001, startedAt: 400 }), none)
  assert.deepEqual(matesWith(HERE, { user: 1000, startedAt: 400 }), none)
  assert.deepEqual(matesWith(HERE, { user: undefined, startedAt: 400 }), none)
})
