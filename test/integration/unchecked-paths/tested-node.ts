import { copyFileSync, existsSync, mkdirSync, rmSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { isJobList, isStats } from '../../../src/status/job-listing.ts'
import { mustRun, type Running, startCommand } from '../../lab/command.ts'
import { askNode, flushNodes, nodeListens } from '../../lab/nodes.ts'
import { lastBuild } from '../../lab/other-commands.ts'
import { ENVIRONMENT, type Outcome, type Project } from './project.ts'

/** `HG_TESTED_BIN` names the `bin` directory of another version. */
export const BIN = resolve(process.env['HG_TESTED_BIN'] ?? join(import.meta.dirname, '../../../bin'))
const COMPILERS = 'toolchains.json'
const PAUSE_MS = 1_500
const RUN_MAX_MS = 4 * 3_600_000

export interface Served {
  readonly outcome: Outcome
  readonly by: 'launcher' | 'node' | 'compiler'
}

/** A node with the default settings. */
export class TestedNode {
  readonly home: string
  readonly #env: Readonly<Record<string, string>>
  #running: Running | undefined

  constructor(home: string, env: Readonly<Record<string, string>>) {
    this.home = home
    const PATH = `${dirname(process.execPath)}:${ENVIRONMENT.PATH}`
    this.#env = { ...env, PATH, HOME: home, HG_HOME: home, HG_PORT: '0', HG_HTTP_PORT: '0', HG_MDNS: 'off' }
  }

  copyKnownCompilers({ home }: TestedNode): void {
    mkdirSync(this.home, { mode: 0o700 })
    if (existsSync(join(home, COMPILERS))) copyFileSync(join(home, COMPILERS), join(this.home, COMPILERS))
  }

  async start(): Promise<void> {
    const options = { env: this.#env, log: `${this.home}.log`, timeoutMs: RUN_MAX_MS }
    this.#running = startCommand([join(BIN, 'hg'), 'node', 'start', '--log-level', 'debug'], options)
    await nodeListens(this.home)
  }

  async stop(): Promise<void> {
    if (this.#running?.alive()) process.kill(this.#running.pid, 'SIGTERM')
    await this.#running?.ended
  }

  /** Starts again without any state, so that one wrong result does not cause others. */
  async reset(): Promise<void> {
    await this.stop()
    rmSync(this.home, { recursive: true })
    await this.start()
  }

  /** Gives it time to store results and write records. Released versions cannot be asked to do so. */
  async flush(): Promise<void> {
    await (process.env['HG_TESTED_BIN'] ? setTimeout(PAUSE_MS) : flushNodes(this.home))
  }

  async serve(project: Project): Promise<Served> {
    const before = await askNode(this.home, 'stats', isStats)
    const { commands } = project.subject
    const hgbuild = [join(BIN, 'hgbuild'), '--quiet', ...(commands ? ['--cache-commands'] : [])]
    const outcome = await project.run(hgbuild, { HG_HOME: this.home, HG_MDNS: 'off' })
    if (commands)
      return { outcome, by: (await lastBuild(this.home))?.commands?.cached === commands ? 'launcher' : 'compiler' }
    const after = await askNode(this.home, 'stats', isStats)
    // A link or a call of nvcc that misses may still have hits among its steps.
    const calls = after.calls - before.calls
    if (calls === 0 || after.cached - before.cached < calls) return { outcome, by: 'compiler' }
    return { outcome, by: after.repeated === before.repeated ? 'node' : 'launcher' }
  }

  /** Its last job, the checks that records have failed, and the end of its log. */
  async explain(): Promise<string> {
    const jobs = await askNode(this.home, 'jobs', isJobList)
    const log = await mustRun([join(BIN, 'hg'), 'node', 'logs'], { env: this.#env })
    const { notRepeated } = await askNode(this.home, 'stats', isStats)
    const commands = (await lastBuild(this.home).catch(() => undefined))?.commands
    return `${JSON.stringify({ job: jobs.at(-1), notRepeated, commands })}\n${log.slice(-1_500)}`
  }
}
