import assert from 'node:assert/strict'
import { test } from 'node:test'
import { namedDirectories } from '../../../../../src/tools/cc/keys/named-directories.ts'

const ALL = ['/env', '/source']
const PYBIND = '/env/include/pybind11/cast.h'
const defined = (body: string) => `__attribute__((noinline)) inline void pybind11_fail(const char *reason) { ${body} }`
const THROWS = 'throw std::runtime_error(reason);'
const FAILS = `pybind11_fail("${PYBIND}");`

const ROWS: readonly (readonly [name: string, file: string, code: string, named: readonly string[]])[] = [
  ['a line marker names nothing', '/env/a.h', 'int a;', []],
  ['a literal names its directory', '/source/a.c', 'sizeof "/env/a.h"', ['/env']],
  [
    'a message of pybind11 is left to the object',
    PYBIND,
    `${defined(THROWS)} pybind11_fail("at " "${PYBIND}"\n ":" "7");`,
    [],
  ],
  ['but not a part of one', PYBIND, `${defined(THROWS)} pybind11_fail("${PYBIND}" + 9);`, ['/env']],
  ['nor a call elsewhere', '/env/a.h', defined(THROWS) + FAILS, ['/env']],
  ['nor one that is also measured', PYBIND, defined(`n = strlen(reason); ${THROWS}`) + FAILS, ['/env']],
  ['nor one for an unknown function of that name', PYBIND, FAILS, ['/env']],
  ['a pragma with a number names nothing', '/env/a.h', '#pragma GCC unroll 4', []],
  ['an unknown pragma may name anything', '/env/a.h', '#pragma new_idea(N)', ALL],
  ['the standard library only prints function names', '/usr/include/c++/12/array', '__PRETTY_FUNCTION__', []],
]

for (const [name, file, code, named] of ROWS)
  test(name, () => assert.deepEqual(namedDirectories(`# 1 "${file}" 1\n${code}\n`, 'clang', ALL), named))

test('text without line markers proves nothing', () => assert.deepEqual(namedDirectories('', 'gcc', ALL), ALL))
