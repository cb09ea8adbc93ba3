import type { Moment } from '../../cache/cacheable.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { LauncherHello } from '../calls/launcher-connection.ts'
import type { Suspect } from './wrong-results.ts'

/** A remote compile that may be repeated. It holds neither inputs nor outputs. */
export interface Sample {
  readonly worker: Suspect
  /** Whether the worker had this node's version and platform then. */
  readonly isAlike: boolean
  readonly hello: LauncherHello
  /** From before the original looked at its inputs. */
  readonly began: Moment
  /** The key that the result was stored under. */
  readonly key: ActionKey
  /** A digest of the outputs that are compared. */
  readonly digest: string
  readonly costMs: number
}

/** Enough for the checks that one large build pays for. */
const SAMPLES_PER_WORKER_MAX = 32
/** Each holds a command line and an environment, usually about 10 KB. */
const SAMPLES_MAX = 256
/** After this, its inputs have probably changed, and newer samples say more about the worker. */
const SAMPLE_MAX_MS = 1_800_000

/** Holds each worker's cheapest recent compiles, because those buy the most checks. */
export class Samples {
  /** The cheapest first. No list is empty. */
  readonly #byWorker = new Map<PeerId, Sample[]>()

  /** Whether `add` would keep such a sample. Asking first saves hashing its outputs. */
  wants(worker: PeerId, costMs: number, now: number): boolean {
    const costliest = this.#fresh(worker, now)[SAMPLES_PER_WORKER_MAX - 1]
    return costliest === undefined || costMs < costliest.costMs
  }

  add(sample: Sample): void {
    const { id } = sample.worker
    const held = [...(this.#byWorker.get(id) ?? []), sample].sort((a, b) => a.costMs - b.costMs)
    this.#set(id, held.slice(0, SAMPLES_PER_WORKER_MAX))
    const lists = [...this.#byWorker.values()]
    if (lists.reduce((sum, { length }) => sum + length, 0) <= SAMPLES_MAX) return
    const costliest = lists.reduce((longest, each) => (each.length > longest.length ? each : longest)).at(-1)
    if (costliest !== undefined) this.delete(costliest)
  }

  /** The cheapest sample of each worker. */
  cheapest(now: number): readonly Sample[] {
    return [...this.#byWorker.keys()].flatMap((worker) => this.#fresh(worker, now).slice(0, 1))
  }

  delete(sample: Sample): void {
    const { id } = sample.worker
    this.#set(id, this.#byWorker.get(id)?.filter((each) => each !== sample) ?? [])
  }

  #fresh(worker: PeerId, now: number): readonly Sample[] {
    const fresh = this.#byWorker.get(worker)?.filter(({ began }) => now - began.now < SAMPLE_MAX_MS) ?? []
    this.#set(worker, fresh)
    return fresh
  }

  #set(worker: PeerId, samples: Sample[]): void {
    if (samples.length > 0) this.#byWorker.set(worker, samples)
    else this.#byWorker.delete(worker)
  }
}
