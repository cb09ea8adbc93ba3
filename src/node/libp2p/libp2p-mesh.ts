import assert from 'node:assert/strict'
import type { NetworkInterfaceInfo } from 'node:os'
import type { Identify } from '@libp2p/identify'
import type { Connection, PeerId as Libp2pPeerId, Stream } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { Multiaddr } from '@multiformats/multiaddr'
import { createLibp2p, type Libp2p } from 'libp2p'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import type { Clock } from '../../base/clock.ts'
import { memoizeFor } from '../../base/collections/memoize.ts'
import { messageOf } from '../../base/errors.ts'
import { SESSIONS_PER_PEER_MAX, STATIC_PEERS_MAX } from '../../base/limits/limits.ts'
import type { Logger } from '../../base/log.ts'
import type { Random } from '../../base/random.ts'
import type { Signatures } from '../../cache/mesh/signatures.ts'
import type { Mesh, MeshListener, MeshSession, PeerId } from '../../protocols/mesh.ts'
import type { FoundBy } from '../../status/snapshot.ts'
import type { UnreachedPeer } from '../../status/unreached.ts'
import type { InviterAddress } from '../invite/trusted-network.ts'
import { DISCOVERY_FAULTS, type DiscoveryState, probeMulticast } from './discovery.ts'
import {
  announcedAddresses,
  dialableAddresses,
  hostOf,
  ownNetworks,
  parsePeerAddress,
  portIn,
  withoutPeer,
} from './discovery-addresses.ts'
import { Dialer } from './discovery-dialer.ts'
import { mdnsServiceTag } from './discovery-mdns.ts'
import { loadIdentity } from './identity.ts'
import { openSession, type SessionHandler, serveSession } from './libp2p-session.ts'
import { type Libp2pSettings, libp2pOptions } from './libp2p-settings.ts'
import { SilentDiscovery } from './look-around.ts'
import type { About } from './mdns-message.ts'
import { asMeshStartError, MeshStartError } from './mesh-start-error.ts'
import { Neighbourhood } from './neighbourhood.ts'
import { PeerConnector } from './peer-connector.ts'
import type { PeerAddressing } from './peer-exchange.ts'
import { peerIdOf } from './peer-id.ts'
import { peerSignatures } from './peer-signatures.ts'
import { answerReach, askReach, REACH_PROTOCOL } from './reach.ts'
import { RoundTrips } from './round-trips.ts'
import { resolveName } from './static-peers.ts'
import { explainBlockedMdns, explainClosed, type LocalNodeInfo } from './unreached-explanations.ts'
import { UnreachedPeers } from './unreached-peers.ts'

export interface Libp2pMeshComponents {
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
  /** The invitations that this node advertises. */
  readonly invitations?: () => Pick<About, 'code' | 'trusts'>
  /** Called for a node with another key that may admit this one without a code. */
  readonly onOtherMesh?: (address: InviterAddress) => void
}

export interface Libp2pMeshInit extends Pick<Libp2pSettings, 'meshKey' | 'serveJoiner'> {
  /** Path of the node's private key. */
  readonly keyFile: string
  /** Address to listen on; `0.0.0.0` for all. */
  readonly host: string
  /** TCP port; 0 picks a free one. Without a port, the node neither accepts connections nor announces itself. */
  readonly port: number | undefined
  readonly mdns: boolean
  /** Static peers, dialed in addition to discovered ones: `HOST:PORT` or multiaddrs. */
  readonly peers: readonly string[]
  /** What this node advertises over mDNS. */
  readonly about: Pick<LocalNodeInfo, 'version' | 'firewall'> & { readonly name: string }
}

/** Loads the node's identity, and creates its mesh. */
export async function createLibp2pMesh(components: Libp2pMeshComponents, init: Libp2pMeshInit): Promise<Libp2pMesh> {
  const staticPeers = init.peers.map(parsePeerAddress)
  if (staticPeers.length > STATIC_PEERS_MAX) {
    throw new MeshStartError(
      { code: 'MESH_TOO_MANY_PEERS' },
      `too many static peers (${staticPeers.length})\n  hint: give at most ${STATIC_PEERS_MAX}`,
    )
  }
  const privateKey = await loadIdentity(components, init.keyFile)
  const node = await createLibp2p(libp2pOptions({ ...init, privateKey, version: init.about.version }))
  return new Libp2pMesh({ ...components, node, signatures: peerSignatures(privateKey) }, init, staticPeers)
}

type Libp2pNode = Libp2p<{ readonly identify: Identify; readonly listening: { addresses(): Multiaddr[] } }>

interface Libp2pParts extends Libp2pMeshComponents {
  readonly node: Libp2pNode
  readonly signatures: Signatures
}

/** The mesh over libp2p: TCP, Noise, Yamux, mDNS. */
export class Libp2pMesh implements Mesh, PeerAddressing {
  readonly self: PeerId
  /** Signs with this node's identity key, and verifies the signatures of peers. */
  readonly signatures: Signatures
  readonly dialer: Dialer
  /** How a connected peer was found. */
  readonly foundBy = (peer: PeerId): FoundBy => this.dialer.foundBy(peer)
  readonly #components: Libp2pMeshComponents
  readonly #init: Libp2pMeshInit
  readonly #staticPeers: readonly string[]
  readonly #node: Libp2pNode
  readonly #unreached: UnreachedPeers
  readonly #roundTrips: RoundTrips
  /** This node's addresses and subnets. Memoized, because every mDNS message is checked against them. */
  readonly #surroundings: () => readonly [own: readonly string[], networks: readonly NetworkInterfaceInfo[]]
  readonly #neighbourhood: Neighbourhood | undefined
  readonly #silentDiscovery: SilentDiscovery | undefined
  readonly #cloned = Promise.withResolvers<void>()
  /** Resolves once another machine is proven to have this node's identity. */
  readonly cloned = this.#cloned.promise
  /** Peers with a live connection: at most CONNECTIONS_MAX. */
  readonly #peers = new Map<PeerId, Libp2pPeerId>()
  /** The connected peers that run on this machine. */
  readonly #localPeers = new Set<PeerId>()
  readonly #listeners = new Set<MeshListener>()
  readonly #protocols = new Set<string>()
  /** Sessions that are being served: at most SESSIONS_PER_PEER_MAX per peer and protocol. */
  readonly #serving = new RunningTasks()
  #stopping: Promise<void> | undefined

  constructor({ node, signatures, ...components }: Libp2pParts, init: Libp2pMeshInit, staticPeers: readonly string[]) {
    this.signatures = signatures
    this.#components = components
    this.#init = init
    this.#staticPeers = staticPeers
    this.#node = node
    this.self = peerIdOf(node.peerId)
    this.#roundTrips = new RoundTrips(components)
    this.#surroundings = memoizeFor(components.clock, NETWORKS_CACHE_MS, () => [this.addresses(), ownNetworks()])
    const { about, meshKey } = init
    const { invitations, onOtherMesh = () => undefined } = components
    this.#unreached = new UnreachedPeers({ ...components, local: () => ({ ...about, port: this.port() }) })
    const connector = new PeerConnector({ ...components, node, unreached: this.#unreached, onOtherMesh })
    this.dialer = new Dialer({
      ...components,
      self: this.self,
      connected: (peer) => this.#peers.has(peer),
      peerCount: () => this.#peers.size,
      dial: (addresses, peer, signal) => connector.dial(addresses, peer, signal).finally(() => this.#forget(peer)),
      dialStatic: (address, reportAs, signal) => connector.dialStatic(address, reportAs, signal),
      resolve: resolveName,
      unresolved: (name) => connector.unresolved(name),
    })
    const instance = components.random.hex(INSTANCE_BYTES)
    if (init.mdns && init.port === undefined) {
      this.#silentDiscovery = new SilentDiscovery({ ...components, unreached: this.#unreached })
    } else if (init.mdns) {
      const details = memoizeFor(components.clock, NETWORKS_CACHE_MS, () => ({
        ...about,
        port: this.port(),
        unreached: this.#unreached.silent(),
      }))
      this.#neighbourhood = new Neighbourhood(
        {
          ...components,
          dialer: this.dialer,
          unreached: this.#unreached,
          connected: () => this.#peers,
          advertise: () => ({
            instance,
            peer: this.self,
            addresses: this.#surroundings()[0],
            about: { ...details(), ...invitations?.() },
          }),
          onOtherMesh,
          dialable: (addresses) => this.dialable(addresses),
          peerAt: (address, signal) => connector.dial([address], undefined, signal),
          cloned: () => this.#cloned.resolve(),
        },
        { serviceTag: mdnsServiceTag(meshKey) },
      )
    }
    this.handle(REACH_PROTOCOL, answerReach)
    node.addEventListener('connection:open', ({ detail }) => this.#onConnection(detail))
    node.addEventListener('peer:connect', ({ detail }) => this.#onConnect(detail))
    node.addEventListener('peer:disconnect', ({ detail }) => this.#onDisconnect(detail))
    node.addEventListener('peer:identify', ({ detail }) => {
      this.dialer.remember(peerIdOf(detail.peerId), this.dialable(detail.listenAddrs.map(String)))
    })
  }

  /** Rejects with `MeshStartError` if the port cannot be bound. */
  async start(): Promise<void> {
    const { host, port = 0 } = this.#init
    try {
      await this.#node.start()
    } catch (error) {
      throw asMeshStartError(error, host, port) ?? error
    }
    for (const address of this.#staticPeers) this.dialer.addStatic(address)
    await this.#neighbourhood?.discovery.start()
    void this.refresh()
    const state = await this.discoveryState()
    if (state.kind !== 'silent') return
    const { problem, hint } = DISCOVERY_FAULTS[state.why]
    this.#components.log.warn(`peers will not be found: ${problem}`, { why: state.why, hint })
  }

  /** Ends all sessions and connections, and waits for their handlers. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop()
    return this.#stopping
  }

  async #stop(): Promise<void> {
    await this.#neighbourhood?.stop()
    await this.#silentDiscovery?.stop()
    await this.dialer.stop()
    // Closing a connection waits for its streams: end them first.
    const reason = new Error('this node is stopping')
    for (const connection of this.#node.getConnections()) {
      for (const stream of [...connection.streams]) stream.abort(reason)
    }
    await this.#node.stop()
    await this.#serving.ended()
  }

  /** Multiaddrs under which others reach this node. */
  addresses(): readonly string[] {
    return announcedAddresses(this.#node.services.listening.addresses()).map((each) => `${each}/p2p/${this.self}`)
  }

  /** Whether any discovered peer is still being dialed. */
  get isDialing(): boolean {
    return this.dialer.pendingDials > 0
  }

  /** Nodes that were discovered or configured but could not be connected. */
  unreached(): readonly UnreachedPeer[] {
    return this.#unreached.list()
  }

  /** Brings `unreached` up to date on a node that does not announce itself. Others keep it so. */
  async refresh(): Promise<void> {
    await this.#silentDiscovery?.look()
  }

  /** Tells nearby nodes that this node's invitations have changed. */
  announce(): void {
    this.#neighbourhood?.discovery.ask()
  }

  /** Runs discovery now and resolves with `unreached`, plus any local firewall problem, once the dials have ended. */
  async look(): Promise<readonly UnreachedPeer[]> {
    await this.refresh()
    await this.#neighbourhood?.look()
    const hasInbound = this.#node.getConnections().some(({ direction }) => direction === 'inbound')
    const port = this.port()
    const isOpen = hasInbound || (await askReach({ ...this.#components, mesh: this }, this.connected(), port))
    const local = { ...this.#init.about, port }
    const state = this.#neighbourhood?.discovery.isDeaf ? await this.discoveryState() : undefined
    return [
      ...(isOpen === false ? [explainClosed(local)] : []),
      ...(state === undefined ? [] : explainBlockedMdns(local, state)),
      ...this.unreached(),
    ]
  }

  /** Whether automatic discovery works. */
  async discoveryState(): Promise<DiscoveryState> {
    return this.#neighbourhood === undefined ? { kind: 'off' } : await probeMulticast()
  }

  /** Whether the peer is connected from an address of this machine. */
  isHere(peer: PeerId): boolean {
    return this.#localPeers.has(peer)
  }

  connected(): readonly PeerId[] {
    return [...this.#peers.keys()]
  }

  open(peer: PeerId, protocol: string, signal?: AbortSignal): Promise<MeshSession> {
    return openSession(this.#connections(peer), peer, protocol, signal)
  }

  handle(protocol: string, handler: SessionHandler): void {
    assert(!this.#protocols.has(protocol), `${protocol} is already served`)
    this.#protocols.add(protocol)
    const limits = { maxInboundStreams: SESSIONS_PER_PEER_MAX, maxOutboundStreams: SESSIONS_PER_PEER_MAX }
    const serve = (stream: Stream, connection: Connection) =>
      this.#serving.track(serveSession(this.#components.log, { protocol, handler }, stream, connection))
    this.#node.handle(protocol, serve, limits).catch((error) => {
      this.#components.log.warn('a protocol is not announced', { protocol, why: messageOf(error) })
    })
  }

  subscribe(listener: MeshListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  disconnect(peer: PeerId, reason: Error): void {
    for (const connection of this.#connections(peer)) connection.abort(reason)
  }

  latencyMs(peer: PeerId): number | undefined {
    const measured = this.#connections(peer).map((connection) => this.#roundTrips.of(connection))
    const known = measured.filter((ms) => ms !== undefined)
    return known.length > 0 ? Math.min(...known) : undefined
  }

  #connections(peer: PeerId): readonly Connection[] {
    const id = this.#peers.get(peer)
    return id === undefined ? [] : this.#node.getConnections(id).filter(({ status }) => status === 'open')
  }

  #onConnection(connection: Connection): void {
    const { direction, remoteAddr, remotePeer } = connection
    const peer = peerIdOf(remotePeer)
    // An outbound connection has the peer's listen address; an inbound one has an ephemeral port.
    if (direction === 'outbound') this.dialer.confirm(peer, withoutPeer(remoteAddr.toString()))
    else if (this.dialer.addressesOf(peer).length === 0) {
      this.#node.services.identify.identify(connection).catch((error) => {
        this.#components.log.debug('a peer did not report its listen addresses', { peer, why: messageOf(error) })
      })
    }
  }

  #onConnect(id: Libp2pPeerId): void {
    const peer = peerIdOf(id)
    this.#peers.set(peer, id)
    this.#unreached.reached(peer)
    const hosts = this.#connections(peer).map(({ remoteAddr }) => remoteAddr.toString().split('/')[2])
    if (ownNetworks().some(({ address }) => hosts.includes(address))) this.#localPeers.add(peer)
    for (const { connected } of [...this.#listeners]) connected?.(peer)
  }

  #onDisconnect(id: Libp2pPeerId): void {
    const peer = peerIdOf(id)
    this.#peers.delete(peer)
    this.#unreached.lost(peer)
    this.#localPeers.delete(peer)
    this.dialer.lost(peer)
    for (const { disconnected } of [...this.#listeners]) disconnected?.(peer)
    void this.#forget(peer)
  }

  /** The dialer keeps a bounded set of addresses. libp2p's peer store would keep every peer that was ever dialed. */
  async #forget(peer: PeerId): Promise<void> {
    try {
      if (!this.#peers.has(peer)) await this.#node.peerStore.delete(peerIdFromString(peer))
    } catch (error) {
      this.#components.log.debug('cannot remove a peer from the peer store', { peer, why: messageOf(error) })
    }
  }

  hostOf(peer: PeerId): string | undefined {
    return this.#connections(peer).map(({ remoteAddr }) => hostOf(remoteAddr.toString()))[0]
  }

  port(): number {
    return portIn(String(this.#node.services.listening.addresses()[0]))
  }

  dialable(addresses: readonly string[]): readonly string[] {
    return dialableAddresses(addresses, ...this.#surroundings())
  }
}

/** How long the list of network interfaces is cached. */
const NETWORKS_CACHE_MS = 1_000
/** Long enough that instance names never collide. */
const INSTANCE_BYTES = 16
