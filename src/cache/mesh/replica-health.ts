import { DeadlineError } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import {
  CACHE_FIND_MS,
  CACHE_FIND_QUEUED_MS,
  CACHE_FIND_UNPROVEN_MS,
  CACHE_LIAR_REST_MS,
  CACHE_REPLICA_REST_MS,
  CACHE_WAIT_MS,
} from '../../base/limits/cache-limits.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import { CacheCodecError } from '../../protocols/cache.ts'
import { CompressionError } from '../../protocols/compression.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { TransferError } from '../../protocols/transfer.ts'
import { DamagedEntryError } from './cache-entry.ts'
import { ReplicaError } from './replica-calls.ts'

interface ReplicaState {
  /** Lookups in flight. */
  asked: number
  /** Whether its last reply came within CACHE_FIND_MS. */
  proven: boolean
  /** No lookups are sent before this time. */
  backOffUntil: number
  /** No results are offered before this time. */
  distrustedUntil: number
}

/** Tracks how replicas respond, so that a slow or faulty one delays only one lookup rather than all of them. */
export class ReplicaHealth {
  readonly #clock: Pick<Clock, 'now'>
  readonly #replicas = new Map<PeerId, ReplicaState>()

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  /** Starts tracking a lookup. Its caller reports the first reply, a failure and, whatever the outcome, its end. */
  ask(replica: PeerId) {
    const state = this.#replica(replica)
    const { asked, proven } = state
    const askedAt = this.#clock.now()
    const provenMs = Math.min(CACHE_FIND_MS + asked * CACHE_FIND_QUEUED_MS, CACHE_FIND_UNPROVEN_MS)
    const budgetMs = proven ? provenMs : CACHE_FIND_UNPROVEN_MS
    let repliedAt: number | undefined
    state.asked += 1
    return {
      /** The timeout for the first reply. */
      budgetMs,
      /** How long the first reply was awaited beyond that. */
      lateMs: () => Math.max(0, (repliedAt ?? this.#clock.now()) - askedAt - budgetMs),
      onFirstReply: () => {
        repliedAt = this.#clock.now()
        state.proven = repliedAt - askedAt <= CACHE_FIND_MS
      },
      failed: (error: unknown) => {
        state.proven = false
        // A replica that was fast may only be busy briefly, which all concurrent lookups notice at once. Do not back
        // off yet.
        if (!proven || !isFirstReplyTimeout(error)) this.failed(replica, error)
      },
      end: () => {
        state.asked -= 1
      },
    }
  }

  isBackingOff(replica: PeerId): boolean {
    return this.#clock.now() < (this.#replicas.get(replica)?.backOffUntil ?? Number.NEGATIVE_INFINITY)
  }

  distrusted(replica: PeerId): boolean {
    return this.#clock.now() < (this.#replicas.get(replica)?.distrustedUntil ?? Number.NEGATIVE_INFINITY)
  }

  /** Records a failed request and backs off from the replica. */
  failed(replica: PeerId, error: unknown): void {
    const state = this.#replica(replica)
    const now = this.#clock.now()
    state.proven = false
    if (isLastingFault(error)) {
      state.distrustedUntil = now + CACHE_LIAR_REST_MS
      state.backOffUntil = state.distrustedUntil
    } else state.backOffUntil = Math.max(state.backOffUntil, now + CACHE_REPLICA_REST_MS)
  }

  #replica(replica: PeerId): ReplicaState {
    if (this.#replicas.size >= PEERS_MAX && !this.#replicas.has(replica)) this.#replicas.clear() // Most are long gone.
    const never = Number.NEGATIVE_INFINITY
    return this.#replicas.getOrInsert(replica, { asked: 0, proven: false, backOffUntil: never, distrustedUntil: never })
  }
}

/** Whether the error is a timeout of the first reply. */
function isFirstReplyTimeout(error: unknown): boolean {
  return error instanceof DeadlineError && error.reason.afterMs <= CACHE_FIND_UNPROVEN_MS
}

/** Whether a replica sent invalid data, or let a long wait time out. Neither passes quickly. */
function isLastingFault(error: unknown): boolean {
  if (error instanceof DeadlineError) return error.reason.afterMs >= CACHE_WAIT_MS
  return INVALID_DATA_ERRORS.some((kind) => error instanceof kind)
}

const INVALID_DATA_ERRORS = [ReplicaError, DamagedEntryError, CacheCodecError, CompressionError, TransferError] as const
