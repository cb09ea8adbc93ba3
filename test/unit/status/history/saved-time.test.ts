import assert from 'node:assert/strict'
import { test } from 'node:test'
import { savedMs } from '../../../../src/status/history/builds.ts'

test('a build saves no more than peers and the cache took over, however long its local compiles seem', () => {
  const saved = (savedCpuMs: number) => savedMs({ costMs: 30_000, savedCpuMs, startedAt: 0, endedAt: 10_000 }, 2)
  assert.deepEqual([saved(0), saved(200), saved(20_000)], [undefined, 100, 5_000])
})
