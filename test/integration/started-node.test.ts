import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { logFile } from '../../src/cli/nodes/state-directory.ts'
import { isNodeStatus } from '../../src/status/snapshot.ts'
import { describeResult, runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { BuildFolder } from './build-folder.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const BIN = join(import.meta.dirname, '../../bin')

test('a node that a build starts lives on without holding any of the build’s descriptors', async (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-started-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const home = join(folder, 'home')
  mkdirSync(home)
  writeFileSync(join(folder, 'a.c'), 'int a;\n')
  bringKnownCompilers(home)
  const env = { ...machineEnvironment(), HG_HOME: home, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
  undo(t, () => runCommand([join(BIN, 'hg'), 'node', 'stop'], { env }))

  // Resolves when nobody holds either pipe any more: neither as 1 and 2 nor as what make or a shell left open.
  const build = ['/bin/sh', '-c', 'exec "$0" make a.o 3>&1 9>&2', join(BIN, 'hgbuild')]
  const built = await runCommand(build, { cwd: folder, env })
  assert.equal(built.exitCode, 0, describeResult(built))
  assert.notEqual(await agentOf(home, systemClock)('status', isNodeStatus), undefined, describeResult(built))
})

const WITHIN_MS = 10_000
const LOG = logFile('state/home')

test('a node that a build starts drops the build’s variables, umask and directory', async (t) => {
  const report =
    'JSON.stringify([process.env.TMPDIR, process.env.TOKEN, process.env.HG_MDNS, process.umask(), process.cwd()])'
  const project = new BuildFolder(t, {
    'a.c': 'int a;\n',
    'report.cjs': `if (process.argv.includes('--background')) process.on('exit', () => console.error(${report}))`,
  })
  const variables = 'TMPDIR=$PWD TOKEN=secret NODE_OPTIONS=--require=$PWD/report.cjs'
  await project.run('sh', '-ec', `umask 0; ${variables} "$0"/hgbuild make a.o`, BIN)
  await project.stopNode()
  const [line] = await eventually('its report', WITHIN_MS, () => /^\[.*/m.exec(project.read(LOG)) ?? false)
  assert.deepEqual(JSON.parse(line), [null, null, 'off', 0o022, project.env['HG_HOME']])
})

test('a node that was started by hand restarts when its TMPDIR is removed', async (t) => {
  const project = new BuildFolder(t, {})
  const status = () => agentOf(join(project.path, 'state/home'), systemClock)('status', isNodeStatus)
  await project.run('sh', '-ec', 'mkdir job; TMPDIR=$PWD/job "$0"/hg node start --detach', BIN)
  const first = (await status()) ?? assert.fail()
  rmSync(join(project.path, 'job'), { recursive: true })
  const second = await eventually('a restart', WITHIN_MS, async () => {
    const now = await status().catch(() => undefined) // It closes its connections as it restarts.
    return now !== undefined && now.startedAt !== first.startedAt && now
  })
  assert.equal(second.pid, first.pid)
})

for (const removed of ['state/home', 'state/home/agent.sock']) {
  test(`a node ends when ${removed} is removed, and leaves its successor alone`, async (t) => {
    const project = new BuildFolder(t, {})
    const status = () => agentOf(join(project.path, 'state/home'), systemClock)('status', isNodeStatus)
    const start = () => project.run(join(BIN, 'hg'), 'node', 'start', '--detach').then(status)
    const first = await start()
    // `rmSync` stops silently at a file that the node has just removed itself.
    const path = join(project.path, removed)
    while (existsSync(path)) rmSync(path, { recursive: true, maxRetries: 5 })
    const second = await start()
    const hasEnded = () =>
      fetch(`http://127.0.0.1:${first?.httpPort}/healthz`).then(
        () => false,
        () => true,
      )
    await eventually('the first node ends', WITHIN_MS, hasEnded)
    assert.equal((await status())?.pid, second?.pid ?? assert.fail())
  })
}
