import type { ChildRequest, ChildResult, LauncherConnection } from '../agent/launcher-connection.ts'

interface Host {
  readonly launcher: Pick<LauncherConnection, 'run'>
  readonly lanes: number
  children: number
}

/** The local parallelism of one link: each lane is the right to run one child of a waiting stand-in. */
export class Lanes {
  readonly #hosts = new Set<Host>()
  readonly #queue = new Set<() => void>()
  readonly #changed: () => void
  #total = 0
  #used = 0

  /** `changed` is called when `wanted` or `room` may have changed. */
  constructor(changed: () => void) {
    this.#changed = changed
  }

  /** The jobs that have a lane or wait for one. */
  get wanted(): number {
    return this.#used + this.#queue.size
  }

  /** Free lanes; negative if jobs wait. */
  get room(): number {
    return this.#total - this.wanted
  }

  /** Adds the lanes of a stand-in. Returns a function that removes them. */
  add(launcher: Host['launcher'], lanes: number): () => void {
    const host = { launcher, lanes, children: 0 }
    this.#hosts.add(host)
    this.#total += lanes
    this.#serve()
    return () => {
      if (this.#hosts.delete(host)) this.#total -= lanes
    }
  }

  /** Runs `work` in a lane, first come, first served. */
  async hold<T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted()
    await new Promise<void>((resolve, reject) => {
      const onAbort = () => {
        this.#queue.delete(start)
        reject(signal.reason)
      }
      const start = () => {
        signal.removeEventListener('abort', onAbort)
        resolve()
      }
      signal.addEventListener('abort', onAbort, { once: true })
      this.#queue.add(start)
      this.#serve()
    })
    try {
      return await work()
    } finally {
      this.#used -= 1
      this.#serve()
    }
  }

  /** Runs a child of the least busy stand-in. Undefined if it could not be started. */
  async run(request: ChildRequest): Promise<ChildResult | undefined> {
    const [host] = [...this.#hosts].sort((a, b) => a.children / a.lanes - b.children / b.lanes)
    if (host === undefined) return undefined
    host.children += 1
    try {
      return await host.launcher.run(request)
    } finally {
      host.children -= 1
    }
  }

  #serve(): void {
    for (const start of this.#queue) {
      if (this.#used >= this.#total) break
      this.#queue.delete(start)
      this.#used += 1
      start()
    }
    this.#changed()
  }
}
