import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LOCAL_CAUSES } from '../../../../src/action/local-reason.ts'
import { sha256 } from '../../../../src/base/data/digest.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { capacity, type PlacementPeer } from '../../../../src/scheduler/placing/peer-loads.ts'
import { type PlacementJob, place } from '../../../../src/scheduler/placing/placement.ts'
import type { ToolchainId } from '../../../../src/toolchain/toolchain.ts'
import { SimRandom } from '../../../sim/random.ts'

const GCC = sha256('gcc') as ToolchainId
const CLANG = sha256('clang') as ToolchainId
const JOB: PlacementJob = { toolchain: GCC, costMs: 200, memoryBytes: 100, beforeMs: 0, tried: new Set<PeerId>() }
const BUSY_HERE = { freeCores: 0, relativeSpeed: 1 }
const FREE_HERE = { ...BUSY_HERE, freeCores: 2 }
const SLOW_HERE = { ...FREE_HERE, relativeSpeed: 0.2 }

function peer(id: string, facts: Partial<Omit<PlacementPeer, 'id'>> = {}): PlacementPeer {
  return {
    id: id as PeerId,
    toolchains: new Set([GCC]),
    slots: 4,
    running: 0,
    queued: 0,
    loadByOthers: 0,
    lent: 0,
    lends: 'queue',
    inFlight: 0,
    waitingGuesses: 0,
    remainingMs: 0,
    speed: 1,
    relativeSpeed: 1,
    roomBytes: 1_000,
    latencyMs: 1,
    failures: 0,
    ...facts,
  }
}

/** A peer that has as many as it takes, for so long. */
const full = (id: string, remainingMs: number, facts: Partial<PlacementPeer> = {}) =>
  peer(id, { running: 4, inFlight: 4, remainingMs, ...facts })
const tried = (...ids: string[]) => ({ ...JOB, tried: new Set(ids as PeerId[]) })
const to = (id: string) => ({ to: 'peer', peer: id })
const here = (reason: string) => ({ to: 'local', reason })
const stays = (cause: keyof typeof LOCAL_CAUSES) => ({ ...here('peers-busy'), cause: LOCAL_CAUSES[cause] })
const LONG_GUESS: PlacementJob = { ...JOB, kind: 'guess', isCritical: true }
const GUESS_WAITS = { running: 5, inFlight: 5, waitingGuesses: 1 }
const WAIT = { to: 'wait' }

function placed(job: PlacementJob, peers: readonly PlacementPeer[], local: typeof FREE_HERE) {
  const placement = place(job, peers, local, new SimRandom(1))
  return placement.to === 'wait' ? WAIT : placement
}

type Story = readonly [string, PlacementJob, readonly PlacementPeer[], typeof FREE_HERE, unknown]
const STORIES: readonly Story[] = [
  ['without peers a job runs here', JOB, [], BUSY_HERE, here('no-peers')],
  [
    'an idle core comes first while guesses fill the peers',
    { ...JOB, prefersLocal: true },
    [peer('a')],
    FREE_HERE,
    stays('guesses'),
  ],
  ['unless it is far slower', { ...JOB, prefersLocal: true }, [peer('a')], SLOW_HERE, to('a')],
  ['a paused compiler beats a peer', { ...JOB, savedLocallyMs: 120 }, [peer('a')], FREE_HERE, stays('slower')],
  [
    'but not one that is quicker all the same',
    { ...JOB, savedLocallyMs: 120 },
    [peer('a', { speed: 3, relativeSpeed: 3 })],
    FREE_HERE,
    to('a'),
  ],
  [
    "another client's guesses go on while a local core is idle",
    JOB,
    [peer('a', { lent: 4 })],
    FREE_HERE,
    stays('busy'),
  ],
  ['a guess leaves a core idle while a peer has room', { ...JOB, kind: 'guess' }, [peer('a')], FREE_HERE, to('a')],
  [
    'a guess takes a core when the peers are full',
    { ...JOB, kind: 'guess' },
    [full('a', 800)],
    FREE_HERE,
    stays('busy'),
  ],
  ['a long guess waits for a faster peer', LONG_GUESS, [full('a', 40_000, { speed: 2 })], FREE_HERE, WAIT],
  ['a long guess stays if peers are slower', LONG_GUESS, [peer('a', { speed: 0.5 })], FREE_HERE, stays('slower')],
  [
    'or need it preprocessed',
    { ...LONG_GUESS, needsPreprocessing: () => true },
    [peer('a')],
    FREE_HERE,
    stays('critical'),
  ],
  ['but not if one is as good a place', LONG_GUESS, [peer('a')], FREE_HERE, to('a')],
  ['a call overtakes the guesses that wait at a peer', JOB, [full('a', 40_000, GUESS_WAITS)], BUSY_HERE, to('a')],
  ['unless that peer is slow', JOB, [full('a', 40_000, { ...GUESS_WAITS, relativeSpeed: 0.3 })], BUSY_HERE, WAIT],
  [
    'a job that cannot run locally waits for slots',
    { ...JOB, waitsForRoom: true },
    [peer('a', { slots: 0 })],
    BUSY_HERE,
    WAIT,
  ],
  [
    'a compiler that no peer has runs here',
    JOB,
    [peer('a', { toolchains: new Set([CLANG]) })],
    BUSY_HERE,
    here('no-toolchain'),
  ],
  ['a job that all failed runs here', tried('a'), [peer('a')], FREE_HERE, here('peers-lost')],
  ['a job whose last peer has left meanwhile runs here', tried('a'), [], FREE_HERE, here('peers-lost')],
  ['a free peer goes before free cores here', JOB, [peer('a')], FREE_HERE, to('a')],
  ['a peer that failed the job is passed over', tried('a'), [peer('a'), peer('b', { running: 3 })], FREE_HERE, to('b')],
  ['the least loaded is taken', JOB, [peer('a', { running: 2 }), peer('b', { running: 1 })], FREE_HERE, to('b')],
  [
    'load is measured by size',
    JOB,
    [peer('a', { running: 1 }), peer('b', { running: 3, slots: 16 })],
    FREE_HERE,
    to('b'),
  ],
  [
    'jobs that are not announced yet count',
    JOB,
    [peer('a', { inFlight: 2 }), peer('b', { running: 1 })],
    FREE_HERE,
    to('b'),
  ],
  [
    'a slot that stands idle goes before one that was lent',
    JOB,
    [peer('a', { lent: 3 }), peer('b', { running: 1 }), peer('c', { lent: 4 })],
    FREE_HERE,
    to('b'),
  ],
  ['but that one is free, too', JOB, [peer('a', { lent: 4 })], BUSY_HERE, to('a')],
  ['jobs that are announced are not counted twice', JOB, [peer('a', { running: 3, inFlight: 3 })], FREE_HERE, to('a')],
  [
    'cores that others use are left to them',
    JOB,
    [peer('a', { loadByOthers: 2, running: 2, inFlight: 2, remainingMs: 400 })],
    FREE_HERE,
    stays('busy'),
  ],
  ['a peer whose people use all cores still has one for us', JOB, [peer('a', { loadByOthers: 4 })], FREE_HERE, to('a')],
  ['when all peers are full a free core here is used', JOB, [full('a', 400)], FREE_HERE, stays('busy')],
  [
    'when nothing is free one job may stand behind a full peer',
    JOB,
    [peer('a', { running: 4, inFlight: 4 })],
    BUSY_HERE,
    to('a'),
  ],
  ['but no more than one', JOB, [peer('a', { running: 4, queued: 1, inFlight: 5 })], BUSY_HERE, WAIT],
  ['a client with nothing there may always queue one', JOB, [peer('a', { running: 4, queued: 6 })], BUSY_HERE, to('a')],
  [
    'so may one with less than its share, however long the wait',
    JOB,
    [full('a', 80_000, { inFlight: 1 })],
    BUSY_HERE,
    to('a'),
  ],
  ['unless the queue is full', JOB, [peer('a', { running: 4, queued: 64 })], BUSY_HERE, WAIT],
  [
    'a peer without memory for it is passed over',
    JOB,
    [peer('a', { roomBytes: 99 }), peer('b', { running: 3 })],
    FREE_HERE,
    to('b'),
  ],
  [
    'without memory anywhere a free core here is used',
    JOB,
    [peer('a', { roomBytes: 99, running: 1, remainingMs: 2_000 })],
    FREE_HERE,
    stays('memory'),
  ],
  [
    'what runs there may leave some when it ends',
    JOB,
    [peer('a', { roomBytes: 99, running: 1, remainingMs: 2_000 })],
    BUSY_HERE,
    WAIT,
  ],
  ['but where nothing runs none will come', JOB, [peer('a', { roomBytes: 99 })], BUSY_HERE, stays('memory')],
  [
    'a slow machine gets what it ends in time',
    JOB,
    [peer('a', { relativeSpeed: 0.7 }), full('b', 400)],
    BUSY_HERE,
    to('a'),
  ],
  ['and no more', JOB, [peer('a', { relativeSpeed: 0.1 }), full('b', 400)], BUSY_HERE, to('b')],
  ['a peer that offers nothing is not waited for', JOB, [peer('a', { slots: 0 })], BUSY_HERE, stays('slots')],
  [
    'nor does it stand before one that failed lately',
    JOB,
    [peer('a', { slots: 0 }), peer('b', { failures: 1 })],
    BUSY_HERE,
    to('b'),
  ],
  [
    'a peer that failed lately is avoided',
    JOB,
    [peer('a', { failures: 1 }), peer('b', { running: 3 })],
    FREE_HERE,
    to('b'),
  ],
  ['but is better than none', JOB, [peer('a', { failures: 3 })], FREE_HERE, to('a')],
  ['even for a free core here', JOB, [peer('a', { failures: 1 }), full('b', 400)], FREE_HERE, stays('busy')],
  ['other clients make a peer full, too', JOB, [peer('a', { running: 4, remainingMs: 400 })], FREE_HERE, stays('busy')],
  [
    'what waits here before a job makes a slow core worth it',
    { ...JOB, beforeMs: 8_000 },
    [full('a', 400, { inFlight: 5 })],
    SLOW_HERE,
    stays('busy'),
  ],
  ['a core here that is slow is none, when a peer is soon free', JOB, [full('a', 400)], SLOW_HERE, to('a')],
  ['a long wait is worth a slow core', JOB, [full('a', 8_000)], SLOW_HERE, stays('busy')],
  ['but not for a long compile', { ...JOB, costMs: 4_000 }, [full('a', 8_000)], SLOW_HERE, WAIT],
  ['a job goes behind those that end first', JOB, [full('a', 2_000), full('b', 400)], BUSY_HERE, to('b')],
  ['and where compiles are fast', JOB, [full('a', 800, { relativeSpeed: 0.5 }), full('b', 800)], BUSY_HERE, to('b')],
  ['behind long compiles it does not queue', JOB, [full('a', 20_000), full('b', 20_000)], BUSY_HERE, WAIT],
  [
    'a fast peer goes before a slow one',
    JOB,
    [peer('a', { relativeSpeed: 0.3 }), peer('b', { running: 3 })],
    FREE_HERE,
    to('b'),
  ],
  ['a slow one before a queue', JOB, [peer('a', { relativeSpeed: 0.3 }), full('b', 8_000)], BUSY_HERE, to('a')],
  [
    'but not before one that is soon over',
    JOB,
    [peer('a', { relativeSpeed: 0.3 }), full('b', 100)],
    BUSY_HERE,
    to('b'),
  ],
  ['and before a free core here', JOB, [peer('a', { relativeSpeed: 0.3 })], FREE_HERE, to('a')],
  ['but not one that is starved', JOB, [peer('a', { relativeSpeed: 0.2 })], FREE_HERE, stays('slower')],
  [
    'but not a machine with slower cores',
    JOB,
    [peer('a', { speed: 0.3, relativeSpeed: 0.3 })],
    FREE_HERE,
    stays('slower'),
  ],
  ['unless there is no free core here', JOB, [peer('a', { speed: 0.3, relativeSpeed: 0.3 })], BUSY_HERE, to('a')],
  ['or that does even less', JOB, [peer('a', { speed: 0.3, relativeSpeed: 0.3 })], SLOW_HERE, to('a')],
  ['a brief job does not leave a free core', { ...JOB, brief: true }, [peer('a')], FREE_HERE, stays('brief')],
  ['unless that is shared with others', { ...JOB, brief: true }, [peer('a')], SLOW_HERE, to('a')],
  [
    'a long compile rather waits for a fast peer',
    { ...JOB, costMs: 4_000 },
    [peer('a', { relativeSpeed: 0.3 }), full('b', 8_000)],
    BUSY_HERE,
    WAIT,
  ],
  [
    'and does not go behind another at a slow one meanwhile',
    { ...JOB, costMs: 4_000 },
    [full('a', 100, { relativeSpeed: 0.3 }), full('b', 8_000)],
    BUSY_HERE,
    WAIT,
  ],
]

for (const [story, job, peers, local, expected] of STORIES) {
  test(story, () => assert.deepEqual(placed(job, peers, local), expected))
}

test('equals share the work, and the nearer get more of it', () => {
  const random = new SimRandom(5)
  const peers = [
    peer('near', { latencyMs: 0.2 }),
    peer('far', { latencyMs: 5 }),
    peer('unknown', { latencyMs: undefined }),
  ]
  const counts = new Map<string, number>()
  for (let round = 0; round < 900; round += 1) {
    const placement = place(JOB, peers, FREE_HERE, random)
    if (placement.to === 'peer') counts.set(placement.peer, (counts.get(placement.peer) ?? 0) + 1)
  }
  const [near = 0, far = 0, unknown = 0] = peers.map(({ id }) => counts.get(id))
  assert.ok(near > far && far > unknown && unknown > 50, `near ${near}, far ${far}, unknown ${unknown}`)
})

test('queues of equal length are drawn from', () => {
  const random = new SimRandom(7)
  const peers = [full('a', 400), full('b', 400), full('c', 400)]
  const drawn = new Set<string>()
  for (let round = 0; round < 60; round += 1) {
    const placement = place(JOB, peers, BUSY_HERE, random)
    if (placement.to === 'peer') drawn.add(placement.peer)
  }
  assert.equal(drawn.size, 3)
})

test('a burst fills all peers by their size and leaves the rest to wait', () => {
  const random = new SimRandom(3)
  const inFlight = new Map([
    ['small', 0],
    ['large', 0],
  ])
  const peers = () => [
    peer('small', { slots: 2, inFlight: inFlight.get('small') ?? 0 }),
    peer('large', { slots: 8, inFlight: inFlight.get('large') ?? 0 }),
  ]
  let waiting = 0
  for (let job = 0; job < 30; job += 1) {
    const placement = place(JOB, peers(), BUSY_HERE, random)
    if (placement.to === 'peer') inFlight.set(placement.peer, (inFlight.get(placement.peer) ?? 0) + 1)
    else waiting += 1
  }
  assert.deepEqual(
    [[...inFlight], waiting],
    [
      [
        ['small', 3],
        ['large', 10],
      ],
      17,
    ],
  )
})

test('capacity is whole, at least one, and nothing where nothing is offered', () => {
  const of = (slots: number, loadByOthers: number) => capacity({ slots, loadByOthers })
  assert.deepEqual([of(4, 0), of(4, 0.3), of(4, 1.6), of(4, 9), of(0, 0)], [4, 4, 2, 1, 0])
})

const IDLE: readonly (readonly [
  string,
  ReturnType<typeof tried>,
  readonly PlacementPeer[],
  typeof FREE_HERE,
  unknown,
])[] = [
  ['a free slot of another peer', tried('a'), [peer('a'), peer('b', { running: 3 })], FREE_HERE, to('b')],
  ['a core here, when all peers are busy', tried('a'), [peer('a'), full('b', 10)], FREE_HERE, stays('busy')],
  [
    'a core here, when others lack the compiler',
    tried('a'),
    [peer('b', { toolchains: new Set([CLANG]) })],
    FREE_HERE,
    here('peers-lost'),
  ],
  ['none, when all are needed', tried('a'), [peer('a'), full('b', 10)], BUSY_HERE, WAIT],
  ['none at a peer that failed', tried(), [peer('b', { failures: 1 })], BUSY_HERE, here('peers-lost')],
]
for (const [name, job, peers, local, expected] of IDLE) {
  test(`an idle place for a job that runs elsewhere: ${name}`, () =>
    assert.deepEqual(placed({ ...job, kind: 'hedge' }, peers, local), expected))
}
