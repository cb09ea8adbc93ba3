import { lruCache } from '../base/collections/lru-cache.ts'
import { messageOf } from '../base/errors.ts'
import { TOOLCHAINS_MAX } from '../base/limits/limits.ts'
import type { Logger } from '../base/log.ts'
import { referenceKey, type ToolchainInventory, type ToolchainReference } from '../toolchain/shipping/inventory.ts'
import { type InventoryComponents, type MadeInventory, makeInventory } from '../toolchain/shipping/make-inventory.ts'
import type { AnyToolchain, ToolchainId } from '../toolchain/toolchain.ts'
import { areUnchanged } from '../toolchain/toolchain-files.ts'

export interface OwnInventoriesComponents extends InventoryComponents {
  readonly log: Logger
  readonly toolchains: InventoryComponents['toolchains'] & {
    byId(id: ToolchainId): Promise<AnyToolchain | undefined>
    ofProgram(path: string): Promise<AnyToolchain | undefined>
  }
  /** The toolchains that this node has announced for shipping. */
  readonly offered: () => readonly ToolchainReference[]
  /** Whether a toolchain may leave this machine. */
  readonly ships: (toolchain: ToolchainReference) => boolean
}

/** Makes the inventories of this machine's compilers when a worker first asks, and again when one of their files changes. */
export class OwnInventories {
  readonly #components: OwnInventoriesComponents
  readonly #made = lruCache<string, Promise<MadeInventory | undefined>>(TOOLCHAINS_MAX)
  /** Why a compiler cannot be shipped, by the path of its driver. */
  readonly failures = new Map<string, string>()

  constructor(components: OwnInventoriesComponents) {
    this.#components = components
  }

  /** The inventory of an offered toolchain. A peer cannot make this node run a program of its choice. */
  async of(wanted: ToolchainReference): Promise<ToolchainInventory | undefined> {
    const { offered, toolchains } = this.#components
    if (!offered().some((each) => referenceKey(each) === referenceKey(wanted))) return undefined
    const toolchain = await toolchains.ofProgram(wanted.driver)
    return toolchain?.id === wanted.id ? this.#current(toolchain) : undefined
  }

  /** The inventories that may contain a file of this toolchain: those offered, or else that of an installed copy. */
  async withId(id: ToolchainId): Promise<readonly ToolchainInventory[]> {
    const offered = this.#components.offered().filter((each) => each.id === id)
    if (offered.length > 0)
      return (await Promise.all(offered.map((each) => this.of(each)))).flatMap((each) => each ?? [])
    const installed = await this.#components.toolchains.byId(id)
    const inventory = installed && (await this.#current(installed))
    return inventory === undefined ? [] : [inventory]
  }

  async #current(toolchain: AnyToolchain): Promise<ToolchainInventory | undefined> {
    if (!this.#components.ships(toolchain)) return undefined
    const key = referenceKey(toolchain)
    const cached = this.#made.get(key)
    const known = await cached
    if (known !== undefined && areUnchanged(known.stamps)) return known.inventory
    const latest = this.#made.get(key) // Another request may have begun again meanwhile.
    const making = latest !== undefined && latest !== cached ? latest : this.#make(toolchain)
    this.#made.set(key, making)
    return (await making)?.inventory
  }

  async #make(toolchain: AnyToolchain): Promise<MadeInventory | undefined> {
    const { toolchains, log } = this.#components
    const { id, driver } = toolchain
    try {
      const made = await makeInventory(this.#components, toolchain)
      this.failures.delete(driver)
      // An upgrade in the meantime would put the new files under the old id.
      return (await toolchains.ofProgram(driver))?.id === id ? made : undefined
    } catch (error) {
      const why = messageOf(error)
      if (this.failures.get(driver) !== why)
        log.warn('a compiler cannot be shipped to peers', { compiler: driver, why })
      this.failures.set(driver, why)
      return undefined
    }
  }
}
