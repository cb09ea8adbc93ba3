import assert from 'node:assert/strict'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, type TestContext, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import type { Command } from '../../../src/cli/command.ts'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { flushNodes, nodeListens } from '../../lab/nodes.ts'
import { storageToolsMissing } from '../../setup/storage-tools.ts'
import { startFaultyStorage } from '../storage/faulty-storage.ts'
import { BUCKET } from '../storage/minio.ts'
import { PATIENT, SmallProject } from '../storage/small-project.ts'
import { undo } from '../undo.ts'
import { type Installed, installed } from './installed-version.ts'
import { buildReleased, LAST_RELEASE, releasedMissing } from './released-program.ts'
import { PRESENT } from './version-node.ts'

const REPORTS = ['node status', 'peers', 'stats', 'jobs', 'cache stats', 'config list', 'toolchains']
const MESH_KEY = `${'ab'.repeat(32)}\n`
const ROUTES = ['/healthz', '/status', '/workers', '/jobs', '/builds', '/openapi.json']
/** The paths of the lists that are the body of a report or route. */
const MAIN_LIST = /^(?:[^:]*|peers:peers|jobs:jobs|config list:settings)$/

suite(`what ${LAST_RELEASE.version} offered and stored`, { skip: releasedMissing() }, () => {
  let released = ''
  before(async () => {
    released = await buildReleased()
  })
  after(() => rmSync(released, { recursive: true, force: true, maxRetries: 3 }))

  test('its commands and flags still exist', async () => {
    const kept = (await commandLinesOf(released)).filter((line) => !line.startsWith('network ')) // Every mesh has a key.
    assertIncludes(await commandLinesOf(PRESENT), kept)
  })

  for (const hasKey of [false, true]) {
    const machine = (t: TestContext, env: Readonly<Record<string, string>> = {}) => {
      const project = new SmallProject(t, env)
      if (hasKey) writeFileSync(join(project.path, 'state/home/mesh.key'), MESH_KEY, { mode: 0o600 })
      return project
    }
    const mesh = hasKey ? 'with a mesh key' : 'without a mesh key'

    test(`${mesh}, its state opens whole, and reports keep their fields`, async (t) => {
      const project = machine(t)
      const [old, present] = [installed(released, project), installed(PRESENT, project)]
      await old.run('hg config set name upgraded')
      await old.start()
      await buildWithAdvice(old, 'make')
      const fields = await fieldsOf(old, 'a.c')
      assert.ok(fields.includes('build:explanation:bestChange:code'))
      await old.run('hg pause 1h')
      const state = await stateOf(old)
      await old.run('hg node stop')

      await present.start()
      assert.equal(state.jobs.length, 2)
      assert.deepEqual(await stateOf(present), state)
      await present.run('hg cache verify')
      assert.match(await present.run('hgbuild make -B'), /2 compiles: 2 cached/)
      await present.run('hg resume')
      await buildWithAdvice(present, 'make secret.o')
      assertIncludes(await fieldsOf(present, 'secret.c'), fields)
      if (hasKey) assert.equal(project.read('state/home/mesh.key'), MESH_KEY)
    })

    test(`${mesh}, its archive gives hits`, async (t) => {
      const [old, present] = [installed(released, machine(t)), installed(PRESENT, machine(t))]
      await old.run('hgbuild make')
      await old.run('hg cache export results')
      await present.run('hg cache import', join(old.project.path, 'results'))
      assert.match(await present.run('hgbuild make'), /2 compiles: 2 cached/)
      assert.deepEqual(present.object(), old.object())
    })

    test(`${mesh}, its bucket gives hits`, { skip: storageToolsMissing() }, async (t) => {
      const storage = await startFaultyStorage()
      undo(t, () => storage.stop())
      const env = { ...storage.env, HG_CACHE_REMOTE: `s3://${BUCKET}/upgrade` }
      const old = installed(released, machine(t, env))
      await old.run('hgbuild make')
      await old.run('hg cache flush')
      const present = installed(PRESENT, machine(t, { ...env, ...PATIENT, HG_CACHE_REMOTE_MODE: 'read-only' }))
      await present.project.connectToStorage()
      await present.run('hgbuild make a.o')
      await flushNodes(present.project)
      assert.equal((await present.json('jobs')).jobs[0].cache, 'storage')
      assert.deepEqual(present.object(), old.object())
    })
  }

  test('its cached commands run again, because its keys left too much out', async (t) => {
    const project = new SmallProject(t)
    const [old, present] = [installed(released, project), installed(PRESENT, project)]
    project.write('Makefile', 'sum: a.c\n\tawk "BEGIN { for (i = 0; i < 1e7; i++) n += i; print n }" > sum\n')
    await old.start()
    for (const _ of ['a first run', 'one that agrees']) {
      await old.run('hgbuild --cache-commands make')
      await flushNodes(project)
      rmSync(join(project.path, 'sum'))
    }
    await old.run('hg node stop')
    await present.start()
    assert.match(await present.run('hgbuild --cache-commands make'), /1 other command \(0 cached\)/)
    assert.match((await present.attempt('hg why')).stdout, /has not run with these inputs before/)
  })
})

/** `bestChange` is null unless a change would save much time, so this build sleeps for a third of its time or more. */
function buildWithAdvice({ run }: Installed, command: string): Promise<string> {
  return run('hgbuild bash -c', `${command} && sleep $((SECONDS / 2 + 1))`)
}

async function commandLinesOf(program: string): Promise<readonly string[]> {
  const load = (file: string) => import(pathToFileURL(join(program, 'src/cli', file)).href)
  const commands: readonly Command[] = (await load('commands.ts')).COMMANDS
  const lines = commands.flatMap(({ words, flags }) =>
    ['', ...flags.flatMap(({ name, short }) => [name, short ?? name])].map((flag) => [...words, flag].join(' ')),
  )
  return [...lines, ...(await load('build/hgbuild-options.ts')).BUILD_OPTION_NAMES]
}

async function stateOf({ json }: Installed) {
  const { id, name, pausedUntil } = await json('node status')
  const jobs: Record<string, unknown>[] = (await json('jobs')).jobs
  return {
    id,
    name,

    pausedUntil,
    jobs: jobs.map(({ id, build, subject, reason }) => [id, build, subject, reason]),
  }
}

/** The fields of all reports and routes, and the metrics with their types. */
async function fieldsOf({ json, project }: Installed, compiled: string): Promise<readonly string[]> {
  const { id, httpPort } = await nodeListens(project)
  const get = async (route: string) => {
    const response = await fetch(`http://127.0.0.1:${httpPort}${route}`)
    assert.equal(response.status, 200, route)
    return response
  }
  const fields: string[] = (await (await get('/metrics')).text()).match(/^# TYPE .*/gm) ?? assert.fail('no metrics')
  for (const report of REPORTS) fields.push(...pathsIn(await json(report), report))
  fields.push(...pathsIn(await json(`why ${compiled}`), 'why'))
  fields.push(...pathsIn(await json('why'), 'why of a build'))
  for (const route of ROUTES) fields.push(...pathsIn(await (await get(route)).json(), route))
  const jobs: readonly JobStatus[] = (await json('jobs')).jobs
  const job = jobs.find(({ subject }) => subject === compiled) ?? assert.fail(`no job for ${compiled}`)
  for (const [name, route] of Object.entries({ job: `/jobs/${id}/${job.id}`, build: `/builds/${job.build}` }))
    fields.push(...pathsIn(await (await get(route)).json(), name))
  return fields.filter((path) => !path.endsWith(':anyOf')) // A field may cease to be null.
}

/** Inner lists are left out, since their entries depend on timing, like the compilers that have been found so far. */
function pathsIn(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return MAIN_LIST.test(path) ? value.flatMap((each) => pathsIn(each, path)) : []
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([name, each]) => [`${path}:${name}`, ...pathsIn(each, `${path}:${name}`)])
}

function assertIncludes(present: readonly string[], released: readonly string[]): void {
  assert.notDeepEqual(released, [])
  assert.deepEqual(
    released.filter((each) => !present.includes(each)),
    [],
  )
}
