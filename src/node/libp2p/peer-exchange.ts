import { withDeadline } from '../../base/async/deadline.ts'
import { pause } from '../../base/async/repeat.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import type { Clock } from '../../base/clock.ts'
import { messageOf, toError } from '../../base/errors.ts'
import {
  EXCHANGE_ADDRESSES_MAX,
  EXCHANGE_ANSWER_MS,
  EXCHANGE_GAP_MS,
  EXCHANGE_MAX_BYTES,
  EXCHANGE_REST_MAX_MS,
} from '../../base/limits/discovery-limits.ts'
import { CONNECTIONS_MAX } from '../../base/limits/limits.ts'
import type { Logger } from '../../base/log.ts'
import { type Random, sample } from '../../base/random.ts'
import type { Mesh, MeshSession, PeerId } from '../../protocols/mesh.ts'
import {
  decodePeersReply,
  decodePeersRequest,
  encodePeersReply,
  encodePeersRequest,
  type ListedPeer,
  PEERS_PROTOCOL,
  shortId,
} from '../../protocols/peer-exchange.ts'
import { addressesFromMember, isPlainTcp, tcpAddress } from './discovery-addresses.ts'
import type { Dialer } from './discovery-dialer.ts'

/** What the peer exchange needs of the network beyond `Mesh`. */
export interface PeerAddressing {
  readonly dialer: Pick<Dialer, 'missing' | 'suggested' | 'confirm' | 'addressesOf' | 'foundBy'>
  /** The port on which this node listens. */
  port(): number
  /** The IP address from which a peer is connected. */
  hostOf(peer: PeerId): string | undefined
  /** Selects the addresses worth dialing from an untrusted list. */
  dialable(addresses: readonly string[]): readonly string[]
}

export interface PeerExchangeComponents {
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
  readonly mesh: Pick<Mesh, 'connected' | 'open' | 'handle' | 'subscribe' | 'disconnect'> & PeerAddressing
}

/**
 * Asks members for their peers and passes those to the dialer, so that one address is enough to join a mesh. Whether
 * such a peer is admitted is up to the gate, as for any other. Spec: docs/protocols/peers.md
 */
export class PeerExchange {
  readonly #components: PeerExchangeComponents
  readonly #keptMax: number
  /** The connected peers that were not asked yet, the newest last. */
  readonly #unasked = new Set<PeerId>()
  readonly #running = new RunningTasks()
  readonly #stopping = new AbortController()
  #wake = new AbortController()
  #restMs = EXCHANGE_GAP_MS
  #unsubscribe: (() => void) | undefined

  /** Call this before the mesh starts, so that the first peer finds the protocol. */
  constructor(components: PeerExchangeComponents, { keptMax }: { readonly keptMax: number }) {
    this.#components = components
    this.#keptMax = keptMax
    components.mesh.handle(PEERS_PROTOCOL, (session) => this.#answer(session))
  }

  start(): void {
    if (this.#unsubscribe !== undefined) return
    const { mesh } = this.#components
    for (const peer of mesh.connected()) this.#unasked.add(peer)
    this.#unsubscribe = mesh.subscribe({
      connected: (peer) => {
        this.#unasked.add(peer)
        this.#makeRoomFor(peer)
        this.askSoon()
      },
      disconnected: (peer) => {
        this.#unasked.delete(peer)
        this.askSoon()
      },
    })
    this.#running.track(this.#run(this.#stopping.signal))
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.()
    this.#stopping.abort(STOPPED)
    this.#wake.abort(STOPPED)
    await this.#running.ended()
  }

  /** Asks a member without waiting for the next round, because the peers or the networks have changed. */
  askSoon(): void {
    this.#restMs = EXCHANGE_GAP_MS
    this.#wake.abort(WOKEN)
  }

  /** A member that turned newcomers away would close the mesh to all who name it. */
  #makeRoomFor(newcomer: PeerId): void {
    const { mesh, random } = this.#components
    const peers = mesh.connected()
    if (peers.length <= this.#keptMax) return
    // A peer that mDNS finds would be dialed again at once.
    const candidates = peers.filter((peer) => peer !== newcomer && mesh.dialer.foundBy(peer) !== 'mdns')
    for (const peer of sample(random, candidates, 1)) mesh.disconnect(peer, TOO_MANY)
  }

  async #run(stopping: AbortSignal): Promise<void> {
    const { clock, mesh } = this.#components
    while (!stopping.aborted) {
      this.#wake = new AbortController()
      const peer = mesh.dialer.missing > 0 ? this.#next() : undefined
      if (peer !== undefined) {
        this.#running.track(this.#ask(peer))
        await pause(clock, EXCHANGE_GAP_MS, stopping)
        if (this.#unasked.size > 0) continue
      }
      this.#restMs = Math.min(2 * this.#restMs, EXCHANGE_REST_MAX_MS)
      await pause(clock, this.#restMs, this.#wake.signal)
    }
  }

  /** The peer to ask: a new static one, else the newest, else any. Nodes that mDNS finds have mostly the same peers. */
  #next(): PeerId | undefined {
    const { mesh, random } = this.#components
    for (const peer of this.#unasked) if (mesh.dialer.foundBy(peer) === 'mdns') this.#unasked.delete(peer)
    const unasked = [...this.#unasked]
    const peer = unasked.find((each) => mesh.dialer.foundBy(each) === 'address') ?? unasked.at(-1)
    if (peer === undefined) return sample(random, mesh.connected(), 1)[0]
    this.#unasked.delete(peer)
    return peer
  }

  async #ask(member: PeerId): Promise<void> {
    const { clock, log, mesh } = this.#components
    const host = mesh.hostOf(member)
    if (host === undefined) return
    try {
      const peers = await withDeadline(clock, EXCHANGE_ANSWER_MS, this.#stopping.signal, (signal) =>
        this.#request(member, signal),
      )
      for (const { id, addresses } of peers) {
        mesh.dialer.suggested(id, mesh.dialable(addressesFromMember(addresses, host)))
      }
    } catch (error) {
      log.debug('a member did not list its peers', { peer: member, why: messageOf(error) }) // Before 0.4.0, none does.
    }
  }

  async #request(member: PeerId, signal: AbortSignal): Promise<readonly ListedPeer[]> {
    const { mesh } = this.#components
    const session = await mesh.open(member, PEERS_PROTOCOL, signal)
    try {
      const known = mesh.connected().slice(0, CONNECTIONS_MAX).map(shortId)
      await session.write(encodePeersRequest({ port: mesh.port(), count: mesh.dialer.missing, known }), signal)
      const frame = await session.read(EXCHANGE_MAX_BYTES, signal)
      const peers = frame === undefined ? [] : decodePeersReply(frame)
      await session.close()
      return peers
    } catch (error) {
      session.abort(toError(error))
      throw error
    }
  }

  #answer(session: MeshSession): Promise<void> {
    const { clock, mesh, random } = this.#components
    return withDeadline(clock, EXCHANGE_ANSWER_MS, this.#stopping.signal, async (signal) => {
      const frame = await session.read(EXCHANGE_MAX_BYTES, signal)
      if (frame === undefined) return
      const { port, count, known } = decodePeersRequest(frame)
      // Recorded before the answer, so that of two nodes that join at once, the second learns of the first.
      const host = mesh.hostOf(session.peer)
      if (host !== undefined && port > 0) mesh.dialer.confirm(session.peer, tcpAddress(host, port))
      const omitted = new Set([...known, shortId(session.peer)])
      const others = mesh.connected().filter((peer) => !omitted.has(shortId(peer)))
      const peers = sample(random, others, count)
        .map((id) => ({
          id,
          addresses: mesh.dialer.addressesOf(id).filter(isPlainTcp).slice(0, EXCHANGE_ADDRESSES_MAX),
        }))
        .filter(({ addresses }) => addresses.length > 0)
      await session.write(encodePeersReply(peers), signal)
    })
  }
}

const STOPPED = new Error('this node is stopping')
const WOKEN = new Error('the peers have changed')
const TOO_MANY = new Error('this node has too many peers')
