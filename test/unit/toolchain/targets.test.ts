import assert from 'node:assert/strict'
import { test } from 'node:test'
import { makesFor, readTarget } from '../../../src/toolchain/targets.ts'

const rows: readonly (readonly [made: string, wanted: string, fits: boolean])[] = [
  ['x86_64-linux-gnu', 'amd64', true],
  ['x86_64-pc-linux-gnu', 'x86_64-linux-gnu', true],
  ['x86_64-redhat-linux', 'x86_64-linux-gnu', true],
  ['aarch64-linux-gnu', 'arm64', true],
  ['arm64-apple-darwin23', 'arm64', false],
  ['arm64-apple-darwin23', 'aarch64-linux-gnu', false],
  ['x86_64-w64-mingw32', 'amd64', true],
  ['x86_64-w64-windows-gnu', 'x86_64-w64-mingw32', true],
  ['x86_64-w64-mingw32', 'windows', true],
  ['x86_64-pc-windows-msvc', 'windows', true],
  ['x86_64-linux-gnu', 'windows', false],
  ['arm64-apple-darwin23.2.0', 'macos', true],
  ['aarch64-linux-gnu', 'macos', false],
  ['x86_64-linux-gnu', 'arm64', false],
  ['x86_64-alpine-linux-musl', 'x86_64-linux-gnu', false],
  ['arm-linux-gnueabihf', 'armhf', true],
  ['arm-linux-gnueabi', 'armhf', false],
  ['i686-linux-gnu', 'i386', true],
]
for (const [made, wanted, fits] of rows) {
  test(`a compiler for ${made} makes ${fits ? '' : 'no '}programs for ${wanted}`, () => {
    const target = readTarget(wanted)
    assert(target !== undefined)
    assert.equal(makesFor(made, target), fits)
  })
}

test('what names no kind of machine is no target', () => {
  for (const word of ['vax', '', undefined, 'constructor', '-linux', 'a b-c', '../x-y']) {
    assert.equal(readTarget(word), undefined, String(word))
  }
})
