import assert from 'node:assert/strict'
import { test } from 'node:test'
import { describeBuild } from '../../bench/replay/measured.ts'
import { replay, replayObstacle } from '../../bench/replay/replay.ts'
import { machines } from '../../bench/replay/scenarios.ts'

const SOURCES = 72

test('with all defaults, a wide build runs on every worker, and every call is counted', {
  skip: replayObstacle(),
}, async () => {
  const command = ['make', '-j48']
  const builds = await replay({
    tool: 'hybridgrid',
    workload: { project: 'generated', sources: SOURCES, costs: { compileMs: 3000 } },
    clients: machines(1, 2),
    workers: machines(2, 16),
    builds: [
      { name: 'cold', command },
      { name: 'hit', command, isCached: true },
    ],
  })
  const report = builds.map(describeBuild).join('\n')
  const [cold, hit] = builds
  assert.ok(cold && hit, report)
  for (const { failure, counts } of builds) {
    assert.equal(failure, undefined, report)
    assert.equal(counts['calls'], SOURCES, report)
  }
  for (const worker of ['worker0', 'worker1']) assert.ok((cold.started[worker] ?? 0) >= SOURCES / 6, report)
  assert.ok((cold.counts['remote'] ?? 0) >= (SOURCES * 2) / 3, report)
  assert.equal(hit.counts['cached'], SOURCES, report)
})
