import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { type BuildProgress, isBuildProgress } from '../../status/build-progress.ts'
import type { ToolchainGap } from '../../status/toolchain-listing.ts'
import type { AskAgent } from '../agent-client.ts'
import { toolchainGapsOf, transferProgress } from '../shipping-hints.ts'
import { counted, duration } from '../terminal/wording.ts'
import type { ProgressLine } from './progress-line.ts'

/** Shorter builds show no progress line. */
const FIRST_SHOWN_MS = 2_000
const SHOWN_EVERY_MS = 500

type Line = Pick<ProgressLine, 'show' | 'end'>

/** Shows a build's progress while `work` runs. */
export async function withProgress<T>(
  { ask, clock, line }: { readonly ask: AskAgent; readonly clock: Clock; readonly line: Line },
  build: string,
  work: () => Promise<T>,
): Promise<T> {
  const over = new AbortController()
  const showing = showProgress(ask, clock, line, build, over.signal)
  try {
    return await work()
  } finally {
    over.abort()
    await showing
  }
}

async function showProgress(ask: AskAgent, clock: Clock, line: Line, build: string, over: AbortSignal): Promise<void> {
  await pause(clock, FIRST_SHOWN_MS, over)
  while (!over.aborted) {
    const progress = await ask('build-progress', isBuildProgress, { build }).catch(() => undefined)
    const gaps = progress === undefined ? [] : await toolchainGapsOf(ask)
    if (progress !== undefined && !over.aborted) line.show(progressText(progress, gaps))
    await pause(clock, SHOWN_EVERY_MS, over)
  }
  line.end()
}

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
