import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AHEAD_PEER_REST_MS } from '../../../../src/base/limits/ahead-limits.ts'
import { idleJob, type OwnSlots } from '../../../../src/look-ahead/ahead/idle-job.ts'
import type { Announcement } from '../../../../src/protocols/announcement.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { PeerTable } from '../../../../src/scheduler/peers/peer-table.ts'
import { SimClock, settle } from '../../../sim/clock.ts'
import { announcementOf } from '../../scheduler/peers/announcements.ts'
import { dispatcherFor } from '../../scheduler/placing/dispatcher-rig.ts'
import { GCC } from '../../worker/worker-rig.ts'

const TOOLCHAINS = [{ id: GCC.id, version: GCC.version, target: GCC.target }]
const COMPILE = { toolchain: GCC.id, costMs: 100, memoryBytes: 1_000 }
const IDLE = { slots: 2, running: 0, loadByOthers: 0, toolchains: TOOLCHAINS }

function meshOf(facts: Readonly<Record<string, Partial<Announcement>>>, own?: OwnSlots) {
  const clock = new SimClock()
  const peers = new PeerTable({ clock })
  const say = (name: string, fact: Partial<Announcement>) => {
    peers.connected(name as PeerId)
    peers.heard(name as PeerId, announcementOf({ ...IDLE, ...fact }))
  }
  for (const [name, fact] of Object.entries(facts)) say(name, fact)
  const dispatcher = dispatcherFor(clock, peers)
  const takesTree = (id: PeerId) => {
    const { takesTrees = false, toolchains = [] } = peers.get(id)?.announcement ?? {}
    return takesTrees && toolchains.length > 0
  }
  const wait = async (signal: AbortSignal, suits = takesTree) => {
    const lease = await dispatcher.acquire(idleJob({ ...COMPILE, suits }, own), new Set(), signal)
    assert.ok(lease.to === 'peer')
    return lease
  }
  /** Undefined if it would have to wait. */
  const take = (suits = takesTree) => {
    const waiting = new AbortController()
    void settle().then(() => waiting.abort())
    return wait(waiting.signal, suits).catch(() => undefined)
  }
  return { clock, dispatcher, wait, say, take }
}

test('only slots that nobody uses are taken', async () => {
  const { take } = meshOf({ pi: { running: 1 }, full: { running: 2 }, queue: { queued: 2 }, at: { ahead: 2 } })
  assert.equal((await take())?.peer, 'pi')
  assert.equal(await take(), undefined)
})

test('nodes that cannot run the job get nothing', async () => {
  const { take, dispatcher } = meshOf({
    text: { takesTrees: false },
    other: { toolchains: [] },
  })
  assert.equal(await take(), undefined)
  assert.equal(dispatcher.hasLender(), true, 'the last would do for another compiler')
  assert.equal(
    dispatcher.hasLender((id) => id === 'absent'),
    false,
  )
})

test('a job may say which peers suit it, and prefers those with its own compiler', async () => {
  const { dispatcher, take } = meshOf({
    other: { toolchains: [], slots: 8 },
    text: { takesTrees: false, slots: 1 },
    trees: {},
  })
  const suits = (id: PeerId) => id !== 'trees'
  assert.deepEqual([(await take(suits))?.peer, (await take(suits))?.peer], ['text', 'other'])
  assert.deepEqual([dispatcher.hasLender(suits), dispatcher.hasLender(() => false)], [true, false])
})

test('whoever waits has a place as soon as a peer says that it is free, or one of ours ends', async () => {
  const { wait, say, take } = meshOf({ pi: { running: 2 } })
  const { signal } = new AbortController()
  const waiting = wait(signal)
  await settle()
  say('pi', { running: 1 })
  const lease = await waiting
  const next = wait(signal)
  await settle()
  assert.equal(await take(), undefined)
  lease.release()
  lease.release()
  assert.equal((await next).peer, 'pi')
})

test('a peer that had no room after all is left alone until it spoke again', async () => {
  const { clock, take } = meshOf({ pi: {} })
  const lease = await take()
  lease?.refused?.()
  lease?.release()
  assert.equal(await take(), undefined)
  await clock.run(AHEAD_PEER_REST_MS)
  assert.equal((await take())?.peer, 'pi')
})

test('this machine comes last, where it is to help at all', async () => {
  const own = { self: 'me' as PeerId, free: () => 1, freeMemoryBytes: () => 2_000, toolchains: () => [GCC.id] }
  const { take } = meshOf({ pi: { slots: 1 } }, own)
  assert.deepEqual([(await take())?.peer, (await take())?.peer, await take()], ['pi', 'me', undefined])
})

test('a slot of this machine is given to the next job as soon as it is released', async () => {
  const own = { self: 'me' as PeerId, free: () => 1, freeMemoryBytes: () => 2_000, toolchains: () => [GCC.id] }
  const { wait, take } = meshOf({}, own)
  const first = await take()
  const next = wait(new AbortController().signal)
  first?.release()
  assert.equal((await next).peer, 'me')
})

test('who stops waiting gets the reason', async () => {
  const { wait } = meshOf({})
  const stopping = new AbortController()
  const waiting = wait(stopping.signal)
  stopping.abort(new Error('outdated'))
  await assert.rejects(waiting, /outdated/)
})

test('a peer that is short of memory keeps what it has for builds', async () => {
  const { take } = meshOf({ short: { freeMemoryBytes: 1_999 } })
  assert.equal(await take(), undefined)
})

test('this machine is looked at again, though it says nothing', async () => {
  let free = 0
  const own = { self: 'me' as PeerId, free: () => free, freeMemoryBytes: () => 2_000, toolchains: () => [GCC.id] }
  const { clock, wait } = meshOf({}, own)
  const waiting = wait(new AbortController().signal)
  await clock.run(5_000)
  free = 1
  await clock.run(1_000)
  assert.equal((await waiting).peer, 'me')
})
