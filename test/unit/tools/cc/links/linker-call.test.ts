import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { parseLinkerCall } from '../../../../../src/tools/cc/links/linker-call.ts'

const GCC = `Using built-in specs.
COLLECT_GCC=gcc
Thread model: posix
COLLECT_GCC_OPTIONS='-o' 'conftest' '-L.'
 /gcc/cc1 -quiet conftest.c -o /tmp/cc1.s
 as --64 -o /tmp/cc2.o /tmp/cc1.s
COMPILER_PATH=/gcc/
 /gcc/collect2 -plugin /gcc/liblto_plugin.so "-plugin-opt=-fresolution=/tmp/cc3.res" --build-id -m elf_x86_64 "--hash-style=gnu" -dynamic-linker /lib64/ld.so.2 -pie -o conftest /lib/Scrt1.o -L. -L/gcc /tmp/cc2.o -lm -Bstatic -lx -Bdynamic --push-state --as-needed -lgcc_s --pop-state -lc /lib/crtn.o
`

const CLANG = `Debian clang version 14.0.6
InstalledDir: /usr/bin
 "/llvm/clang" "-cc1" "-emit-obj" "-o" "/tmp/conftest-1.o" "-x" "c" "conftest.c"
 "/usr/bin/ld" "-pie" "-o" "con \\"test\\"" "/lib/Scrt1.o" "-L/opt/my lib" "/tmp/conftest-1.o" "-lc"
`

const library = (name: string, form = 'any') => ({ kind: 'library', name, form })
const file = (path: string) => ({ kind: 'file', path, form: 'any' })
const SOURCE = 'conftest.c'
const parseLink = (args: string) => parseLinkerCall(` /bin/ld ${args}\n`, undefined)

describe('the linker command of a driver', () => {
  test('is read from gcc', () => {
    assert.deepEqual(parseLinkerCall(GCC, SOURCE), {
      program: '/gcc/collect2',
      flavour: undefined,
      runPaths: [],
      outputs: ['conftest'],
      extraOutputs: [],
      plugins: ['/gcc/liblto_plugin.so'],
      folders: ['.', '/gcc'],
      inputs: [
        file('/lib/Scrt1.o'),
        library('m'),
        library('x', 'archive'),
        library('gcc_s'),
        library('c'),
        file('/lib/crtn.o'),
      ],
    })
  })

  test('is read from clang, which quotes all', () => {
    const call = parseLinkerCall(CLANG, SOURCE)
    assert.deepEqual(call?.folders, ['/opt/my lib'])
    assert.deepEqual(call?.inputs, [file('/lib/Scrt1.o'), library('c')])
  })

  test('names scripts, search paths and further outputs in every spelling', () => {
    const call = parseLink(
      '-T a.ld -Tb.ld --script=c -version-script v --dynamic-list=d -rpath /x:/y --rpath-link=/z -L /l -l:e.a -Map m --dependency-file=x.d -hlibx.so',
    )
    assert.deepEqual(
      call?.inputs.map((input) => `${input.kind} ${'path' in input ? input.path : input.name}`),
      ['script a.ld', 'script b.ld', 'script c', 'data v', 'data d', 'library :e.a'],
    )
    assert.deepEqual([call?.runPaths, call?.folders, call?.extraOutputs], [['/x', '/y', '/z'], ['/l'], ['m', 'x.d']])
  })

  test('restores the form of libraries at --pop-state', () => {
    const inputs = parseLink('--push-state -Bstatic -la --pop-state -lb')?.inputs
    assert.deepEqual(inputs, [library('a', 'archive'), library('b')])
  })

  test('is not read from a link that runs further commands', () =>
    assert.equal(parseLinkerCall(GCC, undefined), undefined))

  for (const word of [
    '-R x',
    '@file',
    '-soname @file',
    '-r',
    '--just-symbols=x',
    '--build-id=uuid',
    '--sysroot=/opt',
    '-L=/lib',
    '-b binary',
    '-Map=%.map',
    '-library-path=/opt',
    '-lto-sample-profile=x',
    '-plugin /own.so',
    '-plugin-opt=save-temps',
    '-plugin-opt=dwo_dir=x',
    '-plugin-opt=cs-profile-path=x',
    '--thinlto-cache-dir=x',
    '-lz -static',
  ]) {
    test(`is rejected where it may read a file that we do not know: ${word}`, () => {
      assert.equal(parseLinkerCall(GCC.replace(' -lm ', ` ${word} `), SOURCE), undefined)
    })
  }

  for (const [what, printed] of Object.entries({
    nothing: '',
    'an error': 'gcc: fatal error: no input files\n',
    'one command': ' ld -o a.out x.o -lc\n',
    'a link of something else': GCC.replaceAll('/tmp/cc2.o', '').replace('-o  /tmp', '-o /tmp/cc9.o /tmp'),
  })) {
    test(`is not read from ${what}`, () => assert.equal(parseLinkerCall(printed, SOURCE), undefined))
  }
})
