import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { suite, test } from 'node:test'
import { callsUnknownBuiltin } from '../../src/tools/cc/plans/compatible-plan.ts'
import { programsMissing } from '../lab/support.ts'

/** Debug information names these builtins, and so does a string, but no symbol does. Apple's `memcpy` is the first. */
const KNOWN = `
void use(char *, const char *);
unsigned long copy(const char *from, unsigned long count) {
  char to[64];
  __builtin___memcpy_chk(to, from, count, __builtin_object_size(to, 0));
  use(to, "__builtin_expect");
  return __builtin_strlen(from) + 1;
}`
const UNKNOWN = 'int __builtin_of_one_vendor(void);\nint call(void) { return __builtin_of_one_vendor(); }'

const TARGETS = ['x86_64-linux-gnu', 'i686-linux-gnu', 'arm64-apple-macosx15.0.0', 'x86_64-w64-mingw32']

suite('calls of unknown builtins', { skip: programsMissing('clang-19') }, () => {
  for (const target of TARGETS) {
    for (const lto of ['-fno-lto', '-flto']) {
      test(`are told from known ones for ${target} with ${lto}`, () => {
        const args = [`--target=${target}`, lto, '-w', '-g', '-O2', '-c', '-xc', '-', '-o', '-']
        const objects = [KNOWN, UNKNOWN].map((input) => execFileSync('clang-19', args, { input }))
        assert.deepEqual(objects.map(callsUnknownBuiltin), [false, true])
      })
    }
  }

  test('are looked for in the whole of a file that cannot be read', () => {
    for (const start of ['', '\x7fELF\x02\x01', 'BC\xc0\xde', '\xcf\xfa\xed\xfe', '\x64\x86'])
      assert.ok(callsUnknownBuiltin(Buffer.from(`${start}\0__builtin_of_one_vendor\0`, 'latin1')))
  })
})
