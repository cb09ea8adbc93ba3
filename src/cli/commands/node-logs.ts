import { open, stat } from 'node:fs/promises'
import { pause } from '../../base/async/repeat.ts'
import { parseJson } from '../../base/data/json.ts'
import { printable, printableLines } from '../../base/data/printable.ts'
import { fields, number, text } from '../../base/data/shape.ts'
import { wholeNumber } from '../../node/settings/setting-kinds.ts'
import { dayOf } from '../../status/history/day-counts.ts'
import { type Command, option } from '../command.ts'
import { commandFailed } from '../exit-codes.ts'
import { logFile } from '../nodes/state-directory.ts'
import { numberFlag } from '../number-flag.ts'
import { type Paint, PLAIN, paintFor } from '../terminal/paint.ts'
import { timeOfDay } from '../terminal/wording.ts'

const LINES_MAX = 100_000
const LINES_SHOWN = 50
/** The polling interval for `--follow`. */
const FOLLOW_MS = 250
/** How much of the log's end is read to find its last lines; a line is about 200 bytes. */
const TAIL_BYTES = 4 * 1024 * 1024

export const nodeLogs: Command = {
  words: ['node', 'logs'],
  verbatim: true,
  summary: 'show the log of this machine’s node',
  flags: [
    option('--lines N', `the last N lines (default: ${LINES_SHOWN})`),
    option('--follow, -f', 'keep printing new lines'),
  ],
  run: async ({ flags }, { stateDirectory, terminal, clock, env, interrupted }) => {
    const paint = paintFor(terminal.columns, env)
    const lines = numberFlag('lines', flags.lines, wholeNumber(0, LINES_MAX)) ?? LINES_SHOWN
    const path = logFile(stateDirectory)
    let at = await sizeOf(path)
    if (at === undefined) {
      throw commandFailed(`there is no log in ${stateDirectory}`, 'start a node with `hg node start`')
    }
    const tail = linesOf(await readFrom(path, Math.max(0, at - TAIL_BYTES), at))
    for (const line of lines === 0 ? [] : tail.slice(-lines)) terminal.out(`${shownLine(line, paint)}\n`)
    while (flags.follow === true && !interrupted.aborted) {
      await pause(clock, FOLLOW_MS, interrupted)
      const size = (await sizeOf(path)) ?? 0
      if (size < at) at = 0 // The log was rotated.
      const added = await readFrom(path, at, size)
      const complete = added.subarray(0, added.lastIndexOf('\n') + 1)
      at += complete.length
      for (const line of linesOf(complete)) terminal.out(`${shownLine(line, paint)}\n`)
    }
  },
}

/** The last lines of the log, unformatted; empty if there is no log. */
export async function lastLogLines(stateDirectory: string, count: number): Promise<readonly string[]> {
  const path = logFile(stateDirectory)
  const size = (await sizeOf(path)) ?? 0
  return linesOf(await readFrom(path, Math.max(0, size - TAIL_BYTES), size)).slice(-count)
}

/** Formats a log line as time, level, message and fields. Lines that are not log entries are shown unchanged. */
export function shownLine(line: string, paint: Paint = PLAIN): string {
  const entry = parseJson(line)
  if (!isLogLine(entry)) return printableLines(line)
  const { time, level, msg, ...rest } = entry
  const at = `${dayOf(time)} ${timeOfDay(time)}.${String(time % 1000).padStart(3, '0')}`
  const details = Object.entries(rest).map(([name, value]) => ` ${name}=${JSON.stringify(value)}`)
  const name = LOG_LEVELS.get(level) ?? String(level)
  const emphasis = name === 'warn' ? paint.warn : name === 'error' || name === 'fatal' ? paint.bad : String
  return `${paint.muted(at)} ${emphasis(name.padEnd(5))} ${printable(msg)}${paint.muted(details.join(''))}`
}

export const isLogLine = fields({ time: number, level: number, msg: text })

function linesOf(bytes: Buffer): readonly string[] {
  return bytes
    .toString()
    .split('\n')
    .filter((line) => line !== '')
}

async function sizeOf(path: string): Promise<number | undefined> {
  return (await stat(path).catch(() => undefined))?.size
}

async function readFrom(path: string, start: number, end: number): Promise<Buffer> {
  if (end <= start) return Buffer.alloc(0)
  await using handle = await open(path)
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(end - start), 0, end - start, start)
  return buffer.subarray(0, bytesRead)
}

/** The names of pino's log levels, by the numbers used in the file. Reading a log does not need pino itself. */
export const LOG_LEVELS: ReadonlyMap<number, string> = new Map([
  [10, 'trace'],
  [20, 'debug'],
  [30, 'info'],
  [40, 'warn'],
  [50, 'error'],
  [60, 'fatal'],
])
