import { pause } from '../../base/async/repeat.ts'
import { messageOf } from '../../base/errors.ts'
import { withLargeDigests } from '../../cache/large-outputs.ts'
import type { Job, Result } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { hasOtherView } from '../calls/call.ts'
import { CHECK_OVERHEAD_MS, checkSample } from './check-sample.ts'
import type { CheckComponents } from './components.ts'
import { type Sample, Samples } from './samples.ts'
import { BALANCE_MAX_MS } from './sampling-ledger.ts'
import { outputsDigest } from './wrong-results.ts'

/** Checks begin when no compiler has been called at two looks this far apart, so not between the steps of a build. */
const REST_MS = 3_000
/** How long to wait when no machine has an idle slot. */
const RETRY_MS = 30_000
/** A check starts only if the budget also covers the two local compiles that a mismatch takes. */
const COMPILES_OF_A_MISMATCH = 3
const BUILD_BEGAN = new Error('a build needs the mesh')

/** Keeps samples of remote compiles, and checks them one at a time while no local build runs, as far as the budget goes. */
export class Sampler {
  readonly #components: CheckComponents
  readonly #samples = new Samples()
  readonly #stopping = new AbortController()
  /** The worker whose check the budget is being saved for. */
  #drawn: PeerId | undefined
  #check: AbortController | undefined
  #loop: Promise<void> | undefined

  constructor(components: CheckComponents) {
    this.#components = components
  }

  giveWay(): void {
    this.#check?.abort(BUILD_BEGAN)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    this.#check?.abort()
    await this.#loop
  }

  async sample({ action, call, steps: { comparison } }: Job, { place, produced }: Result): Promise<void> {
    const { clock, ledger, self, isAlike } = this.#components
    if (place.at !== 'peer' || place.peer === self || produced.alternative !== undefined) return
    const now = clock.now()
    // The time measured here bounds what the worker claims.
    const costMs = Math.min(produced.result.costMs ?? 0, call.times.remoteMs ?? now - call.began.now)
    ledger.compiled(place.peer, costMs)
    const { hello, began, options } = call
    const key = action.identity?.key
    // Without `readFrom`, it is the result of a preprocessed source that may differ from a local one.
    const isComparable = comparison?.redirectedTo !== undefined && produced.readFrom !== undefined && key !== undefined
    const isRepeatable = options.peer === undefined && !options.verify && !hasOtherView(this.#components, call)
    if (isComparable && isRepeatable && this.#samples.wants(place.peer, costMs, now)) {
      const worker = { id: place.peer, name: place.name }
      const hashed = await withLargeDigests(produced.result)
      const digest = outputsDigest(comparison, produced.result, hashed?.digests)
      this.#samples.add({ worker, isAlike: isAlike(worker.id), hello, began, key, costMs, digest })
    }
    this.#loop ??= this.#run().finally(() => (this.#loop = undefined))
  }

  /** Ends when no check is due and paid for; only another remote compile changes that. Never rejects. */
  async #run(): Promise<void> {
    const { clock, quiet } = this.#components
    const { signal: stopping } = this.#stopping
    let wasQuiet = false
    for (let restMs = REST_MS; !stopping.aborted;) {
      if (restMs > 0) await pause(clock, restMs, stopping)
      const isIdle = wasQuiet && quiet.isQuiet && !stopping.aborted
      wasQuiet = quiet.isQuiet
      restMs = REST_MS
      if (!isIdle) continue
      const sample = this.#next()
      if (sample === undefined) break
      restMs = await this.#checkOne(sample)
    }
  }

  /** Resolves to the pause before the next check. */
  async #checkOne(sample: Sample): Promise<number> {
    const check = new AbortController()
    this.#check = check
    try {
      if ((await checkSample(this.#components, sample, check.signal)) === 'no-idle-slot') return RETRY_MS
    } catch (error) {
      if (check.signal.aborted) return REST_MS
      this.#components.log.debug('a sample could not be checked', { why: messageOf(error) })
    } finally {
      this.#check = undefined
    }
    this.#samples.delete(sample)
    return 0
  }

  /**
   * Draws one of the workers that are due, and returns its cheapest sample once the budget covers it. Workers of equal weight get
   * equal shares of the budget, so one that only gets long compiles is checked less often, but not never.
   */
  #next(): Sample | undefined {
    const { clock, random, ledger, distrusted } = this.#components
    const due = this.#samples
      .cheapest(clock.now())
      .filter((sample) => !distrusted.has(sample.worker.id) && priceOf(sample) <= BALANCE_MAX_MS)
      .map((sample) => ({ sample, weight: ledger.weightOf(sample.worker.id) / priceOf(sample) }))
      .filter(({ weight }) => weight > 0)
    const sample = due.find((each) => each.sample.worker.id === this.#drawn)?.sample ?? draw(due, random.float())
    const isCovered = sample !== undefined && priceOf(sample) <= ledger.balanceMs
    this.#drawn = isCovered ? undefined : sample?.worker.id
    return isCovered ? sample : undefined
  }
}

/** The balance that a check needs before it starts. */
function priceOf({ costMs }: Sample): number {
  return COMPILES_OF_A_MISMATCH * costMs + CHECK_OVERHEAD_MS
}

/** Picks a sample in proportion to its weight. `share` is in [0, 1). */
function draw(weighted: readonly { sample: Sample; weight: number }[], share: number): Sample | undefined {
  let left = share * weighted.reduce((sum, { weight }) => sum + weight, 0)
  for (const { sample, weight } of weighted) {
    left -= weight
    if (left < 0) return sample
  }
  return weighted.at(-1)?.sample
}
