import assert from 'node:assert/strict'
import { existsSync, globSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { RECORDS_FOLDER } from '../../../src/base/launcher/record-constants.ts'
import { isStats, type Stats } from '../../../src/status/job-listing.ts'
import { isNodeStatus } from '../../../src/status/snapshot.ts'
import { type CommandResult, runCommand } from '../../lab/command.ts'
import { nextFileTime } from '../../lab/file-time.ts'
import { askNode, flushNodes, nodeListens } from '../../lab/nodes.ts'
import { BuildFolder } from '../build-folder.ts'

const BIN = join(import.meta.dirname, '../../../bin')
export const HGBUILD = join(BIN, 'hgbuild')

/** A project with a node of its own, for tests of the hits that launchers serve by themselves. */
export class RepeatFolder extends BuildFolder {
  get home(): string {
    return this.env['HG_HOME'] ?? ''
  }

  hg(...words: readonly string[]): Promise<string> {
    return this.run(join(BIN, 'hg'), ...words)
  }

  async stats(): Promise<Stats & { readonly repeated: number }> {
    const stats = await askNode(this, 'stats', isStats)
    return { ...stats, repeated: stats.repeated ?? 0 }
  }

  async pid(): Promise<number> {
    return (await askNode(this, 'status', isNodeStatus)).pid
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

  /** Runs a shell command twice. Launchers must serve this many calls of the second run. */
  async assertRepeated(command: string, calls: number): Promise<void> {
    // A call that starts the node has another environment than later ones, so its record would not serve them.
    if (!existsSync(join(this.home, 'agent.sock'))) await this.startNode()
    await nodeListens(this)
    const { exitCode, stderr } = await this.shell(command)
    assert.equal(exitCode, 0, stderr)
    await flushNodes(this)
    assert.equal(await this.repeatedBy(command), calls, `the repeated calls of ${command}`)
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
