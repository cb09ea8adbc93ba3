import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'

/** A result that two equal local compiles contradict. */
export interface Difference {
  /** The main output's path. */
  readonly output: string
  /** The name of the machine that compiled it, as far as that is known. */
  readonly from: string
}

/** What `--verify` found in one build. */
export interface Verified {
  same: number
  /** Results that cannot be compared, such as those of compiles that differ from run to run. */
  incomparable: number
  different: number
  /** The first of the differences. */
  readonly differences: Difference[]
}

/** More lines than this would bury the build's own output. */
export const DIFFERENCES_LISTED_MAX = 50
const BUILDS_MAX = 32

/** Counts the verdicts of recent builds, for their summaries. */
export class VerifiedBuilds {
  readonly #builds = lruCache<string, Verified>(BUILDS_MAX)

  /** Undefined if the build had nothing to verify. */
  of(build: string): Verified | undefined {
    return this.#builds.get(build)
  }

  add(build: string, verdict: 'same' | 'incomparable' | Difference): void {
    const create = (): Verified => ({ same: 0, incomparable: 0, different: 0, differences: [] })
    const verified = getOrInsert(this.#builds, build, create)
    verified[typeof verdict === 'string' ? verdict : 'different'] += 1
    if (typeof verdict !== 'string' && verified.differences.length < DIFFERENCES_LISTED_MAX)
      verified.differences.push(verdict)
  }
}
