import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withProgramSuffix } from '../../../../../src/tools/cc/plans/target-tool.ts'
import { readProgramCall } from '../../../../../src/tools/cc/programs/program-call.ts'

/** What a call becomes, and writes. */
function madeBy(target: string, line: string): readonly [args: string, outputs: readonly string[]] {
  const args = line.split(' ')
  const call = readProgramCall('cc', 'gcc', args)
  assert.ok(!('refused' in call))
  const { args: made, outputs } = withProgramSuffix({ tool: 'cc', args, outputs: call.outputs }, target)
  return [made.join(' '), outputs]
}

test('a program for Windows gets the suffix that it needs there', () => {
  const windows = (line: string) => madeBy('x86_64-w64-mingw32', line)
  assert.deepEqual(windows('a.c -o hello -lm'), ['a.c -o hello.exe -lm', ['hello.exe']])
  assert.deepEqual(windows('-oout/hello a.c'), ['-o out/hello.exe a.c', ['out/hello.exe']])
  assert.deepEqual(windows('a.c'), ['-o a.exe a.c', ['a.exe']])
  assert.deepEqual(windows('a.c -o my.bin'), ['a.c -o my.bin', ['my.bin']])
  assert.deepEqual(windows('-shared a.c -o x.dll'), ['-shared a.c -o x.dll', ['x.dll']])
})

test('one for another system is called as it was asked for', () => {
  assert.deepEqual(madeBy('aarch64-linux-gnu', 'a.c -o hello'), ['a.c -o hello', ['hello']])
  assert.deepEqual(madeBy('aarch64-linux-gnu', 'a.c'), ['a.c', ['a.out']])
})
