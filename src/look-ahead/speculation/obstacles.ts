import { isDeepStrictEqual } from 'node:util'
import type { TreeFile } from '../../action/input-tree.ts'
import type { SyncFiles } from '../../base/files/sync-files.ts'
import type { CompileCommandLine } from './predicted-call.ts'

/** A compile that a build has asked for. */
export interface AskedCompile extends CompileCommandLine {
  /** When, in milliseconds since 1970, and the files that it reads. */
  readonly asked?: { readonly at: number; readonly inputs: readonly Pick<TreeFile, 'path' | 'mtimeSeconds'>[] }
}

/** A guess starts at least about this many compiles early, so its inputs have to exist by then. */
const LEAD_CALLS = 4
/** An obstacle is worth naming if it affects this share of the compiles. */
const SHARE_MIN = 0.2

/** Counts the compiles of a build that no guess could have been right about, by their cause. */
export class Obstacles {
  readonly #files: Pick<SyncFiles, 'stat'>
  readonly #counts = new Map<LookAheadFinding, number>()
  /** When the latest compiles were asked for, the earliest first. */
  readonly #askedAt: number[] = []
  #compiles = 0

  constructor(files: Pick<SyncFiles, 'stat'>) {
    this.#files = files
  }

  /** The most frequent one, if it matters. */
  get main(): LookAheadFinding | undefined {
    const [obstacle, count = 0] = [...this.#counts].sort(([, a], [, b]) => b - a)[0] ?? []
    return count >= SHARE_MIN * this.#compiles ? obstacle : undefined
  }

  /** `predicted` are the calls that were expected for its listed compile. */
  note(call: AskedCompile, predicted: readonly CompileCommandLine[]): void {
    this.#compiles += 1
    // Nothing is read before the first compile.
    const obstacle = this.#compiles === 1 ? undefined : this.#obstacleOf(call, predicted)
    if (obstacle !== undefined) this.#counts.set(obstacle, (this.#counts.get(obstacle) ?? 0) + 1)
    if (call.asked !== undefined && this.#askedAt.push(call.asked.at) > LEAD_CALLS) this.#askedAt.shift()
  }

  #obstacleOf({ words, asked }: AskedCompile, predicted: readonly CompileCommandLine[]): LookAheadFinding | undefined {
    if (predicted.length === 0) return 'not-listed'
    if (!predicted.some((each) => isDeepStrictEqual(each.words, words))) return 'other-options'
    const [since = Number.POSITIVE_INFINITY] = this.#askedAt
    // An input tree has whole seconds.
    const recent = asked?.inputs.filter(({ mtimeSeconds }) => 1000 * (mtimeSeconds + 1) > since) ?? []
    const isNew = (path: string) => {
      const found = this.#files.stat(path)
      return typeof found === 'object' && found.mtimeMs > since
    }
    return recent.some(({ path }) => isNew(path)) ? 'generated-inputs' : undefined
  }
}

/** How far looking ahead got in a build. It explains a build that used few guesses, or none. */
export type LookAheadFinding =
  /** A peer could have helped, but the compiles were not predicted. */
  | 'not-listed'
  /** They were predicted with other options. */
  | 'other-options'
  /** The build wrote their inputs just before it asked for them. */
  | 'generated-inputs'
  /** Compiles were predicted, but none was guessed. */
  | 'no-room'
  | 'not-used'
