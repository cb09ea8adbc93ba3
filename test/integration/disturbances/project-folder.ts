import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { sha256 } from '../../../src/base/data/digest.ts'
import { ifThere } from '../../../src/base/files/if-there.ts'
import { linesOf } from '../../builds/unlike-lines.ts'
import { startCommand } from '../../lab/command.ts'
import type { Project } from './projects.ts'

/** These builds take less than a second, so one that takes this long hangs. */
const BUILD_MAX_MS = 60_000
const OUTPUTS = ['out/*.{o,d,so,txt}', 'out/release/deps/{*.rlib,*.rmeta,*.d}', 'out/release/top']

/** A project on the disk. */
export class ProjectFolder {
  readonly project: Project
  readonly #cwd: string
  readonly #env: Record<string, string>

  constructor(root: string, project: Project, env: Record<string, string>) {
    this.project = project
    this.#cwd = join(root, 'projects', project.name)
    this.#env = { ...env, INPUT: project.input }
    mkdirSync(this.#cwd, { recursive: true })
  }

  shell(script: string): void {
    execFileSync('sh', ['-ec', script], { cwd: this.#cwd, env: this.#env })
  }

  /** Empty if the file is missing. */
  lines(name: string): readonly string[] {
    return linesOf(ifThere(() => readFileSync(join(this.#cwd, name), 'utf8')) ?? '')
  }

  write(version: number): void {
    this.shell(
      `rm -rf one two first board saved; mkdir one two first; ln -s one board; N=${version}; ${this.project.setup}`,
    )
  }

  /** Starts a build from scratch, with `prefix` before its command. */
  build(prefix: readonly string[] = []) {
    const cwd = this.#cwd
    rmSync(join(cwd, 'out'), { recursive: true, force: true, maxRetries: 5 })
    mkdirSync(join(cwd, 'out'))
    const argv = [...prefix, ...this.project.command.split(' ')]
    const running = startCommand(argv, { cwd, env: this.#env, timeoutMs: BUILD_MAX_MS })
    const ended = running.ended.then((result) => {
      running.kill('SIGKILL') // A killed launcher leaves its compiler behind, as a killed driver does.
      assert.ok(result.ms < BUILD_MAX_MS, 'the build hangs')
      return result
    })
    const outcome = async () => {
      const { exitCode, stdout, stderr } = await ended
      const outputs = globSync(OUTPUTS, { cwd }).map((name) => [name, sha256(readFileSync(join(cwd, name)))])
      return { exitCode, stdout, stderr, outputs: Object.fromEntries(outputs) }
    }
    return { pid: running.pid, ended, outcome }
  }
}
