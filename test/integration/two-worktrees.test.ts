import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'
import { TwoWorktrees } from './two-worktrees.ts'

const FILES = {
  'src/plain.cpp': `#include <string>
#include "inner/shapes.h"
#include "numbers.h"
namespace { struct Loud { Loud() { __builtin_printf("here"); } } loud; }
std::string name() { return std::string("shape") + char('0' + NUMBER + corners(3)); }
`,
  'src/plain.c': '#include "inner/shapes.h"\n#include "numbers.h"\nint number(void) { return NUMBER + corners(4); }\n',
  'src/names.c': 'const char *name(void) { return __FILE__; }\n',
  'src/here.c': 'int length = sizeof HERE;\n',
  'src/length.c': 'unsigned long length(void) { return sizeof __FILE__; }\n',
  'src/pasted.c': '#define A(x, y) x##y\n#define B(x, y) A(x, y)\nint length(void) { return sizeof B(__FI, LE__); }\n',
  'src/asserts.c': '#include <assert.h>\nint half(int x) { assert(x % 2 == 0); return x / 2; }\n',
  'src/warns.c': '#include "warns.h"\nint f(void) { int unset; return unset; }\n',
  'include/inner/shapes.h': '#include "../more/corners.h"\n',
  'include/more/corners.h': 'static inline int corners(int x) { return x; }\n',
  'include/numbers.h': '#define NUMBER 7\n',
  'include/warns.h': 'static int g(int x) { int unused; return x; }\n',
}

let mesh: OracleMesh
let trees: TwoWorktrees
before(async () => {
  mesh = await startOracleMesh('trees')
  trees = new TwoWorktrees(mesh, FILES)
})
after(async () => {
  trees?.remove()
  await mesh?.stop()
})

/** The second worktree gets what its own compiler would have given; from where? */
async function inSecond(words: readonly string[]): Promise<string> {
  await trees.keep(trees.first, words)
  const { given, where } = await trees.throughNode(trees.second, words)
  assert.deepEqual(given, trees.plainly(trees.second, words), `${words.join(' ')}, from ${where}`)
  return where
}

const DEPENDENCIES = ['-MD', '-MT', 'out.o', '-MF', 'out.d']

describe('a result of one worktree is good for another', () => {
  for (const words of [
    ['gcc', '-O2', '-I../include', ...DEPENDENCIES, '-c', '../src/plain.c', '-o', 'out.o'],
    ['gcc', '-O2', '-I@/include', ...DEPENDENCIES, '-c', '@/src/plain.c', '-o', 'out.o'],
    ['g++', '-O2', '-I@/include', ...DEPENDENCIES, '-MP', '-c', '@/src/plain.cpp', '-o', '@/build/out.o'],
    ['clang', '-O2', '-I@/include', ...DEPENDENCIES, '-MP', '-c', '@/src/plain.c', '-o', 'out.o'],
    ['gcc', '-I@/include', '-Wall', '-O1', '-c', '@/src/warns.c', '-o', 'out.o'],
    ['gcc', '-g', '-ffile-prefix-map=@=.', '-I@/include', '-c', '@/src/plain.c', '-o', 'out.o'],
    ['gcc', '-ffile-prefix-map=@/=', '-c', '@/src/length.c', '-o', 'out.o'],
    ['gcc', '-c', '../src/length.c', '-o', 'out.o'],
    ['gcc', '-g', '-gz', '-ffile-prefix-map=@=.', '-c', '@/src/names.c', '-o', 'out.o'],
    ['gcc', '-DHERE="@"', '-c', '../src/plain.c', '-I../include', '-o', 'out.o'],
    ['gcc', '-DNDEBUG', '-c', '@/src/asserts.c', '-o', 'out.o'],
  ]) {
    test(words.join(' '), async () => assert.equal(await inSecond(words), 'cache'))
  }
})

describe('but not where it tells the folder', () => {
  for (const words of [
    ['gcc', '-g', '-c', '../src/plain.c', '-I../include', '-o', 'out.o'],
    ['gcc', '-c', '@/src/names.c', '-o', 'out.o'],
    ['gcc', '-c', '@/src/length.c', '-o', 'out.o'],
    ['gcc', '-c', '@/src/pasted.c', '-o', 'out.o'],
    ['gcc', '-c', '@/src/asserts.c', '-o', 'out.o'],
    ['gcc', '-DHERE="@"', '-c', '../src/here.c', '-o', 'out.o'],
    ['gcc', '-g', '-gz', '-c', '../src/names.c', '-o', 'out.o'],
    ['gcc', '-flto', '-frandom-seed=1', '-I@/include', '-c', '@/src/plain.c', '-o', 'out.o'],
    ['gcc', '--coverage', '-frandom-seed=1', '-I../include', '-c', '../src/plain.c', '-o', 'out.o'],
  ]) {
    test(words.join(' '), async () => assert.notEqual(await inSecond(words), 'cache'))
  }

  test('and what was compiled for the second worktree is kept for it', async () => {
    const words = ['gcc', '-O1', '-c', '@/src/asserts.c', '-o', 'out.o']
    await inSecond(words)
    assert.deepEqual(await trees.keep(trees.second, words), trees.plainly(trees.second, words))
    assert.deepEqual(await trees.keep(trees.first, words), trees.plainly(trees.first, words))
  })
})
