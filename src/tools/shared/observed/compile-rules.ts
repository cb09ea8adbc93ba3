import { asBuffer } from '../../../base/data/bytes.ts'
import { bytesOf } from '../../../base/data/content.ts'
import { ACTION_PRINTED_MAX_BYTES } from '../../../base/limits/cache-limits.ts'
import { isPrecompiledName } from '../../../base/paths/file-name.ts'
import type { CompileResult } from '../../../cache/compile-result.ts'
import type { Uncached } from '../../../cache/uncached.ts'
import { type Fact, LARGE_SCAN_MIN_BYTES, type PathTable } from '../../../inputs/path-table.ts'
import { LISTED_INPUTS_MAX, type ListedKey, namesAmong } from '../input-lists.ts'
import type { Observation, ObservedAction } from './observed-action.ts'
import { entryAt } from './observed-paths.ts'

/** The key for the result of a C, C++ or CUDA compiler, or why that is unfit for the cache. */
export async function identifyCompile(
  table: PathTable,
  observed: ObservedAction,
  result: CompileResult,
  { accesses, variables, seesTimes, seesTerminal }: Observation,
): Promise<ListedKey | Uncached> {
  const { outputs, recordsTimes } = observed.command
  return (
    objectionTo(result, outputs) ??
    observed.identify(accesses, (paths, pass) => {
      const files = namesAmong(paths, 'file')
      const timed = seesTimes || recordsTimes || files.some((path) => comparesTimes(table, path, pass)) ? files : []
      const terminal = seesTerminal ? (['terminal:stderr'] as const) : []
      return [...variables, ...timed.map((path) => `times:${path}` as const), ...terminal]
    })
  )
}

/** Whether a file makes the compiler look at the times of other files. */
function comparesTimes(table: PathTable, path: string, pass: number): boolean {
  const entry = entryAt(table, path, pass)
  if (isPrecompiledName(path) || path.endsWith('.pcm')) return true
  const isLarge = (entry.stat?.size ?? 0) >= LARGE_SCAN_MIN_BYTES
  if (isLarge && table.head(path, 4).toString('latin1') === '\x7fELF') return false
  return isLarge || table.fact(entry, COMPARES_TIMES) !== false
}

/** The start of a precompiled header or module, which records the times of its sources. */
const PRECOMPILED = /^(?:CPCH|gpch)/

const COMPARES_TIMES: Fact<boolean> = {
  of: (bytes) =>
    PRECOMPILED.test(bytes.toString('latin1', 0, 4)) ||
    (bytes.includes('dependency') &&
      !bytes.includes(0) &&
      /\b(?:GCC|clang)[\s\\]+dependency\b/.test(bytes.toString('latin1'))),
  keptMax: LISTED_INPUTS_MAX,
}

/** A line of a report on times. Diagnostics have a position, and the lines that they quote have a margin. */
const TIME_REPORT = /^(?!.*(?::\d+:|\|)).*\b(?:wall|elapsed|execution time|total time)\b/im

function objectionTo({ outputs, stdout, stderr }: CompileResult, [main = '']: readonly string[]): Uncached | undefined {
  const bytes = bytesOf(outputs.get(main))
  if (bytes === undefined || PRECOMPILED.test(asBuffer(bytes).toString('latin1', 0, 4)))
    return { reason: 'outputs-unclear' }
  if (stdout.length > ACTION_PRINTED_MAX_BYTES) return { reason: 'prints-much' }
  return TIME_REPORT.test(Buffer.concat([stdout, stderr]).toString()) ? { reason: 'reports-times' } : undefined
}
