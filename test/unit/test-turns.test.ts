import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SLOW_SUITES, type SlowSuite } from '../runner/slow-suites.ts'
import { commandsOf, LEVELS } from '../runner/test-levels.ts'
import { headingOf, nextIndex, timesIn } from '../runner/test-times.ts'
import { requestedTurn, selectSuites, TURNS } from '../runner/turns.ts'

const NAMES = commandsOf(LEVELS).map(({ name }) => name.replaceAll('\\', '/'))

test('the turns run every test between them, and each runs those that guard against wrong results', () => {
  const leftOut = Array.from({ length: TURNS }, (_, at) => at + 1).map(
    (turn) => selectSuites(SLOW_SUITES, NAMES, new Map(), { turn, changedPaths: [] }).leftOut,
  )
  assert.notDeepEqual(leftOut.flat(), [])
  assert.deepEqual(
    NAMES.filter((name) => leftOut.every((names) => names.includes(name))),
    [],
  )
  assert.doesNotMatch(
    leftOut.flat().join('\n'),
    /^integration.*(oracle|random-projects|repeats|-inputs|unchecked|privacy)/m,
  )
})

test('slow suites name only tests that exist', () => {
  for (const start of SLOW_SUITES.flatMap(({ tests }) => tests))
    assert.ok(
      NAMES.some((name) => name.startsWith(start)),
      start,
    )
})

test('changed suites run outside their turn until the budget is spent, unless the base is known', () => {
  const seconds = { long: 2900, short: 200, edited: 100, same: 1 }
  const suites = Object.keys(seconds).map(
    (name): SlowSuite => ({ name, tests: [`lan: test/${name}`], code: new RegExp(`^src/${name}`) }),
  )
  const times = new Map(
    Object.entries(seconds).map(([name, seconds]) => [`lan: test/${name}`, { seconds, cpuSeconds: seconds }]),
  )
  const changedPaths = ['src/long.ts', 'src/short.ts', 'test/edited']
  const { leftOut, report } = selectSuites(suites, [...times.keys()], times, { turn: TURNS, changedPaths })
  assert.deepEqual(leftOut, ['lan: test/same', 'lan: test/long'])
  assert.match(report, /same .* left out: unchanged\n.*\n.*src\/short.ts has changed\n.*long .* over the budget/)
  const sinceBase = selectSuites(suites, [...times.keys()], times, { turn: TURNS, changedPaths, hasBase: true })
  assert.deepEqual(sinceBase.leftOut, ['lan: test/same'])
})

test('all suites run unless a turn is asked for, and a mistyped turn is an error', () => {
  assert.equal(requestedTurn({}), undefined)
  assert.throws(() => requestedTurn({ HG_TEST_TURN: '6' }), /1 to 5, auto or all/)
})

test('the times in a log start the busiest command beside the one that waits longest', () => {
  const times = new Map([
    ['lan: short', { seconds: 2, cpuSeconds: 1.5 }],
    ['lan: busy', { seconds: 60, cpuSeconds: 90 }],
    ['lan: waiting', { seconds: 80, cpuSeconds: 5 }],
  ])
  assert.deepEqual(timesIn(Array.from(times, ([name, time]) => headingOf(name, time)).join('\n✔ a test\n')), times)
  assert.deepEqual(
    [0, 1].map((slot) => nextIndex([...times.keys()], times, slot)),
    [1, 2],
  )
})
