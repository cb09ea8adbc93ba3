import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { isSha256 } from '../../../src/base/data/digest.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { isAheadStatus } from '../../../src/status/ahead-status.ts'
import { isJobList } from '../../../src/status/job-listing.ts'
import { mustRun, runCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { bringKnownCompilers } from '../../lab/known-compilers.ts'
import { makeMember } from '../../lab/mesh-member.ts'
import { flushNodes, workersOf } from '../../lab/nodes.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'
import { undo } from '../undo.ts'
import { startRecordingPeer } from './recording-peer.ts'

const [HG = '', HGBUILD = ''] = ['hg', 'hgbuild'].map((name) => join(import.meta.dirname, '../../../bin', name))
const WAIT_MS = 20_000

/** Everything of the private project has `secret` in its name. */
const FILES = {
  'secret/secret.h': 'int secret(void);\n',
  'secret/secret1.c': '#include "secret.h"\nint one;\n',
  'secret/secret2.c': '#include "secret.h"\nint two;\n',
  'secret/conftest.c': 'int main(void) { return 0; }\n',
  'secret/Makefile':
    'all: secret1.o secret2.o\nmore:\n\tgcc -MM secret1.c secret2.c\n\tgcc conftest.c -o conftest\n\tgcc -r secret1.o -o secret.o\n',
  'secret-build/Makefile': 'VPATH = ../secret\nall: secret1.o\n',
  'user/secret-user.c': '#include "../secret/secret.h"\n',
  'user/secret-computed.c': '#define NAME(x) #x\n#define PATH(x) NAME(../x/x.h)\n#include PATH(secret)\n',
  'open/open.c': 'int open_source;\n',
}

/** A node whose only peer records what it is sent. */
async function recordedNode(t: TestContext) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-privacy-')))
  undo(t, () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  const write = (name: string, text: string) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  for (const [name, text] of Object.entries(FILES)) write(name, text)
  const home = join(folder, 'state')
  makeMember(home)
  bringKnownCompilers(home)
  const peer = await startRecordingPeer(join(folder, 'recorder.key'))
  undo(t, () => peer.stop())
  const env = { ...machineEnvironment(), HG_HOME: home, HG_PORT: '0', HG_HTTP_PORT: '0', HG_MDNS: 'off', CC: 'gcc' }
  const ask = agentOf(home, systemClock)
  const run = (cwd: string, ...argv: string[]) => runCommand(argv, { cwd: join(folder, cwd), env })
  const build = async (cwd: string, ...args: string[]) => {
    const { exitCode, stderr } = await run(cwd, HGBUILD, ...args)
    assert.equal(exitCode, 0, stderr)
    return stderr
  }
  const stop = () => mustRun([HG, 'node', 'stop'], { env })
  const start = async () => {
    await mustRun([HG, 'node', 'start', '--detach', '--slots', '0', '--peer', peer.address], { env })
    await eventually('the peer offers gcc', WAIT_MS, async () =>
      (await workersOf(home)).some(
        ({ self, toolchains }) => !self && toolchains.some(({ version }) => version.includes('gcc')),
      ),
    )
  }
  undo(t, stop)
  await start()
  const receives = (kind: string, name: string) =>
    eventually(`the peer gets a ${kind} of ${name}`, WAIT_MS, () =>
      peer.requests.some((request) => request.kind === kind && request.text.includes(name)),
    )

  const storedKeys = () =>
    readdirSync(join(home, 'cache/results'), { recursive: true, encoding: 'utf8' })
      .map((path) => path.replace('/', ''))
      .filter(isSha256)

  /** Asserts that the peer was sent nothing, and gets nothing when it asks. An open project shows that it would notice. */
  async function assertNothingLeft(): Promise<void> {
    await stop() // This stores the deferred results.
    await start()
    assert.deepEqual(peer.requests, [])
    const keys = storedKeys()
    assert.ok(keys.length >= 2, 'results are cached locally')
    for (const key of keys) assert.equal(await peer.find(key), 'miss')

    const jobs = (await ask('jobs', isJobList)) ?? []
    assert.match(JSON.stringify(jobs), /secret1\.c/, 'the user still sees the jobs')
    for (const { id = 0, build: buildId } of jobs) {
      assert.equal(await peer.activity({ about: 'job', id }), 'null')
      if (buildId !== null) assert.equal(await peer.activity({ about: 'build', id: buildId }), 'null')
    }
    await build('open', '--recache', 'sh', '-c', 'gcc -c open.c')
    await receives('compile', 'open.c')
    await receives('store', '')
    await receives('notice', '')
    const activity = await peer.activity({ about: 'jobs', since: 0, after: 0 })
    assert.match(activity, /"subject":"open\.c".*"command":"sh -c 'gcc -c open\.c'"/)
    assert.doesNotMatch([activity, ...peer.announcements].join(), /secret/)
  }

  return { folder, peer, ask, run, build, write, start, stop, receives, storedKeys, assertNothingLeft }
}

test('with --no-remote a peer learns nothing, and the local cache works', async (t) => {
  const { build, assertNothingLeft } = await recordedNode(t)
  assert.match(await build('secret', '--no-remote', 'make', '-j1', 'all', 'more'), /2 with remote compiles disabled/)
  assert.match(await build('secret', '--no-remote', 'make', '-B'), /2 compiles: 2 cached/)
  await assertNothingLeft()
})

test('a marked project stays on this machine however it is compiled', async (t) => {
  const { run, build, assertNothingLeft } = await recordedNode(t)
  await run('secret', HG, 'local-only', 'on')
  assert.match(await build('secret', 'make', '-j1', 'all', 'more'), /2 marked local-only/)
  assert.match((await run('secret', HG, 'why', 'secret2.c')).stdout, /Why locally: .* marked local-only/)
  assert.match(await build('secret', 'make', '-B'), /2 compiles: 2 cached/)
  for (const option of ['--verify', '--recache']) await build('secret-build', option, 'make', '-B')
  for (const source of ['secret-user.c', 'secret-computed.c'])
    assert.match(await build('user', 'cc', '-c', source), /^\[local local-only\]/)
  await assertNothingLeft()
})

test('a result is no longer served once its project is marked', async (t) => {
  const { folder, peer, run, build, receives, storedKeys } = await recordedNode(t)
  await build('user', 'gcc', '-c', 'secret-user.c')
  await receives('store', '')
  await flushNodes(join(folder, 'state')) // The entries of the result's second keys follow it.
  const answers = async () => new Set(await Promise.all(storedKeys().map(peer.find)))
  assert.deepEqual(await answers(), new Set(['hit']))
  await run('secret', HG, 'local-only', 'on')
  assert.deepEqual(await answers(), new Set(['miss']))
})

test('a build stays local under plain sudo, and when config.toml names a key that the node lacks', async (t) => {
  const { folder, peer, run, build, write } = await recordedNode(t)
  const sudo = await run('secret', 'env', '-u', 'HG_HOME', `HOME=${folder}`, 'SUDO_UID=54321', HGBUILD, 'make')
  assert.match(sudo.stderr, /compiling locally .* sudo hides your settings/)
  assert.deepEqual(
    ['secret/secret1.o', '.local'].map((name) => existsSync(join(folder, name))),
    [true, false],
  )

  write('new.key', '1'.repeat(64))
  for (const config of ['mesh-key = "../new.key"', 'mesh-key = ../new.key']) {
    write('state/config.toml', config)
    assert.match(await build('secret', '--no-cache', 'cc', '-c', 'secret1.c'), /^\[local other-mesh\]/)
  }
  assert.deepEqual(peer.requests, [])
})

test('after a build with --no-remote that compiles nothing, no save is compiled ahead, even after a restart', async (t) => {
  const { peer, ask, build, write, start, stop, receives } = await recordedNode(t)
  await build('secret', 'make')
  await build('open', 'gcc', '-c', 'open.c')
  await build('secret', '--no-remote', 'make')
  await stop()
  await start()
  await eventually('folders are watched', WAIT_MS, async () => ((await ask('ahead', isAheadStatus))?.folders ?? 0) > 0)
  peer.requests.length = 0
  write('secret/secret.h', 'int unpublished;\n')
  // A round of compiles ahead starts only when the one before has sent its first compiles.
  for (const round of ['first', 'second']) {
    write('open/open.c', `int ${round};\n`)
    await receives('compile', `int ${round};`)
  }
  assert.doesNotMatch(peer.requests.map(({ text }) => text).join(), /secret/)
})

test('a private build stays private when its variable is misspelt or a script clears it', async (t) => {
  const { run, build, assertNothingLeft } = await recordedNode(t)
  const misspelt = await run('secret', 'env', 'HG_REMOTE=never', HGBUILD, 'make', '-j1', 'all', 'more')
  assert.match(misspelt.stderr, /compiling locally because HG_REMOTE takes on or off, not "never"/)
  // In another directory, so only the preload library can carry the option, and with it the state directory.
  const script = `cd ../user && env -i PATH="$PATH" HG_NODE_STARTED=1 ${HGBUILD} gcc -c secret-user.c`
  const summary = await build(
    'secret',
    '--no-remote',
    'sh',
    '-c',
    process.platform === 'linux' ? script : 'gcc -O1 -c secret1.c',
  )
  assert.match(summary, /1 compile: 1 here .*remote compiles disabled/)
  await assertNothingLeft()
})

test('a node whose block list is damaged sends nothing, and says so', async (t) => {
  const { peer, run, build, write, start, stop } = await recordedNode(t)
  await stop()
  write('state/distrusted-peers.cbor', '')
  await start()
  assert.match(await build('secret', 'make'), /compiling locally because the list of blocked machines is damaged/)
  assert.match(await build('open', 'cc', '-c', 'open.c'), /^\[local node-unsafe\]/)
  assert.match((await run('.', HG, 'doctor')).stdout, /sends nothing to other machines/)
  assert.deepEqual(peer.requests, [])
})

test('a node sends nothing while a later version’s record is in the way, says so, and recovers', async (t) => {
  const { folder, peer, run, build, start, stop, receives } = await recordedNode(t)
  await stop()
  const file = join(folder, 'state/result-folders.sqlite')
  const database = new DatabaseSync(file)
  database.exec('PRAGMA user_version = 99')
  database.close()
  await start()
  assert.match(await build('secret', 'cc', '-c', 'secret1.c'), /^\[local records-unavailable\].* disk/)
  assert.match((await run('.', HG, 'doctor')).stdout, /result-folders\.sqlite has format 99/)
  assert.match((await run('.', HG, 'cache', 'export', 'archive')).stderr, /local-only cannot be read/)
  assert.deepEqual(peer.requests, [])
  rmSync(file)
  assert.doesNotMatch((await run('.', HG, 'doctor')).stdout, /result-folders/)
  await build('open', 'gcc', '-c', 'open.c')
  await receives('compile', 'open.c')
})

test('a damaged block list is not replaced by a new block, which would lift the others', async (t) => {
  const { run, write, start, stop } = await recordedNode(t)
  await stop()
  write('state/distrusted-peers.cbor', 'damaged')
  await start()
  assert.match((await run('.', HG, 'peer', 'block', 'recorder')).stderr, /list of blocked machines cannot be read/)
  assert.equal((await run('.', 'cat', 'state/distrusted-peers.cbor')).stdout, 'damaged')
})
