import assert from 'node:assert/strict'
import { test } from 'node:test'
import { treeBench } from '../trees/tree-rig.ts'
import { scanOf } from './scan-of.ts'

const OBSTACLES = [
  'the `.include` lines',
  'asm(".incbin " NAME)',
  '#define HAS __has_include',
  '#if __has_include(NAME(x))',
  '#include <unclosed',
  '#include NAME(x)',
  '#pragma GCC dependency "a.y"',
  'include_alias',
  'import std;',
  '__TIME__ __DATE__ __TIMESTAMP__',
  '__TI ## ME__',
]
const HARD_TO_LEX = ['', '_Pragma("once")', 'f(R"x(")x");', "#error don't", '//****', "f(1'000);", 'f("/*");']

test('nothing in a comment is an obstacle, whatever precedes it', () => {
  for (const obstacle of OBSTACLES) {
    assert.notDeepEqual(scanOf(obstacle), scanOf(''), obstacle)
    for (const before of HARD_TO_LEX) {
      for (const comment of [`/// ${obstacle}`, `int a; // b \\\n${obstacle}`, `int a; /* "\n${obstacle}\n*/`]) {
        assert.deepEqual(scanOf(`${before}\n${comment}\n`), scanOf(''), `${before}\n${comment}`)
      }
    }
  }
})

test('an obstacle counts if any compiler may see no comment around it', () => {
  for (const before of [
    'f("/*");',
    'f(\'"\', "/*");',
    '// /*',
    'f(R"(\n/*)");',
    'f(R"(a)\\\n" /*)");',
    'f(R"(", ")", ")/*");',
    "f(1'0, '/*');",
    "F(1'/*');",
    '#warning see /*',
    "#error don't /*",
    '#include <a/*b.h>',
    'a //* b */ 2; \\',
    '// a\r/*',
  ]) {
    assert.equal(scanOf(`${before}\nasm(".incbin " NAME);\n/* */\n`).opaque, 'assembler-include', before)
  }
})

test('a comment neither calls a macro that tests for headers, nor uses one that tells the time', async () => {
  const macros = '#define HAS(x) __has_include(x)\n#define BUILD_TIME __TIME__\n'
  const bench = treeBench({ '/ws/a.c': `${macros}// #if HAS(name)\n// BUILD_ and TIME\n` })
  assert.equal((await bench.tree('-c', 'a.c')).usesTime, false)
})

test('in assembly, only what every assembler skips is a comment', async () => {
  const kindOf = async (text: string) => (await treeBench({ '/ws/a.S': text }).build('-c', 'a.S')).kind
  assert.equal(await kindOf('/*\n * No .include here.\n */\n// Nor .incbin NAME, or incbin.\n'), 'tree')
  assert.equal(await kindOf('nop # see /*\n.incbin NAME\n# */\n'), 'unfit')
  assert.equal(await kindOf('// a \\\n.incbin NAME\n'), 'unfit')
})
