import { absolutePath, folderOf } from '../../../base/paths/file-name.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { foldersAround } from '../../../toolchain/probed-paths.ts'
import type { DefaultSearchPath } from './default-search-path.ts'

/**
 * Returns a test for the usual changes to a default search path within one build, if the driver could not be observed.
 * A driver reports neither the directories that it probed without success (`usr/include/TRIPLE`, `include/c++/v1`) nor
 * the versions that it compared, but creating one of those modifies an ancestor of a directory that it does report.
 */
export function watchInstallation(
  table: PathTable,
  defaults: DefaultSearchPath,
  duplicates: readonly string[],
  { driver, cwd, pass }: { readonly driver: string; readonly cwd: string; readonly pass: number },
): (pass: number) => boolean {
  const reported = [...defaults.system.map(({ path }) => path), ...defaults.absent]
  // Skip the directories that a build writes to, because each change would cost another run of the driver.
  const watched = [...foldersAround(reported.map((path) => absolutePath(cwd, path)))].filter(
    (path) => TOOLCHAIN_DIRECTORY.test(path) && !`${cwd}/`.startsWith(`${path}/`),
  )
  const refreshed = (path: string) => table.refreshFolder(table.folder(path), pass)
  const folders = [
    ...watched.map(refreshed).filter(({ identity }) => identity !== undefined),
    ...(defaults.decision?.gcc?.watched ?? []).map(refreshed),
    ...besideClang(driver, defaults).map((path) => refreshed(absolutePath(cwd, path))),
  ].map((folder) => ({ folder, changes: table.changesOf(folder, pass) }))
  // Their content decides which directories a driver uses.
  const lists = (defaults.inputs ?? [])
    .filter((path) => path.endsWith('/multilib.yaml'))
    .map((path) => table.lookup(absolutePath(cwd, path), pass))
    .map((entry) => ({ entry, version: entry.version }))
  // The frontend drops these, so the driver's commands do not show when one stops being a link to another.
  const identities = (at: number) =>
    duplicates.map((path) => table.folderIdentity(absolutePath(cwd, path), at)).join('\0')
  const dropped = identities(pass)
  return (later) =>
    identities(later) === dropped &&
    folders.every(({ folder, changes }) => table.changesOf(folder, later) === changes) &&
    lists.every(({ entry, version }) => table.lookup(entry.path, later) === entry && entry.version === version)
}

/** Where clang looks for a libc++ that was installed with it. Its resource directory is `PREFIX/lib/clang/VERSION`. */
function besideClang(driver: string, { resources }: DefaultSearchPath): readonly string[] {
  const prefixes = resources === undefined ? [] : [folderOf(folderOf(driver)), folderOf(folderOf(folderOf(resources)))]
  return [...new Set(prefixes)].map((prefix) => `${prefix}/include/c++`)
}

/** The directories in which drivers look for subdirectories by target or by version. */
const TOOLCHAIN_DIRECTORY = /\/(?:usr|include|c\+\+|clang-runtimes|gcc(?:-cross)?(?:\/[^/]+)?)$/
