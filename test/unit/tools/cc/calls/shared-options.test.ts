import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseCommandLine } from '../../../../../src/tools/cc/calls/command-line.ts'
import { sharedOptions } from '../../../../../src/tools/cc/calls/shared-options.ts'

const parse = (words: string) => parseCommandLine('clang', words.split(' '), false)

test('an option has the same effects when it is met again', () => {
  const words = '-O2 -Iinc -includefirst.h -fstack-usage -fsanitize-ignorelist=list.txt -fprofile-use -MD -c a.c'
  assert.deepEqual(parse(words), parse(words))
})

test('a known option is no option after `--`, or as the value of another', () => {
  assert.equal(parse('-O3 -c a.c').options.length, 1)
  assert.deepEqual(parse('-c -- -O3').options, [])
  assert.equal(parse('-c a.c -o -O3').output, '-O3')
})

test('calls share a list only if their options are equal', () => {
  const listOf = (words: string) => sharedOptions(parse(words).options)
  const first = listOf('-O2 -Wall -c a.c')
  assert.equal(listOf('-O2 -Wall -c b.c'), first)
  for (const other of ['-Wall -O2', '-O2', '-O2 -Wall -g']) assert.notEqual(listOf(`${other} -c a.c`), first)
  assert.equal(listOf('-O2 -Wall -c c.c'), first)
})
