import assert from 'node:assert/strict'
import { test } from 'node:test'
import { conditionFor, differingInputs, meetsCondition } from '../../../../src/tools/commands/context.ts'

test('a result ignores only the inputs in which two runs have differed, also by being unset', () => {
  const [first, second] = [
    ['mhost=1', 'mkernel=1', 'vUSER=1'],
    ['mhost=2', 'mkernel=1', 'vBUILD_ID=2', 'vUSER=1'],
  ]
  const condition = conditionFor(second, differingInputs(first, second))
  assert.deepEqual(condition.ignored, ['mhost', 'vBUILD_ID'])
  const others = {
    'new values': ['mhost=3', 'mkernel=1', 'vBUILD_ID=3', 'vUSER=1'],
    'another kernel': ['mhost=1', 'mkernel=2', 'vUSER=1'],
    'one more variable': [...first, 'vWINDOWID=1'],
    'one less': first.slice(0, -1),
  }
  const allowed = Object.entries(others).flatMap(([name, context]) => (meetsCondition(context, condition) ? name : []))
  assert.deepEqual(allowed, ['new values'])
})
