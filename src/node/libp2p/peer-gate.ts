import type { Connection, ConnectionGater } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { AgingMap } from '../../base/collections/aging-map.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import type { Signatures } from '../../cache/mesh/signatures.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { NetworkTrust } from '../networks/network-trust.ts'
import { hostOf, isNearby, withoutPeer } from './discovery-addresses.ts'
import type { Link } from './mdns-sockets.ts'
import type { Neighbours } from './neighbourhood.ts'
import { peerIdOf } from './peer-id.ts'

/** What the mesh needs to know about trusted networks. */
export type MeshTrust = Pick<NetworkTrust, 'admitsPeer' | 'admitsHost' | 'knows' | 'untrusted' | 'isAway' | 'subscribe'>

export interface PeerGateComponents {
  readonly clock: Clock
  readonly neighbours: Pick<Neighbours, 'get'>
  /** Undefined if every network is trusted. */
  readonly trust: MeshTrust | undefined
}

export interface PeerGateInit {
  readonly hasKey: boolean
  /** The multiaddrs given with `--peer`. */
  readonly staticPeers: readonly string[]
}

/** A refused node has seen its handshake succeed, and would redial at once. Failing its next one makes it back off. */
const REFUSED_FOR_MS = 2_000
/** How long an mDNS packet waits for the networks to be checked. After that it is sent without the name. */
const NAME_CHECK_MS = 400

/** Decides who may connect. A refused connection ends before it carries a stream, so this covers every protocol. */
export class PeerGate {
  readonly #components: PeerGateComponents
  readonly #hasKey: boolean
  /** The addresses that each multiaddr given with `--peer` stands for. */
  readonly #staticAddresses: Map<string, readonly string[]>
  /** The peers that answered at a static address. */
  readonly #named = new AgingMap<string, true>(PEERS_MAX)
  #refusedAt = new AgingMap<string, number>(PEERS_MAX)

  constructor(components: PeerGateComponents, { hasKey, staticPeers }: PeerGateInit) {
    this.#components = components
    this.#hasKey = hasKey
    this.#staticAddresses = new Map(staticPeers.map((address) => [address, [withoutPeer(address)]]))
    components.trust?.subscribe(() => {
      this.#refusedAt = new AgingMap(PEERS_MAX)
    })
  }

  gater(): ConnectionGater {
    return {
      denyDialMultiaddr: async (address) => !(await this.#mayDial(address.toString())),
      denyInboundConnection: ({ remoteAddr }) => !this.#mayCall(remoteAddr),
      denyInboundEncryptedConnection: async (peer, { remoteAddr }) => {
        if (await this.#admits(peerIdOf(peer), remoteAddr.toString())) return false
        this.#refusedAt.set(hostOf(remoteAddr.toString()), this.#components.clock.now())
        return true
      },
      denyOutboundEncryptedConnection: async (peer, { remoteAddr }) => {
        const address = remoteAddr.toString()
        if (this.#isStatic(address)) this.#named.set(peerIdOf(peer), true)
        return !(await this.#admits(peerIdOf(peer), address))
      },
    }
  }

  /** Records the current addresses of a name that was given with `--peer`. */
  resolved(name: string, addresses: readonly string[]): void {
    this.#staticAddresses.set(name, addresses.map(withoutPeer))
  }

  /** Ends a connection whose peer would no longer be admitted. */
  async review(connection: Connection): Promise<void> {
    const isAdmitted = await this.#admits(peerIdOf(connection.remotePeer), connection.remoteAddr.toString())
    if (!isAdmitted) connection.abort(new Error('the peer is not on a trusted network'))
  }

  /** On an untrusted network, rejects whatever strangers have signed: a known peer may hold their results. */
  restrict({ sign, verify }: Signatures, self: PeerId): Signatures {
    const { trust } = this.#components
    const accepts = (node: string) => !trust?.isAway || node === self || this.#isFamiliar(node)
    return { sign, verify: async (node, bytes, signature) => accepts(node) && verify(node, bytes, signature) }
  }

  /** Whether to deal with an authenticated peer that is connected from this multiaddr. */
  async #admits(peer: PeerId, address: string): Promise<boolean> {
    const { trust } = this.#components
    // Asked about named peers too, which thereby become known on a trusted network.
    return trust === undefined || (await trust.admitsPeer(peer, zonedHostOf(address))) || this.#named.get(peer) === true
  }

  #isStatic(address: string): boolean {
    const bare = withoutPeer(address)
    return [...this.#staticAddresses.values()].some((addresses) => addresses.includes(bare))
  }

  #isFamiliar(peer: string): boolean {
    return this.#components.trust?.knows(peer) === true || this.#named.get(peer) === true
  }

  /** Whether an mDNS packet that is sent on this link now reaches only trusted networks. */
  async isTrustedLink(link: Link): Promise<boolean> {
    const { clock, trust } = this.#components
    if (trust === undefined) return true
    const untrusted = await withDeadline(clock, NAME_CHECK_MS, undefined, () => trust.untrusted()).catch(
      () => undefined,
    )
    if (untrusted === undefined) return false
    return !untrusted.some(({ zone, addresses }) =>
      link === 'IPv4' ? addresses.some(({ family }) => family === 'IPv4') : link === `%${zone}`,
    )
  }

  /** Spares strangers a handshake. The decision is made after it, when the peer has proven its id. */
  async #mayDial(address: string): Promise<boolean> {
    const { trust } = this.#components
    if (trust === undefined || this.#isStatic(address)) return true
    const peer = /\/p2p\/(\w+)$/.exec(address)?.[1]
    if (peer !== undefined && this.#isFamiliar(peer)) return true
    return trust.admitsHost(zonedHostOf(address))
  }

  /** Without a key the mesh is open to the local network at most, not to the world. */
  #mayCall(address: Multiaddr): boolean {
    const { clock, neighbours } = this.#components
    if (this.#hasKey) return true
    const host = hostOf(address.toString())
    if (clock.now() - (this.#refusedAt.get(host) ?? Number.NEGATIVE_INFINITY) < REFUSED_FOR_MS) return false
    return isNearby(address) || neighbours.get(host) !== undefined
  }
}

function zonedHostOf(address: string): string {
  const zone = /^\/ip6zone\/([^/]+)/.exec(address)?.[1]
  return zone === undefined ? hostOf(address) : `${hostOf(address)}%${zone}`
}
