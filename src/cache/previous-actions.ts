import { lruCache } from '../base/collections/lru-cache.ts'
import { ACTIONS_KNOWN_MAX } from '../base/limits/cache-limits.ts'
import { baseName } from '../base/paths/file-name.ts'
import { type ActionFacts, type MissReason, missReason, type SharingAdvice } from './miss-reason.ts'

/** Identifies a build step across rebuilds. */
export interface BuildStep {
  readonly cwd: string
  /** As on the command line. */
  readonly source: string
  readonly output: string
  /** Undefined if nothing is known to bind the step's result to its directories. */
  readonly advice?: ((found: FoundElsewhere) => SharingAdvice | undefined) | undefined
}

/** What is known of other directories: that the same `files` were compiled there, or even their `result`, which was of no use. */
export type FoundElsewhere = 'nothing' | 'files' | 'result'

/** A build samples its first misses, and those of one source in 64, which all machines choose alike. */
const FIRST_SAMPLES = 4
const SAMPLED_DIGEST = /^0[0-3]/
const BUILDS_MAX = 64

/** The last action of each build step, used to explain cache misses. It is held in memory and lost on restart. */
export class PreviousActions {
  readonly #actions = lruCache<string, Remembered>(ACTIONS_KNOWN_MAX)
  readonly #byContent = lruCache<string, Remembered>(ACTIONS_KNOWN_MAX)
  readonly #foundElsewhere = lruCache<string, true>(ACTIONS_KNOWN_MAX)
  readonly #secondKeyHits = lruCache<string, true>(ACTIONS_KNOWN_MAX)
  readonly #samples = lruCache<string, number>(BUILDS_MAX)

  /** Notes that a lookup for the step, perhaps a guess's, found a result that contains another directory's path. */
  noteFoundElsewhere(step: BuildStep): void {
    this.#foundElsewhere.set(nameOf(step), true)
  }

  /** Explains a miss, and records the action as the step's latest. */
  explainMiss(step: BuildStep, action: ActionFacts): MissReason {
    const reason = missReason(factsOf(this.#actions.get(nameOf(step))), action)
    const similar = factsOf(this.#byContent.get(contentName(step, action.tree.files[0]?.digest)))
    this.remember(step, action)
    const wasFound = this.#foundElsewhere.get(nameOf(step))
    this.#foundElsewhere.delete(nameOf(step))
    if ((reason.code !== 'first-time' && reason.code !== 'arguments-changed') || action.hasNoHeaders) return reason
    const isCopy = similar !== undefined && isCopyElsewhere(similar, action)
    const advice = step.advice?.(wasFound ? 'result' : isCopy ? 'files' : 'nothing')
    return { ...(wasFound || (isCopy && advice) ? { code: 'other-directory' } : reason), ...(advice && { advice }) }
  }

  /** Notes that a lookup, perhaps a guess's, has found the result for this key through a second key. */
  noteSecondKeyHit(key: string): void {
    this.#secondKeyHits.set(key, true)
  }

  /** Records a hit as the step's latest action. Says what has changed if it was compiled on save, or found by a second key. */
  explainHit(step: BuildStep, key: string, action: ActionFacts, isFromSave: boolean): HitChange | undefined {
    const isChanged = this.#secondKeyHits.delete(key) || isFromSave
    const change = isChanged ? missReason(factsOf(this.#actions.get(nameOf(step))), action) : undefined
    this.remember(step, action)
    return change && (isFromSave ? { savedChange: change } : { noEffect: change })
  }

  /** Whether to ask the mesh if a colleague has compiled the same files. */
  isSampled(build: string, { tree }: ActionFacts): boolean {
    const count = this.#samples.get(build) ?? 0
    this.#samples.set(build, count + 1)
    return count < FIRST_SAMPLES || SAMPLED_DIGEST.test(tree.files[0]?.digest ?? '')
  }

  /** Records an action, such as a hit, for the next miss to be compared with. */
  remember(step: BuildStep, action: ActionFacts): void {
    const { files, links, folders } = action.tree
    const kept = { ...action, tree: { files, links, folders } } // Omits the absent paths.
    this.#actions.set(nameOf(step), kept)
    this.#byContent.set(contentName(step, files[0]?.digest), kept)
  }

  /** The same for an action whose facts are on disk. `source` is the digest of its first file. */
  rememberLazily(step: BuildStep, source: string | undefined, read: () => ActionFacts | undefined): void {
    this.#actions.set(nameOf(step), read)
    this.#byContent.set(contentName(step, source), read)
  }
}

type HitChange = { readonly savedChange: MissReason } | { readonly noEffect: MissReason }

type Remembered = ActionFacts | (() => ActionFacts | undefined)

function factsOf(remembered: Remembered | undefined): ActionFacts | undefined {
  return typeof remembered === 'function' ? remembered() : remembered
}

/** An isolated build may keep its working directory, and move only its dependencies. */
function isCopyElsewhere(one: ActionFacts, other: ActionFacts): boolean {
  const sorted = ({ tree, ...rest }: ActionFacts) => ({
    ...rest,
    tree: { ...tree, files: tree.files.toSorted((a, b) => (a.digest < b.digest ? -1 : 1)) },
  })
  const paths = new Set(other.tree.files.map(({ path }) => path))
  const isElsewhere = one.cwd !== other.cwd || one.tree.files.some(({ path }, at) => at > 0 && !paths.has(path))
  return isElsewhere && withoutPaths(sorted(one)) === withoutPaths(sorted(other))
}

function nameOf({ cwd, source, output }: BuildStep): string {
  return `${cwd}\0${source}\0${output}`
}

function contentName({ output }: BuildStep, source: string | undefined): string {
  return `${source}\0${baseName(output)}`
}

/** Equal for actions that differ in nothing but paths. */
export function withoutPaths({ toolchain, args, tree }: ActionFacts): string {
  return [toolchain, ...args.filter((arg) => !arg.includes('/')), ...tree.files.map(({ digest }) => digest)].join('\0')
}
