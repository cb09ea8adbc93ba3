import { posix } from 'node:path'
import type { InputTree, PlacedPart, TreeLink } from '../../action/input-tree.ts'
import { isAtOrBelow } from '../../action/shown-paths.ts'
import { followLinks } from '../../action/tree-links.ts'
import type { ToolchainManifest } from './manifest.ts'

/** The root directory that a shipped toolchain runs in: the manifest's files and links, and around them a client's tree. */
export class ToolchainRoot {
  readonly #manifest: ToolchainManifest
  readonly #digests: ReadonlyMap<string, string>
  readonly #links: ReadonlyMap<string, string>
  /** The files and links. */
  readonly #taken: ReadonlySet<string>
  /** These and all directories. */
  readonly #existing = new Set<string>()

  constructor(manifest: ToolchainManifest) {
    this.#manifest = manifest
    this.#digests = new Map(manifest.files.map(({ path, digest }) => [path, digest]))
    this.#links = new Map(manifest.links.map(({ path, target }) => [path, target]))
    this.#taken = new Set([...this.#digests.keys(), ...this.#links.keys()])
    for (const path of [...this.#taken, ...manifest.folders])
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
    return tree.folders.some((path) => isAtOrBelow(path, this.#taken))
      ? undefined
      : { files, links, folders: tree.folders }
  }

  #nameOfDriver(compiler: string, links: readonly TreeLink[]): readonly TreeLink[] {
    const { driver } = this.#manifest
    const all = new Map([...this.#links, ...links.map(({ path, target }) => [path, target] as const)])
    const path = followLinks(compiler, all) ?? compiler
    return path === followLinks(driver, this.#links) ? [] : [{ path, target: driver }]
  }
}
