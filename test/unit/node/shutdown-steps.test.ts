import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ShutdownSteps } from '../../../src/node/shutdown-steps.ts'

test('what was started last ends first, each after the one before', async () => {
  const ended: string[] = []
  const stops = new ShutdownSteps()
  stops.add(() => ended.push('cache'))
  stops.add(async () => {
    await Promise.resolve()
    ended.push('mesh')
  })
  await Promise.all([stops.stop(), stops.stop()])
  assert.deepEqual(ended, ['mesh', 'cache'])
})

test('a failing step does not prevent the others, and is reported', async () => {
  const ended: string[] = []
  const stops = new ShutdownSteps()
  stops.add(() => ended.push('cache'))
  stops.add(() => {
    throw new Error('the mesh would not end')
  })
  await assert.rejects(stops.stop(), /would not end/)
  assert.deepEqual(ended, ['cache'])
})
