import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { sha256 } from '../../src/base/data/digest.ts'
import { isExplainedBuild } from '../../src/status/explanation/explanation.ts'
import type { JobStatus } from '../../src/status/job-listing.ts'
import { type LoopbackNode, startLoopbackNode } from '../integration/loopback-node.ts'
import { mustRun } from '../lab/command.ts'
import { flushNodes, jobsOfBuild } from '../lab/nodes.ts'
import type { FrontEnd } from './front-end.ts'

const PATH = `${join(import.meta.dirname, '../../bin')}:${dirname(process.execPath)}:/usr/bin:/bin`
const NVCC_SUFFIX = ' (nvcc)'
/** It only ends a build that hangs. */
const BUILD_MAX_MS = 1_200_000

/** Digests by path. An ELF file has a second one, without its debug information and build ID. */
type InstalledFiles = ReadonlyMap<string, string>

/** A client that has no idle core, and its worker, in a mesh with a key. */
export async function startClientAndWorker(
  directory: string,
  prefix: readonly string[] = [],
): Promise<readonly [LoopbackNode, LoopbackNode]> {
  const meshKey = sha256(directory)
  const worker = await startLoopbackNode(directory, 'worker', {
    meshKey,
    prefix,
    flags: ['--slots', '4', '--fixed-load', '0'],
  })
  const flags = ['--slots', '0', '--fixed-load', '64', '--overdue-margin-ms', '60000']
  return [await startLoopbackNode(directory, 'client', { meshKey, prefix, flags, others: [worker] }), worker]
}

export interface WorkspaceInit {
  readonly parent: string
  readonly client: LoopbackNode
  /** A command that starts each build, such as `unshare`. */
  readonly prefix?: readonly string[]
}

/** Builds one front end's project again and again at the same path, each time with new files and an empty home. */
export class Workspace {
  readonly #frontEnd: FrontEnd
  readonly #init: WorkspaceInit
  readonly #root: string
  readonly #plainBuilds: InstalledFiles[] = []

  constructor(frontEnd: FrontEnd, init: WorkspaceInit) {
    this.#frontEnd = frontEnd
    this.#init = init
    this.#root = mkdtempSync(join(init.parent, 'build-'))
  }

  /** Returns the compiles of the project's sources. Fails unless all have arrived, and the files are those of a plain build. */
  async hgbuild(...options: readonly string[]): Promise<readonly JobStatus[]> {
    const { client } = this.#init
    if (this.#plainBuilds.length === 0) this.#plainBuilds.push(await this.#build([]))
    const files = await this.#build(['hgbuild', ...options])
    await flushNodes(client)
    const why: unknown = JSON.parse(await this.why('--json'))
    assert.ok(isExplainedBuild(why))
    const jobs = await jobsOfBuild(client, why.build.id)
    const own = jobs.filter(({ compile, subject }) => compile && this.#frontEnd.sources.test(subject))
    assert.equal(own.length, this.#frontEnd.compiles, `the compiles that arrived: ${jobs.map((job) => job.subject)}`)
    assert.deepEqual(await this.#differencesFromPlain(files), [])
    // nvcc runs locally, and sends its steps.
    const peerOfStep = ({ subject }: JobStatus) =>
      jobs.find((step) => step.peer && step.subject.startsWith(subject.replace(NVCC_SUFFIX, ':')))?.peer
    return own.map((job) => (job.subject.endsWith(NVCC_SUFFIX) ? { ...job, peer: peerOfStep(job) ?? null } : job))
  }

  why(...args: readonly string[]): Promise<string> {
    const { client, prefix = [] } = this.#init
    return mustRun([...prefix, 'hg', 'why', ...args], { env: { ...client.env, PATH } })
  }

  /** The hits of a second build with ccache, which is set up to ignore directories. */
  async ccacheHits(): Promise<number> {
    const log = join(this.#root, 'ccache.log')
    const env = {
      PATH: `/usr/lib/ccache:${PATH}`,
      CCACHE_DIR: `${this.#root}-ccache`,
      CCACHE_BASEDIR: this.#root,
      CCACHE_NOHASHDIR: '1',
      CCACHE_STATSLOG: log,
    }
    for (const _ of ['first', 'second']) await this.#build([], env)
    const calls = readFileSync(log, 'utf8').split(/^# /m)
    const own = calls.filter((call) => this.#frontEnd.sources.test(call.split('\n', 1)[0] ?? ''))
    assert.equal(own.length, this.#frontEnd.compiles, 'all compiles reach ccache')
    return own.filter((call) => call.includes('_cache_hit')).length
  }

  /** Leaves out what also differs between two plain builds. */
  async #differencesFromPlain(files: InstalledFiles): Promise<readonly string[]> {
    const plain = this.#plainBuilds[0] ?? assert.fail()
    const differing = differences(plain, files)
    if (differing.length === 0) return []
    this.#plainBuilds[1] ??= await this.#build([])
    const unstable = differences(plain, this.#plainBuilds[1])
    return differing.filter((path) => !unstable.includes(path) || !files.has(path))
  }

  async #build(launcher: readonly string[], variables: Readonly<Record<string, string>> = {}): Promise<InstalledFiles> {
    const { client, prefix = [] } = this.#init
    const { write, before = '', build, after = '' } = this.#frontEnd
    rmSync(this.#root, { recursive: true })
    const made = (name: string) => {
      mkdirSync(join(this.#root, name), { recursive: true })
      return join(this.#root, name)
    }
    const cwd = made('project')
    const env = { ...client.env, PATH, HOME: made('home'), TMPDIR: made('tmp'), OUT: made('out'), ...variables }
    await write(cwd)
    const script = `${before}\n${launcher.join(' ')} ${build}\n${after}`
    await mustRun([...prefix, 'sh', '-ec', script], { cwd, env, timeoutMs: BUILD_MAX_MS })
    return installedFiles(env.OUT, client.status.home)
  }
}

async function installedFiles(directory: string, stateDirectory: string): Promise<InstalledFiles> {
  const files = new Map<string, string>()
  const stripped = `${directory}.stripped`
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue
    const path = join(entry.parentPath, entry.name)
    const bytes = readFileSync(path)
    assert.ok(!bytes.includes(stateDirectory), `${path} names the state directory or a compiler wrapper`)
    files.set(relative(directory, path), sha256(bytes))
    if (bytes.toString('latin1', 0, 4) !== '\x7fELF') continue
    await mustRun(['objcopy', '--strip-debug', '--remove-section=.note.*', path, stripped])
    files.set(`${relative(directory, path)} (stripped)`, sha256(readFileSync(stripped)))
  }
  assert.match([...files.keys()].join(), /\(stripped\)/, 'a program or library is installed')
  return files
}

function differences(one: InstalledFiles, other: InstalledFiles): readonly string[] {
  return [...new Set([...one.keys(), ...other.keys()])].filter((path) => one.get(path) !== other.get(path))
}
