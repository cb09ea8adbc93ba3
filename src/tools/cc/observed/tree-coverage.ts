import { isBelow } from '../../../base/paths/is-below.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { Access } from '../../../observer/observer-log.ts'
import { entryAt, foundAt, realPathFinder } from '../../shared/observed/observed-paths.ts'
import type { PackedTree } from '../plans/tree-packer.ts'

/** The first access that a worker's copy of the tree would not answer as this machine does. */
export function firstBeyondTree(
  table: PathTable,
  { shipment }: PackedTree,
  accesses: readonly Access[],
): Access | undefined {
  const pass = table.passes.begin()
  const realPath = realPathFinder(table)
  const digests = new Map(shipment.tree.files.map(({ path, digest }) => [path, digest]))
  return accesses.find(({ kind, found, path }) => {
    if (found !== foundAt(table, path, pass)) return true
    if (found !== 'file') return found === 'folder' && kind === 'open' // A tree has only some of a directory's entries.
    const entry = entryAt(table, path, pass)
    const sent = digests.get(realPath(entry))
    return kind === 'execute' || sent === undefined || sent !== table.content(entry)?.digest
  })
}

/**
 * A tree omits the directories in which the scanner has found nothing, and clang then does not say which file it wanted
 * there. This replaces a worker's failed lookup of such a directory with the scanner's failed lookups inside it.
 */
export function withOmittedDirectories(
  table: PathTable,
  tree: PackedTree,
  source: string,
  accesses: readonly Access[],
): readonly Access[] {
  const pass = table.passes.begin()
  // A search directory that is missing at the start is dropped, whatever the scanner may have looked for in it.
  const begun = accesses.findIndex(({ kind, path }) => kind === 'open' && path === source)
  return accesses.flatMap((access, at) => {
    if (begun < 0 || at < begun) return access
    if (access.kind !== 'look-up' || access.found !== 'nothing' || foundAt(table, access.path, pass) !== 'folder')
      return access
    const directory = table.realPath(access.path) ?? access.path
    const inside = tree
      .inputs()
      .probed.filter(
        ({ path, folder }) =>
          isBelow(path, access.path) || isBelow(table.folder(folder.path).route?.real ?? '', directory),
      )
    const absent = inside.filter(({ path }) => foundAt(table, path, pass) === 'nothing')
    return absent.length === 0 ? access : absent.map(({ path }) => ({ ...access, path }))
  })
}
