import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { MARKER_NAME } from '../../../src/execution/privacy/marker.ts'
import { isCacheStatus } from '../../../src/status/cache-listing.ts'
import { isJobList, isStats } from '../../../src/status/job-listing.ts'
import { isNodeStatus } from '../../../src/status/snapshot.ts'
import { runCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { bringKnownCompilers } from '../../lab/known-compilers.ts'
import { askNode, flushNodes, nodesReady } from '../../lab/nodes.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'
import { undo } from '../undo.ts'
import { startRecordingStorage } from './recording-storage.ts'

const [HG = '', HGBUILD = ''] = ['hg', 'hgbuild'].map((name) => join(import.meta.dirname, '../../../bin', name))
const WAIT_MS = 90_000
const KEYS = { 'one.key': '1'.repeat(64), 'two.key': '2'.repeat(64) }
const ABSENT_PEER = '12D3KooWM899hRrvjk3zuHyh5kXaUVwZ4J65X14sn9cL7NSGEsaw'
const MAKEFILE = `CC = gcc
CFLAGS = -flto
all: main.o a.o pause app
pause: ; @while [ -e paused ]; do sleep 0.05; done
app: main.o a.o b.o c.o ; gcc -flto=2 -flto-partition=1to1 $^ -o $@
`

type Variables = Readonly<Record<string, string>>

/** A machine whose jobs share one state directory. */
async function sharedRunner(t: TestContext) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-destinations-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const storage = await startRecordingStorage()
  undo(t, storage.stop)
  for (const [name, key] of Object.entries(KEYS)) writeFileSync(join(folder, name), key, { mode: 0o600 })
  const home = join(folder, 'state')
  mkdirSync(home)
  bringKnownCompilers(home)
  const machine = { HG_HOME: home, HG_PORT: '0', HG_HTTP_PORT: '0', HG_MDNS: 'off', HG_SLOTS: '0', CI: 'true' }
  let jobs = 0
  /** A job with sources that no other has. */
  function job(variables: Variables = {}) {
    const id = ++jobs
    const cwd = join(folder, `job${id}`)
    mkdirSync(cwd)
    const write = (name: string, text = '') => writeFileSync(join(cwd, name), text)
    write('Makefile', MAKEFILE)
    for (const name of ['main', 'a', 'b', 'c']) write(`${name}.c`, `int ${name}(void) { return ${id}; }\n`)
    const env = { ...machineEnvironment(), AWS_EC2_METADATA_DISABLED: 'true', ...machine, ...variables }
    const run = async (...argv: string[]) => {
      const { exitCode, stdout, stderr } = await runCommand(argv, { cwd, env })
      assert.equal(exitCode, 0, stderr)
      return stdout + stderr
    }
    const build = (script: string) => run(HGBUILD, 'sh', '-c', script)
    /** Begins a build. The returned function lets it go on. */
    const begin = async (script: string) => {
      const ended = build(`touch begun; while [ -e begun ] && [ ! -e go ]; do sleep 0.1; done; ${script}`)
      await eventually('the build begins', WAIT_MS, () => existsSync(join(cwd, 'begun')))
      return () => {
        write('go')
        return ended
      }
    }
    return { cwd, write, run, build, begin }
  }
  const hg = (...args: string[]) => job().run(HG, ...args)
  undo(t, () => runCommand([HG, 'node', 'stop'], { env: { ...machineEnvironment(), ...machine } }))
  const exported = async (): Promise<number> =>
    Number(/exported (\d+)/.exec(await hg('cache', 'export', 'archive'))?.[1])
  return { folder, home, storage, job, hg, exported, ask: agentOf(home, systemClock) }
}

test('each way of sending obeys each way of forbidding it', async (t) => {
  const { folder, home, storage, job, exported, ask } = await sharedRunner(t)
  const worker = await startLoopbackNode(folder, 'worker', { meshKey: KEYS['one.key'], flags: ['--slots', '4'] })
  undo(t, () => stopLoopbackNodes([worker]))
  const owner = { ...storage.variables('owners', 'owner'), HG_MESH_KEY: '../one.key' }
  await job(owner).run(HG, 'node', 'start', '--detach', '--peer', `127.0.0.1:${worker.status.port}`)
  await nodesReady(home, worker)
  const guesses = async () => (await askNode(home, 'stats', isStats)).lookAhead?.started ?? 0

  async function counts(): Promise<Readonly<Record<string, number>>> {
    await flushNodes(home, worker)
    const remote = ((await ask('jobs', isJobList)) ?? []).filter(({ peer }) => peer !== null)
    const compiles = remote.filter(({ subject }) => subject.endsWith('.c')).length
    const requests = (method: string) => storage.requests.filter((each) => each.startsWith(`${method} owners`)).length
    return {
      compile: compiles,
      guess: await guesses(),
      lto: remote.length - compiles,
      replica: (await agentOf(worker.status.home, systemClock)('cache-stats', isCacheStatus))?.results ?? 0,
      lookup: requests('GET'),
      upload: requests('PUT'),
      export: await exported(),
    }
  }

  const MESH = ['compile', 'guess', 'lto', 'replica']
  const ALL = [...MESH, 'lookup', 'upload', 'export']
  const LATE_MARKER = 'a marker after the build'
  const otherKey = { HG_MESH_KEY: '../two.key' }
  const readOnly = { HG_CACHE_REMOTE_MODE: 'read-only' }
  const table: readonly (readonly [what: string, Variables, script: string, forbidden: readonly string[]])[] = [
    ['nothing', {}, 'make', []],
    ['HG_REMOTE=off', { HG_REMOTE: 'off' }, 'make', ALL],
    ['the marker', {}, `touch ${MARKER_NAME}; make`, ALL],
    ['another key', otherKey, 'make', ALL],
    ['another key that a script sets', {}, 'HG_MESH_KEY=../two.key make', ALL],
    ['a missing key', { HG_MESH_KEY: 'missing.key' }, 'make', ALL],
    ['another peer', { HG_PEER: ABSENT_PEER }, 'make', MESH],
    ['another bucket', storage.variables('other', 'job'), 'make', ['lookup', 'upload']],
    ['the read-only mode, which a script clears', readOnly, 'unset HG_CACHE_REMOTE_MODE; make', ['upload']],
    ['a misspelt mode', { HG_CACHE_REMOTE_MODE: 'readonly' }, 'make', ['lookup', 'upload']],
    [LATE_MARKER, {}, 'make', ['export']],
  ]
  for (const [what, variables, script, forbidden] of table) {
    await t.test(`${what} forbids ${forbidden.join(', ') || 'nothing'}`, async () => {
      const before = await counts()
      const { cwd, write, build } = job(variables)
      // So small a build could otherwise end before its first guess.
      const hasGuessed = async () => forbidden.includes('guess') || (await guesses()) !== before['guess']
      write('paused')
      const resumed = eventually('a guess starts', WAIT_MS, hasGuessed).finally(() => rmSync(join(cwd, 'paused')))
      await Promise.all([build(script), resumed])
      if (what === LATE_MARKER) {
        await flushNodes(home, worker) // The marker would also stop the replicas and uploads that are still waiting.
        write(MARKER_NAME)
      }
      const after = await counts()
      assert.deepEqual(
        ALL.filter((way) => after[way] !== before[way]),
        ALL.filter((way) => !forbidden.includes(way)),
      )
    })
  }
})

test('jobs that share an automatic node', async (t) => {
  const { storage, job, hg, exported, ask } = await sharedRunner(t)
  const [one, two] = [{ HG_MESH_KEY: '../one.key' }, { HG_MESH_KEY: '../two.key' }]
  const pid = async () => (await ask('status', isNodeStatus))?.pid
  t.beforeEach(() => void storage.requests.splice(0))

  await t.test('use their own buckets and credentials at the same time, and inherit none', async () => {
    const first = await job({ ...one, ...storage.variables('first', 'ann') }).begin('make a.o')
    const second = await job({ ...one, ...storage.variables('second', 'bob') }).begin('make a.o b.o')
    await job(one).build('make a.o')
    const started = await pid()
    const stranger = await job({ ...two, ...storage.variables('third', 'eve') }).build('echo compiles >&2; make -s a.o')
    assert.match(stranger, /compiling locally because the node runs with another mesh key .*\ncompiles/)
    assert.match(await job(two).run(HGBUILD, 'cc', '-c', 'a.c'), /^\[local other-mesh\]/)
    await Promise.all([first(), second()])
    await hg('cache', 'flush')
    assert.deepEqual(storage.uploads(), ['PUT first ann', 'PUT second bob', 'PUT second bob'])
    assert.equal(await pid(), started)
  })

  await t.test('do not inherit its key, and replace it for another key when it is idle', async () => {
    const resume = await job(one).begin('true')
    const started = await pid()
    assert.match(await job().build('make a.o'), /compiling locally because the node has the mesh key of another build/)
    assert.equal(await pid(), started)
    await resume()
    assert.doesNotMatch(await job().build('make a.o'), /compiling locally because/)
    const lone = await ask('status', isNodeStatus)
    assert.equal(lone?.port, 0, 'a job without a key gets a node that is off the network')
    assert.doesNotMatch(await job(two).build('make a.o'), /compiling locally because/)
    assert.notEqual(await pid(), lone.pid)
  })

  await t.test('export and import with their own key', async () => {
    await job(one).run(HG, 'cache', 'export', '../archive')
    assert.match(
      await job(two).run(HG, 'cache', 'import', '../archive'),
      /imported 0 .* not exported with this mesh key/,
    )
    assert.match(await job(one).run(HG, 'cache', 'import', '../archive'), /imported [1-9][^;]*$/)
  })

  await t.test('make up uploads with renewed credentials, but not for a job without permission', async () => {
    const as = (user: string, bucket = 'first') => job({ ...two, ...storage.variables(bucket, user) })
    await as('reader').build('make a.o b.o c.o')
    await as('expired').build('make a.o')
    await as('ann').run(HG, 'cache', 'flush')
    assert.deepEqual(storage.uploads(), ['PUT first ann'])

    await as('expired').build('make a.o')
    await as('expired').build(`make a.o; touch ${MARKER_NAME}`)
    const results = await exported()
    await hg('node', 'stop')
    assert.equal(await exported(), results, 'the marker also holds without a node')
    await as('bob', 'second').build('true')
    await as('bob').build('true')
    await hg('cache', 'flush')
    assert.deepEqual(storage.uploads(), ['PUT first ann', 'PUT first bob'])
  })
})

test('a build’s storage is what its settings resolve to when it begins', async (t) => {
  const { folder, storage, job, hg } = await sharedRunner(t)
  t.beforeEach(() => void storage.requests.splice(0))

  await t.test('although the next job rewrites its credentials', async () => {
    const file = join(folder, 'credentials')
    const as = (user: string) => {
      writeFileSync(file, `[default]\naws_access_key_id=${user}\naws_secret_access_key=secret\n`)
      return job({ ...storage.variables('first', ''), AWS_SECRET_ACCESS_KEY: '', AWS_SHARED_CREDENTIALS_FILE: file })
    }
    const first = await as('ann').begin('make a.o')
    await as('bob').build('make a.o b.o')
    await first()
    await hg('cache', 'flush')
    assert.deepEqual(storage.uploads(), ['PUT first ann', 'PUT first bob', 'PUT first bob'])
  })

  await t.test('and an inner build has its own, which also gets its local hits', async (t) => {
    const other = await startRecordingStorage()
    undo(t, other.stop)
    const inner = Object.entries(other.variables('first', 'bob')).map((variable) => variable.join('='))
    await job(storage.variables('first', 'ann')).build(`make a.o; ${inner.join(' ')} '${HGBUILD}' make -B a.o b.o`)
    await hg('cache', 'flush')
    assert.deepEqual([storage.uploads(), other.uploads()], [['PUT first ann'], ['PUT first bob', 'PUT first bob']])
  })

  await t.test('and `hg cache flush` fails until a stopped node’s uploads have arrived there', async () => {
    await job(storage.variables('first', 'expired')).build('make a.o')
    await hg('node', 'stop')
    for (const variables of [{}, storage.variables('first', 'reader')])
      await assert.rejects(job(variables).run(HG, 'cache', 'flush'), /to s3:\/\/first did not finish/)
    await job(storage.variables('first', 'ann')).run(HG, 'cache', 'flush')
    assert.deepEqual(storage.uploads(), ['PUT first ann'])
  })
})
