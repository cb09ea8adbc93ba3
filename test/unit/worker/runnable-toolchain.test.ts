import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { CompileRequest } from '../../../src/protocols/compile.ts'
import { findRunnable, type RunnableToolchainComponents } from '../../../src/worker/runnable-toolchain.ts'
import { inventoryOf } from '../shipping/inventories.ts'

test('a shipped toolchain serves a client with another path only if the request ignores its location', async () => {
  const inventory = inventoryOf('first', [''])
  const request = { toolchain: inventory.id, input: { kind: 'tree', compiler: '/opt/second/bin/gcc' } }
  const found = async (rules: object) => {
    const components = {
      rulesOf: () => rules,
      toolchains: { byId: async () => undefined },
      shipped: { withId: () => [{ inventory, start: async () => ({}) }] },
    }
    const runnable = await findRunnable(components as unknown as RunnableToolchainComponents, request as CompileRequest)
    return typeof runnable === 'string' ? runnable : runnable.toolchain.driver
  }
  assert.equal(await found({}), 'tree-refused')
  assert.equal(await found({ ignoresLocation: () => true }), inventory.driver)
})
