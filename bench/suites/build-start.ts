import { appendFileSync, cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { runCommand } from '../../test/lab/command.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { released, releasedCheckout } from '../contenders/last-release.ts'
import { plain } from '../contenders/plain.ts'
import type { Run, Table } from '../results.ts'
import { rotated } from '../rounds.ts'
import type { Suite } from '../suite.ts'
import { SYSTEM_PATH } from '../workloads/command-projects.ts'

const REPOSITORY = join(import.meta.dirname, '../..')
/** Long enough for a node to start, and to write its records. */
const REST_MS = 3_000
const WARM_UP_BUILDS = 3

/** The last version whose builds waited for the node. */
const BEFORE = { ...released, name: '0.8.0', version: ['echo', '0.8.0'] }
const BEFORE_COMMIT = 'ad6c9684'

const CHANGES = {
  'nothing to do': () => undefined,
  'after one edit': (tree: string) => appendFileSync(join(tree, 'src/main.c'), `int edit${Date.now()};\n`),
}

/** What a user waits for after the automatic node has ended. */
export const buildStartSuite: Suite = {
  name: 'build-start',
  title: 'A build without a running node',
  question: '`hgbuild make` in the example, which has been built before. The node is stopped before each build.',
  rounds: { full: 3, quick: 1 },
  contenders: [plain, hybridgrid, BEFORE],
  packages: { make: 'make', gcc: 'gcc' },
  async *run({ rounds, wants }) {
    const folder = mkdtempSync(join(tmpdir(), 'hg-build-start-'))
    const builders = [
      new Builder(plain.name, folder),
      new Builder(hybridgrid.name, folder, REPOSITORY),
      new Builder(BEFORE.name, folder, await releasedCheckout(BEFORE_COMMIT)),
    ]
    try {
      for (let builds = 0; builds < WARM_UP_BUILDS; builds++)
        for (const builder of builders) await builder.build(CHANGES['after one edit'])
      for (const [title, change] of Object.entries(CHANGES))
        if (wants(title)) yield await tableOf(title, builders, rounds, change)
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  },
}

type Change = (tree: string) => void

async function tableOf(title: string, builders: readonly Builder[], rounds: number, change: Change): Promise<Table> {
  const rows = builders.map((builder) => ({ builder, runs: [] as Run[] }))
  for (let round = 0; round < rounds; round++)
    for (const { builder, runs } of rotated(rows, round)) runs.push(await builder.build(change))
  const named = rows.map(({ builder, runs }) => ({ contender: builder.name, runs, missing: null }))
  return { title, unit: 'ms', rows: named, notes: [] }
}

/** Has its own copy of the example. Without a `program`, it runs plain make. */
class Builder {
  readonly name: string
  readonly #program: string | undefined
  readonly #cwd: string
  readonly #env: Readonly<Record<string, string>>

  constructor(name: string, folder: string, program?: string) {
    this.name = name
    this.#program = program
    this.#cwd = join(folder, name)
    const PATH = `${REPOSITORY}/node_modules/.bin:${SYSTEM_PATH}`
    this.#env = { PATH, HOME: folder, HG_HOME: `${this.#cwd}-state`, HG_MDNS: 'off', HG_PORT: '0', HG_HTTP_PORT: '0' }
    cpSync(join(REPOSITORY, 'examples/hello-mesh'), this.#cwd, { recursive: true })
  }

  async build(change: Change): Promise<Run> {
    const [program, options] = [this.#program, { cwd: this.#cwd, env: this.#env }]
    change(this.#cwd)
    const hadNode = existsSync(join(this.#env['HG_HOME'] ?? '', 'agent.sock'))
    const { ms, exitCode } = await runCommand([...(program ? [join(program, 'bin/hgbuild')] : []), 'make'], options)
    await sleep(REST_MS)
    if (program !== undefined) await runCommand([join(program, 'bin/hg'), 'node', 'stop'], options)
    const fault = exitCode !== 0 ? 'the build failed' : hadNode ? 'a node was running' : null
    return { value: ms, fault, remote: null, alongside: null }
  }
}
