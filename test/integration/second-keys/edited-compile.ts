import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { runCommand } from '../../lab/command.ts'
import { nextFileTime } from '../../lab/file-time.ts'
import { jobsOfBuild } from '../../lab/nodes.ts'
import type { LoopbackNode } from '../loopback-node.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'

const HGBUILD = join(import.meta.dirname, '../../../bin/hgbuild')

/** A directory whose files change between compiles. Each compile is a build of its own. */
export class EditedProject {
  readonly cwd: string
  /** The node that serves the next compile. */
  node: LoopbackNode
  #builds = 0

  constructor(folder: string, node: LoopbackNode) {
    this.cwd = mkdtempSync(join(folder, 'project-'))
    this.node = node
  }

  /** Texts have one character per byte. */
  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.cwd, name)), { recursive: true })
      writeFileSync(join(this.cwd, name), text, 'latin1')
    }
  }

  async compile(argv: readonly string[], options: readonly string[] = []) {
    const build = `${this.cwd.slice(-6)}-${++this.#builds}`
    await nextFileTime()
    const env = { ...this.node.env, HG_NODE_STARTED: '1', HG_BUILD: build }
    const ended = await this.#run([HGBUILD, '--quiet', ...options, ...argv], env)
    const [job] = await jobsOfBuild(this.node, build, 50)
    assert.ok(job, `the node saw ${argv.join(' ')}`)
    return { ended, job }
  }

  /** Compiles, and asserts that a result from the cache is the plain compiler's. */
  async compare(argv: readonly string[], message?: string): Promise<JobStatus> {
    const { ended, job } = await this.compile(argv)
    if (job.cache !== null) assert.deepEqual(ended, await this.#run(argv, machineEnvironment()), message)
    return job
  }

  async #run(argv: readonly string[], env: Readonly<Record<string, string>>) {
    const { exitCode, stdout, stderr } = await runCommand(argv, { cwd: this.cwd, env })
    const written = OUTPUTS.filter((name) => existsSync(join(this.cwd, name)))
    const outputs = written.map((name) => [name, readFileSync(join(this.cwd, name))] as const)
    for (const name of written) rmSync(join(this.cwd, name))
    const shown = outputs.map(([name, bytes]) => [name, name.endsWith('.d') ? `${bytes}` : hash('sha256', bytes)])
    return { exitCode, stdout, stderr, outputs: Object.fromEntries(shown) }
  }
}

/** All that the commands of these tests may write. */
const OUTPUTS = ['a.o', 'a.d', 'a.gcno', 'b.o', 'b.d', 'b.gcno']
