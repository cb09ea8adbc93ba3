import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BuildCounts } from '../../../../src/look-ahead/speculation/build-counts.ts'

test('more cores are suggested only to a long serial build that had no guesses', () => {
  const long = { fitForIdleCores: 30, localMs: 30_000 }
  const builds: readonly Partial<BuildCounts>[] = [
    {},
    { mostRunning: 2 },
    { guessed: 1 },
    { localMs: 2_000 },
    { fitForIdleCores: 1 },
  ]
  const answers = builds.map((counts) => Object.assign(new BuildCounts(), long, counts).isLongAndSerial)
  assert.deepEqual(answers, [true, false, false, false, false])
})
