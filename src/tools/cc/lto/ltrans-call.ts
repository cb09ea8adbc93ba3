import { isDeepStrictEqual } from 'node:util'
import type { LocalReason } from '../../../action/local-reason.ts'
import { baseName } from '../../../base/paths/file-name.ts'
import { parseCommandLine } from '../calls/command-line.ts'

/** A call by which gcc's lto-wrapper compiles one partition (LTRANS). The calls of one link differ only in the number. */
export interface LtransCall {
  /** Without those that name files. */
  readonly options: readonly string[]
  /** What the paths of all the link's partitions begin with. */
  readonly prefix: string
  readonly number: number
  /** The name of the linked program, if the call has it. */
  readonly program: string | undefined
}

/** Undefined for any other call, such as the whole-program analysis. Response files must be expanded. */
export function parseLtransCall(args: readonly string[]): LtransCall | undefined {
  const end = args.lastIndexOf('-fltrans')
  if (args[0] !== '-xlto' || args[1] !== '-c' || end < 0) return undefined
  const [dashO, output, ...inputs] = withoutOptions(args.slice(end + 1), TRUNCATE)
  const [, prefix, digits] = /^(.+)\.ltrans(0|[1-9]\d{0,5})\.o$/s.exec(inputs[0] ?? '') ?? []
  if (prefix === undefined || dashO !== '-o' || inputs.length !== 1) return undefined
  const number = Number(digits)
  if (output !== partitionFiles(prefix, number).output) return undefined
  const given = args.slice(2, end)
  const dumpBase = given.includes('-dumpbase') ? given[given.lastIndexOf('-dumpbase') + 1] : undefined
  const program = /^(.+)\.ltrans\d+(?:\.ltrans)?$/s.exec(baseName(dumpBase ?? ''))?.[1]
  return { options: withoutOptions(given, DUMP_NAMES), prefix, number, program }
}

/** Since gcc 15, the driver empties the input afterwards to save space. */
const TRUNCATE: ReadonlySet<string> = new Set(['-truncate'])
/** They name side files only, and options that write any are refused. */
const DUMP_NAMES: ReadonlySet<string> = new Set(['-dumpdir', '-dumpbase', '-dumpbase-ext'])

function withoutOptions(args: readonly string[], names: ReadonlySet<string>): readonly string[] {
  const kept: string[] = []
  for (let at = 0; at < args.length; at += 1) {
    const arg = args[at] ?? ''
    if (names.has(arg)) at += 1
    else kept.push(arg)
  }
  return kept
}

export interface PartitionFiles {
  readonly input: string
  readonly output: string
}

/** The files of a partition, as lto-wrapper names them. */
export function partitionFiles(prefix: string, number: number): PartitionFiles {
  return { input: `${prefix}.ltrans${number}.o`, output: `${prefix}.ltrans${number}.ltrans.o` }
}

/** The names that workers and the cache know every partition by. Names do not affect the generated code. */
export const PORTABLE_FILES: PartitionFiles = { input: 'lto-partition.o', output: 'lto-partition.ltrans.o' }

/** The arguments that compile a partition. */
export function ltransArgs(options: readonly string[], { input, output }: PartitionFiles): readonly string[] {
  return ['-xlto', '-c', ...options, '-fltrans', '-o', output, input]
}

/** Why a partition with these options may use more files than its input and its output. Undefined if it cannot. */
export function ltransObjection(options: readonly string[]): LocalReason | undefined {
  if (options.some((option) => option.includes('\0') || option.startsWith('@'))) return 'unknown-option'
  // The allowlist judges them as those of a compile.
  const line = parseCommandLine('gcc', [...options, '-c', '-o', 'x.o', 'x.c'], false)
  const reason = line.refusal ?? line.needsTree
  if (reason !== undefined) return reason
  if (line.suffixes.length + line.namedOutputs.length > 0) return 'extra-output'
  const described = line.options.reduce((count, { args }) => count + args.length, 0)
  const isCompile = line.mode === 'object' && described === options.length
  return isCompile && line.namedInputs.length === 0 ? undefined : 'unknown-option'
}

/** The worker's side: whether a peer's arguments compile a partition, and do nothing else. */
export function isPortableLtrans(args: readonly string[]): boolean {
  const options = args.slice(2, -4)
  return isDeepStrictEqual(args, ltransArgs(options, PORTABLE_FILES)) && ltransObjection(options) === undefined
}
