import assert from 'node:assert/strict'
import { test } from 'node:test'
import { belowOneRoot, isNameOnWindows, isOnDrive } from '../../../src/base/paths/windows-path.ts'
import { programName } from '../../../src/base/programs/program-name.ts'

test('a path of Windows has its place in a tree with one root', () => {
  const PLACES: readonly (readonly [string, string])[] = [
    ['C:\\code\\x.c', '/C/code/x.c'],
    ['c:/code/x.c', '/C/code/x.c'],
    ['src\\x.c', 'src/x.c'],
    ['..\\x.c', '../x.c'],
  ]
  for (const [path, place] of PLACES) assert.equal(belowOneRoot(path), place)
  assert.deepEqual(['C:\\', 'z:/a', '/c/a', 'C:a', 'a'].filter(isOnDrive), ['C:\\', 'z:/a'])
})

test('what Windows would take for another file is no name there', () => {
  const others = ['a\\..\\..\\x', 'x.c:stream', 'C:/x', 'a/nul', 'NUL.o', 'com1', 'a./x', '.. /x', 'x ', 'a\u0001']
  assert.deepEqual(
    [...others, 'a/b.c', '../a.c', './a', 'null.c', 'con-fig.c', '/C/x'].filter((path) => !isNameOnWindows(path)),
    others,
  )
})

test('a program is called the same in any case on Windows, with its extension or without', () => {
  assert.equal(programName('C:\\mingw\\bin\\GCC.EXE', 'win32'), 'gcc')
  assert.equal(programName('mingw32-make', 'win32'), 'mingw32-make')
  assert.equal(programName('/usr/bin/Gcc.exe', 'linux'), 'Gcc.exe')
})
