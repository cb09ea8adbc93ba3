import { withDeadline } from '../base/async/deadline.ts'
import { disposable } from '../base/async/disposable.ts'
import type { Clock } from '../base/clock.ts'
import { messageOf } from '../base/errors.ts'
import { TOOLCHAIN_SLOW_QUERY_MS } from '../base/limits/limits.ts'
import type { Random } from '../base/random.ts'
import { decompress, packedMaxBytes } from '../protocols/compression.ts'
import type { Mesh, MeshSession, PeerId } from '../protocols/mesh.ts'
import {
  decodeInventory,
  encodeToolchainMessage,
  TOOLCHAIN_CHUNK_BYTES,
  TOOLCHAIN_MESSAGE_MAX_BYTES,
  TOOLCHAIN_PROTOCOL,
  type ToolchainRequest,
} from '../protocols/toolchain-transfer.ts'
import type { KnownPeer } from '../scheduler/peers/peer-table.ts'
import {
  distinctFiles,
  referenceKey,
  type ToolchainFile,
  type ToolchainInventory,
  type ToolchainReference,
} from '../toolchain/shipping/inventory.ts'
import { DiskFullError, type ToolchainStore } from '../toolchain/shipping/toolchain-store.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'
import { TRANSFER_SILENCE_MS } from './toolchain-server.ts'

export interface ToolchainFetcherComponents {
  readonly clock: Clock
  readonly random: Pick<Random, 'float'>
  readonly mesh: Pick<Mesh, 'open'>
  /** Without those that are blocked or quarantined. */
  readonly peers: { schedulable(): readonly KnownPeer[] }
  readonly store: Pick<ToolchainStore, 'has' | 'receivedBytes' | 'append' | 'finish' | 'adopt'>
}

/** Other holders that are asked for a file before the client, which is busy with its build. */
const OTHER_SOURCES_MAX = 2
/** Only here does a worker look for its own copy of a file, so that a peer cannot probe other paths. */
const SYSTEM_FOLDERS = /^\/(?:usr|lib(?:32|64)?|bin)\//

/** Fetches inventories from clients, and toolchain files from any node that has them. Spec: docs/protocols/toolchain.md */
export function toolchainFetcher(components: ToolchainFetcherComponents) {
  const { store, peers, random, clock, mesh } = components

  /** Rejects if the client does not send it. */
  function fetchInventory(
    client: PeerId,
    { id, driver }: ToolchainReference,
    signal: AbortSignal,
  ): Promise<ToolchainInventory> {
    return exchange(client, { ask: 'inventory', id, driver }, signal, async (session) => {
      const frame = await withDeadline(clock, TOOLCHAIN_SLOW_QUERY_MS, signal, (deadline) =>
        session.read(TOOLCHAIN_MESSAGE_MAX_BYTES, deadline),
      )
      const inventory = frame && decodeInventory(frame)
      if (inventory && referenceKey(inventory) === referenceKey({ id, driver })) return inventory
      throw new Error('the client cannot ship it; `hg toolchains` there shows why')
    })
  }

  /** Fetches the files that the store lacks. Rejects if one cannot be had; what has arrived is kept. */
  async function fetchFiles(inventory: ToolchainInventory, client: PeerId, signal: AbortSignal): Promise<void> {
    for (const file of distinctFiles(inventory)) {
      signal.throwIfAborted()
      if (store.has(file)) continue
      const isAdopted = SYSTEM_FOLDERS.test(file.path) && (await store.adopt(file, file.path))
      if (!isAdopted) await fetchFile(inventory.id, file, client, signal)
    }
  }

  async function fetchFile(id: ToolchainId, file: ToolchainFile, client: PeerId, signal: AbortSignal): Promise<void> {
    let why = ''
    // The client is asked twice, because its first answer may have continued another node's damaged beginning.
    for (const source of [...otherSources(id, client), client, client]) {
      try {
        await receiveFile(source, id, file, signal)
        if (await store.finish(file)) return
        why = 'it arrived damaged'
      } catch (error) {
        signal.throwIfAborted()
        if (error instanceof DiskFullError) throw error
        why = messageOf(error)
      }
    }
    throw new Error(`${file.path} could not be fetched: ${why}`)
  }

  function otherSources(id: ToolchainId, client: PeerId): readonly PeerId[] {
    const holds = ({ id: peer, announcement: { fetchesToolchains, toolchains } }: KnownPeer) =>
      peer !== client && fetchesToolchains && toolchains.some((each) => each.id === id)
    const shuffled = peers
      .schedulable()
      .filter(holds)
      .map((peer) => ({ peer: peer.id, order: random.float() }))
      .sort((one, other) => one.order - other.order)
    return shuffled.slice(0, OTHER_SOURCES_MAX).map(({ peer }) => peer)
  }

  async function receiveFile(source: PeerId, id: ToolchainId, file: ToolchainFile, signal: AbortSignal): Promise<void> {
    const start = store.receivedBytes(file)
    if (start >= file.bytes) return
    await exchange(source, { ask: 'file', id, digest: file.digest, offset: start }, signal, async (session) => {
      for (let offset = start; offset < file.bytes; offset += TOOLCHAIN_CHUNK_BYTES) {
        const bytes = Math.min(TOOLCHAIN_CHUNK_BYTES, file.bytes - offset)
        const frame = await withDeadline(clock, TRANSFER_SILENCE_MS, signal, (deadline) =>
          session.read(packedMaxBytes(bytes), deadline),
        )
        if (frame === undefined) throw new Error('the transfer ended early')
        await store.append(file, await decompress(frame, bytes))
      }
    })
  }

  async function exchange<T>(
    peer: PeerId,
    request: ToolchainRequest,
    signal: AbortSignal,
    receive: (session: MeshSession) => Promise<T>,
  ): Promise<T> {
    const session = await withDeadline(clock, TRANSFER_SILENCE_MS, signal, (deadline) =>
      mesh.open(peer, TOOLCHAIN_PROTOCOL, deadline),
    )
    using _session = disposable(() => session.abort(OVER))
    await withDeadline(clock, TRANSFER_SILENCE_MS, signal, (deadline) =>
      session.write(encodeToolchainMessage(request), deadline),
    )
    return await receive(session)
  }

  return { inventory: fetchInventory, files: fetchFiles }
}

export type ToolchainFetcher = ReturnType<typeof toolchainFetcher>

const OVER = new Error('the exchange is over')
