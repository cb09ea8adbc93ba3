import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CommandError, EXIT, printError } from '../../../src/cli/exit-codes.ts'

function told(error: unknown) {
  const lines: string[] = []
  const exit = printError(error, { err: (text) => lines.push(text) })
  return { exit, text: lines.join('') }
}

test('an expected error is printed in two lines', () => {
  const { exit, text } = told(new CommandError(EXIT.noNode, 'no node', 'start one'))
  assert.deepEqual([exit, text], [EXIT.noNode, 'error: no node\n  hint: start one\n'])
})

for (const code of ['ENOSPC', 'EDQUOT', 'EROFS', 'EACCES', 'EPERM']) {
  test(`${code} is reported as a system error, not as a bug`, () => {
    const { exit, text } = told(Object.assign(new Error(`${code}: no, mkdir '/state'`), { code }))
    assert.equal(exit, EXIT.failed)
    assert.match(text, new RegExp(`^error: ${code}: no, mkdir '/state'\\n  hint: .*HG_HOME.*\\n$`))
  })
}

test('an unexpected error is printed with its stack', () => {
  const { exit, text } = told(new TypeError('x is undefined'))
  assert.equal(exit, EXIT.failed)
  assert.match(text, /^error: x is undefined\n {2}hint: this is a bug in hybridgrid.*\nTypeError: x is undefined\n/)
})
