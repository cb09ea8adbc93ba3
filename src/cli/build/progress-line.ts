import { pause } from '../../base/async/repeat.ts'
import { isOff } from '../../base/data/switches.ts'
import { programName } from '../../base/programs/program-name.ts'
import { type BuildProgress, isBuildProgress } from '../../status/build-progress.ts'
import type { ToolchainGap } from '../../status/toolchain-listing.ts'
import type { NodeClient } from '../agent-client.ts'
import { toolchainGapsOf, transferProgress } from '../shipping-hints.ts'
import { counted, cut, duration } from '../terminal/wording.ts'

/** The terminal on which the progress line is drawn. */
export interface Screen {
  write(text: string): void
  /** False while the shell or another job has the terminal. */
  isForeground(): boolean
  /** Calls `listener` each time before Ctrl-Z stops this process. */
  beforeSuspension(listener: () => void): void
  /** The current size. */
  size(): { readonly rows: number; readonly columns: number }
}

/** Moves down, scrolling if necessary. Unlike a line feed, it keeps the column, in which a prompt may have ended. */
const INDEX = '\u001bD'
const SAVE = '\u001b7'
const RESTORE = '\u001b8'

/** A status line in the terminal's last row, outside the scrolling region. It is erased when the build ends. */
export class ProgressLine {
  readonly #screen: Screen
  /** The terminal's height when the last row was reserved. */
  #rows: number | undefined

  constructor(screen: Screen) {
    this.#screen = screen
    screen.beforeSuspension(() => this.end())
  }

  show(text: string): void {
    const { rows, columns } = this.#screen.size()
    if (rows < ROWS_MIN || !this.#screen.isForeground()) return
    // `INDEX` makes room if the cursor is in the last row. A single write keeps build output from interleaving.
    const begin = this.#rows === rows ? '' : `${INDEX}${SAVE}\u001b[1;${rows - 1}r${RESTORE}\u001b[1A`
    this.#rows = rows
    this.#screen.write(`${begin}${SAVE}\u001b[${rows};1H\u001b[2K${cut(text, columns - 1)}${RESTORE}`)
  }

  end(): void {
    if (this.#rows === undefined) return
    const rows = this.#rows
    this.#rows = undefined
    this.#screen.write(`${SAVE}\u001b[r\u001b[${rows};1H\u001b[2K${RESTORE}`)
  }
}

/** Smaller terminals cannot spare a row. */
const ROWS_MIN = 5

/** Whether to show a progress line. Not for commands that draw on the terminal, such as `make menuconfig`. */
export function showsProgress(command: readonly string[], env: NodeJS.ProcessEnv): boolean {
  const isBuilder = /^(?:[gb]?make|mingw32-make|ninja|samu|cmake|meson|scons)$/.test(programName(command[0] ?? ''))
  return (
    isBuilder && !isOff(env.HG_PROGRESS) && env.HG_QUIET === undefined && !command.some((word) => /config/.test(word))
  )
}

/** Shorter builds show no progress line. */
const FIRST_SHOWN_MS = 2_000
const SHOWN_EVERY_MS = 500

type Line = Pick<ProgressLine, 'show' | 'end'>

/** Shows a build's progress while `work` runs. */
export async function withProgress<T>(
  { ask, clock, line }: NodeClient & { readonly line: Line },
  build: string,
  work: () => Promise<T>,
): Promise<T> {
  const over = new AbortController()
  const show = async () => {
    await pause(clock, FIRST_SHOWN_MS, over.signal)
    while (!over.signal.aborted) {
      const progress = await ask('build-progress', isBuildProgress, { build }).catch(() => undefined)
      const gaps = progress === undefined ? [] : await toolchainGapsOf(ask)
      if (progress !== undefined && !over.signal.aborted) line.show(progressText(progress, gaps))
      await pause(clock, SHOWN_EVERY_MS, over.signal)
    }
    line.end()
  }
  const showing = show()
  try {
    return await work()
  } finally {
    over.abort()
    await showing
  }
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
