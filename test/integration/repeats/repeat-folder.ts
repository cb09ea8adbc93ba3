import assert from 'node:assert/strict'
import { globSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { systemClock } from '../../../src/base/clock.ts'
import { RECORDS_FOLDER } from '../../../src/base/record-constants.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { isStats, type Stats } from '../../../src/status/job-listing.ts'
import { isNodeStatus } from '../../../src/status/snapshot.ts'
import { type CommandResult, runCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { nextFileTime } from '../../lab/file-time.ts'
import { BuildFolder } from '../build-folder.ts'

const BIN = join(import.meta.dirname, '../../../bin')
export const HGBUILD = join(BIN, 'hgbuild')
const RECORDED_MAX_MS = 8_000

/** A project with a node of its own, for tests of the hits that launchers serve by themselves. */
export class RepeatFolder extends BuildFolder {
  get home(): string {
    return this.env['HG_HOME'] ?? ''
  }

  hg(...words: readonly string[]): Promise<string> {
    return this.run(join(BIN, 'hg'), ...words)
  }

  async stats(): Promise<Stats & { readonly repeated: number }> {
    const stats = await agentOf(this.home, systemClock)('stats', isStats)
    assert(stats, 'a node runs')
    return { ...stats, repeated: stats.repeated ?? 0 }
  }

  async pid(): Promise<number> {
    const status = await agentOf(this.home, systemClock)('status', isNodeStatus)
    assert(status, 'a node runs')
    return status.pid
  }

  records(): readonly string[] {
    return globSync(join(this.home, RECORDS_FOLDER, '*/*'))
  }

  /** Runs a shell command, which may fail. */
  async shell(command: string, env: Readonly<Record<string, string>> = {}): Promise<CommandResult> {
    const PATH = `${BIN}:${this.env['PATH']}`
    const result = await runCommand(['sh', '-c', command], { cwd: this.path, env: { ...this.env, PATH, ...env } })
    await nextFileTime()
    return result
  }

  /** The number of calls that launchers serve by themselves during a shell command, which must succeed. */
  async repeatedBy(command: string, env?: Readonly<Record<string, string>>): Promise<number> {
    const before = (await this.stats()).repeated
    const { exitCode, stderr } = await this.shell(command, env)
    assert.equal(exitCode, 0, stderr)
    return (await this.stats()).repeated - before
  }

  /** Repeats a shell command until launchers serve this many of its calls. */
  async untilRepeated(command: string, calls: number): Promise<void> {
    await this.shell(command)
    // The node writes some records only when it has had no call for half a second.
    const isRepeated = async () => (await this.repeatedBy(command)) === calls
    await eventually(`${calls} calls of ${command} are repeated`, RECORDED_MAX_MS, isRepeated, 700)
  }

  /** Runs `work` while the node is stopped. A launcher that asked it would give up and compile. */
  async whileStopped<T>(work: () => Promise<T>): Promise<T> {
    const pid = await this.pid()
    process.kill(pid, 'SIGSTOP')
    try {
      return await work()
    } finally {
      process.kill(pid, 'SIGCONT')
    }
  }

  /** Reads files, and removes them. */
  take(...names: readonly string[]): readonly Buffer[] {
    const paths = names.map((name) => join(this.path, name))
    const contents = paths.map((path) => readFileSync(path))
    for (const path of paths) rmSync(path)
    return contents
  }
}

/** For the tests that stop the node. Under the test runner, it would confirm each record first. */
export const UNCHECKED = { HG_LAUNCHER_HITS: 'on' } as const
