import { PLAIN_FORMAT } from '../../action/diagnostic-format.ts'
import { announcedReason, type LocalReason, type ReasonText, withCause } from '../../action/local-reason.ts'
import { EXIT_NO_FALLBACK } from '../../base/launcher/launcher-constants.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { STDOUT_NAME } from '../../base/paths/file-name.ts'
import { toolOf } from '../../base/programs/tool-names.ts'
import { withStdoutAsOutput } from '../../cache/compile-result.ts'
import { UNPROVEN, type Uncached } from '../../cache/uncached.ts'
import type {
  CapturedEnd,
  Executor,
  Finished,
  Job,
  PreparedRun,
  PrepareLocalRun,
  Writing,
} from '../../contract/action.ts'
import type { LauncherCall } from '../calls/call.ts'
import { type LauncherConnection, printAll } from '../calls/launcher-connection.ts'
import { slotFor } from '../calls/suspension.ts'
import type { ExecutorComponents } from './components.ts'
import { reserveForOutputs, watchOutputs } from './pending-outputs.ts'

/** Has the launcher run the user's own compiler, and captures the result if it may be stored. */
export function localExecutor(components: ExecutorComponents): Executor {
  return {
    async execute(job, signal) {
      const { call, policy, reader, prepareLocalRun, hintFor } = job
      const { launcher } = call
      const { localReason: reason = 'internal', localCause: cause, light = false } = policy
      if (launcher === undefined) return { kind: 'declined', reason }
      // At a terminal, a compiler whose diagnostics format is unknown needs the real stderr.
      const canCapture = reader.format !== undefined || !call.hello.stderrIsTerminal
      const captures = job.onResult !== undefined && !policy.cache?.remoteOnly && canCapture
      const run = async (writing: Writing, prepared: Prepared) => {
        job.caching?.watchInputs()
        if (job.capture) return job.capture({ launcher, writing, onResult: job.onResult })
        return runCaptured(components, job, launcher, writing, prepared)
      }
      const capture =
        captures || job.capture ? { outputs: job.action.localOutputs ?? job.action.command.outputs, run } : undefined
      const local = { reason, cause, light, capture, prepareLocalRun, hintFor }
      const finished = await runLocally(components, { ...call, launcher }, local, signal)
      if (capture !== undefined || job.onResult === undefined) return finished
      return { ...finished, uncached: { reason: canCapture ? 'also-links' : 'terminal' } }
    },
  }
}

type Prepared = Pick<PreparedRun, 'command' | 'run'>

const AS_CALLED: Prepared = { command: (argv) => argv }

export interface LocalRun {
  readonly reason: LocalReason
  readonly cause?: string | undefined
  readonly light: boolean
  readonly prepareLocalRun?: PrepareLocalRun | undefined
  readonly hintFor?: Job['hintFor']
  /** Runs the compiler as a child. Without it, the launcher becomes the compiler. */
  readonly capture?:
    | { readonly outputs: readonly string[]; run(writing: Writing, prepared: Prepared): Promise<CapturedEnd> }
    | undefined
}

/** Runs a call's own command line in a local slot. */
export function runLocally(
  components: ExecutorComponents,
  call: LauncherCall,
  run: LocalRun,
  signal: AbortSignal,
): Promise<Finished> {
  const work = () => runInSlot(components, call, run, signal)
  return call.localLimit?.hold(work, signal) ?? work()
}

async function runInSlot(
  { clock, localSlots, lightSlots, pendingOutputs, namedPaths, reasonText }: ExecutorComponents,
  call: LauncherCall,
  { reason, cause, light, capture, prepareLocalRun, hintFor }: LocalRun,
  signal: AbortSignal,
): Promise<Finished> {
  const { launcher, options, times } = call
  const finished = { kind: 'finished', place: { at: 'local', reason, ...(cause && { cause }) } } as const
  const text = reasonText(reason, toolOf(call.hello.compiler), cause)
  if (!options.fallback && !text.isExpected) {
    await refuseFallback(launcher, reason, text, cause)
    return finished
  }
  const begun = clock.now()
  const slot = await slotFor(launcher, light ? lightSlots : localSlots, signal)
  times.at = 'here'
  times.atSince = clock.wallTime()
  const { compiler, args, cwd } = launcher.hello
  const writing = pendingOutputs.begin(cwd, capture?.outputs ?? namedPaths(compiler, args).outputs)
  let prepared: PreparedRun | undefined
  try {
    prepared = await prepareLocalRun?.(slot)
    const { command } = prepared ?? AS_CALLED
    if (options.announces) launcher.print('stderr', announcedReason(reason, text, cause))
    const hint = options.announces ? hintFor?.(reason) : undefined
    if (hint !== undefined) launcher.print('stderr', `  hint: ${hint}\n`)
    if (capture !== undefined) return { ...finished, ...(await capture.run(writing, prepared ?? AS_CALLED)) }
    await launcher.become(command([compiler, ...args]))
    return finished
  } finally {
    writing.end()
    slot.release()
    times.localMs = clock.now() - begun
    if (prepared !== undefined) await prepared.end()
  }
}

/** Fails a call because `--no-fallback` forbids a local compile. */
export async function refuseFallback(
  launcher: LauncherConnection,
  reason: LocalReason,
  { why }: ReasonText,
  cause?: string,
): Promise<void> {
  launcher.print('stderr', `hgbuild: error: not compiled in the mesh: ${withCause(why, cause)} (${reason})\n`)
  launcher.print('stderr', '  hint: without --no-fallback it would have been compiled locally\n')
  await launcher.exit(EXIT_NO_FALLBACK)
}

/** Runs the compiler as a child of the launcher, reports its result to the job, and ends the launcher as the compiler ended. */
async function runCaptured(
  { clock, costs, memory, relativeSpeeds, treeFiles, privacy }: ExecutorComponents,
  { call, action, policy, reader, remote, onResult, resultMemory }: Job,
  launcher: LauncherConnection,
  writing: Writing,
  { command, run: runInSteps }: Prepared,
): Promise<CapturedEnd> {
  const { compiler, args, cwd } = launcher.hello
  const { outputs: names } = action.command
  const begun = clock.now()
  const files = names.filter((name) => name !== STDOUT_NAME)
  const freshOutputs = watchOutputs(
    treeFiles,
    cwd,
    action.localOutputs ?? files,
    clock.wallTime(),
    files,
    policy.cache?.outputMaxBytes,
  )
  const { ownFormat: format = PLAIN_FORMAT } = reader
  const argv = command([compiler, ...format.args, ...(action.localArgs ?? []), ...args])
  const run = runInSteps ?? ((request) => launcher.run(request))
  const child = await run({ argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES })
  if (child === undefined || child.overflowed) {
    await launcher.become(command([compiler, ...args]))
    return { uncached: child?.overflowed ? { reason: 'prints-much' } : UNPROVEN }
  }
  const { exitCode, stdout, cpuMs } = child
  // A compiler that has waited for its steps on peers would make this machine look slow.
  if (runInSteps === undefined) relativeSpeeds.noteLocal(cpuMs, clock.now() - begun)
  // Otherwise compiles that look too short to send would never correct that estimate.
  if (exitCode === 0 && remote !== undefined && !policy.light) costs.learn(action.size, cpuMs)
  if (exitCode === 0 && action.size.isHeavy) memory.learn(action.size, child.maxRssBytes ?? 0)

  // The outputs are read before the launcher exits, because the build's next step may change them.
  const hasRoom =
    exitCode !== 0 ||
    (await reserveForOutputs(
      { files: treeFiles, memory: resultMemory },
      cwd,
      action.localOutputs ?? files,
      launcher.closed,
    ))
  const outputs = hasRoom
    ? writing.unlessShared(() =>
        exitCode === 0 || policy.cache?.isProbe ? freshOutputs(exitCode) : new Map<string, Uint8Array>(),
      )
    : undefined
  let uncached: Uncached | undefined = outputs === undefined ? { reason: 'outputs-unclear' } : undefined
  if (outputs !== undefined && exitCode !== undefined) {
    if (policy.cache?.isPrivate) privacy.noteOutputs(call, outputs)
    // Diagnostics from a translation that other machines lack are not for them. Failures stay on this machine anyway.
    const mayShare =
      exitCode !== 0 ||
      child.stderr.length === 0 ||
      reader.format === undefined ||
      (await reader.isCommon(child.stderr))
    const result = withStdoutAsOutput(names, { outputs, stdout, stderr: child.stderr, costMs: cpuMs })
    if (mayShare) await onResult?.({ result, exitCode, format, readFrom: 'files' })
    else uncached = { reason: 'messages-unrepeatable' }
  }

  const stderr = await reader.showOwn(child.stderr)
  if (stderr === undefined) {
    await launcher.become(command([compiler, ...args]))
  } else {
    printAll(launcher, { stdout, stderr })
    await launcher.exit(exitCode ?? 128 + (child.signal ?? 0))
  }
  return { exitCode, uncached }
}
