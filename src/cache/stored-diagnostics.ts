import { ACTION_PRINTED_MAX_BYTES } from '../base/limits/cache-limits.ts'
import type { ActionOutput, ActionResult } from './action-result.ts'
import type { CompileResult } from './compile-result.ts'

/*
 * A result without diagnostics is valid for every format, and one with only plain diagnostics has them in `stderr`.
 * Other formats are stored as outputs under names that no compile writes.
 */

/** A result's diagnostics in the given format, or undefined if they were not stored in that format. */
export function diagnosticsIn(
  { stderr, diagnostics }: Pick<CompileResult, 'stderr' | 'diagnostics'>,
  format: string,
): Uint8Array | undefined {
  if (diagnostics !== undefined) return diagnostics.get(format)
  return stderr.length === 0 || format === '' ? stderr : undefined
}

/** A result whose stderr is in this format. Diagnostics that are too long for the result's own record become a blob, too. */
export function withDiagnosticsIn<Result extends CompileResult>(result: Result, format: string): Result {
  const { stdout, stderr } = result
  if (stderr.length === 0 || (format === '' && stdout.length + stderr.length <= ACTION_PRINTED_MAX_BYTES)) return result
  return { ...result, stderr: NOTHING, diagnostics: new Map([[format, result.stderr]]) }
}

/** Merges the diagnostics of two results of one compile. If there are too many formats, the newer result's win. */
export function mergedDiagnostics(result: CompileResult, existing: CompileResult): CompileResult {
  const diagnostics = new Map([...diagnosticsOf(result), ...diagnosticsOf(existing)].slice(0, FORMATS_MAX))
  return diagnostics.size > diagnosticsOf(result).length ? { ...result, stderr: NOTHING, diagnostics } : result
}

function diagnosticsOf({ stderr, diagnostics }: CompileResult): readonly (readonly [string, Uint8Array])[] {
  if (diagnostics !== undefined) return [...diagnostics]
  return stderr.length === 0 ? [] : [['', stderr]]
}

/** Enough for terminals and pipes, each with and without UTF-8, plus custom colours. */
const FORMATS_MAX = 6

const NOTHING = new Uint8Array()

/** No real output has a name with this prefix. */
const PREFIX = '\x01stderr\x01'

/** The output name under which diagnostics in this format are stored. */
export function diagnosticsPath(format: string): string {
  return `${PREFIX}${format}`
}

/** The format of the diagnostics that an output holds, or undefined for a real file. */
export function formatOf({ path }: Pick<ActionOutput, 'path'>): string | undefined {
  return path.startsWith(PREFIX) ? path.slice(PREFIX.length) : undefined
}

/** Whether `result` has diagnostics in every format that `known` has, and in at least one more. */
export function hasMoreDiagnostics(result: ActionResult, existing: ActionResult): boolean {
  const formats = formatsIn(result)
  const before = formatsIn(existing)
  return before.length > 0 && formats.length > before.length && before.every((format) => formats.includes(format))
}

function formatsIn({ outputs, stderr }: ActionResult): readonly string[] {
  return [...(stderr.length > 0 ? [''] : []), ...outputs.flatMap((output) => formatOf(output) ?? [])]
}
