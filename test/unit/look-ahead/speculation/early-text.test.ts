import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../../src/base/data/digest.ts'
import { doubtsAbout } from '../../../../src/look-ahead/speculation/early-compile.ts'
import { POSIX } from './project-files.ts'

const FILES = { '/p/a.c': '', '/p/tests.h': '#if __has_include("x.h")', '/sdk/stdio.h': '#if __has_include(<y.h>)' }

function doubts(text: string, later = text) {
  const contents = Object.values(FILES).map((each) => Buffer.from(each))
  const files = Object.keys(FILES).map((path) => ({ path, digest: sha256(path), bytes: 0, mtimeSeconds: 0 }))
  const tree = { files, links: [], folders: [], absent: [] }
  return doubtsAbout(
    { text: Buffer.from(text), again: async () => Buffer.from(later) },
    { kind: 'tree', compiler: 'cc', tree, contents: (index) => contents[index] },
    { cwd: '/p', realPath: (path) => path },
  )
}

test('text from scanned files and system headers needs no second look', POSIX, () => {
  assert.equal(doubts('# 1 "a.c"\n# 1 "/p//"\n# 0 "<built-in>"\n# 1 "/sdk/stdio.h" 1 3 4\n# 2 "a.c" 2\n'), undefined)
})

test(
  'text from a file that no scan saw, or from one that tests for headers, must come out the same again',
  POSIX,
  async () => {
    for (const text of ['# 1 "gone.h" 1\n', '# 1 "gone.h" 1 3\n', '# 1 "tests.h" 1\n'])
      assert.deepEqual([await doubts(text)?.(), await doubts(text, 'other')?.()], [true, false], text)
  },
)
