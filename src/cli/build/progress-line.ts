import { isOff } from '../../base/data/switches.ts'
import { programName } from '../../base/programs/program-name.ts'
import { cut } from '../terminal/wording.ts'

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
