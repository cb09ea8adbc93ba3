import assert from 'node:assert/strict'
import { test } from 'node:test'
import { silentLog } from '../../../src/base/log.ts'
import { tablesInMemory } from '../../../src/base/tables-file.ts'
import type { RunningJob } from '../../../src/scheduler/calls/job-log.ts'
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
  assert.deepEqual(subjects(shared.history.jobsSince(0, 10)), Array(4).fill('open.c'))
  assert.deepEqual(subjects(shared.history.jobsOf('private-ended', 10)), ['open.c'])
})
