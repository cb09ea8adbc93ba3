import { announcedReason, type LocalReason, withCause } from '../../action/local-reason.ts'
import { loaded } from '../../base/data/content.ts'
import { EXIT_NO_FALLBACK } from '../../base/launcher/launcher-constants.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import { toolOf } from '../../base/programs/tool-names.ts'
import { UNPROVEN, type Uncached } from '../../cache/uncached.ts'
import type {
  Declined,
  DiagnosticsReader,
  Finished,
  Job,
  LocalResult,
  Result,
  ToolSteps,
  Writing,
} from '../../contract/action.ts'
import type { LocalEnd, LocalRunner, RunChanges } from '../../contract/local-run.ts'
import type { CallJob } from '../../contract/tool.ts'
import type { LauncherCall } from '../calls/call.ts'
import { type ChildRequest, type LauncherConnection, showsOrder } from '../calls/launcher-connection.ts'
import { slotFor } from '../calls/suspension.ts'
import { captureRun, inspected } from './captured-run.ts'
import type { ServingComponents } from './components.ts'
import type { OpenSteps } from './inner-calls.ts'
import type { JobDestinations } from './job-destinations.ts'
import type { Search } from './search.ts'

type Why = Pick<Declined, 'reason' | 'cause' | 'answer' | 'from' | 'alternative'>

/** Has the launcher run the user's own compiler, and captures the result if it may be stored. */
export async function runLocally(
  components: ServingComponents,
  job: CallJob,
  search: Search,
  why: Why,
  signal: AbortSignal,
  call = job.call,
): Promise<LocalResult> {
  const { action, policy, steps } = job
  // What fails with the same compiler on a peer but succeeds locally may depend on more than its key covers.
  const isWanted = search.newResult !== undefined && (why.reason !== 'remote-failed' || why.alternative !== undefined)
  // At a terminal, a compiler whose diagnostics format is unknown needs the real stderr.
  const canCapture = steps.reader.format !== undefined || !call.hello.stderrIsTerminal
  const captures = isWanted && canCapture && !policy.cache?.remoteOnly
  let captured: CapturedEnd | undefined
  const capture: LocalRun['capture'] = async (open, changes) => {
    captured = await runCaptured(components, job, search, open, changes)
    return { exitCode: captured.exitCode, uncached: captured.uncached }
  }
  const run = localRunOf(job, search.to, why)
  const hasSucceeded = components.peerFailures?.watch(job, why)
  const outputs = action.localOutputs ?? action.command.outputs
  const capturing = captures && { outputs, capture, caching: steps.caching }
  const end = await runThroughLauncher(components, call, { ...run, ...capturing }, signal)
  const exitCode = hasSucceeded?.() ? (end.exitCode ?? 0) : end.exitCode
  const uncached = isWanted && !captures ? ({ reason: canCapture ? 'also-links' : 'terminal' } as const) : end.uncached
  return { kind: 'ran', place: end.place, exitCode, uncached, produced: captured?.produced, ending: captured?.ending }
}

/** Has the launcher become the user's own compiler, in place of a result that cannot be used. */
export function runUncaptured(
  components: ServingComponents,
  job: CallJob,
  to: JobDestinations,
  why: Why,
  signal: AbortSignal,
): Promise<Finished> {
  return runThroughLauncher(components, job.call, localRunOf(job, to, why), signal)
}

/** A reason that the tool gave comes first, and then privacy. */
function localRunOf({ action, policy, steps }: Job, { whyPrivate }: JobDestinations, why: Why): LocalRun {
  const { localReason, localCause, light = false } = policy
  const reason = localReason ?? whyPrivate ?? why.reason
  const cause = localReason ? localCause : ((whyPrivate ? undefined : why.cause) ?? steps.causes?.[reason])
  return { reason, cause, light, outputs: action.localOutputs, runLocally: steps.runLocally, hintFor: steps.hintFor }
}

export interface LocalRun extends Pick<ToolSteps, 'runLocally' | 'hintFor' | 'caching'> {
  readonly reason: LocalReason
  readonly cause?: string | undefined
  readonly light: boolean
  /** By default, those that the command line names. */
  readonly outputs?: readonly string[] | undefined
  /** Runs the compiler as a child, for its result. Without it, the launcher becomes the compiler. */
  readonly capture?: (run: OpenRun, changes: RunChanges) => Promise<LocalEnd>
}

/** Runs a call's own command line in a local slot. */
export function runThroughLauncher(
  components: ServingComponents,
  call: LauncherCall,
  run: LocalRun,
  signal: AbortSignal,
): Promise<Finished> {
  const work = () => runInSlot(components, call, run, signal)
  return call.localLimit?.hold(work, signal) ?? work()
}

async function runInSlot(
  components: ServingComponents,
  call: LauncherCall,
  { reason, cause, light, outputs, capture, caching, runLocally, hintFor }: LocalRun,
  signal: AbortSignal,
): Promise<Finished> {
  const { clock, localSlots, lightSlots, pendingOutputs, innerCalls, namedPaths, reasonText } = components
  const { launcher, options, times } = call
  const finished = { kind: 'finished', place: { at: 'local', reason, ...(cause && { cause }) } } as const
  const text = reasonText(reason, toolOf(call.hello.compiler), cause)
  if (!options.fallback && !text.isExpected) {
    launcher.print('stderr', `hgbuild: error: not compiled in the mesh: ${withCause(text.why, cause)} (${reason})\n`)
    launcher.print('stderr', '  hint: without --no-fallback it would have been compiled locally\n')
    await launcher.exit(EXIT_NO_FALLBACK)
    return finished
  }
  const begun = clock.now()
  const slot = await slotFor(launcher, light ? lightSlots : localSlots, signal)
  times.at = 'here'
  times.atSince = clock.wallTime()
  const { compiler, args, cwd } = launcher.hello
  const writing = pendingOutputs.begin(cwd, outputs ?? namedPaths(compiler, args).outputs)
  const steps = innerCalls.open(call, slot)
  const runner: LocalRunner = {
    captures: capture !== undefined,
    writing,
    async run(changes = {}) {
      if (capture !== undefined) return capture({ launcher, writing, steps }, changes)
      await launcher.become(changes.command?.([compiler, ...args]) ?? [compiler, ...args])
      return {}
    },
  }
  try {
    if (options.announces) launcher.print('stderr', announcedReason(reason, text, cause))
    const hint = options.announces ? hintFor?.(reason) : undefined
    if (hint !== undefined) launcher.print('stderr', `  hint: ${hint}\n`)
    if (capture !== undefined) caching?.watchInputs()
    return { ...finished, ...(await (runLocally?.(runner, steps) ?? runner.run())) }
  } finally {
    writing.end()
    slot.release()
    times.localMs = clock.now() - begun
    if (steps.areAccepted) await steps.close()
  }
}

interface OpenRun {
  readonly launcher: LauncherConnection
  readonly writing: Writing
  readonly steps: OpenSteps
}

type CapturedEnd = Omit<LocalResult, 'kind' | 'place'>

/** Runs the compiler as a child of the launcher. If its messages cannot be shown, the launcher then becomes the compiler. */
async function runCaptured(
  components: ServingComponents,
  job: Job,
  { to, memory: resultMemory }: Search,
  { launcher, writing, steps }: OpenRun,
  changes: RunChanges,
): Promise<CapturedEnd> {
  const { costs, memory, relativeSpeeds, privacy } = components
  const { call, action, policy } = job
  const { reader, remote, caching } = job.steps
  const { command = (argv) => argv, hadEffect, showOutput } = changes
  const { compiler, args } = launcher.hello
  const transcript = hadEffect && new Transcript(launcher)
  const init = {
    argv: [compiler, ...(reader.ownFormat?.args ?? []), ...(action.localArgs ?? []), ...args],
    start: (request: ChildRequest) => caching?.runLocally?.(request, launcher) ?? launcher.run(request),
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

  if (produced !== undefined && to.isPrivate) privacy.noteOutputs(call, loaded(produced.result.outputs))
  const unclear = child.overflowed ? PRINTS_MUCH : exitCode === undefined ? undefined : OUTPUTS_UNCLEAR
  const completed = produced ? await inspected(components, job, produced, changes) : unclear
  const end = { exitCode, ...(completed && 'reason' in completed ? { uncached: completed } : { produced: completed }) }
  const silent = { stdout: NOTHING, stderr: NOTHING, status: exitCode ?? 128 + (child.signal ?? 0) }
  if (showOutput !== undefined || child.overflowed) return { ...end, ending: silent }
  const stderr = showsOrder(launcher.hello, child) ? undefined : await reader.showOwn(child.stderr)
  if (stderr !== undefined) return { ...end, ending: { ...silent, stdout, stderr } }
  if (!hadEffect?.()) return launcher.become(command([compiler, ...args])).then(() => end)
  await transcript?.print(reader)
  return { ...end, ending: silent }
}

const NOTHING = new Uint8Array()
const PRINTS_MUCH: Uncached = { reason: 'prints-much' }
const OUTPUTS_UNCLEAR: Uncached = { reason: 'outputs-unclear' }

type Stream = 'stdout' | 'stderr'

/** The output of a command that may not run again, in the order in which it arrived. Past a limit, it is shown at once. */
class Transcript {
  readonly #launcher: LauncherConnection
  readonly #parts: { readonly stream: Stream; readonly chunks: Uint8Array[] }[] = []
  #bytes = 0

  constructor(launcher: LauncherConnection) {
    this.#launcher = launcher
  }

  readonly add = (stream: Stream, bytes: Uint8Array): void => {
    const launcher = this.#launcher
    const last = this.#parts.at(-1)
    if (last?.stream === stream) last.chunks.push(bytes)
    else this.#parts.push({ stream, chunks: [bytes] })
    this.#bytes += bytes.length
    if (this.#bytes <= PRINTED_MAX_BYTES) return
    for (const part of this.#parts.splice(0)) for (const chunk of part.chunks) launcher.print(part.stream, chunk)
    const { compiler, calledAs = compiler, args } = launcher.hello
    launcher.flush?.([calledAs, ...args])
  }

  /** Prints what has not been shown. Diagnostics that cannot be adapted to the terminal stay as they are. */
  async print({ showOwn }: Pick<DiagnosticsReader, 'showOwn'>): Promise<void> {
    for (const { stream, chunks } of this.#parts.splice(0)) {
      const bytes = Buffer.concat(chunks)
      this.#launcher.print(stream, stream === 'stderr' ? ((await showOwn(bytes)) ?? bytes) : bytes)
    }
  }
}

const SUSPENDED = new Error('the build is suspended')

/** Continues a job in a paused compiler, if it has one. If that gives no result, the launcher has shown nothing, and `why` stands. */
export async function resumeLocally(
  { clock, costs, localSlots, reasonText }: ServingComponents,
  { call, action, steps }: CallJob,
  why: Declined,
  signal: AbortSignal,
): Promise<Result | Declined> {
  const { launcher, options, times, localLimit } = call
  const paused = steps.incremental?.paused
  if (paused === undefined || !options.fallback || localLimit !== undefined) return why
  const begun = clock.now()
  const slot = await slotFor(launcher, localSlots, signal)
  times.at = 'here'
  times.atSince = clock.wallTime()
  // Ctrl-Z does not reach a paused compiler.
  const suspended = new AbortController()
  const forget = launcher.suspension?.when(true, () => suspended.abort(SUSPENDED))
  const produced = await paused.resume(AbortSignal.any([signal, suspended.signal])).finally(() => {
    forget?.()
    slot.release()
  })
  signal.throwIfAborted()
  if (produced === undefined) return why
  times.localMs = clock.now() - begun
  if (produced.exitCode === 0) costs.learn(action.size, produced.result.costMs ?? 0)
  const reason = 'resumed'
  if (options.announces)
    launcher.print('stderr', announcedReason(reason, reasonText(reason, toolOf(call.hello.compiler))))
  // What fails on a peer but succeeds locally may depend on more than its key covers.
  const readFrom = why.reason === 'remote-failed' && produced.exitCode === 0 ? undefined : produced.readFrom
  return { kind: 'result', place: { at: 'local', reason }, produced: { ...produced, readFrom } }
}
