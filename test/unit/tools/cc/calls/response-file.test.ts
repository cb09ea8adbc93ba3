import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  ARGUMENTS_MAX,
  COMPILE_ARGUMENTS_MAX_BYTES,
  RESPONSE_FILE_MAX_BYTES,
  RESPONSE_FILE_MAX_DEPTH,
} from '../../../../../src/base/limits/limits.ts'
import { expandResponseFiles } from '../../../../../src/tools/cc/calls/response-file.ts'
import { splitWords } from './command-table.ts'

type Files = Readonly<Record<string, string | Uint8Array>>

/** Expands in `/w`; counts what is read. */
function expand(args: readonly string[], files: Files) {
  const read: string[] = []
  const expanded = expandResponseFiles(args, '/w', {
    read: (path, maxBytes) => {
      read.push(path)
      const bytes = Buffer.from(files[path] ?? '')
      return files[path] === undefined || bytes.length > maxBytes ? undefined : bytes
    },
  })
  return { expanded, read }
}

const inFile = (text: string | Uint8Array) => expand(['@f'], { '/w/f': text }).expanded

describe('response files', () => {
  test('are put where they were named', () => {
    const files = { '/w/a': '-O2 -g', '/abs/b': 'b.c' }
    assert.deepEqual(expand(['-c', '@a', 'x', '@/abs/b'], files).expanded, ['-c', '-O2', '-g', 'x', 'b.c'])
  })

  test('within response files are relative to the working directory', () => {
    const { expanded, read } = expand(['@sub/a'], { '/w/sub/a': '1 @b 3', '/w/b': '2' })
    assert.deepEqual(expanded, ['1', '2', '3'])
    assert.deepEqual(read, ['/w/sub/a', '/w/b'])
  })

  test('are looked up as the kernel would: what a link leads to has another parent', () => {
    assert.deepEqual(expand(['@link/../a'], {}).read, ['/w/link/../a'])
  })

  test('are not looked for where there are none', () => {
    const args = ['-c', 'a@b', '@', '-I@x']
    const { expanded, read } = expand(args, {})
    assert.equal(expanded, args)
    assert.deepEqual(read, [])
  })
})

describe('the expanded of a response file', () => {
  const SAME: readonly (readonly [string, string, readonly string[]])[] = [
    ['are parted by white space', ' a\tb\nc\rd\r\n e ', ['a', 'b', 'c', 'd', 'e']],
    ['keep white space of all kinds within quotes', '"a\fb" \'c\vd\'', ['a\fb', 'c\vd']],
    ['are none in an empty file', ' \n', []],
    ['keep what double quotes hold', '-DX="a b"c', ['-DX=a bc']],
    ['keep what single quotes hold', `'-DX=a "b" c'`, ['-DX=a "b" c']],
    ['keep single quotes in double ones', `"it's"`, ["it's"]],
    ['keep what a backslash protects', 'a\\ b\\"c\\\\d\\n', ['a b"c\\dn']],
    ['keep what a backslash protects in double quotes', '"a\\"b\\\\c\\$d\\`e"', ['a"b\\c$d`e']],
    ['keep what is no ASCII', 'umläut.c', ['umläut.c']],
    ['may hold an at-sign within', '-DX=@y', ['-DX=@y']],
  ]
  for (const [name, text, expanded] of SAME) test(name, () => assert.deepEqual(inFile(text), expanded))

  const DISPUTED: readonly (readonly [string, string | Uint8Array])[] = [
    ['a backslash in single quotes', `'a\\b'`],
    ['a backslash in double quotes before a letter', '"a\\b"'],
    ['a backslash at the end of a line', 'a\\\nb'],
    ['a backslash at the end of a line in double quotes', '"a\\\nb"'],
    ['a backslash at the end of the file', 'a\\'],
    ['an empty word', `a "" b`],
    ['an empty word in single quotes', `''`],
    ['a quote left open', '"a b'],
    ['a single quote left open', "a' b"],
    ['a form feed between expanded', 'a\fb'],
    ['a vertical tab between expanded', 'a\v-DX'],
    ['a mark of its encoding', '\ufeff-DX a'],
    ['what is not UTF-8', Uint8Array.of(0x61, 0xff)],
    ['a NUL', 'a\0b'],
  ]
  for (const [name, text] of DISPUTED) {
    test(`are read by the compiler alone where it has ${name}`, () => assert.equal(inFile(text), 'response-file'))
  }
})

test('response files are left to a compiler that is told how to read them', () => {
  for (const told of ['--rsp-quoting=windows', '--driver-mode=cl']) {
    assert.equal(expand(['@f', told], { '/w/f': 'a' }).expanded, 'response-file')
    assert.deepEqual(expand([told], {}).expanded, [told])
  }
})

describe('response files are bounded', () => {
  test('in depth', () => {
    const chain = (length: number): Files =>
      Object.fromEntries(Array.from({ length }, (_, at) => [`/w/${at}`, at + 1 < length ? `@${at + 1}` : 'end']))
    assert.deepEqual(expand(['@0'], chain(RESPONSE_FILE_MAX_DEPTH)).expanded, ['end'])
    assert.equal(expand(['@0'], chain(RESPONSE_FILE_MAX_DEPTH + 1)).expanded, 'response-file')
  })

  test('when they name themselves', () => {
    const { expanded, read } = expand(['@f'], { '/w/f': '@f @f' })
    assert.equal(expanded, 'response-file')
    assert.ok(read.length <= RESPONSE_FILE_MAX_DEPTH + 1)
  })

  test('when each names the next twice', () => {
    const files = Object.fromEntries(Array.from({ length: 15 }, (_, at) => [`/w/${at}`, `@${at + 1} @${at + 1}`]))
    const { expanded, read } = expand(['@0'], { ...files, '/w/15': ' ' })
    assert.equal(expanded, 'input-too-large')
    assert.ok(read.length < 5000, `${read.length} files were read`)
  })

  test('in expanded', () => {
    assert.equal(inFile('a '.repeat(ARGUMENTS_MAX - 100))?.length, ARGUMENTS_MAX - 100)
    assert.equal(inFile('a '.repeat(ARGUMENTS_MAX + 1)), 'input-too-large')
    assert.equal(expand(Array(ARGUMENTS_MAX + 1).fill('a'), {}).expanded, 'input-too-large')
  })

  test('in bytes, all together', () => {
    const half = 'a'.padEnd(RESPONSE_FILE_MAX_BYTES / 2 + 1)
    assert.deepEqual(inFile(half), ['a'])
    assert.equal(expand(['@1', '@2'], { '/w/1': half, '/w/2': half }).expanded, 'response-file')
    assert.equal(inFile(' '.repeat(RESPONSE_FILE_MAX_BYTES + 1)), 'response-file')
  })

  test('in bytes of what they hold and what was written beside them', () => {
    const most = 'a'.repeat(COMPILE_ARGUMENTS_MAX_BYTES - 1)
    assert.deepEqual(inFile(most), [most])
    assert.equal(inFile(`${most} a`), 'input-too-large')
    assert.equal(expand([most, 'a'], {}).expanded, 'input-too-large')
  })

  test('that cannot be read are left to the compiler', () => {
    assert.equal(expand(['@missing'], {}).expanded, 'response-file')
  })
})

test('expanded of tables are parted as they say', () => {
  assert.deepEqual(splitWords(`a\\ b c '' \\\\`), ['a b', 'c', '', '\\'])
})
