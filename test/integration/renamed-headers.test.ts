import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { mayRenameHeader } from '../../src/tools/cc/preprocessed/renamed-headers.ts'

const HEADERS = {
  'plain.h': 'named __FILE__\n',
  'once.h': '#pragma once\nnamed __FILE__\n',
  'loop.h': '#pragma once\n#include "./loop.h"\nnamed __FILE__\n',
}
const SOURCES = [
  ['"plain.h" "plain.h"', false],
  ['<assert.h> <time.h> <assert.h> "once.h" "./once.h"', false],
  ['"plain.h" "./plain.h"', true],
  ['"plain.h" "link.h"', true],
  ['"loop.h"', true],
] as const

const skip = spawnSync('clang-14', ['--version']).status !== 0 && 'clang-14 is not installed'

test('the sources whose __FILE__ clang 14 changes in preprocessed mode are recognized', { skip }, (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'hg-names-'))
  t.after(() => rmSync(cwd, { recursive: true }))
  for (const [name, text] of Object.entries(HEADERS)) writeFileSync(join(cwd, name), text)
  symlinkSync('plain.h', join(cwd, 'link.h'))
  const preprocess = (text: string, option: string) => {
    writeFileSync(join(cwd, 'a.c'), text)
    return execFileSync('clang-14', ['-E', option, `-I${cwd}`, 'a.c'], { cwd, encoding: 'utf8' })
  }
  const namesIn = (text: string) => String(preprocess(text, '-P').match(/^named .*/gm))
  for (const [includes, differs] of SOURCES) {
    const source = includes.replace(/(\S+) ?/g, '#include $1\n')
    const text = preprocess(source, '-frewrite-includes')
    assert.deepEqual([namesIn(text) !== namesIn(source), mayRenameHeader(text)], [differs, differs], includes)
  }
})
