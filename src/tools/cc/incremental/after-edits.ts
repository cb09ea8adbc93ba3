import { lruCache } from '../../../base/collections/lru-cache.ts'
import { messageOf } from '../../../base/errors.ts'
import type { Logger } from '../../../base/log.ts'
import type { QuietTimes } from '../../../cache/store/quiet-times.ts'

/** A build with more misses than this is no edit, but a full build, a pull or the change of a common header. */
const MISSES_MAX = 4
const BUILDS_MAX = 64
/** Stands for the calls outside any build, from one quiet time to the next. */
const NO_BUILD = ''

export interface AfterEditsComponents {
  readonly log: Logger
  readonly quiet: Pick<QuietTimes, 'wait'>
}

export interface Task {
  readonly build: string | undefined
  /** Set if it has a low priority, and so may take long on a busy machine. It then holds up only others of its kind. */
  readonly isSlow?: boolean
  run(signal: AbortSignal): Promise<void>
  /** Called in place of `run`. */
  drop?(): void
}

/** Runs work that follows an edit when the machine is idle. */
export class AfterEdits {
  readonly #components: AfterEditsComponents
  readonly #misses = lruCache<string, number>(BUILDS_MAX)
  readonly #waiting = new Set<Promise<Task | undefined>>()
  readonly #stopping = new AbortController()
  #draining: Promise<void> | undefined
  #slowTasks = Promise.resolve()

  constructor(components: AfterEditsComponents) {
    this.#components = components
  }

  /** Counts a miss, and returns whether its build still looks like an edit. */
  noteMiss(build = NO_BUILD): boolean {
    this.#misses.set(build, (this.#misses.get(build) ?? 0) + 1)
    if (build === NO_BUILD) this.#draining ??= this.#drain()
    return this.#isEdit(build)
  }

  /** Adds a task that is still being prepared. That must not reject. */
  add(task: Promise<Task | undefined>): void {
    this.#waiting.add(task)
    this.#draining ??= this.#drain()
  }

  async flush(): Promise<void> {
    await this.#draining
    await this.#slowTasks
  }

  stop(): Promise<void> {
    this.#stopping.abort(new Error('this node is stopping'))
    return this.flush()
  }

  #isEdit(build = NO_BUILD): boolean {
    return (this.#misses.get(build) ?? 0) <= MISSES_MAX
  }

  async #drain(): Promise<void> {
    const { quiet } = this.#components
    const { signal } = this.#stopping
    do {
      await quiet.wait(signal).catch(() => undefined) // The tasks are then dropped.
      const prepared = [...this.#waiting]
      this.#waiting.clear()
      const tasks = (await Promise.all(prepared)).flatMap((task) => task ?? [])
      const wanted = tasks.filter(({ build }) => this.#isEdit(build))
      this.#misses.delete(NO_BUILD)
      for (const task of tasks) {
        if (!wanted.includes(task)) task.drop?.()
        else if (task.isSlow) this.#slowTasks = this.#slowTasks.then(() => this.#run(task))
        else await this.#run(task)
      }
    } while (this.#waiting.size > 0 || this.#misses.has(NO_BUILD))
    this.#draining = undefined
  }

  async #run(task: Task): Promise<void> {
    const { log } = this.#components
    const { signal } = this.#stopping
    if (signal.aborted) return task.drop?.()
    await task.run(signal).catch((error: unknown) => log.debug('work after an edit failed', { why: messageOf(error) }))
  }
}
