import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import {
  CACHE_FRAME_MAX_BYTES,
  CACHE_REPLICAS_TOLERATED,
  CACHE_STORE_MS,
  CACHE_STORES_PER_PEER_BYTES,
  CACHE_STORES_WINDOW_MS,
  CACHE_TRANSFER_MAX_MS,
  CACHE_WAIT_MS,
} from '../../base/limits/cache-limits.ts'
import {
  CACHE_PROTOCOL,
  type CacheReply,
  type CacheRequest,
  decodeCacheRequest,
  decodeOutputsHeader,
  encodeCacheReply,
} from '../../protocols/cache.ts'
import type { Mesh, MeshSession, PeerId } from '../../protocols/mesh.ts'
import { sendBytes } from '../../protocols/transfer.ts'
import type { ActionResult } from '../action-result.ts'
import { decodeActionResult, encodeActionResult } from '../action-result.ts'
import type { ActionKey } from '../digest.ts'
import { supersedes } from '../entry.ts'
import type { ResultRules } from '../result-rules.ts'
import { HeldBytes } from '../store/held-bytes.ts'
import {
  type LocalStore,
  mayReplicate,
  openEntry,
  packOutputs,
  receiveOutputs,
  storeEntry,
  totalBytes,
} from './cache-entry.ts'
import type { Claims } from './claims.ts'
import type { MeshCache } from './mesh-cache.ts'
import { type Member, replicas } from './rendezvous.ts'
import type { SentOutputs } from './sent-outputs.ts'
import { isSigned, type Signatures } from './signatures.ts'

export interface CacheReplicaComponents {
  readonly clock: Clock
  readonly mesh: Pick<Mesh, 'self' | 'handle' | 'subscribe'>
  readonly localStore: LocalStore
  readonly claims: Claims
  readonly signatures: Pick<Signatures, 'verify'>
  readonly rules: Pick<ResultRules, 'admit'>
  /** All members of the mesh, including this node. */
  readonly members: () => readonly Member<PeerId>[]
  /** Lets this node, as a worker, send its clients' results to their replicas. */
  readonly relay?: { readonly sent: Pick<SentOutputs, 'take'>; readonly mesh: Pick<MeshCache, 'offer'> }
}

/** Serves peers' lookups and stores over CACHE_PROTOCOL. Spec: docs/protocols/cache.md */
export function serveCache(components: CacheReplicaComponents): void {
  const replica = new CacheReplica(components)
  components.mesh.handle(CACHE_PROTOCOL, (session) => replica.serve(session))
  components.mesh.subscribe({ disconnected: (peer) => replica.drop(peer) })
}

class CacheReplica {
  readonly #components: CacheReplicaComponents
  readonly #quota: StoreQuota
  readonly #held = new HeldBytes()

  constructor(components: CacheReplicaComponents) {
    this.#components = components
    this.#quota = new StoreQuota(components)
  }

  async serve(session: MeshSession): Promise<void> {
    for (;;) {
      const frame = await session.read(CACHE_FRAME_MAX_BYTES)
      if (frame === undefined) return session.close()
      await this.#answer(session, decodeCacheRequest(frame))
    }
  }

  drop(peer: PeerId): void {
    this.#components.claims.drop(peer)
    this.#quota.drop(peer)
  }

  async #answer(session: MeshSession, request: CacheRequest): Promise<void> {
    const { clock, claims, members } = this.#components
    const key = request.key as ActionKey
    const within = (ms: number, work: (signal: AbortSignal) => Promise<void>) =>
      withDeadline(clock, ms, session.closed, work)
    if (!members().some(({ id }) => id === session.peer)) {
      await within(CACHE_TRANSFER_MAX_MS, (signal) => sendReply(session, { status: 'refused' }, signal))
    } else if (request.ask === 'find') {
      await within(CACHE_WAIT_MS + CACHE_TRANSFER_MAX_MS, (signal) => this.#find(session, key, request.claim, signal))
    } else if (request.ask === 'store') {
      const result = decodeActionResult(request.result)
      await within(CACHE_STORE_MS, (signal) => this.#store(session, key, result, signal))
    } else if (request.ask === 'relay') {
      await within(CACHE_STORE_MS, async (signal) => {
        const isKept = await this.#relay(session.peer, request, signal)
        await sendReply(session, { status: isKept ? 'kept' : 'refused' }, signal)
      })
    } else {
      claims.end(key, session.peer)
      await within(CACHE_TRANSFER_MAX_MS, (signal) => sendReply(session, { status: 'ended' }, signal))
    }
  }

  async #find(session: MeshSession, key: ActionKey, claim: boolean, signal: AbortSignal): Promise<void> {
    const { claims, localStore } = this.#components
    if (await this.#sendEntry(session, key, signal)) return
    // There must be no await between the lookup and the claim, or a result arriving in between would be missed.
    const claimed = claim && localStore.results.find(key) === undefined ? claims.claim(key, session.peer) : NO_CLAIM
    if (claimed.kind === 'running') {
      await sendReply(session, { status: 'running' }, signal)
      await this.#ended(claimed.ended, signal)
      if (await this.#sendEntry(session, key, signal)) return
    }
    await sendReply(session, { status: 'miss', claimed: claimed.kind === 'yours' }, signal)
  }

  /** Sends a key's entry. Returns false if there is none that may be replicated, or too much is already in transit. */
  async #sendEntry(session: MeshSession, key: ActionKey, signal: AbortSignal): Promise<boolean> {
    const { localStore } = this.#components
    const found = localStore.results.find(key)
    const release = found && mayReplicate(found) ? this.#held.take(session.peer, totalBytes(found)) : undefined
    if (found === undefined || release === undefined) return false
    try {
      const cacheEntry = await openEntry(localStore, found)
      const result = encodeActionResult(found)
      if (cacheEntry === undefined || result === undefined) return false
      const packed = await packOutputs(cacheEntry)
      await sendReply(session, { status: 'hit', result, sentBytes: packed.length }, signal)
      await sendBytes(session, packed, signal)
      return true
    } finally {
      release()
    }
  }

  /** Waits for a claimed compile to end, but no longer than the client will wait. */
  async #ended(ended: Promise<void>, signal: AbortSignal): Promise<void> {
    await withDeadline(this.#components.clock, CACHE_WAIT_MS, signal, () => ended).catch(() => signal.throwIfAborted())
  }

  async #store(
    session: MeshSession,
    key: ActionKey,
    result: ActionResult | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { claims, localStore } = this.#components
    const release = result && (await this.#admit(session.peer, key, result))
    if (result === undefined || release === undefined) return sendReply(session, { status: 'refused' }, signal)
    try {
      const existing = localStore.results.find(key)
      if (existing === undefined || supersedes(key, result, existing)) {
        await sendReply(session, { status: 'wanted' }, signal)
        const header = await session.read(CACHE_FRAME_MAX_BYTES, signal)
        if (header === undefined) throw new Error('the peer ended the session before sending the outputs')
        const cacheEntry = await receiveOutputs(session, result, decodeOutputsHeader(header), signal)
        if (!(await storeEntry(localStore, key, cacheEntry)))
          return await sendReply(session, { status: 'refused' }, signal)
      }
      claims.settle(key)
      await sendReply(session, { status: 'kept' }, signal)
    } finally {
      release()
    }
  }

  /** Sends only what this client got from here, and only to the members that it names. Each checks it like any offer. */
  async #relay(
    client: PeerId,
    request: Extract<CacheRequest, { ask: 'relay' }>,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { relay, mesh, members, localStore, claims } = this.#components
    const key = request.key as ActionKey
    const result = decodeActionResult(request.result)
    const to = members().flatMap(({ id }) => (request.to.includes(id) ? [id] : []))
    if (!relay || !result || !mayReplicate(result) || to.length < request.to.length) return false
    const cacheEntry = await relay.sent.take(client, result)
    if (cacheEntry === undefined) return false
    if (to.includes(mesh.self)) {
      const release = await this.#admit(client, key, result)
      if (!release || !(await storeEntry(localStore, key, cacheEntry).finally(release))) return false
      claims.settle(key)
    }
    const others = to.filter((id) => id !== mesh.self)
    return relay.mesh.offer(key, cacheEntry, others, signal)
  }

  /** Checks and reserves room for an offered result. Returns a release function, or undefined to refuse the result. */
  async #admit(peer: PeerId, key: ActionKey, result: ActionResult): Promise<(() => void) | undefined> {
    const { mesh, members, signatures, rules } = this.#components
    if (!replicas(key, members(), CACHE_REPLICAS_TOLERATED).includes(mesh.self)) return undefined
    if (!mayReplicate(result) || !(await isSigned(signatures, key, result))) return undefined
    if (!rules.admit(key, result)) return undefined
    const bytes = totalBytes(result)
    const release = this.#held.take(peer, bytes)
    if (release !== undefined && this.#quota.take(peer, bytes)) return release
    release?.()
    return undefined
  }
}

const NO_CLAIM = { kind: 'none' } as const

function sendReply(session: MeshSession, reply: CacheReply, signal: AbortSignal): Promise<void> {
  return session.write(encodeCacheReply(reply), signal)
}

interface Account {
  /** Bytes stored in the window that began at `since`. */
  takenBytes: number
  since: number
}

/** Limits how much each peer may store per minute, so that no peer can monopolize the disk. */
class StoreQuota {
  readonly #clock: Pick<Clock, 'now'>
  /** One account per connected peer. */
  readonly #accounts = new Map<PeerId, Account>()

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  /** Charges `bytes` to a peer. Returns false if that would exceed its quota. */
  take(peer: PeerId, bytes: number): boolean {
    const now = this.#clock.now()
    const account = this.#accounts.getOrInsertComputed(peer, () => ({ takenBytes: 0, since: now }))
    if (now - account.since >= CACHE_STORES_WINDOW_MS) Object.assign(account, { takenBytes: 0, since: now })
    if (account.takenBytes + bytes > CACHE_STORES_PER_PEER_BYTES) return false
    account.takenBytes += bytes
    return true
  }

  drop(peer: PeerId): void {
    this.#accounts.delete(peer)
  }
}
