import assert from 'node:assert/strict'
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { silentLog as log } from '../../../../src/base/log.ts'
import { tablesInMemory } from '../../../../src/base/tables-file.ts'
import { callOf } from '../../../../src/scheduler/calls/call.ts'
import { systemMarkerFiles as files, MARKED_BUILD, MARKER_NAME } from '../../../../src/scheduler/privacy/marker.ts'
import { OUTPUT_TABLES, OutputRecords } from '../../../../src/scheduler/privacy/output-records.ts'
import { Privacy } from '../../../../src/scheduler/privacy/privacy.ts'
import { SimClock } from '../../../sim/clock.ts'
import { FakeLauncher } from '../agent/fake-launcher.ts'
import { openMesh } from './open-mesh.ts'

function project(t: TestContext) {
  const cwd = realpathSync.native(mkdtempSync(join(tmpdir(), 'hg-lineage-')))
  t.after(() => rmSync(cwd, { recursive: true }))
  const database = tablesInMemory(OUTPUT_TABLES)
  const start = () =>
    new Privacy({ ...openMesh(), files, outputs: new OutputRecords({ clock: new SimClock(), log, database }) })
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
  return { cwd, privacy, start, write, call, begin, compile, archive, why }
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

test('a call under sudo stays local unless it has chosen its mesh', (t) => {
  const { cwd, why } = project(t)
  const sudo = ['SUDO_UID=54321', `HOME=${cwd}`]
  assert.deepEqual([why('a.c', ...sudo), why('a.c', ...sudo, 'HG_HOME=/state')], ['other-mesh', undefined])
})
