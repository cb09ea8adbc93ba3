import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { globSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { isJobList, isStats, type JobStatus } from '../../../src/status/job-listing.ts'
import { mustRun } from '../../lab/command.ts'
import { askNode, flushNodes } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { copyTree, debianSource, debianSourceMissing } from '../../lan/builds/debian-source.ts'
import { lua, yamlCpp } from '../../lan/builds/projects.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { HGBUILD, placeOf } from './compared-project.ts'

const skip = debianSourceMissing() || programsMissing('clang', 'g++', 'cmake', 'ninja')
const JOBS = 4

/** One line for each job, so that the end of a log still shows why. */
const explained = (jobs: readonly JobStatus[]) =>
  jobs.map(({ subject, reason, cause, uncached, miss }) => JSON.stringify({ subject, reason, cause, uncached, miss }))

suite('without any -O or -W in the allowlist', { skip }, () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-unlisted-')))
  const init = { meshKey: randomBytes(32).toString('hex'), prefix: ['env', 'HG_UNLISTED_OPTIONS=-O -W'] }
  let worker: LoopbackNode
  let client: LoopbackNode
  before(async () => {
    worker = await startLoopbackNode(root, 'worker', { ...init, flags: ['--slots', '16'] })
    client = await startLoopbackNode(root, 'client', { ...init, flags: ['--slots', '0'], others: [worker] })
  })
  after(async () => {
    await stopLoopbackNodes([client, worker])
    rmSync(root, { recursive: true, force: true })
  })

  for (const { name, version, command } of [lua('clang'), yamlCpp]) {
    test(`${name} is equal, distributed and cached`, async (t) => {
      const cwd = join(root, name)
      const build = async (...prefix: readonly string[]) => {
        await copyTree(await debianSource(name, version), cwd)
        const began = Date.now()
        await mustRun([...prefix, ...command], { cwd, env: { ...client.env, CXXFLAGS: '-O0' } })
        await flushNodes(client)
        const jobs = (await askNode(client, 'jobs', isJobList, { last: 500 })).filter(
          (job) => job.compile && job.startedAt >= began,
        )
        const objects = globSync('**/*.o', { cwd })
          .sort()
          .map((path) => [path, sha256(readFileSync(join(cwd, path)))])
        const { repeated = 0, linksCached = 0 } = await askNode(client, 'stats', isStats)
        return { objects, jobs, repeated: repeated - linksCached }
      }
      const [plain, first, second] = [await build(), await build(HGBUILD), await build(HGBUILD)]
      assert.deepEqual([first.objects, second.objects], [plain.objects, plain.objects])
      assert.deepEqual(explained(first.jobs.filter((job) => job.uncached)), [])
      assert.deepEqual(explained(second.jobs.filter((job) => placeOf(job) !== 'cache')), [])
      assert.equal(second.jobs.length, plain.objects.length)
      const repeated = second.repeated - first.repeated
      t.diagnostic(`launchers served ${repeated} of ${plain.objects.length}`)
      assert.ok(repeated >= 0.9 * plain.objects.length, `launchers served only ${repeated}`)
      // The first compiles with each of at most three sets of options run locally.
      const local = first.jobs.filter((job) => placeOf(job) !== 'peer')
      t.diagnostic(`${first.jobs.length - local.length} of ${first.jobs.length} ran on the worker`)
      assert.deepEqual(new Set(local.map(({ reason }) => reason)), new Set(['unknown-option']))
      assert.ok(local.length <= 3 * JOBS, JSON.stringify(local))
    })
  }
})
