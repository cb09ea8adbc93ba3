import assert from 'node:assert/strict'
import { posix } from 'node:path'
import { test } from 'node:test'
import type { TreeLink } from '../../../../../src/action/input-tree.ts'
import { isStandardHeader } from '../../../../../src/tools/cc/includes/system-headers.ts'
import { movableDirectories } from '../../../../../src/tools/cc/keys/movable-directories.ts'
import { movedDiagnostics } from '../../../../../src/tools/cc/keys/moved-compile.ts'
import { treeFile } from '../../../cache/actions.ts'
import { compileOf } from '../calls/compile-of.ts'

interface Case {
  readonly option?: string
  readonly header?: string
  readonly compiler?: string
  readonly links?: readonly TreeLink[]
  readonly namesFiles?: boolean
}

const CASES: readonly (readonly [string, Case, string])[] = [
  ['build, source and dependency move independently', {}, '/w/build /w/src /w/dep'],
  ['so does a compiler outside /usr', { compiler: '/w/sdk/bin/gcc' }, '/w/build /w/src /w/dep /w/sdk'],
  ['an include with .. ties them together', { header: '/w/src/../dep/a.h' }, '/w'],
  ['so does a relative search path', { option: '-I../other' }, '/w'],
  ['a directory in a macro stays', { option: '-DDATA=/w/dep/data' }, '/w/build /w/src'],
  ['so does one that is mapped', { option: '-ffile-prefix-map=/w/d=x' }, '/w/build /w/src'],
  ['so does one that a symlink leaves', { links: [{ path: '/w/dep/b.h', target: '../b.h' }] }, '/w/build /w/src'],
  ['with __FILE__, only directories without inputs move', { namesFiles: true }, '/w/build'],
  ['the same with __BASE_FILE__ in a macro', { option: '-DF=__BASE_FILE__' }, '/w/build'],
  ['nothing moves with debug information', { option: '-g' }, ''],
  ['nor with an option that hashes paths', { option: '-flto' }, ''],
]

for (const [name, given, expected] of CASES) {
  test(name, () => {
    const { option = '-O2', header = '/w/dep/a.h', compiler = '/usr/bin/gcc', links = [], namesFiles = false } = given
    const opened = ['/w/src/a.c', header]
    const directories = movableDirectories({
      invocation: compileOf(`gcc ${option} -I/w/dep -c /w/src/a.c`),
      cwd: '/w/build',
      compiler,
      env: [],
      outputs: ['a.o'],
      tree: { files: opened.map((path) => treeFile(posix.normalize(path))), folders: [], links },
      openedPaths: () => opened,
      naming: { namesFiles, marksSystem: false },
      sharesDebugInfo: false,
    })
    assert.equal(directories.join(' '), expected)
  })
}

test('assert and libc++ are standard headers in an Apple SDK too', () => {
  const names = ['assert.h', '_assert.h', 'c++/v1/__assert', 'AssertMacros.h']
  assert.deepEqual(
    names.map((name) => isStandardHeader(`/SDKs/MacOSX.sdk/usr/include/${name}`)),
    [true, true, true, false],
  )
})

test('diagnostics that escape the old directory are not reused', () => {
  const fixIt = 'fix-it:"/w/caf\\303\\251/a.c":{1:17-1:17}:"("\n'
  assert.equal(
    movedDiagnostics(fixIt, ['/w/caf\xc3\xa9'], () => '/w/new/a.c'),
    undefined,
  )
})
