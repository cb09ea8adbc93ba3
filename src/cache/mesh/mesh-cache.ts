import { DeadlineError, withDeadline } from '../../base/async/deadline.ts'
import { pause } from '../../base/async/repeat.ts'
import { ResettableTimeout } from '../../base/async/resettable-timeout.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import type { Clock } from '../../base/clock.ts'
import { messageOf } from '../../base/errors.ts'
import {
  CACHE_GREET_AFTER_MS,
  CACHE_GREET_OTHERS_MAX,
  CACHE_REPAIR_SAMPLE,
  CACHE_REPLICAS,
  CACHE_REPLICAS_ASKED,
  CACHE_STORE_MS,
  CACHE_WAIT_MS,
} from '../../base/limits/cache-limits.ts'
import type { Logger } from '../../base/log.ts'
import { CACHE_PROTOCOL } from '../../protocols/cache.ts'
import type { MeshSession, PeerId } from '../../protocols/mesh.ts'
import type { SessionPool } from '../../protocols/session-pool.ts'
import type { ActionResult } from '../action-result.ts'
import type { ActionKey } from '../digest.ts'
import type { ResultMemory } from '../result-memory.ts'
import type { ResultRules } from '../result-rules.ts'
import type { WaitBudget } from '../wait-budget.ts'
import { type CacheEntry, type LocalStore, mayReplicate, openEntry, totalBytes } from './cache-entry.ts'
import type { Claims } from './claims.ts'
import { type Member, replicas } from './rendezvous.ts'
import { askReplica, askToRelay, Offer, offerTo, type ReplicaAnswer, sendEnd } from './replica-calls.ts'
import { ReplicaHealth } from './replica-health.ts'
import { isRelayed } from './sent-outputs.ts'
import { ShareQueue } from './share-queue.ts'
import { isSigned, type Signatures } from './signatures.ts'

export interface MeshCacheComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly self: PeerId
  readonly sessions: Pick<SessionPool, 'use'>
  /** All trusted members of the mesh, including this node. */
  readonly members: () => readonly Member<PeerId>[]
  readonly localStore: LocalStore
  /** Claims on the keys that this node is a replica for. */
  readonly claims: Claims
  readonly signatures: Pick<Signatures, 'verify'>
  readonly rules: Pick<ResultRules, 'admit'>
  /** Extends the timeout for a replica's first reply, for as long as hits make up for the waiting. */
  readonly waitBudget: Pick<WaitBudget, 'allowedMs' | 'add'>
  /** Added to the timeout for a replica's first reply. */
  readonly lookupGraceMs?: number
  readonly memory?: Pick<ResultMemory, 'reserve'>
}

/** The outcome of a mesh lookup after a local miss. */
export type Found =
  /** A hit on a peer, not yet stored locally. */
  | { readonly kind: 'hit'; readonly cacheEntry: CacheEntry; readonly from: PeerId }
  /** The result arrived in the local store during the lookup. */
  | { readonly kind: 'here' }
  /** A miss. The caller compiles, then calls `end` or `share`. */
  | { readonly kind: 'miss' }

type Accepts = (result: ActionResult) => boolean
type Request = (session: MeshSession, signal: AbortSignal) => Promise<unknown>

/** The client side of the distributed cache. Any failure of a peer quickly turns into a miss. */
export class MeshCache {
  readonly #components: MeshCacheComponents
  readonly #health: ReplicaHealth
  readonly #shares: ShareQueue<PeerId | undefined>
  /** The replicas that may hold a claim by this node, for each key. */
  readonly #claimedAt = new Map<ActionKey, Set<PeerId>>()
  readonly #background = new RunningTasks()
  readonly #stopping = new AbortController()
  /** The number of offers in a row whose replicas all had the result. */
  #unwanted = 0
  #repairs = 0

  constructor(components: MeshCacheComponents) {
    this.#components = components
    this.#health = new ReplicaHealth(components)
    this.#shares = new ShareQueue((key, from, signal) => this.#share(key, from, signal))
  }

  /**
   * Queries the key's replicas in turn until two peers have answered, waiting for any compile of the action that is in
   * progress. `accepts` validates a result. The `spared` replica is skipped because the compile request does its
   * lookup. Rejects only with the reason of `signal`.
   */
  find(key: ActionKey, accepts: Accepts, signal: AbortSignal, spared?: PeerId): Promise<Found> {
    return this.#lookUpAndClaim(key, accepts, true, signal, spared)
  }

  /** The only peer that `find` would query, or undefined if there are several or none. */
  soleReplica(key: ActionKey): PeerId | undefined {
    const { self, members } = this.#components
    const asked = replicas(key, members(), CACHE_REPLICAS_ASKED + 1).filter((replica) => replica !== self)
    return asked.length === 1 && asked[0] !== undefined && !this.#health.isBackingOff(asked[0]) ? asked[0] : undefined
  }

  /** Like `find`, but without claiming the key or waiting for other compiles. */
  async look(key: ActionKey, accepts: Accepts, signal: AbortSignal): Promise<(Found & { kind: 'hit' }) | undefined> {
    const found = await this.#lookUpAndClaim(key, accepts, false, signal)
    return found.kind === 'hit' ? found : undefined
  }

  /**
   * Opens a session to a new peer in advance, so that the first lookup is as fast as later ones. The delay grows with
   * the mesh, since all nodes may have started at once, and a large mesh skips this.
   */
  greet(peer: PeerId): void {
    const { clock, self, members } = this.#components
    const others = members().filter(({ id }) => id !== self && id !== peer).length
    const greetLater = async () => {
      await pause(clock, others * CACHE_GREET_AFTER_MS, this.#stopping.signal)
      if (members().some(({ id }) => id === peer)) this.#endAt(peer, NO_KEY)
    }
    if (others > CACHE_GREET_OTHERS_MAX) return
    if (others === 0) this.#endAt(peer, NO_KEY)
    else this.#background.track(greetLater())
  }

  /** Releases this node's claims on a key after its compile. Safe to call after `share`. */
  end(key: ActionKey): void {
    if (!this.#shares.has(key)) this.#sendEnd(key)
  }

  /** Queues a locally stored result for its replicas, except the one that it came `from`. */
  share(key: ActionKey, from: PeerId | undefined): void {
    this.#components.claims.settle(key)
    if (from !== undefined) this.#unmark(key, from)
    if (!this.#shares.add(key, from)) this.#sendEnd(key)
  }

  /**
   * Like `share`, for a result that a lookup has found. The replica that was not asked nearly always has it too, so once
   * offers are no longer wanted, only a sample is made.
   */
  repair(key: ActionKey, from: PeerId): void {
    const { self, claims } = this.#components
    const hasMissed = [...(this.#claimedAt.get(key) ?? [])].some((replica) => replica !== self && replica !== from)
    if (hasMissed || this.#unwanted < CACHE_REPAIR_SAMPLE || ++this.#repairs % CACHE_REPAIR_SAMPLE === 0) {
      this.share(key, from)
      return
    }
    claims.settle(key)
    this.#unmark(key, from)
    this.end(key)
  }

  /** Whether results are stored faster than their replicas get them. */
  get hasBacklog(): boolean {
    return this.#shares.hasBacklog
  }

  /** Offers nothing more to replicas until `work` has ended. */
  pauseDuring(work: Promise<void>): Promise<void> {
    return this.#shares.pauseDuring(work)
  }

  /** Resolves when the queued results have been offered to their replicas, and their claims are released. */
  async flush(): Promise<void> {
    await this.#shares.flush()
    await this.#background.ended()
  }

  /** Nothing is sent after this resolves. */
  async stop(): Promise<void> {
    this.#stopping.abort(new Error('this node is stopping'))
    await this.#shares.stop()
    await this.#background.ended()
  }

  async #lookUpAndClaim(
    key: ActionKey,
    accepts: Accepts,
    mayClaim: boolean,
    signal: AbortSignal,
    spared?: PeerId,
  ): Promise<Found> {
    const { self, members } = this.#components
    let claim = mayClaim
    let [asked, answered] = [0, 0]
    // Replicas are asked in turn: asking both at once is no faster, as the client's CPU is the limit and not the
    // network. The list has one spare, since a replica may be gone or too new to have the result, and one entry for
    // this node.
    const ranked = replicas(key, members(), CACHE_REPLICAS_ASKED + 1)
    for (const replica of ranked) {
      if (replica !== self) asked += 1
      if (asked > CACHE_REPLICAS_ASKED || answered === CACHE_REPLICAS) break
      if (replica === spared) {
        claim = false // That replica records the claim when it gets the compile.
        continue
      }
      // If the first replica is late, asking the second is quicker than waiting.
      const waitsLonger = replica !== ranked[0] || ranked[1] === self
      const answer =
        replica === self
          ? await this.#askSelf(key, claim, signal)
          : await this.#ask(replica, { key, claim, waitsLonger }, accepts, signal)
      if (answer === 'here') return { kind: 'here' }
      if (answer?.kind === 'hit') return { ...answer, from: replica }
      if (answer?.claimed || answer?.waited) claim = false
      if (answer !== undefined && replica !== self) answered += 1
    }
    return { kind: 'miss' }
  }

  async #ask(
    replica: PeerId,
    { key, claim, waitsLonger }: { readonly key: ActionKey; readonly claim: boolean; readonly waitsLonger: boolean },
    accepts: Accepts,
    signal: AbortSignal,
  ): Promise<ReplicaAnswer | undefined> {
    if (this.#health.isBackingOff(replica)) return undefined
    const { clock, signatures, rules, waitBudget, memory, lookupGraceMs = 0 } = this.#components
    const lookup = this.#health.ask(replica)
    const isValid = async (result: ActionResult) => accepts(result) && (await isSigned(signatures, key, result))
    const question = { key, claim, memory, onFirstReply: lookup.onFirstReply, accepts: isValid }
    const patience = new ResettableTimeout(clock, signal)
    patience.allow(lookup.budgetMs + (waitsLonger ? waitBudget.allowedMs() : 0) + lookupGraceMs)
    // Assume that the claim was recorded: the replica may get the request even if its reply is lost.
    if (claim) this.#mark(key, replica)
    let savedMs = 0
    try {
      const work = (session: MeshSession) => askReplica(session, question, patience)
      const answer = await this.#call(replica, work, patience.signal, lookup.failed)
      if (answer?.kind === 'hit' || answer?.claimed === false) this.#unmark(key, replica)
      if (answer?.kind !== 'hit') return answer
      // The replica is not at fault: it cannot know what this node refuses.
      if (!rules.admit(key, answer.cacheEntry.result)) return MISS
      savedMs = answer.cacheEntry.result.costMs
      return answer
    } finally {
      waitBudget.add(savedMs - lookup.lateMs())
      lookup.end()
      patience.end()
      signal.throwIfAborted()
    }
  }

  /** Handles this node's own turn as a replica. The local store was already searched, so only the claim remains. */
  async #askSelf(key: ActionKey, claim: boolean, signal: AbortSignal): Promise<ReplicaAnswer | 'here'> {
    const { clock, self, claims, localStore } = this.#components
    if (!claim) return MISS
    if (localStore.results.find(key) !== undefined) return 'here' // It has just arrived.
    const claimed = claims.claim(key, self)
    if (claimed.kind === 'yours') this.#mark(key, self)
    if (claimed.kind !== 'running') return { ...MISS, claimed: claimed.kind === 'yours' }
    await withDeadline(clock, CACHE_WAIT_MS, signal, () => claimed.ended).catch(() => signal.throwIfAborted())
    return localStore.results.find(key) === undefined ? { ...MISS, waited: true } : 'here'
  }

  /** Makes one request to a replica. Resolves to undefined if it fails. */
  async #call<T>(
    replica: PeerId,
    work: (session: MeshSession) => Promise<T>,
    signal: AbortSignal,
    failed = (error: unknown) => this.#health.failed(replica, error),
  ): Promise<T | undefined> {
    const { log, sessions } = this.#components
    try {
      return await sessions.use(replica, CACHE_PROTOCOL, work, signal)
    } catch (error) {
      // The caller cancelled, which is not the replica's fault.
      if (signal.aborted && !(signal.reason instanceof DeadlineError)) return undefined
      failed(error)
      // A machine that is lost fails many requests at once, and its loss is logged by name.
      const level = this.#health.distrusted(replica) ? 'info' : 'debug'
      log[level]('a request to a cache replica failed', { peer: replica, why: messageOf(error) })
      return undefined
    }
  }

  async #share(key: ActionKey, from: PeerId | undefined, signal: AbortSignal): Promise<void> {
    const { self, members, localStore } = this.#components
    const targets = replicas(key, members(), CACHE_REPLICAS).filter(
      (replica) => replica !== self && replica !== from && !this.#health.distrusted(replica),
    )
    const found = targets.length > 0 ? localStore.results.find(key) : undefined
    if (found !== undefined && mayReplicate(found) && !(await this.#relay(key, found, targets, signal))) {
      const cacheEntry = await openEntry(localStore, found)
      if (cacheEntry !== undefined) await this.offer(key, cacheEntry, targets, signal)
    }
    this.#sendEnd(key)
  }

  /** Leaves the upload to the worker that compiled a result for this node. Resolves to whether that worked. */
  async #relay(key: ActionKey, result: ActionResult, to: readonly PeerId[], signal: AbortSignal): Promise<boolean> {
    const { self, members } = this.#components
    const worker = members().find(({ id }) => id !== self && id === result.origin?.id)?.id
    if (worker === undefined || result.producer !== self || !isRelayed(totalBytes(result))) return false
    const stored = await this.#send(worker, (session, until) => askToRelay(session, { key, result, to }, until), signal)
    if (stored) for (const replica of to) this.#unmark(key, replica)
    return stored
  }

  /** Sends an entry to peers. Resolves to whether all of them now have it. */
  async offer(key: ActionKey, cacheEntry: CacheEntry, to: readonly PeerId[], signal: AbortSignal): Promise<boolean> {
    const offer = new Offer(cacheEntry)
    let isEverywhere = true
    for (const replica of to) {
      if (await this.#send(replica, (session, until) => offerTo(session, key, offer, until), signal))
        this.#unmark(key, replica)
      else isEverywhere = false
    }
    this.#unwanted = offer.wasWanted ? 0 : this.#unwanted + 1
    return isEverywhere
  }

  /** Like `#call`, with a deadline. Resolves to whether `work` has resolved to true. */
  async #send(peer: PeerId, work: Request, signal: AbortSignal): Promise<boolean> {
    const stored = await withDeadline(this.#components.clock, CACHE_STORE_MS, signal, (deadline) =>
      this.#call(peer, (session) => work(session, deadline), deadline),
    ).catch(() => false) // Timed out, or this node is stopping.
    return stored === true
  }

  /** Releases this node's claims on a key at every replica. A claim that is not released expires. */
  #sendEnd(key: ActionKey): void {
    const { self, claims } = this.#components
    for (const replica of this.#claimedAt.get(key) ?? []) {
      if (replica === self) claims.end(key, self)
      else this.#endAt(replica, key)
    }
    this.#claimedAt.delete(key)
  }

  /** Releases a claim at one replica, without waiting for that. */
  #endAt(replica: PeerId, key: ActionKey): void {
    const { signal } = this.#stopping
    if (!signal.aborted)
      this.#background.track(this.#send(replica, (session, until) => sendEnd(session, key, until), signal))
  }

  #mark(key: ActionKey, replica: PeerId): void {
    this.#claimedAt.set(key, (this.#claimedAt.get(key) ?? new Set()).add(replica))
  }

  #unmark(key: ActionKey, replica: PeerId): void {
    const at = this.#claimedAt.get(key)
    at?.delete(replica)
    if (at?.size === 0) this.#claimedAt.delete(key)
  }
}

/** A key that no action has. */
const NO_KEY = '0'.repeat(64) as ActionKey
const MISS = { kind: 'miss', claimed: false, waited: false } as const
