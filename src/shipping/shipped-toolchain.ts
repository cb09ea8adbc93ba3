import { posix } from 'node:path'
import type { InputTree, PlacedPart, TreeLink } from '../action/input-tree.ts'
import type { CompilerRunner } from '../action/runner.ts'
import { isAtOrBelow } from '../action/shown-paths.ts'
import { followLinks } from '../action/tree-links.ts'
import { messageOf } from '../base/errors.ts'
import type { ShippedRoot } from '../sandbox/sandboxes.ts'
import { distinctFiles, type ToolchainInventory } from '../toolchain/shipping/inventory.ts'
import { probeShipped } from '../toolchain/shipping/inventory-probe.ts'
import type { StoredToolchain, ToolchainStore } from '../toolchain/shipping/toolchain-store.ts'
import { areUnchanged } from '../toolchain/toolchain-files.ts'
import type { KindOf } from '../toolchain/toolchain-kind.ts'

export interface ShippedToolchainComponents {
  readonly kindOf: KindOf
  readonly store: Pick<ToolchainStore, 'has' | 'verify' | 'pathOf'>
  /** Starts a sandbox that holds nothing but this root. Rejects if there can be none. */
  readonly startRunner: (root: ShippedRoot) => Promise<CompilerRunner>
  /** Called when it becomes usable or unusable. */
  readonly changed: () => void
}

/** A shipped toolchain whose files are verified, and which has reproduced the client's probe in its sandbox. */
export interface StartedToolchain {
  readonly runner: CompilerRunner
  readonly root: ToolchainRoot
  /** Whether its files are still those that were verified. */
  isUnchanged(): boolean
}

/** One peer's toolchain on this worker. Nothing of it runs before `start`, and then only in its own sandbox. */
export class ShippedToolchain {
  readonly #components: ShippedToolchainComponents
  #starting: Promise<StartedToolchain | undefined> | undefined
  readonly #stopping = new AbortController()
  stored: StoredToolchain
  /** Whether all its files have arrived. */
  isComplete: boolean
  /** Why the last attempt to fetch or start it failed. */
  failure: string | undefined
  /** The copy with fewer programs that it has replaced. That gets no new compiles, but finishes those that it has. */
  replaced: ShippedToolchain | undefined

  constructor(components: ShippedToolchainComponents, stored: StoredToolchain) {
    this.#components = components
    this.stored = stored
    this.isComplete = distinctFiles(stored.inventory).every((file) => components.store.has(file))
  }

  get inventory(): ToolchainInventory {
    return this.stored.inventory
  }

  /** Whether to announce it. One that was kept from an earlier run is checked when the first compile asks for it. */
  get isUsable(): boolean {
    return this.isComplete && this.failure === undefined && !this.#stopping.signal.aborted
  }

  /** Aborted when it is removed, or the node stops. */
  get stopping(): AbortSignal {
    return this.#stopping.signal
  }

  /** Verifies and probes it, once, and again if a file changes. Undefined if it cannot be used; `failure` says why. */
  async start(): Promise<StartedToolchain | undefined> {
    this.#starting ??= this.#start()
    const starting = this.#starting
    const started = await starting
    if (started?.isUnchanged()) return started
    if (this.#starting === starting) this.#starting = undefined
    if (started === undefined) return undefined
    await started.runner.stop()
    return this.start()
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the toolchain is being removed'))
    await (await this.#starting)?.runner.stop()
    await this.replaced?.stop()
    this.replaced = undefined
  }

  async #start(): Promise<StartedToolchain | undefined> {
    const { store, startRunner, kindOf, changed } = this.#components
    const { inventory, stopping } = this
    let runner: CompilerRunner | undefined
    try {
      stopping.throwIfAborted()
      const stamps = await store.verify(inventory)
      if (stamps === undefined) {
        this.isComplete = false
        throw new Error('one of its files is damaged')
      }
      stopping.throwIfAborted()
      const files = inventory.files.map((file) => ({ path: file.path, from: store.pathOf(file) }))
      runner = await startRunner({ ...inventory, files })
      this.failure = await probeShipped(runner, inventory, kindOf(inventory.driver).shippingProbes, stopping)
      if (this.failure === undefined) {
        this.isComplete = true
        return { runner, root: new ToolchainRoot(inventory), isUnchanged: () => areUnchanged(stamps) }
      }
    } catch (error) {
      this.failure = messageOf(error)
    } finally {
      changed()
    }
    await runner?.stop()
    return undefined
  }
}

/** The root directory that a shipped toolchain runs in: the inventory's files and links, and around them a client's tree. */
class ToolchainRoot {
  readonly #inventory: ToolchainInventory
  readonly #digests: ReadonlyMap<string, string>
  readonly #links: ReadonlyMap<string, string>
  /** The files and links. */
  readonly #taken: ReadonlySet<string>
  /** These and all directories. */
  readonly #existing = new Set<string>()

  constructor(inventory: ToolchainInventory) {
    this.#inventory = inventory
    this.#digests = new Map(inventory.files.map(({ path, digest }) => [path, digest]))
    this.#links = new Map(inventory.links.map(({ path, target }) => [path, target]))
    this.#taken = new Set([...this.#digests.keys(), ...this.#links.keys()])
    for (const path of [...this.#taken, ...inventory.folders])
      for (let above = path; above !== '/'; above = posix.dirname(above)) this.#existing.add(above)
  }

  /**
   * The part of `tree` that the toolchain does not provide, with a link from `compiler`, the name that the client
   * called, to the driver. Undefined if tree and toolchain contradict each other.
   */
  partToPlace(tree: InputTree, compiler: string): PlacedPart | undefined {
    if (tree.absent.some((path) => this.#existing.has(path))) return undefined
    const files = tree.files.filter(({ path, digest }) => this.#digests.get(path) !== digest)
    const links = tree.links.filter(({ path, target }) => this.#links.get(path) !== target)
    links.push(...this.#nameOfDriver(compiler, links))
    const clashes = ({ path }: { readonly path: string }) => this.#existing.has(path) || isAtOrBelow(path, this.#taken)
    if (files.some(clashes) || links.some(clashes)) return undefined
    const { folders } = tree
    return folders.some((path) => isAtOrBelow(path, this.#taken)) ? undefined : { files, links, folders }
  }

  #nameOfDriver(compiler: string, links: readonly TreeLink[]): readonly TreeLink[] {
    const { driver } = this.#inventory
    const all = new Map([...this.#links, ...links.map(({ path, target }) => [path, target] as const)])
    const path = followLinks(compiler, all) ?? compiler
    return path === followLinks(driver, this.#links) ? [] : [{ path, target: driver }]
  }
}
