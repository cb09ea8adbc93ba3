import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PatternIndex } from '../../../../src/look-ahead/speculation/build-files/make-patterns.ts'

test('only patterns with the same beginning are tried, in their own order', () => {
  const index = new PatternIndex()
  for (const pattern of ['a/%.o', 'b/%.o', '%/x.o', 'a/%.c', 'a/x.o%', 'a/x%']) index.add(pattern)
  assert.deepEqual(index.candidatesFor('a/x.o'), ['a/%.o', '%/x.o', 'a/%.c', 'a/x%'])
})
