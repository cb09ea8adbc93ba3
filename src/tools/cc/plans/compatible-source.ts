import { preprocessedFiles } from '../../../action/line-markers.ts'
import type { LocalReason } from '../../../action/local-reason.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { Action, DiagnosticsReader } from '../../../contract/action.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { ChildResult } from '../../../execution/calls/launcher-connection.ts'
import { type Shipment, textShipment } from '../../../execution/remote/shipment.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { reportsTimeMacro, TIME_WARNING } from '../calls/time-macros.ts'
import { preprocessArgs, syntaxCheckArgs, textPath } from '../compatible/commands.ts'
import { compatibleText } from '../compatible/compatible-text.ts'
import type { CcComponents } from '../components.ts'
import { assemblerInputsInC } from '../preprocessed/assembler-inputs.ts'
import { runCompiler, runPreprocessor } from './local-preprocessor.ts'
import type { PreprocessorInit, PreprocessorRun } from './preprocessor-run.ts'
import type { ResultCheck } from './result-check.ts'

/** A source as the client's compiler has expanded it. */
export interface ExpandedSource extends Pick<ChildResult, 'cpuMs' | 'isElapsed'>, Pick<PreprocessorRun, 'isGrouped'> {
  readonly shipment: Shipment
  /** The dependency file that preprocessing wrote, if any. Undefined if another call may have written it. */
  readonly written: ReadonlyMap<string, Uint8Array> | undefined
  /** Whether the preprocessor or the driver printed a warning. */
  readonly warned: boolean
  /** On the monotonic clock. */
  readonly madeAt: number
}

/** Expands a source locally for compatible compilers. */
export async function expandSource(
  components: CcComponents,
  call: Call,
  { invocation, toolchain, triple }: Pick<PreprocessorInit, 'invocation' | 'toolchain'> & { readonly triple: string },
  { command, inputs }: Action,
  check: ResultCheck,
): Promise<ExpandedSource | LocalReason> {
  const { clock, privacy } = components
  const others = command.outputs.slice(1)
  const tree = inputs?.kind === 'tree' ? inputs.tree : undefined
  const { mayCheckTime } = check.report
  const run = await runPreprocessor(components, call, {
    invocation,
    toolchain,
    mode: [],
    argsFor: (given) => [...(mayCheckTime ? [TIME_WARNING] : []), ...preprocessArgs(given)],
    others,
  })
  const { child, others: written, isGrouped } = run ?? {}
  if (child?.overflowed) return 'input-too-large'
  if (child?.exitCode !== 0) return 'preprocess-failed'
  if (mayCheckTime && reportsTimeMacro(child.stderr)) return 'tells-time'
  if (mayCheckTime) check.report.noteNoTime()
  check.noteText(preprocessedFiles(child.stdout))
  const reason = privacy.ofFilesRead(call, [invocation.source, ...preprocessedFiles(child.stdout)], tree)
  if (reason !== undefined) return reason
  const assembled = tree === undefined && assemblerInputsInC(asBuffer(child.stdout).toString('latin1'))
  if (assembled && ('unclearAt' in assembled || assembled.inputs.length > 0)) return 'assembler-input'
  const text = compatibleText(child.stdout, triple)
  if (text.kind === 'local') return text.reason
  const shipment = await textShipment(textPath(invocation), text.bytes)
  return {
    madeAt: clock.now(),
    shipment,
    written,
    isGrouped,
    warned: child.stderr.length > 0,
    cpuMs: child.cpuMs,
    isElapsed: child.isElapsed,
  }
}

/** The local compiler's own diagnostics, at a fraction of a compile's cost. Undefined if only a compile can report them. */
export async function checkSyntax(
  components: CcComponents,
  call: Call,
  invocation: CompileInvocation,
  { format }: Pick<DiagnosticsReader, 'format'>,
): Promise<{ readonly stderr: Uint8Array; readonly cpuMs: number } | undefined> {
  const args = [...(format?.args ?? []), ...syntaxCheckArgs(invocation)]
  const child = await runCompiler(components, call, args, PRINTED_MAX_BYTES)
  if (child?.exitCode !== 0 || child.overflowed || (format === undefined && child.stderr.length > 0)) return undefined
  // An option that a syntax check does not use may well be used by the compile.
  return Buffer.from(child.stderr).includes('argument unused during compilation') ? undefined : child
}
