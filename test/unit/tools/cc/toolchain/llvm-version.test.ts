import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { versionedLlvmFolders } from '../../../../../src/tools/cc/toolchain/compiler-folders.ts'
import { llvmMajorOf, versionSchemeOf } from '../../../../../src/tools/cc/toolchain/llvm-version.ts'

const VERSION_LINES: readonly (readonly [line: string, llvmMajor: number | undefined])[] = [
  ['Debian clang version 19.1.7 (3~deb12u1)', 19],
  ['Homebrew clang version 17.0.6', 17],
  ['Ubuntu clang version 14.0.0-1ubuntu1.1', 14],
  ['clang version 99.1.0 (https://github.com/llvm/llvm-project 0123abc)', 99],
  ['Apple clang version 14.0.0 (clang-1400.0.29.202)', 14],
  ['Apple clang version 14.0.3 (clang-1403.0.22.14.1)', 15],
  ['Apple clang version 17.0.0 (clang-1700.0.13.5)', 19],
  ['Apple clang version 21.0.0 (clang-2100.1.1.101)', 21],
  ['Apple clang version 21.0.3 (clang-2103.0.1)', undefined],
  ['Apple clang version 99.0.0 (clang-9900.0.1)', undefined],
  ['clang version 17.0.0 (https://github.com/swiftlang/llvm-project.git 0123abc)', undefined],
  ['Apple clang version 17.0.0 (https://github.com/swiftlang/llvm-project.git 0123abc)', undefined],
]

test('the version of LLVM is read or translated, and never guessed', () => {
  for (const [line, expected] of VERSION_LINES) {
    const versionScheme = versionSchemeOf(`${line}\nTarget: arm64-apple-darwin25.0.0\n`)
    assert.equal(llvmMajorOf({ version: `clang ${/version (\S+)/.exec(line)?.[1]}`, versionScheme }), expected, line)
  }
})

test('versions of LLVM that Homebrew and Arch install outside PATH are found', (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'hg-llvm-'))
  t.after(() => rmSync(parent, { recursive: true }))
  for (const name of ['llvm@21', 'llvm19', 'llvm-tools', 'zig@15']) mkdirSync(join(parent, name))
  assert.deepEqual(
    versionedLlvmFolders([parent, join(parent, 'missing')]).toSorted(),
    ['llvm19', 'llvm@21'].map((name) => join(parent, name, 'bin')),
  )
})
