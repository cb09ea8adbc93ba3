import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ActionKey } from '../../../../../src/cache/digest.ts'
import { plainForm } from '../../../../../src/cache/lookup.ts'
import { failureLookup } from '../../../../../src/tools/cc/keys/cached-failures.ts'
import { FakeLauncher } from '../../../agent/fake-launcher.ts'

const CALL = { key: 'a'.repeat(64) as ActionKey, outputs: ['conftest'] }
const HEADER = `conftest.c:9:10: fatal error: sys/sockio.h: No such file or directory
    9 | #include <sys/sockio.h>
      |          ^~~~~~~~~~~~~~
compilation terminated.
`
const FUNCTION = [
  "conftest.c: In function 'main':",
  "conftest.c:5:3: warning: implicit declaration of function 'error' [-Wimplicit-function-declaration]",
  "/usr/bin/ld: /tmp/ccRCDx1q.o: in function `main':",
  "conftest.c:(.text+0xa): undefined reference to `closesocket'",
  'collect2: error: ld returned 1 exit status',
  '',
].join('\n')

/** `there` are the files in the script's directory. */
function lookupOf(there: readonly string[] = [], env = ['LANG=C']) {
  const files = {
    stat: (path: string) => (there.some((name) => path.endsWith(`/${name}`)) ? 'blocked' : undefined),
  } as const
  return failureLookup(
    files,
    new FakeLauncher(['conftest.c'], env).hello,
    { ...CALL, ...plainForm(CALL.outputs) },
    CALL,
  )
}

function keeper(said: string, there: readonly string[] = []) {
  return lookupOf(there).toStored({ outputs: new Map(), stdout: new Uint8Array(), stderr: Buffer.from(said) })
}

test('a test that failed for its source says the same the next time', () => {
  for (const said of [HEADER, FUNCTION, "conftest.c:3:1: error: unknown type name 'u_int'\n"])
    assert.equal(String(lookupOf().fromStored(keeper(said) ?? assert.fail(said))?.stderr), said)
  assert.notEqual(lookupOf([], ['LANG=fr_FR.UTF-8']).key, lookupOf().key, 'in another language it says something else')
  assert.ok(lookupOf().isLocal, 'no peer has a say in what fails here')
})

test('what may go better the next time is not kept', () => {
  const crash = "cc1: internal compiler error: Segmentation fault\nconftest.c:3:1: error: expected ';'\n"
  for (const said of [
    '',
    'gcc: fatal error: Killed signal terminated program cc1\ncompilation terminated.\n',
    'cc1: out of memory allocating 65536 bytes after a total of 123 bytes\n',
    'conftest.c:1:1: fatal error: error writing to /tmp/cc1.s: No space left on device\n',
    'conftest.c:1:10: fatal error: x.h: Permission denied\n',
    '/usr/bin/ld: final link failed: No space left on device\ncollect2: error: ld returned 1 exit status\n',
    `${FUNCTION}/usr/bin/ld: something never heard of\n`,
    'collect2: error: ld returned 1 exit status\n',
    crash,
  ]) {
    assert.equal(keeper(said), undefined, said)
  }
  assert.equal(lookupOf().exitCode, 1, 'no error in a source has another exit code')
  assert.notEqual(keeper(HEADER), undefined)
})

test('where a file lies that the compiler would take away, it is asked', () => {
  assert.equal(keeper(HEADER, ['conftest']), undefined)
  assert.equal(lookupOf(['conftest']).fromStored(keeper(HEADER) ?? assert.fail()), undefined)
})
