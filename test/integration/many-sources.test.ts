import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { programsMissing } from '../lab/support.ts'
import { ComparedProject, HGBUILD, placeOf } from './observed/compared-project.ts'
import { type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-many-')))
after(() => rmSync(root, { recursive: true, force: true }))

/** More than twice as many as a launcher has room for pending files. */
const SOURCES = Array.from({ length: 130 }, (_, at) => `s${at}.c`)

suite('a call with many sources', { skip: programsMissing('gcc') }, () => {
  let mesh: OracleMesh
  before(async () => {
    mesh = await startOracleMesh('trees', '--ahead', 'off')
  })
  after(() => mesh.stop())
  const project = (files = {}) =>
    new ComparedProject(root, mesh, {
      ...Object.fromEntries(SOURCES.map((name, at) => [name, `int ${at === 0 ? 'main' : `f${at}`}() { return 0; }\n`])),
      ...files,
    })

  let builds = 0
  /** Requires a call to end like `plain`, and counts its sources by where they were compiled. */
  async function placesOf(at: ComparedProject, argv: readonly string[], plain: unknown) {
    const HG_BUILD = `many-${++builds}`
    assert.deepEqual(await at.plain([HGBUILD, ...argv], { env: { HG_BUILD, HG_QUIET: '1' } }), plain)
    const jobs = (await mesh.jobsOf(HG_BUILD, 2 * SOURCES.length)).filter(({ subject }) => subject.endsWith('.c'))
    return Object.fromEntries([...Map.groupBy(jobs, placeOf)].map(([place, { length }]) => [place, length]))
  }

  test('is distributed and cached, with its messages in order and despite an error', async () => {
    const at = project({ 's3.c': '#warning early\n', 's40.c': 'int broken(\n', 's129.c': '#warning late\n' })
    const argv = ['gcc', '-MMD', '-c', ...SOURCES]
    const plain = await at.plain(argv)
    assert.deepEqual(await placesOf(at, argv, plain), { peer: 129, 'failed-on-peer': 1 })
    assert.deepEqual(await placesOf(at, argv, plain), { cache: 129, 'failed-on-peer': 1 })
  })

  test('is split if it also links, and leaves no object behind', async () => {
    const [at, argv] = [project(), ['gcc', '-O1', ...SOURCES, '-o', 'program']]
    const plain = await at.plain(argv)
    assert.deepEqual(await placesOf(at, argv, plain), { peer: 130 })
    assert.deepEqual(await placesOf(at, argv, plain), { cache: 130 })
  })

  test('names the limit if it has too many', async () => {
    const names = Array.from({ length: 1025 }, (_, at) => `empty${at}.c`)
    const at = project(Object.fromEntries(names.map((name) => [name, ''])))
    const { job } = await at.ours(['gcc', '-c', ...names])
    assert.deepEqual([job?.reason, job?.cause], ['several-sources', 'more than 1024 sources'])
  })

  test('ends like the plain call if an early object cannot be written', async () => {
    // An error is confirmed locally, so the launcher is asked to start a compiler after the failed write.
    const at = project({ 's35.c': 'int broken(\n' })
    const argv = ['gcc', '-O2', '-pipe', '-c', ...SOURCES.slice(0, 40)]
    // Only this object exceeds the limit on the size of files. With `-pipe`, the message names no temporary file.
    at.write('s1.c', 'char large[100000] = {1};\n')
    const limited = ['sh', '-c', 'trap "" XFSZ; ulimit -f 20; exec "$@"', 'sh']
    const plain = await at.plain(argv, { prefix: limited })
    assert.match(String(plain['stderr']), /s1\.o.*File too large/)
    assert.deepEqual((await at.ours(argv, { prefix: limited })).outcome, plain)
  })
})
