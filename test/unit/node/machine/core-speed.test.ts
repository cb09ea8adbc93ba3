import assert from 'node:assert/strict'
import { test } from 'node:test'
import { coreSpeed } from '../../../../src/node/machine/machine-cpu.ts'

/** The speed of a core whose rounds take this long by the clock. */
function speedWith(roundMs: (round: number) => number): number {
  let [now, reads] = [0, 0]
  return coreSpeed(() => {
    // The clock is read before and after each round.
    if (reads % 2 === 1) now += roundMs(reads >> 1)
    reads += 1
    return now
  })
}

test('rounds that a coarse clock did not see make no core faster', () => {
  assert.equal(
    speedWith((round) => ([3, 7, 8].includes(round) ? 0 : 0.5)),
    100_000,
  )
})

test('a core that was busy during most rounds is no slower, or it would get no work from equal machines', () => {
  assert.equal(
    speedWith((round) => (round % 4 === 3 ? 0.5 : 2)),
    100_000,
  )
})
