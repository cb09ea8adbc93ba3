import { dirname } from 'node:path'
import type { ExecutorComponents } from '../execution/components.ts'
import type { PlacementPeer } from '../placing/placement.ts'
import type { Candidate } from './candidate.ts'
import type { GuessMesh } from './guess-mesh.ts'
import { canGuessLocally } from './local-guess.ts'
import { criticalGuess } from './next-guess.ts'
import type { SpareSlots } from './spare-slots.ts'

export type LocalCoresComponents = Pick<ExecutorComponents, 'clock' | 'localSlots' | 'lightSlots' | 'treeFiles'> & {
  readonly spareSlots: Pick<SpareSlots, 'preparing'>
  readonly cores: number
}

/** Gives this machine's cores to the compiles that may decide when one build ends, and keeps other work off them. */
export class LocalCores {
  readonly #components: LocalCoresComponents
  readonly #buildBegan: number
  /** The number of guesses that run locally. */
  running = 0

  constructor(components: LocalCoresComponents) {
    this.#components = components
    this.#buildBegan = components.clock.now()
  }

  /** How many more processes this machine can run without slowing such a guess down. */
  get room(): number {
    const { cores, localSlots, lightSlots, spareSlots } = this.#components
    if (this.running === 0) return Number.POSITIVE_INFINITY
    return cores - localSlots.used - Math.max(lightSlots.used, spareSlots.preparing)
  }

  /**
   * The next guess for this machine, for a build that has run `jobs` compiles at once. A serial build gets none, because
   * its user wants one compiler at a time here.
   */
  choose(candidates: Iterable<Candidate>, jobs: number, { peers, slots, needsText }: GuessMesh): Candidate | undefined {
    const { clock, cores, treeFiles } = this.#components
    const own = Math.min(jobs, cores)
    const isAsGood = (peer: PlacementPeer) => peer.speed > 1 || (peer.speed === 1 && !needsText(peer))
    if (own < 2 || this.running >= own || peers.some(isAsGood)) return undefined
    const critical = criticalGuess([...candidates], { slots: slots + own, elapsedMs: clock.now() - this.#buildBegan })
    const isSure = critical?.basis === 'goals' && critical.tries === 0 && treeFiles.stat(dirname(critical.id))
    return isSure && canGuessLocally(critical.like.job) ? critical : undefined
  }
}
