import { withDeadline } from '../../base/async/deadline.ts'
import { SHA256_BYTES } from '../../base/data/digest.ts'
import { CACHE_REPLICAS } from '../../base/limits/cache-limits.ts'
import type { MeshSession, PeerId } from '../../protocols/mesh.ts'
import { type ActionKey, keysIn } from '../digest.ts'
import { type BatchStore, packBatch, storeBatch } from '../entry-batches.ts'
import { decodePortableEntry, encodePackedEntry, type PortableEntry } from '../portable-entry.ts'
import { mayReplicate, totalBytes } from './cache-entry.ts'
import {
  EXCHANGE_MAX_MS,
  type ListComponents,
  receiveList,
  requestList,
  sendList,
  serveMembers,
} from './entry-lists.ts'
import { replicas } from './rendezvous.ts'

/** A request is a frame with up to `BATCH_KEYS_MAX` keys. The reply is a list with those results that the peer has. */
export const RESULTS_PROTOCOL = '/hybridgrid/results/1.0.0'
export const BATCH_KEYS_MAX = 32
/** The outputs of a batch before compression. The results that do not fit are looked up one by one. */
const BATCH_MAX_BYTES = 32 * 1024 * 1024

export interface ResultBatchesComponents extends ListComponents {
  readonly store: BatchStore
  /** Whether a result must stay on this machine. `unmarked` collects the directories that have been searched for markers. */
  readonly isMarked: (key: ActionKey, unmarked: Set<string>) => boolean
}

/** Fetches many results at once, which costs the main thread a third of single lookups. */
export function resultBatches(components: ResultBatchesComponents) {
  const { mesh, members, store, isMarked, meshKey } = components
  const requestMaxBytes = BATCH_KEYS_MAX * SHA256_BYTES
  serveMembers(components, { protocol: RESULTS_PROTOCOL, requestMaxBytes }, async (session, request) => {
    const entries = await entriesOf(keysIn(request))
    await withDeadline(components.clock, EXCHANGE_MAX_MS, session.closed, (signal) =>
      sendList(session, entries, signal),
    )
  })

  /** Asks one replica for each of at most `BATCH_KEYS_MAX` keys. Resolves to the sources of those that it has stored. Never rejects. */
  async function fetch(keys: readonly ActionKey[], signal: AbortSignal): Promise<ReadonlyMap<ActionKey, PeerId>> {
    const all = members()
    const byPeer = new Map<PeerId, ActionKey[]>()
    for (const key of keys) {
      const others = replicas(key, all, CACHE_REPLICAS).filter((peer) => peer !== mesh.self)
      const peer = others.find((each) => byPeer.has(each)) ?? others[0]
      if (peer !== undefined) byPeer.getOrInsertComputed(peer, () => []).push(key)
    }
    const fetching = Array.from(byPeer, async ([peer, own]) => {
      const entries = await requestFrom(peer, own, signal)
      const outcomes = await storeBatch(components, store, entries)
      return entries.filter((_, at) => outcomes[at] === 'stored').map(({ key }) => [key, peer] as const)
    })
    return new Map((await Promise.all(fetching)).flat())
  }

  async function requestFrom(
    peer: PeerId,
    keys: readonly ActionKey[],
    stopping: AbortSignal,
  ): Promise<readonly PortableEntry[]> {
    const exchange = async (session: MeshSession, signal: AbortSignal) => {
      await session.write(Buffer.from(keys.join(''), 'hex'), signal)
      return receiveList(session, keys.length, signal)
    }
    const request = { peer, protocol: RESULTS_PROTOCOL, failure: 'a batch of results did not arrive' }
    const list = await requestList(components, request, exchange, stopping)
    const entries = list.flatMap((bytes) => decodePortableEntry(bytes) ?? []).filter(({ key }) => keys.includes(key))
    return entries.reduce((sum, { result }) => sum + totalBytes(result), 0) > BATCH_MAX_BYTES ? [] : entries
  }

  async function entriesOf(keys: readonly ActionKey[]): Promise<readonly Uint8Array[]> {
    const unmarked = new Set<string>()
    let bytesLeft = BATCH_MAX_BYTES
    const found = keys.flatMap((key) => {
      const result = store.results.find(key)
      if (result === undefined || !mayReplicate(result) || totalBytes(result) > bytesLeft) return []
      if (isMarked(key, unmarked)) return []
      bytesLeft -= totalBytes(result)
      return [[key, result] as const]
    })
    const results = found.map(([, result]) => result)
    const frames = await packBatch(store, results)
    return found.flatMap((entry, at) => (frames[at] && encodePackedEntry(meshKey, entry, frames[at])) ?? [])
  }

  return { fetch }
}

export type ResultBatches = ReturnType<typeof resultBatches>
