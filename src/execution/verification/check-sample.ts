import { withDeadline } from '../../base/async/deadline.ts'
import { COMPILE_WALL_MAX_MS } from '../../base/limits/limits.ts'
import { momentOf } from '../../cache/cacheable.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { Comparison, Job, Produced } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { callOf } from '../calls/call.ts'
import type { PlanningComponents } from '../planning/components.ts'
import { jobOf } from '../planning/job.ts'
import { destinationsOf, type JobDestinations } from '../serving/job-destinations.ts'
import { type IdlePeersComponents, repeatOnPeer } from './idle-peers.ts'
import { outputsDigest } from './outputs-digest.ts'
import type { Sample } from './samples.ts'
import type { SamplingLedger } from './sampling-ledger.ts'
import type { WrongResults } from './wrong-results.ts'

export type CheckComponents = PlanningComponents &
  IdlePeersComponents & {
    readonly ledger: SamplingLedger
    readonly wrongResults: WrongResults
    /** Runs `compileInPlace` at low priority. */
    readonly compileInBackground: (job: Job, signal: AbortSignal) => Promise<Produced | undefined>
    /** Whether this machine can spare a core for a check. */
    readonly hasIdleCore: () => boolean
  }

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
  return to.whyPrivate === undefined ? new Check(components, sample, { job, to, comparison }, signal).run() : 'done'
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

interface Repeatable {
  readonly job: Job
  readonly to: JobDestinations
  readonly comparison: Comparison
}

class Check {
  readonly #components: CheckComponents
  readonly #sample: Sample
  readonly #job: Job
  readonly #to: JobDestinations
  readonly #comparison: Comparison
  readonly #signal: AbortSignal

  constructor(components: CheckComponents, sample: Sample, { job, to, comparison }: Repeatable, signal: AbortSignal) {
    this.#components = components
    this.#sample = sample
    this.#job = job
    this.#to = to
    this.#comparison = comparison
    this.#signal = signal
  }

  async run(): Promise<'done' | 'no-idle-slot'> {
    const { ledger, wrongResults, hasIdleCore } = this.#components
    const { worker, isAlike, digest, key } = this.#sample
    const asked = await this.#onPeer((peer) => peer !== worker.id)
    const checker = asked?.result === undefined ? undefined : asked // A peer that refuses checks must not prevent them.
    if (checker === undefined && !hasIdleCore()) return 'no-idle-slot'
    const local = checker === undefined ? await this.#locally() : undefined
    const repeated = this.#digestOf(checker?.result ?? local)
    if (repeated === undefined) return 'done'
    ledger.totals.checks += 1
    if (repeated === digest) {
      ledger.passed(worker.id)
      return 'done'
    }

    ledger.totals.mismatches += 1
    const first = local ?? (await this.#locally())
    const right = this.#digestOf(first)
    if (first === undefined || right !== this.#digestOf(await this.#locally())) return 'done'
    const answers = [{ worker, isAlike, digest }]
    if (checker !== undefined)
      answers.push({ worker: checker.worker, isAlike: this.#components.isAlike(checker.worker.id), digest: repeated })
    for (const wrong of answers.filter((answer) => answer.digest !== right)) {
      const contradictsItself = async () => {
        const again = this.#digestOf((await this.#onPeer((peer) => peer === wrong.worker.id))?.result)
        return again !== undefined && again !== wrong.digest
      }
      await wrongResults.accuse({ ...wrong, source: this.#job.action.size.source, contradictsItself })
    }
    if (digest === right) ledger.passed(worker.id)
    else await wrongResults.replace(this.#job, this.#to, key, first)
    return 'done'
  }

  #digestOf(result: CompileResult | undefined): string | undefined {
    return result && outputsDigest(this.#comparison, result)
  }

  async #onPeer(isWanted: (peer: PeerId) => boolean): ReturnType<typeof repeatOnPeer> {
    const { clock, ledger } = this.#components
    const begun = clock.now()
    let repeated: Awaited<ReturnType<typeof repeatOnPeer>>
    try {
      repeated = await repeatOnPeer(this.#components, this.#job, this.#to, isWanted, this.#signal)
      return repeated
    } finally {
      ledger.spend(repeated?.cpuMs ?? clock.now() - begun)
    }
  }

  /** The local compiler's result. Undefined if it fails, or may have read other inputs than the original did. */
  async #locally(): Promise<CompileResult | undefined> {
    const { clock, ledger, compileInBackground } = this.#components
    const { action, call, policy } = this.#job
    const { runLocally: _, ...steps } = this.#job.steps
    const { caching } = steps
    if (this.#comparison.redirectedTo === undefined || action.inputs?.kind !== 'tree') return undefined
    // A wrapper might answer from its own cache. The preload library and the build's variables would lead back to this node.
    const calledAs = action.command.calledAs ?? action.inputs.compiler
    const env = call.hello.env.filter((each) => !/^(?:LD_PRELOAD=|HG_)/.test(each))
    const job = { call: { ...call, hello: { ...call.hello, calledAs, env } }, action, policy, steps }
    const begun = clock.now()
    let made: Produced | undefined
    try {
      made = await withDeadline(clock, COMPILE_WALL_MAX_MS, this.#signal, (until) => compileInBackground(job, until))
    } finally {
      // The elapsed time is far too high when other programs keep the cores busy.
      ledger.spend(made?.result.costMs ?? clock.now() - begun)
    }
    this.#signal.throwIfAborted()
    if (made?.exitCode !== 0 || caching === undefined) return undefined
    return (await caching.objection({ ...made, readFrom: 'files' }, momentOf(clock))) ? undefined : made.result
  }
}
