import assert from 'node:assert/strict'
import { test } from 'node:test'
import { shellLine } from '../../../src/base/data/shell-line.ts'

test('only words that a shell would change are quoted', () => {
  assert.equal(shellLine(['make', '-j4', 'CC=g++', 'größe.o'], '/p'), 'make -j4 CC=g++ größe.o')
  assert.equal(shellLine(['cc', '-DA="b c"', "it's", '', '$x'], '/p'), `cc '-DA="b c"' 'it'\\''s' '' '$x'`)
  assert.equal(shellLine(['C:\\cc', '-DA="b"', 'a b\\'], 'C:\\p'), 'C:\\cc "-DA=\\"b\\"" "a b\\\\"')
})
