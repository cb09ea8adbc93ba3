import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { type TestContext, test } from 'node:test'
import { checkRecords } from '../../../../src/cli/doctor/records-check.ts'
import { REPEATS_KEPT } from '../../../../src/execution/privacy/folder-lists.ts'
import { systemMarkerFiles as files, MARKER_NAME } from '../../../../src/execution/privacy/marker.ts'
import type { RecordFailure } from '../../../../src/execution/privacy/record-failure.ts'
import { PRUNE_AFTER_CHANGES, RecordFile, UNWRITTEN_MAX } from '../../../../src/execution/privacy/record-file.ts'
import { ResultFolders } from '../../../../src/execution/privacy/result-folders.ts'
import { SourceRecords } from '../../../../src/execution/privacy/source-records.ts'
import { recordDisk } from './record-disk.ts'

function numbers(t: TestContext) {
  const disk = recordDisk(t)
  const migrations = ['CREATE TABLE numbers (value INTEGER);']
  const file = new RecordFile<number>(disk, {
    kind: { name: 'list of numbers', file: 'outputs.sqlite', format: 1, migrations, indexes: [] },
    apply(tables, values) {
      for (const value of values) tables.get('INSERT INTO numbers VALUES (?)').run(value)
    },
    prune: (tables) => tables.get('DELETE FROM numbers WHERE value < 0').run(),
  })
  const all = () => file.read((tables) => tables.all('SELECT value FROM numbers').map(({ value }) => value))
  return { disk, file, all }
}

async function doctor(stateDirectory: string, failure?: RecordFailure): Promise<string> {
  const ask = (async () => (failure ? [failure] : [])) as Parameters<typeof checkRecords>[0]['ask']
  const found = await checkRecords({ ask, stateDirectory })
  return found.map(({ verdict, found, todo }) => `${verdict}: ${found}; ${todo}`).join('\n')
}

for (const moment of ['before', 'after']) {
  test(`a record answers nothing if its disk fills up ${moment} it is opened, and recovers by itself`, async (t) => {
    const { disk, file, all } = numbers(t)
    if (moment === 'after') assert.deepEqual(all(), [])
    disk.fill()
    file.add(1)
    await disk.clock.run(5_000)
    file.add(2)
    assert.equal(all(), undefined)
    assert.match(await doctor(disk.folder, file.check()), /^bad: .*outputs\.sqlite cannot be .* disk.* by itself$/)
    disk.makeRoom()
    await disk.clock.run(5_000)
    assert.deepEqual(all(), [1, 2])
    assert.equal(await doctor(disk.folder, file.check()), '')
  })
}

test('a record that has had to drop changes stays unavailable', async (t) => {
  const { disk, file, all } = numbers(t)
  disk.fill()
  for (let value = 0; value <= UNWRITTEN_MAX; value++) file.add(value)
  disk.makeRoom()
  await disk.clock.run(5_000)
  assert.equal(all(), undefined)
  assert.match(await doctor(disk.folder, file.check()), /hg node restart.*from scratch/)
})

test('a record is pruned again while the node runs', (t) => {
  const { file, all } = numbers(t)
  file.add(1)
  file.write()
  for (let count = 0; count < PRUNE_AFTER_CHANGES; count++) file.add(-1)
  file.write()
  assert.deepEqual(all(), [1])
})

test('whether a source is private is unknown on a full disk, and is known again afterwards', async (t) => {
  const disk = recordDisk(t)
  const sources = new SourceRecords({ ...disk, files })
  writeFileSync(join(disk.folder, 'own.c'), '')
  const answers = () =>
    ['own.c', 'open.c'].map((name) => sources.isAnyPrivate(() => [files.realPath(join(disk.folder, name))]))
  const compile = (isPrivate: boolean) =>
    sources.noteCall({ subject: 'own.c', compile: true }, { cwd: disk.folder, command: [], costMs: 0, isPrivate })
  assert.deepEqual(answers(), [false, false])
  disk.fill()
  compile(true)
  assert.deepEqual(answers(), [undefined, undefined])
  disk.makeRoom()
  await disk.clock.run(5_000)
  assert.deepEqual(answers(), [true, false])
  compile(false)
  assert.deepEqual(answers(), [false, false])
})

function sourceRecords(t: TestContext) {
  const disk = recordDisk(t)
  const at = (name: string) => join(disk.folder, name)
  let sources = new SourceRecords({ ...disk, files })
  return {
    at,
    restart() {
      sources.stop()
      sources = new SourceRecords({ ...disk, files })
    },
    compile(kind: 'private' | 'public', source: string, read: Record<string, string>, repeated = false) {
      const digests = new Map(Object.entries(read).map(([name, digest]) => [at(name), digest]))
      const filesRead = () => ({ digests, directories: [] })
      const called = { cwd: disk.folder, command: [], costMs: 0, isPrivate: kind === 'private', filesRead }
      sources.noteCall({ subject: source, compile: true, repeated }, called)
    },
    privateAmong: (...names: string[]) => names.filter((name) => sources.isAnyPrivate(() => [at(name)])),
  }
}

test('a header is private until another compile has read the same contents, also after a restart', (t) => {
  const { compile, restart, privateAmong } = sourceRecords(t)
  const headers = ['own.h', 'common.h']
  compile('private', 'own.c', { 'own.h': '1', 'common.h': '1' }, true)
  restart()
  assert.deepEqual(privateAmong(...headers), headers)
  compile('public', 'open.c', { 'common.h': '1' })
  restart()
  compile('private', 'own.c', { 'own.h': '1', 'common.h': '1' })
  assert.deepEqual(privateAmong(...headers), ['own.h'])
  compile('private', 'own.c', { 'own.h': '1', 'common.h': '2' })
  assert.deepEqual(privateAmong(...headers), headers)
  compile('public', 'own.c', { 'own.h': '1', 'common.h': '2' }, true)
  assert.deepEqual(privateAmong('own.c', ...headers), [])
})

test('the headers of a private source that 0.8.0 has recorded may be anywhere below its directory', (t) => {
  const { at, compile, restart, privateAmong } = sourceRecords(t)
  mkdirSync(at('own'))
  writeFileSync(at('own/own.c'), '')
  privateAmong('any.h')
  restart()
  const database = new DatabaseSync(at('sources.sqlite'))
  database.exec('DROP TABLE private_directories; DROP TABLE public; PRAGMA user_version = 1')
  database.prepare('INSERT INTO private VALUES (?)').run(at('own/own.c'))
  database.close()
  const headers = ['own/own.h', 'own/sub/common.h', 'owner.h']
  assert.deepEqual(privateAmong(...headers), ['own/own.h', 'own/sub/common.h'])
  compile('public', 'open.c', { 'own/sub/common.h': '1' })
  restart()
  assert.deepEqual(privateAmong(...headers), ['own/own.h'])
  compile('public', join('own', 'own.c'), {})
  assert.deepEqual(privateAmong(...headers), [])
})

/** The result `aa` is from a marked project, `bb` from another, and `cc` is a peer's. */
function results(t: TestContext) {
  const { folder, clock, log } = recordDisk(t)
  const using = <T>(work: (record: ResultFolders) => T): T => {
    const record = new ResultFolders({ clock, log, files }, { stateDirectory: folder })
    const answer = work(record)
    record.stop()
    return answer
  }
  mkdirSync(join(folder, 'own'))
  writeFileSync(join(folder, 'own', MARKER_NAME), '')
  using((record) => {
    record.note('aa', [join(folder, 'own')])
    record.note('bb', [folder])
  })
  const withheld = () =>
    using((record) => {
      const keys = ['aa', 'bb', 'cc'].filter((key) => record.isMarked(key))
      const marked = record.markedKeys()
      assert.deepEqual(
        ['aa', 'bb', 'cc'].filter((key) => marked?.has(key) ?? true),
        keys,
      )
      return keys
    })
  return { folder, file: join(folder, 'result-folders.sqlite'), using, withheld }
}

test('no result leaves while its record is from a later version, which is left unchanged', async (t) => {
  const { folder, file, using, withheld } = results(t)
  assert.deepEqual(withheld(), ['aa'])
  const database = new DatabaseSync(file)
  database.exec('PRAGMA user_version = 2')
  database.close()
  const before = readFileSync(file)
  using((record) => record.note('cc', [folder]))
  assert.deepEqual(withheld(), ['aa', 'bb', 'cc'])
  assert.deepEqual(readFileSync(file), before)
  assert.match(await doctor(folder), /^bad: .*result-folders\.sqlite has format 2, from a newer version/)
})

test('after damage, only results that were used since leave, until the damaged file is removed', async (t) => {
  const { folder, file, using, withheld } = results(t)
  writeFileSync(file, 'noise'.repeat(1_000))
  using((record) => record.note('bb', [folder]))
  assert.deepEqual(withheld(), ['aa', 'cc'])
  assert.match(await doctor(folder), /^warn: .* was damaged .*hg cache clear.*\.spoilt$/)
  rmSync(`${file}.spoilt`)
  assert.deepEqual(withheld(), [])
})

test('a result that is used again is not written again', (t) => {
  const disk = recordDisk(t)
  const results = new ResultFolders({ ...disk, files }, { stateDirectory: disk.folder })
  const note = (key: string, folder: string) => {
    results.note(key, [join(disk.folder, folder)])
    results.check()
  }
  note('aa', 'one')
  note('bb', 'one')
  note('aa', 'one')
  note('aa', 'two')
  results.stop()
  const database = new DatabaseSync(join(disk.folder, 'result-folders.sqlite'))
  const rows = database.prepare('SELECT id, lower(hex(key)) AS key FROM results ORDER BY id').all()
  database.close()
  assert.deepEqual(
    rows.map(({ id, key }) => `${id} ${key}`),
    ['1 aa', '2 bb', '3 aa'],
  )
})

test('a result keeps few rows of deleted directories, and all that exist or are marked', (t) => {
  const { folder, file, using, withheld } = results(t)
  using((record) => {
    record.note('cc', [join(folder, 'own/deleted')])
    for (let job = 0; job < 10 * REPEATS_KEPT; job++)
      for (const key of ['bb', 'cc']) record.note(key, [join(folder, `job${job}`)])
  })
  const database = new DatabaseSync(file)
  const lists = database.prepare("SELECT paths FROM results JOIN folders ON folders.id = folders WHERE key = x'bb'")
  const kept = lists.all().map(({ paths }) => paths)
  database.close()
  assert.ok(kept.length <= 2 * REPEATS_KEPT && kept.includes(folder), kept.join())
  assert.deepEqual(withheld(), ['aa', 'cc'])
})
