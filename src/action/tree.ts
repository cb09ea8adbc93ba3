import type { Sha256Hex } from '../base/data/digest.ts'
import { isPrecompiledName } from '../base/paths/file-name.ts'
import { noting } from '../inputs/dependencies.ts'
import type { InputTree, TreeFile, TreeLink } from './input-tree.ts'
import { digestFiles, factsOf, type Rename } from './tree-files.ts'

/**
 * Which timestamps affect a digest: `all`, or only those of `twins`, files with identical contents. For `#pragma once`,
 * compilers treat files with equal contents and timestamps as the same file, so it matters which twins have equal timestamps.
 */
export type TimesCounted = 'all' | 'twins'

/** An input tree with all that follows from it. It is immutable, so each answer takes at most one pass over its headers. */
export class Tree implements InputTree {
  readonly files: readonly TreeFile[]
  readonly links: readonly TreeLink[]
  readonly folders: readonly string[]
  readonly absent: readonly string[]
  #summary: { readonly directories: readonly string[]; readonly nonHeaders: readonly TreeFile[] } | undefined
  readonly #digests: { readonly all: boolean; readonly rename: Rename | undefined; readonly digest: Sha256Hex }[] = []
  #layout: { readonly key: string; readonly value: unknown } | undefined

  /** The argument itself if it is a `Tree` already. */
  static of(parts: Pick<InputTree, 'files'> & Partial<InputTree>): Tree {
    return parts instanceof Tree ? parts : new Tree(parts)
  }

  private constructor({ files, links = [], folders = [], absent = [] }: Parameters<typeof Tree.of>[0]) {
    this.files = files
    this.links = links
    this.folders = folders
    this.absent = absent
  }

  /** The directories of its files. */
  get directories(): readonly string[] {
    return this.#summarize().directories
  }

  /** The files that are not named like headers, are precompiled, or are in a machine-specific directory. */
  get nonHeaders(): readonly TreeFile[] {
    return this.#summarize().nonHeaders
  }

  /** The digest of its files, by path and content. */
  digest(times: TimesCounted, rename?: Rename): Sha256Hex {
    // A precompiled header of unknown origin may have the compiler check the timestamp of any input.
    const all = times === 'all' || this.nonHeaders.some(({ path, madeBy }) => !madeBy && isPrecompiledName(path))
    const dependencies = noting()
    if (all && dependencies !== undefined) dependencies.readsTimes = true
    const known = this.#digests.find((each) => each.all === all && each.rename === rename)?.digest
    const digest = known ?? digestFiles(this.files, all, rename)
    if (known === undefined && this.#digests.push({ all, rename, digest }) > DIGESTS_MAX) this.#digests.shift()
    return digest
  }

  /** The layout of the action with this key, in its tool's form. A guess and the build's own call thus share it. */
  layout<T>(key: string, make: () => T): T {
    if (this.#layout?.key !== key) this.#layout = { key, value: make() }
    return this.#layout.value as T
  }

  #summarize() {
    if (this.#summary !== undefined) return this.#summary
    const directories = new Set<string>()
    const nonHeaders: TreeFile[] = []
    for (const file of this.files) {
      const { folder, isHeader } = factsOf(file)
      directories.add(folder)
      if (!isHeader) nonHeaders.push(file)
    }
    this.#summary = { directories: [...directories], nonHeaders }
    return this.#summary
  }
}

/** For its own key, an earlier version's and its two layouts. */
const DIGESTS_MAX = 4
