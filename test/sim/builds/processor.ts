import type { SimClock } from '../clock.ts'

/** The cores of one machine, shared equally among its processes. */
export class Processor {
  readonly #clock: SimClock
  readonly #cores: number
  readonly #speed: number
  readonly #running = new Set<{ leftMs: number; readonly end: () => void }>()
  #at = 0
  #busyMs = 0
  #cancelTimer = () => {}

  constructor(clock: SimClock, { cores, speed }: { readonly cores: number; readonly speed: number }) {
    this.#clock = clock
    this.#cores = cores
    this.#speed = speed
  }

  /** Summed over all cores. */
  get busyMs(): number {
    return this.#busyMs + (this.#clock.now() - this.#at) * Math.min(this.#cores, this.#running.size)
  }

  /** Runs a process that needs `costMs` on a core of speed 1. */
  run(costMs: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      const process = { leftMs: costMs, end: resolve }
      signal?.addEventListener('abort', () => {
        this.#change(() => this.#running.delete(process))
        reject(signal.reason)
      })
      this.#change(() => this.#running.add(process))
    })
  }

  #change(change?: () => void): void {
    const rate = () => this.#speed * Math.min(1, this.#cores / this.#running.size)
    const doneMs = (this.#clock.now() - this.#at) * rate()
    this.#busyMs = this.busyMs
    this.#at = this.#clock.now()
    for (const process of this.#running) {
      process.leftMs -= doneMs
      if (process.leftMs < 1e-6 && this.#running.delete(process)) process.end()
    }
    change?.()
    this.#cancelTimer()
    const leastMs = Math.min(...[...this.#running].map(({ leftMs }) => leftMs))
    if (this.#running.size > 0) this.#cancelTimer = this.#clock.schedule(leastMs / rate(), () => this.#change())
  }
}
