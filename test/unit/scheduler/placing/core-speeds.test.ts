import assert from 'node:assert/strict'
import { test } from 'node:test'
import { speedRatio } from '../../../../src/scheduler/placing/relative-speeds.ts'

const rows: readonly (readonly [string, number, number, number])[] = [
  ['a Raspberry Pi does a fifth of a desktop', 60_000, 300_000, 0.2],
  ['and a desktop five times as much', 300_000, 60_000, 5],
  ['what is measured a little slower is alike', 230_000, 300_000, 1],
  ['a boaster is not believed', 1e15, 300_000, 16],
  ['nor is one that says it does nothing', 0, 300_000, 1],
]
for (const [story, theirs, own, expected] of rows) {
  test(story, () => assert.equal(speedRatio({ coreSpeed: theirs }, { coreSpeed: own }), expected))
}

test('processors of one model are alike, whatever was measured', () => {
  const own = { coreSpeed: 300_000, cpuModel: 1 }
  assert.equal(speedRatio({ coreSpeed: 150_000, cpuModel: 1 }, own), 1)
  assert.equal(speedRatio({ coreSpeed: 150_000, cpuModel: 2 }, own), 0.5)
})
