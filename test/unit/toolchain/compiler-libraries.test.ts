import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { systemSyncFiles } from '../../../src/base/files/system-sync-files.ts'
import { PathTable } from '../../../src/inputs/path-table.ts'
import { compilerLibraries, selectsOtherLibraries } from '../../../src/toolchain/compiler-libraries.ts'
import { stampFile } from '../../../src/toolchain/toolchain-files.ts'
import { LLVM_LIBRARIES } from '../../../src/tools/cc/toolchain/toolchain-parts.ts'

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg libraries-')))
const skip = process.platform === 'win32' && 'these loaders use POSIX paths'
after(() => rmSync(root, { recursive: true }))

function write(name: string, text = ''): string {
  const path = join(root, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
  return path
}

function printing(stderr: string) {
  return { temporaryFolder: root, processes: { ask: async () => ({ exitCode: 0, stdout: '', stderr }) } }
}

test('on macOS, the libraries are those that dyld reports, and each must be readable', { skip }, async () => {
  const [clang, llvm] = [write('mac/clang'), write('mac/libLLVM.dylib')]
  const loaded = [clang, llvm, '/usr/lib/libc++.1.dylib', '/System/Library/libLLVM.dylib']
  const dyld = printing(loaded.map((path) => `dyld[7]: <0A-1B> ${path}\n`).join(''))
  assert.deepEqual(await compilerLibraries(dyld, clang, LLVM_LIBRARIES, 'darwin'), [llvm])
  rmSync(llvm)
  await assert.rejects(compilerLibraries(dyld, clang, LLVM_LIBRARIES, 'darwin'), /cannot be read/)
})

test('on Windows, they are those beside the program that it imports, directly or not', async () => {
  const imported = [write('pc/libclang-cpp.dll', 'libLLVM-19.dll'), write('pc/libLLVM-19.dll')]
  write('pc/LLVM-C.dll')
  assert.deepEqual(
    await compilerLibraries(printing(''), write('pc/clang.exe', 'libclang-cpp.dll'), LLVM_LIBRARIES, 'win32'),
    imported,
  )
})

test('a library path matters only if it may lead to another build of a compiler library', { skip }, () => {
  const name = 'librustc_driver-1.so'
  const files = [stampFile(write(`own/${name}`, 'one')) ?? assert.fail()]
  write(`copy/${name}`, 'one')
  for (const folder of ['.', 'other', 'tuned/glibc-hwcaps/x86-64-v3']) write(`${folder}/${name}`, 'two')
  for (const variable of ['LD_LIBRARY_PATH', 'DYLD_LIBRARY_PATH']) {
    const selects = (path: string) =>
      selectsOtherLibraries(new PathTable({ files: systemSyncFiles(), clock: systemClock }), files, {
        cwd: root,
        env: new Map([[variable, path]]),
      })
    for (const path of ['', 'absent', `${root}/own:copy`]) assert.ok(!selects(path), path)
    for (const path of [`absent:${root}/other`, 'absent:', 'tuned', '$ORIGIN/..']) assert.ok(selects(path), path)
  }
})
