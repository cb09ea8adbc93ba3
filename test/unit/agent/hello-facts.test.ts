import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withFacts } from '../../../src/agent/hello-facts.ts'

const HELLO = {
  ...({ type: 'hello', version: 3, stderrIsTerminal: false, announcesPlace: false, umask: 0o022 } as const),
  ...{ fileView: 'view', cwd: '/link', tool: 'cc', compiler: '/bin/cc', args: [], env: ['A=b'] },
}
const told = (facts: readonly string[], cwd = HELLO.cwd) => withFacts({ ...HELLO, cwd, env: ['A=b', ...facts] })

test('a launcher’s facts are no part of the call’s environment', () =>
  assert.deepEqual(told(['HG_REAL_CWD=/real', 'HG_UTC_OFFSET=-3600', 'HG_LAUNCHER_PID=7']), {
    hello: { ...HELLO, realCwd: '/real', utcOffsetSeconds: -3_600 },
    pid: 7,
  }))

test('what an older launcher leaves out is unknown, and so is nonsense', () => {
  assert.deepEqual(told([]), { hello: HELLO, pid: undefined })
  assert.deepEqual(told(['HG_LAUNCHER_PID=7']), { hello: HELLO, pid: 7 })
  for (const offset of ['', '1e3', '99999999999999999'])
    assert.deepEqual(told(['HG_REAL_CWD=/a/../b', `HG_UTC_OFFSET=${offset}`]).hello, HELLO)
})

test('/proc/self/cwd stands for the real directory, or else for files that the node may not see', () => {
  assert.equal(told(['HG_REAL_CWD=/real'], '/proc/self/cwd').hello.cwd, '/real')
  assert.notEqual(told([], '/proc/self/cwd').hello.fileView, HELLO.fileView)
})
