import type { Clock } from '../base/clock.ts'
import { type Announcement, SHIPPED_DRIVER_MAX_BYTES, SHIPPED_TOOLCHAINS_MAX } from '../protocols/announcement.ts'
import type { KnownPeer } from '../scheduler/peers/peer-table.ts'
import {
  isToolchainPath,
  referenceKey,
  type ToolchainReference,
  type UsedToolchain,
} from '../toolchain/shipping/inventory.ts'
import type { ToolchainId } from '../toolchain/toolchain.ts'

export interface ToolchainsInUseComponents {
  readonly clock: Clock
  readonly peers: { schedulable(): readonly KnownPeer[] }
  /** This machine's platform, as announced. */
  readonly machine: Platform
  /** Whether a toolchain is offered at all. If not, its use is still noted, for hints. */
  readonly ships: (toolchain: ToolchainReference) => boolean
  readonly isUnshippable: (toolchain: ToolchainReference) => boolean
  /** Called when there is a new toolchain to announce. */
  readonly changed: () => void
}

type Platform = Pick<Announcement, 'arch' | 'os'>

/** A toolchain is offered for this long after its last compile, so that a slow transfer can end after the build has. */
const OFFERED_MS = 30 * 60_000
/** Workers need this long to hear of a toolchain and begin to fetch it. */
const NOTICE_MS = 3_000

/** Whether a node could run the toolchains of a machine. */
function couldFetchFrom(node: Announcement, machine: Platform): boolean {
  return node.fetchesToolchains && node.os === machine.os && node.arch === machine.arch
}

/** The compilers that this machine's builds use, which it offers to workers that lack them. */
export class ToolchainsInUse {
  readonly #components: ToolchainsInUseComponents
  readonly #used = new Map<string, UsedToolchain & { readonly since: number; at: number }>()

  constructor(components: ToolchainsInUseComponents) {
    this.#components = components
  }

  /** Notes that a compile which may run on a peer needs this toolchain, with these optional programs. */
  note({ id, driver }: ToolchainReference, needed: readonly string[] = []): void {
    const now = this.#components.clock.now()
    const key = referenceKey({ id, driver })
    const known = this.#used.get(key)
    const isOffered = known !== undefined && now - known.at < OFFERED_MS
    if (isOffered && needed.every((name) => known.programs.includes(name))) known.at = now
    else if (isToolchainPath(driver) && Buffer.byteLength(driver) <= SHIPPED_DRIVER_MAX_BYTES) {
      const programs = [...new Set([...(isOffered ? known.programs : []), ...needed])]
      this.#used.set(key, { id, driver, programs, since: now, at: now })
      const [oldest] = [...this.#used.values()].sort((one, other) => one.at - other.at)
      if (oldest && this.#used.size > SHIPPED_TOOLCHAINS_MAX) this.#used.delete(referenceKey(oldest))
      if (this.#components.ships({ id, driver })) this.#components.changed()
    }
  }

  offered(): readonly UsedToolchain[] {
    return this.recent().filter(this.#components.ships)
  }

  recent(): readonly UsedToolchain[] {
    const since = this.#components.clock.now() - OFFERED_MS
    return [...this.#used.values()]
      .filter(({ at }) => at > since)
      .map(({ id, driver, programs }) => ({ id, driver, programs }))
  }

  /** Whether some worker will probably have this toolchain soon. */
  isOnItsWay(toolchain: ToolchainId): boolean {
    const { clock, peers, machine, ships, isUnshippable } = this.#components
    const used = [...this.#used.values()].filter((each) => each.id === toolchain && ships(each) && !isUnshippable(each))
    const isNew = used.some(({ since }) => clock.now() - since < NOTICE_MS)
    const fetches = ({ announcement }: KnownPeer) =>
      couldFetchFrom(announcement, machine) && (isNew || announcement.fetchedPercent !== undefined)
    return used.length > 0 && peers.schedulable().some(fetches)
  }
}
