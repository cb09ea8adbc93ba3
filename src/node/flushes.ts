/**
 * Finishes a node's deferred work on request, so that a test can assert its effects without polling. The steps run in
 * reverse order, as at shutdown, because a component hands work to those that were created before it.
 */
export class Flushes {
  readonly #steps: (() => unknown)[] = []

  /** If `step` returns a promise, it is awaited before the next step runs. */
  add(step: () => unknown): void {
    this.#steps.push(step)
  }

  async flush(): Promise<void> {
    for (const step of this.#steps.toReversed()) await step()
  }
}
