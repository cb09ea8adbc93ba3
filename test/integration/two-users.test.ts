import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chownSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { describeResult, runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { makeMember } from '../lab/mesh-member.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const BIN = join(import.meta.dirname, '../../bin')
const SEEN_MAX_MS = 60_000
const ANOTHER = ['setpriv', '--reuid=1717173', '--regid=1717173', '--clear-groups', '--']
/** Where a checkout is closed to others, as below /root, nobody else can run it. */
const canBeTwo = spawnSync('setpriv', [...ANOTHER.slice(1), process.execPath, '--version'], { cwd: BIN }).status === 0

test('nodes of two users offer the cores of their machine once, and send nothing to each other', {
  skip: !canBeTwo && 'only root can be two users, in a checkout that both can read',
}, async (t) => {
  const one = await nodeOf(t, [], 'one', [])
  const peer = `127.0.0.1:${(await one.status()).port}`
  const two = await nodeOf(t, ANOTHER, 'two', ['--peer', peer])
  await eventually('the second offers nothing', SEEN_MAX_MS, async () => (await two.status()).slots === 0)
  assert.match((await two.run('hg', 'node', 'status')).stdout, /^slots +0 \(another user’s node offers /m)
  const { slots, meshSlots } = await one.status()
  assert.deepEqual([slots, meshSlots, (await two.status()).meshSlots], [2, 2, 2])

  writeFileSync(join(two.home, 'a.c'), 'int a;\n')
  assert.match((await two.run('hgbuild', 'cc', '-c', 'a.c')).stderr, /^\[local no-peers\] no other machine/m)
  await one.run('hg', 'node', 'stop')
  await eventually('the second takes over', SEEN_MAX_MS, async () => (await two.status()).slots === 2)
})

for (const [what, named, existing] of [
  ['the default state directory', undefined, []],
  ['an HG_HOME that does not exist yet', 'state', []],
  ['an HG_HOME in which a node has run', 'state', ['state', 'state/logs']],
] as const) {
  test(`root leaves no files of its own in another user’s home, with ${what}`, {
    skip: process.getuid?.() !== 0 && 'only root can write to the home of another user',
  }, async (t) => {
    const home = realpathSync(mkdtempSync(join(tmpdir(), 'hg-user-')))
    undo(t, () => rmSync(home, { recursive: true, force: true, maxRetries: 3 }))
    for (const name of existing) mkdirSync(join(home, name))
    for (const name of ['.', ...existing]) chownSync(join(home, name), 1717173, 1717173)
    const ports = { HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
    const env = { ...machineEnvironment(), HOME: home, ...(named && { HG_HOME: join(home, named) }), ...ports }
    const hg = (command: string) => runCommand([join(BIN, 'hg'), ...command.split(' ')], { cwd: home, env })
    const succeeds = async (command: string) => {
      const result = await hg(command)
      assert.equal(result.exitCode, 0, describeResult(result))
      return result.stdout
    }
    for (const command of ['mesh key new', 'cache clear']) await succeeds(command)
    assert.match((await hg('service install')).stderr, /root cannot install a service for another user/)
    if (existing.length > 0) await hg('selftest') // It starts a node; its verdict does not matter here.
    await succeeds('node start --detach')
    const node = JSON.parse(await succeeds('node status --json'))
    await succeeds('node stop')
    const files = readdirSync(home, { recursive: true, encoding: 'utf8' })
    const ownedByRoot = files.filter((file) => lstatSync(join(home, file)).uid === 0)
    for (const path of [node.home, `${node.home}-compilers`]) rmSync(path, { recursive: true, force: true })
    assert.ok(files.some((file) => file.endsWith('mesh.key')))
    assert.deepEqual(ownedByRoot, [])
  })
}

async function nodeOf(t: TestContext, become: readonly string[], name: string, options: readonly string[]) {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'hg-user-')))
  undo(t, () => rmSync(home, { recursive: true, force: true, maxRetries: 3 }))
  makeMember(join(home, 'state'))
  if (become.length > 0) {
    for (const name of ['.', ...readdirSync(home, { recursive: true, encoding: 'utf8' })])
      chownSync(join(home, name), 1717173, 1717173)
  }
  const ports = { HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
  const env = { ...machineEnvironment(), HOME: home, HG_HOME: join(home, 'state'), ...ports }
  const run = async (program: 'hg' | 'hgbuild', ...words: readonly string[]) => {
    const result = await runCommand([...become, join(BIN, program), ...words], { cwd: home, env })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result
  }
  undo(t, () => runCommand([...become, join(BIN, 'hg'), 'node', 'stop'], { cwd: home, env }))
  await run('hg', 'node', 'start', '--detach', '--name', name, '--slots', '2', ...options)
  return { home, run, status: async () => JSON.parse((await run('hg', 'node', 'status', '--json')).stdout) }
}
