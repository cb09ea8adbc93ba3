/** Tracks background promises so that shutdown can wait for them. */
export class RunningTasks {
  readonly #running = new Set<Promise<unknown>>()

  get isEmpty(): boolean {
    return this.#running.size === 0
  }

  /** Returns `work` itself. The caller remains responsible for handling a rejection. */
  track<T>(work: Promise<T>): Promise<T> {
    const forget = () => this.#running.delete(work)
    this.#running.add(work)
    work.then(forget, forget)
    return work
  }

  /** Resolves when all currently tracked promises have settled. */
  async ended(): Promise<void> {
    await Promise.allSettled(this.#running)
  }
}
