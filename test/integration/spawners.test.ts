import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { Spawners } from '../../src/agent/spawners.ts'
import { systemClock } from '../../src/base/clock.ts'
import { PEER_COMPILE_NICE } from '../../src/base/limits/limits.ts'
import { queriesThrough } from '../../src/execution/serving/run-in-node.ts'
import { eventually } from '../lab/eventually.ts'

const launcherPath = join(import.meta.dirname, '../../dist/launcher')
const spawners = new Spawners({ launcherPath })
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

test('a program keeps its name when it is run by its resolved path', async () => {
  const init = { cwd: '/', env: [], maxBytes: 1e6, executable: '/bin/sh' }
  const child = await spawners.run(['/removed/sh', '-c', 'echo $0'], init, new AbortController().signal)
  assert.equal(`${child?.stdout}`, '/removed/sh\n')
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

test('a process that outlives its program does not remain as a zombie', async () => {
  const pid = `${(await shell('sleep 600 & echo $!'))?.stdout}`.trim()
  const state = () => spawnSync('ps', ['-o', 'stat=', '-p', pid], { encoding: 'utf8' }).stdout.trim()
  process.kill(Number(pid))
  await eventually('it has ended', 20_000, async () => /^(Z|$)/.test(state()))
  await shell('true')
  assert.equal(state(), '')
})

test('a program at low priority leaves no process behind when it is cancelled', async (t) => {
  const background = new Spawners({ launcherPath }, 'low')
  t.after(() => background.stop())
  const cancelling = new AbortController()
  let printed = ''
  const onOutput = (_stream: string, bytes: Uint8Array) => {
    printed += Buffer.from(bytes).toString()
    if (printed.endsWith('\n')) cancelling.abort()
  }
  const script = 'sleep 600 & echo $! $(ps -o nice= -p $!); wait'
  await background.run(['/bin/sh', '-c', script], { cwd: '/', env: [], maxBytes: 1e6, onOutput }, cancelling.signal)
  const [pid = 0, nice = 0] = printed.split(' ').map(Number)
  assert.ok(nice >= PEER_COMPILE_NICE, printed)
  assert.throws(() => process.kill(pid, 0), { code: 'ESRCH' })
})

const queries = queriesThrough({ clock: systemClock, runInNode: spawners.run }, new AbortController().signal)

test('a compiler query is started by a launcher, with exactly its own environment', async () => {
  const answer = await queries.ask(['/bin/sh', '-c', 'echo $PPID; echo "$A$HOME" >&2; exit 3'], {
    cwd: '/',
    env: { A: 'ä' },
  })
  assert.deepEqual([answer?.exitCode, answer?.stderr], [3, 'ä\n'])
  assert.notEqual(Number(answer?.stdout), process.pid)
})

test('a query finds a program in its own PATH, and runs a script without #!', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-queries-'))
  t.after(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'true'), 'echo mine', { mode: 0o755 })
  for (const program of ['true', join(folder, 'true')])
    assert.equal((await queries.ask([program], { cwd: '/', env: { PATH: folder } }))?.stdout, 'mine\n', program)
})

test('a query that prints too much or does not end has no answer, and is killed', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'hg-queries-'))
  t.after(() => rmSync(folder, { recursive: true }))
  assert.equal(await queries.ask(['/bin/cat', '/dev/zero'], { cwd: '/', env: {} }), undefined)
  const stopping = new AbortController()
  const stubborn = ['/bin/sh', '-c', 'trap "" TERM; echo $$ >new; mv new pid; exec sleep 600']
  const stoppable = queriesThrough({ clock: systemClock, runInNode: spawners.run }, stopping.signal)
  const asking = stoppable.ask(stubborn, { cwd: folder, env: {} })
  await eventually('it has started', 20_000, async () => existsSync(join(folder, 'pid')))
  stopping.abort()
  assert.equal(await asking, undefined)
  const pid = Number(readFileSync(join(folder, 'pid'), 'utf8'))
  await eventually('it is gone', 20_000, async () => spawnSync('sh', ['-c', `kill -0 ${pid}`]).status !== 0)
})
