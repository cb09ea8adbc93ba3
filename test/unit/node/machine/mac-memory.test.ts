import assert from 'node:assert/strict'
import { test } from 'node:test'
import { macFreeBytes } from '../../../../src/node/machine/machine-memory.ts'
import { SimClock } from '../../../sim/clock.ts'

const VM_STAT = `Mach Virtual Memory Statistics: (page size of 16384 bytes)
Pages free:                                3000.
Pages active:                            250000.
Pages inactive:                          240000.
Pages speculative:                         1000.
Pages throttled:                              0.
Pages wired down:                         90000.
Pages purgeable:                           2000.
"Translation faults":                 900000000.
File-backed pages:                       200000.
Anonymous pages:                         291000.
`

test('on macOS, unused and reclaimable pages count as free', async () => {
  const clock = new SimClock()
  let told: string | undefined = VM_STAT
  let asked = 0
  const ask = async () => {
    asked += 1
    return told
  }
  const free = macFreeBytes({ clock }, ask, () => 7)
  assert.equal(free(), 7, 'before the system has answered')
  await clock.run(1_000)
  assert.equal(free(), 205_000 * 16_384)
  assert.equal(asked, 1, 'it is not asked at each announcement')
  for (told of [undefined, 'something else']) {
    await clock.run(10_000)
    free()
    await clock.run(0)
    assert.equal(free(), 7, 'when it tells nothing')
  }
})
