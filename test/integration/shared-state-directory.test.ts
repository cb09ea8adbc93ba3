import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { describeResult, runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { machineEnvironment } from './oracle/oracle-mesh.ts'
import { undo } from './undo.ts'

const BIN = join(import.meta.dirname, '../../bin')
const ID = '/etc/machine-id'
const SEEN_MAX_MS = 60_000

const canPretend = spawnSync('unshare', ['-m', 'true']).status === 0 && existsSync(ID)

/** Another machine, as far as a node can tell: with files and an id of its own. */
const ANOTHER = ['unshare', '-m', '--propagation', 'private', 'sh', '-c', `mount --bind "$0" ${ID} && exec "$@"`]

test('two machines with one home folder are two nodes of one mesh, and each build finds its own', {
  skip: !canPretend && 'only root can pretend to be two machines, where machines have an id',
}, async (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-shared-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  mkdirSync(join(folder, 'home'))
  writeFileSync(join(folder, 'id'), `${'1'.repeat(32)}\n`)
  writeFileSync(join(folder, 'a.c'), 'int a;\n')
  const one = machine(t, folder, [])
  const first = await one.start('one')
  // All of this one runs in one namespace, as on one machine.
  const two = machine(t, folder, [...ANOTHER, join(folder, 'id')])
  const told = await two.run(
    'sh',
    '-c',
    `"$0/hg" node start --detach --name two --slots 1 --peer 127.0.0.1:${first.port} 2>/dev/null || exit
     until "$0/hg" peers | grep -q '^one '; do sleep 0.1; done
     "$0/hg" node status --json; "$0/hgbuild" cc -c a.c; "$0/hgbuild" sh -c 'gcc -c a.c'
     "$0/hg" node stop 2>/dev/null; "$0/hg" node status --json`,
    BIN,
  )
  const [second, left] = told.stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  assert.deepEqual([second.name, left.name], ['two', 'one'])
  assert.notEqual(second.id, first.id)
  assert.doesNotMatch(told.stderr, /other-files|no-node/)
  assert.match(told.stderr, /: 1 compile: /)
  undo(t, () => {
    for (const path of [second.home, `${second.home}-compilers`]) rmSync(path, { recursive: true, force: true })
  })
  await eventually(
    'the second has left',
    SEEN_MAX_MS,
    async () => JSON.parse((await one.run(join(BIN, 'hg'), 'peers', '--json')).stdout).peers.length === 1,
  )
  await one.run(join(BIN, 'hg'), 'node', 'stop')
  assert.equal((await one.start('again')).id, first.id, 'the first keeps its identity')
})

function machine(t: TestContext, folder: string, enter: readonly string[]) {
  const env = { ...machineEnvironment(), HOME: join(folder, 'home'), HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
  const run = async (...words: readonly string[]) => {
    const result = await runCommand([...enter, ...words], { cwd: folder, env })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result
  }
  const start = async (name: string) => {
    await run(join(BIN, 'hg'), 'node', 'start', '--detach', '--name', name, '--slots', '1')
    undo(t, () => runCommand([...enter, join(BIN, 'hg'), 'node', 'stop'], { cwd: folder, env }))
    return JSON.parse((await run(join(BIN, 'hg'), 'node', 'status', '--json')).stdout)
  }
  return { run, start }
}
