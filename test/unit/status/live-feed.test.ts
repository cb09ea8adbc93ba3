import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { NodeActivity } from '../../../src/status/activity.ts'
import { LiveFeed } from '../../../src/status/live-feed.ts'
import { SimClock } from '../../sim/clock.ts'

/** A node that ends a job each second, and a feed of it. */
function busyNode() {
  const clock = new SimClock()
  const started = clock.wallTime()
  const jobsAfter = (after: number) => {
    const last = Math.floor((clock.wallTime() - started) / 1_000) + 10
    return Array.from({ length: last - after }, (_, index) => {
      const place = { peer: null, way: null, cache: null, reason: null, miss: null }
      return { id: after + 1 + index, build: null, startedAt: 0, subject: 'a.c', compile: true, ...place, phases: {} }
    })
  }
  const asked: number[] = []
  const state = { answers: true }
  const since = async (_moment: number, after: ReadonlyMap<string, number> = new Map()) => {
    asked.push(after.get('pi') ?? 0)
    if (!state.answers) return []
    const jobs = jobsAfter(after.get('pi') ?? 0)
    return [{ id: 'pi', name: 'pi', now: clock.wallTime(), running: [], jobs, builds: [] }] satisfies NodeActivity[]
  }
  return { clock, asked, state, feed: new LiveFeed({ clock, activity: { since }, nodes: () => [], lost: () => [] }) }
}

const numbersIn = (news: string): readonly number[] =>
  JSON.parse(news).activity.flatMap(({ jobs }: NodeActivity) => jobs.map(({ id = 0 }) => id))

test('each subscriber gets each job once, as others join and leave', async () => {
  const { clock, feed } = busyNode()
  const heard: Record<'first' | 'second', number[]> = { first: [], second: [] }
  const leave = await feed.watch((news) => heard.first.push(...numbersIn(news)))
  await clock.run(2_500)
  await feed.watch((news) => heard.second.push(...numbersIn(news)))
  await clock.run(2_000)
  leave?.()
  await clock.run(2_000)
  assert.deepEqual(heard.first, [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14])
  assert.deepEqual(heard.second, [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16])
  await feed.stop()
})

test('a subscriber gets the earlier jobs of a node that missed its first event', async () => {
  const { clock, state, feed } = busyNode()
  const heard: Record<'first' | 'second', number[]> = { first: [], second: [] }
  await feed.watch((news) => heard.first.push(...numbersIn(news)))
  state.answers = false
  await feed.watch((news) => heard.second.push(...numbersIn(news)))
  state.answers = true
  await clock.run(1_500)
  const all = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]
  assert.deepEqual(heard, { first: all, second: all })
  await feed.stop()
})

test('no peer is polled while there are no subscribers', async () => {
  const { clock, asked, feed } = busyNode()
  const leave = await feed.watch(() => undefined)
  await clock.run(1_500)
  leave?.()
  await clock.run(10_000)
  const before = asked.length
  await clock.run(60_000)
  assert.equal(asked.length, before)
  await feed.stop()
})

test('the feed outlives a round in which the activity cannot be read', async () => {
  const clock = new SimClock()
  let broken = true
  const since = async () => (broken ? Promise.reject(new Error('damaged')) : [])
  const feed = new LiveFeed({ clock, activity: { since }, nodes: () => [], lost: () => [] })
  await assert.rejects(feed.watch(assert.fail), /damaged/)
  await clock.run(2_500)
  broken = false
  let heard = 0
  await feed.watch(() => heard++)
  broken = true
  await clock.run(2_500)
  assert.equal(heard, 3)
  await feed.stop()
})
