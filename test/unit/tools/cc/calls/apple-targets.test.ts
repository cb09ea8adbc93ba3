import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { CompilerFamily } from '../../../../../src/toolchain/toolchain.ts'
import { parseInvocation } from '../../../../../src/tools/cc/calls/parse-invocation.ts'

const MAC = 'arm64-apple-darwin24.5.0'
const LINUX = 'aarch64-linux-gnu'
const FILES = { read: () => undefined, mayBeReplaced: () => true, exists: () => false }

function parse(target: string, line: string, env: Record<string, string> = {}, family: CompilerFamily = 'clang') {
  const call = { family, tool: 'cc', toolchain: { target }, args: line.split(' '), cwd: '/w' }
  const invocation = parseInvocation({ ...call, env: new Map(Object.entries(env)) }, FILES)
  return invocation.kind === 'compile' || invocation.localOnly !== undefined ? 'cacheable' : invocation.reason
}

test('a call that compiles with debug information and links for an Apple target stays whole, for its dSYM', () => {
  assert.equal(parse(MAC, '-g x.c -o x'), 'extra-output')
  assert.equal(parse(MAC, '-g x.c -o x', {}, 'gcc'), 'extra-output')
  assert.equal(parse(LINUX, '-target arm64-apple-ios17 -gline-tables-only x.c'), 'extra-output')
  assert.equal(parse(MAC, '-g conftest.c -o conftest'), 'configure-test')
  for (const line of ['x.c -o x', '-g -g0 x.c -o x', '-g -c x.c', `--target=${LINUX} -g x.c -o x`]) {
    assert.equal(parse(MAC, line), 'cacheable', line)
  }
})

test('SDKROOT keeps a compile local only where the compiler would take its SDK from there', () => {
  const env = { SDKROOT: '/SDK' }
  assert.equal(parse(MAC, '-c x.c', env), 'environment')
  assert.equal(parse(MAC, '-isysroot /SDK -c x.c', env, 'gcc'), 'environment')
  assert.equal(parse(MAC, '-isysroot /SDK -c x.c', env), 'cacheable')
  assert.equal(parse(LINUX, '-c x.c', env), 'cacheable')
})
