import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withRelativePaths } from '../../../../../src/tools/cc/programs/relative-paths.ts'

test('paths of the project become relative, those of the system stay', () => {
  const call = {
    cwd: '/home/ada/p/build',
    args: ['-I/home/ada/p/inc', '-isystem', '/usr/include/z', '-DROOT="/home"', '-c', '/home/ada/p/a.c', '-o', 'a.o'],
    folders: ['/home/ada/p/src'],
    files: [{ path: '/home/ada/p/a.c', bytes: 1 }],
    outputs: ['a.o', '/home/ada/p/build/a.d'],
  }
  assert.deepEqual(withRelativePaths(call), {
    cwd: call.cwd,
    args: ['-I../inc', '-isystem', '/usr/include/z', '-DROOT="/home"', '-c', '../a.c', '-o', 'a.o'],
    folders: ['../src'],
    files: [{ path: '../a.c', bytes: 1 }],
    outputs: ['a.o', 'a.d'],
  })
})
