import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { type TestContext, test } from 'node:test'
import { HISTORY_JOBS_MAX, HISTORY_JOBS_MAX_MS, PEERS_MAX } from '../../../../src/base/limits/limits.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { openTables } from '../../../../src/base/state/tables-file.ts'
import type { JobRecord } from '../../../../src/execution/calls/job-log.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { buildProgress, expectedOf } from '../../../../src/status/history/builds.ts'
import { History } from '../../../../src/status/history/history.ts'
import { HISTORY_TABLES } from '../../../../src/status/history/history-file.ts'
import { SimClock } from '../../../sim/clock.ts'

const PEER = { at: 'peer', peer: 'z' as PeerId, name: 'pi', way: 'tree' } as const

function record(facts: Partial<JobRecord>): JobRecord {
  return { build: 'b', startedAt: 0, subject: 'a.c', compile: true, place: PEER, phases: { totalMs: 100 }, ...facts }
}

const CALLED = { cwd: '/project', command: ['/usr/bin/cc', '-c', 'a.c'], costMs: 50 }

function historyIn(context: TestContext, clock = new SimClock()) {
  const folder = mkdtempSync(join(tmpdir(), 'history-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'history.sqlite')
  const open = () =>
    new History({ clock, cores: 2, log: silentLog, database: openTables(file, HISTORY_TABLES, silentLog) })
  return { open, file, clock }
}

test('jobs and builds outlive the node', async (context) => {
  const { open, clock } = historyIn(context)
  const first = open()
  first.beginBuild({ id: 'b', command: 'make -j4', cwd: '/project' })
  first.add(record({}), CALLED)
  first.add(record({ place: { at: 'local', reason: 'not-a-compile' }, compile: false, subject: 'cc' }), CALLED)
  await clock.run(2_000)
  first.endBuild('b', 0)
  await first.stop()

  const second = open()
  assert.deepEqual(second.build('b'), {
    id: 'b',
    command: 'make -j4',
    cwd: '/project',
    startedAt: clock.wallTime() - 2_000,
    endedAt: clock.wallTime(),
    exitCode: 0,
    compiles: 1,
    remote: 1,
    cached: 0,
    here: 0,
    byPeer: { pi: 1 },
    costMs: 100,
    savedCpuMs: 50,
    savedMs: null,
    expected: null,
  })
  const subjects = second.jobsOf('b', 10).map(({ subject, peer, reason }) => [subject, peer ?? reason])
  assert.deepEqual(subjects, [
    ['a.c', 'pi'],
    ['cc', 'not-a-compile'],
  ])
  assert.deepEqual(second.commandsOf('b'), [{ cwd: '/project', words: CALLED.command, source: 'a.c' }])
  await second.stop()
})

test('remembers the option that kept a compile local', async (context) => {
  const history = historyIn(context).open()
  history.add(record({ place: { at: 'local', reason: 'unknown-option', cause: '-fnew' } }), CALLED)
  history.add(record({}), CALLED)
  const jobs = history.jobsOf('b', 10).map(({ peer, cause }) => [peer, cause])
  assert.deepEqual(jobs, [
    [null, '-fnew'],
    ['pi', undefined],
  ])
  await history.stop()
})

test('lists the objects that came from a machine, directly or through the cache', async (context) => {
  const history = historyIn(context).open()
  history.beginBuild({ id: 'b', command: 'make', cwd: '/project' })
  const hit = (id: string) => ({ at: 'cache', name: 'local', producer: { id, name: `name of ${id}` } }) as const
  history.add(record({}), { ...CALLED, output: 'a.o' })
  history.add(record({ place: hit('z'), build: undefined }), { ...CALLED, output: 'out/b.o' })
  history.add(record({ place: hit('y') }), { ...CALLED, output: 'c.o' })
  history.add(record({ place: { at: 'local', reason: 'no-peers' } }), { ...CALLED, output: 'd.o' })
  assert.deepEqual(history.producedBy(['z'], 10), [
    { output: resolve('/project/a.o'), startedAt: 0, build: 'b', command: 'make', cwd: '/project' },
    { output: resolve('/project/out/b.o'), startedAt: 0, build: null, command: null, cwd: null },
  ])
  assert.equal(history.producedBy(['name of y', 'unknown'], 10).length, 1)
  await history.stop()
})

test('a build left open by a killed node ends with its last job', async (context) => {
  const { open, clock } = historyIn(context)
  const killed = open()
  killed.beginBuild({ id: 'b', command: 'make', cwd: '/project' })
  killed.add(record({ startedAt: clock.wallTime() + 500 }), CALLED)
  killed.write()
  const next = open()
  next.start()
  const { endedAt, exitCode, endUnknown } = next.build('b') ?? {}
  assert.deepEqual([endedAt, exitCode, endUnknown], [clock.wallTime() + 600, null, true])
  await Promise.all([killed.stop(), next.stop()])
})

test('a build is predicted from the last one in its directory', async (context) => {
  const { open, clock } = historyIn(context)
  const history = open()
  for (const id of ['one', 'two']) {
    history.beginBuild({ id, command: 'make', cwd: '/project' })
    for (const subject of ['a.c', 'b.c']) history.add(record({ build: id, subject }), CALLED)
    await clock.run(10_000)
    if (id === 'one') history.endBuild(id, 0)
  }
  const build = history.build('two')
  assert.deepEqual(build?.expected, { compiles: 2, ms: 10_000 })
  await history.stop()
})

test('a build is expected to be like the latest that went as far as it has by now', () => {
  const earlier = [
    { command: 'make -j4', compiles: 0, ms: 10 },
    { command: 'make -j 4', compiles: 2, ms: 900 },
    { command: 'make test', compiles: 999, ms: 1 },
    { command: 'make', compiles: 207, ms: 60_000 },
    { command: 'make', compiles: 205, ms: 99_000 },
  ]
  const expected = (command: string, compiles: number) => expectedOf({ command, compiles }, earlier)?.compiles
  assert.deepEqual(
    [0, 2, 3, 206, 208].map((compiles) => expected('make -j8', compiles)),
    [2, 2, 207, 207, 207],
  )
  assert.equal(expected('make install', 0), undefined)
})

test('sums of a build that is watched grow with it', async (context) => {
  const { open } = historyIn(context)
  const watched = open()
  watched.beginBuild({ id: 'b', command: 'make', cwd: '/project' })
  const places = [PEER, { at: 'cache', name: 'pi' }, { at: 'local', reason: 'no-peers' }] as const
  for (const place of places) {
    watched.add(record({ place }), CALLED)
    watched.add(record({ place, compile: false }), CALLED)
    assert.equal(watched.build('b')?.costMs, 100 * (places.indexOf(place) + 1))
  }
  const { compiles, remote, cached, here } = watched.build('b') ?? {}
  assert.deepEqual([compiles, remote, cached, here], [3, 1, 1, 1])
  const fresh = open()
  assert.deepEqual(fresh.build('b'), watched.build('b'))
  await Promise.all([watched.stop(), fresh.stop()])
})

test('numbers of jobs only grow, also when a history is lost', async (context) => {
  const { open, file, clock } = historyIn(context)
  const numbers: number[] = []
  for (let life = 0; life < 2; life++) {
    const history = open()
    for (const subject of ['a.c', 'b.c']) history.add(record({ subject, startedAt: clock.wallTime() }), CALLED)
    const [first, second] = history.jobsSince(0, 10).map(({ id = 0 }) => id)
    numbers.push(first ?? 0, second ?? 0)
    assert.deepEqual(
      history.jobsSince(0, 10, first).map(({ subject }) => subject),
      ['b.c'],
    )
    await history.stop()
    rmSync(file)
    await clock.run(60_000)
  }
  assert.deepEqual(numbers, [...new Set(numbers)].sort())
})

test('the time left follows the last build at first, and the rate of this one in the end', () => {
  const expected = { compiles: 100, ms: 60_000 }
  assert.equal(buildProgress({ compiles: 5, expected: null, startedAt: 0 }, 1), undefined)
  assert.deepEqual(buildProgress({ compiles: 0, expected, startedAt: 0 }, 0), { total: 100, share: 0, leftMs: 60_000 })
  const slow = buildProgress({ compiles: 90, expected, startedAt: 0 }, 180_000)
  assert.ok(slow?.leftMs !== undefined && slow.leftMs > 15_000 && slow.leftMs < 20_000)
})

test('a file is found by its path or the end of it, and the last compile counts', async (context) => {
  const { open } = historyIn(context)
  const history = open()
  history.add(record({ subject: 'src/main.c' }), CALLED)
  history.add(record({ subject: 'src/main.c', place: { at: 'cache', name: 'local' } }), CALLED)
  history.add(record({ subject: 'src/domain.c' }), CALLED)
  for (const asked of ['/project/src/main.c', 'main.c', './src/main.c']) {
    assert.equal(history.lastOf(asked)?.cache, 'local', asked)
  }
  assert.equal(history.lastOf('ain.c'), undefined)
  await history.stop()
})

test('an object leads to the compile that wrote it, even if its source was compiled again', async (context) => {
  const history = historyIn(context).open()
  const compile = (name: string, called: object) =>
    history.add(record({ place: { ...PEER, name } }), { ...CALLED, ...called })
  compile('old', { output: 'build/a.o' })
  compile('recorded', { output: 'build/a.o' })
  compile('named', { command: ['cc', '-c', 'a.c', '-o', 'debug/other.o'] })
  compile('default', {})
  const names = ['build/a.o', resolve('/project/build/a.o'), 'other.o', resolve('/project/a.o'), 'b.o', 'a.c']
  assert.deepEqual(
    names.map((name) => history.lastOf(name)?.peer),
    ['recorded', 'recorded', 'named', 'default', undefined, 'default'],
  )
  assert.equal(history.lastOf('other.o')?.path, resolve('/project/a.c'))
  await history.stop()
})

test('counts are kept by day, long after the jobs are forgotten', async (context) => {
  const { open, clock } = historyIn(context)
  const history = open()
  history.add(record({ startedAt: clock.wallTime() }), CALLED)
  history.write()
  await clock.run(HISTORY_JOBS_MAX_MS + 1_000)
  history.add(record({ startedAt: clock.wallTime(), place: { at: 'cache', name: 'attic' } }), CALLED)
  history.write()
  history.prune()
  assert.equal(history.jobsSince(0, 10).length, 1)
  assert.deepEqual([history.stats().remote, history.stats().cached], [1, 1])
  await history.stop()
})

test('a build is pruned with its last job, but not because it never had any', async (context) => {
  const { open, file, clock } = historyIn(context)
  const first = open()
  for (const id of ['old', 'empty', 'new']) {
    first.beginBuild({ id, command: 'make', cwd: '/project' })
    if (id !== 'empty') first.add(record({ build: id, startedAt: clock.wallTime() }), CALLED)
    first.endBuild(id, 0)
  }
  await first.stop()
  const database = new DatabaseSync(file)
  database.exec(`UPDATE jobs SET id = id + ${HISTORY_JOBS_MAX} WHERE build = 'new'`)
  database.close()

  const second = open()
  second.prune()
  assert.deepEqual(
    ['old', 'empty', 'new'].map((id) => second.build(id)?.compiles),
    [undefined, 0, 1],
  )
  await second.stop()
})

test('what compiles ahead came to is counted by day, too', async (context) => {
  const { open } = historyIn(context)
  const first = open()
  for (const change of [
    { compiles: 1, vainMs: 0.4 },
    { compiles: 1, used: 1, vainMs: 0.8 },
  ])
    first.addAhead(change)
  await first.stop()
  const second = open()
  assert.deepEqual(second.stats().ahead, { compiles: 2, used: 1, vainMs: 1 })
  await second.stop()
})

test('a file of a later version is left as it is, and the node keeps its past in memory', async (context) => {
  const { open, file } = historyIn(context)
  const later = new DatabaseSync(file)
  later.exec('CREATE TABLE things (x); PRAGMA user_version = 99')
  later.close()
  const before = readFileSync(file)
  const history = open()
  history.add(record({}), CALLED)
  assert.equal(history.jobsSince(0, 10).length, 1)
  await history.stop()
  assert.deepEqual(readFileSync(file), before)
})

test('a spoilt file is put aside, and a new one begun', async (context) => {
  const { open, file } = historyIn(context)
  writeFileSync(file, 'this is no database, but long enough to look like one at first sight'.repeat(20))
  const history = open()
  history.add(record({}), CALLED)
  await history.stop()
  assert.ok(existsSync(`${file}.spoilt`))
  const again = open()
  assert.equal(again.jobsSince(0, 10).length, 1)
  await again.stop()
})

test('old days are added up when a node stops, and the totals stay', async (context) => {
  const { open, file, clock } = historyIn(context)
  const first = open()
  for (let day = 0; day < 300; day++) {
    first.add(record({ startedAt: clock.wallTime(), place: { at: 'cache', name: `runner${day}` } }), CALLED)
    await clock.run(86_400_000)
  }
  const { calls, cached } = first.stats()
  await clock.run(100 * 86_400_000)
  first.start()
  await first.stop()
  const database = new DatabaseSync(file)
  const rows = database.prepare("SELECT day FROM days WHERE kind IN ('calls', 'cache')").all()
  database.close()
  assert.equal(rows.length, 1 + PEERS_MAX + 1)
  const second = open()
  assert.partialDeepStrictEqual(second.stats(), { calls, cached })
  await second.stop()
})

test('a running build has the progress that its build files tell', async (context) => {
  const history = historyIn(context).open()
  let left: number | undefined
  history.beginBuild({ id: 'b', command: 'make', cwd: '/project', compilesLeft: () => left })
  history.add(record({ build: 'b' }), CALLED)
  const progressAfter = (ms: number) => {
    const build = history.build('b') ?? assert.fail()
    return buildProgress(build, build.startedAt + ms)
  }
  assert.equal(progressAfter(1_000), undefined)
  left = 99
  assert.deepEqual(progressAfter(1_000), { total: 100, share: 0.01, leftMs: undefined })
  left = 3
  assert.deepEqual(progressAfter(1_000), { total: 4, share: 0.25, leftMs: 3_000 })
  history.endBuild('b', 0)
  assert.equal(progressAfter(1_000), undefined)
  await history.stop()
})

test('an earlier build that had much less to do says nothing about the time left', () => {
  const build = { compiles: 50, listed: 100, startedAt: 0, expected: { compiles: 2, ms: 900 } }
  assert.deepEqual(buildProgress(build, 60_000), { total: 100, share: 0.5, leftMs: 60_000 })
})
