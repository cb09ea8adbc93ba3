import assert from 'node:assert/strict'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import { TIMESTAMP_GRANULE_MS } from '../../../src/base/files/settled.ts'
import { RECORDS_FOLDER } from '../../../src/base/launcher/record-constants.ts'
import { Pack } from '../../../src/repeats/packs/pack.ts'
import { nodesReady } from '../../lab/nodes.ts'
import { macCodePath } from '../../lab/simulated-mac.ts'
import { programsMissing } from '../../lab/support.ts'
import { storageToolsMissing } from '../../setup/storage-tools.ts'
import { filesBelow, plantedIn } from '../privacy/planted-text.ts'
import { startRecordingStorage } from '../privacy/recording-storage.ts'
import { startFaultyStorage } from '../storage/faulty-storage.ts'
import { BUCKET } from '../storage/minio.ts'
import { undo } from '../undo.ts'
import { FROM_PARTS_MIN, Machine, packsIn, SharedProject, SOURCES } from './machines.ts'

const skip = programsMissing('gcc', 'make')
const ALL_CACHED = new RegExp(`${SOURCES} compiles: ${SOURCES} cached`)

async function assertFromParts(machine: Machine, hgbuild?: string): Promise<void> {
  const { repeated, summary } = await machine.build(hgbuild)
  assert.match(summary, ALL_CACHED)
  assert.ok(repeated >= FROM_PARTS_MIN, `${repeated} hits bypassed the node: ${JSON.stringify(await machine.stats())}`)
}

test('first hits from an archive bypass the node, also in the job after the next', { skip }, async (t) => {
  const project = new SharedProject(t)
  const first = await new Machine(t, project).start()
  await first.build()
  await first.hg('cache', 'export', project.archive)
  const [[, pack] = []] = await packsIn(project.archive)
  assert.doesNotMatch(Buffer.from(pack ?? []).toString('latin1'), /\.[od]\b|state\/home/, 'no outputs, and no cache')

  for (const hasNodeAtExport of [false, true]) {
    const job = new Machine(t, project)
    assert.match(await job.hg('cache', 'import', project.archive), new RegExp(`${SOURCES} results`))
    await assertFromParts(await job.start())
    if (!hasNodeAtExport) await job.stopNode()
    await job.hg('cache', 'export', '--used', project.archive)
  }
  assert.equal((await packsIn(project.archive)).length, 1)
})

test('a header that appears after a pack was opened is noticed, although its directory got a stamp', {
  skip,
}, async (t) => {
  const project = new SharedProject(t)
  const first = await new Machine(t, project).start()
  await first.build()
  await first.hg('cache', 'export', project.archive)
  const [[name] = []] = await packsIn(project.archive)
  assert.ok(name)
  await setTimeout(TIMESTAMP_GRANULE_MS)
  const job = new Machine(t, project)
  await job.hg('cache', 'import', project.archive)
  await assertFromParts(await job.start())

  const pack = Pack.decode(name, readFileSync(join(job.home, RECORDS_FOLDER, name.slice(0, 2), name.slice(2))))
  const imported = pack?.parts().findLast(({ details }) => details.signer !== undefined)
  const checks = Array.from(imported?.checks ?? [], (position) => pack?.checkAt(position))
  const sources = checks.find((check) => check?.name === join(project.path, 'src'))
  assert.ok(sources?.kind === 'folder' && !sources.isPortable, JSON.stringify(sources))
  project.write('src/common.h', '#define BASE 2\n')
  assert.doesNotMatch((await job.build()).summary, /cached/)
})

test('an export of the used results leaves out those whose parts were only admitted', { skip }, async (t) => {
  const project = new SharedProject(t)
  const first = await new Machine(t, project).start()
  await first.build()
  await first.hg('cache', 'export', project.archive)
  const job = await new Machine(t, project).start()
  await job.hg('cache', 'import', project.archive)
  for (let at = 20; at < 10 + SOURCES; at += 1) rmSync(join(project.path, `src/s${at}.c`))
  await job.build()
  assert.match(await job.hg('cache', 'export', '--used', project.archive), /exported 10 results/)
})

test('a Mac serves first hits from an archive without the node', { skip }, async (t) => {
  const project = new SharedProject(t)
  const bin = join(macCodePath(project.root, []).program, 'bin')
  const [first, second] = [new Machine(t, project), new Machine(t, project)]
  const hg = (machine: Machine, ...words: readonly string[]) => machine.run(join(bin, 'hg'), ...words)
  for (const machine of [first, second]) await hg(machine, 'node', 'start', '--detach', '--slots', '0')
  await first.build(join(bin, 'hgbuild'))
  await hg(first, 'cache', 'export', project.archive)
  await hg(second, 'cache', 'import', project.archive)
  await assertFromParts(second, join(bin, 'hgbuild'))
})

test('a mesh passes packs on, also when the machine that built them is gone', { skip }, async (t) => {
  const project = new SharedProject(t)
  const machine = () => new Machine(t, project, project.meshKey())
  const builder = await machine().start()
  await builder.build()

  const colleague = await machine().start(builder)
  await nodesReady(builder, colleague)
  await assertFromParts(colleague)
  assert.doesNotMatch(await colleague.hg('jobs', '--last', `${SOURCES}`), /cache local/, 'each hit names the peer')

  project.write('include/common.h', '#define BASE 2\n')
  await builder.build()
  await builder.stopNode()
  const later = await machine().start(colleague)
  await nodesReady(colleague, later)
  await assertFromParts(later)
})

test('a pull request gets the results of its unchanged sources through the pack in the bucket', {
  skip: skip || storageToolsMissing(),
}, async (t) => {
  const storage = await startFaultyStorage()
  undo(t, () => storage.stop())
  const project = new SharedProject(t)
  const job = () => new Machine(t, project, { ...storage.env, HG_CACHE_REMOTE: `s3://${BUCKET}/packs` }).start()
  const main = await job()
  await main.build()
  await main.hg('cache', 'flush')

  const changed = Math.floor(SOURCES / 10)
  for (let at = 1; at <= changed; at += 1) project.write(`src/s${10 + 9 * at}.c`, `int changed${at};\n`)
  const request = await job()
  const { repeated, summary } = await request.build()
  assert.match(summary, new RegExp(`${SOURCES} compiles: ${SOURCES - changed} cached`))
  assert.ok(repeated >= FROM_PARTS_MIN - changed, `${repeated} hits bypassed the node`)
  assert.doesNotMatch(await request.hg('jobs', '--last', `${SOURCES}`), /cache local/)
  await request.hg('cache', 'flush')

  await assertFromParts(await job())
  storage.requests.length = 0
  const unchanged = await job()
  await unchanged.build()
  await unchanged.hg('cache', 'flush')
  assert.deepEqual(
    storage.requests.filter((line) => line.startsWith('PUT')),
    [],
  )
})

test('no path of a private input leaves in a pack', { skip }, async (t) => {
  const including = (name: string) => `#include "../${name}/${name}.h"\n`
  const project = new SharedProject(t, {
    'OPEN_path_/OPEN_path_.h': '',
    'src/s11.c': `${including('OPEN_path_')}int a;\n`,
    'SECRET_marked_/SECRET_marked_.h': '',
    'SECRET_marked_/.hybridgrid-local-only': '',
    'src/s12.c': including('SECRET_marked_'),
    'SECRET_later_/SECRET_later_.h': '',
    'src/s13.c': including('SECRET_later_'),
  })
  const storage = await startRecordingStorage()
  undo(t, storage.stop)
  const builder = await new Machine(t, project, project.meshKey()).start()

  await builder.build()
  project.write('SECRET_later_/.hybridgrid-local-only', '')
  project.write('src/SECRET_option_.c', 'int b;\n')
  await builder.shell(`cd ${project.path}; hgbuild --no-remote make SECRET_option_.o; rm src/SECRET_option_.c`)

  const colleague = await new Machine(t, project, project.meshKey()).start(builder)
  await nodesReady(builder, colleague)
  await colleague.shell(`cd ${project.path}; rm *.o; hgbuild make s10.o s14.o`)
  const variables = Object.entries(storage.variables('bucket', 'ann')).map((pair) => pair.join('='))
  project.write('include/common.h', '#define BASE 2\n')
  await builder.build(`env ${variables.join(' ')} hgbuild`)
  await builder.shell(`env ${variables.join(' ')} hg cache flush; hg cache export ${project.archive}`)
  await builder.stopNode()
  await builder.hg('cache', 'export', `${project.archive}.stopped`)

  const packs = (await packsIn(project.archive)).map(([, bytes]) => Buffer.from(bytes))
  assert.deepEqual([...new Set(packs.flatMap(plantedIn))], ['OPEN_path_'], 'the pack has the public path')
  const receivers = {
    bucket: storage.bodies,
    export: [readFileSync(project.archive), readFileSync(`${project.archive}.stopped`)],
    peer: filesBelow(colleague.home),
  }
  for (const [name, received] of Object.entries(receivers))
    assert.deepEqual([...new Set(received.flatMap(plantedIn))], ['OPEN_path_'], name)
})
