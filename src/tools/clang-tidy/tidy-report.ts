import type { RunResult } from '../../action/runner.ts'
import { parseJson } from '../../base/data/json.ts'
import { count, fields, text } from '../../base/data/shape.ts'

/**
 * How one run of clang-tidy ended. It is the only output of an action, so findings are cached whatever the exit code.
 * The strings have one character for each byte.
 */
export interface TidyReport {
  readonly exitCode: number
  /** What it printed on stderr before the findings, such as `2 warnings generated.` */
  readonly progress: string
  /** Its stdout. */
  readonly findings: string
  /** What it printed on stderr after the findings. */
  readonly totals: string
  /** The contents of the file that `--export-fixes` names. Empty if it is not written. */
  readonly fixes: string
}

type TidyRun = Pick<RunResult, 'exitCode' | 'stdout' | 'stderr'>

/** The report of a run with `--export-fixes=-`. Undefined if clang-tidy crashed or was killed. */
export function reportOf({ exitCode, stdout, stderr }: TidyRun): TidyReport | undefined {
  const [out = '', err = ''] = [stdout, stderr].map((bytes) => Buffer.from(bytes).toString('latin1'))
  if (exitCode === undefined || exitCode > 1 || CRASH.test(err)) return undefined
  const fixesAt = out.lastIndexOf('---\nMainSourceFile:')
  const [findings, fixes] = splitAt(out, fixesAt)
  const [progress, totals] = splitAt(err, err.search(TOTALS))
  return { exitCode, progress, findings, totals, fixes }
}

const CRASH = /^(?:PLEASE submit a bug report|LLVM ERROR|Stack dump:)/m
const TOTALS = /^(?:Suppressed \d+ warnings|\d+ warnings? treated as errors?|Found compiler error)/m

function splitAt(whole: string, at: number): readonly [string, string] {
  return at < 0 ? [whole, ''] : [whole.slice(0, at), whole.slice(at)]
}

/** Whether the source was parsed without errors. On a worker, an error may be due to a header that was not sent. */
export function isClean({ progress, fixes, totals }: TidyReport): boolean {
  const isOnlyCount = /^(?:\d+ warnings? generated\.\r?\n)?$/.test(progress)
  return isOnlyCount && !totals.includes('Found compiler error') && !fixes.includes(' clang-diagnostic-error\n')
}

/** Whether the same inputs would give the same report again. A file that could not be read may be readable next time. */
export function isRepeatable(report: TidyReport): boolean {
  if (isClean(report)) return true
  const isOfCompiler = report.progress.split(/\r?\n/).every((line) => OF_COMPILER.test(line))
  return (
    isOfCompiler && !/cannot open file|error (?:opening|reading)|modified since|no such file/i.test(report.findings)
  )
}

const OF_COMPILER = /^(?:|\d+ (?:warning|error).* generated\.|Error while processing .*)$/

export function encodeReport(report: TidyReport): Uint8Array {
  return Buffer.from(`${JSON.stringify(report)}\n`, 'latin1')
}

/** Undefined if the bytes are no report. */
export function decodeReport(bytes: Uint8Array | undefined): TidyReport | undefined {
  const value = parseJson(Buffer.from(bytes ?? []).toString('latin1'))
  return isReport(value) && value.exitCode <= 1 ? value : undefined
}

const isReport = fields<TidyReport>({ exitCode: count, progress: text, findings: text, totals: text, fixes: text })
