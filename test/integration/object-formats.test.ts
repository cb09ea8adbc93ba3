import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { sha256 } from '../../src/base/data/digest.ts'
import {
  hasGccBytecode,
  hashesSourcePath,
  objectDigest,
  objectState,
} from '../../src/toolchain/formats/object-formats.ts'
import { SimRandom } from '../sim/random.ts'

const cwd = mkdtempSync(join(tmpdir(), 'hg-formats-'))
after(() => rmSync(cwd, { recursive: true, force: true }))
writeFileSync(join(cwd, 'a.c'), 'int a_rather_long_name = 1;\nint main(void) { return a_rather_long_name; }\n')
writeFileSync(join(cwd, 'empty.c'), '')

function compiled(command: string, source: string): Buffer {
  const [compiler = '', ...args] = command.split(' ')
  execFileSync(compiler, [...args, source, '-o', 'out'], { cwd })
  return readFileSync(join(cwd, 'out'))
}

for (const command of [
  'gcc -c -g',
  'gcc -c -flto',
  'gcc -shared -fPIC',
  'clang -c -flto',
  'clang -c -flto=thin',
  'clang -c --target=i386-linux-gnu',
  'clang -c --target=powerpc-linux-gnu',
  'clang -c --target=s390x-linux-gnu',
  'clang -c --target=arm64-apple-macos13 -g',
  'clang -c --target=arm64-apple-macos13 -flto',
  'clang -c --target=i386-apple-macos10.9',
  'clang -c --target=x86_64-w64-windows-gnu -g',
  'clang -c --target=aarch64-pc-windows-msvc',
]) {
  test(`what \`${command}\` writes is complete, and no part of it is`, () => {
    assert.equal(objectState(compiled(command, 'empty.c')), 'complete')
    const object = compiled(command, 'a.c')
    assert.equal(objectState(object), 'complete')
    // Apple's bitcode wrapper ends with up to 15 bytes of padding.
    for (let bytes = 0; bytes < object.length - 15; bytes += 1) {
      assert.notEqual(objectState(object.subarray(0, bytes)), 'complete', `${bytes} of ${object.length} bytes`)
    }
    const random = new SimRandom(1)
    for (let round = 0; round < 500; round += 1) {
      const damaged = Buffer.from(object)
      damaged[Math.floor(random.float() * 128)] = Math.floor(random.float() * 256)
      assert.doesNotThrow(() => objectState(damaged), `round ${round}`)
    }
  })
}

test('a WebAssembly object that ends inside a section is truncated', () => {
  const object = compiled('clang -c --target=wasm32', 'a.c')
  assert.deepEqual([objectState(object), objectState(object.subarray(0, -3))], ['complete', 'truncated'])
})

test('an ELF object of full length that ends in zeros is truncated', () => {
  assert.equal(objectState(compiled('gcc -c', 'a.c').fill(0, 200)), 'truncated')
})

test('the digest of an object for MSVC leaves out its timestamp, and nothing else', () => {
  // More sections than the ordinary header can count.
  writeFileSync(join(cwd, 'big.s'), Array.from({ length: 66_000 }, (_, at) => `.section s${at}\n`).join(''))
  for (const source of ['a.c', 'big.s']) {
    const command = 'clang -c --target=x86_64-pc-windows-msvc'
    const stamped = compiled(command, source)
    const unstamped = compiled(`${command} -mno-incremental-linker-compatible`, source)
    assert.equal(objectDigest(stamped), sha256(unstamped), source)
    assert.notEqual(sha256(stamped), sha256(unstamped), source)
  }
  const elf = compiled('clang -c --target=x86_64-linux-gnu', 'a.c')
  assert.equal(objectDigest(elf), sha256(elf))
})

test('only for MSVC does an anonymous namespace make symbols depend on the path of the source', () => {
  writeFileSync(join(cwd, 'a.cc'), 'namespace { struct A {}; }\nvoid f() { throw A(); }\n')
  const targets = ['x86_64-pc-windows-msvc', 'x86_64-pc-windows-msvc -flto', 'x86_64-w64-windows-gnu']
  const objects = targets.map((target) => compiled(`clang -c --target=${target}`, 'a.cc'))
  assert.deepEqual(objects.map(hashesSourcePath), [true, true, false])
})

test('only gcc’s objects for link-time optimization have its bytecode', () => {
  const commands = ['gcc -c -flto', 'gcc -c -flto -ffat-lto-objects', 'gcc -c', 'clang -c -flto']
  assert.deepEqual(
    commands.map((command) => hasGccBytecode(compiled(command, 'a.c'))),
    [true, true, false, false],
  )
})
