import assert from 'node:assert/strict'
import { test } from 'node:test'
import { announcedReason } from '../../../../../src/action/local-reason.ts'
import { parseInvocation } from '../../../../../src/tools/cc/calls/parse-invocation.ts'
import { reasonText } from '../../../../../src/tools/reasons.ts'
import { filesOf } from './command-table.ts'

function causeOf(line: string, variables: Readonly<Record<string, string>> = {}): string | undefined {
  const env = new Map(Object.entries(variables))
  const call = { family: 'clang', tool: 'clang', args: line.split(' '), cwd: '/w', env } as const
  const invocation = parseInvocation(call, filesOf(new Map()))
  assert(invocation.kind === 'local', line)
  return invocation.cause
}

test('the first option that keeps a compile local is named, with its value', () => {
  for (const option of ['-fnew-idea=3', '-mllvm -stats', '-Xclang -load', '-Wa,--new', '-save-temps', '-MJ a.json'])
    assert.equal(causeOf(`-O2 ${option} -fplugin=x.so -c a.c`), option)
  assert.equal(causeOf('-MD -MMD -c a.c'), '-MD -MMD')
})

test('no option is blamed for a source in another language', () => {
  assert.equal(causeOf('-c -O2 a.f90'), undefined)
})

test('a variable is named without its value', () => {
  const long = '/x'.repeat(9_000)
  const variables = { COMPILER_PATH: '/x', LD_PRELOAD: 'libfaketime.so', PWD: '/w/.', SDKROOT: '/x', CPATH: long }
  for (const [name, value] of Object.entries(variables)) assert.equal(causeOf('-c a.c', { [name]: value }), name)
})

test('the message is one short line, whatever the option holds', () => {
  const message = announcedReason(
    'unknown-option',
    reasonText('unknown-option', 'cc'),
    causeOf(`-fnew\n${'x'.repeat(9_000)} -c a.c`),
  )
  assert.match(message, /^\[local unknown-option\] .*: -fnew.{1,150}\n$/)
})
