import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { SHA256_BYTES } from '../../base/data/digest.ts'
import { messageOf } from '../../base/errors.ts'
import { CACHE_REPLICAS } from '../../base/limits/cache-limits.ts'
import type { Logger } from '../../base/log.ts'
import type { Mesh, MeshSession, PeerId } from '../../protocols/mesh.ts'
import type { SessionPool } from '../../protocols/session-pool.ts'
import type { ActionKey } from '../digest.ts'
import { type BatchStore, packBatch, storeBatch } from '../entry-batches.ts'
import { decodePortableEntry, type EntryChecks, encodePackedEntry, type PortableEntry } from '../portable-entry.ts'
import { mayReplicate, totalBytes } from './cache-entry.ts'
import { receiveList, sendList } from './entry-lists.ts'
import { type Member, replicas } from './rendezvous.ts'

/** A request is a frame with up to `BATCH_KEYS_MAX` keys. The reply is a list with those results that the peer has. */
export const RESULTS_PROTOCOL = '/hybridgrid/results/1.0.0'
export const BATCH_KEYS_MAX = 32
/** The outputs of a batch before compression. The results that do not fit are looked up one by one. */
const BATCH_MAX_BYTES = 32 * 1024 * 1024
const EXCHANGE_MAX_MS = 10_000

export interface ResultBatchesComponents extends EntryChecks {
  readonly clock: Clock
  readonly log: Logger
  readonly mesh: Pick<Mesh, 'handle' | 'self'>
  readonly sessions: Pick<SessionPool, 'use'>
  /** All trusted members of the mesh, including this node. */
  readonly members: () => readonly Member<PeerId>[]
  readonly store: BatchStore
  /** Whether a result must stay on this machine. `unmarked` collects the directories that have been searched for markers. */
  readonly isMarked: (key: ActionKey, unmarked: Set<string>) => boolean
}

/** Fetches many results at once, which costs the main thread a third of single lookups. */
export class ResultBatches {
  readonly #components: ResultBatchesComponents

  constructor(components: ResultBatchesComponents) {
    this.#components = components
    components.mesh.handle(RESULTS_PROTOCOL, (session) => this.#serve(session))
  }

  /** Asks one replica for each of at most `BATCH_KEYS_MAX` keys. Resolves to the sources of those that it has stored. Never rejects. */
  async fetch(keys: readonly ActionKey[], signal: AbortSignal): Promise<ReadonlyMap<ActionKey, PeerId>> {
    const { mesh, members } = this.#components
    const all = members()
    const byPeer = new Map<PeerId, ActionKey[]>()
    for (const key of keys) {
      const others = replicas(key, all, CACHE_REPLICAS).filter((peer) => peer !== mesh.self)
      const peer = others.find((each) => byPeer.has(each)) ?? others[0]
      if (peer !== undefined) byPeer.getOrInsertComputed(peer, () => []).push(key)
    }
    const fetching = Array.from(byPeer, async ([peer, own]) => {
      const stored = await this.#store(await this.#request(peer, own, signal))
      return stored.map((key) => [key, peer] as const)
    })
    return new Map((await Promise.all(fetching)).flat())
  }

  async #request(peer: PeerId, keys: readonly ActionKey[], stopping: AbortSignal): Promise<readonly PortableEntry[]> {
    const { clock, log, sessions } = this.#components
    const exchange = async (session: MeshSession, signal: AbortSignal) => {
      await session.write(Buffer.from(keys.join(''), 'hex'), signal)
      return receiveList(session, keys.length, signal)
    }
    try {
      const list = await withDeadline(clock, EXCHANGE_MAX_MS, stopping, (signal) =>
        sessions.use(peer, RESULTS_PROTOCOL, (session) => exchange(session, signal), signal),
      )
      const entries = list.flatMap((bytes) => decodePortableEntry(bytes) ?? []).filter(({ key }) => keys.includes(key))
      return entries.reduce((sum, { result }) => sum + totalBytes(result), 0) > BATCH_MAX_BYTES ? [] : entries
    } catch (error) {
      log.debug('a batch of results did not arrive', { peer, why: messageOf(error) })
      return []
    }
  }

  async #store(entries: readonly PortableEntry[]): Promise<readonly ActionKey[]> {
    const outcomes = await storeBatch(this.#components, this.#components.store, entries)
    return entries.filter((_, at) => outcomes[at] === 'stored').map(({ key }) => key)
  }

  async #serve(session: MeshSession): Promise<void> {
    const { clock, members } = this.#components
    const read = () => session.read(BATCH_KEYS_MAX * SHA256_BYTES)
    for (let request = await read(); request; request = await read()) {
      if (!members().some(({ id }) => id === session.peer)) throw new Error('the peer is not a member')
      const keys = (Buffer.from(request).toString('hex').match(/.{64}/g) ?? []) as ActionKey[]
      const entries = await this.#entriesOf(keys)
      await withDeadline(clock, EXCHANGE_MAX_MS, session.closed, (signal) => sendList(session, entries, signal))
    }
    await session.close()
  }

  async #entriesOf(keys: readonly ActionKey[]): Promise<readonly Uint8Array[]> {
    const { isMarked, store, meshKey } = this.#components
    const unmarked = new Set<string>()
    let bytesLeft = BATCH_MAX_BYTES
    const found = keys.flatMap((key) => {
      const result = store.results.find(key)
      if (result === undefined || !mayReplicate(result) || totalBytes(result) > bytesLeft) return []
      if (isMarked(key, unmarked)) return []
      bytesLeft -= totalBytes(result)
      return [[key, result] as const]
    })
    const frames = await packBatch(
      store,
      found.map(([, result]) => result),
    )
    return found.flatMap((entry, at) => (frames[at] && encodePackedEntry(meshKey, entry, frames[at])) ?? [])
  }
}
