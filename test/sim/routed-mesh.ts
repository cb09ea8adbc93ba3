import { PEERS_KEPT_MAX, PEERS_WANTED } from '../../src/base/limits/discovery-limits.ts'
import { silentLog } from '../../src/base/log.ts'
import { Dialer } from '../../src/node/libp2p/discovery-dialer.ts'
import { PeerExchange, type PeerExchangeComponents } from '../../src/node/libp2p/peer-exchange.ts'
import type { PeerId } from '../../src/protocols/mesh.ts'
import { SimClock } from './clock.ts'
import type { Neighbours } from './mesh.ts'
import { SimNetwork } from './network.ts'
import { SimNode } from './node.ts'
import { SimRandom } from './random.ts'

export interface PeerLimits {
  readonly wanted: number
  readonly keptMax: number
}

export const REAL_LIMITS: PeerLimits = { wanted: PEERS_WANTED, keptMax: PEERS_KEPT_MAX }

/** A node with the real dialer and peer exchange, and what it has cost so far. */
export interface RoutedNode {
  readonly sim: SimNode
  readonly address: string
  readonly dialer: Dialer
  dials: number
  /** Sent and received. */
  bytes: number
}

const PORT = 9000

/** A network without multicast, whose nodes know only the address that they were given. */
export class RoutedMesh {
  readonly clock = new SimClock()
  readonly random: SimRandom
  readonly network: SimNetwork
  /** The ids of all nodes that were ever started. */
  readonly ids: PeerId[] = []
  readonly #limits: PeerLimits
  readonly #neighbours: Neighbours = new Map()
  readonly #nodes = new Map<PeerId, RoutedNode>()
  readonly #idsByAddress = new Map<string, PeerId>()

  constructor(seed: number, limits = REAL_LIMITS) {
    this.#limits = limits
    this.random = new SimRandom(seed)
    this.network = new SimNetwork({ clock: this.clock, random: this.random.fork('network') }, { traces: false })
    this.network.addRule('count', ({ from, to, bytes }) => {
      for (const node of [this.#nodes.get(from), this.#nodes.get(to)]) if (node !== undefined) node.bytes += bytes
      return 'pass'
    })
  }

  get nodes(): readonly RoutedNode[] {
    return [...this.#nodes.values()]
  }

  /** Whether every node has all others, and nobody else, in its peer table. */
  get isFull(): boolean {
    return this.nodes.every(({ sim }) => {
      const seen = sim.sees()
      return seen.length === this.#nodes.size - 1 && seen.every((peer) => this.#nodes.has(peer))
    })
  }

  /** Starts a node with `--peer` for each of `named`. */
  async start(named: readonly RoutedNode[]): Promise<RoutedNode> {
    const { clock, network, random } = this
    const name = random.hex(26) // As long as a real id.
    const sim = new SimNode({ clock, network, random, neighbours: this.#neighbours }, { name, multicast: false })
    const number = this.ids.push(sim.id)
    const address = `/ip4/10.0.${number >> 8}.${number & 255}/tcp/${PORT}`
    const components = { clock: sim.clock, random: random.fork(name), log: silentLog }
    const dial = async (at: string, signal: AbortSignal) => {
      const peer = this.#idsByAddress.get(at) ?? sim.id
      node.dials += 1
      await sim.mesh.dial(peer, signal)
      dialer.confirm(peer, at)
      return peer
    }
    const dialer: Dialer = new Dialer(
      {
        ...components,
        self: sim.id,
        connected: (peer) => sim.mesh.isConnected(peer),
        peerCount: () => sim.mesh.peerCount,
        dial: ([first = ''], _peer, signal) => dial(first, signal),
        dialStatic: (at, _reportAs, signal) => dial(at, signal),
        resolve: () => Promise.reject(new Error('this network has no names')),
        unresolved: () => undefined,
      },
      this.#limits,
    )
    const node: RoutedNode = { sim, address, dialer, dials: 0, bytes: 0 }
    this.#nodes.set(sim.id, node)
    this.#idsByAddress.set(address, sim.id)
    sim.mesh.subscribe({
      // What libp2p's identify protocol reports.
      connected: (peer) => dialer.remember(peer, [this.#nodes.get(peer)?.address ?? []].flat()),
      disconnected: (peer) => dialer.lost(peer),
    })
    new PeerExchange({ ...components, mesh: this.#meshOf(node) }, this.#limits).start()
    await sim.start()
    await sim.coordinator.stop() // Counting votes at every join would be half of the simulation's time.
    for (const other of named) dialer.addStatic(other.address)
    return node
  }

  kill(node: RoutedNode, how: 'crash' | 'vanish'): void {
    this.#nodes.delete(node.sim.id)
    node.sim[how]()
  }

  #meshOf({ sim: { mesh }, dialer }: RoutedNode): PeerExchangeComponents['mesh'] {
    return {
      dialer,
      connected: () => mesh.connected(),
      open: (peer, protocol, signal) => mesh.open(peer, protocol, signal),
      handle: (protocol, handler) => mesh.handle(protocol, handler),
      subscribe: (listener) => mesh.subscribe(listener),
      disconnect: (peer, reason) => mesh.disconnect(peer, reason),
      port: () => PORT,
      hostOf: (peer) => this.#nodes.get(peer)?.address.split('/')[2],
      dialable: (addresses) => addresses,
    }
  }
}
