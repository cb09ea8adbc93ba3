import { absolutePath, folderOf } from '../../../base/file-name.ts'
import type { FileEntry, Folder } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { DefaultSearchPath } from './default-search-path.ts'

type Files = Pick<PathTable, 'folder' | 'refreshFolder' | 'changesOf' | 'lookup'>

/**
 * The directories and files from which a driver derived its default search path. A driver reports neither the
 * directories that it probed without success (`usr/include/TRIPLE`, `include/c++/v1`) nor the versions that it
 * compared, but creating one of those modifies an ancestor of a directory that it does report.
 */
export class SearchPathDependencies {
  readonly #files: Files
  readonly #folders: readonly { readonly folder: Readonly<Folder>; readonly changes: number }[]
  readonly #lists: readonly { readonly entry: FileEntry; readonly version: number }[]

  constructor(
    files: Files,
    defaults: DefaultSearchPath,
    { cwd, epoch }: { readonly cwd: string; readonly epoch: number },
  ) {
    this.#files = files
    const reported = [...defaults.system.map(({ path }) => path), ...defaults.absent]
    // Skip the directories that a build writes to, because each change would cost another run of the driver.
    const watched = [...foldersAround(reported.map((path) => absolutePath(cwd, path)))].filter(
      (path) => TOOLCHAIN_DIRECTORY.test(path) && !`${cwd}/`.startsWith(`${path}/`),
    )
    const refreshed = (path: string) => files.refreshFolder(files.folder(path), epoch)
    this.#folders = [
      ...watched.map(refreshed).filter(({ identity }) => identity !== undefined),
      ...(defaults.decision?.gcc?.watched ?? []).map(refreshed),
    ].map((folder) => ({ folder, changes: files.changesOf(folder, epoch) }))
    this.#lists = choiceFiles(defaults)
      .map((path) => files.lookup(absolutePath(cwd, path), epoch))
      .map((entry) => ({ entry, version: entry.version }))
  }

  /** Whether all watched directories and files are unchanged in `epoch`. */
  areUnchanged(epoch: number): boolean {
    return (
      this.#folders.every(({ folder, changes }) => this.#files.changesOf(folder, epoch) === changes) &&
      this.#lists.every(
        ({ entry, version }) => this.#files.lookup(entry.path, epoch) === entry && entry.version === version,
      )
    )
  }
}

/** The directories in which drivers look for subdirectories by target or by version. */
const TOOLCHAIN_DIRECTORY = /\/(?:usr|include|c\+\+|clang-runtimes|gcc(?:-cross)?(?:\/[^/]+)?)$/

/** Returns the files whose content decides which directories a driver uses. */
export function choiceFiles({ inputs = [] }: DefaultSearchPath): readonly string[] {
  return inputs.filter((path) => path.endsWith('/multilib.yaml'))
}

/** Returns the paths and all their ancestor directories. */
export function foldersAround(paths: readonly string[]): ReadonlySet<string> {
  const around = new Set<string>()
  for (let path of paths) {
    while (path !== '' && !around.has(path)) {
      around.add(path)
      path = path.includes('/') ? folderOf(path) : ''
    }
  }
  return around
}
