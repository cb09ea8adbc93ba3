import assert from 'node:assert/strict'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { describeResult, runCommand, startCommand } from '../lab/command.ts'
import { bringKnownCompilers } from '../lab/known-compilers.ts'
import { nodeListens } from '../lab/nodes.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const BIN = join(import.meta.dirname, '../../bin')

test('a service is installed, may be installed again, starts a node by itself, and goes', {
  skip: process.platform !== 'linux' && 'only systemd is pretended',
}, async (t) => {
  const { folder, hg, called, env } = machineWithSystemd(t)
  const unit = join(folder, '.config/systemd/user/hybridgrid.service')
  await hg('service', 'install', '--slots', '1', '--name', 'served')
  assert.deepEqual(called(), [
    'systemctl --user daemon-reload',
    'systemctl --user enable hybridgrid.service',
    'systemctl --user restart hybridgrid.service',
    'loginctl enable-linger',
  ])
  const written = readFileSync(unit, 'utf8')
  await hg('service', 'install', '--slots', '1', '--name', 'served')
  assert.equal(readFileSync(unit, 'utf8'), written)
  assert.deepEqual(JSON.parse(await hg('service', 'status', '--json')), { installed: true, active: true, file: unit })

  const { command, variables } = readUnit(written)
  bringKnownCompilers(env.HG_HOME)
  const node = startCommand(command, { cwd: '/', env: variables })
  undo(t, async () => {
    node.kill('SIGTERM')
    await node.ended
  })
  const status = await nodeListens({ env })
  assert.deepEqual([status.name, status.slots], ['served', 1])

  called()
  await hg('service', 'remove')
  assert.deepEqual(called(), ['systemctl --user disable --now hybridgrid.service', 'systemctl --user daemon-reload'])
  assert.equal(existsSync(unit), false)
  await hg('service', 'remove')
  assert.deepEqual(called(), [])

  await hg('service', 'install')
  const shared = join(env.HOME, '.cache/hybridgrid')
  mkdirSync(shared, { recursive: true })
  const other = { ...env, HG_HOME: join(env.HOME, 'other'), XDG_CACHE_HOME: join(env.HOME, '.cache') }
  const { exitCode, stdout } = await runCommand([join(BIN, 'hg'), 'uninstall', '--yes'], { env: other })
  assert.deepEqual(
    [exitCode, stdout, existsSync(unit), existsSync(shared)],
    [0, '', true, true],
    'other nodes keep theirs',
  )
  assert.match(await hg('uninstall', '--yes'), /hybridgrid\.service +the service$/m)
  assert.deepEqual([existsSync(unit), existsSync(env.HG_HOME)], [false, false])
})

/** With programs that write down how they are called. */
function machineWithSystemd(t: TestContext) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg 100% $HOME ')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const log = join(folder, 'calls')
  mkdirSync(join(folder, 'bin'))
  for (const name of ['systemctl', 'loginctl']) {
    writeFileSync(join(folder, 'bin', name), `#!/bin/sh\necho "\${0##*/} $*" >>'${log}'\n`)
    chmodSync(join(folder, 'bin', name), 0o755)
  }
  const { PATH, ...machine } = machineEnvironment()
  const home = join(folder, 'state')
  const ports = { HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
  const env = { ...machine, PATH: `${join(folder, 'bin')}:${PATH}`, HOME: folder, HG_HOME: home, ...ports }
  const hg = async (...words: readonly string[]) => {
    const result = await runCommand([join(BIN, 'hg'), ...words], { cwd: folder, env })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result.stdout
  }
  /** Since it was asked last. */
  const called = () => {
    const calls = existsSync(log) ? readFileSync(log, 'utf8').trimEnd().split('\n') : []
    rmSync(log, { force: true })
    return calls
  }
  return { folder, hg, called, env }
}

/** What systemd would start, and with which variables. */
function readUnit(text: string) {
  const words = (line: string) =>
    [...line.matchAll(/"((?:\\.|[^"\\])*)"/g)].map(([, word = '']) =>
      word.replace(/\\(.)/g, '$1').replaceAll('%%', '%'),
    )
  const lines = text.split('\n')
  const command = words(lines.find((line) => line.startsWith('ExecStart=')) ?? '').map((word) =>
    word.replaceAll('$$', '$'),
  )
  const variables = lines.filter((line) => line.startsWith('Environment=')).flatMap(words)
  return { command, variables: Object.fromEntries(variables.map((each) => each.split(/=(.*)/s, 2))) }
}
