import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Slot, Slots } from '../../../../src/base/async/slots.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { isSchedulable, type KnownPeer, type PeerTableListener } from '../../../../src/scheduler/peers/peer-table.ts'
import { type Assignment, Dispatcher } from '../../../../src/scheduler/placing/dispatcher.ts'
import { RelativeSpeeds } from '../../../../src/scheduler/placing/relative-speeds.ts'
import type { ToolchainId } from '../../../../src/toolchain/toolchain.ts'
import { SimClock, settle } from '../../../sim/clock.ts'
import { SimRandom } from '../../../sim/random.ts'
import { announcementOf } from '../peers/announcements.ts'

const GCC = 'gcc' as ToolchainId
const CLANG = 'clang' as ToolchainId
const A = 'a' as PeerId
const B = 'b' as PeerId
const NOBODY: ReadonlySet<PeerId> = new Set()
const JOB = { toolchain: GCC, costMs: 100, memoryBytes: 0 }
const { signal } = new AbortController()

/** A peer with gcc, heard just now. */
function peer(id: PeerId, { slots = 1, failures = 0, silentMs = 0 } = {}): KnownPeer {
  const toolchains = [{ id: GCC, version: 'gcc 12', target: 'x86_64' }]
  const announcement = announcementOf({ slots, running: 0, queued: 0, loadByOthers: 0, toolchains })
  return { id, announcement, connected: true, silentMs, failures }
}

function announcing(peer: KnownPeer, running: number): KnownPeer {
  return { ...peer, announcement: { ...peer.announcement, running } }
}

/** A client with these peers, whose own slots are all taken but `free`. */
async function client(peers: KnownPeer[], { free = 0 } = {}) {
  const clock = new SimClock()
  const listeners = new Set<PeerTableListener>()
  const localSlots = new Slots(2)
  const held: Slot[] = []
  for (let taken = free; taken < 2; taken++) held.push(await localSlots.acquire(signal))
  const subscribe = (listener: PeerTableListener) => {
    listeners.add(listener)
    return () => listeners.delete(listener)
  }
  const relativeSpeeds = new RelativeSpeeds({ clock })
  const table = { alive: () => peers, schedulable: () => peers.filter(isSchedulable), subscribe }
  const dispatcher = new Dispatcher({
    clock,
    random: new SimRandom(1),
    peers: table,
    freeCores: () => localSlots.free,
    localSlots,
    relativeSpeeds,
    costs: { typicalMs: 100 },
    latencyMs: () => undefined,
  })
  localSlots.subscribe(() => dispatcher.localSlotFreed())
  const changed = () => {
    for (const listener of listeners) listener.changed?.(A)
  }
  /** Where jobs went, in that order. */
  const placed: Assignment[] = []
  let asking = 0
  const waiting = () => asking
  const ask = async (toolchain = GCC, tried = NOBODY, until = signal, costMs = 100) => {
    asking++
    try {
      const lease = await dispatcher.acquire({ toolchain, costMs, memoryBytes: 0 }, tried, until)
      placed.push(lease)
      return lease
    } finally {
      asking--
    }
  }
  /** Asks for a place and tells in `served` who got one. */
  const served: string[] = []
  const askFor = (name: string, costMs: number) => {
    void ask(GCC, NOBODY, signal, costMs).then(() => served.push(name))
  }
  const ended = (at: number) => {
    const lease = placed[at]
    assert.equal(lease?.to, 'peer')
    if (lease?.to === 'peer') lease.release()
  }
  return { clock, dispatcher, held, relativeSpeeds, peers, changed, placed, ask, askFor, served, ended, waiting }
}

function places(placed: readonly Assignment[]): readonly string[] {
  return placed.map((lease) => (lease.to === 'peer' ? lease.peer : lease.to === 'local' ? lease.reason : lease.to))
}

test('without peers, or without one that has the compiler, a job runs here, and is told why', async () => {
  assert.deepEqual(await (await client([])).ask(), { to: 'local', reason: 'no-peers' })
  assert.deepEqual(await (await client([peer(A)])).ask(CLANG), { to: 'local', reason: 'no-toolchain' })
})

test('a job goes to a peer with room, and not again to one that failed it', async () => {
  const { ask } = await client([peer(A), peer(B)])
  const first = await ask(GCC, new Set([A]))
  assert.equal(first.to === 'peer' && first.peer, B)
  assert.deepEqual(await ask(GCC, new Set([A, B])), { to: 'local', reason: 'peers-lost' })
})

test('a job that has ended no longer counts, though its peer has not yet said so', async () => {
  for (let round = 0; round < 4; round++) {
    const { clock, peers, ask, ended } = await client([peer(A, { slots: 4 }), peer(B, { slots: 4 })])
    const at = [await ask(), await ask(), await ask(), await ask()]
    const heard = (silentMs: number) => {
      peers.splice(0, 2, ...[A, B].map((id) => announcing(peer(id, { slots: 4, silentMs }), 2)))
    }
    heard(0)
    await clock.run(400)
    heard(400)
    ended(round % 4)
    assert.deepEqual(places([await ask()]), [places(at)[round % 4]])
  }
})

test('looking takes no place', async () => {
  const { dispatcher, ask } = await client([peer(A)])
  for (let looks = 0; looks < 3; looks++)
    assert.deepEqual(dispatcher.look({ toolchain: GCC, costMs: 100, memoryBytes: 0 }), { to: 'peer', peer: A })
  assert.equal((await ask()).to, 'peer')
})

test('a burst of jobs fills peers to one beyond their slots, and the rest waits here', async () => {
  const { placed, ask, waiting } = await client([peer(A), peer(B)])
  for (let job = 0; job < 7; job++) void ask()
  await settle()
  assert.deepEqual(places(placed).toSorted(), ['a', 'a', 'b', 'b'])
  assert.equal(waiting(), 3)
})

test('when a job ends the one that has waited for longest takes its place', async () => {
  const { placed, ask, ended, waiting } = await client([peer(A)])
  for (let job = 0; job < 4; job++) void ask()
  await settle()
  ended(0)
  await settle()
  assert.deepEqual([placed.length, waiting()], [3, 1])
})

test('of those who wait the costliest is served first', async () => {
  const { askFor, served, ended } = await client([peer(A)])
  askFor('runs', 100)
  askFor('queues', 100)
  for (const costMs of [200, 3_000, 50]) askFor(`${costMs}`, costMs)
  await settle()
  ended(0)
  await settle()
  assert.deepEqual(served, ['runs', 'queues', '3000'])
  ended(1)
  ended(2)
  await settle()
  assert.deepEqual(served, ['runs', 'queues', '3000', '200', '50'])
})

test('but who has waited for long goes before who has just come', async () => {
  const { clock, askFor, served, ended } = await client([peer(A)])
  askFor('runs', 100)
  askFor('queues', 100)
  askFor('cheap', 50)
  await clock.run(5_000)
  askFor('dear', 3_000)
  await settle()
  ended(0)
  ended(1)
  await settle()
  assert.deepEqual(served, ['runs', 'queues', 'cheap', 'dear'])
})

test('what other clients run on a peer does not turn the costliest into the last', async () => {
  const hedges = announcing(peer(A, { slots: 4 }), 5)
  const { clock, peers, askFor, served, ended } = await client([hedges])
  askFor('first', 100)
  for (const costMs of [200, 4_000]) askFor(`${costMs}`, costMs)
  await settle()
  await clock.run(10)
  peers.splice(0, 1, announcing(peer(A, { slots: 4 }), 4))
  ended(0)
  await settle()
  assert.deepEqual(served.slice(0, 2), ['first', '4000'])
})

test('with peers that offer nothing a job runs here, whatever else runs here', async () => {
  const { placed, ask } = await client([peer(A, { slots: 0 })])
  void ask()
  await settle()
  assert.deepEqual(places(placed), ['peers-busy'])
})

test('a peer that works at something long gets nothing to queue', async () => {
  const { clock, placed, ask, askFor, ended, waiting } = await client([peer(A), peer(B)])
  askFor('long', 10_000)
  await settle()
  void ask()
  void ask()
  void ask()
  await settle()
  const [long, ...short] = places(placed)
  const other = long === 'a' ? 'b' : 'a'
  assert.deepEqual(short, [other, other])
  await clock.run(9_800)
  assert.equal(waiting(), 1, 'not even when it is nearly done, as far as one can know')
  ended(0)
  await settle()
  assert.equal(places(placed).at(-1), long)
})

test('a compile that takes longer than was thought is not taken to be nearly done', async () => {
  const { clock, placed, ask } = await client([peer(A)])
  void ask()
  await settle()
  await clock.run(20_000)
  void ask()
  await settle()
  assert.equal(placed.length, 1)
})

test('a place given back twice is given back once', async () => {
  const { placed, ask, ended } = await client([peer(A)])
  for (let job = 0; job < 5; job++) void ask()
  await settle()
  ended(0)
  ended(0)
  await settle()
  assert.equal(placed.length, 3)
})

test('a waiting job goes to a peer that joins, and runs locally when all peers are lost', async () => {
  const { peers, changed, placed, ask } = await client([peer(A)])
  for (let job = 0; job < 4; job++) void ask()
  await settle()
  peers.push(peer(B))
  changed()
  await settle()
  assert.deepEqual(places(placed), ['a', 'a', 'b', 'b'])
  void ask()
  await settle()
  peers.length = 0
  changed()
  await settle()
  assert.deepEqual(places(placed).at(-1), 'no-peers')
})

test('a peer that falls silent without a word is noticed by those who wait', async () => {
  const { clock, peers, placed, ask } = await client([peer(A)])
  for (let job = 0; job < 3; job++) void ask()
  await settle()
  peers.length = 0
  await clock.run(1_000)
  assert.deepEqual(places(placed), ['a', 'a', 'no-peers'])
})

test('nothing polls when no job waits', async () => {
  const { clock, ask } = await client([peer(A)])
  await ask()
  await clock.run(1_000)
  assert.equal(clock.pending, 0)
})

test('who stops waiting gets the reason, and takes no place from others', async () => {
  const { placed, ask, ended, waiting } = await client([peer(A)])
  for (let job = 0; job < 2; job++) void ask()
  const controller = new AbortController()
  const given = ask(GCC, NOBODY, controller.signal)
  void ask()
  await settle()
  controller.abort(new Error('the launcher is gone'))
  await assert.rejects(given, /the launcher is gone/)
  assert.equal(waiting(), 1)
  ended(0)
  await settle()
  assert.equal(placed.length, 3)
})

test('who has stopped before it asks is not served', async () => {
  const { ask, waiting } = await client([peer(A)])
  await assert.rejects(ask(GCC, NOBODY, AbortSignal.abort(new Error('the launcher is gone'))), /the launcher is gone/)
  assert.equal(waiting(), 0)
})

test('busy peers and one core free here: one job of a burst runs locally, not all', async () => {
  const { placed, ask } = await client([peer(A)], { free: 1 })
  for (let job = 0; job < 4; job++) void ask()
  await settle()
  assert.deepEqual(places(placed), ['a', 'peers-busy', 'a'])
})

test('a core that was promised and not taken is offered again a moment later', async () => {
  const { clock, placed, ask } = await client([peer(A)], { free: 1 })
  for (let job = 0; job < 4; job++) void ask()
  await clock.run(100)
  assert.deepEqual(places(placed), ['a', 'peers-busy', 'a', 'peers-busy'])
})

test('a core that comes free here is taken by one who waits', async () => {
  const { held, placed, ask, waiting } = await client([peer(A)])
  for (let job = 0; job < 3; job++) void ask()
  await settle()
  assert.equal(waiting(), 1)
  held[0]?.release()
  await settle()
  assert.deepEqual(places(placed), ['a', 'a', 'peers-busy'])
})

test('a peer that failed lately is passed over while there is another', async () => {
  const { placed, ask } = await client([peer(A, { failures: 1 }), peer(B)])
  for (let job = 0; job < 3; job++) void ask()
  await settle()
  assert.deepEqual(places(placed), ['b', 'b'])
})

test('a place is reserved where the job would go now, and counts like any other', async () => {
  const { dispatcher, ask, placed } = await client([peer(A)])
  assert.equal(dispatcher.reserve({ toolchain: GCC, costMs: 100, memoryBytes: 0 }, B), undefined)
  assert.equal(dispatcher.reserve({ toolchain: CLANG, costMs: 100, memoryBytes: 0 }, A), undefined)
  const lease = dispatcher.reserve({ toolchain: GCC, costMs: 100, memoryBytes: 0 }, A)
  assert.equal(lease?.peer, A)
  void ask()
  void ask()
  await settle()
  assert.deepEqual(places(placed), ['a'], 'one may queue there, the other waits')
  assert.equal(
    dispatcher.reserve({ toolchain: GCC, costMs: 100, memoryBytes: 0 }, A),
    undefined,
    'who waits comes first',
  )
  lease?.release()
  await settle()
  assert.deepEqual(places(placed), ['a', 'a'])
})

test('a job that runs elsewhere gets only what stands idle, and holds it', async () => {
  const { dispatcher, ask, ended } = await client([peer(A), peer(B)], { free: 1 })
  const job = { toolchain: GCC, costMs: 100, memoryBytes: 0, kind: 'hedge' } as const
  await ask(GCC, new Set([B]))
  const hedge = dispatcher.tryAcquire(job, new Set([A]))
  assert.equal(hedge?.to === 'peer' && hedge.peer, B)
  assert.equal(dispatcher.tryAcquire(job)?.to, 'local')
  if (hedge?.to === 'peer') hedge.release()
  ended(0)
  const again = dispatcher.tryAcquire(job, new Set([B]))
  assert.equal(again?.to === 'peer' && again.peer, A)
})

test('a job that runs elsewhere takes no place from those that wait', async () => {
  const { dispatcher, ask, waiting } = await client([peer(A)])
  for (let job = 0; job < 4; job++) void ask()
  await settle()
  assert.ok(waiting() > 0)
  assert.equal(dispatcher.tryAcquire({ ...JOB, kind: 'hedge' }), undefined)
})

test('a job is known to wait behind those that came before it', async () => {
  const { ask, ended, placed } = await client([peer(A)])
  for (let job = 0; job < 2; job++) await ask()
  const waits = () => placed.map((lease) => lease.to === 'peer' && lease.waits?.())
  assert.deepEqual(waits(), [false, true])
  ended(0)
  assert.deepEqual(waits(), [false, false])
})

test('a place where something is compiled ahead is taken', async () => {
  const { dispatcher, ask, placed } = await client([peer(A), peer(B)])
  const lease = dispatcher.tryAcquire({ ...JOB, kind: 'idle' }, new Set([B]))
  await ask()
  if (lease?.to === 'peer') lease.release()
  await ask()
  assert.deepEqual(places(placed), ['b', 'a'])
})

test('jobs that wait for a local slot during a hitch go back to the mesh', async () => {
  const { dispatcher, peers, changed, held } = await client([])
  const all = [1, 2, 3].map(() => dispatcher.acquire({ ...JOB, needsLocalSlot: true }, NOBODY, signal))
  held[0]?.release()
  peers.push(peer(A, { slots: 2 }))
  changed()
  assert.deepEqual(places(await Promise.all(all)), ['no-peers', 'a', 'a'])
})

test('calls and the guesses that may decide the end come before other guesses, and those before compiles on save', async () => {
  const { dispatcher, ask, ended } = await client([peer(A)])
  await ask(GCC, NOBODY, signal, 10_000)
  const jobs = {
    save: { kind: 'idle' },
    guess: { kind: 'guess' },
    asked: { kind: 'guess', asked: Promise.resolve(), costMs: 5_000 },
    call: {},
    hurried: { kind: 'guess', hurried: Promise.resolve(), costMs: 15_000 },
    critical: { kind: 'guess', isCritical: true, keepsSlot: true, costMs: 20_000 },
  } as const
  const served: string[] = []
  const all = Object.entries(jobs).map(async ([name, job]) => {
    const lease = await dispatcher.acquire({ ...JOB, costMs: 10_000, ...job }, NOBODY, signal)
    served.push(name)
    assert.equal(lease.to === 'peer' && lease.keepsSlot, name === 'asked' || name === 'critical', name)
    if (lease.to === 'peer') lease.release()
  })
  await settle()
  ended(0)
  await Promise.all(all)
  assert.deepEqual(served, ['critical', 'hurried', 'call', 'asked', 'guess', 'save'])
})

test('a call goes to a peer where a guess waits, and no longer counts as queued once it has the next slot', async () => {
  const { dispatcher, ask, placed } = await client([peer(A, { slots: 4 })])
  const guess = () => dispatcher.acquire({ ...JOB, kind: 'guess', costMs: 2_000 }, NOBODY, signal)
  const [first] = await Promise.all(Array.from({ length: 5 }, guess))
  void ask()
  void ask()
  await settle()
  const [call] = placed
  assert.ok(first?.to === 'peer' && call?.to === 'peer')
  assert.deepEqual([placed.length, call.waits?.()], [1, true])
  first.release()
  assert.equal(call.waits?.(), false)
})

test("a waiting call takes the slot of another build's latest guess, but not of its own build's", async () => {
  const { dispatcher } = await client([peer(A, { slots: 2 })])
  const long = { ...JOB, costMs: 10_000 }
  const cancelled: string[] = []
  for (const name of ['first', 'last']) {
    const giveWay = () => {
      cancelled.push(name)
      if (lease.to === 'peer') lease.release()
    }
    const lease = await dispatcher.acquire({ ...long, kind: 'guess', build: '1', giveWay }, NOBODY, signal)
  }
  void dispatcher.acquire({ ...long, build: '1' }, NOBODY, signal)
  assert.deepEqual(cancelled, [])
  const other = await dispatcher.acquire({ ...long, costMs: 20_000, build: '2' }, NOBODY, signal)
  assert.deepEqual([other.to, cancelled], ['peer', ['last']])
})

test('a guess that the build waits for gives up if other clients keep the peers full', async () => {
  const full = announcing(peer(A), 1)
  const { clock, dispatcher } = await client([{ ...full, announcement: { ...full.announcement, queued: 1 } }])
  const placed: Assignment[] = []
  void dispatcher
    .acquire({ ...JOB, kind: 'guess', asked: Promise.resolve() }, NOBODY, signal)
    .then((each) => placed.push(each))
  await settle()
  assert.equal(placed.length, 0)
  await clock.run(2_000)
  assert.deepEqual([places(placed), dispatcher.waiting.size], [['nowhere'], 0])
})

test('an event looks at no more jobs when a thousand wait than when a dozen do', async () => {
  const looksWith = async (count: number) => {
    const { dispatcher, ask, ended } = await client([peer(A)])
    await ask(GCC, NOBODY, signal, 10_000)
    let looks = 0
    const job = { ...JOB, costMs: 10_000, backlogMs: () => ++looks }
    for (let each = 0; each < count; each++) void dispatcher.acquire(job, NOBODY, signal)
    looks = 0
    ended(0)
    return looks
  }
  assert.equal(await looksWith(1_000), await looksWith(12))
})

test("jobs that were sent since a peer's announcement count beside those of other clients", async () => {
  const { clock, placed, askFor } = await client([announcing(peer(A, { slots: 16, silentMs: 100 }), 14)])
  await clock.run(1_000)
  for (let job = 0; job < 16; job++) askFor('long', 60_000)
  await settle()
  assert.equal(placed.length, 4, 'two slots, and two places in its queue')
})

test('a silent peer gets nothing, but neither it nor its compiler is called absent', async () => {
  const silent = peer(A, { silentMs: 4_000 })
  const withoutCompiler = { ...peer(B), announcement: { ...peer(B).announcement, toolchains: [] } }
  const slow = { reason: 'no-peers', cause: 'the other machines were slow to answer' }
  for (const [peers, job, expected] of [
    [[silent], JOB, slow],
    [[silent, withoutCompiler], JOB, slow],
    [[silent, withoutCompiler], { ...JOB, toolchain: 'other' as ToolchainId }, { reason: 'no-toolchain' }],
    [[{ ...silent, connected: false }], JOB, { reason: 'no-peers' }],
  ] as const) {
    const { dispatcher } = await client([...peers])
    assert.deepEqual(dispatcher.look(job), { to: 'local', ...expected })
  }
})

test('a job for one peer waits while that peer is silent, until it answers again or is gone', async () => {
  for (const [later, expected] of [
    [[peer(B)], 'peer'],
    [[], 'local'],
  ] as const) {
    const peers = [peer(B, { silentMs: 4_000 })]
    const { dispatcher } = await client(peers)
    const job = { toolchain: GCC, costMs: 100, memoryBytes: 0, only: new Set([B]), remoteOnly: true } as const
    assert.equal(dispatcher.look(job).to, 'wait')
    peers.splice(0, 1, ...later)
    assert.equal(dispatcher.look(job).to, expected)
  }
})

test('a job for one peer waits for that peer, although another peer and a local core are free', async () => {
  const { dispatcher } = await client([peer(A), peer(B)], { free: 2 })
  const job = { toolchain: GCC, costMs: 10_000, memoryBytes: 0, only: new Set([B]), remoteOnly: true } as const
  const first = await dispatcher.acquire(job, NOBODY, signal)
  const later: Assignment[] = []
  void dispatcher.acquire(job, NOBODY, signal).then((lease) => later.push(lease))
  await settle()
  assert.deepEqual([first.to === 'peer' && first.peer, later.length], [B, 0])
  if (first.to === 'peer') first.release()
  await settle()
  assert.deepEqual(
    later.map((lease) => lease.to === 'peer' && lease.peer),
    [B],
  )
})
