import assert from 'node:assert/strict'
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { callOf } from '../../../../src/execution/calls/call.ts'
import { REPEATS_KEPT } from '../../../../src/execution/privacy/folder-lists.ts'
import { InputFolders } from '../../../../src/execution/privacy/input-folders.ts'
import { systemMarkerFiles as files, MARKED_BUILD, MARKER_NAME } from '../../../../src/execution/privacy/marker.ts'
import type { BuildCommand } from '../../../../src/execution/privacy/named-markers.ts'
import { OutputRecords } from '../../../../src/execution/privacy/output-records.ts'
import { Privacy } from '../../../../src/execution/privacy/privacy.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'
import { openMesh } from './open-mesh.ts'
import { recordDisk } from './record-disk.ts'

function project(t: TestContext) {
  const disk = recordDisk(t)
  const cwd = disk.folder
  const start = (commandOfBuild = (_build: string): BuildCommand | undefined => undefined) =>
    new Privacy({ ...openMesh(), files, commandOfBuild, outputs: new OutputRecords({ ...disk, files }) })
  const privacy = start()
  const write = (name: string, text = '') => {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), text)
  }
  const call = (line: string, ...env: string[]) =>
    callOf({ ...new FakeLauncher(line.split(' ')).hello, cwd, env }, { now: 0, wallTime: 0 })
  const begin = (inputs: string, output: string, ...env: string[]) => {
    const made = call(`${inputs} -o ${output}`, ...env)
    const end = privacy.trackOutputs(made, [output])
    privacy.ofJob({ call: made })
    return { call: made, end }
  }
  const compile = (inputs: string, output: string, text: string, ...env: string[]) => {
    const { end } = begin(inputs, output, ...env)
    write(output, text)
    end()
  }
  const archive = (name: string, member: string, text = readFileSync(join(cwd, member), 'utf8')) =>
    write(name, `!<arch>\n${`${basename(member)}/`.padEnd(48)}${String(text.length).padEnd(10)}\`\n${text}`)
  const why = (line: string, ...env: string[]) => privacy.ofJob({ call: call(line, ...env) })
  write(`secret/${MARKER_NAME}`)
  return { cwd, disk, privacy, start, write, call, begin, compile, archive, why }
}

test('a marker covers all that was made from its files, from when it is set until it is removed', (t) => {
  const { cwd, write, compile, archive, why } = project(t)
  compile('later/a.c', 'objects/a.o', 'object')
  archive('lib/liba.a', 'objects/a.o')
  compile('-r -Llib -la', 'all.o', 'merged object')
  assert.equal(why('all.o'), undefined)
  write(`later/${MARKER_NAME}`)
  assert.equal(why('all.o'), 'local-only')
  rmSync(join(cwd, 'later', MARKER_NAME))
  assert.equal(why('all.o'), undefined)
})

test('a later marker covers an object that was held back until its whole call had ended', (t) => {
  const { write, begin, why } = project(t)
  begin('later/a.c', 'a.o').end(new Map([['a.o', Buffer.from('object')]]))
  write('a.o', 'object')
  assert.equal(why('a.o'), undefined)
  write(`later/${MARKER_NAME}`)
  assert.equal(why('a.o'), 'local-only')
})

test('a source is looked up once an output has its name, or any output is private', (t) => {
  const { cwd, start, call, write, compile, why } = project(t)
  compile('-E later/a.c', 'made.c', 'text')
  write('copy/made.c', 'text')
  write(`later/${MARKER_NAME}`)
  assert.deepEqual([why('made.c'), why('copy/made.c')], ['local-only', 'local-only'])
  assert.equal(start().ofJob({ call: call('made.c') }), 'local-only')
  compile('-E a.c', 'own.i', 'private', 'HG_REMOTE=off')
  copyFileSync(join(cwd, 'own.i'), join(cwd, 'renamed.c'))
  assert.equal(why('renamed.c'), 'private-input')
  assert.equal(start().ofJob({ call: call('renamed.c') }), 'private-input')
})

test('an output of --no-remote is private until it is written again, and its copies remain so', (t) => {
  const { cwd, begin, compile, why } = project(t)
  compile('a.c', 'a.o', 'private', 'HG_REMOTE=off')
  copyFileSync(join(cwd, 'a.o'), join(cwd, 'copy.o'))
  begin('a.c', 'a.o').end()
  assert.equal(why('a.o'), 'private-input', 'a failed compile leaves the old file')
  compile('a.c', 'a.o', 'shareable')
  assert.deepEqual([why('a.o'), why('copy.o')], [undefined, 'private-input'])
})

test('a library stays shareable although a private project has built the same', (t) => {
  const { compile, archive, why } = project(t)
  for (const folder of ['open', 'secret']) compile('zlib/a.c', `${folder}/a.o`, 'object')
  archive('open/liba.a', 'open/a.o')
  archive('other/liba.a', 'a.o', 'OBJECT')
  assert.equal(why('open/liba.a other/liba.a'), undefined)
})

test('an object that the build renames at once stays private', (t) => {
  const { privacy, write, begin, why } = project(t)
  const { call, end } = begin('secret/a.c', 'a.tmp')
  privacy.noteOutputs(call, new Map([['a.tmp', Buffer.from('object')]]))
  write('a.o', 'object')
  end()
  assert.equal(why('a.o'), 'local-only')
})

test('privacy follows an archive that is installed and stripped, a response file, and a header that a compiler wrote', (t) => {
  const { start, call, write, compile, archive, why } = project(t)
  compile('secret/a.c', 'my-objects/a.o', 'object with symbols')
  archive('installed/liba.a', 'a.o', 'object')
  write('list', '@list "my-objects/a.o"')
  compile('-E secret/a.c', 'made.h', 'text')
  assert.deepEqual(
    ['installed/liba.a', '@list', 'made.h'].map((line) => why(line)),
    Array(3).fill('local-only'),
  )
  assert.equal(start().ofJob({ call: call('made.h') }), 'local-only')
})

test('a private output is known even if the node is killed during the compile', (t) => {
  const { start, call, begin, archive } = project(t)
  begin('secret/a.c', 'objects/a.o')
  archive('lib/liba.a', 'a.o', 'object')
  assert.equal(start().ofJob({ call: call('lib/liba.a') }), 'local-only')
})

test('a call that reads an early output learns what its maker turns out to have read', (t) => {
  const { privacy, write, begin } = project(t)
  const maker = begin('a.rs', 'a.rmeta')
  write('a.rmeta', 'metadata')
  const user = begin('a.rmeta', 'b.rmeta')
  assert.equal(privacy.ofJob(user), undefined)
  privacy.ofFilesRead(maker.call, ['secret/text'])
  assert.equal(privacy.ofJob(user), 'local-only')
})

test('a marker over the directory where a build starts covers its calls elsewhere', (t) => {
  const { cwd, privacy, why } = project(t)
  privacy.buildBegins('marked', [], { cwd: join(cwd, 'secret/sub'), named: undefined })
  const variables = ['HG_BUILD=marked', `${MARKED_BUILD}=${join(cwd, 'secret')}`, 'HG_BUILD=other']
  assert.deepEqual(
    variables.map((each) => why('a.c', each)),
    ['local-only', 'local-only', undefined],
  )
})

test('a marker that is set in mid-build covers that build under the next node too', (t) => {
  const { cwd, start, call } = project(t)
  const next = start((build) => (build === 'earlier' ? { cwd: join(cwd, 'secret'), words: [] } : undefined))
  const why = (build: string) => next.ofJob({ call: call('a.c', `HG_BUILD=${build}`) })
  assert.deepEqual([why('earlier'), why('other')], ['local-only', undefined])
})

test('nothing leaves on a full disk, and afterwards only what was made from private input stays', async (t) => {
  const { cwd, disk, write, compile, archive, why } = project(t)
  compile('a.c', 'earlier.o', 'earlier private', 'HG_REMOTE=off')
  compile('-E secret/a.c', 'made.h', 'text')
  archive('temporary.a', 'earlier.o')
  disk.fill()
  compile('b.c', 'private.o', 'private', 'HG_REMOTE=off')
  write('open.c', 'source')
  assert.equal(why('open.c'), 'records-unavailable')
  compile('open.c', 'open.o', 'open')
  const inputs = ['open.o', 'earlier.o', 'private.o', 'made.h', 'temporary.a']
  for (const input of inputs) compile(input, `${input}.so`, `made from ${input}`)
  copyFileSync(join(cwd, 'private.o.so'), join(cwd, 'copy.so'))
  write('open.c', 'edited source')
  for (const name of ['open.o', 'private.o', 'temporary.a']) rmSync(join(cwd, name))
  disk.makeRoom()
  await disk.clock.run(5_000)
  assert.equal(why('open.c'), undefined)
  assert.deepEqual(
    [...inputs, 'copy'].map((input) => why(`${input}.so`)),
    [undefined, 'private-input', 'private-input', 'local-only', 'private-input', 'private-input'],
  )
})

test('a header that a compiler wrote is recognized although the record could not be opened at first', async (t) => {
  const { disk, start, call, write, compile } = project(t)
  compile('-E secret/a.c', 'made.h', 'text')
  await disk.clock.run(5_000)
  disk.fill()
  const next = start()
  const reader = { call: call('made.h -o made.pch') }
  const end = next.trackOutputs(reader.call, ['made.pch'])
  assert.equal(next.ofJob(reader), 'records-unavailable')
  write('made.pch', 'precompiled')
  end()
  disk.makeRoom()
  await disk.clock.run(5_000)
  assert.equal(next.ofJob(reader), 'records-unavailable', 'this call has not learnt what it reads')
  assert.equal(next.ofJob({ call: call('made.pch') }), 'local-only')
})

test('what is known about an archive is revised when one of its members turns out to be private', (t) => {
  const { compile, archive, why } = project(t)
  archive('lib/liba.a', 'renamed.o', 'object')
  assert.equal(why('lib/liba.a'), undefined)
  compile('a.c', 'a.o', 'object', 'HG_REMOTE=off')
  assert.equal(why('lib/liba.a'), 'private-input')
})

test('an object that is built in ever new directories keeps few rows of the deleted ones', async (t) => {
  const { cwd, disk, write, compile, why } = project(t)
  compile('first/a.c', 'first/a.o', 'object')
  for (let job = 0; job < 5 * REPEATS_KEPT; job++) {
    compile(`job${job}/a.c`, `job${job}/a.o`, 'object')
    rmSync(join(cwd, `job${job}`), { recursive: true })
  }
  await disk.clock.run(5_000)
  assert.ok(Number(disk.count('outputs')) <= 2 * REPEATS_KEPT)
  write(`first/${MARKER_NAME}`)
  assert.equal(why('first/a.o'), 'local-only')
})

test('a call under sudo stays local unless it has chosen its mesh', (t) => {
  const { cwd, why } = project(t)
  const sudo = ['SUDO_UID=54321', `HOME=${cwd}`]
  assert.deepEqual([why('a.c', ...sudo), why('a.c', ...sudo, 'HG_HOME=/state')], ['other-mesh', undefined])
})

test('a restored lineage has the same directories as one that was given them', () => {
  const recorded = ['/p/include/a', '/p/src']
  for (const before of [[], ['/p'], ['/other/build']]) {
    for (const after of [[], ['/p/include'], ['/p/src/deeper', '/opt']]) {
      const [restored, given] = [new InputFolders(), new InputFolders()]
      for (const inputFolders of [restored, given]) inputFolders.addFolders(before)
      restored.restore(recorded)
      given.addFolders(recorded)
      for (const inputFolders of [restored, given]) inputFolders.addFolders(after)
      assert.deepEqual(restored.innermostFolders(), given.innermostFolders())
      assert.deepEqual(restored.folders, given.folders)
    }
  }
})
