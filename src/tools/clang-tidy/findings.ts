import { resolve } from 'node:path'
import { scalarOf } from './tidy-config.ts'
import type { TidyReport } from './tidy-report.ts'

/** One warning or error of a report, with its notes. */
export interface TidyFinding {
  /** The path as the compiler spelled it, and the byte offset. Findings are sorted by these. */
  readonly file: string
  readonly offset: number
  readonly absoluteFile: string
  /** Its check and its message, by which repeated findings are recognized. */
  readonly title: string
  /** Its lines on stdout. */
  readonly text: string
  /** Its entry in the exported fixes. */
  readonly entry: string
  /** The byte ranges that its fixes replace. */
  readonly ranges: readonly { readonly file: string; readonly start: number; readonly end: number }[]
  /** Whether it has lost its fix, because that overlapped with another. */
  readonly lostFix: boolean
  readonly isError: boolean
}

/** Pairs the findings that a report prints with those that it exports. Undefined if they do not match. */
export function findingsOf({ findings, fixes }: TidyReport): readonly TidyFinding[] | undefined {
  const [, ...entries] = fixes.replace(/\.\.\.\n$/, '').split(/^(?= {2}- DiagnosticName:)/m)
  const texts: string[] = []
  for (const line of findings.split(/(?<=\n)/)) {
    if (FIRST_LINE.test(line.replace(COLOURS, ''))) texts.push(line)
    else texts.push((texts.pop() ?? '') + line)
  }
  const printed = withOwnResets(texts.filter((each) => each !== ''))
  const parsed = entries.flatMap((entry, at) => findingOf(entry, printed[at] ?? '') ?? [])
  return parsed.length === entries.length && entries.length === printed.length ? parsed : undefined
}

const ESCAPE = String.fromCharCode(27)
const COLOURS = new RegExp(`${ESCAPE}\\[[\\d;]*m`, 'g')
const FIRST_LINE = /^(?:.+:\d+:\d+: )?(?:warning|error): .*\[[^\s[\]]+\]\r?\n$/
const RESET = `${ESCAPE}[0m`

/** A finding that ends in a coloured line resets the colour only after the line break, where the next one begins. */
function withOwnResets(texts: readonly string[]): readonly string[] {
  const isReset = (at: number) => texts[at]?.startsWith(`${RESET}${ESCAPE}[1m`) === true
  return texts.map((each, at) => each.slice(isReset(at) ? RESET.length : 0) + (isReset(at + 1) ? RESET : ''))
}

function findingOf(entry: string, text: string): TidyFinding | undefined {
  const [, check, message, written = '', offset] = HEAD.exec(entry) ?? []
  const file = scalarOf(written)
  const folder = scalarOf(/^ {4}BuildDirectory: +(.*)$/m.exec(entry)?.[1] ?? '')
  if (file === undefined || folder === undefined || !text.includes(`[${check}`)) return undefined
  const ranges = [...entry.matchAll(REPLACEMENT)].map(([, path = '', start, length]) => ({
    file: resolve(folder, scalarOf(path) ?? path),
    start: Number(start),
    end: Number(start) + Number(length),
  }))
  return {
    file,
    offset: Number(offset),
    absoluteFile: file === '' ? '' : resolve(folder, file),
    title: `${check} ${message}`,
    text,
    entry,
    ranges,
    lostFix: text.includes('this fix will not be applied'),
    isError: /^.*,-warnings-as-errors\]/.test(text),
  }
}

const HEAD = /^ {2}- DiagnosticName: +'?([^\s',]+).*\n.*\n +Message: +(.*)\n +FilePath: +(.*)\n +FileOffset: +(\d+)\n/
const REPLACEMENT = /^ +- FilePath: +(.*)\n +Offset: +(\d+)\n +Length: +(\d+)\n/gm
