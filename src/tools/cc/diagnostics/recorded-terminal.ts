import type { DiagnosticsFormat } from '../../../action/diagnostic-format.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { writesCodeView } from '../calls/recorded-options.ts'
import { FAMILIES } from '../families/families.ts'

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
