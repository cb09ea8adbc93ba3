import { withDeadline } from '../../../base/async/deadline.ts'
import { SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { ChildResult } from '../../../execution/calls/launcher-connection.ts'
import { noting } from '../../../inputs/dependencies.ts'
import { executableFor } from '../../../toolchain/toolchain-driver.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { readingOptions } from '../calls/reading-options.ts'
import type { CcComponents } from '../components.ts'
import type { QueriedCompile } from './concrete-call.ts'

/** Preprocessing takes seconds at most. This ends a run that waits for a pipe. */
const QUERY_MAX_MS = 120_000

/** The arguments that run a call's preprocessor with `mode`, by default with all options that affect it. */
export function preprocessorArgs(
  invocation: CompileInvocation,
  mode: readonly string[],
  options = readingOptions(invocation),
): readonly string[] {
  return [...options, ...mode, '-x', invocation.language, invocation.source]
}

/**
 * Runs a call's compiler with `args`, to learn what the compile reads. It is the node's own child, so it can outlive
 * the launcher, and cannot consume the user's stdin. Undefined if it did not run to its end. Never rejects.
 */
export async function queryPreprocessor(
  { clock, lightSlots, runInNode, toolchains }: CcComponents,
  { call: { hello, launcher }, toolchain }: QueriedCompile,
  args: readonly string[],
  signal: AbortSignal,
): Promise<ChildResult | undefined> {
  noting()?.addObstacle('each plan has to run the preprocessor')
  if (launcher?.isRecording) return undefined
  const { compiler, calledAs = compiler, cwd, env } = hello
  const argv = [calledAs, ...args]
  const init = { cwd, env, maxBytes: SOURCE_MAX_BYTES }
  const run = async (until: AbortSignal) => {
    // The build may have gone on, and put another program in the compiler's place.
    const executable = executableFor(compiler, toolchain.driver)
    if ((await toolchains.byDriver(compiler))?.id !== toolchain.id) return undefined
    return runInNode(argv, { ...init, executable }, until)
  }
  return lightSlots
    .acquire(signal)
    .then((slot) => withDeadline(clock, QUERY_MAX_MS, signal, run).finally(slot.release))
    .catch(() => undefined) // It was cancelled or took too long, and the caller does without the answer.
}
