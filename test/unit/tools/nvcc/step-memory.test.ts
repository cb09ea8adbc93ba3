import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { StepMemory } from '../../../../src/tools/nvcc/steps/step-memory.ts'

function stepsWith(usableMemoryBytes: () => number) {
  const memory = new StepMemory({ usableMemoryBytes })
  const running = new Map<string, () => void>()
  const start = async (name: string, bytes: number) => {
    const work = () => new Promise<void>((resolve) => running.set(name, resolve))
    void memory.hold(bytes, work, new AbortController().signal)
    await setImmediate()
  }
  const end = async (name: string) => {
    running.get(name)?.()
    running.delete(name)
    await setImmediate()
  }
  return { start, end, names: () => [...running.keys()] }
}

test('local steps run together only if their peaks fit, although they have used nothing yet', async () => {
  const { start, end, names } = stepsWith(() => 10)
  for (const name of ['a', 'b', 'c']) await start(name, 4)
  assert.deepEqual(names(), ['a', 'b'])
  await end('a')
  assert.deepEqual(names(), ['b', 'c'])
})

test('a step that exceeds the memory runs alone', async () => {
  const { start, end, names } = stepsWith(() => 10)
  await start('large', 20)
  await start('small', 1)
  assert.deepEqual(names(), ['large'])
  await end('large')
  assert.deepEqual(names(), ['small'])
})

test('memory that a running step has taken does not count twice', async () => {
  let usable = 10
  const { start, names } = stepsWith(() => usable)
  await start('a', 5)
  usable = 5
  await start('b', 5)
  assert.deepEqual(names(), ['a', 'b'])
})
