import assert from 'node:assert/strict'
import { test } from 'node:test'
import { mayHaveLineDirective } from '../../../../src/tools/nvcc/working-directory.ts'

test('a line directive is found in each spelling', () => {
  const spellings = [
    '#line 1',
    '\ufeff# 1',
    'int a;\r %: line 1',
    '??=li\\\nne 1',
    '/*\n*/ # /*\n*/ line 1',
    '#/**/1/**/',
  ]
  for (const text of spellings) assert.ok(mayHaveLineDirective(Buffer.from(`${text} "a.y"\n`)), text)
})

test('comments and other directives are not taken for one', () => {
  for (const text of ['// See bug #12', '#define NAME(line) #line', '# /* Copyright */\n#if 1'])
    assert.ok(!mayHaveLineDirective(Buffer.from(text)), text)
})
