import assert from 'node:assert/strict'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import type { Command } from '../../../src/cli/command.ts'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { describeResult, runCommand } from '../../lab/command.ts'
import { flushNodes, nodeListens } from '../../lab/nodes.ts'
import { storageToolsMissing } from '../../setup/storage-tools.ts'
import { startFaultyStorage } from '../storage/faulty-storage.ts'
import { BUCKET } from '../storage/minio.ts'
import { PATIENT, SmallProject } from '../storage/small-project.ts'
import { undo } from '../undo.ts'
import { buildReleased, LAST_RELEASE, RELEASES, releasedMissing } from './released-program.ts'
import { bothOffer, PRESENT } from './version-node.ts'

const REPORTS = ['node status', 'peers', 'stats', 'jobs', 'cache stats', 'config list', 'toolchains', 'network list']
const ROUTES = ['/healthz', '/status', '/workers', '/jobs', '/builds', '/openapi.json']
/** The paths of the lists that are the body of a report or route. */
const MAIN_LIST = /^(?:[^:]*|peers:peers|jobs:jobs|config list:settings)$/

suite(`what ${LAST_RELEASE.version} offered and stored`, { skip: releasedMissing(LAST_RELEASE.commit) }, () => {
  let released = ''
  before(async () => {
    released = await buildReleased(LAST_RELEASE.commit)
  })
  after(() => rmSync(released, { recursive: true, force: true, maxRetries: 3 }))

  test('its commands and flags still exist', async () => {
    assertIncludes(await commandLinesOf(PRESENT), await commandLinesOf(released))
  })

  test('its state opens whole, and reports keep their fields', async (t) => {
    const project = new SmallProject(t)
    const [old, present] = [installed(released, project), installed(PRESENT, project)]
    await old.run('hg config set name upgraded')
    await old.run('hg mesh key new')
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
  })

  test('if its node runs from another installation, the advice leads to this version', async (t) => {
    const project = new SmallProject(t)
    const present = installed(PRESENT, project)
    await installed(released, project).start()
    assert.match(await present.run('hg peers'), /: `hg node restart`\n$/)
    assert.match(await present.run('hg node restart'), /: `hg node stop`, then `hg node start`\n$/)
    await present.run('hg node stop')
    await present.start()
    assert.doesNotMatch(await present.run('hg peers'), /still runs/)
  })

  test('its archive gives hits', async (t) => {
    const [old, present] = [installed(released, new SmallProject(t)), installed(PRESENT, new SmallProject(t))]
    await old.run('hgbuild make')
    await old.run('hg cache export results')
    await present.run('hg cache import', join(old.project.path, 'results'))
    assert.match(await present.run('hgbuild make'), /2 compiles: 2 cached/)
    assert.deepEqual(present.object(), old.object())
  })

  test('its bucket gives hits', { skip: storageToolsMissing() }, async (t) => {
    const storage = await startFaultyStorage()
    undo(t, () => storage.stop())
    const env = { ...storage.env, HG_CACHE_REMOTE: `s3://${BUCKET}/upgrade` }
    const old = installed(released, new SmallProject(t, env))
    await old.run('hgbuild make')
    await old.run('hg cache flush')
    const present = installed(
      PRESENT,
      new SmallProject(t, { ...env, HG_CACHE_REMOTE_MODE: 'read-only', HG_LOOKUP_GRACE_MS: '10000' }),
    )
    await present.project.connectToStorage()
    await present.run('hgbuild make a.o')
    await flushNodes(present.project)
    assert.equal((await present.json('jobs')).jobs[0].cache, 'storage')
    assert.deepEqual(present.object(), old.object())
  })

  test('its nodes compile for this version, and the other way round', async (t) => {
    const old = installed(released, new SmallProject(t, PATIENT))
    const present = installed(PRESENT, new SmallProject(t, PATIENT))
    await old.start('--name', 'old', '--slots', '16')
    await present.start('--name', 'present', '--peer', `127.0.0.1:${(await old.json('node status')).port}`)
    for (const compiler of ['gcc', 'g++']) {
      await bothOffer(compiler, present.project.env['HG_HOME'] ?? '', old.project)
      for (const [worker, client] of Object.entries({ old: present, present: old })) {
        const told = await client.run(`hgbuild -v --no-cache --no-fallback ${compiler} -c a.c`)
        assert.ok(told.includes(`[remote ${worker}]`), told)
        const remote = client.object()
        await client.project.run(compiler, '-c', 'a.c')
        assert.deepEqual(remote, client.object())
      }
    }

    await t.test('each gets the results that the other has compiled', async () => {
      for (const [source, first, second] of [
        ['b.c', old, present],
        ['secret.c', present, old],
      ] as const) {
        await first.run(`hgbuild --no-fallback gcc -c ${source} -o a.o`)
        // A release has no request for a flush, but answers this only when the result is stored.
        await first.run(`hg why ${source}`)
        await flushNodes(present.project)
        assert.match(await second.run(`hgbuild -v gcc -c ${source} -o a.o`), /^\[cache/m)
        assert.deepEqual(second.object(), first.object())
      }
    })
  })
})

test('a compile with an option that 0.7.0 does not know runs on the client', {
  skip: releasedMissing(RELEASES['0.7.0']),
}, async (t) => {
  const released = await buildReleased(RELEASES['0.7.0'])
  undo(t, () => rmSync(released, { recursive: true, force: true, maxRetries: 3 }))
  const old = installed(released, new SmallProject(t, PATIENT))
  const present = installed(PRESENT, new SmallProject(t, PATIENT))
  await old.start('--name', 'old', '--slots', '16')
  await present.start('--name', 'present', '--peer', `127.0.0.1:${(await old.json('node status')).port}`)
  const call = ['clang', '-g', '-mllvm', '-dwarf-linkage-names=Abstract', '-c', 'a.c']
  await bothOffer('clang', present.project.env['HG_HOME'] ?? '', old.project)
  const peer = `HG_PEER=${(await nodeListens(old.project)).id}`
  const told = await present.project.run('env', peer, join(PRESENT, 'bin/hgbuild'), '-v', ...call)
  assert.match(told, /\[local peers-unable]/)
  const ours = present.object()
  await present.project.run(...call)
  assert.deepEqual(ours, present.object())
})

type Installed = ReturnType<typeof installed>

/** The package in `program`, on the machine of a project. */
function installed(program: string, project: SmallProject) {
  const succeed = async (line: string, ...more: string[]) => {
    const [name = '', ...args] = line.split(' ')
    const result = await runCommand([join(program, 'bin', name), ...args, ...more], {
      cwd: project.path,
      env: project.env,
    })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result
  }
  return {
    project,
    run: async (line: string, ...more: string[]) => (await succeed(line, ...more)).stderr,
    json: async (line: string) => JSON.parse((await succeed(`hg ${line} --json`)).stdout),
    start: (...flags: string[]) => succeed('hg node start --detach', ...flags),
    object: () => readFileSync(join(project.path, 'a.o')),
  }
}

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
  const { id, name, meshOpen, pausedUntil } = await json('node status')
  const jobs: Record<string, unknown>[] = (await json('jobs')).jobs
  return {
    id,
    name,
    meshOpen,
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
  return fields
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
