import assert from 'node:assert/strict'
import { test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import type { Call } from '../../../../src/execution/calls/call.ts'
import { fileAccess } from '../../../../src/node/node-basics.ts'
import { type InputAccess, inputAccesses, listedPaths } from '../../../../src/tools/shared/observed/observed-paths.ts'

const { table } = fileAccess(systemClock)
const env = new Map(Object.entries({ PATH: '/tools', TMPDIR: '/scratch' }))
const command = {
  call: { hello: { compiler: '/bin/cc', args: [], cwd: '/project' }, env } as unknown as Call,
  outputs: [],
}

const ACCESSES: readonly InputAccess[] = [
  { kind: 'open', found: 'file', path: '/usr/share/locale/de/text' },
  { kind: 'look-up', found: 'nothing', path: '/tools/as' },
  { kind: 'look-up', found: 'folder', path: '/scratch' },
  { kind: 'open', found: 'folder', path: '/project/data' },
]

function listed(accesses: readonly InputAccess[]): readonly string[] {
  const inputs = inputAccesses({ accesses, remaining: [] }, command)
  assert.ok(!('reason' in inputs))
  return listedPaths(table, command, inputs, table.passes.begin())
}

test('a compiler’s translations and temporary directory are no inputs, and a search of PATH counts by its result', () => {
  assert.deepEqual(listed(ACCESSES), ['program:as', 'names:/project/data'])
})

test('the same accesses count in full if a macro may have made them', () => {
  assert.deepEqual(listed(ACCESSES.map((access) => ({ ...access, isOfPlugin: true }))), [
    'file:/usr/share/locale/de/text',
    'place:/tools/as',
    'place:/scratch',
    'entries:/project/data',
  ])
})
