import { DeadlineError, withDeadline } from '../../base/async/deadline.ts'
import { disposable } from '../../base/async/disposable.ts'
import { messageOf } from '../../base/errors.ts'
import type { Declined, Job, PeerFault, PeerRun, Result } from '../../contract/action.ts'
import { CompileCodecError } from '../../protocols/compile.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Lease } from '../../scheduler/placing/dispatcher.ts'
import { RemoteError, type RemoteResult } from '../remote/remote-result.ts'
import type { Shipment } from '../remote/shipment.ts'
import type { ServingComponents } from './components.ts'
import { hasInstalledSource } from './peer-refusals.ts'
import { actionFor } from './placement.ts'
import type { Search } from './search.ts'

/** Sends a job to the peer of a lease, once, and learns from the answer what the peer and the action are like. */
export async function sendToPeer(
  components: ServingComponents,
  job: Job,
  request: Pick<Search, 'to' | 'action' | 'memory'>,
  { peer, keepsSlot }: Lease,
  signal: AbortSignal,
): Promise<Result | Declined> {
  const { clock, compileOn, reputation, nameOf } = components
  const { call, policy, steps } = job
  const { remote } = steps
  // A hedged or a sampled attempt may be the first that goes to this kind of peer.
  const obstacle = await remote?.prepare?.(peer)
  if (obstacle !== undefined) return { kind: 'declined', reason: obstacle }
  const action = actionFor(job, request, peer)
  const inputs = action?.inputs
  if (remote === undefined || action === undefined || inputs === undefined) return lost(peer, { code: 'tree-refused' })
  // The job may have waited since it was checked, and its inputs may be known only now.
  const reason = components.privacy.beforeSending({ call, action })
  if (reason !== undefined) return { kind: 'declined', reason }

  const command = { ...action.command, ...PRIORITY_FIELDS[keepsSlot ? 'build' : policy.priority] }
  const send = (until: AbortSignal) =>
    compileOn(peer, command, inputs, until, action.outputs, remote.onEarlyOutput, request.memory?.reserve)
  const onSent = call.guess?.onSent ?? steps.onSent
  onSent?.(peer)
  const since = clock.now()
  let answer: RemoteResult
  try {
    answer = await (policy.timeoutMs === undefined ? send(signal) : withDeadline(clock, policy.timeoutMs, signal, send))
  } catch (error) {
    signal.throwIfAborted()
    return afterError(components, job, peer, inputs, error)
  }
  reputation.succeeded(peer)
  if (!policy.light) learn(components, job, peer, answer, clock.now() - since)
  const isForCache =
    inputs.kind === 'tree' && policy.cache?.store === 'now' && call.options.cache && answer.exitCode === 0
  if (isForCache) answer = { ...answer, outputs: (await components.cache.offload?.(answer.outputs)) ?? answer.outputs }

  const accepted = await remote.accept(answer, action, peer)
  const { alternative } = action
  const name = nameOf(peer)
  if (typeof accepted === 'string') return { kind: 'declined', reason: accepted, answer, from: name, alternative }
  const { usage, cached, kept } = answer
  const producer = cached ? answer.producer : components.producerOf(peer)
  const place = cached
    ? ({ at: 'cache', name, ...(producer && { producer }) } as const)
    : ({ at: 'peer', peer, name, way: inputs.kind === 'text' ? 'text' : 'tree' } as const)
  return {
    kind: 'result',
    answer,
    place: { ...place, ...alternative?.madeBy },
    produced: {
      ...accepted,
      result: { ...accepted.result, costMs: usage.userMs + usage.systemMs, producer, wasCached: cached },
      exitCode: answer.exitCode ?? 128 + (answer.signal ?? 0),
      format: steps.reader.format,
      replica: kept ? peer : undefined,
      alternative,
    },
  }
}

/** Waits for the answer to a request, notes its times for the job log, and releases its lease. */
export async function awaitAnswer(
  { clock }: Pick<ServingComponents, 'clock'>,
  { call: { times }, policy }: Job,
  { lease, since, result }: PeerRun,
): Promise<Result | Declined> {
  times.at = lease.peer
  times.atSince = clock.wallTime()
  using _lease = disposable(() => lease.release())
  const outcome = await result
  const { answer } = outcome
  if (outcome.kind === 'declined') {
    if (policy.priority !== 'build' && isBusy(outcome.failures?.get(lease.peer))) lease.refused?.()
  } else if (answer !== undefined) {
    // The peer's own figures count only as far as they fit into the time that was measured here.
    times.remoteMs = clock.now() - since
    times.queueMs = Math.min(answer.queuedMs, times.remoteMs)
    times.compileMs = Math.min(answer.usage.wallMs, times.remoteMs - times.queueMs)
    times.cpuMs = Math.min(answer.usage.userMs + answer.usage.systemMs, times.compileMs)
    times.sandboxMs = Math.min(answer.sandboxMs, times.remoteMs - times.queueMs - times.compileMs)
  }
  return outcome
}

/** A timeout of the policy is short, and no fault of a peer that has other work. */
export function isBusy(fault: PeerFault | undefined): boolean {
  return fault?.code === 'busy' || fault?.code === 'timed-out'
}

const PRIORITY_FIELDS = { build: {}, speculative: { ahead: true, queues: true }, idle: { ahead: true } } as const

/** Decides whether an error counts against the peer, and whether another peer could do better. */
function afterError(
  components: ServingComponents,
  { action, policy }: Job,
  peer: PeerId,
  inputs: Shipment,
  error: unknown,
): Declined {
  const { log, nameOf, reputation, treeRefused } = components
  log.info('a peer did not compile', { peer: nameOf(peer), why: messageOf(error) })
  if (error instanceof DeadlineError && error.reason.afterMs === policy.timeoutMs)
    return lost(peer, { code: 'timed-out' })
  const reason = error instanceof RemoteError ? error.reason : undefined
  if (reason?.code === 'REMOTE_INPUT_CHANGED') return { kind: 'declined', reason: 'inputs-changed' }
  const refusal = reason?.code === 'REMOTE_REFUSED' ? reason.refusal : undefined
  const isTooLong = error instanceof CompileCodecError && error.reason.code === 'COMPILE_HEADER_TOO_LONG'
  if (refusal === 'too-large' || isTooLong)
    return { ...lost(peer, { code: 'too-large' }), reason: 'input-too-large', next: undefined } // Every peer has the same limits.
  if (refusal === 'inexact' || refusal === 'arguments-refused') components.refusals?.note(peer, action)
  if (refusal === 'inexact') return { ...lost(peer, { code: refusal }), reason: 'peers-unable', next: undefined }
  if (refusal === 'busy') {
    if (policy.priority === 'build') reputation.busy(peer)
  } else if (refusal === 'tree-refused' && inputs.kind === 'tree') {
    if (hasInstalledSource(action)) components.refusals?.note(peer, action)
    else treeRefused(peer, action.command.toolchain)
  } else if (refusal === undefined || inputs.kind !== 'project') {
    // A peer announces its compilers, but not whether they can link, so it may refuse a project in good faith.
    reputation.failed(peer)
  }
  return lost(peer, refusal ? { code: refusal } : { code: 'lost', message: messageOf(error) })
}

function lost(peer: PeerId, fault: PeerFault): Declined {
  return { kind: 'declined', reason: 'peers-lost', next: 'peer', failures: new Map([[peer, fault]]) }
}

/** `tookMs` was measured by this node, and bounds what the peer claims. */
function learn(
  { costs, memory, relativeSpeeds }: ServingComponents,
  { action: { size } }: Job,
  peer: PeerId,
  { usage, cached, exitCode }: RemoteResult,
  tookMs: number,
): void {
  if (cached || exitCode !== 0) return // Its figures are another machine's, or those of a part of the work.
  const { userMs, systemMs, wallMs, maxRssBytes } = usage
  costs.learn(size, relativeSpeeds.asLocal(peer, Math.min(userMs + systemMs, tookMs)))
  memory.learn(size, maxRssBytes)
  // A worker without the native sandbox knows only the elapsed time.
  if (systemMs > 0) relativeSpeeds.noteAt(peer, userMs + systemMs, wallMs)
}
