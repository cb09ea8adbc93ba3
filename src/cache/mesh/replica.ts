import { withDeadline } from '../../base/async/deadline.ts'
import { disposable } from '../../base/async/disposable.ts'
import type { Clock } from '../../base/clock.ts'
import {
  CACHE_FRAME_MAX_BYTES,
  CACHE_HELD_BYTES,
  CACHE_HELD_PER_PEER_BYTES,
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
import { type ActionResult, decodeActionResult, encodeActionResult } from '../action-result.ts'
import type { ActionKey } from '../digest.ts'
import { supersedes } from '../entry.ts'
import { mayReplicate, openEntry, packOutputs, receiveOutputs, storeEntry, totalBytes } from './cache-entry.ts'
import type { MeshCache, MeshCacheComponents } from './mesh-cache.ts'
import { replicas } from './rendezvous.ts'
import type { SentOutputs } from './sent-outputs.ts'
import { isSigned } from './signatures.ts'

export interface CacheReplicaComponents
  extends Pick<MeshCacheComponents, 'clock' | 'localStore' | 'claims' | 'signatures' | 'rules' | 'members'> {
  readonly mesh: Pick<Mesh, 'self' | 'handle' | 'subscribe'>
  /** Lets this node, as a worker, send its clients' results to their replicas. */
  readonly relay?: { readonly sent: Pick<SentOutputs, 'take'>; readonly mesh: Pick<MeshCache, 'offer'> }
}

/** Serves peers' lookups and stores over CACHE_PROTOCOL. Spec: docs/protocols/cache.md */
export function serveCache(components: CacheReplicaComponents): void {
  const { clock, claims, members, localStore, relay, mesh, signatures, rules } = components
  const quotas = new PeerQuotas(components)
  mesh.handle(CACHE_PROTOCOL, serve)
  mesh.subscribe({
    disconnected(peer) {
      claims.drop(peer)
      quotas.drop(peer)
    },
  })

  async function serve(session: MeshSession): Promise<void> {
    const read = () => session.read(CACHE_FRAME_MAX_BYTES)
    for (let frame = await read(); frame; frame = await read()) await answer(session, decodeCacheRequest(frame))
    await session.close()
  }

  async function answer(session: MeshSession, request: CacheRequest): Promise<void> {
    const key = request.key as ActionKey
    const within = (ms: number, work: (signal: AbortSignal) => Promise<void>) =>
      withDeadline(clock, ms, session.closed, work)
    if (!members().some(({ id }) => id === session.peer)) {
      await within(CACHE_TRANSFER_MAX_MS, (signal) => sendReply(session, { status: 'refused' }, signal))
    } else if (request.ask === 'find') {
      await within(CACHE_WAIT_MS + CACHE_TRANSFER_MAX_MS, (signal) => find(session, key, request.claim, signal))
    } else if (request.ask === 'store') {
      await within(CACHE_STORE_MS, (signal) => store(session, key, request.result, signal))
    } else if (request.ask === 'relay') {
      await within(CACHE_STORE_MS, async (signal) => {
        const isKept = await relayEntry(session.peer, request, signal)
        await sendReply(session, { status: isKept ? 'kept' : 'refused' }, signal)
      })
    } else {
      claims.end(key, session.peer)
      await within(CACHE_TRANSFER_MAX_MS, (signal) => sendReply(session, { status: 'ended' }, signal))
    }
  }

  async function find(session: MeshSession, key: ActionKey, claim: boolean, signal: AbortSignal): Promise<void> {
    if (await sendEntry(session, key, signal)) return
    // There must be no await between the lookup and the claim, or a result arriving in between would be missed.
    const claimed = claim && localStore.results.find(key) === undefined ? claims.claim(key, session.peer) : NO_CLAIM
    if (claimed.kind === 'running') {
      await sendReply(session, { status: 'running' }, signal)
      // No longer than the client will wait.
      await withDeadline(clock, CACHE_WAIT_MS, signal, () => claimed.ended).catch(() => signal.throwIfAborted())
      if (await sendEntry(session, key, signal)) return
    }
    await sendReply(session, { status: 'miss', claimed: claimed.kind === 'yours' }, signal)
  }

  /** Sends a key's entry. Returns false if there is none that may be replicated, or too much is already in transit. */
  async function sendEntry(session: MeshSession, key: ActionKey, signal: AbortSignal): Promise<boolean> {
    const found = localStore.results.find(key)
    const release = found && mayReplicate(found) ? quotas.toHold(session.peer, totalBytes(found)) : undefined
    if (found === undefined || release === undefined) return false
    using _held = disposable(release)
    const cacheEntry = await openEntry(localStore, found)
    const result = encodeActionResult(found)
    if (cacheEntry === undefined || result === undefined) return false
    const packed = await packOutputs(cacheEntry)
    await sendReply(session, { status: 'hit', result, sentBytes: packed.length }, signal)
    await sendBytes(session, packed, signal)
    return true
  }

  async function store(session: MeshSession, key: ActionKey, encoded: Uint8Array, signal: AbortSignal): Promise<void> {
    const result = decodeActionResult(encoded)
    const release = result && (await admit(session.peer, key, result))
    if (result === undefined || release === undefined) return sendReply(session, { status: 'refused' }, signal)
    using _held = disposable(release)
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
  }

  /** Sends only what this client got from here, and only to the members that it names. Each checks it like any offer. */
  async function relayEntry(
    client: PeerId,
    request: CacheRequest & { ask: 'relay' },
    signal: AbortSignal,
  ): Promise<boolean> {
    const key = request.key as ActionKey
    const result = decodeActionResult(request.result)
    const to = members().flatMap(({ id }) => (request.to.includes(id) ? [id] : []))
    if (!relay || !result || !mayReplicate(result) || to.length < request.to.length) return false
    const cacheEntry = await relay.sent.take(client, result)
    if (cacheEntry === undefined) return false
    if (to.includes(mesh.self)) {
      const release = await admit(client, key, result)
      if (!release || !(await storeEntry(localStore, key, cacheEntry).finally(release))) return false
      claims.settle(key)
    }
    const others = to.filter((id) => id !== mesh.self)
    return relay.mesh.offer(key, cacheEntry, others, signal)
  }

  /** Checks and reserves room for an offered result. Returns a release function, or undefined to refuse the result. */
  async function admit(peer: PeerId, key: ActionKey, result: ActionResult): Promise<(() => void) | undefined> {
    if (!replicas(key, members(), CACHE_REPLICAS_TOLERATED).includes(mesh.self)) return undefined
    if (!mayReplicate(result) || !(await isSigned(signatures, key, result))) return undefined
    if (!rules.admit(key, result)) return undefined
    return quotas.toStore(peer, totalBytes(result))
  }
}

const NO_CLAIM = { kind: 'none' } as const

function sendReply(session: MeshSession, reply: CacheReply, signal: AbortSignal): Promise<void> {
  return session.write(encodeCacheReply(reply), signal)
}

/** Limits the memory used by results in transit, and how much each peer may store, so that none can monopolize the disk. */
class PeerQuotas {
  readonly #clock: Pick<Clock, 'now'>
  /** Only peers that currently hold memory. */
  readonly #held = new Map<PeerId, number>()
  /** For each connected peer, the bytes stored in the window that began at `since`. */
  readonly #stored = new Map<PeerId, { bytes: number; since: number }>()
  #totalHeld = 0

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  /** Reserves memory and returns a function to call once to release it, or undefined if a limit would be exceeded. */
  toHold(peer: PeerId, bytes: number): (() => void) | undefined {
    const held = this.#held.get(peer) ?? 0
    if (held + bytes > CACHE_HELD_PER_PEER_BYTES || this.#totalHeld + bytes > CACHE_HELD_BYTES) return undefined
    this.#add(peer, bytes)
    return () => this.#add(peer, -bytes)
  }

  /** The same for a result that is to be stored. */
  toStore(peer: PeerId, bytes: number): (() => void) | undefined {
    const now = this.#clock.now()
    const stored = this.#stored.getOrInsertComputed(peer, () => ({ bytes: 0, since: now }))
    if (now - stored.since >= CACHE_STORES_WINDOW_MS) Object.assign(stored, { bytes: 0, since: now })
    const release = stored.bytes + bytes > CACHE_STORES_PER_PEER_BYTES ? undefined : this.toHold(peer, bytes)
    if (release !== undefined) stored.bytes += bytes
    return release
  }

  drop(peer: PeerId): void {
    this.#stored.delete(peer)
  }

  #add(peer: PeerId, bytes: number): void {
    const held = (this.#held.get(peer) ?? 0) + bytes
    this.#totalHeld += bytes
    if (held === 0) this.#held.delete(peer)
    else this.#held.set(peer, held)
  }
}
