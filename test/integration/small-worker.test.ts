import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock } from '../../src/base/clock.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { isWorkerList } from '../../src/status/snapshot.ts'
import { runCommand } from '../lab/command.ts'
import { labMissing, programsMissing } from '../lab/support.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from './loopback-node.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const POLL_MS = 20
/** Enough for the reserve of 512 MiB and one compile. */
const MEMINFO = `MemTotal: ${4096 * 1024} kB\nMemAvailable: ${780 * 1024} kB\n`
const WITH_MEMINFO = 'mount --bind "$1" /proc/meminfo && shift && exec "$@"'

const skip = labMissing() || programsMissing('g++')

test('a worker with four slots and memory for one compile runs one at a time', { skip }, async (t) => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-small-worker-')))
  const nodes: LoopbackNode[] = []
  t.after(async () => {
    await stopLoopbackNodes(nodes)
    rmSync(cwd, { recursive: true, force: true })
  })
  const meminfo = join(cwd, 'meminfo')
  writeFileSync(meminfo, MEMINFO)
  writeFileSync(join(cwd, 'first.cpp'), 'int first;\n')
  for (const name of ['a', 'b', 'c']) writeFileSync(join(cwd, `${name}.cpp`), `#include <regex>\nint ${name};\n`)
  const client = await startLoopbackNode(cwd, 'client', { flags: ['--slots', '0'] })
  nodes.push(client)
  const prefix = ['unshare', '--mount', '--propagation', 'private', 'sh', '-c', WITH_MEMINFO, 'sh', meminfo]
  const worker = await startLoopbackNode(cwd, 'worker', { others: [client], prefix, flags: ['--slots', '4'] })
  nodes.push(worker)
  const make = (...targets: string[]) =>
    runCommand([HGBUILD, '--no-fallback', '--no-cache', 'make', '-j3', ...targets], { cwd, env: client.env })
  assert.equal((await make('first.o')).exitCode, 0)

  const ask = agentOf(worker.env['HG_HOME'] ?? '', systemClock)
  const build = make('a.o', 'b.o', 'c.o')
  let mostRunning = 0
  while ((await Promise.race([build, sleep(POLL_MS)])) === undefined) {
    const own = (await ask('peers', isWorkerList))?.find(({ self }) => self)
    mostRunning = Math.max(mostRunning, own?.running ?? 0)
  }
  assert.match((await build).stderr, /3 compiles: 3 on worker/)
  assert.equal(mostRunning, 1)
})
