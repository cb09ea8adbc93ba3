import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { count, fields } from '../../base/data/shape.ts'
import { LAUNCHER_SILENCE_MS, LAUNCHERS_MAX } from '../../base/limits/limits.ts'

const isPending = fields({ pending: count })

/** Large outputs take a while. The command runner is told to ask again before it would take the node for lost. */
export class SlowAnswers {
  readonly #clock: Clock
  readonly #pending = lruCache<number, Promise<unknown>>(LAUNCHERS_MAX)
  #count = 0

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock
  }

  /** Resolves to the answer, or to a question for `resume`. */
  async answer(work: unknown): Promise<unknown> {
    const answered = new AbortController()
    const isLate = Symbol()
    const late = pause(this.#clock, LAUNCHER_SILENCE_MS / 4, answered.signal).then(() => isLate)
    const answer = await Promise.race([work, late]).finally(() => answered.abort(isLate))
    if (answer !== isLate) return answer
    this.#pending.set(++this.#count, Promise.resolve(work))
    return { pending: this.#count }
  }

  resume(question: unknown): Promise<unknown> | undefined {
    if (!isPending(question)) return undefined
    const work = this.#pending.get(question.pending)
    this.#pending.delete(question.pending)
    return this.answer(work)
  }
}
