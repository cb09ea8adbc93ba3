import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PEER_GONE_MS, PEER_QUIET_MS, PEER_RECONNECT_MS } from '../../../src/base/limits/limits.ts'
import { silentLog } from '../../../src/base/log.ts'
import { JobLog } from '../../../src/execution/calls/job-log.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { PeerTable } from '../../../src/scheduler/peers/peer-table.ts'
import { LostPeers } from '../../../src/status/lost-peers.ts'
import { SimClock } from '../../sim/clock.ts'
import { announcementOf } from '../scheduler/peers/announcements.ts'

const PI = 'pi-id' as PeerId

/** A node whose build has a job running on the Pi. */
function building() {
  const [clock, jobs] = [new SimClock(), new JobLog()]
  const peers = new PeerTable({ clock })
  const logged: string[] = []
  const lost = new LostPeers({ clock, peers, jobs, log: { ...silentLog, info: (line) => logged.push(line) } })
  const join = (id = PI) => peers.connected(id) && peers.heard(id, announcementOf({ name: 'pi' }))
  const wait = async (ms: number) => {
    await clock.run(ms)
    peers.sweep()
  }
  join()
  const build = { id: 'build', startedAt: clock.wallTime() }
  jobs.begin({ build: build.id, startedAt: build.startedAt, subject: 'a.c', progress: { at: PI } })
  return { clock, jobs, peers, lost, logged, join, wait, build }
}

test('a silent machine is missed until it returns, even with another id', async () => {
  const { clock, lost, logged, join, wait, build } = building()
  await wait(PEER_QUIET_MS)
  const loss = { id: PI, name: 'pi', lostAt: clock.wallTime(), returnedAt: null }
  assert.deepEqual([lost.missing(), lost.during(build)], [[], [loss]])
  await wait(PEER_GONE_MS)
  assert.deepEqual(lost.missing(), [loss])
  join('new-id' as PeerId)
  assert.deepEqual([lost.missing(), lost.during(build)], [[], [{ ...loss, returnedAt: clock.wallTime() }]])
  assert.deepEqual(logged, ['a machine joined the mesh', 'lost contact with a machine', 'a lost machine is back'])
})

test('a machine that says it is leaving is not missed, except by the build that used it', async () => {
  const { peers, lost, logged, wait, build } = building()
  peers.heard(PI, announcementOf({ name: 'pi', unavailable: 'leaving' }))
  peers.disconnected(PI)
  for (const ms of [0, PEER_RECONNECT_MS]) {
    await wait(ms)
    assert.deepEqual([lost.missing(), lost.during(build).map(({ hasLeft }) => hasLeft)], [[], [true]])
  }
  assert.equal(logged.at(-1), 'a machine left the mesh')
})

test('a quick reconnect is no loss', () => {
  const { peers, lost, join, build } = building()
  peers.disconnected(PI)
  join()
  assert.deepEqual([lost.missing(), lost.during(build)], [[], []])
})

test('a loss concerns only the builds that used the machine, and is forgotten after a day', async () => {
  const { peers, lost, wait, build } = building()
  peers.disconnected(PI)
  await wait(PEER_RECONNECT_MS)
  assert.deepEqual([lost.missing().length, lost.during({ ...build, id: 'other' })], [1, []])
  await wait(86_400_000)
  assert.deepEqual(lost.missing(), [])
})

test('a loss concerns a build that was short of help, although none of its calls had reached the machine', (t) => {
  const { jobs, peers, lost, build } = building()
  peers.disconnected(PI)
  t.mock.method(jobs, 'build', (reason: string) => ({ byPeer: new Map(), byReason: new Map([[reason, 1]]) }))
  const named = ['peers-busy', 'no-peers', 'no-toolchain'].map((id) => lost.during({ ...build, id }).length)
  assert.deepEqual(named, [1, 1, 0])
})
