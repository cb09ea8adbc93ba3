import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { nextTurn } from '../../../../src/base/clock.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { tablesInMemory } from '../../../../src/base/state/tables-file.ts'
import { buildText } from '../../../../src/cli/commands/why-build.ts'
import { type CalledWith, JobLog, type JobRecord } from '../../../../src/execution/calls/job-log.ts'
import type { Announcement } from '../../../../src/protocols/announcement.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { BuildRecorder, IDE_PAUSE_MS } from '../../../../src/status/history/build-recorder.ts'
import { History } from '../../../../src/status/history/history.ts'
import { HISTORY_TABLES } from '../../../../src/status/history/history-file.ts'
import { showsAsFailed } from '../../../../src/status/reasons.ts'
import { SimClock } from '../../../sim/clock.ts'
import { SimRandom } from '../../../sim/random.ts'
import { announcementOf } from '../../scheduler/peers/announcements.ts'

function node(t: TestContext, others: readonly Partial<Announcement>[] = []) {
  const clock = new SimClock()
  const history = new History({ clock, log: silentLog, cores: 1, database: tablesInMemory(HISTORY_TABLES) })
  const peers = () => others.map((each) => ({ id: each.name as PeerId, announcement: announcementOf(each) }))
  const recorder = new BuildRecorder({
    clock,
    random: new SimRandom(1),
    history,
    jobs: new JobLog(),
    peers,
    ownLoad: () => 0,
    self: { name: 'mac', cores: 1 },
  })
  t.after(() => recorder.stop())
  const compile = async (record: Partial<JobRecord>, called: Partial<CalledWith> = {}) => {
    const job = {
      build: undefined,
      startedAt: clock.wallTime(),
      subject: 'a.c',
      compile: true,
      phases: { totalMs: 2_000 },
    }
    await clock.run(2_000)
    recorder.add(
      { ...job, place: { at: 'local', reason: 'no-toolchain' }, ...record },
      { cwd: '/p', command: ['cc'], costMs: 2_000, toolchains: ['own'], ...called },
    )
  }
  return { clock, history, recorder, compile }
}

test('a build remembers what kept each peer from helping', async (t) => {
  const { clock, recorder, compile } = node(t, [
    { name: 'laptop', slots: 0, unavailable: 'on-battery' },
    { name: 'pi', slots: 3 },
    { name: 'pc', slots: 2, running: 2, tools: { 'clang-tidy': ['own' as never] } },
  ])
  recorder.begin({ id: 'b', command: 'make \u001b[2J', cwd: '/p' })
  await compile({ build: 'b', subject: '\u001b.c' })
  assert.equal(recorder.explainLast(), null)
  recorder.end('b', 2)
  const text = buildText(recorder.explainLast() ?? assert.fail(), clock.wallTime())
  for (const line of [
    /failed after 2\.0 s/,
    /^mac \* +1 core +1 +100 %/m,
    /^laptop .* on battery$/m,
    /^pi .* lacked this/m,
    /^pc .* stayed on mac$/m,
  ])
    assert.match(text, line)
  assert.ok(!text.includes('\u001b'))
})

test('the compiles of an IDE form builds, but typed compiles and mistyped commands do not', async (t) => {
  const { clock, history, recorder, compile } = node(t)
  for (const isScripted of [true, true, false]) await compile({}, { isScripted })
  await clock.run(IDE_PAUSE_MS)
  await compile({ exitCode: 1 }, { isScripted: true })
  recorder.begin({ id: 'typo', command: 'mkae', cwd: '/p' })
  recorder.end('typo', 127)
  assert.equal(recorder.explainLast()?.build.exitCode, 1)
  assert.deepEqual(
    history.builds(0, 9).map(({ compiles, startedAt, endedAt }) => [compiles, (endedAt ?? 0) - startedAt]),
    [
      [1, 2_000],
      [2, 4_000],
    ],
  )
})

test('the days count the CPU time that was saved, and the work for each client', async (t) => {
  const { history, compile } = node(t)
  await compile({ place: { at: 'cache', name: 'local', onSave: true } })
  await compile({})
  for (const cpuMs of [10.2, 30]) history.addServed('pc', cpuMs)
  const { savedCpuMs, byClient, cpuMsByClient } = history.stats()
  assert.deepEqual([savedCpuMs, byClient, cpuMsByClient], [{ cache: 2_000, peer: 0 }, { pc: 2 }, { pc: 40 }])
  assert.deepEqual(
    history.jobsSince(0, 9).map(({ onSave }) => onSave),
    [true, undefined],
  )
})

test('a call without an exit code has failed if it left no output and its build failed', async (t) => {
  const { history, recorder, compile } = node(t)
  const failures = async (build: string, exitCode: number | null) => {
    const link = (subject: string) =>
      compile({ build, subject, compile: false, link: true }, { cwd: import.meta.dirname })
    recorder.begin({ id: build, command: 'make', cwd: '/p' })
    await link('missing')
    await link('.') // Like /dev/null, it is no file whose time could tell.
    await compile({ build, subject: 'unclear.c' }, { command: ['cc', '@options'] })
    recorder.end(build, exitCode)
    await link('late')
    await nextTurn()
    assert.equal(history.build(build)?.endUnknown, undefined)
    return history
      .jobsOf(build, 10)
      .filter(showsAsFailed)
      .map(({ subject }) => subject)
  }
  assert.deepEqual(await failures('failed', 2), ['missing', 'late'])
  assert.deepEqual([await failures('succeeded', 0), await failures('interrupted', null)], [[], []])
})
