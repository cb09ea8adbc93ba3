import assert from 'node:assert/strict'
import { test } from 'node:test'
import { firstError } from '../../../../src/execution/serving/peer-failures.ts'

const messageOf = (stderr: string) => firstError({ exitCode: 1, signal: undefined, stderr: Buffer.from(stderr) })

test('a peer’s message is its first error, without colours or source lines', () => {
  const printed =
    'a.c:1:5: warning: unused\n    1 | f("error: no");\na.c:2:1: \x1b[31merror: \x1b[mno cc1\n    2 | secret\n'
  assert.equal(messageOf(printed), 'a.c:2:1: error: no cc1')
})

test('a peer’s message is short and printable', () => {
  const message = messageOf(`\x07\u202e${'x'.repeat(1_000_000)}`)
  assert.match(message, /^\\u0007\\u202ex{288}…$/)
})

test('a compiler that says nothing is described by how it ended', () => {
  assert.equal(firstError({ exitCode: undefined, signal: 9, stderr: new Uint8Array() }), 'ended by signal 9')
})
