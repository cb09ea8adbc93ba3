import assert from 'node:assert'
import type { TreeFile } from '../action/input-tree.ts'
import type { LocalReason } from '../action/local-reason.ts'
import { disposable } from '../base/async/disposable.ts'
import { untilAborted } from '../base/async/until-aborted.ts'
import type { StatTrust } from '../base/files/stat-trust.ts'
import { momentOf } from '../cache/cacheable.ts'
import type { QuietTimes } from '../cache/store/quiet-times.ts'
import type { Action, Finished } from '../contract/action.ts'
import type { Described, Planned, RunPart, Untouched } from '../contract/tool.ts'
import { type Call, callOf, isTypedByUser, type LauncherCall } from '../execution/calls/call.ts'
import type { JobLog } from '../execution/calls/job-log.ts'
import { GAVE_UP, type LauncherConnection } from '../execution/calls/launcher-connection.ts'
import { foldersIn, type NamedPaths } from '../execution/calls/named-paths.ts'
import type { PlanningComponents } from '../execution/planning/components.ts'
import { jobOf } from '../execution/planning/job.ts'
import { sparedMs } from '../execution/planning/spared-time.ts'
import { runThroughLauncher } from '../execution/serving/run-locally.ts'
import { type ServeComponents, serve } from '../execution/serving/serve.ts'
import { Dependencies } from '../inputs/dependencies.ts'
import type { BuildObserver } from './build-observer.ts'
import type { CallRecorder, ServedCall } from './call-recorder.ts'

export type AgentComponents = ServeComponents &
  PlanningComponents & {
    readonly quiet: Pick<QuietTimes, 'enter'>
    readonly statTrust?: Pick<StatTrust, 'enter'> | undefined
    readonly jobs: JobLog
    readonly wrappers?: WrapperFollower | undefined
    readonly buildObserver: BuildObserver
    readonly recorder?: Pick<CallRecorder, 'begin' | 'openSet' | 'served'> | undefined
    /** May change how a call runs, once its tool has planned it. */
    readonly revise?: (call: Call, planned: Planned | Untouched) => Planned | Untouched
    /** Describes a call by its command line alone. */
    readonly describe: (call: Call) => Described
  }

/** Runs programs that are no known compiler, and catches the compilers that they start. */
export interface WrapperFollower {
  /** Gives a call the options of the wrapper that made it, if any. */
  arrived(call: Call): Call
  follow(call: Call, launcher: LauncherConnection): Promise<Finished | 'handed-over' | undefined>
}

/**
 * Serves one launcher: a tool plans its call, `serve` does the job, and the job log records it. Resolves to the call
 * if it was one job. Never rejects.
 */
export async function serveLauncher(
  components: AgentComponents,
  launcher: LauncherConnection,
): Promise<ServedCall | undefined> {
  const { clock, jobs, quiet, wrappers } = components
  const leave = quiet.enter()
  const given = callOf(launcher.hello, momentOf(clock))
  const dependencies = new Dependencies()
  components.recorder?.begin(dependencies)
  const timeSlice = () => dependencies.pause(launcher.timeSlice?.())
  const call = { ...(wrappers?.arrived(given) ?? given), launcher, timeSlice }
  const ended = components.statTrust?.enter(call.options.build)
  const tool = components.toolFor(call)
  // A followed wrapper is recorded only after its launcher has exited, when the build may ask for its summary.
  const counted = jobs.expect(call.options.build, launcher.closed)
  try {
    const { cwd, compiler, args } = call.hello
    if (!call.options.remote) components.buildObserver.keptLocal(foldersIn(cwd, components.namedPaths(compiler, args)))
    launcher.closed.throwIfAborted()
    await launcher.timeSlice?.()
    const opening = launcher.sendBack && components.recorder?.openSet(call)
    if (opening && (await untilAbandoned(call, opening))) return void launcher.sendBack?.()
    const plan = () => dependencies.during(() => tool.plan(call))
    const planned = call.hello.isTraced ? tracedCall(components, call) : await untilAbandoned(call, plan())
    const revised = components.revise?.(call, planned) ?? planned
    const end = await serveCall(components, { ...call, timeSlice: undefined }, revised)
    const served = end && { call, planned, dependencies, ...end }
    if (served !== undefined) components.recorder?.served(served)
    return served
  } catch (error) {
    if (launcher.abandoned?.reason === GAVE_UP) recordUnplanned(components, call, 'node-silent')
    else if (!launcher.closed.aborted) await tool.giveUp(launcher, error) // Otherwise its user has interrupted it.
    return undefined
  } finally {
    counted()
    ended?.()
    leave()
  }
}

/** A tracer may record the files that a compiler opens, or show it other ones. So the launcher becomes the compiler. */
function tracedCall({ describe }: AgentComponents, call: Call): Untouched {
  const described = describe(call)
  const reason = described.isCompile ? 'traced' : described.isProbe ? 'configure-test' : 'not-a-compile'
  // A compile that reads a pipe must not wait for the slot of the one that feeds it.
  return { ...described, kind: 'untouched', reason, light: !described.isCompile || call.hello.args.includes('-') }
}

/** Ends a job when its launcher goes away, even if a tool or a step does not notice that. */
function untilAbandoned<T>({ launcher: { abandoned } }: LauncherCall, work: Promise<T>): Promise<T> {
  return abandoned === undefined ? work : untilAborted(work, abandoned)
}

/** Records a call that has run while the node was starting. */
export function recordEarlyCall(components: AgentComponents, call: LauncherCall, exitCode: number): void {
  recordUnplanned(components, call, 'node-starting', exitCode)
}

/** Its inputs may not have been looked at, so it has to count as private. */
function recordUnplanned(components: AgentComponents, call: LauncherCall, reason: LocalReason, exitCode?: number) {
  const planned = { ...components.describe(call), kind: 'untouched', reason, light: false, isPrivate: true } as const
  record(components, call, planned, { kind: 'finished', place: { at: 'local', reason }, exitCode })
}

type CallEnd = Pick<ServedCall, 'finished' | 'isPrivate'>

/** Resolves to the call's outcome, if it was one job. */
async function serveCall(
  components: AgentComponents,
  call: LauncherCall,
  planned: Planned | Untouched,
): Promise<CallEnd | undefined> {
  const { split, reason } = planned.kind === 'untouched' ? planned : {}
  const runPart = loggedParts(components, split?.isOneAction ? call : undefined)
  if (split?.logsParts && (await untilAbandoned(call, split.serve(call, runPart)))) return undefined
  // Only a whole call can be that of a wrapper, and parts have a limit.
  const mayBeWrapper = reason === 'unknown-compiler' && call.localLimit === undefined
  const followed = mayBeWrapper ? await components.wrappers?.follow(call, call.launcher) : undefined
  return followed === 'handed-over' ? undefined : runAndRecord(components, call, planned, followed)
}

/** Serves each part as a call of its own. `whole` is the call that gets a record for it, if any. */
function loggedParts(components: AgentComponents, whole: Call | undefined): RunPart {
  return async (part, plan) => {
    const call = { ...part, hello: part.launcher.hello, began: momentOf(components.clock), times: {} }
    const planned = await (plan?.(call) ?? components.toolFor(call).plan(call))
    const end = await serveCall(components, call, planned)
    if (whole !== undefined && end !== undefined) components.recorder?.served({ call: whole, planned, ...end })
  }
}

/** Runs each part without a trace in the job log. */
function unloggedParts(components: AgentComponents): RunPart {
  return async (part, plan) => {
    const call = { ...part, hello: part.launcher.hello, options: { ...part.options, announces: false }, times: {} }
    await run(components, call, await (plan?.(call) ?? components.toolFor(call).plan(call)))
  }
}

/** Lists a call as running until it has ended, and then records it. `followed` is its outcome if it has run already. */
async function runAndRecord(
  components: AgentComponents,
  call: LauncherCall,
  planned: Planned | Untouched,
  followed?: Finished,
): Promise<CallEnd> {
  const { jobs, privacy, namedPaths } = components
  const outputsEnded = privacy.trackOutputs(call, outputsOf(namedPaths(call.hello.compiler, call.hello.args), planned))
  const seesOtherFiles = planned.kind === 'untouched' && (planned.reason === 'other-files' || call.hello.isTraced)
  // An action is private until `serve` finds otherwise. A launcher that sees other files may see a marker that the node does not.
  const mayBePrivate = planned.kind === 'action' || seesOtherFiles || privacy.ofJob({ call }) !== undefined
  const running = {
    build: call.options.build,
    startedAt: call.began.wallTime,
    subject: planned.subject,
    cwd: call.hello.cwd,
    link: planned.isLink,
    progress: call.times,
    get isPrivate() {
      return mayBePrivate && !call.times.isShareable
    },
  }
  const ended = jobs.begin(running)
  using _job = disposable(ended)
  using _outputs = disposable(outputsEnded)
  const finished = followed ?? (await untilAbandoned(call, run(components, call, planned)))
  const isPrivate = outputsEnded(call.launcher.heldFiles) || running.isPrivate
  record(components, call, { ...planned, isPrivate }, finished)
  return { finished, isPrivate }
}

/** The files that a call may write, as far as they are known. Nothing is made from those of a configure test. */
function outputsOf(named: NamedPaths, planned: Planned | Untouched): readonly string[] {
  if (planned.isProbe) return []
  const ofAction = planned.kind === 'action' ? (planned.action.localOutputs ?? planned.action.command.outputs) : []
  const isNamed = ofAction.length === 0 ? named.areOutputsKnown : named.output !== undefined
  return [...new Set([...ofAction, ...(isNamed ? named.outputs.filter((name) => !named.inputs.includes(name)) : [])])]
}

async function run(components: AgentComponents, call: LauncherCall, planned: Planned | Untouched): Promise<Finished> {
  const { closed } = call.launcher
  const outcome =
    planned.kind === 'untouched'
      ? ((await runAsOneJob(components, call, planned)) ??
        (await runThroughLauncher(components, call, planned, closed)))
      : await serve(components, jobOf(call, planned), closed)
  planned.onOutcome?.(outcome)
  assert(outcome.kind === 'finished', 'a job with a launcher ends that launcher')
  return outcome
}

/** Runs the parts of a call that counts as one job. Undefined if it has none, or has to run as one after all. */
async function runAsOneJob(
  components: AgentComponents,
  call: LauncherCall,
  { split, reason }: Untouched,
): Promise<Finished | undefined> {
  const begun = components.clock.now()
  if (split === undefined || split.logsParts || !(await split.serve(call, unloggedParts(components)))) return undefined
  call.times.localMs = components.clock.now() - begun
  return { kind: 'finished', place: { at: 'local', reason } }
}

/** Adds a finished call to the job log, and remembers a compile so that it can be repeated ahead of the next build. */
function record(
  components: AgentComponents,
  call: LauncherCall,
  planned: (Planned | Untouched) & { readonly isPrivate: boolean },
  finished: Finished,
): void {
  const { place, miss, exitCode, lookup, stored } = finished
  const { clock, costs, jobs, log, buildObserver } = components
  const { hello, launcher, options, began, times } = call
  const { subject, isCompile, isPrivate } = planned
  const { at, atSince, resultCpuMs: _, isShareable: _isShareable, guess, ...measured } = times
  const callMs = clock.now() - began.now
  const phases = guess === undefined ? { ...measured, totalMs: callMs } : { ...guess.phases, callMs }
  const startedAt = began.wallTime
  const costMs = place.at === 'local' ? (phases.localMs ?? 0) : sparedMs(costs, call, planned, place.at)

  const action = planned.kind === 'action' ? planned.action : undefined
  const invocation = planned.kind === 'action' ? planned.invocation : undefined
  const variables = isPrivate ? undefined : components.privacy.destinationVariables(call)
  const isObserved = planned.kind === 'action' && invocation && lookup && variables
  const ahead =
    isObserved &&
    buildObserver.ended({
      key: lookup.key,
      toolchain: planned.action.command.toolchain,
      invocation,
      env: planned.rememberedEnv?.(),
      files: planned.action.identity?.description.tree.files ?? [],
      hello,
      compatible: planned.ahead?.allowsAlternatives === true,
      variables,
      place,
      startedAt,
      costMs,
    })
  const probe = planned.isProbe ?? (planned.kind === 'untouched' && planned.reason === 'configure-test')
  const reason = place.at === 'local' ? place.reason : undefined
  const isUntouched = planned.kind === 'untouched' && isCompile
  const uncached = planned.uncached ?? (isUntouched ? ({ reason: 'untouched' } as const) : finished.uncached)
  const job = {
    build: options.build,
    startedAt: guess?.startedAt ?? startedAt,
    subject,
    compile: isCompile,
    place,
    miss,
    exitCode,
    phases,
    ...(planned.noTree && { noTree: planned.noTree }),
    ...(uncached && isCompile && { uncached }),
    ...(ahead && { ahead }),
    ...(place.at === 'cache' && hello.record && { notRepeated: hello.record.failures[0] ?? ('no-record' as const) }),
    ...(probe && { probe }),
    ...(planned.isLink && { link: true }),
    ...(planned.hasSerialLto && { serialLto: true }),
    ...(reason && planned.kind === 'action' && planned.hintFor?.(reason) !== undefined && { needsOptIn: true }),
  }
  const command = [hello.compiler, ...hello.args]
  // A compatible compiler's result has another key, and so has tomorrow's compile of a source that uses the date.
  const isDated = action?.identity?.description.date !== undefined
  const result = lookup && !isDated && !('compatible' in place) ? { key: lookup.key, stored } : undefined
  jobs.add(job, {
    cwd: hello.cwd,
    command,
    output: invocation?.output,
    result,
    unstored: isCompile ? stored : undefined,
    costMs,
    isPrivate,
    filesRead: () => components.privacy.filesRead({ call, action }, listedInputs(action, finished)),
    askedAt: startedAt,
    ranAt: at === 'here' ? atSince : undefined,
    toolchains: action && [action.command, ...(action.alternatives ?? [])].map(({ toolchain }) => toolchain),
    suitsIncremental: planned.suitsIncremental,
    isScripted: !isTypedByUser(call) && options.peer === undefined,
  })
  const details = isPrivate ? {} : { subject, miss, command }
  log.debug('a call has ended', { pid: launcher.pid, at: place.at, reason, link: planned.isLink, ...details })
}

/** Undefined if a call may have read other files than those of its action, or those that it has told `privacy` of. */
function listedInputs(action: Action | undefined, { uncached }: Finished): readonly TreeFile[] | undefined {
  if (uncached?.reason === 'unlisted-input') return undefined
  if (action?.inputs?.kind === 'tree') return action.inputs.tree.files
  return uncached === undefined ? action?.identity?.description.tree.files : undefined
}
