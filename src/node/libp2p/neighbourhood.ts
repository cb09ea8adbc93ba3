import { isIPv6 } from 'node:net'
import { pause } from '../../base/async/repeat.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import { ANSWERS_MS } from '../../base/limits/discovery-limits.ts'
import { ADDRESSES_PER_PEER_MAX, LOOK_FOR_PEERS_MS } from '../../base/limits/limits.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { InviterAddress } from '../invite/trusted-network.ts'
import { hostOf, ownNetworks } from './discovery-addresses.ts'
import type { Dialer } from './discovery-dialer.ts'
import { MdnsDiscovery, type MdnsDiscoveryComponents } from './discovery-mdns.ts'
import type { Advertisement, MdnsMessage } from './mdns-message.ts'
import { openMdnsSockets, type Sender } from './mdns-sockets.ts'
import { candidateOf } from './unreached-explanations.ts'
import type { UnreachedPeers } from './unreached-peers.ts'

export interface NeighbourhoodComponents extends Omit<MdnsDiscoveryComponents, 'onMessage' | 'openSockets'> {
  readonly dialer: Pick<Dialer, 'found'>
  readonly unreached: UnreachedPeers
  /** Selects the addresses worth dialing from an untrusted list. */
  readonly dialable: (addresses: readonly string[]) => readonly string[]
  /** Dials an address and resolves with the id of the node there. */
  readonly peerAt: (address: string, signal: AbortSignal) => Promise<PeerId>
  /** Called for a node with another key that may admit this one without a code. */
  readonly onOtherMesh: (address: InviterAddress) => void
  /** Called once another machine is proven to have this node's identity. */
  readonly cloned: () => void
}

/** Passes peers discovered over mDNS to the dialer, and tracks those that cannot be reached. */
export class Neighbourhood {
  readonly discovery: MdnsDiscovery
  readonly #components: NeighbourhoodComponents
  readonly #serviceTag: string
  readonly #stopping = new AbortController()
  readonly #running = new RunningTasks()
  /** The addresses worth dialing, cached per advertisement. */
  readonly #dialableCache = new WeakMap<Advertisement, readonly string[]>()
  #isVerifyingDuplicate = false

  constructor(components: NeighbourhoodComponents, { serviceTag }: { readonly serviceTag: string }) {
    this.#components = components
    this.#serviceTag = serviceTag
    const onMessage = (message: MdnsMessage, from: Sender) => this.#onMessage(message, from)
    this.discovery = new MdnsDiscovery({ ...components, onMessage, openSockets: openMdnsSockets }, { serviceTag })
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.discovery.stop()
    await this.#running.ended()
  }

  /** Sends a query, and waits until every node that answers has been dialed. */
  async look(): Promise<void> {
    const { clock, unreached } = this.#components
    const askedAt = clock.now()
    this.discovery.ask()
    do await pause(clock, ANSWERS_MS, this.#stopping.signal)
    while (unreached.awaited(askedAt) && clock.now() - askedAt < LOOK_FOR_PEERS_MS && !this.#stopping.signal.aborted)
    if (!this.discovery.isDeaf) return
    this.discovery.ask() // One packet may be lost.
    await pause(clock, ANSWERS_MS, this.#stopping.signal)
  }

  #onMessage({ service, advertisement }: MdnsMessage, from: Sender): void {
    const { dialer, unreached, advertise, connected, onOtherMesh } = this.#components
    if (advertisement === undefined) return // A node's first query is anonymous; its answer follows.
    if (service !== this.#serviceTag) {
      // The packet may be from before one of the two nodes changed its key.
      if (connected().has(advertisement.peer) || advertisement.peer === advertise().peer) return
      unreached.heardInOtherMesh(advertisement, from.address)
      const { trusts, port } = advertisement.about
      if (trusts !== undefined && port !== undefined) onOtherMesh({ host: from.address, port })
      return
    }
    const { peer, about } = advertisement
    const self = advertise().peer
    const candidates = [...this.#dialable(advertisement), ...linkLocal(from, about.port)]
    const addresses = candidates.slice(0, ADDRESSES_PER_PEER_MAX)
    const [first] = addresses
    if (first === undefined) return
    if (peer === self) {
      this.#verifyDuplicate(advertisement, addresses)
      return
    }
    unreached.heard(peer, {
      ...candidateOf(advertisement, hostOf(first)),
      cannotReachUs: about.unreached.includes(self),
    })
    dialer.found(peer, addresses)
  }

  /** Reuses the cached result for a connected peer whose advertisement has not changed. */
  #dialable(advertisement: Advertisement): readonly string[] {
    const { dialable, connected } = this.#components
    const known = this.#dialableCache.get(advertisement)
    if (known !== undefined && connected().has(advertisement.peer)) return known
    const selected = dialable(advertisement.addresses)
    this.#dialableCache.set(advertisement, selected)
    return selected
  }

  /** Handles an advertisement with our own peer id. Anyone can forge one, so the claim is verified by dialing. */
  #verifyDuplicate(advertisement: Advertisement, addresses: readonly string[]): void {
    const { peerAt, unreached, cloned, advertise } = this.#components
    if (this.#isVerifyingDuplicate) return
    this.#isVerifyingDuplicate = true
    // Packets from this node's previous run may still be in flight.
    const own = advertisement.about.port === advertise().about.port ? ownNetworks().map(({ address }) => address) : []
    const verify = async () => {
      for (const address of addresses.filter((each) => !own.includes(hostOf(each)))) {
        const peer = await peerAt(address, this.#stopping.signal).catch(() => undefined) // Retried on its next message.
        if (peer !== advertisement.peer) continue
        unreached.heard(advertisement.instance, { ...candidateOf(advertisement, hostOf(address)), peer: undefined })
        unreached.failed(advertisement.instance, 'same-identity')
        return cloned()
      }
      this.#isVerifyingDuplicate = false
    }
    this.#running.track(verify())
  }
}

/** The packet's link-local source address, which may be the only address that the node has. */
function linkLocal({ address }: Sender, port: number | undefined): readonly string[] {
  const [host = '', card] = address.split('%')
  return port === undefined || card === undefined || !isIPv6(host) ? [] : [`/ip6zone/${card}/ip6/${host}/tcp/${port}`]
}
