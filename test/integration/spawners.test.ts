import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { Spawners } from '../../src/scheduler/agent/spawners.ts'

const spawners = new Spawners({ launcherPath: join(import.meta.dirname, '../../dist/launcher') })
after(() => spawners.stop())

function shell(script: string, init = {}, { signal } = new AbortController()) {
  return spawners.run(['/bin/sh', '-c', script], { cwd: '/', env: [], maxBytes: 1e6, ...init }, signal)
}

test('one launcher runs program after program, each in its own directory and environment', async () => {
  const script = 'echo "$(pwd) $A"; echo $PPID >&2; exit 3'
  const [first, second] = [await shell(script, { cwd: '/usr', env: ['A=1'] }), await shell(script)]
  assert.deepEqual([`${first?.stdout}`, `${second?.stdout}`, second?.exitCode], ['/usr 1\n', '/ \n', 3])
  assert.deepEqual(first?.stderr, second?.stderr)
})

test('output that ends with a full buffer arrives whole, up to the limit', async () => {
  for (const bytes of [4096, 100 * 4096])
    assert.equal((await shell(`head -c ${bytes} /dev/zero`))?.stdout.length, bytes)
  assert.equal((await shell('cat /dev/zero'))?.overflowed, true)
})

test('a program that cannot start or is cancelled has no result, and the next one runs', async () => {
  assert.equal(await shell('true', { cwd: '/nonexistent' }), undefined)
  const cancelling = new AbortController()
  const sleeping = shell('sleep 600', {}, cancelling)
  cancelling.abort()
  assert.deepEqual([await sleeping, (await shell('true'))?.exitCode], [undefined, 0])
})
