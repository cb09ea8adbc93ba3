import { withDeadline } from '../../base/async/deadline.ts'
import { isSha256, SHA256_BYTES, type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import { CACHE_REPLICAS } from '../../base/limits/cache-limits.ts'
import type { MeshSession, PeerId } from '../../protocols/mesh.ts'
import type { CallRecords } from '../call-records.ts'
import { encodePackEntry, isPackName, type PackSigner, type SignedPack, verifyPackEntry } from '../pack-entry.ts'
import { decodePortableEntry } from '../portable-entry.ts'
import {
  EXCHANGE_MAX_MS,
  entriesIn,
  type ListComponents,
  listOf,
  receiveList,
  requestList,
  sendList,
  serveMembers,
} from './entry-lists.ts'
import { replicas } from './rendezvous.ts'

// A request is a frame with the 32 bytes of a pack's name, and then a list of entries. The reply is a list too. An empty list
// asks for the packs with that name. A list with the sender's own pack asks the peer to keep that, and gets an empty reply.

export const PACK_PROTOCOL = '/hybridgrid/pack/1.0.0'

export type MeshPacksComponents = ListComponents &
  PackSigner & {
    readonly records: Pick<CallRecords, 'read' | 'replace'>
    /** The parts that this node has made itself. */
    readonly own: (name: Sha256Hex) => Uint8Array | undefined
  }

/** A replica keeps the latest pack of this many signers. A reply may also have its own. */
const HELD_MAX = 3
/** After the first pack, a slow peer must not hold up the build. */
const STRAGGLERS_MS = 20

/** Exchanges packs with peers. Spec: docs/protocols/cache.md */
export function packsInMesh(components: MeshPacksComponents) {
  const { clock, mesh, members, own, meshKey } = components
  serveMembers(components, { protocol: PACK_PROTOCOL, requestMaxBytes: SHA256_BYTES }, serve)

  /** Asks the pack's replicas, and a node that may have built its directory. Never rejects. */
  async function fetch(
    name: Sha256Hex,
    likely: string | undefined,
    signal: AbortSignal,
  ): Promise<readonly SignedPack[]> {
    const all = members()
    const builders = all.flatMap(({ id }) => (id === likely ? id : []))
    const asked = new Set([...replicas(name, all, CACHE_REPLICAS + 1), ...builders])
    const bySigner = new Map<string, SignedPack>()
    const firstFound = Promise.withResolvers<void>()
    const ask = async (peer: PeerId) => {
      for (const entry of peer === mesh.self ? held(name) : await exchangeWith(peer, name, [], signal)) {
        const decoded = decodePortableEntry(entry)
        const signer = decoded?.result.producer ?? mesh.self
        // The signer itself has the latest one.
        if (signer === mesh.self || (bySigner.has(signer) && signer !== peer)) continue
        const pack = await verifyPackEntry(components, name, decoded)
        if (pack !== undefined && (!bySigner.has(signer) || signer === peer)) bySigner.set(signer, pack)
      }
      if (bySigner.size > 0) firstFound.resolve()
    }
    const everyAnswer = Promise.all(Array.from(asked, ask))
    await Promise.race([everyAnswer, firstFound.promise])
    await withDeadline(clock, STRAGGLERS_MS, signal, () => everyAnswer).catch(() => undefined) // They are left out.
    return [...bySigner.values()]
  }

  /** Sends this node's own pack to its replicas, so that it outlasts this machine's presence. Never rejects. */
  async function share(name: Sha256Hex, signal: AbortSignal): Promise<void> {
    const others = replicas(name, members(), CACHE_REPLICAS + 1).filter((peer) => peer !== mesh.self)
    const entries = others.length === 0 || signal.aborted ? [] : await ownEntries(name)
    if (entries.length > 0)
      await Promise.all(others.slice(0, CACHE_REPLICAS).map((peer) => exchangeWith(peer, name, entries, signal)))
  }

  async function ownEntries(name: Sha256Hex): Promise<readonly Uint8Array[]> {
    const bytes = own(name)
    const entry = bytes && (await encodePackEntry(components, meshKey, [name, bytes]))
    return entry === undefined ? [] : [entry]
  }

  function held(name: Sha256Hex): readonly Uint8Array[] {
    return entriesIn(components.records.read(heldName(name)) ?? new Uint8Array(), HELD_MAX)
  }

  function exchangeWith(peer: PeerId, name: Sha256Hex, entries: readonly Uint8Array[], stopping: AbortSignal) {
    const exchange = async (session: MeshSession, signal: AbortSignal) => {
      await session.write(Buffer.from(name, 'hex'), signal)
      await sendList(session, entries, signal)
      return receiveList(session, HELD_MAX + 1, signal)
    }
    const request = { peer, protocol: PACK_PROTOCOL, failure: 'packs were not exchanged' }
    return requestList(components, request, exchange, stopping)
  }

  async function serve(session: MeshSession, request: Uint8Array): Promise<void> {
    const name = request.toHex()
    if (!isSha256(name) || !isPackName(name)) throw new Error('the peer named no pack')
    await withDeadline(clock, EXCHANGE_MAX_MS, session.closed, async (signal) => {
      const [offered] = await receiveList(session, 1, signal)
      if (offered !== undefined) await hold(name, offered, session.peer)
      await sendList(session, offered ? [] : [...(await ownEntries(name)), ...held(name)], signal)
    })
  }

  /** Whoever fetches the entry verifies it. */
  async function hold(name: Sha256Hex, entry: Uint8Array, from: PeerId): Promise<void> {
    const signerOf = (bytes: Uint8Array) => decodePortableEntry(bytes)?.result.producer
    if (signerOf(entry) !== from) throw new Error('the peer sent the pack of another node')
    const others = held(name).filter((each) => signerOf(each) !== from)
    await components.records.replace(heldName(name), listOf([entry, ...others].slice(0, HELD_MAX)))
  }

  return { fetch, share }
}

export type MeshPacks = ReturnType<typeof packsInMesh>

function heldName(name: Sha256Hex): Sha256Hex {
  return sha256(`${name} held`)
}
