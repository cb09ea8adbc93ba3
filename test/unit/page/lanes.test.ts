import assert from 'node:assert/strict'
import { test } from 'node:test'
import { endedBar, runningBars } from '../../../src/page/bars.ts'
import { joinNarrow, type PlacedBar, TimelineLanes } from '../../../src/page/lanes.ts'
import type { NodeActivity } from '../../../src/status/activity.ts'
import type { JobStatus } from '../../../src/status/job-listing.ts'

type Running = NodeActivity['running'][number]

function job(id: number, from: number, to: number, facts: Partial<JobStatus> = {}): JobStatus {
  const place = { build: null, peer: 'pi', way: 'tree', cache: null, reason: null, miss: null, exitCode: 0 }
  return { id, startedAt: from, subject: `${id}.c`, compile: true, ...place, phases: { totalMs: to - from }, ...facts }
}

function atWork(subject: string, runsMs: number, facts: Partial<Running> = {}): Running {
  return { build: null, startedAt: 0, subject, peer: 'pi', peerId: 'pi', runs: true, runsMs, ...facts }
}

function activity(now: number, jobs: readonly JobStatus[], running: readonly Running[] = []): NodeActivity {
  return { id: 'me', name: 'desk', now, builds: [], jobs, running }
}

const placesOf = (bars: readonly PlacedBar[]) => bars.map(({ label, machine, row }) => `${label} ${machine} ${row}`)

test('a compile stands on the machine that did it, for as long as it was there', () => {
  const ended = [
    job(7, 1_000, 1_100, { phases: { totalMs: 100, remoteMs: 60 } }),
    job(8, 1_000, 1_100, { peer: null, reason: 'peers-busy', exitCode: 1, phases: { totalMs: 100, localMs: 90 } }),
  ]
  const running = [atWork('b.c', 500, { peer: null, peerId: undefined }), atWork('c.c', 0, { runs: false })]
  const node = activity(9_000, ended, running)
  const bars = [...ended.map((each) => endedBar(node, each)), ...runningBars(node)]
  assert.deepEqual(
    bars.map(({ machine, from, to, outcome, link }) => [machine, from, to, outcome, link]),
    [
      ['pi', 1_040, 1_100, 'peer', '#/compiles/me/7'],
      ['me', 1_010, 1_100, 'failed', '#/compiles/me/8'],
      ['me', 8_500, 9_000, 'running', undefined],
    ],
  )
})

test('a compile that failed remotely and succeeded locally did not fail', () => {
  const outcome = (exitCode: number | null) =>
    endedBar(activity(0, []), job(1, 0, 1, { peer: null, reason: 'remote-failed', exitCode })).outcome
  assert.deepEqual([0, 1, null].map(outcome), ['here', 'failed', 'failed'])
})

test('overlapping jobs get rows of their own, and later ones take the first free row', () => {
  const lanes = new TimelineLanes()
  const other = job(4, 0, 10, { peer: 'attic' })
  lanes.add([activity(200, [job(1, 0, 100), job(2, 50, 150), job(3, 120, 200), other])], 200)
  assert.deepEqual(placesOf(lanes.between(0, 200)), ['1.c pi 0', '3.c pi 0', '2.c pi 1', '4.c attic 0'])
  assert.deepEqual(placesOf(lanes.between(160, 200)), ['3.c pi 0'])
})

test('a compile stays in its row when it ends, whatever ended before it', () => {
  const lanes = new TimelineLanes()
  lanes.add([activity(1_000, [], [atWork('long.c', 900), atWork('9.c', 500)])], 1_000)
  assert.deepEqual(placesOf(lanes.between(0, 1_000)), ['long.c pi 0', '9.c pi 1'])
  const known = [job(9, 500, 1_100)]
  lanes.add([activity(2_000, known, [atWork('long.c', 1_900), atWork('next.c', 100)])], 2_000)
  const long = job(10, 100, 2_500, { subject: 'long.c' })
  lanes.add([activity(3_000, [...known, long])], 3_000)
  assert.deepEqual(placesOf(lanes.between(0, 3_000)), ['long.c pi 0', '9.c pi 1'])
})

test('compiles that wait at a worker take no more rows than it has slots', () => {
  const lanes = new TimelineLanes()
  const machines = [{ id: 'pi', name: 'pi', slots: 2 }]
  const running = [1, 2, 3, 4, 5].map((id) => atWork(`${id}.c`, 50))
  lanes.add([activity(50, [], running)], 50, machines)
  assert.deepEqual(placesOf(lanes.between(0, 50)), ['1.c pi 0', '2.c pi 1'])
  const ended = [job(1, 0, 100), job(2, 0, 110), job(3, 0, 200), job(4, 0, 210)]
  lanes.add([activity(250, ended, [atWork('5.c', 250)])], 250, machines)
  assert.deepEqual(
    lanes.between(0, 250).map(({ label, row, from }) => `${label} ${row} ${from}`),
    ['1.c 0 0', '3.c 0 100', '2.c 1 0', '4.c 1 110', '5.c 0 200'],
  )
})

test('an hour of a thousand short compiles a minute has no more bars than pixels, and is forgotten', () => {
  const many = Array.from({ length: 60_000 }, (_, index) => job(index + 1, index * 60, index * 60 + 50))
  const lanes = new TimelineLanes()
  lanes.add([activity(3_600_000, many)], 3_600_000)
  const joined = joinNarrow(lanes.between(0, 3_600_000), 3_600)
  assert.ok(joined.length <= 1_000, `${joined.length} bars`)
  assert.equal(
    joined.reduce((sum, { count }) => sum + count, 0),
    60_000,
  )
  lanes.add([activity(7_300_000, many)], 7_300_000)
  assert.equal(lanes.between(0, 7_300_000).length, 0)
})

test('neighbours of another colour or far away stay apart', () => {
  const lanes = new TimelineLanes()
  lanes.add([activity(9_001, [job(1, 0, 1), job(2, 5, 6, { exitCode: 1 }), job(3, 9_000, 9_001)])], 9_001)
  assert.equal(joinNarrow(lanes.between(0, 9_001), 100).length, 3)
})

test('a finished guess stays on the timeline until its build asks for it', () => {
  const lanes = new TimelineLanes()
  const shown = () => lanes.between(0, 9_000).map(({ label, row, outcome }) => `${label} ${row} ${outcome}`)
  const guess = (subject: string) => atWork(subject, 900, { guess: true })
  lanes.add([activity(1_000, [], [guess('1.c'), guess('2.c')])], 1_000)
  lanes.add([activity(2_000, [], [guess('3.c')])], 2_000)
  assert.deepEqual(shown(), ['1.c 0 guess', '2.c 1 guess', '3.c 0 guess'])
  lanes.add([activity(3_000, [job(1, 100, 1_050, { subject: '2.c' })])], 3_000)
  assert.deepEqual(shown(), ['1.c 0 guess', '3.c 0 guess', '2.c 1 peer'])
})

test('machines with one name have a lane each, also after they have left', () => {
  const lanes = new TimelineLanes()
  lanes.add(
    [activity(200, [job(1, 0, 100, { producerId: 'id-1111' }), job(2, 0, 100, { producerId: 'id-2222' })])],
    200,
  )
  assert.deepEqual(
    lanes.between(0, 200).map(({ machine, row }) => `${lanes.nameOf(machine)} ${row}`),
    ['pi (1111) 0', 'pi (2222) 0'],
  )
})
