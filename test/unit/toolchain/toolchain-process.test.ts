import assert from 'node:assert/strict'
import { test } from 'node:test'
import { toolchainProcessesUntil } from '../../../src/toolchain/toolchain-process.ts'

test('stopping ends running queries and refuses new ones', async () => {
  const ending = new AbortController()
  const processes = toolchainProcessesUntil(ending.signal)
  const where = { cwd: '/', env: { PATH: '/usr/bin:/bin' } }
  assert.equal((await processes.ask(['sh', '-c', 'echo gcc'], where))?.stdout, 'gcc\n')
  const slow = processes.ask(['sleep', '600'], where)
  ending.abort(new Error('the node is stopping'))
  assert.equal(await slow, undefined)
  assert.equal(await processes.ask(['sh', '-c', 'echo gcc'], where), undefined)
})
