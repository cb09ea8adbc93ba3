import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import {
  decodeMemory,
  encodeMemory,
  NOTHING_SAVED,
  type SavedMemory,
} from '../../../../../src/tools/cc/includes/saved-memory.ts'
import { type TreeBench, treeBench, treeBenchOver } from './tree-rig.ts'

const FILES = { '/ws/a.c': '#include "a.h"\n#include <sys.h>\n', '/ws/a.h': '\n', '/usr/include/sys.h': '\n' }

/** What a builder leaves, as it comes back from the disk. */
function left({ builder }: TreeBench): SavedMemory {
  return decodeMemory(encodeMemory(builder.memory(), ''), '') ?? NOTHING_SAVED
}

async function builtOnce(): Promise<TreeBench> {
  const bench = treeBench(FILES)
  await bench.tree('-c', 'a.c')
  assert.equal(bench.questions.length, 1)
  return bench
}

describe('after a restart', () => {
  test('a tree is the same, no file is read, and the compiler is asked once', async () => {
    const before = await builtOnce()
    const { tree } = await before.tree('-c', 'a.c')
    before.files.calls.read = 0
    const after = treeBenchOver(before.files, left(before))
    assert.deepEqual((await after.tree('-c', 'a.c')).tree, tree)
    assert.deepEqual([after.questions.length, after.files.calls.read, after.builder.learned()], [1, 0, 0])
    const third = treeBenchOver(before.files, left(after))
    assert.deepEqual((await third.tree('-c', 'a.c')).tree, tree)
    assert.deepEqual([third.questions.length, third.files.calls.read], [1, 0])
  })

  test('a header that was edited meanwhile is read, and only that', async () => {
    const before = await builtOnce()
    before.files.write('/ws/a.h', '#')
    before.files.calls.read = 0
    const after = treeBenchOver(before.files, left(before))
    const { tree } = await after.tree('-c', 'a.c')
    assert.equal(tree.files.find(({ path }) => path === '/ws/a.h')?.digest, sha256('#'))
    assert.deepEqual([after.questions.length, after.files.calls.read], [1, 1])
  })
})
