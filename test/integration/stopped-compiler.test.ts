import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { OVERDUE_MARGIN_MS } from '../../src/base/limits/limits.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { isNodeStatus } from '../../src/status/snapshot.ts'
import { runCommand, startCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { makeMember } from '../lab/mesh-member.ts'
import { nodesReady } from '../lab/nodes.ts'
import { machineEnvironment, startOracleMesh } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const ROOT = join(import.meta.dirname, '../..')
const PATIENT_MS = 120_000

/** Small to look at, and some seconds of work: a sum of a million terms. */
const SOURCE = `
#define A(x) x x x x x x x x x x
int sum = 0 A(A(A(A(A(A(+1))))));
`

test('a compiler that is stopped on a worker holds no build, and is ended there', async (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-stopped-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const mesh = await startOracleMesh('trees', '--overdue-margin-ms', `${OVERDUE_MARGIN_MS}`)
  undo(t, () => mesh.stop())
  const ask = agentOf(mesh.env.HG_HOME ?? '', systemClock)
  const { port } = (await ask('status', isNodeStatus)) ?? assert.fail('the client serves')
  const home = join(folder, 'home')
  makeMember(home)
  bringKnownCompilers(home)
  const options = ['--name', 'other', '--no-mdns', '--slots', '16', '--peer', `127.0.0.1:${port}`]
  const other = startCommand([join(ROOT, 'bin/hg'), 'node', 'start', ...options], {
    env: { ...machineEnvironment(), HG_HOME: home, HG_PORT: '0', HG_HTTP_PORT: '0' },
    log: join(folder, 'other.log'),
  })
  undo(t, () => {
    other.kill('SIGTERM')
    return other.ended
  })
  await nodesReady(...mesh.homes, home)

  const name = `stopped-${process.pid}.c`
  writeFileSync(join(folder, name), SOURCE)
  const env = { ...machineEnvironment(), ...mesh.env }
  const call = startCommand([join(ROOT, 'bin/hgbuild'), 'cc', '-c', name, '-o', 'x.o'], { cwd: folder, env })
  const stopped = await eventually('a worker compiles', PATIENT_MS, () => compilerOf(name))
  process.kill(stopped, 'SIGSTOP')
  const { exitCode, stderr } = await call.ended
  assert.deepEqual([exitCode, existsSync(join(folder, 'x.o'))], [0, true], stderr)
  await eventually('the stopped compiler is gone', PATIENT_MS, () => !existsSync(`/proc/${stopped}`))
  const plain = await runCommand(['/usr/bin/cc', '-c', name, '-o', 'plain.o'], { cwd: folder })
  assert.equal(plain.exitCode, 0)
  assert.deepEqual(readFileSync(join(folder, 'x.o')), readFileSync(join(folder, 'plain.o')))
})

/** The process of a compiler proper that works on this source. */
function compilerOf(source: string): number | undefined {
  for (const process of readdirSync('/proc').filter((entry) => /^\d+$/.test(entry))) {
    try {
      const words = readFileSync(`/proc/${process}/cmdline`, 'utf8').split('\0')
      if (/\/cc1$/.test(words[0] ?? '') && words.some((word) => word.endsWith(source))) return Number(process)
    } catch {
      // It is gone.
    }
  }
  return undefined
}
