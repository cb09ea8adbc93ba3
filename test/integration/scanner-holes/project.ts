import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { runCommand } from '../../lab/command.ts'
import { nextFileTime } from '../../lab/file-time.ts'
import { flushNodes, jobsOfBuild } from '../../lab/nodes.ts'
import { type LoopbackNode, startLoopbackNode } from '../loopback-node.ts'
import type { Way } from '../oracle/oracle-mesh.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'

const BIN = join(import.meta.dirname, '../../../bin')

/** Starts a client, and a worker unless it is `alone`. The client comes first. */
export async function startNodes(folder: string, way: Way, bin = BIN): Promise<readonly LoopbackNode[]> {
  const home = mkdtempSync(join(folder, 'nodes-'))
  const client = await startLoopbackNode(home, 'client', { bin, flags: ['--slots', way === 'alone' ? '4' : '0'] })
  if (way === 'alone') return [client]
  const flags = ['--slots', '8', ...(way === 'text' ? ['--no-trees'] : [])]
  return [client, await startLoopbackNode(home, 'worker', { bin, flags, others: [client] })]
}

/** A directory in which a command makes `a.o`, with and without the nodes. */
export class Project {
  readonly cwd: string
  readonly #nodes: readonly LoopbackNode[]
  readonly #bin: string
  #builds = 0

  constructor(folder: string, nodes: readonly LoopbackNode[], bin = BIN) {
    this.cwd = mkdtempSync(join(folder, 'project-'))
    this.#nodes = nodes
    this.#bin = bin
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.cwd, name)), { recursive: true })
      writeFileSync(join(this.cwd, name), text)
    }
  }

  plain(command: string) {
    return this.#run(command, machineEnvironment())
  }

  /** Resolves once its result is stored, if it ever will be. */
  async onMesh(command: string) {
    const [client] = this.#nodes
    assert.ok(client)
    const build = `${this.cwd.slice(-6)}-${++this.#builds}`
    await nextFileTime()
    const env = { ...client.env, HG_NODE_STARTED: '1', HG_BUILD: build }
    const ended = await this.#run(`${this.#bin}/hgbuild --quiet ${command}`, env)
    await flushNodes(...this.#nodes)
    const [job] = await jobsOfBuild(client, build)
    return { ended, job }
  }

  /** Asserts that the command ends as it does plainly. */
  async compare(command: string, message?: string): Promise<JobStatus> {
    const { ended, job } = await this.onMesh(command)
    assert.deepEqual(ended, await this.plain(command), message)
    assert.ok(job, 'the node saw the call')
    return job
  }

  async #run(script: string, env: Readonly<Record<string, string>>) {
    const { cwd } = this
    const { exitCode, stdout, stderr } = await runCommand(['sh', '-c', script], { cwd, env })
    const names = readdirSync(cwd)
    const written = ['a.o', 'a.d'].map((name) => join(cwd, name)).filter(existsSync)
    const outputs = written.map((path) => readFileSync(path, 'latin1'))
    for (const path of written) rmSync(path)
    return { exitCode, stdout, stderr, names, outputs }
  }
}
