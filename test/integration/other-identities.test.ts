import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chownSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { makePrivateFolder, privateFolder } from '../../src/base/files/private-folder.ts'
import { describeResult, runCommand } from '../lab/command.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

// Builds by root in a user's home, and by a user who seems to be root.

const BIN = join(import.meta.dirname, '../../bin')
const [HG, HGBUILD] = [join(BIN, 'hg'), join(BIN, 'hgbuild')]
const UID = 1_717_174
const USER = ['setpriv', `--reuid=${UID}`, `--regid=${UID}`, '--clear-groups', '--']
const BUILD = [HGBUILD, 'sh', '-c', 'gcc -c a.c -o "$(id -u).o"']

const skip =
  spawnSync('setpriv', [...USER.slice(1), process.execPath, '--version'], { cwd: BIN }).status !== 0 &&
  'only root can be two users, in a checkout that both can read'

function homeOfUser(t: TestContext) {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'hg-identities-')))
  const roots = privateFolder(join(home, '.local/state/hybridgrid'))
  undo(t, () => {
    for (const path of [home, roots, `${roots}-compilers`])
      rmSync(path, { recursive: true, force: true, maxRetries: 3 })
  })
  chownSync(home, UID, UID)
  writeFileSync(join(home, 'a.c'), 'int a;\n')
  const env = { ...machineEnvironment(), HOME: home, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
  for (const who of [USER, []]) undo(t, () => runCommand([...who, HG, 'node', 'stop'], { cwd: home, env }))
  makePrivateFolder(roots)
  return async (...words: readonly string[]) => {
    const result = await runCommand(words, { cwd: home, env })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result.stdout + result.stderr
  }
}

test('root leaves nothing in the home of a user, whose builds go on through the node', { skip }, async (t) => {
  const run = homeOfUser(t)
  for (const who of [[], USER, [], USER]) assert.match(await run(...who, ...BUILD), /: 1 compile: /)
  assert.equal(await run('find', '.', '-user', '0', '!', '-name', 'a.c', '!', '-name', '0.o'), '')
})

test('a user’s read-only object is replaced only if the compiler would, also on a hit', { skip }, async (t) => {
  const run = homeOfUser(t)
  for (const compiler of ['gcc', 'clang']) {
    const compile = `${compiler} -c a.c`
    const outcome = (command: string) =>
      run(...USER, 'sh', '-c', `rm -f a.o; echo old >a.o; chmod 400 a.o; ${command}; echo $?; cksum a.o`)
    for (const _ of [1, 2]) await run(...USER, 'sh', '-c', `rm -f a.o; ${HGBUILD} env ${compile}`)
    assert.match(await run(...USER, HGBUILD, 'env', ...compile.split(' ')), /1 cached/)
    assert.equal(await outcome(`${HGBUILD} --quiet env ${compile}`), await outcome(compile))
  }
})

test('a sudo that keeps HOME opens no wider mesh than the user has', { skip }, async (t) => {
  const run = homeOfUser(t)
  const sudo = ['env', `SUDO_UID=${UID}`]
  for (const words of [
    ['mesh', 'key', 'new'],
    ['node', 'start', '--detach'],
  ])
    await run(...USER, 'env', 'HG_MESH_KEY=own.key', HG, ...words)
  assert.match(await run(...sudo, ...BUILD), /: 1 compile: /)
  const status = JSON.parse(await run(...sudo, HG, 'node', 'status', '--json'))
  assert.equal(status.port, 0, 'without the user’s key, the node of root stays off the network')
  await run(...USER, 'sh', '-c', 'echo damaged > .local/state/hybridgrid/distrusted-peers.cbor')
  assert.match(
    await run(...sudo, 'HG_MESH_KEY=own.key', ...BUILD),
    /list of blocked machines/,
    'it has the user’s list',
  )
})

test('a build under fakeroot uses the node of its user, and starts one that outlives fakeroot', {
  skip: skip || (spawnSync('fakeroot', ['--version']).status !== 0 && 'fakeroot is not installed'),
}, async (t) => {
  const run = homeOfUser(t)
  for (const prefix of [['fakeroot'], [], ['fakeroot']]) {
    assert.match(await run(...USER, ...prefix, ...BUILD), /: 1 compile: /)
  }
  const { pid } = JSON.parse(await run(...USER, HG, 'node', 'status', '--json'))
  assert.doesNotMatch(await run('cat', `/proc/${pid}/maps`), /libfakeroot/)
})
