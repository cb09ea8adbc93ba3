import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import { test } from 'node:test'
import { silentLog } from '../../../src/base/log.ts'
import { tablesInMemory } from '../../../src/base/state/tables-file.ts'
import type { RunningJob } from '../../../src/execution/calls/job-log.ts'
import { History } from '../../../src/status/history/history.ts'
import { HISTORY_TABLES } from '../../../src/status/history/history-file.ts'
import { withoutPrivate } from '../../../src/status/shared-activity.ts'
import { SimClock } from '../../sim/clock.ts'

test('peers see a build only while all its known calls are shared, and never a private call', () => {
  const clock = new SimClock()
  const history = new History({ clock, cores: 2, log: silentLog, database: tablesInMemory(HISTORY_TABLES) })
  const running: RunningJob[] = []
  const privacy = { marksFolders: (folders: readonly string[]) => folders.includes('/marked') }
  const shared = withoutPrivate({ history, running: () => running, privacy })
  const job = (build: string, subject: string) => ({ build, subject, startedAt: clock.wallTime() })
  const begin = (build: string, subject: string) =>
    running.push({ ...job(build, subject), progress: {}, isPrivate: subject === 'secret.c' })
  const end = (build: string, subject: string) =>
    history.add(
      { ...job(build, subject), compile: true, place: { at: 'cache', name: 'local' }, phases: { totalMs: 1 } },
      { cwd: '/build', command: ['gcc', subject], costMs: 1, isPrivate: subject === 'secret.c' },
    )
  for (const id of ['empty', 'running', 'ended', 'private-running', 'private-ended', 'marked'])
    history.beginBuild({ id, command: 'make', cwd: `/${id}` })
  begin('running', 'open.c')
  for (const id of ['ended', 'private-running', 'private-ended', 'marked']) end(id, 'open.c')
  begin('private-running', 'secret.c')
  end('private-ended', 'secret.c')

  const subjects = (jobs: Iterable<{ readonly subject: string }>) => Array.from(jobs, ({ subject }) => subject)
  const builds = shared.history.builds(0, 10).map(({ id }) => id)
  assert.deepEqual(builds.sort(), ['ended', 'running'])
  assert.deepEqual(subjects(shared.running()), ['open.c'])
  assert.deepEqual(subjects(shared.history.jobsSince(0, 10)), Array(3).fill('open.c'))
  assert.deepEqual(subjects(shared.history.jobsOf('private-ended', 10)), ['open.c'])
})

test('a later marker hides a project’s jobs, and the builds that have one, until it is removed', () => {
  const clock = new SimClock()
  const history = new History({ clock, cores: 2, log: silentLog, database: tablesInMemory(HISTORY_TABLES) })
  const [own, open] = [resolve('/own'), resolve('/open')]
  let isMarked = false
  const privacy = { marksFolders: (folders: readonly string[]) => isMarked && folders.includes(own) }
  const running = [own, open].map((cwd) => ({ build: undefined, startedAt: 0, subject: 'a.c', cwd, progress: {} }))
  const shared = withoutPrivate({ history, running: () => running, privacy })
  const calls = {
    open: { subject: 'a.c', cwd: open },
    directory: { subject: resolve('/open/a.c'), cwd: own },
    source: { subject: '../own/a.c', cwd: open },
    output: { subject: 'a.c', cwd: open, output: '../own/a.o' },
    option: { subject: 'a.c', cwd: open, command: ['gcc', `-I${own}`] },
  }
  for (const [build, { subject, ...called }] of Object.entries(calls)) {
    history.beginBuild({ id: build, command: 'make', cwd: open })
    history.add(
      { build, subject, startedAt: 1, compile: true, place: { at: 'cache', name: 'local' }, phases: { totalMs: 1 } },
      { command: ['gcc', subject], costMs: 1, ...called },
    )
  }
  const all = Object.keys(calls)
  const seen = () => ({
    jobs: shared.history.jobsSince(0, 10).map(({ build }) => build),
    jobsOfBuilds: all.filter((id) => shared.history.jobsOf(id, 10).length > 0),
    commands: all.filter((id) => shared.history.job(history.jobsOf(id, 1)[0]?.id ?? 0)),
    builds: all.filter((id) => shared.history.builds(0, 10).some((build) => build.id === id)),
    pages: all.filter((id) => shared.history.build(id)),
    running: [...shared.running()].length,
  })
  const before = seen()
  assert.deepEqual(before, { jobs: all, jobsOfBuilds: all, commands: all, builds: all, pages: all, running: 2 })
  isMarked = true
  const rest = ['open', 'option']
  assert.deepEqual(seen(), {
    jobs: rest,
    jobsOfBuilds: rest,
    commands: ['open'],
    builds: rest,
    pages: rest,
    running: 1,
  })
  isMarked = false
  assert.deepEqual(seen(), before)
})

test('peers do not get a link’s command line', () => {
  const clock = new SimClock()
  const history = new History({ clock, cores: 2, log: silentLog, database: tablesInMemory(HISTORY_TABLES) })
  const shared = withoutPrivate({ history, running: () => [], privacy: { marksFolders: () => false } })
  const command = ['gcc', '-Wl,-rpath,/secret/lib', 'a.o']
  const link = { build: undefined, subject: 'a.out', startedAt: 1, compile: false, link: true, phases: { totalMs: 1 } }
  history.add({ ...link, place: { at: 'cache', name: 'local' } }, { cwd: '/build', command, costMs: 1 })
  const [{ id = 0 } = {}] = history.jobsSince(0, 1)
  assert.deepEqual([history.job(id)?.words, shared.history.job(id)?.words], [command, []])
})

test('the history learns late why a result was not stored, and peers do not learn the header', async () => {
  const clock = new SimClock()
  const history = new History({ clock, cores: 2, log: silentLog, database: tablesInMemory(HISTORY_TABLES) })
  const shared = withoutPrivate({ history, running: () => [], privacy: { marksFolders: () => false } })
  const noTree = { reason: 'computed-probe', cause: '/other/a.h' }
  const uncached = { reason: 'changed', cause: '/other/b.h' } as const
  const place = { at: 'local', reason: 'no-peers' } as const
  const { promise: unstored, resolve: refuse } = Promise.withResolvers<typeof uncached>()
  history.add(
    { build: 'b', subject: 'a.c', startedAt: 1, compile: true, place, noTree, phases: { totalMs: 1 } },
    { cwd: resolve('/open'), command: ['gcc', 'a.c'], costMs: 1, unstored },
  )
  history.write()
  refuse(uncached)
  await unstored
  const reasons = (source: typeof shared.history) => source.jobsOf('b', 1).map((job) => [job.noTree, job.uncached])
  assert.deepEqual(reasons(history), [[noTree, uncached]])
  assert.deepEqual(reasons(shared.history), [[{ reason: 'computed-probe' }, { reason: 'changed' }]])
})

test('no reason names a file of a project that was marked later', () => {
  const clock = new SimClock()
  const history = new History({ clock, cores: 2, log: silentLog, database: tablesInMemory(HISTORY_TABLES) })
  const path = resolve('/secret/plan.h')
  let isMarked = false
  const privacy = { marksFolders: (folders: readonly string[]) => isMarked && folders.includes(resolve('/secret')) }
  const shared = withoutPrivate({ history, running: () => [], privacy })
  const here = { at: 'local', reason: 'no-peers' } as const
  const change = { code: 'header-changed', path, count: 2 } as const
  const advice = { why: `${path} is bound to its directory`, remedy: '', needsRecipe: false }
  for (const facts of [
    { place: here, miss: change },
    { place: here, miss: { ...change, code: 'input-changed' } },
    { place: here, miss: { code: 'other-directory', advice } },
    { place: { at: 'cache', name: 'local', noEffect: change } },
    { place: { at: 'local', reason: 'extra-input', cause: path } },
    { place: { at: 'local', reason: 'unknown-option', cause: `-fnew=${path}` } },
  ] as const) {
    const job = { build: 'b', subject: 'a.c', startedAt: 1, compile: true, phases: { totalMs: 1 }, ...facts }
    history.add(job, { cwd: resolve('/open'), command: ['gcc', 'a.c'], costMs: 1 })
  }
  history.beginBuild({ id: 'b', command: `make 'CFLAGS=-O2 -include ${path}'`, cwd: resolve('/open') })
  assert.ok(shared.history.build('b'))
  assert.equal(shared.history.jobsOf('b', 1)[0]?.miss, `header-changed: ${path} and 1 more`)
  isMarked = true
  const jobs = shared.history.jobsOf('b', 10)
  assert.deepEqual([jobs.length, jobs[0]?.miss], [6, 'header-changed'])
  const pages = jobs.map(({ id = 0 }) => shared.history.job(id))
  const seen = [
    jobs,
    pages,
    shared.history.builds(0, 10),
    shared.history.jobsSince(0, 10),
    shared.history.recorded('b'),
  ]
  assert.doesNotMatch(JSON.stringify(seen), /secret|plan/)
})
