import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { machineEnvironment, type OracleMesh } from './oracle/oracle-mesh.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')

/** What a compile gave: its words, and its files by name. */
export interface Given {
  readonly status: number | null
  readonly stdout: string
  readonly stderr: string
  readonly files: ReadonlyMap<string, Buffer | undefined>
}

/** One project in two folders whose names differ in length, as two people have it. */
export class TwoWorktrees {
  readonly #root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-worktrees-')))
  readonly first = join(this.#root, 'home/ada/project')
  readonly second = join(this.#root, 'home/grace-with-a-long-name/work/trees/of-the-project')
  readonly #mesh: OracleMesh
  #builds = 0

  constructor(mesh: OracleMesh, files: Readonly<Record<string, string>>) {
    this.#mesh = mesh
    for (const tree of [this.first, this.second]) {
      mkdirSync(join(tree, 'build'), { recursive: true })
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(join(tree, name, '..'), { recursive: true })
        writeFileSync(join(tree, name), text)
      }
    }
  }

  /** Compiles in the `build` folder of a worktree; `@` stands for that. What is written is called `out.o` and `out.d`. */
  plainly(tree: string, words: readonly string[]): Given {
    return this.#call(tree, words, {})
  }

  /** The same through the node, and where its result came from. */
  async throughNode(tree: string, words: readonly string[]): Promise<{ given: Given; where: string }> {
    this.#builds += 1
    const build = `worktrees-${process.pid}-${this.#builds}`
    const given = this.#call(tree, [HGBUILD, '--quiet', ...words], { ...this.#mesh.env, HG_BUILD: build })
    const [job] = await this.#mesh.jobsOf(build)
    return { given, where: job?.cache ? 'cache' : (job?.peer ?? job?.reason ?? 'nowhere') }
  }

  /** Compiles twice in a worktree. The second result must come from the cache, and equal the first. */
  async keep(tree: string, words: readonly string[]): Promise<Given> {
    const { given } = await this.throughNode(tree, words)
    assert.deepEqual(await this.throughNode(tree, words), { given, where: 'cache' })
    return given
  }

  remove(): void {
    rmSync(this.#root, { recursive: true, force: true })
  }

  #call(tree: string, words: readonly string[], env: Readonly<Record<string, string>>): Given {
    const cwd = join(tree, 'build')
    for (const name of OUTPUTS) rmSync(join(cwd, name), { force: true })
    const [program = '', ...args] = words.map((word) => word.replaceAll('@', tree))
    const called = spawnSync(program, args, { cwd, env: { ...machineEnvironment(), ...env } })
    const { status } = called
    const files = new Map(OUTPUTS.map((name) => [name, bytesOf(join(cwd, name))]))
    return { status, stdout: called.stdout.toString('latin1'), stderr: called.stderr.toString('latin1'), files }
  }
}

const OUTPUTS = ['out.o', 'out.d']

function bytesOf(path: string): Buffer | undefined {
  try {
    return readFileSync(path)
  } catch {
    return undefined
  }
}
