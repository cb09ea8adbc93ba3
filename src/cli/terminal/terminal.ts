import { type Paint, paintFor, safeOutput } from './paint.ts'

/** A command's output: data on `out`, messages on `err`. Both escape control characters, apart from the styles of a `Paint`. */
export interface Terminal {
  out(text: string): void
  err(text: string): void
  /** Writes to `out` unchanged, for sequences that move the cursor or clear the screen. The caller escapes any text. */
  readonly raw?: (text: string) => void
  /** Size of `out` in characters; undefined when it is not a terminal. */
  readonly columns: number | undefined
  readonly rows?: number | undefined
  /** The styles for `err`. */
  readonly errPaint?: Paint
  /** Calls `listener` on each key press if stdin is a terminal. Returns a function that stops listening. */
  readonly onKey?: (listener: (key: string) => void) => () => void
  /** Reads a line from stdin. Undefined at its end, and once `signal` is aborted. */
  readonly readLine?: (signal: AbortSignal) => Promise<string | undefined>
}

const paintOf = (stream: NodeJS.WriteStream): Paint => paintFor(stream.isTTY ? stream.columns : undefined, process.env)

export const processTerminal: Terminal = {
  out: (text) => void process.stdout.write(safeOutput(text, paintOf(process.stdout))),
  err: (text) => void process.stderr.write(safeOutput(text, paintOf(process.stderr))),
  raw: (text) => void process.stdout.write(text),
  get columns() {
    return process.stdout.isTTY ? process.stdout.columns : undefined
  },
  get rows() {
    return process.stdout.isTTY ? process.stdout.rows : undefined
  },
  errPaint: paintOf(process.stderr),
  readLine: async (signal) => {
    const { createInterface } = await import('node:readline')
    const lines = createInterface({ input: process.stdin, terminal: false, signal })
    const line = await new Promise<string | undefined>((resolve) => lines.once('line', resolve).once('close', resolve))
    lines.close()
    return line
  },
  onKey: (listener) => {
    const { stdin } = process
    if (!stdin.isTTY) return () => undefined
    const onData = (bytes: Buffer) => listener(bytes.toString())
    stdin.setRawMode(true)
    stdin.on('data', onData)
    return () => {
      stdin.off('data', onData)
      stdin.setRawMode(false)
      stdin.pause()
    }
  },
}
