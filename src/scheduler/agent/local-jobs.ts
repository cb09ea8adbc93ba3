import { Slots } from '../../base/slots.ts'
import type { JobToken } from './job-tokens.ts'

/**
 * Enforces the `-j` of a build tool that cannot join a jobserver. The tool gets a larger `-j`, and its compiler calls,
 * links included, wait here before they run on this machine.
 */
export class LocalJobs {
  readonly #slots: Slots
  #calls = 0
  #mostCalls = 0

  constructor({ jobs }: { readonly jobs: number }) {
    this.#slots = new Slots(jobs)
  }

  /** Whether the build seems to have run more commands at once than its `-j`. Only compiler calls are seen here. */
  get hasLent(): boolean {
    return this.#mostCalls === 0 || this.#mostCalls >= this.#slots.total
  }

  /** The token of a call that begins now. */
  begin(): JobToken {
    this.#calls += 1
    this.#mostCalls = Math.max(this.#mostCalls, this.#calls)
    return {
      lend: () => undefined,
      reclaim: async () => undefined,
      hold: (work, signal) => this.#hold(work, signal),
      localRoom: (idleCores) => Math.min(this.#slots.free, idleCores) - this.#slots.waiting,
      end: () => {
        this.#calls -= 1
      },
    }
  }

  async #hold<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const slot = await this.#slots.acquire(signal)
    try {
      return await work()
    } finally {
      slot.release()
    }
  }
}
