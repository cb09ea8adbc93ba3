import assert from 'node:assert/strict'
import { test } from 'node:test'
import { QUERY_RETRY_MS } from '../../../src/base/limits/limits.ts'
import type { AnswerUse } from '../../../src/toolchain/answer-checks.ts'
import { Queries, type Query } from '../../../src/toolchain/queries.ts'

/** Queries without tracing, whose answer is the number of runs so far. */
function setUp() {
  const machine = { now: 0, runs: 0 }
  const queries = new Queries({ clock: { now: () => machine.now, wallTime: () => machine.now } })
  const parse = async () => ++machine.runs
  const ask = (changes: Partial<Query<number>> = {}, call?: AnswerUse) =>
    queries.ask({ kind: 'test', inputs: [], dependsOn: 'nothing', argv: ['/bin/cc'], parse, ...changes }, call)
  return { machine, ask }
}

const inBuild = (build: string, confirmedBy?: string) => ({ env: new Map([['HG_BUILD', build]]), confirmedBy })

test('concurrent calls share a query, and later ones get its answer synchronously', async () => {
  const { machine, ask } = setUp()
  assert.deepEqual(await Promise.all([ask(), ask()]), [1, 1])
  machine.now = QUERY_RETRY_MS
  assert.equal(ask(), 1)
})

for (const [what, changes] of Object.entries({
  'a failure': { isFailure: () => true },
  'an answer that cannot be observed': { dependsOn: 'unobservable' },
} as const)) {
  test(`${what} expires`, async () => {
    const { machine, ask } = setUp()
    assert.deepEqual([await ask(changes), await ask(changes)], [1, 1])
    machine.now = QUERY_RETRY_MS
    assert.equal(await ask(changes), 2)
  })
}

test('the answer of a running query is checked too', async () => {
  const { ask } = setUp()
  const holds = () => false
  assert.deepEqual(await Promise.all([ask({ holds }), ask({ holds })]), [1, 2])
})

test('a rejection reaches only the call that asked', async () => {
  const { ask } = setUp()
  const failing = ask({ parse: () => Promise.reject(new Error('broken')) })
  const waiting = ask()
  await assert.rejects(async () => failing, /broken/)
  assert.equal(await waiting, 1)
})

test('directories share an answer unless the command names a relative path', async () => {
  for (const [command, runs] of [
    [{ argv: ['/bin/cc', '-isysroot', '/sdk'], env: { LIBRARY_PATH: '/lib' } }, 1],
    [{ argv: ['/bin/cc', '-isysroot', 'sdk'] }, 2],
    [{ argv: ['/bin/cc', '--sysroot=/proc/self/cwd'] }, 2],
    [{ argv: ['bin/cc'] }, 2],
    [{ env: { LIBRARY_PATH: 'lib' } }, 2],
  ] as const) {
    const { machine, ask } = setUp()
    for (const cwd of ['/one', '/two']) await ask({ ...command, cwd })
    assert.equal(machine.runs, runs, JSON.stringify(command))
  }
})

test('without tracing, each build asks again, unless it has confirmed an answer that would change too', async () => {
  const { ask } = setUp()
  const answers = []
  for (const call of [
    ...['1', '1', '2'].map((build) => inBuild(build)),
    ...[inBuild('3', 'same'), inBuild('4', 'same'), inBuild('5', 'changed')],
  ])
    answers.push(await ask({ dependsOn: 'installation' }, call))
  assert.deepEqual(answers, [1, 1, 2, 3, 3, 4])
})
