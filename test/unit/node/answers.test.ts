import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { systemClock } from '../../../src/base/clock.ts'
import { type AnswersComponents, answers } from '../../../src/node/answers.ts'
import { JobLog } from '../../../src/scheduler/calls/job-log.ts'

/** A node with one call of the build `b` that is not counted yet. */
function nodeWithPendingCall() {
  const jobs = new JobLog()
  const records: string[] = []
  const read = () => [...records]
  const handlers = answers({
    clock: systemClock,
    jobs,
    history: { jobsSince: read, jobsOf: read, commandsOf: read, stats: read },
    lastCall: read,
    recorder: { end: () => undefined },
    privacy: { buildEnded: () => undefined },
  } as unknown as AnswersComponents)
  const counted = jobs.expect('b')
  const count = () => {
    records.push('a.c')
    counted()
  }
  return { ask: (name: string) => handlers.get(name)?.({ build: 'b' }), count }
}

for (const name of ['jobs', 'stats-since', 'last-compile', 'build-jobs', 'build-commands']) {
  test(`"${name}" waits for the calls of a build that has ended, but not for those of a running one`, async () => {
    const { ask, count } = nodeWithPendingCall()
    const during = ask(name)
    assert.deepEqual(ask('build-ended'), {})
    const after = ask(name)
    await setImmediate()
    count()
    assert.deepEqual([await during, await after], [[], ['a.c']])
  })
}

test('a call that outlives its build does not hold up reports for ever', async () => {
  const { ask } = nodeWithPendingCall()
  ask('build-ended')
  assert.deepEqual(await ask('jobs'), [])
})
