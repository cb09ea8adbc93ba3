import assert from 'node:assert/strict'
import { test } from 'node:test'
import { baseName, isDevice, withSuffix } from '../../../../../src/base/paths/file-name.ts'
import { isCompilerName } from '../../../../../src/cli/wrappers/compiler-commands.ts'
import { environmentOf } from '../../../../../src/execution/calls/call.ts'
import { searchFolders } from '../../../../../src/toolchain/toolchain-discovery.ts'
import { programFolders } from '../../../../../src/toolchain/toolchain-driver.ts'
import { isConfigureTest } from '../../../../../src/tools/cc/calls/configure-test.ts'

test('compilers are looked for in the folders of a PATH with drives, and where installers put them', () => {
  const folders = searchFolders(['D:\\tools\\bin', 'relative', '', 'c:/mingw/bin'], [], 'win32')
  assert.deepEqual(folders.slice(0, 2), ['D:\\tools\\bin', 'c:/mingw/bin'])
  assert(folders.includes('C:\\msys64\\ucrt64\\bin') && folders.includes('C:\\Program Files\\LLVM\\bin'))
  assert(!folders.some((folder) => folder.startsWith('/')))
  assert.deepEqual(programFolders({ driver: 'C:\\mingw\\bin\\gcc.exe' }, 'win32'), ['C:\\mingw\\bin'])
})

test('file names are taken apart at either slash', () => {
  const paths = ['src\\x.c', 'C:\\a.b\\x.c', 'c:/a/x.c', 'C:x.c']
  assert.deepEqual(new Set(paths.map((path) => baseName(path, 'win32'))), new Set(['x.c']))
  assert.equal(withSuffix('a.b\\x', '.o', 'win32'), 'a.b\\x.o')
  assert.equal(baseName('a\\x.c', 'linux'), 'a\\x.c')
})

test('devices are known by their names', () => {
  assert.deepEqual(
    ['NUL', 'C:\\build\\nul', 'con.o', '/dev/null', 'null', 'x.c'].map((path) => isDevice(path, 'win32')),
    [true, true, true, true, false, false],
  )
  assert.equal(isDevice('nul', 'linux'), false)
})

test('CMake’s questions are known in folders of Windows', () => {
  assert.equal(isConfigureTest('src.c', 'C:\\b\\CMakeFiles\\CMakeScratch\\TryCompile-x', 'win32'), true)
  assert.equal(isConfigureTest('src.c', 'C:\\b\\CMakeFiles\\app.dir', 'win32'), false)
})

test('compilers are called with an extension, in any case', () => {
  const names = ['gcc.exe', 'C:\\mingw\\bin\\x86_64-w64-mingw32-g++.exe', 'CLANG.EXE', 'gcc']
  assert.deepEqual(
    [...names, 'gcc-ar.exe', 'cl.exe'].filter((name) => isCompilerName(name, 'win32')),
    names,
  )
})

test('`Path` is PATH', () => {
  const hello = { env: ['Path=C:\\mingw\\bin', 'Temp=C:\\t'] }
  assert.deepEqual(
    [...environmentOf({ hello }, 'win32')],
    [
      ['PATH', 'C:\\mingw\\bin'],
      ['TEMP', 'C:\\t'],
    ],
  )
  assert(environmentOf({ hello }, 'linux').has('Path'))
})
