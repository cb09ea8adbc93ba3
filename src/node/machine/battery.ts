import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import { ifThere } from '../../base/if-there.ts'
import { namesIn } from '../../base/names-in.ts'
import type { ToolchainProcesses } from '../../toolchain/toolchain-process.ts'

const SUPPLIES = '/sys/class/power_supply'

/** How long the answer of a program is used. */
const ANSWER_FRESH_MS = 30_000

export interface BatteryComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly processes: ToolchainProcesses
  /** On Windows, this program reads the power source. */
  readonly sandboxHelper?: string
}

/** Returns a function that tells whether this machine is running on battery. On macOS and Windows it gives the last answer, and asks again in the background. */
export function batteryWatch(
  { clock, processes, sandboxHelper }: BatteryComponents,
  platform: NodeJS.Platform = process.platform,
): () => boolean {
  if (platform !== 'darwin' && platform !== 'win32') return () => onBattery()
  let isOnBattery = false
  let askedAt = Number.NEGATIVE_INFINITY
  return () => {
    if (clock.now() - askedAt >= ANSWER_FRESH_MS) {
      askedAt = clock.now()
      void askBattery(processes, platform, sandboxHelper).then((answer) => {
        isOnBattery = answer
      })
    }
    return isOnBattery
  }
}

/** Whether this machine is running on battery at this moment. False if unknown. */
export async function askBattery(
  processes: ToolchainProcesses,
  platform: NodeJS.Platform = process.platform,
  sandboxHelper?: string,
): Promise<boolean> {
  if (platform === 'win32' && sandboxHelper !== undefined)
    return (await processes.ask([sandboxHelper, 'power'], { cwd: '/', env: {} }))?.stdout === 'battery'
  if (platform !== 'darwin') return onBattery()
  const answer = await processes.ask(['/usr/bin/pmset', '-g', 'batt'], { cwd: '/', env: {} })
  return answer?.stdout.includes("drawing from 'Battery Power'") === true
}

/** Whether this Linux machine is running on battery. False if unknown. */
export function onBattery(folder = SUPPLIES): boolean {
  const supplies = namesIn(folder).map((name) => ({
    type: fact(folder, name, 'type'),
    online: fact(folder, name, 'online'),
    status: fact(folder, name, 'status'),
    scope: fact(folder, name, 'scope'),
  }))
  if (supplies.some(({ type, online }) => type !== 'Battery' && online === '1')) return false
  // Ignore the batteries of peripherals, such as a mouse.
  return supplies.some(
    ({ type, status, scope }) => type === 'Battery' && status === 'Discharging' && scope !== 'Device',
  )
}

function fact(folder: string, name: string, file: string): string | undefined {
  return ifThere(() => readFileSync(join(folder, name, file), 'utf8').trim())
}
