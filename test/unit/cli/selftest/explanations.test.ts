import assert from 'node:assert/strict'
import { test } from 'node:test'
import { notBuiltThere } from '../../../../src/cli/selftest/explanations.ts'
import { LOCAL_REASONS } from '../../../../src/tools/reasons.ts'

const problemOf = (output: string) => notBuiltThere('pi', 'arm64', { exitCode: 1, output, ms: 1 })

test('a peer is not blamed for a --target build that never left this machine', () => {
  const error = `nothing was built: ${LOCAL_REASONS['other-files'].why}`
  assert.deepEqual(problemOf(`hgbuild: error: ${error}\n  hint: start a node\n`), {
    reason: `this machine could not have a program built for arm64: ${error}`,
    remedy: 'start a node',
  })
})

test('a peer is blamed for its refusal and for the errors of its compiler', () => {
  const refusal = 'hgbuild: error: no machine of the mesh can build this for arm64: pi took too long\n  hint: wait\n'
  for (const output of [refusal, 'a.c:1: error: stdio.h not found\n'])
    assert.match(problemOf(output).reason, /^pi did not build a program for arm64: /)
})
