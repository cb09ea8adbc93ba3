import assert from 'node:assert/strict'
import { test } from 'node:test'
import { silentLog } from '../../../../src/base/log.ts'
import type { Announcement } from '../../../../src/protocols/announcement.ts'
import { decodeAnnouncement } from '../../../../src/protocols/announcement-codec.ts'
import { inProcessSessions } from '../../../../src/protocols/in-process-sessions.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { AnnouncementRecipients } from '../../../../src/scheduler/peers/announcement-recipients.ts'
import { SimClock } from '../../../sim/clock.ts'
import { GCC } from '../../worker/worker-rig.ts'
import { announcementOf } from './announcements.ts'

const DRIVERS = ['/usr/bin/gcc', '/usr/lib/llvm-19/bin/clang-tidy']

async function offeredTo(announcement: Announcement): Promise<readonly string[]> {
  const id = 'worker' as PeerId
  const [near, far] = inProcessSessions(id)
  const recipients = new AnnouncementRecipients({
    clock: new SimClock(),
    log: silentLog,
    mesh: { open: async () => near },
    peers: { get: () => ({ id, announcement, connected: true, silentMs: 0, failures: 0 }) },
    clients: { has: () => false },
    loadInterest: { isActive: false },
    describe: () =>
      announcementOf({ shipsToolchains: DRIVERS.map((driver) => ({ id: GCC.id, driver, programs: [] })) }),
  })
  recipients.add(id)
  const frame = (await far.read(2 ** 16)) ?? assert.fail('nothing was announced')
  recipients.remove(id)
  return decodeAnnouncement(frame).shipsToolchains.map(({ driver }) => driver)
}

test('clang-tidy is offered only to versions that can run it', async () => {
  assert.deepEqual(await offeredTo(announcementOf({ tools: { 'clang-tidy': [] } })), DRIVERS)
  assert.deepEqual(await offeredTo(announcementOf({ tools: undefined })), ['/usr/bin/gcc'])
})
