/** How often a condition is looked at. */
const POLL_MS = 50

/** A look may start programs. Repeated without a pause, it would take a core from what it waits for. */
const PAUSE_PER_LOOK = 4
const PAUSE_MAX_MS = 1_000

/** So many times as long as a machine takes that has nothing else to do, one may take that runs other tests, too. */
const BUSY_TIMES = 6

/** An answer of "not yet" that says what was seen instead, for the message of a timeout. */
export class NotYet {
  readonly #seen: unknown

  constructor(seen: unknown) {
    this.#seen = seen
  }

  get seen(): unknown {
    return this.#seen
  }
}

type Look<T> = T | NotYet | undefined | false

/**
 * Waits while `look` returns undefined, false or a `NotYet`, and returns its first other answer. An error of `look`, such
 * as a failed assertion, is never retried. It rejects after far more than `withinMs`, which is enough on an idle machine.
 */
export async function eventually<T>(
  what: string,
  withinMs: number,
  look: () => Promise<Look<T>> | Look<T>,
  pollMs = POLL_MS,
): Promise<T> {
  const startedAt = performance.now()
  let cause: unknown
  do {
    const lookedAt = performance.now()
    const answer = await look()
    if (answer instanceof NotYet) cause = answer.seen
    else if (answer !== undefined && answer !== false) return answer
    const now = performance.now()
    const pauseMs = Math.min(PAUSE_PER_LOOK * (now - lookedAt), now - startedAt, PAUSE_MAX_MS)
    await new Promise((resolve) => setTimeout(resolve, Math.max(pollMs, pauseMs)))
  } while (performance.now() - startedAt < withinMs * BUSY_TIMES)
  throw new Error(`not within ${withinMs * BUSY_TIMES} ms: ${what}`, { cause })
}
