import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { PausedCompiler } from '../../../../../src/tools/cc/incremental/paused-compiler.ts'
import { PausedCompilers } from '../../../../../src/tools/cc/incremental/paused-compilers.ts'
import { SimClock } from '../../../../sim/clock.ts'

function pool(incrementalMemory: number) {
  const clock = new SimClock()
  const machine = { usableBytes: 1_000 }
  const paused = new PausedCompilers({
    clock,
    settings: { incrementalMemory },
    usableMemoryBytes: () => machine.usableBytes,
  })
  const add = (command: string) => {
    const compiler = {
      init: { padded: {} },
      savedMs: 1,
      memoryBytes: 100,
      isClosed: false,
      close: () => (compiler.isClosed = true),
    }
    paused.add(command, compiler as unknown as PausedCompiler)
  }
  const kept = () => [...'abc'].filter((command) => paused.of(command).length > 0).join('')
  return { clock, machine, paused, add, kept }
}

test('beyond the limit, the least recently used compiler ends', () => {
  const { paused, add, kept } = pool(250)
  for (const command of 'ab') add(command)
  paused.noteUse('a', paused.of('a')[0] ?? assert.fail())
  add('c')
  assert.equal(kept(), 'ac')
})

test('compilers end when memory is short, and after half an hour without use', async () => {
  const { clock, machine, add, kept } = pool(1_000)
  for (const command of 'abc') add(command)
  machine.usableBytes = 150
  await clock.run(2_500)
  assert.equal(kept(), 'bc')
  machine.usableBytes = 250
  await clock.run(29 * 60_000)
  assert.equal(kept(), 'bc')
  await clock.run(2 * 60_000)
  assert.equal(kept(), '')
})
