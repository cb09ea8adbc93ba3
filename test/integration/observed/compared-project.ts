import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { sha256 } from '../../../src/base/data/digest.ts'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { type CommandOptions, mustRun, runCommand } from '../../lab/command.ts'
import { jobsOfBuild } from '../../lab/nodes.ts'
import { folderSnapshot } from '../oracle/folder-snapshot.ts'
import { machineEnvironment } from '../oracle/oracle-mesh.ts'

export const HGBUILD = join(import.meta.dirname, '../../../bin/hgbuild')

type Variables = Readonly<Record<string, string>>
type Settings = Pick<CommandOptions, 'env' | 'stderr'> & { readonly prefix?: readonly string[] }

let builds = 0

/** A directory in which compiles run both plainly and through a node. What they create is removed after each run. */
export class ComparedProject {
  readonly cwd: string
  readonly #node: { readonly env: Variables }

  constructor(root: string, node: { readonly env: Variables }, files: Variables) {
    this.cwd = mkdtempSync(join(root, 'project-'))
    this.#node = node
    for (const [name, text] of Object.entries(files)) this.write(name, text)
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(join(this.cwd, name)), { recursive: true })
    writeFileSync(join(this.cwd, name), text)
  }

  async shell(script: string): Promise<void> {
    await mustRun(['sh', '-ec', script], { cwd: this.cwd, env: machineEnvironment() })
  }

  /** The exit code, the messages, and each file that the command has created or changed. */
  async plain(argv: readonly string[], { env, stderr: where = 'pipe', prefix = [] }: Settings = {}) {
    const before = folderSnapshot(this.cwd)
    const options = { cwd: this.cwd, stderr: where, env: { ...machineEnvironment(), ...this.#node.env, ...env } }
    const { exitCode, stdout, stderr } = await runCommand([...prefix, ...argv], options)
    const outcome: Record<string, unknown> = { exitCode, stdout, stderr }
    const after = folderSnapshot(this.cwd)
    for (const [path, { kind, bytes }] of after) {
      const old = before.get(path)?.bytes
      if (!old?.equals(bytes)) outcome[`./${path}`] = `${kind} ${sha256(bytes)}`
      if (old === undefined) rmSync(join(this.cwd, path), { recursive: true, force: true })
    }
    for (const [path, { bytes }] of before) {
      if (!after.has(path)) outcome[`./${path}`] = 'removed'
      if (`./${path}` in outcome) writeFileSync(join(this.cwd, path), bytes)
    }
    return outcome
  }

  async ours(argv: readonly string[], settings: Settings = {}) {
    const build = `compared-${process.pid}-${++builds}`
    const env = { ...settings.env, HG_BUILD: build, HG_QUIET: '1' }
    const outcome = await this.plain([HGBUILD, ...argv], { ...settings, env })
    const [job] = await jobsOfBuild({ env: { ...this.#node.env, ...env } }, build, 50)
    return { outcome, place: placeOf(job), job }
  }

  /** Requires a command to end as it does plainly, and to run in these places in turn. */
  async expect(command: string, places: string, settings?: Settings): Promise<void> {
    const plain = await this.plain(command.split(' '), settings)
    for (const expected of places.split(' ')) {
      const { outcome, place, job } = await this.ours(command.split(' '), settings)
      assert.deepEqual(outcome, plain, command)
      assert.equal(place, expected, `${command}: ${JSON.stringify(job)} ${outcome['stderr']}`)
    }
  }
}

/** `cache`, `peer`, `local`, `failed`, or the reason why a local result was not stored. */
export function placeOf(job: JobStatus | undefined): string {
  if (job === undefined) return 'unseen'
  if (job.cache !== null) return 'cache'
  if (job.peer !== null) return 'peer'
  return job.exitCode ? 'failed' : (job.uncached?.reason ?? 'local')
}
