import assert from 'node:assert/strict'
import { test } from 'node:test'
import { treeBench } from './tree-rig.ts'

function project(files: Record<string, string> = {}) {
  const source = '#include <x.h>\n#include <lib/y.h>\n'
  const headers = { '/inc/x.h': '', '/inc/lib/y.h': '', '/one/other.h': '', '/two/other.h': '' }
  const bench = treeBench({ '/ws/a.c': source, '/ws/b.c': source, ...headers, ...files })
  const headersOf = async (...args: string[]) =>
    (await bench.tree('-c', ...args, '-I/inc')).tree.files.slice(1).map(({ path }) => path)
  return { ...bench, headersOf }
}

for (const name of ['x.h', 'lib/y.h']) {
  test(`${name} in a leading directory hides the common one, only for the sources that search there`, async () => {
    const { files, headersOf } = project()
    const common = ['/inc/x.h', '/inc/lib/y.h']
    for (const own of ['-I/one', '-I/two']) assert.deepEqual(await headersOf('a.c', own), common)
    files.write(`/two/${name}`, '')
    const hidden = common.map((path) => path.replace(`/inc/${name}`, `/two/${name}`))
    assert.deepEqual(await headersOf('a.c', '-I/two'), hidden)
    assert.deepEqual(await headersOf('b.c', '-I/one'), common)
  })
}

test('a precompiled header in a leading directory without headers is noticed', async () => {
  const { build } = project({ '/one/x.h.gch': '' })
  assert.deepEqual(await build('-c', 'a.c', '-I/one', '-I/inc'), {
    kind: 'unfit',
    why: 'precompiled-alone',
    cause: '/one/x.h.gch',
  })
})

test('a tree from an earlier check is not remembered with what a later check has seen', async () => {
  const { files, world, headersOf } = project({ '/one/lib/y.h': '', '/ws/c.c': '#include "/one/x.h"\n' })
  const earlier = {}
  world.look = earlier
  await headersOf('a.c', '-I/one')
  files.write('/one/x.h', '')
  world.look = undefined
  await headersOf('c.c')
  world.look = earlier
  await headersOf('b.c', '-I/one')
  world.look = undefined
  assert.deepEqual(await headersOf('b.c', '-I/one'), ['/one/x.h', '/one/lib/y.h'])
})

test('calls share a tree unless they differ in an option that may change it', async () => {
  const { tree } = treeBench({ '/ws/a.c': '#include NAME\n', '/ws/x.h': '', '/ws/y.h': '' })
  const treeWith = async (...options: string[]) => (await tree('-DNAME="x.h"', ...options, '-c', 'a.c')).tree
  const first = await treeWith()
  assert.equal(await treeWith('-Wall', '-ftemplate-depth=901'), first)
  for (const options of [['-DNAME="y.h"'], ['-include', 'y.h']])
    assert.ok((await treeWith(...options)).files.some(({ path }) => path === '/ws/y.h'))
})
