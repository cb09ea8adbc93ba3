import { announcedReason, type LocalReason, type ReasonText, withCause } from '../../action/local-reason.ts'
import { loaded } from '../../base/data/content.ts'
import { EXIT_NO_FALLBACK } from '../../base/launcher/launcher-constants.ts'
import { toolOf } from '../../base/programs/tool-names.ts'
import { UNPROVEN, type Uncached } from '../../cache/uncached.ts'
import type { Executor, Finished, Job, Outcome, Writing } from '../../contract/action.ts'
import type { LocalEnd, LocalRunner, RunChanges } from '../../contract/local-run.ts'
import type { LauncherCall } from '../calls/call.ts'
import {
  type ChildRequest,
  type ChildResult,
  type LauncherConnection,
  printAll,
  showsOrder,
} from '../calls/launcher-connection.ts'
import { slotFor } from '../calls/suspension.ts'
import { captureRun, inspected } from './captured-run.ts'
import { compileGuess } from './compile-in-place.ts'
import type { ExecutorComponents } from './components.ts'
import type { OpenSteps } from './inner-calls.ts'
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
  const produced = await compileGuess(components, job, signal, slot).finally(() => slot.release())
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
  const runner: LocalRunner = {
    captures: captured !== undefined,
    writing,
    async run(changes = {}) {
      if (captured !== undefined) return runCaptured(components, captured, { launcher, writing, steps }, changes)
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

interface OpenRun {
  readonly launcher: LauncherConnection
  readonly writing: Writing
  readonly steps: OpenSteps
}

/** Runs the compiler as a child of the launcher, reports its result to the job, and ends the launcher as the compiler ended. */
async function runCaptured(
  components: ExecutorComponents,
  job: Job,
  { launcher, writing, steps }: OpenRun,
  changes: RunChanges,
): Promise<LocalEnd> {
  const { costs, memory, relativeSpeeds, privacy } = components
  const { call, action, policy, reader, remote, onResult, resultMemory } = job
  const { command = (argv) => argv, hadEffect, showOutput } = changes
  const { compiler, args } = launcher.hello
  const transcript = hadEffect && new Transcript(launcher)
  const init = {
    argv: [compiler, ...(reader.ownFormat?.args ?? []), ...(action.localArgs ?? []), ...args],
    start: (request: ChildRequest) => job.caching?.runLocally?.(request, launcher) ?? launcher.run(request),
    onOutput: showOutput ?? transcript?.add,
    writing,
    memory: resultMemory,
  }
  const captured = await captureRun(components, job, init, changes, launcher.closed)
  if (captured === undefined || (captured.child.overflowed && init.onOutput === undefined)) {
    await launcher.become(command([compiler, ...args]))
    return { uncached: captured ? PRINTS_MUCH : UNPROVEN }
  }
  const { child, wallMs, produced } = captured
  const { exitCode, stdout, cpuMs } = child
  // A compiler that has waited for its steps on peers would make this machine look slow.
  if (!steps.areAccepted) relativeSpeeds.noteLocal(cpuMs, wallMs)
  // Otherwise compiles that look too short to send would never correct that estimate.
  if (exitCode === 0 && remote !== undefined && !policy.light) costs.learn(action.size, cpuMs)
  if (exitCode === 0 && action.size.resources) memory.learn(action.size, child.maxRssBytes ?? 0)

  let uncached = child.overflowed ? PRINTS_MUCH : undefined
  if (produced !== undefined) {
    if (policy.cache?.isPrivate) privacy.noteOutputs(call, loaded(produced.result.outputs))
    const completed = await inspected(components, job, produced, changes)
    if ('reason' in completed) uncached = completed
    else await onResult?.(completed)
  } else if (exitCode !== undefined) uncached ??= { reason: 'outputs-unclear' }

  if (showOutput === undefined && !child.overflowed) {
    const stderr = showsOrder(launcher.hello, child) ? undefined : await reader.showOwn(child.stderr)
    if (stderr !== undefined) printAll(launcher, { stdout, stderr })
    else if (hadEffect?.()) await transcript?.print(reader)
    else return launcher.become(command([compiler, ...args])).then(() => ({ exitCode, uncached }))
  }
  await launcher.exit(exitStatusOf(child))
  return { exitCode, uncached }
}

const PRINTS_MUCH: Uncached = { reason: 'prints-much' }

function exitStatusOf({ exitCode, signal = 0 }: ChildResult): number {
  return exitCode ?? 128 + signal
}
