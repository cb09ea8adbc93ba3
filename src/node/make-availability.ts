import type { Slots } from '../base/async/slots.ts'
import { messageOf } from '../base/errors.ts'
import type { CoLocatedNodes } from '../scheduler/peers/co-located-nodes.ts'
import { toolchainProcesses } from '../toolchain/toolchain-process.ts'
import type { Worker } from '../worker/worker.ts'
import { Availability } from './availability.ts'
import { batteryWatch } from './machine/battery.ts'
import type { NodeBasics } from './node-basics.ts'
import { isPause, pauseFile } from './settings/pause-file.ts'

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

export interface FollowingParts {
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
