import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { parseInvocation } from '../../../../../src/tools/cc/calls/parse-invocation.ts'

function separate(family: 'gcc' | 'clang', line: string): readonly string[] | undefined {
  const files = { read: () => undefined, mayBeReplaced: () => true, exists: (path: string) => !path.includes('absent') }
  const invocation = parseInvocation({ family, tool: family, args: line.split(' '), cwd: '/w', env: new Map() }, files)
  const calls = invocation.kind === 'local' ? invocation.separate : undefined
  const lines = calls && [...calls.compiles, calls.headers, calls.link?.args].filter((args) => args !== undefined)
  return lines?.map((args) => args.join(' ').replace(/\.hg-\w{12}-/g, 'OBJECT'))
}

describe('a compile of several sources', () => {
  for (const family of ['gcc', 'clang'] as const) {
    test(`is as many compiles: ${family}`, () => {
      const lines = ['-O2 a.c -MD -c -DX=1', '-O2 -MD sub/b.cc -c -DX=1']
      assert.deepEqual(separate(family, '-O2 a.c -MD sub/b.cc -c -DX=1'), lines)
    })
  }

  test('leaves the headers behind its sources to a last call', () => {
    assert.deepEqual(separate('gcc', '-c a.c b.c a.h b.h -g'), ['-c a.c -g', '-c b.c -g', '-c a.h b.h -g'])
  })

  for (const [why, line] of [
    ['both would be one file', '-c a.c sub/a.c'],
    ['both would be one file, too', '-c a.c a.cc'],
    ['both go into one dependency file', '-MD -MF x.d -c a.c b.c'],
    ['an object is among them', '-c a.c b.o'],
    ['a source may be the value of an option', '-include a.c -c a.c b.c'],
    ['the language is said for those behind', '-c a.c -x c++ b.c'],
    ['a source is not there', '-c a.c absent.c'],
    ['the command line is recorded', '-frecord-gcc-switches -c a.c b.c'],
    ['a compile would stay here', '-fplugin=x.so -c a.c b.c'],
    ['further files are written', '-gsplit-dwarf -c a.c b.c'],
    ['a source may read a header that was just precompiled', '-c a.c b.h b.c'],
    ['all are headers', '-c a.h b.h'],
    ['a header is not there', '-c a.c absent.h'],
  ] as const) {
    test(`is one call where ${why}: ${line}`, () => assert.equal(separate('gcc', line), undefined))
  }
})

describe('a call that compiles and links', () => {
  test('is a compile for each source, and a link with the objects in their places', () => {
    assert.deepEqual(separate('gcc', '-O2 a.c -lm sub/a.c c.o -Wl,-z,now -o out/program'), [
      '-c -O2 a.c -o out/OBJECT0',
      '-c -O2 sub/a.c -o out/OBJECT1',
      '-O2 out/OBJECT0 -lm out/OBJECT1 c.o -Wl,-z,now -o out/program',
    ])
  })

  test('leaves the headers behind its sources to the link', () => {
    assert.deepEqual(separate('gcc', 'a.c a.h -o program'), ['-c a.c -o OBJECT0', 'OBJECT0 a.h -o program'])
  })

  test('is split despite linker options that only resemble a script', () => {
    assert(
      separate('gcc', 'a.c b.c libz.so.1 libm.a -Wl,-Ttext=0x100,--version-script=exports.lds,-rpath,@loader_path'),
    )
  })

  test('gives -shared to the compiles of gcc, but not of clang', () => {
    assert.equal(separate('gcc', '-shared -flto a.c')?.[0], '-c -shared -flto a.c -o OBJECT0')
    assert.equal(separate('clang', '-shared -flto a.c')?.[0], '-c -flto a.c -o OBJECT0')
  })

  for (const [why, family, line] of [
    ['files are named after the output', 'gcc', '--coverage a.c b.c'],
    ['dependencies are written', 'gcc', '-MD a.c b.c'],
    ['a language is named', 'gcc', 'a.c -x c++ b.c'],
    ['the output is a device', 'gcc', 'a.c b.c -o /dev/null'],
    ['a source is not there', 'gcc', 'a.c absent.c'],
    ['a header comes first', 'gcc', 'b.h a.c'],
    ['one is a header', 'clang', 'a.c b.h'],
    ['a script may select objects by name', 'gcc', 'a.c b.c -T board.ld'],
    ['a script may select objects by name', 'gcc', 'a.c b.c -Wl,--gc-sections,-Tboard.ld'],
    ['a script may select objects by name', 'clang', 'a.c b.c -Xlinker --script=board.ld'],
    ['an input may be a script', 'gcc', 'a.c b.c board.ld'],
    ['an input may be a script', 'gcc', 'a.c b.c -Wl,board.ld'],
    ['a response file may name a script', 'gcc', 'a.c b.c -Wl,@options'],
    ['the link alone would warn', 'clang', '-Wa,--noexecstack a.c b.c'],
    ['dsymutil runs', 'clang', '--target=arm64-apple-macosx14 -g a.c b.c'],
  ] as const) {
    test(`is one call where ${why}: ${line}`, () => assert.equal(separate(family, line), undefined))
  }
})
