import type { BuildProgress } from '../../status/build-progress.ts'
import type { ToolchainGap } from '../../status/toolchain-listing.ts'
import { transferProgress } from '../shipping-hints.ts'
import { counted, duration } from '../terminal/wording.ts'

/** `hybridgrid  [#####.....] 104 of 207 · 3 machines · 12 s left` */
export function progressText(
  { compiles, expected, leftMs, running, linking = 0 }: BuildProgress,
  gaps: readonly ToolchainGap[] = [],
): string {
  const machines = Object.keys(running).length
  const parts = [machines === 0 ? undefined : `${counted(machines, 'machine')} at work`]
  if (expected === null || expected === 0) parts.unshift(counted(compiles, 'compile'))
  else {
    const share = Math.min(1, compiles / expected)
    const filled = Math.round(share * BAR)
    parts.unshift(`[${'#'.repeat(filled)}${'.'.repeat(BAR - filled)}] ${Math.min(compiles, expected)} of ${expected}`)
    if (leftMs !== null) parts.push(`${duration(leftMs)} left`)
  }
  if (linking > 0) parts.push(`${counted(linking, 'link')} running`)
  const fetching = gaps.filter(({ state }) => state === 'fetching')
  if (fetching.length > 0) parts.push(`compiler being sent to ${transferProgress(fetching)}`)
  return `hybridgrid  ${parts.filter((part) => part !== undefined).join(' · ')}`
}

const BAR = 20
