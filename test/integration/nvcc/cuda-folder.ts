import assert from 'node:assert/strict'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { TestContext } from 'node:test'
import { parseSubject } from '../../../src/base/programs/tool-names.ts'
import { isJobList, type JobStatus } from '../../../src/status/job-listing.ts'
import { askNode, flushCalls } from '../../lab/nodes.ts'
import { NVCC } from '../../setup/cuda-toolkit.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'
import { RepeatFolder } from '../repeats/repeat-folder.ts'

const PLACE = /^\[(local|cache) (\S+)\].*\n/m
/** What `hgbuild` says when it starts a node. */
const NOTICES = /^hybridgrid: .*\n/gm

type Variables = Readonly<Record<string, string>>

/** A project in `p` that compiles to `a.o`, with nvcc in its PATH. */
export class CudaFolder extends RepeatFolder {
  constructor(t: TestContext, files: Variables, env: Variables = {}) {
    const inProject = Object.entries(files).map(([name, text]) => [`p/${name}`, text])
    super(t, Object.fromEntries(inProject), { PATH: `${dirname(NVCC)}:${machineEnvironment()['PATH']}`, ...env })
  }

  /** How a command ends. The stripped object lacks nvcc's process ID, unless it has debug information for the device. */
  async plain(command: string, env?: Variables) {
    const { exitCode, stdout, stderr } = await this.shell(`cd p && rm -f a.o a.d && ${command}`, env)
    if (existsSync(join(this.path, 'p/a.o'))) await this.run('strip', '--strip-unneeded', '-o', 'p/stripped', 'p/a.o')
    const files = ['p/stripped', 'p/a.d'].map((name) => join(this.path, name))
    const [object, dependencies] = files.map((path) => existsSync(path) && readFileSync(path, 'latin1'))
    for (const path of files) rmSync(path, { force: true })
    return { exitCode, stdout, stderr, object, dependencies }
  }

  /** Runs one call under hgbuild. Its place is `cache`, or the reason for a local run. */
  async served(command: string, env?: Variables) {
    const { stderr, ...rest } = await this.plain(`hgbuild -v ${command}`, env)
    const [, at, detail] = PLACE.exec(stderr) ?? assert.fail(stderr)
    return {
      place: at === 'cache' ? at : detail,
      outcome: { ...rest, stderr: stderr.replace(PLACE, '').replace(NOTICES, '') },
    }
  }

  async jobs(): Promise<readonly JobStatus[]> {
    await flushCalls(this)
    return askNode(this, 'jobs', isJobList)
  }

  /** The job of a source, or of one of its steps, that started last. */
  async latest(source: string): Promise<JobStatus> {
    const jobs = (await this.jobs()).filter(({ subject }) => parseSubject(subject).source === source)
    return jobs.toSorted((a, b) => +new Date(a.startedAt) - +new Date(b.startedAt)).at(-1) ?? assert.fail(source)
  }

  /** The names of a source's steps that have had such a job. */
  async steps(source: string, counts: (job: JobStatus) => boolean): Promise<readonly string[]> {
    const steps = (await this.jobs()).filter((job) => job.subject.startsWith(`${source}: `) && counts(job))
    return [...new Set(steps.map(({ subject }) => parseSubject(subject).source.slice(source.length + 2)))].sort()
  }

  /** Checks that a call is compiled, and then comes from the cache with the same outcome, which it returns. */
  async missThenHit(command: string, env?: Variables) {
    const miss = await this.served(command, env)
    assert.deepEqual([miss.place, miss.outcome.exitCode], ['cuda', 0], miss.outcome.stderr)
    await flushCalls(this)
    const hit = await this.served(command, env)
    assert.equal(hit.place, 'cache')
    return hit.outcome
  }
}
