import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describeResult, runCommand } from '../../lab/command.ts'
import { nextFileTime } from '../../lab/file-time.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'

const BIN = join(import.meta.dirname, '../../../bin')

export interface Checkout {
  readonly root: string
  readonly home: string
  write(files: Readonly<Record<string, string>>): void
  /** Runs a shell command, which must succeed, and returns what it printed. `$B` names this user's build directory. */
  run(script: string): Promise<string>
}

/** Two users with a node each, whose homes, checkouts and build directories have different names. */
export async function startColleagues() {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-team-')))
  const flags = ['--lookup-grace-ms', '10000', '--ahead', 'off']
  const one = await startLoopbackNode(folder, 'one', { flags })
  const two = await startLoopbackNode(folder, 'two', { flags, others: [one] })
  let projects = 0
  return {
    checkOut(): readonly [Checkout, Checkout] {
      projects += 1
      return [
        checkout(one, join(folder, `first${projects}`), 'src/p', 'build'),
        checkout(two, join(folder, `second-user${projects}`), 'code/work/project', 'cmake-build-debug'),
      ]
    },
    async stop() {
      await stopLoopbackNodes([one, two])
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
    },
  }
}

function checkout(node: LoopbackNode, home: string, path: string, build: string): Checkout {
  const root = join(home, path)
  const env = { ...node.env, HOME: home, B: build, PATH: `${BIN}:${node.env['PATH']}` }
  return {
    root,
    home,
    write(files) {
      for (const [name, text] of Object.entries(files)) {
        const file = name.startsWith('~') ? join(home, name.slice(1)) : join(root, name)
        mkdirSync(dirname(file), { recursive: true })
        writeFileSync(file, text)
      }
    },
    async run(script) {
      await nextFileTime()
      const result = await runCommand(['sh', '-ec', script], { cwd: root, env })
      assert.equal(result.exitCode, 0, describeResult(result))
      return result.stdout + result.stderr
    },
  }
}

/** The indented lines below a heading of `hg cache share`. */
export function linesBelow(heading: string, printed: string): string {
  const [, lines] = new RegExp(`^${heading}.*\n\n((?: {4}.*\n)+)`, 'm').exec(printed) ?? []
  return lines?.replace(/^ {4}/gm, '') ?? assert.fail(printed)
}
