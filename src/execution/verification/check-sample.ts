import { withDeadline } from '../../base/async/deadline.ts'
import { COMPILE_WALL_MAX_MS } from '../../base/limits/limits.ts'
import { momentOf } from '../../cache/cacheable.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { Job, Produced } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { callOf } from '../calls/call.ts'
import { jobOf } from '../planning/job.ts'
import { destinationsOf } from '../serving/job-destinations.ts'
import type { CheckComponents } from './components.ts'
import { type Repeated, repeatOnPeer } from './idle-peers.ts'
import type { Sample } from './samples.ts'
import { accuse, outputsDigest, replaceResult } from './wrong-results.ts'

/** What planning a compile again and comparing its outputs costs the node, roughly. */
export const CHECK_OVERHEAD_MS = 5

/** Repeats a sample on another machine, and lets the local compiler decide a mismatch. Rejects when aborted. */
export async function checkSample(
  components: CheckComponents,
  sample: Sample,
  signal: AbortSignal,
): Promise<'done' | 'no-idle-slot'> {
  components.ledger.spend(CHECK_OVERHEAD_MS)
  const job = await planAgain(components, sample)
  const comparison = job?.steps.comparison
  if (job === undefined || comparison === undefined) return 'done'
  const to = destinationsOf(components, job)
  if (to.whyPrivate !== undefined) return 'done'
  const { clock, ledger, hasIdleCore } = components
  const digestOf = (result: CompileResult | undefined) => result && outputsDigest(comparison, result)
  const locally = () => repeatLocally(components, job, signal)
  const onPeer = async (isWanted: (peer: PeerId) => boolean) => {
    const begun = clock.now()
    let repeated: Repeated | undefined
    try {
      repeated = await repeatOnPeer(components, job, to, isWanted, signal)
      return repeated
    } finally {
      ledger.spend(repeated?.cpuMs ?? clock.now() - begun)
    }
  }

  const { worker, isAlike, digest, key } = sample
  const asked = await onPeer((peer) => peer !== worker.id)
  const checker = asked?.result === undefined ? undefined : asked // A peer that refuses checks must not prevent them.
  if (checker === undefined && !hasIdleCore()) return 'no-idle-slot'
  const local = checker === undefined ? await locally() : undefined
  const repeated = digestOf(checker?.result ?? local)
  if (repeated === undefined) return 'done'
  ledger.totals.checks += 1
  if (repeated === digest) {
    ledger.passed(worker.id)
    return 'done'
  }

  ledger.totals.mismatches += 1
  const first = local ?? (await locally())
  const right = digestOf(first)
  if (first === undefined || right !== digestOf(await locally())) return 'done'
  const answers = [{ worker, isAlike, digest }]
  if (checker !== undefined)
    answers.push({ worker: checker.worker, isAlike: components.isAlike(checker.worker.id), digest: repeated })
  for (const wrong of answers.filter((answer) => answer.digest !== right)) {
    const contradictsItself = async () => {
      const again = digestOf((await onPeer((peer) => peer === wrong.worker.id))?.result)
      return again !== undefined && again !== wrong.digest
    }
    await accuse(components, { ...wrong, source: job.action.size.source, contradictsItself })
  }
  if (digest === right) ledger.passed(worker.id)
  else await replaceResult(components, job, to, key, first)
  return 'done'
}

/** Undefined if it is no longer the same compile. */
async function planAgain(components: CheckComponents, { hello, began, key }: Sample): Promise<Job | undefined> {
  // With the original's start, `isValid` notices every change of an input since then, even one that was undone.
  const call = callOf(hello, began)
  const planned = await components.toolFor(call).plan(call)
  if (planned.kind !== 'action' || planned.policy.where === 'local') return undefined
  const { identity } = planned.action
  const isSame = identity && (identity.key === key || identity.inDirectory?.().key === key)
  return isSame ? jobOf(call, planned) : undefined
}

/** The local compiler's result. Undefined if it fails, or may have read other inputs than the original did. */
async function repeatLocally(
  { clock, ledger, compileInBackground }: CheckComponents,
  { action, call, policy, steps: planned }: Job,
  signal: AbortSignal,
): Promise<CompileResult | undefined> {
  const { runLocally: _, ...steps } = planned
  const { caching } = steps
  if (steps.comparison?.redirectedTo === undefined || action.inputs?.kind !== 'tree') return undefined
  // A wrapper might answer from its own cache. The preload library and the build's variables would lead back to this node.
  const calledAs = action.command.calledAs ?? action.inputs.compiler
  const env = call.hello.env.filter((each) => !/^(?:LD_PRELOAD=|HG_)/.test(each))
  const job = { call: { ...call, hello: { ...call.hello, calledAs, env } }, action, policy, steps }
  const begun = clock.now()
  let made: Produced | undefined
  try {
    made = await withDeadline(clock, COMPILE_WALL_MAX_MS, signal, (until) => compileInBackground(job, until))
  } finally {
    // The elapsed time is far too high when other programs keep the cores busy.
    ledger.spend(made?.result.costMs ?? clock.now() - begun)
  }
  signal.throwIfAborted()
  if (made?.exitCode !== 0 || caching === undefined) return undefined
  return (await caching.objection({ ...made, readFrom: 'files' }, momentOf(clock))) ? undefined : made.result
}
