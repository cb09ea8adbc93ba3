import { startRepeating } from '../base/async/repeat.ts'
import type { Slots } from '../base/async/slots.ts'
import type { Clock } from '../base/clock.ts'
import { messageOf } from '../base/errors.ts'
import type { Logger } from '../base/log.ts'
import type { Unavailable } from '../protocols/announcement.ts'
import type { CoLocatedNodes } from '../scheduler/peers/co-located-nodes.ts'
import { toolchainProcesses } from '../toolchain/toolchain-process.ts'
import type { Worker } from '../worker/worker.ts'
import { batteryWatch } from './machine/battery.ts'
import type { NodeBasics } from './node-basics.ts'
import { isPause, type Pause, type PauseFile, pauseFile } from './settings/pause-file.ts'
import type { Settings } from './settings/settings-table.ts'

export interface AvailabilityComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly file: PauseFile
  /** These can change while the node runs. */
  readonly settings: Pick<Settings, 'slots' | 'workOnBattery'>
  readonly onBattery: () => boolean
  /** Whether another user has paused their node on this machine. */
  readonly isPausedByOther: () => boolean
}

/** How soon an unplugged cable or the end of a pause is noticed. */
export const AVAILABILITY_CHECK_MS = 3_000

/** Decides whether this machine takes work from others. */
export class Availability {
  readonly #components: AvailabilityComponents
  readonly #listeners = new Set<() => void>()
  #stopRepeating: (() => Promise<void>) | undefined
  #pause: Pause | null
  #reason: Unavailable | undefined
  #slots = 0

  constructor(components: AvailabilityComponents) {
    this.#components = components
    this.#pause = components.file.read()
    this.update()
  }

  /** Why it offers none of its slots at present. */
  get reason(): Unavailable | undefined {
    return this.#reason
  }

  /** The configured slots, or none while there is a `reason`. */
  get slots(): number {
    return this.#slots
  }

  /** When the current pause ends by itself. */
  get pausedUntil(): number | null {
    return this.#reason === 'paused' ? (this.#pause?.until ?? null) : null
  }

  start(): void {
    this.#stopRepeating ??= startRepeating(this.#components.clock, AVAILABILITY_CHECK_MS, () => this.update())
  }

  async stop(): Promise<void> {
    await this.#stopRepeating?.()
  }

  subscribe(listener: () => void): void {
    this.#listeners.add(listener)
  }

  /** Begins or ends a pause. It applies even if this rejects because it could not be saved. */
  setPause(pause: Pause | null): Promise<void> {
    this.#pause = pause
    this.update()
    return this.#components.file.write(pause)
  }

  /** Looks at the settings, the time and the battery again. */
  update(): void {
    const { log, settings } = this.#components
    const reason = this.#currentReason()
    const slots = reason === undefined ? settings.slots : 0
    if (reason === this.#reason && slots === this.#slots) return
    if (reason !== this.#reason) log.info(reason ? 'taking no work from others' : 'taking work again', { reason })
    this.#reason = reason
    this.#slots = slots
    for (const listener of this.#listeners) listener()
  }

  #currentReason(): Unavailable | undefined {
    const { clock, settings, onBattery, isPausedByOther } = this.#components
    if (this.#pause !== null && clock.wallTime() < (this.#pause.until ?? Number.POSITIVE_INFINITY)) return 'paused'
    if (settings.slots === 0) return undefined
    if (isPausedByOther()) return 'paused-by-another-user'
    return !settings.workOnBattery && onBattery() ? 'on-battery' : undefined
  }
}

/** Starts following the pause, the battery and the setting `slots`. */
export function startAvailability(basics: NodeBasics, coLocated: CoLocatedNodes, sandboxHelper: string): Availability {
  const { clock, stateDirectory, stops } = basics
  const changed = () => availability.update()
  const availability: Availability = new Availability({
    ...basics,
    file: pauseFile(stateDirectory),
    onBattery: batteryWatch({ clock, processes: toolchainProcesses, sandboxHelper, changed }),
    isPausedByOther: () => coLocated.paused,
  })
  stops.add(() => availability.stop())
  availability.start()
  return availability
}

interface FollowingParts {
  readonly availability: Availability
  readonly slots: Slots
  readonly worker: Pick<Worker, 'evictAll'>
  /** Prepares toolchains for peers. It is started when the machine first takes work. */
  readonly offering: { start(): Promise<unknown> }
  readonly changed: () => void
}

/** Applies the machine's availability to its worker, now and whenever it changes. */
export async function followAvailability({ settings }: NodeBasics, parts: FollowingParts): Promise<void> {
  const { availability, slots, worker, offering, changed } = parts
  let started: Promise<unknown> | undefined
  const apply = () => {
    slots.grow(settings.slots - slots.total)
    if (availability.slots > 0) started ??= offering.start()
    else worker.evictAll()
    changed()
  }
  availability.subscribe(apply)
  apply()
  await started
}

/** Answers `hg pause` and `hg resume`. `problem` says why the change could not be saved. */
export async function answerPause(availability: Availability, args: unknown): Promise<{ problem: string | null }> {
  const saving = availability.setPause(isPause(args) ? { until: args.until } : null)
  return { problem: await saving.then(() => null, messageOf) }
}
