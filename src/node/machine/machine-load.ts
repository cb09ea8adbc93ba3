import { startRepeating } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { ANNOUNCE_INTERVAL_MS } from '../../base/limits/limits.ts'
import { busyWithOthers, type CpuTimes, isRunningOut, type Memory, offeredSlots, smoothedLoad } from './load.ts'
import type { MachineCpu } from './machine-cpu.ts'

export interface MachineLoadComponents {
  readonly clock: Clock
  readonly cpu: MachineCpu
  readonly memory: () => Memory
  /** The number of compiles running on this machine, for peers and for local builds. */
  readonly running: () => number
  /** Replaces the measured load, for tests that share their machine. */
  readonly fixedLoad?: number | undefined
  /** Called for each sample in which memory is running out. */
  readonly onLowMemory?: () => void
}

/** Samples the machine's spare capacity once a second. */
export class MachineLoad {
  readonly #components: MachineLoadComponents
  readonly #offer: { readonly slots: number }
  #before: CpuTimes
  #runningBefore = 0
  #stopRepeating: (() => Promise<void>) | undefined
  #measuredLoad = 0

  constructor(components: MachineLoadComponents, offer: { readonly slots: number }) {
    this.#components = components
    this.#offer = offer
    this.#before = components.cpu.times()
  }

  /** Cores in use by anything but our compiles. */
  get loadByOthers(): number {
    return this.#components.fixedLoad ?? this.#measuredLoad
  }

  get freeMemoryBytes(): number {
    return this.#components.memory().freeBytes
  }

  /** Slots to offer now: fewer than configured when memory is short. */
  get slots(): number {
    const { running, memory } = this.#components
    return offeredSlots(this.#offer.slots, running(), memory())
  }

  async start(): Promise<void> {
    this.#stopRepeating ??= startRepeating(this.#components.clock, ANNOUNCE_INTERVAL_MS, () => this.#sample())
  }

  async stop(): Promise<void> {
    await this.#stopRepeating?.()
    this.#stopRepeating = undefined
  }

  #sample(): void {
    const { cpu, memory, onLowMemory } = this.#components
    const after = cpu.times()
    const running = this.#components.running()
    const newest = busyWithOthers(this.#before, after, cpu.loadCores, (running + this.#runningBefore) / 2)
    this.#measuredLoad = smoothedLoad(this.#measuredLoad, newest)
    this.#before = after
    this.#runningBefore = running
    if (onLowMemory !== undefined && isRunningOut(memory())) onLowMemory()
  }
}
