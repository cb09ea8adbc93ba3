import { lruCache } from '../../base/collections/lru-cache.ts'
import { amount, fields, flag, list, number, type Shaped, text } from '../../base/data/shape.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import type { PeerId } from '../../protocols/mesh.ts'

/** The share of remote compile time that checks may use. The rest of the promised 2% absorbs checks that overrun. */
const BUDGET_SHARE = 0.018
/** Savings beyond a minute would only allow a burst of checks long after the builds that paid for it. */
export const BALANCE_MAX_MS = 60_000
/** A worker that spoils one result in ten passes this many checks once in 37,000 times. */
const CHECKS_OF_NEW_WORKER = 100
/** Fewer than for a new worker, because any peer can accuse another. */
const CHECKS_OF_SUSPECT = 50
/** One compile in this many is checked, as far as the budget goes. */
const INTERVALS = { suspect: 1, new: 4, established: 100 } as const
/** Compiles that the budget could not cover are made up for with at most this many checks. */
const BACKLOG_MAX = 32

const isWorkerRecord = fields({
  id: text,
  /** Checks that it has passed. */
  passed: amount,
  /** Its compiles that no check stands for yet. */
  unchecked: amount,
  /** Checks that it must pass to clear a suspicion. */
  owed: amount,
  /** The time of the latest accusation that was heeded. */
  accusedAt: number,
  /** Whether it gave this node a wrong result without being quarantined, and has not cleared that suspicion. */
  differed: flag,
})
type WorkerRecord = Shaped<typeof isWorkerRecord>

/** What a node remembers of its checks across restarts. */
export const isSavedLedger = fields({
  balanceMs: number,
  workers: list(isWorkerRecord, PEERS_MAX),
  /** Peers with wrong results that no build's summary has named yet. */
  unreported: list(text, PEERS_MAX),
})
export type SavedLedger = Shaped<typeof isSavedLedger>

/** Sampling since the node started. */
export interface SamplingTotals {
  /** Samples that were compared. */
  checks: number
  /** Those that the second compile did not confirm. */
  mismatches: number
  /** The CPU time of all checks, including those that came to nothing. */
  cpuMs: number
  /** The CPU time of the remote compiles that earned the budget. */
  remoteCpuMs: number
}

/** Accounts for the CPU time that checks may use, and for how often each worker is due. */
export class SamplingLedger {
  readonly totals: SamplingTotals = { checks: 0, mismatches: 0, cpuMs: 0, remoteCpuMs: 0 }
  /** The most recently changed last. */
  readonly #workers = lruCache<string, WorkerRecord>(PEERS_MAX)
  readonly #changed: () => void
  #balanceMs: number
  #unreported: readonly string[]

  constructor(saved: SavedLedger | undefined, changed: () => void) {
    const { balanceMs = 0, workers = [], unreported = [] } = saved ?? {}
    this.#changed = changed
    this.#unreported = unreported
    this.#balanceMs = Math.min(balanceMs, BALANCE_MAX_MS)
    for (const record of workers) this.#workers.set(record.id, record)
  }

  /** Negative after an overrun, which later compiles pay off. */
  get balanceMs(): number {
    return this.#balanceMs
  }

  /** Records a remote compile, which earns its share of the budget. */
  compiled(worker: PeerId, cpuMs: number): void {
    this.totals.remoteCpuMs += cpuMs
    this.#balanceMs = Math.min(this.#balanceMs + BUDGET_SHARE * cpuMs, BALANCE_MAX_MS)
    const record = this.#recordOf(worker)
    this.#set({ ...record, unchecked: Math.min(record.unchecked + 1, BACKLOG_MAX * intervalOf(record)) })
  }

  spend(cpuMs: number): void {
    this.totals.cpuMs += cpuMs
    this.#balanceMs -= cpuMs
    this.#changed()
  }

  passed(worker: PeerId): void {
    const record = this.#recordOf(worker)
    const unchecked = Math.max(0, record.unchecked - intervalOf(record))
    const owed = Math.max(0, record.owed - 1)
    this.#set({ ...record, unchecked, passed: record.passed + 1, owed, differed: record.differed && owed > 0 })
  }

  /** Has a worker that another node accuses checked much more often. Hearing the same accusation again changes nothing. */
  accused(worker: PeerId, accusedAt: number): void {
    const record = this.#recordOf(worker)
    if (accusedAt > record.accusedAt) this.#report({ ...record, owed: CHECKS_OF_SUSPECT, accusedAt })
  }

  /** Has a worker checked much more often whose result was wrong, though perhaps through no fault of the machine. */
  suspect(worker: PeerId): void {
    this.#report({ ...this.#recordOf(worker), owed: CHECKS_OF_SUSPECT, differed: true })
  }

  /** The workers whose suspicion is not cleared yet. */
  suspects(): readonly string[] {
    return [...this.#workers.values()]
      .reverse()
      .filter(({ differed }) => differed)
      .map(({ id }) => id)
  }

  /** Once the quarantine is lifted, the worker starts again as a new one. */
  quarantined(worker: PeerId): void {
    this.#report({ ...this.#recordOf(worker), passed: 0, differed: false })
  }

  /** The peers that were accused, suspected or quarantined since the last call. */
  takeUnreported(): readonly string[] {
    const unreported = this.#unreported
    this.#unreported = []
    if (unreported.length > 0) this.#changed()
    return unreported
  }

  /** A worker's weight in the draw for the next check; 0 if none is due. */
  weightOf(worker: PeerId): number {
    const record = this.#recordOf(worker)
    const interval = intervalOf(record)
    return record.unchecked >= interval ? 1 / interval : 0
  }

  /** Forgets the workers that have left for good, unless they are under suspicion. */
  forgetWhere(isGone: (worker: string) => boolean): void {
    for (const { id, owed } of [...this.#workers.values()]) if (owed === 0 && isGone(id)) this.#workers.delete(id)
  }

  saved(): SavedLedger {
    return { balanceMs: this.#balanceMs, workers: [...this.#workers.values()].reverse(), unreported: this.#unreported }
  }

  #recordOf(id: PeerId): WorkerRecord {
    return this.#workers.peek(id) ?? { id, passed: 0, unchecked: 0, owed: 0, accusedAt: 0, differed: false }
  }

  #report(record: WorkerRecord): void {
    this.#unreported = [...new Set([...this.#unreported, record.id])].slice(-PEERS_MAX)
    this.#set(record)
  }

  #set(record: WorkerRecord): void {
    this.#workers.set(record.id, record)
    this.#changed()
  }
}

function intervalOf({ owed, passed }: WorkerRecord): number {
  if (owed > 0) return INTERVALS.suspect
  return passed < CHECKS_OF_NEW_WORKER ? INTERVALS.new : INTERVALS.established
}
