import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chownSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

// A mesh key that is configured but cannot be read must never put a build into another mesh.

const BIN = join(import.meta.dirname, '../../bin')
const USER = 61_237

test('with a broken link as the key, a build runs locally, and nothing starts a node or makes another key', (t) => {
  const { home, run } = machine(t, (home) => ({ HG_HOME: home }))
  symlinkSync(join(home, 'vault/mesh.key'), join(home, 'mesh.key'))
  const built = run('hgbuild', 'true')
  assert.equal(built.status, 0)
  assert.match(built.stderr, /no node could be started: .*mesh\.key is a broken link/)
  assert.match(run('hg', 'mesh', 'invite').stderr, /mesh\.key is a broken link/)
  assert.match(run('hg', 'node', 'status').stderr, /no node is running/)
})

test('a key that a variable names is not replaced by a new one when it is missing', (t) => {
  const { run } = machine(t, (home) => ({ HG_HOME: home, HG_MESH_KEY: join(home, 'vault/mesh.key') }))
  assert.match(run('hg', 'mesh', 'invite').stderr, /there is no mesh key in .*vault/)
  assert.match(run('hg', 'node', 'start', '--detach').stderr, /there is no mesh key in .*vault/)
})

test('a build stays local if its key is configured after the node has started without one', (t) => {
  const { home, run, spawn } = machine(t, (home) => ({ HG_HOME: home }))
  const build = (...variables: string[]) =>
    spawn('env', ...variables, join(BIN, 'hgbuild'), 'sh', '-c', 'echo $HG_REMOTE')
  const assertLocal = ({ stdout, stderr }: ReturnType<typeof run>, why: RegExp) => {
    assert.equal(stdout, 'off\n')
    assert.match(stderr, why)
  }
  assert.equal(run('hg', 'node', 'start', '--detach').status, 0)
  assert.equal(build().stdout, '\n')
  assertLocal(build(`HG_MESH_KEY=${home}/vault/mesh.key`), /the mesh key .*vault.* cannot be read/)
  writeFileSync(join(home, 'config.toml'), 'mesh-key = "/vault/mesh.key"\n')
  assertLocal(build(), /not the one that config\.toml names/)
  rmSync(join(home, 'config.toml'))
  assert.equal(build().stdout, '\n')
  symlinkSync(join(home, 'vault/mesh.key'), join(home, 'mesh.key'))
  assertLocal(build(), /the node was started without your mesh key/)
})

test('after its key is lost, a build gets a node that stays off the network', (t) => {
  const { home, run } = machine(t, (home) => ({ HG_HOME: home }))
  assert.equal(run('hg', 'mesh', 'key', 'new').status, 0)
  assert.equal(run('hg', 'node', 'start', '--detach').status, 0)
  rmSync(join(home, 'mesh.key'))
  assert.match(run('hg', 'node', 'restart').stderr, /its mesh key is gone/)
  assert.equal(run('hg', 'node', 'stop').status, 0)
  assert.equal(run('hgbuild', 'true').status, 0)
  assert.equal(JSON.parse(run('hg', 'node', 'status', '--json').stdout).port, 0)
})

test('a state directory that its own user cannot reach is not taken for one without a key', {
  skip: process.getuid?.() !== 0 && 'only root can be somebody else',
}, (t) => {
  const { home, run } = machine(t, () => ({}), USER)
  mkdirSync(join(home, '.local'), { mode: 0 })
  mkdirSync(join(home, '.local/state/hybridgrid'), { recursive: true })
  writeFileSync(join(home, '.local/state/hybridgrid/mesh.key'), 'ab'.repeat(32))
  for (const path of [home, join(home, '.local')]) chownSync(path, USER, USER)
  assert.match(run('hg', 'node', 'start', '--detach').stderr, /cannot be read: EACCES/)
})

function machine(t: TestContext, variables: (home: string) => Readonly<Record<string, string>>, uid?: number) {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'hg-key-')))
  const own = { HOME: home, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0', ...variables(home) }
  const options = { cwd: home, env: { ...machineEnvironment(), ...own }, ...(uid && { uid, gid: uid }) }
  const spawn = (program: string, ...words: readonly string[]) =>
    spawnSync(program, words, { ...options, encoding: 'utf8' })
  const run = (program: string, ...words: readonly string[]) => spawn(join(BIN, program), ...words)
  undo(t, () => {
    run('hg', 'node', 'stop')
    for (const path of [home, ...(uid ? [`/tmp/hybridgrid-${uid}`] : [])])
      rmSync(path, { recursive: true, force: true })
  })
  return { home, run, spawn }
}
