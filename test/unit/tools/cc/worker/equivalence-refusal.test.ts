import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import { equivalentToolchainRefusal } from '../../../../../src/tools/cc/worker/equivalence-refusal.ts'

const TREE = { kind: 'tree', compiler: '/usr/bin/clang', restart: false, defined: [], used: [] } as const
const CXX_TREE = { ...TREE, compiler: '/usr/bin/clang++' } as const
const TEXT = { kind: 'text', path: 'a.c', bytes: 1, sentBytes: 1 } as const
/** The client's, by which clang finds the headers of C++. */
const GCC = ['/usr/bin', '/usr/lib/gcc/aarch64-linux-gnu/12']
const FILES = [{ path: '/home/pi/a.c' }, { path: '/usr/include/aarch64-linux-gnu/bits/types.h' }]

type Row = readonly [
  string,
  'clang' | 'gcc',
  string,
  Parameters<typeof equivalentToolchainRefusal>[0]['input'],
  typeof FILES,
  unknown,
]
const rows: readonly Row[] = [
  ['C is shipped as files, debug information and all', 'clang', '-O2 -g -c a.c', TREE, FILES, undefined],
  ['Objective-C was not proven equivalent', 'clang', '-c a.m', TREE, FILES, 'arguments-refused'],
  ['C++ is shipped as files, too', 'clang', '-g -c a.cc', TREE, FILES, undefined],
  ['but not for another kind of programs of the same gcc', 'clang', '-m32 -c a.cc', TREE, FILES, 'tree-refused'],
  [
    'nor does what has headers where only such a gcc leads',
    'clang',
    '-c a.c',
    TREE,
    [{ path: '/usr/aarch64-linux-gnu/include/x.h' }],
    'tree-refused',
  ],
  ['gcc has headers of its own for each target', 'gcc', '-c a.c', TREE, FILES, 'tree-refused'],
  ['a text of C++ does as well', 'clang', '-O2 -c -x c++ a.cc', TEXT, [], undefined],
  ['but not for debug information', 'clang', '-O2 -g -c -x c++ a.cc', TEXT, [], 'inexact'],
  ['which is not asked for by -g0', 'clang', '-g0 -c -x c++ a.cc', TEXT, [], undefined],
  ['gcc’s text stands for its source', 'gcc', '-g -c -x c a.c', TEXT, [], undefined],
  ['unless it is told to be one', 'gcc', '-g -fpreprocessed -c -x c a.c', TEXT, [], 'inexact'],
  ['another target was not tried out', 'clang', '--target=riscv64-linux-gnu -c a.c', TREE, FILES, 'arguments-refused'],
]
test('C++ is not shipped as files where its headers are not found by way of a known gcc', () => {
  for (const [args, input] of [
    ['-c a.cc', TREE],
    ['-c a.c', CXX_TREE],
  ] as const) {
    const request = {
      toolchain: sha256('') as ToolchainId,
      args: args.split(' '),
      cwd: '/',
      env: [],
      input,
      outputs: [],
    }
    assert.equal(
      equivalentToolchainRefusal(request, { family: 'clang' }, { files: FILES, folders: ['/opt/gcc/12'] }),
      'tree-refused',
    )
  }
})

for (const [story, family, args, input, files, expected] of rows) {
  test(story, () => {
    const request = {
      toolchain: sha256('') as ToolchainId,
      args: args.split(' '),
      cwd: '/',
      env: [],
      input,
      outputs: [],
    }
    assert.equal(equivalentToolchainRefusal(request, { family }, { files, folders: GCC }), expected)
  })
}

test('an equivalent clang refuses fast math, whose code depends on the target’s gcc installation', () => {
  const args = ['-Ofast', '-c', 'a.c']
  const request = { toolchain: sha256('') as ToolchainId, args, cwd: '/', env: [], input: CXX_TREE, outputs: [] }
  assert.equal(
    equivalentToolchainRefusal(request, { family: 'clang' }, { files: FILES, folders: GCC }),
    'arguments-refused',
  )
})
