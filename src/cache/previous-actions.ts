import { AgingMap } from '../base/aging-map.ts'
import { ACTIONS_KNOWN_MAX } from '../base/cache-limits.ts'
import { baseName } from '../base/file-name.ts'
import type { ActionFacts, SharingCure } from './miss-reason.ts'
import { type MissReason, missReason } from './miss-reason.ts'

/** Identifies a build step across rebuilds. */
export interface BuildStep {
  readonly cwd: string
  /** As on the command line. */
  readonly source: string
  readonly output: string
  /** Called only if the step's result is bound to its directory. */
  readonly cure?: ((earlierCwd?: string) => SharingCure | undefined) | undefined
}

/** The last action of each build step, used to explain cache misses. It is held in memory and lost on restart. */
export class PreviousActions {
  readonly #actions = new AgingMap<string, ActionFacts>(ACTIONS_KNOWN_MAX / 2)
  readonly #byContent = new AgingMap<string, ActionFacts>(ACTIONS_KNOWN_MAX / 2)
  readonly #foundElsewhere = new AgingMap<string, true>(ACTIONS_KNOWN_MAX / 2)

  /** Notes that a lookup for the step, perhaps a guess's, found a result that contains another directory's path. */
  noteFoundElsewhere(step: BuildStep): void {
    this.#foundElsewhere.set(nameOf(step), true)
  }

  /** Explains a miss, and records the action as the step's latest. */
  explainMiss(step: BuildStep, action: ActionFacts): MissReason {
    const reason = missReason(this.#actions.get(nameOf(step)), action)
    const similar = this.#byContent.get(contentName(step, action))
    this.remember(step, action)
    if (reason.code !== 'first-time' || action.hasNoHeaders) return reason
    const wasFound = this.#foundElsewhere.get(nameOf(step))
    if (action.root !== undefined && !wasFound) return reason
    const isMoved = wasFound || (similar !== undefined && isCopyOf(similar, action))
    const cure = step.cure?.(isMoved && similar?.cwd !== action.cwd ? similar?.cwd : undefined)
    return { code: isMoved ? 'other-directory' : 'first-time', ...(cure && { cure }) }
  }

  /** Records an action, such as a hit, for the next miss to be compared with. */
  remember(step: BuildStep, action: ActionFacts): void {
    const { files, links, folders } = action.tree
    const kept = { ...action, tree: { files, links, folders } } // Omits the absent paths.
    this.#actions.set(nameOf(step), kept)
    this.#byContent.set(contentName(step, action), kept)
  }
}

function nameOf({ cwd, source, output }: BuildStep): string {
  return `${cwd}\0${source}\0${output}`
}

function contentName({ output }: BuildStep, { tree }: ActionFacts): string {
  return `${tree.files[0]?.digest}\0${baseName(output)}`
}

/** Whether two actions in different directories differ in nothing but paths. */
function isCopyOf(before: ActionFacts, now: ActionFacts): boolean {
  const withoutPaths = ({ toolchain, args, tree }: ActionFacts) =>
    [toolchain, ...args.filter((arg) => !arg.includes('/')), ...tree.files.map(({ digest }) => digest)].join('\0')
  return before.cwd !== now.cwd && withoutPaths(before) === withoutPaths(now)
}
