import { sha256 } from '../../base/data/digest.ts'
import { messageOf } from '../../base/errors.ts'
import { momentOf } from '../../cache/cacheable.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import type { QuietTimes } from '../../cache/store/quiet-times.ts'
import { callOf, type RunForGuess } from '../calls/call.ts'
import type { StoredCall } from '../serving/components.ts'
import { type SecondKeyComponents, storeSecondKeys } from '../serving/store.ts'
import type { PlanningComponents } from './components.ts'
import { jobOf } from './job.ts'

export interface IdleKeysComponents extends Omit<PlanningComponents, keyof SecondKeyComponents>, SecondKeyComponents {
  readonly quiet: Pick<QuietTimes, 'wait'>
  /** Whether a build leaves a core idle that this work may take. */
  readonly hasSpareCore: () => boolean
  /** While this is true, no keys are derived, and the compiles that wait for theirs are dropped. */
  readonly savesPower: () => boolean
  /** Runs a program at the lowest priority. */
  readonly runInBackground: RunForGuess
}

/** More compiles than most builds have. Beyond it, the oldest get their keys in their next miss. */
const WAITING_MAX = 5_000

/** Derives the second keys that take a run of the preprocessor, one at a time and on an idle core. */
export class IdleKeys {
  readonly #components: IdleKeysComponents
  /** By command line, the oldest first. */
  readonly #waiting = new Map<string, StoredCall>()
  readonly #stopping = new AbortController()
  #draining: Promise<void> | undefined

  constructor(components: IdleKeysComponents) {
    this.#components = components
  }

  add(stored: StoredCall): void {
    if (this.#stopping.signal.aborted) return
    const { cwd, args } = stored.hello
    this.#waiting.set(sha256([cwd, ...args].join('\0')), stored)
    const [oldest = ''] = this.#waiting.keys()
    if (this.#waiting.size > WAITING_MAX) this.#waiting.delete(oldest)
    this.#draining ??= this.#drain()
  }

  /** Drops the calls that still wait. */
  async stop(): Promise<void> {
    this.#stopping.abort(new Error('this node is stopping'))
    await this.#draining
  }

  async #drain(): Promise<void> {
    const { quiet, hasSpareCore, savesPower, log } = this.#components
    const { signal } = this.#stopping
    while (this.#waiting.size > 0 && !signal.aborted) {
      try {
        await quiet.wait(signal, hasSpareCore)
        if (savesPower()) this.#waiting.clear()
        const [[name, stored] = ['']] = this.#waiting
        this.#waiting.delete(name)
        if (stored !== undefined) await this.#derive(stored, signal)
      } catch (error) {
        log.debug('a second key was not derived', { why: messageOf(error) })
      }
    }
    this.#draining = undefined
  }

  /** Plans the call again, because keeping the plans of a large build would take too much memory. */
  async #derive({ key, hello, sharing, isPrivate, replaces }: StoredCall, signal: AbortSignal): Promise<void> {
    const components = this.#components
    const { clock, cache, privacy, runInBackground } = components
    const call = { ...callOf(hello, momentOf(clock)), guess: { cancelled: signal, run: runInBackground } }
    const planned = await components.toolFor(call).plan(call)
    if (planned.kind !== 'action') return
    const { identity } = planned.action
    const own = identity?.key === key ? identity : identity?.inDirectory?.()
    const secondKeys = own?.key === key ? own.secondKeys?.() : undefined
    if (own === undefined || secondKeys === undefined) return
    const { result } = (await cache.look(key, own.names, 'here', signal, NOT_SHARED)) ?? {}
    result?.stored?.release()
    if (result === undefined) return
    await secondKeys.complete()
    const job = jobOf(call, planned)
    const staysHere = isPrivate || privacy.ofJob(job) !== undefined
    await storeSecondKeys(components, job, sharing, secondKeys, { ...result, isPrivate: staysHere, replaces })
  }
}
