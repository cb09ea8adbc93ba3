import assert from 'node:assert/strict'
import { test } from 'node:test'
import { treeBench } from './tree-rig.ts'

const COMPILE = ['-c', 'a.c', '-o', '.libs/a.o']

test("a guess has the tree that its call will have once the output's directory exists", async () => {
  const bench = treeBench({ '/ws/a.c': '#include "a.h"\n', '/ws/a.h': '' })
  const treeOf = async (world: { expectsFolders: boolean }) => {
    Object.assign(bench.world, world)
    return (await bench.tree(...COMPILE)).tree
  }
  const guessed = await treeOf({ expectsFolders: true })
  assert.ok(!(await treeOf({ expectsFolders: false })).folders.includes('/ws/.libs'), 'a call expects nothing')
  bench.files.folder('/ws/.libs')
  assert.deepEqual(await treeOf({ expectsFolders: false }), guessed)
  assert.deepEqual(await treeOf({ expectsFolders: true }), guessed)
})

const NOT_EXPECTED = [
  ['it is on the search path', '', [...COMPILE, '-I.libs']],
  ['the search path leads through it', '', [...COMPILE, '-I.libs/..']],
  ['a header is looked up through it', '#if __has_include(".libs/../a.c")\n#endif\n', COMPILE],
  ['a header spells it in capitals', '#if __has_include(".LIBS/../a.c")\n#endif\n', COMPILE],
  ['its parent is missing too', '', ['-c', 'a.c', '-o', 'out/.libs/a.o']],
] as const

for (const [why, source, args] of NOT_EXPECTED) {
  test(`a missing directory is not expected if ${why}`, async () => {
    const bench = treeBench({ '/ws/a.c': source })
    bench.world.expectsFolders = true
    assert.deepEqual((await bench.tree(...args)).tree.folders, ['/ws', '/usr/include'])
  })
}
