import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { plain } from '../../../bench/contenders/plain.ts'
import { keptResults } from '../../../bench/document/write-results.ts'
import type { Step } from '../../../bench/main-suites/main-suite.ts'
import { planSessions } from '../../../bench/main-suites/plan.ts'
import { Recorder } from '../../../bench/main-suites/recorder.ts'
import { DESK_SUITES } from '../../../bench/suites/desk.ts'
import { redisSuite, serialSuite } from '../../../bench/suites/main-suites.ts'

describe('the plan of the main suites', () => {
  const planned = (only: readonly string[], rounds?: number, suites = [redisSuite, serialSuite]) => {
    const plan = planSessions(suites, { only, rounds, quick: false })
    if (typeof plan === 'string') return plan
    return plan.map(({ suite, entry }) => `${suite.name} ${entry.contender.name}`)
  }

  test('lets all tools take turns, and runs everything once before anything twice', () => {
    const round = [
      ...['redis plain', 'redis ccache', 'redis hybridgrid', 'redis distcc'],
      ...['serial-less plain', 'serial-less hybridgrid', 'serial-less hybridgrid-j4'],
    ]
    assert.deepEqual(planned([]), [...round, ...round, ...round])
  })

  test('runs only the named tools, also where they are optional', () => {
    assert.deepEqual(planned(['distcc'], 1), ['redis distcc', 'serial-less distcc'])
    assert.equal(planned(['sccache']), 'none of the chosen main suites has sccache')
    assert.deepEqual(planned(['hybridgrid-serial']), ['redis hybridgrid-serial'])
  })

  test('repeats the plain builds of the desk in every round', () => {
    const round = ['desk-curl plain', 'desk-curl distcc', 'desk-cpython plain', 'desk-cpython distcc']
    assert.deepEqual(planned(['plain', 'distcc'], 2, DESK_SUITES.slice(1)), [...round, ...round])
  })
})

test("a new measurement replaces only that tool's runs, unless it is added to them", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'hg-bench-results-'))
  t.after(() => rm(folder, { recursive: true }))
  const place = { folder, file: 'BENCHMARKS.md', data: 'data' }
  const measure = async (options: { add: boolean }, ...runs: (readonly [string, Step, number])[]) => {
    const recorder = new Recorder(place, { ...options, quick: false, machine: 'm', revision: 'r', path: '' })
    for (const [name, step, value] of runs) {
      const contender = { ...plain, name, version: [process.execPath, '--version'] }
      const entry = { contender, machines: 1, jobs: 4, steps: [step], runs: 'on request' } as const
      await recorder.record({ suite: redisSuite, entry }, step, { value, fault: null, remote: null })
    }
    const [result] = await keptResults(place, [redisSuite])
    return result?.tables.map(({ rows }) =>
      rows.map((row) => [row.contender, ...row.runs.map(({ value }) => value)].join(' ')),
    )
  }
  const first = await measure({ add: false }, ['b', 'edit', 1], ['a', 'cold', 2], ['b', 'cold', 3], ['a', 'cold', 4])
  assert.deepEqual(first, [['a 2 4', 'b 3'], ['b 1']])
  assert.deepEqual(await measure({ add: false }, ['a', 'cold', 5]), [['a 5', 'b 3'], ['b 1']])
  assert.deepEqual(await measure({ add: true }, ['a', 'cold', 6]), [['a 5 6', 'b 3'], ['b 1']])
})
