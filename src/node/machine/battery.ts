import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import { ifThere } from '../../base/if-there.ts'
import { namesIn } from '../../base/names-in.ts'
import type { ToolchainProcesses } from '../../toolchain/toolchain-process.ts'

const SUPPLIES = '/sys/class/power_supply'

/** How long an answer of `pmset` is used. */
const PMSET_FRESH_MS = 30_000

/** Returns a function that tells whether this machine is running on battery. On macOS it gives the last answer, and asks again in the background. */
export function batteryWatch(
  { clock, processes }: { readonly clock: Pick<Clock, 'now'>; readonly processes: ToolchainProcesses },
  platform: NodeJS.Platform = process.platform,
): () => boolean {
  if (platform !== 'darwin') return () => onBattery()
  let isOnBattery = false
  let askedAt = Number.NEGATIVE_INFINITY
  return () => {
    if (clock.now() - askedAt >= PMSET_FRESH_MS) {
      askedAt = clock.now()
      void askBattery(processes, platform).then((answer) => {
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
): Promise<boolean> {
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
