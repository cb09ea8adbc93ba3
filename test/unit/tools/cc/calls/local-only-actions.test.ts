import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { CompileInvocation } from '../../../../../src/tools/cc/calls/invocation.ts'
import { parseInvocation } from '../../../../../src/tools/cc/calls/parse-invocation.ts'
import { localOnlyArguments } from '../../../../../src/tools/cc/trees/tree-arguments.ts'

/** Calls whose results the cache keeps though they stay here, with what they write. */
const KEPT: Readonly<Record<string, { readonly mode: CompileInvocation['mode']; readonly output: string }>> = {
  '-c conftest.c': { mode: 'object', output: 'conftest.o' },
  '-c -g -O2 -Wall conftest.c': { mode: 'object', output: 'conftest.o' },
  '-o conftest conftest.c': { mode: 'link', output: 'conftest' },
  '-o conftest -g conftest.c -lm -L/opt/lib': { mode: 'link', output: 'conftest' },
  'conftest.c': { mode: 'link', output: 'a.out' },
  '-shared -fPIC conftest.c -o conftest.so': { mode: 'link', output: 'conftest.so' },
  '-o conftest conftest.c other.o': { mode: 'link', output: 'conftest' },
  '-c /b/CMakeFiles/CMakeScratch/TryCompile-a1b2c3/src.c': { mode: 'object', output: 'src.o' },
  '-E conftest.c': { mode: 'dependencies', output: '-' },
  '/tmp/tmpio61kre0/testfile.c -E -P': { mode: 'dependencies', output: '-' },
  '-MM a.c': { mode: 'dependencies', output: '-' },
  '-MM a.c -o a.d': { mode: 'dependencies', output: 'a.d' },
  '-M -MT a.o -MP -Iinc a.c -o out/a.d': { mode: 'dependencies', output: 'out/a.d' },
}

/** Calls that would be the same to nobody, or do more than can be kept. */
const NOT_KEPT: Readonly<Record<string, string>> = {
  'two tests at once': '-o conftest conftest.c conftest.cc',
  'a refused option': '-fplugin=x.so -c conftest.c',
  'a link that also lists dependencies': '-MD -o conftest conftest.c',
  'a link that writes further files': '-gsplit-dwarf -o conftest conftest.c',
  'a test whose macros are listed': '-E -dM conftest.c',
  'a preprocessed test that also lists dependencies': '-E -MD conftest.c',
  'a source that is only preprocessed': '-E a.c',
  'dependencies of several sources': '-MM a.c b.c -o ab.d',
  'dependencies to a file of another name': '-MM a.c -MF a.d',
  'dependencies that may be missing': '-MM -MG a.c -o a.d',
  'text behind its dependencies': '-E -MM a.c -o a.d',
  'dependencies beside a compile': '-MMD -MM a.c -o a.d',
}

describe('a call that stays here', () => {
  for (const [line, expected] of Object.entries(KEPT)) {
    for (const family of ['gcc', 'clang'] as const) {
      test(`is kept: ${family} ${line}`, () => {
        const args = line.split(' ')
        const { localOnly } = stays(family, args)
        assert.deepEqual(localOnly && { mode: localOnly.mode, output: localOnly.output }, expected)
        assert.deepEqual(localOnly && localOnlyArguments(localOnly), { args, outputs: [expected.output] })
      })
    }
  }

  for (const [why, line] of Object.entries(NOT_KEPT)) {
    test(`is not kept for ${why}: ${line}`, () => assert.equal(stays('gcc', line.split(' ')).localOnly, undefined))
  }

  test('is not kept when a device or link stands where the program goes', () => {
    assert.equal(stays('gcc', ['-o', 'conftest', 'conftest.c'], false).localOnly, undefined)
  })

  test('is not cached when its arguments come from a file', () => {
    const files = { read: () => Buffer.from('-c conftest.c'), mayBeReplaced: () => true, exists: () => true }
    const call = { family: 'gcc', tool: 'gcc', args: ['@words'], cwd: '/w', env: new Map() } as const
    const invocation = parseInvocation(call, files)
    assert.equal(invocation.kind === 'local' && invocation.reason, 'configure-test')
    assert.equal(invocation.kind === 'local' && invocation.localOnly, undefined)
  })
})

/** Lists of several sources that are not the same as lists of one source after the other. */
const ONE_CALL: Readonly<Record<string, string>> = {
  'it has one source': '-MM a.c',
  'all goes into one file': '-MM a.c b.c -o ab.d',
  'all goes into one file of another name': '-MM a.c b.c -MF ab.d',
  'headers may be missing': '-MM -MG a.c b.c',
  'text follows': '-E -MM a.c b.c',
  'sources are compiled': '-MMD -c a.c b.c',
  'a source may be the value of an option': '-MM -include a.c a.c b.c',
  'the language is said for those behind': '-MM a.c -x c++ b.c',
  'an object is among them': '-MM a.c b.o',
  'one comes from stdin': '-MM a.c -',
  'an option is not known': '-MM --frobnicate a.c b.c',
}

describe('a list of what several sources include', () => {
  for (const family of ['gcc', 'clang'] as const) {
    test(`is one list for each of them: ${family} -MM`, () => {
      const { lists, localOnly } = stays(family, '-Iinc -DX=1 -MM a.c -Wall b.cc sub/c.c'.split(' '))
      assert.equal(localOnly, undefined)
      assert.deepEqual(
        lists?.map(({ mode, output, args }) => `${mode} ${output} ${args.join(' ')}`),
        ['a.c -Wall', '-Wall b.cc', '-Wall sub/c.c'].map((words) => `dependencies - -Iinc -DX=1 -MM ${words}`),
      )
    })
  }

  test('with a missing source is split for gcc, which lists the others, but not for clang, which stops', () => {
    const files = { read: () => undefined, mayBeReplaced: () => true, exists: isThere }
    const lists = (['gcc', 'clang'] as const).map((family) => {
      const call = { family, tool: family, args: ['-MM', 'a.c', 'absent.c'], cwd: '/w', env: new Map() }
      const invocation = parseInvocation(call, files)
      return invocation.kind === 'local' && invocation.lists?.length
    })
    assert.deepEqual(lists, [2, undefined])
  })

  for (const [why, line] of Object.entries(ONE_CALL)) {
    test(`is one call where ${why}: ${line}`, () => {
      const files = { read: () => undefined, mayBeReplaced: () => true, exists: isThere }
      const call = { family: 'gcc', tool: 'gcc', args: line.split(' '), cwd: '/w', env: new Map() } as const
      const invocation = parseInvocation(call, files)
      assert.equal(invocation.kind === 'local' && invocation.lists, undefined)
    })
  }

  test('is one call where the environment names a file for it', () => {
    const files = { read: () => undefined, mayBeReplaced: () => true, exists: () => true }
    const env = new Map([['DEPENDENCIES_OUTPUT', 'x.d']])
    const call = { family: 'gcc', tool: 'gcc', args: ['-MM', 'a.c', 'b.c'], cwd: '/w', env } as const
    const invocation = parseInvocation(call, files)
    assert.equal(invocation.kind === 'local' && invocation.lists, undefined)
  })
})

describe('a precompiled header', () => {
  const made = (family: 'gcc' | 'clang', line: string) => {
    const files = { read: () => undefined, mayBeReplaced: () => true, exists: () => true }
    const invocation = parseInvocation(
      { family, tool: family, args: line.split(' '), cwd: '/w', env: new Map() },
      files,
    )
    assert.ok(invocation.kind === 'local')
    return (
      invocation.localOnly && [
        invocation.reason,
        invocation.localOnly.mode,
        ...localOnlyArguments(invocation.localOnly).outputs,
      ]
    )
  }

  test('is kept', () => {
    const kept = ['precompiled-header', 'precompile', 'a.h.gch']
    for (const family of ['gcc', 'clang'] as const) {
      assert.deepEqual(made(family, 'a.h -o a.h.gch'), kept)
      assert.deepEqual(made(family, '-Winvalid-pch -x c++-header -MD -MF a.d -o a.h.gch -c a.h.cxx'), [...kept, 'a.d'])
    }
    assert.deepEqual(made('gcc', '-c a.h'), kept)
    const asCmake = '-Xclang -emit-pch -Xclang -include -Xclang /w/a.h -x c-header -o a.h.gch -c a.h.c'
    assert.deepEqual(made('clang', `${asCmake} -fpch-instantiate-templates`), kept)
    assert.deepEqual(made('gcc', '-x c-header -include a.h -o a.h.gch -c a.h.c'), kept)
  })

  for (const [why, family, line] of [
    ['its name depends on the version', 'clang', '-c a.h'],
    ['the compiler also names a dependency file', 'gcc', '-MD -c a.h'],
    ['there are two', 'gcc', '-c a.h b.h -o a.h.gch'],
    ['it is assembly', 'gcc', '-S a.h -o a.s'],
    ['an option is not known', 'gcc', '-c --frobnicate a.h -o a.h.gch'],
    ['it may begin with itself', 'clang', '-x c-header -include a.h -o a.h.pch -c a.h.c'],
    ['it is made of a source', 'clang', '-Xclang -emit-pch -c a.c -o a.pch'],
  ] as const) {
    test(`is not kept where ${why}: ${family} ${line}`, () => assert.equal(made(family, line), undefined))
  }
})

function isThere(path: string): boolean {
  return !path.includes('absent')
}

function stays(family: 'gcc' | 'clang', args: readonly string[], regular = true) {
  const files = { read: () => undefined, mayBeReplaced: () => regular, exists: () => true }
  const invocation = parseInvocation({ family, tool: family, args, cwd: '/w', env: new Map() }, files)
  assert.ok(invocation.kind === 'local' && invocation.light, 'it stays here')
  return invocation
}
