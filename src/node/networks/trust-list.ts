import { createHash } from 'node:crypto'
import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import { expirePeers, type SeenPeer } from '../../base/state/seen-peers.ts'
import type { Attachment } from './attachments.ts'
import {
  KNOWN_PEERS_MAX,
  NOTHING_TRUSTED,
  SUBNETS_MAX,
  TRUSTED_NETWORKS_MAX,
  type TrustedNetwork,
  type TrustStore,
} from './trust-file.ts'

/** The trusted networks and the peers that were met on them. Changes are saved in the background. */
export class TrustList {
  /** Whether nothing was stored yet, as on a new or just upgraded machine. */
  readonly isNew: boolean
  readonly #store: TrustStore
  readonly #log: Logger
  /** The id of the network on which each peer was met; the peer seen longest ago comes first. */
  readonly #peers: Map<string, SeenPeer & { readonly network: string }>
  #networks: readonly TrustedNetwork[]
  #isAnnounced: boolean
  #isStored: boolean
  #isDirty = false
  #saving: Promise<string | undefined> = Promise.resolve(undefined)

  constructor({ store, log }: { readonly store: TrustStore; readonly log: Logger }) {
    const stored = store.load()
    const { networks, peers, isAnnounced } = stored ?? NOTHING_TRUSTED
    this.isNew = stored === undefined
    this.#isStored = !this.isNew
    this.#store = store
    this.#log = log
    this.#networks = networks
    this.#peers = new Map(peers.map(({ id, ...peer }) => [id, peer]))
    this.#isAnnounced = isAnnounced
  }

  get networks(): readonly TrustedNetwork[] {
    return this.#networks
  }

  get isAnnounced(): boolean {
    return this.#isAnnounced
  }

  /** Records that the user was told. This alone creates no file, which would use up the first start. */
  markAnnounced(): void {
    if (this.#isAnnounced) return
    this.#isAnnounced = true
    if (this.#isStored) this.save()
  }

  /** The trusted network behind an interface. One common subnet is enough, because providers change IPv6 prefixes. */
  find({ isIdentified, name, subnets, gatewayMac }: Attachment): TrustedNetwork | undefined {
    if (!isIdentified) return undefined
    return this.#networks.find(
      (network) =>
        network.gatewayMac === (gatewayMac ?? null) &&
        (gatewayMac !== undefined || network.interface === name) &&
        network.subnets.some((subnet) => subnets.includes(subnet)),
    )
  }

  idOf(attachment: Attachment): string {
    const identity = `${attachment.gatewayMac ?? attachment.name} ${attachment.subnets[0]}`
    return this.find(attachment)?.id ?? createHash('sha256').update(identity).digest('hex').slice(0, 8)
  }

  /** Adds or updates the network behind an identified interface. */
  trust(attachment: Attachment, { gatewayAnswers }: Pick<TrustedNetwork, 'gatewayAnswers'>): void {
    const { name, subnets, gatewayMac = null } = attachment
    const id = this.idOf(attachment)
    const network = { id, interface: name, subnets: subnets.slice(0, SUBNETS_MAX), gatewayMac, gatewayAnswers }
    this.#networks = [...this.#networks.filter((other) => other.id !== id), network].slice(-TRUSTED_NETWORKS_MAX)
    this.save()
  }

  /** Removes a network and the peers that were met on it. */
  forget(id: string): void {
    this.#networks = this.#networks.filter((network) => network.id !== id)
    for (const [peer, { network }] of this.#peers) if (network === id) this.#peers.delete(peer)
    this.save()
  }

  knows(peer: string): boolean {
    const known = this.#peers.get(peer)
    if (known === undefined) return false
    this.#peers.delete(peer)
    this.#peers.set(peer, known)
    return true
  }

  /** Records that these peers are connected at `now`, and forgets those that have long been gone. */
  seen(peers: readonly string[], now: number): void {
    if (expirePeers(this.#peers, peers, now)) this.save()
  }

  meet(peer: string, network: string): void {
    this.#peers.set(peer, { network })
    const [oldest] = this.#peers.keys()
    if (this.#peers.size > KNOWN_PEERS_MAX && oldest !== undefined) this.#peers.delete(oldest)
    this.save()
  }

  peersMetOn(id: string): number {
    return [...this.#peers.values()].filter(({ network }) => network === id).length
  }

  save(): void {
    this.#isStored = true
    if (this.#isDirty) return
    this.#isDirty = true
    this.#saving = this.#saving.then(() => this.#write())
  }

  /** Resolves once all changes are written; with the reason if the last write failed. */
  saved(): Promise<string | undefined> {
    return this.#saving
  }

  async #write(): Promise<string | undefined> {
    this.#isDirty = false
    const peers = [...this.#peers].map(([id, peer]) => ({ id, ...peer }))
    try {
      await this.#store.save({ networks: this.#networks, peers, isAnnounced: this.#isAnnounced })
      return undefined
    } catch (error) {
      this.#log.warn('cannot save the list of trusted networks', { why: messageOf(error) })
      return messageOf(error)
    }
  }
}
