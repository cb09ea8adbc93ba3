import assert from 'node:assert/strict'
import { test } from 'node:test'
import { windowsConfinement } from '../../../src/sandbox/windows-job.ts'

function confinementAfter(exitCode: number | undefined) {
  const ask = async () => (exitCode === undefined ? undefined : { exitCode, stdout: '', stderr: '' })
  return windowsConfinement({ ask }, 'sandbox.exe', 'C:\\work', { memoryBytes: 1024, processes: 8 })
}

test('compiles run in a job object where Windows accepts its limits', async () => {
  const { commandPrefix } = await confinementAfter(0)
  assert.deepEqual(commandPrefix?.('C:\\work\\1', 'clang.exe'), ['sandbox.exe', '1024', '8'])
})

test('otherwise they run directly, and the node says why', async () => {
  for (const [exitCode, cause] of [
    [126, /^Windows refuses a job object, .* not their memory/],
    [undefined, /^the sandbox program does not run, /],
  ] as const) {
    const { why, commandPrefix } = await confinementAfter(exitCode)
    assert.match(why, cause)
    assert.equal(commandPrefix, undefined)
  }
})
