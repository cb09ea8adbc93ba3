import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { MeshActivity } from '../../../src/status/mesh-activity.ts'
import { SimClock } from '../../sim/clock.ts'

test('a peer that does not answer is asked again soon, and then ever more rarely', async () => {
  const clock = new SimClock()
  const asked: number[] = []
  let second = 0
  const use = () => {
    asked.push(second)
    return Promise.reject(new Error('restarting'))
  }
  const own = { self: 'me' as PeerId, jobs: () => assert.fail(), build: () => null, job: () => null }
  const activity = new MeshActivity({ clock, sessions: { use }, peers: () => ['pi' as PeerId], own })
  for (; second < 100; second++) {
    await activity.build('b')
    await clock.run(1_000)
  }
  assert.deepEqual(asked, [0, 1, 3, 7, 15, 31, 61, 91])
})
