import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { amount, fields, flag, type Shaped, word } from '../../base/data/shape.ts'
import { isName } from '../../protocols/announced-text.ts'
import type { SharedKey } from '../settings/key-location.ts'
import { isHexKey } from '../settings/mesh-key.ts'
import { INVITATION_VALID_MS, stopwatch } from './invitations.ts'

/**
 * Whose key wins when two machines meet, the strongest first. An `established` mesh never changes its key. A `forming` one
 * has only machines that have met in this way.
 */
const STANDINGS = ['established', 'forming', 'alone'] as const

/** What each of two machines that trust the network tells the other. */
export const isKeyOffer = fields({
  name: isName,
  meshKey: isHexKey,
  isAutomatic: flag,
  standing: word(...STANDINGS),
  /** How much longer it trusts the network. */
  leftMs: amount,
})
export type KeyOffer = Shaped<typeof isKeyOffer>

export interface TrustedNetworkComponents {
  readonly clock: Clock
  /** Exchanges offers with the node at this address. Undefined if that fails, or if it does not trust the network. */
  readonly exchange: (address: InviterAddress, offer: KeyOffer) => Promise<KeyOffer | undefined>
  /** Stores the key of the named machine, and restarts the node with it. */
  readonly adopt: (key: SharedKey, name: string) => void
}

/** Bounds the handshakes that forged advertisements can cause. */
const EXCHANGE_INTERVAL_MS = 250

/**
 * Implements `--trust-network`. Two machines that meet exchange their offers, and both keep the better key and the earlier
 * end. So all machines arrive at one key, in whatever order they meet. This outlasts the restarts of the node.
 */
export class TrustedNetwork {
  readonly #components: TrustedNetworkComponents
  #own: (KeyOffer & { readonly elapsedMs: () => number }) | undefined
  #isExchanging = false

  constructor(components: TrustedNetworkComponents) {
    this.#components = components
  }

  /** Trusts the network for the next ten minutes. */
  open(offer: Omit<KeyOffer, 'leftMs'>): void {
    this.#set({ ...offer, leftMs: INVITATION_VALID_MS })
  }

  close(): void {
    this.#own = undefined
  }

  /** Keeps the present key from now on, because a machine has got it that would not follow a change. */
  establish(): void {
    if (this.#own !== undefined) this.#own = { ...this.#own, standing: 'established' }
  }

  /** Undefined unless the network is trusted at present. */
  get offer(): KeyOffer | undefined {
    if (this.#own === undefined) return undefined
    const { elapsedMs, ...offer } = this.#own
    const leftMs = offer.leftMs - elapsedMs()
    return leftMs > 0 ? { ...offer, leftMs } : undefined
  }

  /** Meets a node of another mesh, unless an exchange is under way. Discovery reports it again. Never rejects. */
  async meet(address: InviterAddress): Promise<void> {
    const { clock, exchange } = this.#components
    const { offer } = this
    if (offer === undefined || offer.standing === 'established' || this.#isExchanging) return
    this.#isExchanging = true
    const theirs = await exchange(address, offer)
    if (theirs !== undefined) this.receive(theirs)
    await pause(clock, EXCHANGE_INTERVAL_MS, undefined)
    this.#isExchanging = false
  }

  /** Applies another machine's offer, and returns whether that machine will change to this one's key. */
  receive(theirs: KeyOffer): boolean {
    const own = this.offer
    if (own === undefined) return false
    const isBetter = own.standing !== 'established' && rankOf(theirs) < rankOf(own)
    if (own.standing !== 'established') {
      const { meshKey, isAutomatic, standing } = isBetter ? theirs : own
      const leftMs = Math.min(own.leftMs, theirs.leftMs)
      this.#set({ name: own.name, meshKey, isAutomatic, standing: standing === 'alone' ? 'forming' : standing, leftMs })
    }
    if (theirs.meshKey === own.meshKey) return false
    if (isBetter) this.#components.adopt(theirs, theirs.name)
    return !isBetter && theirs.standing !== 'established'
  }

  #set(offer: KeyOffer): void {
    this.#own = { ...offer, elapsedMs: stopwatch(this.#components.clock) }
  }
}

/** The smaller rank wins. */
function rankOf({ standing, meshKey }: KeyOffer): string {
  return `${STANDINGS.indexOf(standing)} ${meshKey}`
}

/** The mesh port of a node that may be inviting machines. */
export interface InviterAddress {
  readonly host: string
  readonly port: number
}
