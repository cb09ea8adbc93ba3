import { printable } from '../../../base/data/printable.ts'

const NOTICES_MAX = 64

/** Tells the user once, for each compiler, that `--incremental` has no effect on it. */
export class Notices {
  /** Whether each line has been shown. */
  readonly #lines = new Map<string, boolean>()

  add(compiler: string, why: string): void {
    const line = `--incremental has no effect on ${printable(compiler)}: ${why}`
    if (this.#lines.size < NOTICES_MAX) this.#lines.getOrInsert(line, false)
  }

  /** The lines that are yet to be shown. */
  take(): readonly string[] {
    const lines = [...this.#lines].flatMap(([line, isShown]) => (isShown ? [] : line))
    for (const line of lines) this.#lines.set(line, true)
    return lines
  }
}
