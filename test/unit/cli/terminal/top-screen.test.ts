import assert from 'node:assert/strict'
import { test } from 'node:test'
import { lastBuild, topScreen } from '../../../../src/cli/terminal/top-screen.ts'
import { workerList } from '../../../../src/status/snapshot.ts'
import { announcementOf } from '../../scheduler/peers/announcements.ts'

function seen(name: string, running: number) {
  return { id: name, announcement: announcementOf({ name, slots: 2, running }), latencyMs: 1 }
}

const NODES = workerList({ self: seen('desk', 0), peers: [seen('pi', 1)], coordinator: undefined })
const ACTIVITY = [
  {
    id: 'desk',
    name: 'desk',
    now: 10_000,
    jobs: [],
    running: [
      { build: 'b', startedAt: 8_000, subject: 'src/server.c', peer: 'pi', peerId: 'pi', runs: true },
      { build: 'b', startedAt: 9_000, subject: 'waits.c', peer: null, runs: false },
    ],
    builds: [
      {
        id: 'b',
        command: 'make -j4',
        cwd: '/redis',
        startedAt: 5_000,
        endedAt: null,
        exitCode: null,
        compiles: 50,
        remote: 50,
        cached: 0,
        here: 0,
        byPeer: {},
        costMs: 1,
        savedMs: null,
        expected: { compiles: 100, ms: 10_000 },
      },
    ],
  },
]

test('the screen shows the progress of builds, and what each machine compiles for whom', () => {
  assert.equal(
    topScreen({ now: 10_000, nodes: NODES, activity: ACTIVITY, last: undefined }, { columns: 80, rows: 24 }),
    `hybridgrid  2 machines, 1 of 4 slots busy  (press q to quit)

desk: make -j4: 50 of 100 compiles, 0 cached, about 5.0 s left

desk      0/2  [..]
pi        1/2  [#.]
     2.0 s  src/server.c  for desk`,
  )
})

test('a first build has the progress that its build files tell, and guesses are marked', () => {
  const activity = ACTIVITY.map((node) => ({
    ...node,
    running: node.running.map((job) => ({ ...job, guess: true })),
    builds: node.builds.map((build) => ({ ...build, expected: null, listed: 200 })),
  }))
  const screen = topScreen({ now: 10_000, nodes: NODES, activity, last: undefined }, { columns: 80, rows: 24 })
  assert.match(screen, /50 of 200 compiles, 0 cached, about 15(?:\.0)? s left/)
  assert.match(screen, /src\/server\.c {2}for desk {2}\(compiled ahead\)$/)
})

test('a long path is shortened from its beginning, and keeps its marks', () => {
  const subject = `${'/directory'.repeat(10)}/server.c`
  const activity = ACTIVITY.map((node) => ({
    ...node,
    running: node.running.map((job) => ({ ...job, subject, guess: true })),
  }))
  const screen = topScreen({ now: 10_000, nodes: NODES, activity, last: undefined }, { columns: 80, rows: 24 })
  assert.match(screen, / s {2}…\S+\/server\.c {2}for desk {2}\(compiled ahead\)$/)
})

test('nothing is wider or higher than the terminal', () => {
  const lines = topScreen(
    { now: 10_000, nodes: NODES, activity: ACTIVITY, last: undefined },
    { columns: 24, rows: 5 },
  ).split('\n')
  assert.ok(lines.length < 5 && lines.every((line) => line.length <= 32))
})

test('a machine is busy with the files shown, even before it announces them', () => {
  const nodes = workerList({ self: seen('desk', 0), peers: [seen('pi', 0)], coordinator: undefined })
  const screen = topScreen({ now: 10_000, nodes, activity: ACTIVITY, last: undefined }, { columns: 80, rows: 24 })
  assert.match(screen, /1 of 4 slots busy.*\npi +1\/2 /s)
})

test('the last build stays on the screen until another has ended', () => {
  const ended = (endedAt: number, exitCode: number) =>
    ACTIVITY.map((node) => ({
      ...node,
      builds: node.builds.map((each) => ({ ...each, cached: 7, endedAt, exitCode })),
    }))
  const last = lastBuild(ACTIVITY, lastBuild(ended(8_000, 2)))
  const screen = topScreen({ now: 10_000, nodes: NODES, activity: [], last }, { columns: 80, rows: 24 })
  assert.match(screen, /^Last build failed after 3.0 s: 50 compiles, 7 cached \(desk: make -j4\)$/m)
  assert.equal(lastBuild(ended(9_000, 0), last)?.exitCode, 0)
})

test('a long command gives way to the progress', () => {
  const activity = ACTIVITY.map((node) => ({
    ...node,
    builds: node.builds.map((each) => ({ ...each, command: 'make '.repeat(40) })),
  }))
  assert.match(
    topScreen({ now: 10_000, nodes: NODES, activity, last: undefined }, { columns: 80, rows: 24 }),
    /^desk: make.*…: 50 .* left$/m,
  )
})
