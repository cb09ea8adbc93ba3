import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, chownSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { runCommand } from '../lab/command.ts'
import { flushNodes, nodeListens } from '../lab/nodes.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const HG = join(import.meta.dirname, '../../bin/hg')
/** Whom no user database knows. */
const STRANGER = 61_235

function aFolder(t: TestContext) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-starts-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const HG_HOME = join(folder, 'home')
  return { folder, env: { ...machineEnvironment(), HG_HOME, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' } }
}

const onlyLinux = { skip: process.platform !== 'linux' && 'other systems do not tell how a process was started' }

test('a node is stopped that has not come to its first line yet', onlyLinux, async (t) => {
  const { folder, env } = aFolder(t)
  writeFileSync(join(folder, 'held.cjs'), 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)\n')
  const held = { ...env, NODE_OPTIONS: `--require=${join(folder, 'held.cjs')}` }
  const stop = () => spawnSync(HG, ['node', 'stop'], { env, encoding: 'utf8' })
  const other = spawn(HG, ['node', 'start'], { env: { ...held, HG_HOME: join(folder, 'other') } })
  undo(t, () => other.kill('SIGKILL'))
  assert.equal(stop().status, 3, 'the node of another state folder is not meant')

  const node = spawn(HG, ['node', 'start'], { env: held })
  const ended = once(node, 'exit')
  undo(t, () => node.kill('SIGKILL'))
  const { status, stderr } = stop()
  assert.deepEqual([status, stderr], [0, 'the node that was starting has ended\n'])
  assert.deepEqual(await ended, [null, 'SIGTERM'])
  assert.equal(other.exitCode ?? other.signalCode, null)
})

const onlyRoot = { skip: process.getuid?.() !== 0 && 'only root can be somebody else' }

test('a node starts in the background from a folder that nobody may enter, or that was removed', onlyRoot, (t) => {
  const { folder, env } = aFolder(t)
  const closed = join(folder, 'closed')
  for (const path of [closed, env.HG_HOME]) mkdirSync(path)
  for (const path of [folder, closed, env.HG_HOME]) chownSync(path, STRANGER, STRANGER)
  chmodSync(folder, 0o755)
  const run = (script: string) =>
    spawnSync('/bin/sh', ['-c', script, HG], { cwd: closed, env, uid: STRANGER, gid: STRANGER, encoding: 'utf8' })
  for (const shut of ['chmod 0 .', 'rmdir "$PWD"']) {
    chmodSync(closed, 0o755)
    const { status, stderr } = run(`${shut} && "$0" node start --detach; status=$?; "$0" node stop; exit $status`)
    assert.equal(status, 0, stderr)
    assert.match(stderr, / is running\n(.*\n)* *node .* has ended\n$/)
  }
})

const withFullDevice = { skip: process.platform !== 'linux' && 'needs /dev/full' }

test('a node keeps running if its messages go to a full disk', withFullDevice, async (t) => {
  const { env } = aFolder(t)
  const node = spawn('/bin/sh', ['-c', 'exec "$0" node start >/dev/full 2>&1', HG], { env })
  undo(t, () => node.kill('SIGKILL'))
  const ended = once(node, 'exit')
  await nodeListens(env.HG_HOME)
  await flushNodes(env.HG_HOME)
  node.kill('SIGTERM')
  assert.deepEqual(await ended, [0, null])
})

test('a node starts its threads although the name of a variable is empty, or is not UTF-8', onlyLinux, async (t) => {
  const { folder, env } = aFolder(t)
  writeFileSync(join(folder, 'a.c'), 'int a;\n')
  // The shell in bin/hg may drop such variables. A node that `hgbuild` starts does not pass through it.
  const script = `exec env =1 "$(printf 'caf\\351')=1" "$@" node start`
  const node = spawn('/bin/sh', ['-c', script, 'sh', process.execPath, join(HG, '../../dist/hg.js')], { env })
  undo(t, () => node.kill('SIGKILL'))
  const ended = once(node, 'exit')
  await nodeListens(env.HG_HOME)
  // Another thread hashes the large files of a new compiler.
  const { stderr } = await runCommand([`${HG}build`, '-v', 'gcc', '-c', 'a.c'], { cwd: folder, env })
  node.kill('SIGTERM')
  assert.deepEqual(await ended, [0, null])
  assert.match(stderr, /^\[local no-peers\]/)
})
