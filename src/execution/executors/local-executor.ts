import { PLAIN_FORMAT } from '../../action/diagnostic-format.ts'
import { announcedReason, type LocalReason, type ReasonText, withCause } from '../../action/local-reason.ts'
import { EXIT_NO_FALLBACK } from '../../base/launcher/launcher-constants.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { STDOUT_NAME } from '../../base/paths/file-name.ts'
import { toolOf } from '../../base/programs/tool-names.ts'
import { withStdoutAsOutput } from '../../cache/compile-result.ts'
import { UNPROVEN, type Uncached } from '../../cache/uncached.ts'
import type { Executor, Finished, Job, Outcome, Produced } from '../../contract/action.ts'
import type { DirectRun, LocalEnd, LocalRunner, RunChanges } from '../../contract/local-run.ts'
import type { LauncherCall } from '../calls/call.ts'
import { type ChildResult, type LauncherConnection, printAll, showsOrder } from '../calls/launcher-connection.ts'
import { slotFor } from '../calls/suspension.ts'
import { compileInPlace } from './compile-in-place.ts'
import type { ExecutorComponents } from './components.ts'
import type { OpenSteps } from './inner-calls.ts'
import { reserveForOutputs, watchOutputs } from './pending-outputs.ts'
import { Transcript } from './transcript.ts'

/** Has the launcher run the user's own compiler, and captures the result if it may be stored. */
export function localExecutor(components: ExecutorComponents): Executor {
  return {
    async execute(job, signal) {
      const { call, action, policy, reader, runLocally, hintFor } = job
      const { launcher } = call
      const { localReason: reason = 'internal', localCause: cause, light = false } = policy
      if (launcher === undefined) return runWithoutLauncher(components, job, reason, signal)
      // At a terminal, a compiler whose diagnostics format is unknown needs the real stderr.
      const canCapture = reader.format !== undefined || !call.hello.stderrIsTerminal
      const captures = job.onResult !== undefined && !policy.cache?.remoteOnly && canCapture
      const outputs = action.localOutputs ?? (captures ? action.command.outputs : undefined)
      const local = { reason, cause, light, outputs, captured: captures ? job : undefined, runLocally, hintFor }
      const finished = await runThroughLauncher(components, { ...call, launcher }, local, signal)
      if (captures || job.onResult === undefined) return finished
      return { ...finished, uncached: { reason: canCapture ? 'also-links' : 'terminal' } }
    },
  }
}

/** Runs a guess whose steps go to peers. Until the first of them, it only preprocesses. */
async function runWithoutLauncher(
  components: ExecutorComponents,
  job: Job,
  reason: LocalReason,
  signal: AbortSignal,
): Promise<Outcome> {
  const turn = await job.awaitTurn?.()
  if (turn === undefined) return { kind: 'declined', reason }
  const slot = await components.lightSlots.acquire(signal).finally(() => turn.release())
  const produced = await compileInPlace(components, job, signal, slot).finally(() => slot.release())
  signal.throwIfAborted()
  if (produced?.readFrom === undefined) return { kind: 'declined', reason }
  await job.onResult?.(produced)
  return { kind: 'finished', place: { at: 'local', reason }, exitCode: produced.exitCode, result: produced.result }
}

export interface LocalRun extends Pick<Job, 'runLocally' | 'hintFor'> {
  readonly reason: LocalReason
  readonly cause?: string | undefined
  readonly light: boolean
  /** By default, those that the command line names. */
  readonly outputs?: readonly string[] | undefined
  /** The job that wants the result. Without it, the launcher becomes the compiler. */
  readonly captured?: Job | undefined
}

/** Runs a call's own command line in a local slot. */
export function runThroughLauncher(
  components: ExecutorComponents,
  call: LauncherCall,
  run: LocalRun,
  signal: AbortSignal,
): Promise<Finished> {
  const work = () => runInSlot(components, call, run, signal)
  return call.localLimit?.hold(work, signal) ?? work()
}

async function runInSlot(
  components: ExecutorComponents,
  call: LauncherCall,
  { reason, cause, light, outputs, captured, runLocally, hintFor }: LocalRun,
  signal: AbortSignal,
): Promise<Finished> {
  const { clock, localSlots, lightSlots, pendingOutputs, innerCalls, namedPaths, reasonText } = components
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
  const writing = pendingOutputs.begin(cwd, outputs ?? namedPaths(compiler, args).outputs)
  const steps = innerCalls.open({ call }, slot)
  const direct = { launcher, writing, onResult: captured?.onResult }
  const runner: LocalRunner = {
    captures: captured !== undefined,
    direct,
    async run(changes = {}) {
      if (captured !== undefined) return runCaptured(components, captured, direct, steps, changes)
      await launcher.become(changes.command?.([compiler, ...args]) ?? [compiler, ...args])
      return {}
    },
  }
  try {
    if (options.announces) launcher.print('stderr', announcedReason(reason, text, cause))
    const hint = options.announces ? hintFor?.(reason) : undefined
    if (hint !== undefined) launcher.print('stderr', `  hint: ${hint}\n`)
    captured?.caching?.watchInputs()
    return { ...finished, ...(await (runLocally?.(runner, steps) ?? runner.run())) }
  } finally {
    writing.end()
    slot.release()
    times.localMs = clock.now() - begun
    if (steps.areAccepted) await steps.close()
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
  { launcher, writing }: DirectRun,
  steps: OpenSteps,
  { command = (argv) => argv, start = (request, run) => run(request), inspect, hadEffect }: RunChanges,
): Promise<LocalEnd> {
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
  const request = { argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES } as const
  const transcript = hadEffect && new Transcript(launcher)
  const child = await start({ ...request, ...(transcript && { onOutput: transcript.add }) }, (each) =>
    launcher.run(each),
  )
  if (child?.overflowed && transcript) {
    await launcher.exit(exitStatusOf(child)) // Its output has been shown.
    return { exitCode: child.exitCode, uncached: { reason: 'prints-much' } }
  }
  if (child === undefined || child.overflowed) {
    await launcher.become(command([compiler, ...args]))
    return { uncached: child?.overflowed ? { reason: 'prints-much' } : UNPROVEN }
  }
  const { exitCode, stdout, cpuMs } = child
  // A compiler that has waited for its steps on peers would make this machine look slow.
  if (!steps.areAccepted) relativeSpeeds.noteLocal(cpuMs, clock.now() - begun)
  // Otherwise compiles that look too short to send would never correct that estimate.
  if (exitCode === 0 && remote !== undefined && !policy.light) costs.learn(action.size, cpuMs)
  if (exitCode === 0 && action.size.resources) memory.learn(action.size, child.maxRssBytes ?? 0)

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
    const produced: Produced = { result, exitCode, format, readFrom: 'files' }
    const inspected = (await inspect?.(produced)) ?? produced
    if ('reason' in inspected) uncached = inspected
    else if (mayShare) await onResult?.(inspected)
    else uncached = { reason: 'messages-unrepeatable' }
  }

  const stderr = showsOrder(launcher.hello, child) ? undefined : await reader.showOwn(child.stderr)
  if (stderr === undefined && !hadEffect?.()) {
    await launcher.become(command([compiler, ...args]))
  } else {
    if (stderr === undefined) await transcript?.print(reader)
    else printAll(launcher, { stdout, stderr })
    await launcher.exit(exitStatusOf(child))
  }
  return { exitCode, uncached }
}

function exitStatusOf({ exitCode, signal = 0 }: ChildResult): number {
  return exitCode ?? 128 + signal
}
