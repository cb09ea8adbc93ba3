import { pause, repeat } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import type { Logger } from '../../base/log.ts'
import { type NetworkChange, type NetworkStatus, untrustedNetworks } from '../../status/networks.ts'
import type { Attachment } from './attachments.ts'
import { canonicalAddress } from './route-tables.ts'
import { attachmentsTo, isThisMachine } from './routing.ts'
import type { Networks } from './system-networks.ts'
import type { TrustStore } from './trust-file.ts'
import { TrustList } from './trust-list.ts'

export interface NetworkTrustComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly networks: Networks
  readonly store: TrustStore
}

export interface NetworkTrustInit {
  /** Whether mDNS is on. Without it, gateways are probed only when another machine connects or is dialed. */
  readonly mdns: boolean
}

/** Who started a node: the user, or the service, `hgbuild` or a restart of ours. */
export type Starter = 'user' | 'program'

/** How often the interfaces are compared, so that a node that comes home announces itself within 5 s. */
const WATCH_MS = 2_000
/** A node that starts with the machine may be up before DHCP has answered. */
const CHOICE_MS = 30_000
/** The pause between two readings, which cost two processes on macOS and Windows. Strangers can ask for them. */
const READING_GAP_MS = 100
/** A reading is reused this long for refusals, and for decisions that a fresh reading follows. */
const RECENT_MS = 1_000

/** Decides which networks and peers a node without a mesh key deals with. Spec: docs/protocols/discovery.md */
export class NetworkTrust {
  readonly #components: NetworkTrustComponents
  readonly #mdns: boolean
  readonly #list: TrustList
  readonly #listeners = new Set<() => void>()
  readonly #stopping = new AbortController()
  /** Chosen networks that cannot be identified, by `locationOf`. They are trusted until the interface changes. */
  readonly #provisional = new Map<string, 'unprobed' | 'probed'>()
  /** Gateways that did not answer their last probe, by `gatewayOf`. */
  readonly #silent = new Set<string>()
  #attachments: readonly Attachment[] = []
  #verifiedAt = Number.NEGATIVE_INFINITY
  #choosesUntil = Number.NEGATIVE_INFINITY
  #lastState: string | undefined
  /** For each interface on a trusted network, the number of the state since which it has been. */
  #trustedSince: ReadonlyMap<string, number> = new Map()
  #states = 0
  #isAway = false
  #reading: Promise<void> = Promise.resolve()
  #queued: { probes: boolean } | undefined
  #readAt = Number.NEGATIVE_INFINITY
  #watching: Promise<void> | undefined

  constructor(components: NetworkTrustComponents, { mdns }: NetworkTrustInit) {
    this.#components = components
    this.#mdns = mdns
    this.#list = new TrustList(components)
  }

  /** Trusts the current networks if the user started the node, at the very first start, and in a container. */
  async start(starter: Starter): Promise<void> {
    const { clock, networks } = this.#components
    const chooses = starter === 'user' || this.#list.isNew || networks.isContainer()
    if (chooses) this.#choosesUntil = clock.now() + CHOICE_MS
    if (starter === 'user') this.#list.markAnnounced() // The banner says so.
    let seen = JSON.stringify(networks.interfaces())
    await this.#read({ probes: false })
    this.#watching = repeat(clock, { everyMs: WATCH_MS, stopping: this.#stopping.signal }, async () => {
      const interfaces = JSON.stringify(networks.interfaces())
      if (interfaces === seen) return
      seen = interfaces
      await this.refresh()
    })
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#watching
    await this.#reading
    await this.#list.saved()
  }

  /** Calls the listener when the machine has moved, or a network was trusted or forgotten. */
  subscribe(listener: () => void): void {
    this.#listeners.add(listener)
  }

  knows(peer: string): boolean {
    return this.#list.knows(peer)
  }

  /** Keeps these peers known, and forgets those that have long been gone. */
  seen(peers: readonly string[]): void {
    this.#list.seen(peers, this.#components.clock.wallTime())
  }

  /**
   * Whether to deal with an authenticated peer at this IP address. A move can keep every address, so a new peer is
   * admitted only by a reading that began after it had connected. If the network was untrusted until then, the peer may
   * have connected on the previous one, and must connect again. It is known from then on.
   */
  async admitsPeer(peer: string, host: string): Promise<boolean> {
    if (isThisMachine(this.#components.networks, host) || this.knows(peer)) return true
    if (canonicalAddress(host) === undefined) return false
    const connectedIn = this.#states
    if (this.#isRecent() && (await this.#trustedAttachmentTo(host)) === undefined) return false
    await this.#read({ probes: true })
    const attachment = await this.#trustedAttachmentTo(host)
    if (attachment === undefined || (this.#trustedSince.get(attachment.name) ?? 0) > connectedIn) return false
    this.#list.meet(peer, this.#list.idOf(attachment))
    return true
  }

  /** Whether an IP address is this machine's or on a trusted network, by a reading of the last second. */
  async admitsHost(host: string): Promise<boolean> {
    if (isThisMachine(this.#components.networks, host)) return true
    if (!this.#isRecent()) await this.#read({ probes: true })
    return (await this.#trustedAttachmentTo(host)) !== undefined
  }

  /** The interfaces that are not on a trusted network, by a fresh reading. */
  async untrusted(): Promise<readonly Attachment[]> {
    await this.refresh()
    return this.#attachments.filter((attachment) => !this.#isTrusted(attachment))
  }

  /** Whether the last reading found this machine on an untrusted network. */
  get isAway(): boolean {
    return this.#isAway
  }

  /** The networks, if the user has yet to be told that the mesh is open here. The caller must tell them. */
  takeNews(): readonly NetworkStatus[] | undefined {
    if (this.#list.isAnnounced || this.isAway) return undefined
    this.#list.markAnnounced()
    return this.list()
  }

  refresh(): Promise<void> {
    return this.#read({ probes: this.#mdns })
  }

  /** The current networks as last read, then the other trusted ones. */
  list(): readonly NetworkStatus[] {
    const current = this.#attachments.map((attachment): NetworkStatus => {
      const { name, subnets, gateway = null, gatewayMac = null, isIdentified } = attachment
      const id = this.#list.idOf(attachment)
      const state = { current: true, trusted: this.#isTrusted(attachment), identified: isIdentified }
      return { id, interface: name, subnets, gateway, gatewayMac, ...state, knownPeers: this.#list.peersMetOn(id) }
    })
    const others = this.#list.networks
      .filter(({ id }) => !current.some((network) => network.id === id))
      .map(({ id, interface: name, subnets, gatewayMac }): NetworkStatus => {
        const state = { current: false, trusted: true, identified: true, knownPeers: this.#list.peersMetOn(id) }
        return { id, interface: name, subnets, gateway: null, gatewayMac, ...state }
      })
    return [...current, ...others]
  }

  /** Trusts the current networks, or the one of them with this id, interface or subnet. */
  async trust(name: string | undefined): Promise<NetworkChange> {
    await this.refresh()
    const ids = this.#select(name).flatMap(({ id, current }) => (current ? id : []))
    for (const attachment of this.#attachments) {
      if (ids.includes(this.#list.idOf(attachment))) this.#choose(attachment, this.#mdns ? 'probed' : 'unprobed')
    }
    if (ids.length > 0) this.#list.markAnnounced()
    return this.#changed(this.list().filter(({ id }) => ids.includes(id)))
  }

  /** Stops trusting the current networks, or those with this id, interface or subnet, and forgets the peers met there. */
  async forget(name: string | undefined): Promise<NetworkChange> {
    await this.refresh()
    this.#choosesUntil = Number.NEGATIVE_INFINITY
    const selected = this.#select(name)
    for (const attachment of this.#attachments) {
      if (selected.some(({ id }) => id === this.#list.idOf(attachment)))
        this.#provisional.delete(locationOf(attachment))
    }
    for (const { id } of selected) this.#list.forget(id)
    return this.#changed(selected.map((network) => ({ ...network, trusted: false, knownPeers: 0 })))
  }

  /** An interface or subnet means the current network if one has it, since many networks share them. */
  #select(name: string | undefined): readonly NetworkStatus[] {
    const named = this.list().filter((each) =>
      name === undefined ? each.current : [each.id, each.interface, ...each.subnets].includes(name),
    )
    return named.some(({ current }) => current) ? named.filter(({ current }) => current) : named
  }

  async #changed(networks: readonly NetworkStatus[]): Promise<NetworkChange> {
    this.#recordState()
    for (const listener of this.#listeners) listener()
    return { networks, notSaved: (await this.#list.saved()) ?? null }
  }

  #choose(attachment: Attachment, state: 'unprobed' | 'probed'): void {
    if (attachment.isIdentified) {
      const gatewayAnswers = this.#list.find(attachment)?.gatewayAnswers ?? false
      this.#list.trust(attachment, { gatewayAnswers: gatewayAnswers && !this.#silent.has(gatewayOf(attachment)) })
      return
    }
    this.#provisional.set(locationOf(attachment), attachment.gateway === undefined ? 'probed' : state)
    // Otherwise every start on a machine that cannot identify networks would count as the first.
    if (attachment.subnets.length > 0 && (state === 'probed' || attachment.gateway === undefined)) this.#list.save()
  }

  #isTrusted(attachment: Attachment): boolean {
    if (!attachment.isIdentified) return this.#provisional.has(locationOf(attachment))
    const network = this.#list.find(attachment)
    return network !== undefined && !(network.gatewayAnswers && this.#silent.has(gatewayOf(attachment)))
  }

  async #trustedAttachmentTo(host: string): Promise<Attachment | undefined> {
    const candidates = await attachmentsTo(this.#components.networks, this.#attachments, host)
    return candidates.every((each) => this.#isTrusted(each)) ? candidates[0] : undefined
  }

  #isRecent(): boolean {
    return this.#components.clock.now() - this.#verifiedAt < RECENT_MS
  }

  /** Resolves after a reading that begins after this call. Callers that arrive meanwhile share it. */
  #read({ probes }: { readonly probes: boolean }): Promise<void> {
    const { clock } = this.#components
    if (this.#queued !== undefined) {
      this.#queued.probes ||= probes
      return this.#reading
    }
    const request = { probes }
    this.#queued = request
    this.#reading = this.#reading.then(async () => {
      const waitMs = this.#readAt + READING_GAP_MS - clock.now()
      if (waitMs > 0) await pause(clock, waitMs, this.#stopping.signal)
      this.#queued = undefined
      await (request.probes ? this.#probeAndRead() : this.#readOnly())
    })
    return this.#reading
  }

  async #readOnly(): Promise<void> {
    this.#update(await this.#components.networks.attachments(), 'unprobed')
  }

  /**
   * The neighbour table can lack the gateway, or still hold that of the last network. An answer from the gateway shows
   * that its entry is right, so the table is read after the probe.
   */
  async #probeAndRead(): Promise<void> {
    const { networks, clock } = this.#components
    const answers = new Map<string, boolean>()
    const unprobed = (all: readonly Attachment[]) =>
      all.filter((each) => !answers.has(locationOf(each)) && this.#isWorthProbing(each))
    const probe = async (all: readonly Attachment[]) => {
      await Promise.all(
        unprobed(all).map(async (each) => answers.set(locationOf(each), await networks.probeGateway(each))),
      )
      return networks.attachments()
    }
    let attachments = await probe(this.#attachments)
    if (unprobed(attachments).length > 0) attachments = await probe(attachments)
    for (const each of attachments) {
      const hasAnswered = answers.get(locationOf(each))
      if (hasAnswered === true) this.#silent.delete(gatewayOf(each))
      else if (each.gateway !== undefined) this.#silent.add(gatewayOf(each))
    }
    this.#verifiedAt = clock.now()
    this.#update(attachments, 'probed')
    for (const each of attachments) {
      const isFirstAnswer = answers.get(locationOf(each)) === true && this.#list.find(each)?.gatewayAnswers === false
      if (isFirstAnswer) this.#list.trust(each, { gatewayAnswers: true })
    }
  }

  /** A gateway that ignores probes would only delay every reading. */
  #isWorthProbing(attachment: Attachment): boolean {
    if (attachment.gateway === undefined) return false
    if (attachment.gatewayMac === undefined || !this.#silent.has(gatewayOf(attachment))) return true
    return this.#list.find(attachment)?.gatewayAnswers === true
  }

  #update(attachments: readonly Attachment[], state: 'unprobed' | 'probed'): void {
    const { clock, log } = this.#components
    this.#readAt = clock.now()
    this.#attachments = attachments
    const isChoosing = clock.now() < this.#choosesUntil
    const chosen = attachments.filter((each) => isChoosing || this.#provisional.get(locationOf(each)) === 'unprobed')
    for (const attachment of chosen) if (this.#list.find(attachment) === undefined) this.#choose(attachment, state)
    const hasChosen = chosen.some(({ gatewayMac }) => gatewayMac !== undefined)
    if (hasChosen) this.#choosesUntil = Number.NEGATIVE_INFINITY
    for (const location of this.#provisional.keys()) {
      if (!attachments.some((each) => !each.isIdentified && locationOf(each) === location))
        this.#provisional.delete(location)
    }
    for (const gateway of this.#silent) {
      if (!attachments.some((each) => gatewayOf(each) === gateway)) this.#silent.delete(gateway)
    }
    const before = this.#lastState
    this.#recordState()
    if (before === undefined || before === this.#lastState) return
    log.info('the networks of this machine have changed', { now: this.#lastState })
    for (const listener of this.#listeners) listener()
  }

  #recordState(): void {
    const describe = (each: Attachment) =>
      `${each.name} ${each.subnets[0] ?? 'link-local'} ${this.#isTrusted(each) ? 'trusted' : 'untrusted'}`
    this.#lastState = this.#attachments.map(describe).join(', ')
    this.#states += 1
    const trusted = this.#attachments.filter((each) => this.#isTrusted(each))
    this.#trustedSince = new Map(trusted.map(({ name }) => [name, this.#trustedSince.get(name) ?? this.#states]))
    this.#isAway = untrustedNetworks(this.list()).length > 0
  }
}

/** What is known of a network before its gateway is resolved. */
function locationOf({ name, addresses, gateway }: Attachment): string {
  return `${name} ${addresses.find(({ family }) => family === 'IPv4')?.address} ${gateway}`
}

function gatewayOf(attachment: Attachment): string {
  return `${locationOf(attachment)} ${attachment.gatewayMac}`
}
