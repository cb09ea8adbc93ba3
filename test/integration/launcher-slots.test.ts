import assert from 'node:assert/strict'
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { after, before } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { eventually } from '../lab/eventually.ts'
import { SILENCE_MS } from './launcher-patience.ts'
import { buildLauncher, type Finished, LauncherBench } from './launcher-rig.ts'

// Without a node, launchers limit concurrent compilers to the machine's capacity, but none waits forever.

const folder = mkdtempSync(join(tmpdir(), 'hg-launcher-slots-'))
const native = join(folder, 'launcher')
before(() => buildLauncher('cc', native))
after(() => rmSync(folder, { recursive: true, force: true }))

/** The core count plus one. */
const SLOTS = availableParallelism() + 1
const COMPILE = ['gcc', '-c', 'x.c']
const PATIENT_MS = 40_000

/** A compiler that records its PID, then waits until it is released or the test ends. */
const HELD_GCC = `
echo $$ >> begun
while [ -e begun ] && [ ! -e go ]; do sleep 0.02; done`

function scenario(name: string, play: (bench: LauncherBench) => Promise<void>) {
  test(name, async () => {
    const bench = new LauncherBench(native)
    try {
      await play(bench)
    } finally {
      await bench.close()
    }
  })
}

/** Starts compilers in all slots but `free`, and resolves with their processes once all are running. */
async function occupy(bench: LauncherBench, free = 0) {
  bench.program(join(bench.real, 'gcc'), HELD_GCC)
  const calls = Array.from({ length: SLOTS - free }, () => bench.start(COMPILE))
  const begun = join(bench.work, 'begun')
  const pids = await eventually('the compilers run', PATIENT_MS, () => {
    const lines = existsSync(begun) ? readFileSync(begun, 'utf8').trim().split('\n') : []
    return lines.length === calls.length && lines.map(Number)
  })
  const release = async () => {
    writeFileSync(join(bench.work, 'go'), '')
    await Promise.all(calls.map(({ finished }) => finished))
  }
  return { pids, release }
}

const OK: Finished = { code: 0, signal: null, stdout: '', stderr: '' }

scenario('when an agent dies under many calls, they take turns on the cores', async (bench) => {
  bench.program(join(bench.real, 'gcc'), 'echo begin >> log; sleep 0.2; echo end >> log')
  const count = 4 * SLOTS
  const waiting: (() => void)[] = []
  await bench.agent(async (agent) => {
    await agent.heard('hello')
    waiting.push(agent.die)
    if (waiting.length === count) for (const die of waiting) die()
  })
  const finished = await Promise.all(Array.from({ length: count }, () => bench.call(COMPILE)))
  assert.deepEqual(new Set(finished.map(({ code }) => code)), new Set([0]))
  let running = 0
  let most = 0
  for (const line of readFileSync(join(bench.work, 'log'), 'utf8').trim().split('\n')) {
    running += line === 'begin' ? 1 : -1
    most = Math.max(most, running)
  }
  assert.ok(most > 1 && most <= SLOTS, `${most} at once on ${SLOTS} slots`)
})

scenario('a call that waits for a slot goes on with a silent agent that answers again', async (bench) => {
  const { release } = await occupy(bench)
  const agent = await bench.agent(async (agent) => {
    await agent.heard('hello')
    await setTimeout(1.3 * SILENCE_MS)
    agent.send({ type: 'exit', code: 7 })
    await assert.rejects(agent.heard('gave-up'))
  })
  assert.deepEqual(await bench.call(COMPILE), { ...OK, code: 7 })
  assert.equal(agent.launchers(), 1)
  await release()
})

scenario('a killed compiler frees its slot', async (bench) => {
  const { pids, release } = await occupy(bench)
  bench.program(join(bench.real, 'cc'), 'exit 0')
  bench.mask(join(bench.masks, 'cc'))
  const next = bench.call(['cc', '-c', 'x.c'])
  process.kill(pids[0] ?? 0, 'SIGKILL')
  assert.deepEqual(await next, OK)
  await release()
})

scenario('stopped compilers do not count against the slots', async (bench) => {
  const { pids, release } = await occupy(bench)
  for (const pid of pids) process.kill(pid, 'SIGSTOP')
  bench.program(join(bench.real, 'cc'), 'exit 0')
  bench.mask(join(bench.masks, 'cc'))
  assert.deepEqual(await bench.call(['cc', '-c', 'x.c']), OK)
  for (const pid of pids) process.kill(pid, 'SIGCONT')
  await release()
})

scenario('queries, preprocessing and piped compiles do not wait for a slot', async (bench) => {
  const { release } = await occupy(bench)
  bench.program(join(bench.real, 'cc'), 'exit 0')
  bench.mask(join(bench.masks, 'cc'))
  for (const args of ['--version', '-E x.c', '-c -x assembler - -o x.o'])
    assert.deepEqual(await bench.call(['cc', ...args.split(' ')]), OK, args)
  await release()
})

scenario('a compiler that starts another does not wait for itself', async (bench) => {
  const { release } = await occupy(bench, 1)
  bench.program(join(bench.real, 'cc'), 'cc -c x.c && cc -c x.c') // Finds the system compiler further down PATH.
  bench.mask(join(bench.masks, 'cc'))
  writeFileSync(join(bench.work, 'x.c'), '')
  assert.deepEqual(await bench.call(['cc', '-c', 'x.c']), OK)
  await release()
})

scenario('a compiler stops waiting if the others never finish', async (bench) => {
  const { release } = await occupy(bench)
  bench.program(join(bench.real, 'cc'), 'exit 0')
  await buildLauncher('cc', join(bench.masks, 'cc'), '-DLOCAL_PATIENCE_MS=100')
  assert.deepEqual(await bench.call(['cc', '-c', 'x.c']), OK)
  await release()
})

scenario('compilers still run if the lock file cannot be created or is not private', async (bench) => {
  const { release } = await occupy(bench)
  bench.program(join(bench.real, 'cc'), 'exit 0')
  bench.mask(join(bench.masks, 'cc'))
  const open = join(bench.home, 'open')
  const own = join(open, `hybridgrid-${process.geteuid?.()}`)
  mkdirSync(own, { recursive: true })
  chmodSync(own, 0o777)
  for (const TMPDIR of ['/no/such/folder', '/dev/null', open])
    assert.deepEqual(await bench.call(['cc', '-c', 'x.c'], { TMPDIR }), OK, TMPDIR)
  await release()
})
