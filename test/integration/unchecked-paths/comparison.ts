import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import { filesSettle } from '../../lab/file-time.ts'
import { runsAreApart } from '../../lab/other-commands.ts'
import { type Change, describeChange, withChange } from './change.ts'
import type { Baseline } from './find-change.ts'
import type { Outcome, Project } from './project.ts'
import type { Served, TestedNode } from './tested-node.ts'

export type Nodes = Readonly<Record<'running' | 'restarted', TestedNode>>

const ATTEMPTS_MAX = 6

/** Compares calls under `hgbuild` with plain ones. One node runs throughout, and the other is stopped for each change. */
export class Comparison {
  readonly failures: string[] = []
  readonly #nodes: Nodes
  #lastChange = 'nothing'

  constructor(nodes: Nodes) {
    this.#nodes = nodes
  }

  /** Makes a change after these calls were hits, and repeats them. */
  async across(change: Change, calls: readonly Baseline[]): Promise<void> {
    await filesSettle() // A node does not trust the stamps of recently changed paths.
    await this.untilHits(calls)
    await this.#nodes.restarted.stop()
    this.#lastChange = describeChange(change)
    await withChange(change, async () => {
      await this.#nodes.restarted.start()
      for (const { project } of calls) {
        const plain = await project.run()
        for (const [name, node] of Object.entries(this.#nodes))
          this.#compare(project, `${name} node, after ${this.#lastChange}`, plain, await node.serve(project))
      }
    })
  }

  /** Repeats the calls until they are hits, from their records if they can have one. Every attempt is compared. */
  async untilHits(calls: readonly Baseline[]): Promise<void> {
    const all = calls.flatMap((call) => Object.entries(this.#nodes).map(([name, node]) => ({ ...call, name, node })))
    let waiting = new Set(all)
    for (let attempt = 0; waiting.size > 0; attempt += 1) {
      if (attempt > 0) await Promise.all(Object.values(this.#nodes).map((node) => node.flush()))
      if (attempt > 0 && calls.some(({ project }) => project.subject.commands)) await runsAreApart()
      for (const each of waiting) {
        const { project, outcome, name, node } = each
        const when = `${name} node, after undoing ${this.#lastChange}`
        const served = await node.serve(project)
        if (!this.#compare(project, when, outcome, served)) {
          assert(attempt < ATTEMPTS_MAX, 'the call differs even with a new node')
          await node.reset()
          waiting = new Set(all)
          break
        }
        if (served.by === 'launcher' || (served.by === 'node' && project.subject.isServedByNode)) waiting.delete(each)
        else if (attempt >= ATTEMPTS_MAX) {
          this.#fail(`NO HIT ${project.subject.name}, ${when}: ${await node.explain()}`)
          waiting.delete(each)
        }
        // A change may have made a query fail, and a node waits for a while before it asks again.
        else if (attempt === 2 && served.by === 'compiler') await node.stop().then(() => node.start())
      }
    }
  }

  #compare({ subject }: Project, when: string, plain: Outcome, { outcome, by }: Served): boolean {
    const part = PARTS.find((each) => !isDeepStrictEqual(outcome[each], plain[each]))
    if (part === undefined) return true
    const [found, expected] = [outcome, plain].map((each) => JSON.stringify(each[part] ?? null).slice(0, 200))
    this.#fail(`DIFFERENT ${subject.name}, ${when}: the ${by} gave ${part} ${found} instead of ${expected}`)
    return false
  }

  /** The search goes on, so that one long run shows all failures. */
  #fail(message: string): void {
    this.failures.push(message)
    console.log(message)
  }
}

const PARTS = ['exitCode', 'outputs', 'stdout', 'stderr'] as const
