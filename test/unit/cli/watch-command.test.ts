import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compilerMessages, relativizePaths, View } from '../../../src/cli/commands/watch.ts'

const HEADER = `In file included from a.c:1:
inc/all.h:1:9: warning: odd [-Wodd]
    1 | int odd;
      |     ^~~
`
const OWN = `a.c: In function 'f':
a.c:3:5: error: 'x' undeclared
    3 |   x = 1;
a.c:3:5: note: only once
`

test('compiler output is split into diagnostics with their context lines', () => {
  assert.deepEqual(
    compilerMessages(HEADER + OWN).map(({ kind, text }) => [kind, text]),
    [
      ['warning', HEADER],
      ['error', OWN],
    ],
  )
  assert.deepEqual(
    compilerMessages('a.c:1:1: error: one\na.c:2:1: fatal error: two\n').map(({ key }) => key),
    ['a.c:1:1: error: one', 'a.c:2:1: fatal error: two'],
  )
  assert.equal(compilerMessages('cc1: warning: something\n')[0]?.kind, 'other')
})

test('files are named as they are called where one watches', () => {
  const said =
    'In file included from ../b.c:1,\n                 from c.c:2:\n/usr/include/x.h:1:1: error: no\n  b.c:1\n'
  assert.equal(
    relativizePaths(said, '/p/src', '/p'),
    'In file included from b.c:1,\n                 from src/c.c:2:\n/usr/include/x.h:1:1: error: no\n  b.c:1\n',
  )
  assert.equal(relativizePaths(OWN, '/p', '/p'), OWN)
})

test('a message of a header is shown once after each save, that of other folders never', () => {
  const view = new View('/p', '/p')
  const begun = { kind: 'begun', saved: ['/p/src/inc/all.h', '/p/src/b.h', '/q/c.h'] } as const
  assert.deepEqual(view.show(begun), { err: 'src/inc/all.h and 1 other file saved' })
  const said = { kind: 'said', source: '/p/src/a.c', cwd: '/p/src', text: `\u001b[1m${HEADER}${OWN}` } as const
  assert.ok(view.show(said).out?.startsWith('In file included from src/a.c:1:\nsrc/inc/all.h:1:9: warning'))
  assert.equal(view.show({ ...said, text: HEADER }).out, '')
  assert.deepEqual(view.show({ ...said, source: '/q/a.c' }), {})
  assert.deepEqual(view.show({ kind: 'done', compiled: 2, why: 'compiled' }), {
    err: '2 files compiled: 1 error, 1 warning',
  })
  view.show(begun)
  assert.notEqual(view.show({ ...said, text: HEADER }).out, '')
})
