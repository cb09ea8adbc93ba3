import { lruCache } from '../../../base/collections/lru-cache.ts'
import { messageOf } from '../../../base/errors.ts'
import { EQUIVALENCE_RETRY_MS, EQUIVALENT_TOOLCHAINS_MAX } from '../../../base/limits/limits.ts'
import type { AnnouncedToolchain, Announcement } from '../../../protocols/announcement.ts'
import type { PeerId } from '../../../protocols/mesh.ts'
import type { KnownPeer, PeerTableListener } from '../../../scheduler/peers/peer-table.ts'
import type { AnyToolchain, Toolchain, ToolchainId } from '../../../toolchain/toolchain.ts'
import type { WorkerHost } from '../../host.ts'
import { type BehaviourComponents, equivalenceArgsFor, versionLine } from '../equivalence/equivalence.ts'
import type { ToolchainDescriptions } from '../equivalence/toolchain-descriptions.ts'

export interface EquivalentToolchainsComponents
  extends BehaviourComponents,
    Pick<WorkerHost, 'clock' | 'log' | 'changed'> {
  readonly peers: { schedulable(): readonly KnownPeer[]; subscribe(listener: PeerTableListener): () => void }
  readonly descriptions: Pick<ToolchainDescriptions, 'ask' | 'of'>
  readonly toolchains: { all(): readonly Toolchain[]; byId(id: ToolchainId): Promise<AnyToolchain | undefined> }
  /** This machine's platform, as announced. */
  readonly machine: Pick<Announcement, 'arch' | 'os'>
}

/** Peers announce themselves every second, but their compilers seldom change. */
const LOOK_MS = 2_000
/** A peer that gave no description is asked again after this long. It may have finished probing by then. */
const UNANSWERED_RETRY_MS = 30_000

/** A peer's compiler that one of ours is equivalent to. */
interface Equivalent {
  readonly announced: AnnouncedToolchain
  readonly own: ToolchainId
  readonly args: readonly string[]
}

interface Wanted {
  readonly peer: PeerId
  readonly announced: AnnouncedToolchain
  readonly candidates: readonly Toolchain[]
}

/**
 * Finds this machine's equivalents of compilers on other platforms: the clang of an x64 PC can produce the same bytes
 * as a Raspberry Pi's. A compiler that has proved this is offered under the peer's toolchain id.
 */
export class EquivalentToolchains {
  readonly #components: EquivalentToolchainsComponents
  readonly #found = lruCache<ToolchainId, Equivalent>(EQUIVALENT_TOOLCHAINS_MAX)
  /** Until when a failed comparison is not repeated. */
  readonly #retryAt = lruCache<string, number>(8 * EQUIVALENT_TOOLCHAINS_MAX)
  readonly #stopping = new AbortController()
  #unsubscribe: (() => void) | undefined
  #looking: Promise<void> | undefined
  #lookAt = Number.NEGATIVE_INFINITY

  constructor(components: EquivalentToolchainsComponents) {
    this.#components = components
  }

  async start(): Promise<void> {
    const look = () => this.#look()
    this.#unsubscribe ??= this.#components.peers.subscribe({ joined: look, changed: look })
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node is stopping'))
    this.#unsubscribe?.()
    await this.#looking
  }

  /** The peers' compilers for which this machine has an equivalent. */
  offered(): readonly AnnouncedToolchain[] {
    const installed = new Set(this.#components.toolchains.all().map(({ id }) => id))
    return [...this.#found.values()].filter(({ own }) => installed.has(own)).map(({ announced }) => announced)
  }

  /** Our equivalent of a peer's compiler, if it is still installed. */
  async byId(id: ToolchainId): Promise<AnyToolchain | undefined> {
    const equivalent = this.#found.get(id)
    const own = equivalent && (await this.#components.toolchains.byId(equivalent.own))
    return own && { ...own, equivalenceArgs: equivalent.args }
  }

  #look(): void {
    const { clock } = this.#components
    if (this.#looking !== undefined || this.#stopping.signal.aborted || clock.now() < this.#lookAt) return
    this.#lookAt = clock.now() + LOOK_MS
    if (this.#wanted() === undefined) return
    this.#looking = this.#compareAll().finally(() => {
      this.#looking = undefined
    })
  }

  async #compareAll(): Promise<void> {
    for (let wanted = this.#wanted(); wanted !== undefined; wanted = this.#wanted()) {
      if (this.#stopping.signal.aborted) return
      this.#retryAt.set(keyOf(wanted), this.#components.clock.now() + EQUIVALENCE_RETRY_MS)
      await this.#compare(wanted).catch((error: unknown) => {
        this.#components.log.info('compilers could not be compared', { why: messageOf(error) })
      })
    }
  }

  /** A peer's compiler whose announced version matches one of ours, and that was not compared recently. */
  #wanted(): Wanted | undefined {
    const { clock, machine, peers, toolchains } = this.#components
    const own = toolchains.all()
    const installed = new Set(own.map(({ id }) => id))
    for (const { id: peer, announcement } of peers.schedulable()) {
      // On the same platform, different files mean a different compiler, whatever its version says.
      if (announcement.arch === machine.arch && announcement.os === machine.os) continue
      for (const announced of announcement.toolchains) {
        if (installed.has(announced.id) || this.#found.get(announced.id) !== undefined) continue
        const candidates = own.filter(({ family, version, target }) => {
          return version === announced.version && (family === 'clang' || target === announced.target)
        })
        const wanted = { peer, announced, candidates }
        const isDue = clock.now() >= (this.#retryAt.get(keyOf(wanted)) ?? 0)
        if (candidates.length > 0 && isDue) return wanted
      }
    }
    return undefined
  }

  async #compare(wanted: Wanted): Promise<void> {
    const { peer, announced, candidates } = wanted
    const { descriptions, clock, log, changed } = this.#components
    const { id, version, target } = announced
    const description = await descriptions.ask(peer, id, this.#stopping.signal)
    if (description === undefined) {
      this.#retryAt.set(keyOf(wanted), clock.now() + UNANSWERED_RETRY_MS)
      return
    }
    for (const own of candidates) {
      const identity = (await descriptions.of(own.id))?.identity
      const ownVersion = identity === undefined ? undefined : versionLine(identity)
      if (ownVersion === undefined) continue
      const args = await equivalenceArgsFor(this.#components, { own, ownVersion }, id, description)
      if (args === undefined) continue
      log.info('a compiler is equivalent to a peer’s on another platform', { version, target, compiler: own.driver })
      this.#found.set(id, { announced, own: own.id, args })
      changed()
      return
    }
    log.debug('no compiler is equivalent to a peer’s', { version, target })
  }
}

function keyOf({ peer, announced, candidates }: Wanted): string {
  return [peer, announced.id, ...candidates.map(({ id }) => id)].join()
}
