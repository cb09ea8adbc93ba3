import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  chmodSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { silentLog } from '../../../src/base/log.ts'
import { systemRandom } from '../../../src/base/random.ts'
import { type ArchiveTask, runArchiveTask } from '../../../src/cache/archive.ts'
import { createCache } from '../../../src/cache/cache.ts'
import { blobDigest } from '../../../src/cache/digest.ts'
import { storeEntry } from '../../../src/cache/mesh/cache-entry.ts'
import { signedResult } from '../../../src/cache/mesh/signatures.ts'
import { ResultRules } from '../../../src/cache/result-rules.ts'
import { pathOf } from '../../../src/cache/store/cache-file.ts'
import { systemDisk } from '../../../src/cache/store/system-disk.ts'
import { runCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { entryOf, fakeSignatures, MemoryStore } from '../../unit/cache/memory-store.ts'
import { keyOf, NEVER } from '../../unit/cache/remote/runner.ts'
import { undo } from '../undo.ts'
import { HG, SmallProject } from './small-project.ts'

const MESH_KEY = new Uint8Array(32).fill(1)

/** A cache on disk, with a result for each source. */
async function machine(
  t: TestContext,
  sources: readonly string[],
  more: { meshKey?: Uint8Array; maxBytes?: number; repeats?: number } = {},
) {
  const { meshKey, maxBytes = 2 ** 30, repeats = 10_000 } = more
  const folder = mkdtempSync(join(tmpdir(), 'hg-archive-'))
  undo(t, () => rmSync(folder, { recursive: true }))
  const parts = { clock: systemClock, random: systemRandom, log: silentLog }
  const rules = new ResultRules({ ...parts, file: new MemoryStore().stateFile('rules') })
  const cache = createCache({ ...parts, disk: systemDisk }, { folder: join(folder, 'cache'), maxBytes })
  await cache.start()
  undo(t, () => cache.stop())
  for (const source of sources) {
    const [key, id] = [keyOf(source), `maker of ${source}`]
    const { result, contents } = await entryOf(key, source.repeat(repeats), id)
    const { signature: _, ...unsigned } = result
    const origin = { id, name: 'maker', epoch: 0, replaces: false }
    await storeEntry(cache, key, {
      result: await signedResult(fakeSignatures(id), key, { ...unsigned, origin }),
      contents,
    })
  }
  const run = (task: ArchiveTask['task'], file: string, caller: Partial<ArchiveTask> = {}) =>
    runArchiveTask(
      { cache, rules, meshKey, maxBytes, markedKeys: () => new Set(), signatures: fakeSignatures('') },
      { task, file, cwd: file, umask: 0o022, ...caller },
      NEVER,
    )
  const exported = async () => {
    await run('export-all', join(folder, 'archive'))
    return join(folder, 'archive')
  }
  return { folder, cache, rules, run, exported }
}

test('an archive carries a job’s results to the next, and --used drops what that one did not need', async (t) => {
  const first = new SmallProject(t)
  const archive = join(first.path, 'cache.bin')
  await first.hg('node', 'start', '--detach')
  await first.hgbuild('make')
  await first.hgbuild('--no-remote', 'make', 'secret.o')
  assert.match((await first.hg('cache', 'export', '--used', 'cache.bin')).stdout, /^exported 2 results/)
  await first.run('sh', '-c', 'umask 077; "$0" cache export private.bin', HG)
  assert.equal(statSync(join(first.path, 'private.bin')).mode & 0o777, 0o600)
  assert.match((await first.hg('cache', 'export', '-')).stderr, /cannot be standard input or output/)
  await first.stopNode()

  const second = new SmallProject(t)
  assert.match((await second.hg('cache', 'import', archive)).stdout, /^imported 2 results \([^)]*\)\n$/)
  const unused = await second.hg('cache', 'export', '--used', archive)
  assert.match(unused.stdout + unused.stderr, /^kept 2 results .*\nwarning: there are no results to export/)
  await second.hg('node', 'start', '--detach')
  assert.match(await second.hgbuild('make', 'a.o'), /1 compile: 1 cached/)
  assert.deepEqual(readFileSync(join(second.path, 'a.o')), readFileSync(join(first.path, 'a.o')))
  const refused = await second.hg('cache', 'import', 'Makefile')
  assert.equal(refused.exitCode, 1)
  assert.match(refused.stderr, /^error: \S+Makefile is not a cache archive\n {2}hint: /)
  await second.stopNode()
  assert.match((await second.hg('cache', 'export', 'all.bin')).stdout, /^exported 2 results/)
  assert.match((await second.hg('cache', 'export', '--used', 'used.bin')).stdout, /^exported 1 result /)
})

const skip = spawnSync('unshare', ['-m', 'true']).status !== 0 && 'needs a mount namespace'

test('a node outside the container does not take its own file for the one that was named', { skip }, async (t) => {
  const project = new SmallProject(t)
  project.write('private/cache.bin', 'the node’s file')
  await project.hg('node', 'start', '--detach')
  const inside = (script: string) =>
    runCommand(['unshare', '-m', 'sh', '-c', `mount -t tmpfs tmpfs private && ${script}`, HG], {
      cwd: project.path,
      env: project.env,
    })
  for (const script of ['"$0" cache export private/cache.bin', '"$0" cache import private/cache.bin']) {
    const { exitCode, stderr } = await inside(script)
    assert.equal(exitCode, 1)
    assert.match(stderr, /the node does not see the same \S+private/)
  }
  assert.equal(project.read('private/cache.bin'), 'the node’s file')
  assert.match((await inside('"$0" cache export shared.bin')).stdout, /^exported 0 results/)
})

test('an archive with any byte changed, cut off or added is refused, and nothing of it is stored', async (t) => {
  const good = readFileSync(await (await machine(t, ['a.c', 'b.c'])).exported())
  const { folder, cache, run } = await machine(t, [])
  const file = join(folder, 'damaged')
  const changed = [...good.keys()].flatMap((at) => [
    good.subarray(0, at),
    good.map((byte, i) => (i === at ? ~byte : byte)),
  ])
  for (const bytes of [...changed, Buffer.concat([good, Buffer.of(0)])]) {
    writeFileSync(file, bytes)
    await assert.rejects(run('import', file), /is damaged|is not a cache archive|more than fits/)
  }
  assert.equal(cache.stats().bytes, 0)
})

test('converted line ends are told from a newer format', async (t) => {
  const { folder, run } = await machine(t, [])
  for (const [version, message] of [
    ['1\r\n', /line ends were converted/],
    ['2\n', /newer format/],
  ] as const) {
    writeFileSync(join(folder, 'file'), `hybridgrid cache archive ${version}`)
    await assert.rejects(run('import', join(folder, 'file')), message)
  }
})

for (const imported of ['archive', 'missing']) {
  test(`another job’s import takes nothing from the export of a job that imported '${imported}'`, async (t) => {
    const empty = await machine(t, [])
    const archive = await empty.exported()
    const { folder, cache, run } = await machine(t, ['a.c', 'b.c'])
    const tick = (from = Date.now()) => eventually('the clock moves on', 60_000, async () => Date.now() > from + 1)
    await tick()
    await Promise.allSettled([run('import', join(empty.folder, imported), { cwd: '/first' })])
    await tick()
    cache.results.find(keyOf('a.c'))
    await run('import', archive, { cwd: '/second' })
    assert.equal((await run('export-used', join(folder, 'first'), { cwd: '/first' })).results, 1)
    assert.equal((await run('export-used', join(folder, 'second'), { cwd: '/second' })).results, 0)
  })
}

test('a first job, which has no archive to import, exports nothing of earlier projects', async (t) => {
  const { folder, cache, run } = await machine(t, ['other.c', 'own.c'])
  const tick = (from = Date.now()) => eventually('the clock moves on', 60_000, async () => Date.now() > from + 1)
  await tick()
  await assert.rejects(run('import', join(folder, 'archive')))
  await tick()
  cache.results.find(keyOf('own.c'))
  assert.equal((await run('export-used', join(folder, 'archive'))).results, 1)
})

test('an export follows a link, and adds no permission to an existing archive', async (t) => {
  const { folder, run } = await machine(t, ['a.c'])
  const [link, target] = [join(folder, 'link'), join(folder, 'target')]
  symlinkSync('target', link)
  await run('export-all', link, { umask: 0o002 })
  assert.equal(statSync(target).mode & 0o777, 0o664)
  chmodSync(target, 0o600)
  await run('export-all', link, { umask: 0o002 })
  assert.deepEqual([lstatSync(link).isSymbolicLink(), statSync(target).mode & 0o777], [true, 0o600])
})

test('an export removes what a killed one has left, but not the file of a running one or of the user', async (t) => {
  const { folder, exported } = await machine(t, ['a.c'])
  const file = await exported()
  for (const id of [1, 2]) writeFileSync(`${file}.${id}.tmp`, readFileSync(file))
  writeFileSync(`${file}.3.tmp`, 'notes')
  for (const id of [1, 3]) utimesSync(`${file}.${id}.tmp`, 0, 0)
  await exported()
  assert.deepEqual(readdirSync(folder), ['archive', 'archive.2.tmp', 'archive.3.tmp', 'cache'])
})

test('a small archive that would unpack to more than the cache holds is refused', async (t) => {
  const file = await (await machine(t, ['a.c', 'b.c'])).exported()
  const { cache, run } = await machine(t, [], { maxBytes: 50_000 })
  await assert.rejects(run('import', file), /holds more than fits into the cache/)
  assert.equal(cache.stats().bytes, 0)
})

test('a missing file or a directory is refused in words, and a failed export leaves nothing behind', async (t) => {
  const { folder, run } = await machine(t, ['a.c'])
  await assert.rejects(run('import', join(folder, 'missing')), /missing cannot be read: ENOENT\n {2}hint/)
  await assert.rejects(run('import', folder), /is not a regular file/)
  await assert.rejects(run('export-all', join(folder, 'cache')), /is not a regular file/)
  await assert.rejects(run('export-all', join(folder, 'missing/file')), /cannot be written: ENOENT/)
  assert.deepEqual(readdirSync(folder), ['cache'])
})

test('a machine with a mesh key imports only what was exported with it', async (t) => {
  const { run } = await machine(t, [], { meshKey: MESH_KEY })
  const open = await run('import', await (await machine(t, ['a.c'])).exported())
  assert.deepEqual([open.results, open.skipped], [0, { 'other-key': 1 }])
  const keyed = await run('import', await (await machine(t, ['a.c'], { meshKey: MESH_KEY })).exported())
  assert.deepEqual([keyed.results, keyed.skipped], [1, {}])
})

test('a blocked producer’s results are neither exported nor imported', async (t) => {
  const [from, to] = [await machine(t, ['a.c', 'b.c', 'c.c']), await machine(t, [])]
  from.rules.setProducers(new Map([['maker of a.c', Number.POSITIVE_INFINITY]]))
  to.rules.setProducers(new Map([['maker of b.c', Number.POSITIVE_INFINITY]]))
  const { results, skipped } = await to.run('import', await from.exported())
  assert.deepEqual([results, skipped], [1, { refused: 1 }])
  assert.notEqual(to.cache.results.find(keyOf('c.c')), undefined)
})

/** Enough for several batches, each large enough for a thread. */
const LARGE = { repeats: 100_000 }
const MANY = Array.from({ length: 50 }, (_, at) => `${at}.c`)
const contentOf = (source: string) => Buffer.from(source.repeat(LARGE.repeats))
const blobOf = (folder: string, source: string) => join(folder, 'cache', pathOf('blobs', blobDigest(contentOf(source))))

async function assertHolds(t: TestContext, archive: string, sources: readonly string[]) {
  const { folder, run } = await machine(t, [])
  const { results, skipped } = await run('import', archive)
  assert.deepEqual([results, skipped], [sources.length, {}])
  for (const source of sources) assert.ok(readFileSync(blobOf(folder, source)).equals(contentOf(source)), source)
}

test('large results are read and written by other threads', async (t) => {
  const [from, to] = [await machine(t, MANY, LARGE), await machine(t, MANY.slice(0, 5), LARGE)]
  const onMainThread = [t.mock.method(from.cache.blobs, 'read'), t.mock.method(to.cache.blobs, 'write')]
  assert.equal((await to.run('import', await from.exported())).results, MANY.length)
  assert.deepEqual(
    onMainThread.map(({ mock }) => mock.callCount()),
    [0, 0],
  )
  assert.deepEqual(readdirSync(join(to.folder, 'cache/tmp')), [])
  for (const source of MANY) assert.ok(readFileSync(blobOf(to.folder, source)).equals(contentOf(source)), source)
})

test('a large result whose blob is corrupt or missing is not exported', async (t) => {
  const { folder, exported } = await machine(t, MANY, LARGE)
  const [corrupt = '', missing = '', ...intact] = MANY
  for (const source of [corrupt, missing]) rmSync(blobOf(folder, source))
  writeFileSync(blobOf(folder, corrupt), contentOf(missing))
  utimesSync(blobOf(folder, corrupt), 1, 1)
  await assertHolds(t, await exported(), intact)
})

test('a large result with other outputs than it names is skipped, and is not passed on', async (t) => {
  const archive = await (await machine(t, MANY, LARGE)).exported()
  const bytes = readFileSync(archive)
  bytes.write('9.x', bytes.lastIndexOf('9.c')) // The literals of the last frame
  createHash('sha256')
    .update(bytes.subarray(0, -32))
    .digest()
    .copy(bytes, bytes.length - 32)
  writeFileSync(archive, bytes)
  const { folder, run, exported } = await machine(t, ['49.c'], LARGE)
  const { results, skipped } = await run('import', archive)
  assert.deepEqual([results, skipped], [MANY.length - 1, { damaged: 1 }])
  assert.deepEqual(readdirSync(join(folder, 'cache/tmp')), [])
  await assertHolds(t, await exported(), MANY)
})

test('an export compresses only what the imported archive lacks, also if it replaces that archive', async (t) => {
  const archive = await (await machine(t, MANY.slice(0, -5), LARGE)).exported()
  const { cache, run } = await machine(t, MANY.slice(-5), LARGE)
  await run('import', archive)
  const { mock } = t.mock.method(cache.blobs, 'readPacked')
  await run('export-all', archive)
  assert.equal(mock.calls.flatMap(({ arguments: [results] }) => results).length, 5)
  await assertHolds(t, archive, MANY)
})

for (const [change, script] of Object.entries({
  removed: 'rm archive',
  'cut off': 'truncate -s 5000 archive',
  overwritten: 'tr 0-8 1-9 < archive > other && cat other > archive',
  'replaced by a pipe': 'rm archive && mkfifo archive',
})) {
  test(`an export is complete after the imported archive was ${change}`, async (t) => {
    const [from, to] = [await machine(t, MANY, LARGE), await machine(t, [])]
    await to.run('import', await from.exported())
    assert.equal(spawnSync('sh', ['-c', script], { cwd: from.folder }).status, 0)
    await assertHolds(t, await to.exported(), MANY)
  })
}
