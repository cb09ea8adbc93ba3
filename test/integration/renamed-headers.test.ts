import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { mayRenameHeader } from '../../src/tools/cc/preprocessed/renamed-headers.ts'

const HEADERS = {
  'plain.h': 'named __FILE__\n',
  'once.h': '#pragma once\nnamed __FILE__\n',
  'lambda.h':
    '#pragma once\ntemplate <class T> const char *name(T) { return __PRETTY_FUNCTION__; }\ntemplate <class T> const char *f(T) { return name([] {}); }\n',
  'sub/up.h': '#include "../lambda.h"\n',
  'sub/searched.h': '#include "lambda.h"\n',
  'system/plain.h': 'named __FILE__\n',
  'system/sub/up.h': '#include "../plain.h"\n',
  'loop.h': '#pragma once\n#include "./loop.h"\nnamed __FILE__\n',
}
const SOURCES = [
  ['"plain.h" "plain.h"', false],
  ['<assert.h> <time.h> <assert.h> "once.h" "./once.h"', false],
  ['"plain.h" "./plain.h"', true],
  ['"plain.h" "link.h"', true],
  ['"loop.h"', true],
  ['<system/plain.h> <system/plain.h>', false],
  ['<system/plain.h> <system/sub/up.h>', true],
] as const

const skip = spawnSync('clang-14', ['--version']).status !== 0 && 'clang-14 is not installed'

const cwd = mkdtempSync(join(tmpdir(), 'hg-names-'))
after(() => rmSync(cwd, { recursive: true }))
for (const [name, text] of Object.entries(HEADERS)) {
  mkdirSync(dirname(join(cwd, name)), { recursive: true })
  writeFileSync(join(cwd, name), (name.startsWith('system/') ? '#pragma GCC system_header\n' : '') + text)
}
symlinkSync('plain.h', join(cwd, 'link.h'))

test('the sources whose __FILE__ clang 14 changes in preprocessed mode are recognized', { skip }, () => {
  const preprocess = (text: string, option: string) => {
    writeFileSync(join(cwd, 'a.c'), text)
    return execFileSync('clang-14', ['-E', option, `-I${cwd}`, 'a.c'], { cwd, encoding: 'utf8' })
  }
  const namesIn = (text: string) => String(preprocess(text, '-P').match(/^named .*/gm))
  for (const [includes, differs] of SOURCES) {
    const source = includes.replace(/(\S+) ?/g, '#include $1\n')
    const text = preprocess(source, '-frewrite-includes')
    assert.deepEqual([namesIn(text) !== namesIn(source), mayRenameHeader(text, {})], [differs, differs], includes)
  }
})

test('so are those in which it changes the name of a lambda', { skip }, () => {
  const compile = (input: string, ...options: readonly string[]) =>
    execFileSync('clang-14', ['-xc++', `-I${cwd}`, ...options, '-o', '-', '-'], {
      cwd,
      input,
      encoding: 'utf8',
      maxBuffer: 2 ** 24,
    })
  const namesIn = (text: string) => String(compile(text, '-S').match(/lambda at .*/g))
  for (const [includes, differs] of [
    ['<cassert> <vector> <cstdio> <lambda.h> "sub/searched.h"', false],
    ['<lambda.h> "sub/up.h"', true],
    ['"lambda.h" "sub/searched.h"', true],
  ] as const) {
    const source = `${includes.replace(/(\S+) ?/g, '#include $1\n')}const char *s = f(1);\n`
    const text = compile(source, '-E', '-frewrite-includes')
    const found = [namesIn(text) !== namesIn(source), mayRenameHeader(text, { cxx: true })]
    assert.deepEqual(found, [differs, differs], includes)
  }
})
