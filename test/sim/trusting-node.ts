import { repeat } from '../../src/base/async/repeat.ts'
import { silentLog } from '../../src/base/log.ts'
import { type KeyOffer, TrustedNetwork } from '../../src/node/invite/trusted-network.ts'
import { MdnsDiscovery, mdnsServiceTag } from '../../src/node/libp2p/discovery-mdns.ts'
import type { Advertisement, MdnsMessage } from '../../src/node/libp2p/mdns-message.ts'
import type { PeerId } from '../../src/protocols/mesh.ts'
import type { SimClock } from './clock.ts'
import type { SimRandom } from './random.ts'

/** A LAN on which every packet, request and reply may be lost. */
export interface LossyLan {
  readonly clock: SimClock
  readonly random: SimRandom
  readonly nodes: TrustingNode[]
  readonly loss: number
  /** Whether no partition separates the two at present. */
  isLinked(one: TrustingNode, other: TrustingNode): boolean
}

const RESTART_MS = 1_500
const LATENCY_MS = 20
/** How long a caller waits for a lost message. */
const TIMEOUT_MS = 10_000

/** A node with `--trust-network`: the real agreement and the real timing of mDNS, over a simulated LAN. */
export class TrustingNode {
  readonly number: number
  readonly network: TrustedNetwork
  meshKey: string
  restarts = 0
  readonly #lan: LossyLan
  #discovery: MdnsDiscovery | undefined
  #hear: ((message: MdnsMessage) => void) | undefined
  #restarting = Promise.resolve()

  constructor(lan: LossyLan) {
    this.#lan = lan
    this.number = lan.nodes.push(this) - 1
    this.meshKey = lan.random.hex(32)
    this.network = new TrustedNetwork({
      clock: lan.clock,
      exchange: ({ port }, offer) => this.#call(lan.nodes[port], offer),
      adopt: ({ meshKey }) => {
        this.meshKey = meshKey
        this.#restarting = this.#restarting.then(() => this.#restart())
      },
    })
  }

  async start(standing: KeyOffer['standing'] = 'alone'): Promise<void> {
    this.network.open({ name: `n${this.number}`, meshKey: this.meshKey, isAutomatic: true, standing })
    await this.#listen()
  }

  async #restart(): Promise<void> {
    this.restarts += 1
    await this.#discovery?.stop()
    await this.#lan.clock.sleep(RESTART_MS)
    await this.#listen()
  }

  async #listen(): Promise<void> {
    const { clock, random, nodes } = this.#lan
    const [meshKey, instance] = [this.meshKey, random.hex(4)]
    const service = mdnsServiceTag(Buffer.from(meshKey, 'hex'))
    const about = { name: undefined, version: undefined, port: this.number, firewall: undefined, unreached: [] }
    const advertise = (): Advertisement => ({
      instance,
      peer: String(this.number) as PeerId,
      addresses: [],
      about: { ...about, trusts: this.network.offer && 'network' },
    })
    const isPeer = (node: TrustingNode | undefined) => node?.meshKey === meshKey && this.#lan.isLinked(this, node)
    this.#discovery = new MdnsDiscovery(
      {
        clock,
        random,
        log: silentLog,
        advertise,
        connected: () => ({
          has: (peer) => isPeer(nodes[Number(peer)]),
          get size() {
            return nodes.filter(isPeer).length - 1
          },
        }),
        onMessage: ({ service: theirs, advertisement }) => {
          const { trusts, port = 0 } = advertisement?.about ?? {}
          if (theirs !== service && trusts) void this.network.meet({ host: 'lan', port })
        },
        openSockets: async ({ onMessage, queryDue }, { intervalMs }) => {
          const closed = new AbortController()
          const timer = repeat(clock, { everyMs: intervalMs, stopping: closed.signal }, queryDue)
          this.#hear = (message) => onMessage(message, { address: '', family: 'IPv4' })
          this.#multicast({ service, isQuery: true, advertisement: undefined })
          return {
            links: ['IPv4'],
            isOutdated: () => false,
            ask: () => this.#multicast({ service, isQuery: true, advertisement: advertise() }),
            answer: () => this.#multicast({ service, isQuery: false, advertisement: advertise() }),
            close: () => {
              this.#hear = undefined
              closed.abort()
              return timer
            },
          }
        },
      },
      { serviceTag: service },
    )
    await this.#discovery.start()
  }

  #multicast(message: MdnsMessage): void {
    this.#lan.clock.schedule(LATENCY_MS, () => {
      for (const node of this.#lan.nodes) if (this.#reaches(node)) node.#hear?.(message)
    })
  }

  async #call(callee: TrustingNode | undefined, offer: KeyOffer): Promise<KeyOffer | undefined> {
    const { clock } = this.#lan
    await clock.sleep(LATENCY_MS)
    if (callee === undefined || callee.#hear === undefined) return undefined
    const isHeard = this.#reaches(callee)
    const reply = callee.network.offer
    if (isHeard) callee.network.receive(offer)
    const isAnswered = isHeard && callee.#reaches(this)
    await clock.sleep(isAnswered ? LATENCY_MS : TIMEOUT_MS)
    return isAnswered ? reply : undefined
  }

  #reaches(node: TrustingNode): boolean {
    return this.#lan.isLinked(this, node) && this.#lan.random.float() >= this.#lan.loss
  }
}
