import type { DiagnosticsFormat } from '../../../action/diagnostic-format.ts'
import { mayTargetMsvc } from '../../../toolchain/targets.ts'
import type { CompilerFamily, Toolchain } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import type { CompileInvocation } from './invocation.ts'

/** Whether the compiler records its options in the output, even those that only affect diagnostics or how it runs. */
export function recordsOptions(family: CompilerFamily, args: readonly string[]): boolean {
  if (args.some((arg) => arg.startsWith('-flto') || RECORDS.has(arg))) return true
  if (!FAMILIES[family].outputs.recordsOptionsInDebugInfo || args.includes('-gno-record-gcc-switches')) return false
  return args.some((arg) => /^-g(?!no-|z|0$)/.test(arg))
}

/** Whether clang records its command line verbatim in the output. */
export function recordsCommandLine(args: readonly string[]): boolean {
  return args.some((arg) => /^-[fg]record-|^-gcodeview/.test(arg))
}

/** Whether a compile may write CodeView, which records the front end's command line. `target` is the toolchain's. */
export function writesCodeView(args: readonly string[], target: string): boolean {
  return args.some((arg) => arg.startsWith('-g')) && (args.includes('-gcodeview') || mayTargetMsvc(target, args))
}

/** Whether a compile's outputs record the colours and the width that its driver chooses at a terminal. */
export function recordsTerminal({ family, mode, args }: CompileInvocation, { target }: Toolchain): boolean {
  return FAMILIES[family].outputs.mayRecordTerminal && (mode === 'precompile' || writesCodeView(args, target))
}

/** For a compile's key: the options that a terminal adds, if the outputs record them. */
export function terminalFacts(job: {
  readonly invocation: CompileInvocation
  readonly toolchain: Toolchain
  readonly format?: DiagnosticsFormat | undefined
}): readonly string[] {
  return recordsTerminal(job.invocation, job.toolchain) ? (job.format?.args ?? ['unknown format']) : []
}

const RECORDS: ReadonlySet<string> = new Set([
  '-fverbose-asm',
  '-frecord-gcc-switches',
  '-frecord-command-line',
  '-grecord-gcc-switches',
  '-grecord-command-line',
])
