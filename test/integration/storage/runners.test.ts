import assert from 'node:assert/strict'
import { existsSync, globSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, beforeEach, describe, type TestContext, test } from 'node:test'
import { ifThere } from '../../../src/base/files/if-there.ts'
import { startCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { storageToolsMissing } from '../../setup/storage-tools.ts'
import { type FaultyStorage, startFaultyStorage } from './faulty-storage.ts'
import { BUCKET } from './minio.ts'
import { HG, PATIENT, SmallProject } from './small-project.ts'

const WAIT_MAX_MS = 180_000

describe('CI runners that share a bucket', { skip: storageToolsMissing() }, () => {
  let storage: FaultyStorage
  before(async () => {
    storage = await startFaultyStorage()
  })
  after(() => storage?.stop())
  beforeEach(() => {
    storage.fault = 'none'
  })

  const runner = (t: TestContext, prefix: string, env: Readonly<Record<string, string>> = {}) =>
    new SmallProject(t, { ...storage.env, CI: 'true', HG_CACHE_REMOTE: `s3://${BUCKET}/${prefix}`, ...env })

  /** Of the files and of the text. */
  const SECOND_KEYS = 2

  async function storedResults(prefix: string): Promise<number | undefined> {
    return (await storage.direct.listObjectsV2({ Bucket: BUCKET, Prefix: `${prefix}/v1/results/` })).KeyCount
  }

  test('results are stored when hgbuild returns, and a new runner uses them', async (t) => {
    const first = await runner(t, 'shared', { HG_IDLE_PREPROCESSING: 'off' }).connectToStorage()
    storage.fault = 'slow-uploads'
    assert.match(await first.hgbuild('make'), /2 compiles: 2 here[^\n]*\n$/)
    assert.equal(await storedResults('shared'), 2 * (1 + SECOND_KEYS + 1), 'each with its manifests and its marker')
    // The node starts a build that it knows without Node.js.
    first.write('a.c', 'int a(void) { return 4; }\n')
    await first.hgbuild('make')
    assert.equal(await storedResults('shared'), 2 * (1 + SECOND_KEYS + 1) + 2, 'edited code is not preprocessed')

    storage.requests.length = 0
    await first.hgbuild('--no-remote', 'make', 'secret.o')
    assert.equal((await first.hg('cache', 'flush')).exitCode, 0)
    assert.deepEqual(storage.requests, [])
    await first.stopNode()

    const second = await runner(t, 'shared', { ...PATIENT, HG_CACHE_REMOTE_MODE: 'read-only' }).connectToStorage()
    assert.match(await second.hgbuild('make', 'b.o'), /1 compile: 1 cached/)
    assert.deepEqual(readFileSync(join(second.path, 'b.o')), readFileSync(join(first.path, 'b.o')))
    assert.match((await second.hg('jobs', '--json')).stdout, /"cache":"storage"/)
  })

  test('a new runner gets a result whose source has changed without effect', async (t) => {
    await (await runner(t, 'harmless').connectToStorage()).hgbuild('make')
    const second = await runner(t, 'harmless', PATIENT).connectToStorage()
    second.write('a.c', `#define UNUSED\n${second.read('a.c')}`)
    assert.match(await second.hgbuild('make', 'a.o'), /1 compile: 1 cached/)
    assert.match((await second.hg('jobs', '--json')).stdout, /"cache":"storage"/)
    await second.run('cc', '-c', 'a.c', '-o', 'plain.o')
    assert.deepEqual(readFileSync(join(second.path, 'a.o')), readFileSync(join(second.path, 'plain.o')))
  })

  test('a runner with another checkout and build directory gets a mapped debug build', async (t) => {
    const compile = async (build: string, mode: string) => {
      const project = runner(t, 'mapped', { ...PATIENT, HG_CACHE_REMOTE_MODE: mode })
      const maps = `-ffile-prefix-map=${project.path}=/m -ffile-prefix-map=$(CURDIR)=/m/_build`
      project.write(`${build}/Makefile`, `a.o:\n\tgcc -g ${maps} -c ${project.path}/a.c\n`)
      return { project, summary: await (await project.connectToStorage()).hgbuild('make', '-C', build) }
    }
    await (await compile('build', 'read-write')).project.stopNode()
    const { project: second, summary } = await compile('out/debug', 'read-only')
    assert.match(summary, /1 compile: 1 cached/)
    assert.match((await second.hg('jobs', '--json')).stdout, /"cache":"storage"/)
    const cached = readFileSync(join(second.path, 'out/debug/a.o'))
    await second.run('make', '-B', '-C', 'out/debug')
    assert.deepEqual(cached, readFileSync(join(second.path, 'out/debug/a.o')))
  })

  test('wrong credentials are named by the summary, flush and doctor, and are written nowhere', async (t) => {
    const secrets = { AWS_ACCESS_KEY_ID: 'wrong-user-5c1d', AWS_SECRET_ACCESS_KEY: 'wrong-secret-77ab' }
    const project = await runner(t, 'refused', secrets).connectToStorage()
    const summary = await project.hgbuild('make')
    assert.match(summary, /2 compiles: 2 here/)
    assert.match(summary, /s3:\/\/results\/refused refuses access \(InvalidAccessKeyId, HTTP 403\); check the cred/)
    const flush = await project.hg('cache', 'flush')
    assert.equal(flush.exitCode, 1)
    assert.match(flush.stderr, /uploads to s3:\/\/results\/refused did not finish: .* refuses access/)
    const report = (await project.hg('doctor', '--report')).stdout
    assert.match(report, /storage: s3:\/\/results\/refused refuses access/)
    await project.stopNode()
    const files = globSync(`${project.path}/state/**`).filter((file) =>
      statSync(file, { throwIfNoEntry: false })?.isFile(),
    )
    const texts = [summary, flush.stderr, report, ...files.map((file) => readFileSync(file, 'latin1'))]
    for (const secret of Object.values(secrets)) assert.ok(!texts.some((text) => text.includes(secret)))
  })

  test('a build ends although the storage hangs, and says so', async (t) => {
    storage.fault = 'hanging'
    const project = runner(t, 'hanging')
    await project.hg('node', 'start', '--detach')
    const summary = await project.hgbuild('make')
    assert.match(summary, /2 compiles: 2 here/)
    assert.match(summary, /s3:\/\/results\/hanging does not answer.*\n.* uploads to .* did not finish/)
    storage.fault = 'none'
  })

  test('a single compile does not wait for uploads, but a build does', async (t) => {
    storage.fault = 'full'
    const project = await runner(t, 'single').connectToStorage()
    assert.match(await project.hgbuild('make'), /uploads? to .* did not finish/)
    const single = await project.hgbuild('-v', 'c99', '-c', 'secret.c')
    assert.match(single, /s3:\/\/results\/single is full/)
    assert.doesNotMatch(single, /did not finish/)
    storage.fault = 'none'
  })

  test('SIGTERM ends a repeated build that only waits for its uploads', async (t) => {
    const project = await runner(t, 'signal').connectToStorage()
    await project.hgbuild('make')
    project.write('a.c', 'int a(void) { return 5; }\n')
    project.write('Makefile', 'all: a.o\n\t@echo $$PPID >make.pid\n')
    storage.fault = 'hanging'
    const build = startCommand([`${HG}build`, 'make'], { cwd: project.path, env: project.env })
    const pid = await eventually(
      'make runs',
      WAIT_MAX_MS,
      () => ifThere(() => project.read('make.pid').trim()) || undefined,
    )
    await eventually('make has ended', WAIT_MAX_MS, () => !existsSync(`/proc/${pid}`))
    await eventually('hgbuild has ended', WAIT_MAX_MS, async () => {
      if (build.alive()) build.kill('SIGTERM')
      return !build.alive()
    })
    assert.equal((await build.ended).exitCode, undefined)
    storage.fault = 'none'
  })

  test('a URL with a login is refused without repeating it', async (t) => {
    const { exitCode, stderr } = await runner(t, '').hg('node', 'start', '--cache-remote', 's3://me:hunter2@results')
    assert.equal(exitCode, 2)
    assert.match(stderr, /--cache-remote cannot be this URL\n.*s3:\/\/BUCKET\/PREFIX/)
  })
})
