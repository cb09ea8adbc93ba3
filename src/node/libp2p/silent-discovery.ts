import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { ANSWERS_MS } from '../../base/limits/discovery-limits.ts'
import { lookAround } from './look-around.ts'
import type { UnreachedPeers } from './unreached-peers.ts'

/** A node that has just answered another query waits a second before it answers again. */
const SEARCH_MS = 1_300
/** A machine that has started is listed within five seconds, however often the list is asked for. */
const SEARCH_INTERVAL_MS = 3_000

export interface SilentDiscoveryComponents {
  readonly clock: Clock
  readonly unreached: Pick<UnreachedPeers, 'heardInOtherMesh'>
}

/** Finds nearby machines for a node that does not announce itself. It uses the network only when it is asked to. */
export class SilentDiscovery {
  readonly #components: SilentDiscoveryComponents
  readonly #stopping = new AbortController()
  #searching: Promise<void> | undefined
  #searchedAt = Number.NEGATIVE_INFINITY

  constructor(components: SilentDiscoveryComponents) {
    this.#components = components
  }

  /** Starts a search unless there has just been one, and resolves when most answers have arrived. */
  async look(): Promise<void> {
    const { clock } = this.#components
    if (clock.now() - this.#searchedAt >= SEARCH_INTERVAL_MS && !this.#stopping.signal.aborted) {
      this.#searchedAt = clock.now()
      this.#searching = this.#search().catch(() => undefined) // The node is stopping.
    }
    await pause(clock, Math.max(0, this.#searchedAt + ANSWERS_MS - clock.now()), this.#stopping.signal)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#searching
  }

  async #search(): Promise<void> {
    const { clock, unreached } = this.#components
    for await (const { advertisement, host } of lookAround(clock, SEARCH_MS, this.#stopping.signal)) {
      unreached.heardInOtherMesh(advertisement, host)
    }
  }
}
