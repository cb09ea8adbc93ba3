import assert from 'node:assert/strict'
import { test } from 'node:test'
import { JobLog } from '../../../src/execution/calls/job-log.ts'
import { type AnswersComponents, answers } from '../../../src/node/answers.ts'
import { SimClock } from '../../sim/clock.ts'

/** A node with one call of the build `b` that is not counted yet. */
function nodeWithPendingCall(launcherClosed = new AbortController().signal) {
  const clock = new SimClock()
  const jobs = new JobLog()
  const records: string[] = []
  const read = () => [...records]
  const handlers = answers({
    clock,
    jobs,
    history: { jobsSince: read, jobsOf: read, commandsOf: read, stats: read },
    lastCall: read,
    recorder: { end: () => undefined },
    privacy: { buildEnded: () => undefined },
  } as unknown as AnswersComponents)
  const counted = jobs.expect('b', launcherClosed)
  const countAfter = async (ms: number) => {
    await clock.run(ms)
    records.push('a.c')
    counted()
  }
  return { ask: (name: string) => handlers.get(name)?.({ build: 'b' }), countAfter }
}

for (const name of ['jobs', 'stats-since', 'last-compile', 'build-jobs', 'build-commands']) {
  test(`"${name}" waits for the calls of a build that has ended, but not for those of a running one`, async () => {
    const { ask, countAfter } = nodeWithPendingCall()
    const during = ask(name)
    assert.deepEqual(ask('build-ended'), {})
    const after = ask(name)
    await countAfter(100)
    assert.deepEqual([await during, await after], [[], ['a.c']])
  })
}

test('a report waits longer for a call whose launcher has exited than for one that outlives its build', async () => {
  const reported = async (ms: number, launcherClosed?: AbortSignal) => {
    const { ask, countAfter } = nodeWithPendingCall(launcherClosed)
    ask('build-ended')
    const answer = ask('jobs')
    await countAfter(ms)
    return answer
  }
  assert.deepEqual(await reported(2_000), [])
  assert.deepEqual(await reported(2_000, AbortSignal.abort()), ['a.c'])
  assert.deepEqual(await reported(4_000, AbortSignal.abort()), [])
})
