import { pause } from '../base/async/repeat.ts'
import { untilAborted } from '../base/async/until-aborted.ts'
import type { Clock } from '../base/clock.ts'
import { messageOf } from '../base/errors.ts'
import { TOOLCHAINS_IDLE_LOOK_MS } from '../base/limits/idle-limits.ts'
import { TOOLCHAIN_IDLE_POLL_MS, TOOLCHAINS_LOOK_MIN_MS, TOOLCHAINS_LOOK_MS } from '../base/limits/limits.ts'
import type { Logger } from '../base/log.ts'
import type { AnyToolchain, ToolchainId } from './toolchain.ts'
import type { ToolchainRegistry } from './toolchain-registry.ts'

export interface ToolchainWatchComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly toolchains: Pick<ToolchainRegistry, 'ofAllTools' | 'byId' | 'look'>
  /** Called when the set of compilers on this machine has changed. */
  readonly changed: () => void
  /** Whether anybody builds or watches, on this machine or on a peer. */
  readonly isNeeded: () => boolean
}

/**
 * Keeps the node's announced toolchains up to date. Local builds notice an upgrade on their own, but peers request only
 * announced toolchains, so without polling a worker's new compiler would never be used. A scan checks hundreds of paths,
 * so it is rare while nobody needs the compilers.
 */
export class ToolchainWatch {
  readonly #components: ToolchainWatchComponents
  #wake = new AbortController()
  #stopping = new AbortController()
  #scan: Promise<void> = Promise.resolve()
  #loop: Promise<void> | undefined
  #isScanPlanned = false
  #scannedAt = Number.NEGATIVE_INFINITY
  #hasSkipped = false

  constructor(components: ToolchainWatchComponents) {
    this.#components = components
  }

  /** Looks up the toolchain that a peer requested. A miss triggers an early rescan, to correct the announcement. */
  async byId(id: ToolchainId, driver?: string): Promise<AnyToolchain | undefined> {
    const found = await this.#components.toolchains.byId(id, driver)
    if (found === undefined) this.#wake.abort(WOKEN)
    return found
  }

  /** Scans at once if a regular scan was skipped. Call it when somebody begins to need the compilers. */
  catchUp(): void {
    if (this.#hasSkipped) void this.scan()
  }

  /** Resolves when the running scan, if any, has ended. */
  scanned(): Promise<void> {
    return this.#scan
  }

  async start(): Promise<void> {
    if (this.#loop !== undefined) return
    this.#stopping = new AbortController()
    this.#wake.abort(WOKEN)
    this.#loop = this.#run(this.#stopping.signal)
  }

  async stop(): Promise<void> {
    this.#stopping.abort(WOKEN)
    this.#wake.abort(WOKEN)
    await this.#loop
    this.#loop = undefined
  }

  /** Scans as soon as the running scan has ended, and resolves when that is done. */
  scan(): Promise<void> {
    const { clock, log, toolchains, changed } = this.#components
    const stopping = this.#stopping.signal
    this.#scannedAt = clock.now()
    this.#hasSkipped = false
    this.#scan = this.#scan.then(async () => {
      if (stopping.aborted) return
      const before = idsOf(toolchains.ofAllTools())
      // The scan may hang on an unresponsive disk.
      await untilAborted(toolchains.look(stopping), stopping).catch((error: unknown) => {
        if (!stopping.aborted) log.warn('the compilers of this machine could not be listed', { why: messageOf(error) })
      })
      if (!stopping.aborted && idsOf(toolchains.ofAllTools()) !== before) changed()
    })
    return this.#scan
  }

  /** Scans as soon as `isReady` returns true. Does nothing while an earlier call is still waiting. */
  async scanWhen(isReady: () => boolean): Promise<void> {
    if (this.#isScanPlanned) return
    this.#isScanPlanned = true
    const stopping = this.#stopping.signal
    while (!isReady() && !stopping.aborted) await pause(this.#components.clock, TOOLCHAIN_IDLE_POLL_MS, stopping)
    this.#isScanPlanned = false
    await this.scan()
  }

  async #run(stopping: AbortSignal): Promise<void> {
    const { clock, isNeeded } = this.#components
    while (!stopping.aborted) {
      const isDue = this.#wake.signal.aborted || clock.now() - this.#scannedAt >= TOOLCHAINS_IDLE_LOOK_MS
      if (isDue || isNeeded()) await this.scan()
      else this.#hasSkipped = true
      if (stopping.aborted) return
      this.#wake = new AbortController()
      await pause(clock, TOOLCHAINS_LOOK_MIN_MS, stopping)
      const restMs = TOOLCHAINS_LOOK_MS - TOOLCHAINS_LOOK_MIN_MS
      await pause(clock, restMs, this.#wake.signal)
    }
  }
}

/** A shared abort reason. Without one, each `abort` call creates an error with a stack trace. */
const WOKEN = new Error('woken early')

function idsOf(toolchains: readonly AnyToolchain[]): string {
  return toolchains
    .map(({ id }) => id)
    .sort()
    .join()
}
