import assert from 'node:assert/strict'
import { test } from 'node:test'
import { treeRoot } from '../../../../../src/tools/cc/keys/movable.ts'
import { belowRoot } from '../../../../../src/tools/shared/path-map.ts'
import { treeFile } from '../../../cache/actions.ts'

function rootOf(cwd: string, files: readonly string[], folders: readonly string[] = []): string | undefined {
  return treeRoot(cwd, { files: files.map((path) => treeFile(path)), folders }, [])
}

test('the root of a tree holds the working directory and all of the project', () => {
  assert.equal(rootOf('/home/ada/p/build', ['/home/ada/p/src/a.c', '/usr/include/a.h']), '/home/ada/p')
  assert.equal(rootOf('/home/ada/p/src', ['/home/ada/p/src/a.c', '/home/ada/p/deps/a.h']), '/home/ada/p')
  assert.equal(rootOf('/home/ada/p/src', ['/home/ada/p/src/a.c'], ['/home/ada/p/include']), '/home/ada/p')
  assert.equal(rootOf('/builds/p', ['/builds/p/a.c']), '/builds/p')
  assert.equal(rootOf('/p/ab', ['/p/abc/a.c']), '/p')
})

test('but not what projects share', () => {
  assert.equal(rootOf('/home/ada/p', ['/home/ada/p/a.c', '/home/ada/.local/include/a.h']), '/home/ada/p')
  assert.equal(rootOf('/w/p', ['/w/p/a.c', '/opt/sdk/include/a.h']), '/w/p')
})

test('there is no root for shared locations, precompiled headers or paths that compilers escape', () => {
  assert.equal(rootOf('/a', ['/b/a.c']), undefined)
  assert.equal(rootOf('/usr/src/p', ['/usr/src/p/a.c']), undefined)
  assert.equal(rootOf('/w/p', ['/w/p/a.c', '/w/p/all.h.gch']), undefined)
  assert.equal(rootOf('/w/my project', ['/w/my project/a.c']), undefined)
  assert.equal(rootOf('/w/p/../p', ['/w/p/a.c']), undefined)
  assert.equal(rootOf('/w/p', []), undefined)
})

test('a root matches only whole path components', () => {
  assert.deepEqual(
    ['/w/p', '/w/p/a.c', '/w/pa', '/w'].map((path) => belowRoot(path, '/w/p')),
    ['', '/a.c', undefined, undefined],
  )
})
