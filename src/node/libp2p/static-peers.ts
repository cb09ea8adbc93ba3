import { lookup } from 'node:dns/promises'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import { Slots } from '../../base/async/slots.ts'
import { untilAborted } from '../../base/async/until-aborted.ts'
import type { Clock } from '../../base/clock.ts'
import { errnoOf, messageOf } from '../../base/errors.ts'
import {
  NAME_DIALS_AT_ONCE,
  PEERS_WANTED,
  RESOLVE_INTERVAL_MS,
  STATIC_WAIT_MAX_MS,
} from '../../base/limits/discovery-limits.ts'
import { REDIAL_MAX_MS } from '../../base/limits/limits.ts'
import type { Logger } from '../../base/log.ts'
import { type Random, sample } from '../../base/random.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { nameIn, type PeerName, tcpAddress } from './discovery-addresses.ts'
import { InterruptibleSleep, redialDelayMs, YIELD_MS } from './redial-timing.ts'

export interface StaticPeersComponents {
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
  readonly self: PeerId
  readonly connected: (peer: PeerId) => boolean
  /** The connected peer that is known to listen at this address. */
  readonly peerAt: (address: string) => PeerId | undefined
  /** Whether the mesh has more nodes than this one connects to. */
  readonly isInLargeMesh: () => boolean
  /** Resolves with the id of the node that answers. The outcome is shown to the user under `reportAs`, if given. */
  readonly dialStatic: (address: string, reportAs: string | undefined, signal: AbortSignal) => Promise<PeerId>
  /** The IP addresses of a name. Rejects with the code ENOTFOUND if it has none. */
  readonly resolve: (name: PeerName) => Promise<readonly string[]>
  /** Reports a name that has no address. */
  readonly unresolved: (name: string) => void
}

/** One address that is kept connected. */
interface Target {
  /** The multiaddr given with `--peer`. */
  readonly given: string
  readonly address: string
  readonly removed: AbortController
  readonly wait: InterruptibleSleep
  /** The node that is connected there. */
  peer: PeerId | undefined
}

/** Keeps this node connected to the addresses given with `--peer`, and to all addresses of the names among them. */
export class StaticPeers {
  readonly #components: StaticPeersComponents
  /** At most PEERS_WANTED for each of STATIC_PEERS_MAX names. */
  readonly #targets = new Set<Target>()
  readonly #nameDials = new Slots(NAME_DIALS_AT_ONCE)
  readonly #running = new RunningTasks()
  readonly #stopping = new AbortController()

  constructor(components: StaticPeersComponents) {
    this.#components = components
  }

  /** Dials an address until it answers, and again whenever the connection is lost. */
  add(given: string): void {
    const name = nameIn(given)
    if (name === undefined) this.#addTarget(given, given)
    else this.#start(this.#follow(given, name), this.#stopping.signal)
  }

  /** Whether a peer is connected at a static address. */
  has(peer: PeerId): boolean {
    return [...this.#targets].some((target) => target.peer === peer)
  }

  /** Reports that the last connection to a peer has closed. */
  lost(peer: PeerId): void {
    for (const target of this.#targets) if (target.peer === peer) target.wait.interrupt()
  }

  async stop(): Promise<void> {
    this.#stopping.abort(REMOVED)
    for (const target of this.#targets) this.#remove(target)
    await this.#running.ended()
  }

  /** Keeps the targets of a name equal to its addresses. A peer whose address is removed stays connected. */
  async #follow(given: string, name: PeerName): Promise<void> {
    const { clock, random } = this.#components
    for (let attempt = 0; ; attempt++) {
      const addresses = await this.#resolve(given, name, attempt)
      this.#stopping.signal.throwIfAborted()
      if (addresses !== undefined) {
        for (const target of this.#targetsOf(given)) if (!addresses.has(target.address)) this.#remove(target)
        const kept = this.#targetsOf(given).map(({ address }) => address)
        const fresh = [...addresses].filter((address) => !kept.includes(address))
        const added = sample(random, fresh, PEERS_WANTED - kept.length)
        for (const address of added) this.#addTarget(given, address)
      }
      const restMs = this.#targetsOf(given).length > 0 ? RESOLVE_INTERVAL_MS : redialDelayMs(attempt, random)
      await clock.sleep(restMs, this.#stopping.signal)
    }
  }

  /** Undefined if the name service failed, which says nothing about the addresses. */
  async #resolve(given: string, name: PeerName, attempt: number): Promise<ReadonlySet<string> | undefined> {
    const { log, resolve, unresolved } = this.#components
    try {
      const hosts = await untilAborted(resolve(name), this.#stopping.signal)
      return new Set(hosts.map((host) => `${tcpAddress(host, name.port)}${name.suffix}`))
    } catch (error) {
      this.#stopping.signal.throwIfAborted()
      const fields = { name: name.host, why: messageOf(error) }
      if (attempt === 0) log.info('the name of a static peer cannot be resolved; retrying', fields)
      else log.debug('the name of a static peer cannot be resolved', fields)
      if (!this.#isReached(given)) unresolved(given)
      return errnoOf(error) === 'ENOTFOUND' ? new Set() : undefined
    }
  }

  #targetsOf(given: string): readonly Target[] {
    return [...this.#targets].filter((target) => target.given === given)
  }

  #isReached(given: string): boolean {
    return this.#targetsOf(given).some(({ peer }) => peer !== undefined)
  }

  #addTarget(given: string, address: string): void {
    const removed = new AbortController()
    const wait = new InterruptibleSleep(this.#components.clock, removed.signal)
    const target = { given, address, removed, wait, peer: undefined }
    this.#targets.add(target)
    this.#start(this.#maintain(target), removed.signal)
  }

  #remove(target: Target): void {
    this.#targets.delete(target)
    target.removed.abort(REMOVED)
  }

  async #maintain(target: Target): Promise<void> {
    const { clock, random, log, self, connected, isInLargeMesh } = this.#components
    const { address, wait, removed } = target
    for (let attempt = 0; ; attempt++) {
      if (isInLargeMesh()) {
        const dueAt = clock.now() + random.float() * STATIC_WAIT_MAX_MS
        while (isInLargeMesh() && clock.now() < dueAt) await clock.sleep(REDIAL_MAX_MS, removed.signal)
      }
      const peer = await this.#dial(target, attempt)
      if (peer === self) return log.debug('a static peer is this node itself', { address })
      if (peer === undefined) {
        await wait.sleep(redialDelayMs(attempt, random))
        continue
      }
      attempt = 0
      target.peer = peer
      while (connected(peer)) {
        await wait.sleep(REDIAL_MAX_MS)
        if (self > peer && !connected(peer)) await clock.sleep(YIELD_MS, removed.signal)
      }
      target.peer = undefined
    }
  }

  async #dial({ given, address, removed }: Target, attempt: number): Promise<PeerId | undefined> {
    const { log, dialStatic, peerAt } = this.#components
    const turn = given === address ? undefined : await this.#nameDials.acquire(removed.signal)
    try {
      // Nodes behind one name all dial each other, and one connection per pair is enough.
      const known = given !== address && this.#isReached(given) ? peerAt(address) : undefined
      // A name is a problem only while none of its addresses answers: a machine's IPv6 address often does not.
      return known ?? (await dialStatic(address, this.#isReached(given) ? undefined : given, removed.signal))
    } catch (error) {
      removed.signal.throwIfAborted()
      const fields = { address, why: messageOf(error) }
      if (attempt === 0) log.info('a static peer does not answer; retrying', fields)
      else log.debug('a static peer does not answer', fields)
      return undefined
    } finally {
      turn?.release()
    }
  }

  #start(work: Promise<void>, signal: AbortSignal): void {
    const running = work.catch((error) => {
      if (!signal.aborted) this.#components.log.warn('dialing a peer failed', { why: messageOf(error) })
    })
    this.#running.track(running)
  }
}

/** Resolves a name as other programs do, so the hosts file and the search domains apply. */
export async function resolveName({ host, family }: PeerName): Promise<readonly string[]> {
  return (await lookup(host, { all: true, family })).map(({ address }) => address)
}

const REMOVED = new Error('the address is no longer dialed')
