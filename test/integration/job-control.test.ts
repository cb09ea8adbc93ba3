import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, type TestContext, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { agentOf, isAnything } from '../../src/cli/agent-client.ts'
import { runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'

// Builds that are suspended or killed.

const BIN = join(import.meta.dirname, '../../bin')
const HGBUILD = join(BIN, 'hgbuild')
const WAIT_MS = 15_000
const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hg-job-control-')))
const HG_HOME = join(scratch, 'home')
const env = { ...machineEnvironment(), HG_HOME, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
bringKnownCompilers(HG_HOME)
after(async () => {
  await runCommand([join(BIN, 'hg'), 'node', 'stop'], { env })
  rmSync(scratch, { recursive: true, force: true, maxRetries: 3 })
})

const skip = process.platform !== 'linux' && 'it reads /proc'
/** Seconds of work for the compiler, and none for the node. */
const SLOW = '#define A(x) x x x x x x x x x x\nint sum = 0 A(A(A(A(A(A(+1+1+1))))));\n'

/** Starts a build as a shell does: in a process group of its own that is not orphaned, so that SIGTSTP stops it. */
async function startJob(t: TestContext, cwd: string, ...words: readonly string[]) {
  const script = 'set -m; "$@" >/dev/null 2>&1 & echo $!; wait -f $!'
  const shell = spawn('bash', ['--norc', '-c', script, 'bash', HGBUILD, ...words], { cwd, env, detached: true })
  const ended = once(shell, 'exit')
  const pid = Number(String(await once(shell.stdout, 'data')))
  const states = (name: string) =>
    execFileSync('ps', ['-s', `${shell.pid}`, '-o', 'state=,comm='], { encoding: 'utf8' })
      .split('\n')
      .flatMap((line) => (line.endsWith(` ${name}`) ? line.charAt(0) : []))
  t.after(() => {
    shell.kill('SIGKILL') // If it outlives its job, its pipes keep this process alive.
    try {
      process.kill(-pid, 'SIGKILL')
    } catch {
      // It has ended.
    }
  })
  return { pid, ended, states }
}

test('a suspended build stops its compilers, holds up no other build, and goes on afterwards', { skip }, async (t) => {
  const cwd = mkdtempSync(join(scratch, 'suspended-'))
  const slots = availableParallelism() + 1
  for (let number = 0; number < slots; number++) writeFileSync(join(cwd, `s${number}.c`), SLOW)
  writeFileSync(join(cwd, 'Makefile'), 'all: $(patsubst %.c,%.o,$(wildcard *.c))\n%.o: %.c ; gcc -c $<\n')
  const { pid, ended, states } = await startJob(t, cwd, 'make', `-j${slots}`)
  await eventually('every local slot is taken', WAIT_MS, () => states('cc1').length === slots)
  process.kill(-pid, 'SIGTSTP')
  await eventually('the compilers are stopped', WAIT_MS, () => states('cc1').join('') === 'T'.repeat(slots))

  // It needs a slot, and the very compile that the suspended build has begun.
  const other = await runCommand([HGBUILD, 'make', 's0.o'], { cwd, env, timeoutMs: 120_000 })
  assert.equal(other.exitCode, 0, other.stderr)
  assert.match(other.stderr, /: 1 compile: /)

  process.kill(-pid, 'SIGCONT')
  assert.deepEqual(await ended, [0, null])
  assert.equal(readdirSync(cwd).filter((name) => name.endsWith('.o')).length, slots)
})

test('the node learns that hgbuild was killed, whether Node.js or the launcher ran the build', { skip }, async (t) => {
  const cwd = mkdtempSync(join(scratch, 'killed-'))
  const ask = agentOf(HG_HOME, systemClock)
  const script = 'echo $HG_BUILD $(readlink /proc/$PPID/exe) > next; mv next begun; exec sleep 600'
  const starters = new Set<boolean>()
  await eventually('both have started it', WAIT_MS, async () => {
    rmSync(join(cwd, 'begun'), { force: true })
    const { pid } = await startJob(t, cwd, 'sh', '-c', script)
    await eventually('the build runs', WAIT_MS, () => existsSync(join(cwd, 'begun')))
    const [build, starter = ''] = readFileSync(join(cwd, 'begun'), 'utf8').trim().split(' ')
    const progress = async () => JSON.stringify(await ask('build', isAnything, { build }))
    await eventually('the node knows it', WAIT_MS, async () => (await progress()).includes('"endedAt":null'))
    process.kill(pid, 'SIGKILL')
    await eventually('the node has ended it', WAIT_MS, async () => /"endedAt":\d/.test(await progress()))
    return starters.add(starter.endsWith('/launcher')).size === 2
  })
})
