import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { LocalJobs } from '../../../../src/scheduler/agent/local-jobs.ts'

const { signal } = new AbortController()

test('local work beyond the -j waits until other work ends, even by failing', async () => {
  const jobs = new LocalJobs({ jobs: 2 })
  const started: PromiseWithResolvers<void>[] = []
  const work = () => {
    const each = Promise.withResolvers<void>()
    started.push(each)
    return each.promise
  }
  for (let call = 0; call < 3; call++)
    jobs
      .begin()
      .hold(work, signal)
      .catch(() => undefined)
  await setImmediate()
  assert.deepEqual([started.length, jobs.begin().localRoom(8)], [2, -1])
  started[0]?.reject(new Error('killed'))
  await setImmediate()
  assert.equal(started.length, 3)
})

test('a build whose calls never filled its -j had no extra parallelism', () => {
  const jobs = new LocalJobs({ jobs: 2 })
  jobs.begin().end()
  jobs.begin()
  assert.equal(jobs.hasLent, false)
  jobs.begin()
  assert.equal(jobs.hasLent, true)
})
