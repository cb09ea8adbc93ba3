import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NOTHING_YET, withNews } from '../../../src/page/store.ts'
import type { NodeActivity } from '../../../src/status/activity.ts'

function activity(now: number, ids: readonly number[]): NodeActivity {
  const jobs = ids.map((id) => {
    const place = { peer: null, way: null, cache: null, reason: null, miss: null }
    return { id, build: null, startedAt: now - 10, subject: `${id}.c`, compile: true, ...place, phases: {} }
  })
  return { id: 'a', name: 'pi', now, running: [], jobs, builds: [] }
}

const idsOf = (mesh: typeof NOTHING_YET) => mesh.activity.get('a')?.jobs.map(({ id }) => id)

test('events add to the state, and a job sent twice counts once', () => {
  const first = withNews(NOTHING_YET, { now: 1_000, nodes: [], lost: [], activity: [activity(1_000, [1, 2])] })
  const second = withNews(first, { now: 2_000, nodes: [], lost: [], activity: [activity(2_000, [2, 3])] })
  assert.deepEqual(idsOf(second), [1, 2, 3])
})

test('a node that is gone keeps its jobs for an hour', () => {
  const known = withNews(NOTHING_YET, { now: 1_000, nodes: [], lost: [], activity: [activity(1_000, [1])] })
  const later = withNews(known, { now: 60_000, nodes: [], lost: [], activity: [] })
  assert.deepEqual(idsOf(later), [1])
  assert.deepEqual(idsOf(withNews(later, { now: 3_700_000, nodes: [], lost: [], activity: [] })), undefined)
})
