import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import { systemRandom } from '../../../../src/base/random.ts'
import { CommandError } from '../../../../src/cli/exit-codes.ts'
import { isNodeStart, nodeStarting, startsNode, withStartLock } from '../../../../src/cli/nodes/start-lock.ts'

const OTHER = 4_000_000

/** A state folder whose lock was left by `owner`, on a machine on which the processes of `starting` start nodes; time passes as told. */
function lockedHome(t: TestContext, owner: number, starting: Set<number>) {
  const home = mkdtempSync(join(tmpdir(), 'start-lock-'))
  t.after(() => rmSync(home, { recursive: true }))
  const file = join(home, 'start.lock')
  writeFileSync(file, `${owner}\n`)
  const told: number[] = []
  let now = 0
  const clock = {
    ...systemClock,
    now: () => now,
    sleep: async (ms: number, signal?: AbortSignal) => {
      signal?.throwIfAborted()
      now += ms
    },
  }
  const starts = (pid: number) => starting.has(pid)
  const components = { clock, random: systemRandom, starts, waiting: (pid: number) => told.push(pid) }
  return { home, file, told, components, clock }
}

test('a start waits for another as long as that lives, and says so once', async (t) => {
  const starting = new Set([OTHER])
  const { home, file, told, components, clock } = lockedHome(t, OTHER, starting)
  const sleep = async (ms: number, signal?: AbortSignal) => {
    await clock.sleep(ms, signal)
    if (clock.now() > 120_000) starting.clear()
  }
  const started = await withStartLock({ ...components, clock: { ...clock, sleep } }, home, async () => {
    assert.equal(readFileSync(file, 'utf8'), `${process.pid}\n`)
    return clock.now()
  })
  assert.ok(started > 120_000)
  assert.deepEqual(told, [OTHER])
  assert.equal(existsSync(file), false)
})

test('a start that is interrupted while it waits ends with two lines', async (t) => {
  const { home, file, components } = lockedHome(t, OTHER, new Set([OTHER]))
  const never = async () => assert.fail('it has not got the lock')
  await assert.rejects(withStartLock(components, home, never, AbortSignal.abort()), CommandError)
  assert.equal(readFileSync(file, 'utf8'), `${OTHER}\n`)
})

test('a lock whose process is another by now is taken over', async (t) => {
  const { home, told, components } = lockedHome(t, process.pid, new Set())
  assert.equal(await nodeStarting(home, components), undefined)
  assert.equal(await withStartLock(components, home, async () => 'started'), 'started')
  assert.deepEqual(told, [])
})

test('neither this process starts a node beside itself, nor one that does other things', () => {
  assert.equal(startsNode(process.pid), false)
  if (process.platform === 'linux') assert.equal(startsNode(process.ppid), false)
})

test('a starting node is recognized by its command line or process title', () => {
  assert.ok(isNodeStart(['/usr/bin/node', 'dist/hg.js', 'node', 'start', '--port', '9001', '']))
  assert.ok(isNodeStart(['hg', '', '']) && isNodeStart(['hg                 ', '']) && isNodeStart(undefined))
  assert.ok(!isNodeStart(['/bin/sh', '']) && !isNodeStart(['/usr/bin/node', 'server.js', '']))
})
