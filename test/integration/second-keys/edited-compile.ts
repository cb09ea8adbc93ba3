import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { FIRST_COMPILES_MAX } from '../../../src/tools/cc/second-keys/attempts.ts'
import { runCommand } from '../../lab/command.ts'
import { nextFileTime } from '../../lab/file-time.ts'
import { jobsOfBuild } from '../../lab/nodes.ts'
import type { LoopbackNode } from '../loopback-node.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'

const BIN = join(import.meta.dirname, '../../../bin')

/** A directory whose files change between compiles. */
export class EditedProject {
  readonly cwd: string
  /** The node that serves the next compile. */
  node: LoopbackNode
  /** The build that the next compile belongs to. By default, each is a build of its own. */
  build: string | undefined
  readonly #bin: string
  #builds = 0

  constructor(folder: string, node: LoopbackNode, bin = BIN) {
    this.#bin = bin
    this.cwd = mkdtempSync(join(folder, 'project-'))
    this.node = node
  }

  /** Texts have one character per byte. All files get one time, which gcc compares for `#pragma once`. */
  write(files: Readonly<Record<string, string>>): void {
    let time: Date | undefined
    for (const [name, text] of Object.entries(files)) {
      const path = join(this.cwd, name)
      mkdirSync(dirname(path), { recursive: true })
      writeFileSync(path, text, 'latin1')
      time ??= new Date(Math.floor(statSync(path).mtimeMs))
      utimesSync(path, time, time)
    }
  }

  async compile(argv: readonly string[], options: readonly string[] = []) {
    const build = this.build ?? `${this.cwd.slice(-6)}-${++this.#builds}`
    await nextFileTime()
    const since = Date.now()
    const env = { ...this.node.env, HG_NODE_STARTED: '1', HG_BUILD: build }
    const ended = await this.#run([join(this.#bin, 'hgbuild'), '--quiet', ...options, ...argv], env)
    const job = (await jobsOfBuild(this.node, build, 50)).find(({ startedAt }) => startedAt >= since)
    assert.ok(job, `the node saw ${argv.join(' ')}`)
    return { ended, job }
  }

  /** Compiles, and asserts that a result from the cache is the plain compiler's. */
  async compare(argv: readonly string[], message = argv.join(' ')): Promise<JobStatus> {
    const { ended, job } = await this.compile(argv)
    if (job.cache !== null) assert.deepEqual(ended, await this.plain(argv), message)
    return job
  }

  plain(argv: readonly string[]) {
    return this.#run(argv, machineEnvironment())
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

/** Begins a build whose further compiles are not preprocessed, as most of a cold build are not. Returns its name. */
export async function coldBuild(folder: string, node: LoopbackNode): Promise<string> {
  const project = new EditedProject(folder, node)
  project.build = `cold-${project.cwd.slice(-6)}`
  for (let at = 0; at < FIRST_COMPILES_MAX; at += 1) {
    project.write({ [`s${at}.c`]: 'int n;\n' })
    await project.compile(['gcc', '-c', `s${at}.c`, '-o', 'a.o', `-Dn=${project.build.replace('-', '_')}`])
  }
  return project.build
}

/** All that the commands of these tests may write. */
const OUTPUTS = ['a.o', 'a.d', 'a.gcno', 'b.o', 'b.d', 'b.gcno']
