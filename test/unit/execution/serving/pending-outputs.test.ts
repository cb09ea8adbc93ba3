import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Writing } from '../../../../src/contract/action.ts'
import { PendingOutputs } from '../../../../src/execution/serving/pending-outputs.ts'
import { gccStylePaths } from '../../../../src/tools/shared/named-paths.ts'
import { MemoryFiles } from '../../base/memory-files.ts'

function inWork() {
  const files = new MemoryFiles()
  files.folder('/build/lib')
  files.folder('/build/app')
  files.link('/link', '/build')
  return new PendingOutputs({ files })
}

for (const [what, cwd, output] of [
  ['the same path', '/build', 'lib/a.o'],
  ['a path through another folder', '/build/app', '../lib/a.o'],
  ['a path through a link', '/link/lib', 'a.o'],
  ['a name that some file systems take for the same', '/build/lib', 'A.o'],
] as const) {
  test(`calls that write at once are both told so: ${what}`, () => {
    const work = inWork()
    const first = work.begin('/build/lib', ['a.d', 'a.o'])
    assert.equal(isShared(first), false)
    const second = work.begin(cwd, [output])
    second.end()
    assert.deepEqual([isShared(first), isShared(second)], [true, true])
  })
}

test('others share nothing: of another folder, or one after the other', () => {
  const work = inWork()
  const first = work.begin('/build/lib', ['a.o', './a.o'])
  const beside = work.begin('/build/app', ['a.o'])
  first.end()
  const next = work.begin('/build/lib', ['a.o'])
  assert.deepEqual([isShared(first), isShared(beside), isShared(next)], [false, false, false])
})

for (const [line, outputs] of [
  ['-frepo -c a.c -o out/a.o -MF a.d', ['out/a.o', 'a.d']],
  ['-oprogram a.o b.o', ['program']],
  ['-c lib/a.c b.c', ['a.out', 'a.o', 'a.s', 'b.o', 'b.s']],
] as const) {
  test(`by its arguments, \`gcc ${line}\` writes ${outputs.join(' ')}`, () => {
    assert.deepEqual(gccStylePaths(line.split(' ')).outputs, outputs)
  })
}

function isShared(writing: Writing): boolean {
  return writing.unlessShared(() => 'outputs') === undefined
}
