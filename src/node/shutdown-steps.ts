/** Runs shutdown steps in reverse order, when a node stops or fails to start. */
export class ShutdownSteps {
  readonly #steps: (() => unknown)[] = []
  #stopping: Promise<void> | undefined

  /** If `step` returns a promise, it is awaited before the next step runs. */
  add(step: () => unknown): void {
    this.#steps.push(step)
  }

  /** Runs all steps, even if one fails, then rejects with the first failure. Safe to call twice. */
  stop(): Promise<void> {
    this.#stopping ??= this.#takeSteps()
    return this.#stopping
  }

  async #takeSteps(): Promise<void> {
    const failures: unknown[] = []
    for (let step = this.#steps.pop(); step !== undefined; step = this.#steps.pop()) {
      try {
        await step()
      } catch (error) {
        failures.push(error)
      }
    }
    if (failures.length > 0) throw failures[0]
  }
}
