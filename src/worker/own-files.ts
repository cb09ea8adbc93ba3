import type { InputTree, PlacedPart, TreeFile } from '../action/input-tree.ts'
import type { CompilerRunner } from '../action/runner.ts'
import { headerFolder } from '../action/shown-paths.ts'
import type { Clock } from '../base/clock.ts'
import { sha256 } from '../base/data/digest.ts'
import { TOOLCHAIN_FRESH_MS } from '../base/limits/limits.ts'
import { isBelow } from '../base/paths/is-below.ts'
import type { PathTable } from '../inputs/path-table.ts'
import { crossInstallation } from '../toolchain/gcc-installation.ts'

export interface OwnFilesComponents {
  readonly table: PathTable
  readonly clock: Clock
  readonly runner: Pick<CompilerRunner, 'shows' | 'mask' | 'addEmptyFolder' | 'leadsToMasked'>
}

/**
 * Compares trees with the worker's own files that its sandbox exposes. Checks each file once per TOOLCHAIN_FRESH_MS.
 */
export class OwnFiles {
  readonly #components: OwnFilesComponents
  readonly #view: PathTable
  /** Directories that this machine lacked. Sandboxes show them as empty, whatever is installed there later. */
  readonly #emptyFolders: string[] = []

  constructor(components: OwnFilesComponents) {
    this.#components = components
    this.#view = components.table
  }

  /**
   * The part of `tree` that the worker's own files do not already provide. Undefined if a file exposed to `compiler`
   * conflicts with the tree and cannot be hidden.
   */
  partToPlace(tree: InputTree, compiler: string): PlacedPart | undefined {
    const { runner } = this.#components
    const shows = (path: string) => runner.shows(path, compiler)
    const differing = this.#differing(tree, shows)
    if (this.#emptyFolders.some((folder) => hasEntriesIn(tree, folder))) return undefined
    if (differing.length > 0 && !runner.mask(differing) && !this.#addEmptyFolders(tree, differing)) return undefined
    if (tree.absent.some((path) => runner.leadsToMasked(path))) return undefined
    const { files, links, folders } = tree
    return {
      files: files.filter(({ path }) => !shows(path)),
      links: links.filter(({ path }) => !shows(path)),
      folders: folders.filter((path) => !shows(path)),
    }
  }

  /** Makes up for include directories from which a compile takes nothing, such as the `mkspecs` that qmake always names. */
  #addEmptyFolders(tree: InputTree, differing: readonly string[]): boolean {
    const { runner, table } = this.#components
    const unused = differing.filter(
      (path) =>
        path.startsWith('/usr/lib') &&
        headerFolder(path) === undefined &&
        !/\/gcc(?:-cross)?(?:\/|$)/.test(path) &&
        tree.folders.includes(path) &&
        !hasEntriesIn(tree, path) &&
        !table.exists(path),
    )
    const rest = differing.filter((path) => !unused.some((folder) => isBelow(folder, path)))
    if (unused.length === 0 || (rest.length > 0 && !runner.mask(rest))) return false
    for (const folder of unused) {
      if (!runner.addEmptyFolder(folder)) return false
      this.#emptyFolders.push(folder)
    }
    return true
  }

  /** The paths at which what the sandbox exposes differs from the tree. */
  #differing({ files, links, folders, absent }: InputTree, shows: (path: string) => boolean): readonly string[] {
    const { runner } = this.#components
    const pass = this.#pass()
    const at = (path: string) => this.#view.lookup(path, pass)
    return [
      ...files.filter((file) => shows(file.path) && !this.#isSame(file, pass)).map(({ path }) => path),
      ...links.filter(({ path, target }) => shows(path) && this.#linkAt(path, pass) !== target).map(({ path }) => path),
      ...folders.filter((path) => shows(path) && at(path).state !== 'folder' && !runner.leadsToMasked(path)),
      ...absent.filter((path) => shows(path) && at(path).state !== 'absent'),
      ...absent.flatMap((path) => crossInstallation(path) ?? []).filter((path) => at(path).state !== 'absent'),
    ]
  }

  /** The content of the worker's own file at the same path, if it is identical to the client's. */
  bytes(file: TreeFile): Uint8Array | undefined {
    const entry = this.#view.lookup(file.path, this.#pass())
    const bytes = entry.stat?.size === file.bytes ? this.#view.bytes(entry) : undefined
    return bytes && sha256(bytes) === file.digest ? bytes : undefined
  }

  #pass(): number {
    return this.#view.passes.after(this.#components.clock.now() - TOOLCHAIN_FRESH_MS)
  }

  #isSame({ path, bytes, digest }: TreeFile, pass: number): boolean {
    const entry = this.#view.lookup(path, pass)
    return entry.state === 'file' && entry.stat?.size === bytes && this.#view.content(entry)?.digest === digest
  }

  #linkAt(path: string, pass: number): string | undefined {
    const { stat } = this.#view.lookup(path, pass)
    if (stat !== undefined) return stat.link
    const { state } = this.#view.refreshFolder(this.#view.folder(path), pass)
    return typeof state === 'string' ? undefined : state.link
  }
}

function hasEntriesIn({ files, links, folders }: InputTree, folder: string): boolean {
  const isInside = (path: string) => path !== folder && isBelow(path, folder)
  return [files, links].some((entries) => entries.some(({ path }) => isBelow(path, folder))) || folders.some(isInside)
}
