import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { namesIn } from '../../../src/base/files/if-there.ts'
import { agentAddress } from '../../../src/base/launcher/agent-address.ts'
import { describeResult, mustRun, runCommand } from '../../lab/command.ts'
import { refusing, withoutConfinement } from '../../lab/container.ts'
import { eventually, NotYet } from '../../lab/eventually.ts'
import { nextFileTime } from '../../lab/file-time.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { RUST_PATH } from '../rust/workspace.ts'
import { ADVICE, patternOf } from './catalogue.ts'
import { type PickyStorage, startPickyStorage } from './picky-storage.ts'
import { FUNCTIONS, type Row } from './row.ts'

const SETTLES_MS = 12_000

/** Two nodes. `desk` has no slots, so it sends whatever can be sent to `pc`. */
export class AdviceRig {
  readonly #folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-advice-')))
  readonly #nodes: LoopbackNode[] = []
  #storage: PickyStorage | undefined
  #rows = 0
  /** Commands that run another one with fewer rights. */
  readonly #prefixes = {
    NO_NAMESPACES: refusing(this.#folder, ['unshare', 'setns', 'mount']).join(' '),
    // Other tests would starve a worker of low priority, and its compiles would then distort the times of a build.
    FULL_PRIORITY: refusing(this.#folder, ['setpriority']).join(' '),
    UNCONFINED: withoutConfinement(this.#folder).join(' '),
  }

  async start(): Promise<void> {
    this.#storage = await startPickyStorage(this.#folder)
    for (const [name, slots] of Object.entries({ pc: '4', desk: '0' })) {
      const flags = ['--slots', slots, '--ahead', 'off', '--no-sampling']
      const prefix = [...this.#prefixes.FULL_PRIORITY.split(' '), 'env', `PATH=${RUST_PATH}`]
      const init = { flags, others: [...this.#nodes], prefix }
      this.#nodes.push(await startLoopbackNode(this.#folder, name, init))
    }
    writeFileSync(join(this.#folder, 'first.c'), '')
    for (const compiler of ['gcc', 'g++', 'clang']) {
      await eventually(`the worker takes compiles of ${compiler}`, SETTLES_MS, async () => {
        const command = ['hgbuild', '-v', '--no-cache', compiler, '-c', 'first.c']
        const { stderr } = await runCommand(command, { cwd: this.#folder, env: this.#environment() })
        return stderr.includes('[remote pc]') || new NotYet(stderr)
      })
    }
  }

  async stop(): Promise<void> {
    await stopLoopbackNodes(this.#nodes)
    await this.#storage?.stop()
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 })
  }

  /** Produces a row's situation, sees its advice, follows it, and sees the gain. */
  async follow({ advice, hasOwnNodes, setUp, before, follow, after = before, gain, settles }: Row): Promise<void> {
    const number = ++this.#rows
    const [cwd, nodes] = [join(this.#folder, `row${number}`), join(this.#folder, `nodes${number}`)]
    mkdirSync(cwd)
    for (const name of ['a.c', 'a.cc']) writeFileSync(join(cwd, name), `int row${number};\n`)
    const own = hasOwnNodes && { NODES: nodes, HG_HOME: join(nodes, 'desk'), HG_AHEAD: 'off' }
    const env = { ...this.#environment(), ...own }
    const run = async (options: string, script: string) => {
      await nextFileTime()
      return runCommand(['bash', options, `${FUNCTIONS}exec 2>&1\n${script}`], { cwd, env })
    }
    const act = async (script: string | undefined) => {
      if (script === undefined) return
      const result = await run('-ec', script)
      assert.equal(result.exitCode, 0, describeResult(result))
    }
    const expect = async (script: string, wanted: readonly RegExp[], unwanted: readonly RegExp[]) => {
      const look = async () => {
        const { stdout } = await run('-c', script)
        const wrong = wanted.find((each) => !each.test(stdout)) ?? unwanted.find((each) => each.test(stdout))
        if (wrong === undefined) return true
        const complaint = `${wanted.includes(wrong) ? 'missing' : 'still there'}: ${wrong}\n$ ${script}\n${stdout}`
        return settles ? new NotYet(complaint) : assert.fail(complaint)
      }
      await eventually(script, SETTLES_MS, look)
    }
    const patterns = advice.map((name) => patternOf(ADVICE.get(name) ?? assert.fail(`no such advice: ${name}`)))
    try {
      await act(hasOwnNodes ? `home desk\n${setUp ?? ''}` : setUp)
      await expect(before, patterns, [])
      await act(follow)
      await expect(after, [gain], patterns)
    } finally {
      for (const home of namesIn(nodes).map((name) => join(nodes, name)))
        if (existsSync(agentAddress(home))) await mustRun(['hg', 'node', 'stop'], { env: { ...env, HG_HOME: home } })
    }
  }

  #environment(): Readonly<Record<string, string>> {
    return {
      ...this.#nodes.at(-1)?.env,
      ...this.#storage?.env,
      PATH: RUST_PATH,
      NODES: this.#folder,
      ...this.#prefixes,
      COMPILERS: join(this.#folder, 'desk/toolchains.json'),
    }
  }
}
