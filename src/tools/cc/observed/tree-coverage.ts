import { posix } from 'node:path'
import type { PathTable } from '../../../inputs/path-table.ts'
import { folderRoute } from '../../../inputs/routes.ts'
import type { Access } from '../../../observer/observer-log.ts'
import { entryAt, foundAt, realPathFinder } from '../../shared/observed/observed-paths.ts'
import type { PackedTree } from '../plans/tree-packer.ts'
import { GatheredTree } from '../trees/gathered-tree.ts'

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
    if (found === 'folder') return kind === 'open' // A tree has only some of a directory's entries.
    const entry = entryAt(table, path, pass)
    if (found !== 'file') return entry.state !== 'absent' // A pipe or an unreadable file is not missing.
    const sent = digests.get(realPath(entry))
    return kind === 'execute' || sent === undefined || sent !== table.content(entry)?.digest
  })
}

/** The directories in which the scanner has found nothing. A tree omits them. */
export function probedDirectories(packed: PackedTree): readonly string[] {
  return packed.inputs().probed.map(({ folder }) => folder.path)
}

/** The directories that some arguments name, also as in `-isystem/opt/rocm` and `-Wp,-Isdk`. */
export function namedDirectories(table: PathTable, args: readonly string[], cwd: string): readonly string[] {
  const pass = table.passes.begin()
  return args
    .flatMap((arg) => arg.split(/[,=]/))
    .map((part) => posix.resolve(cwd, part.replace(/^-(?:I|isystem|iquote|idirafter|[\w-]+)/, '')))
    .filter((path) => table.folderIdentity(path, pass) !== undefined)
}

/**
 * Adds directories, without their contents. A compiler would stop at a missing directory,
 * without showing which file it wanted there.
 */
export function withDirectories(table: PathTable, packed: PackedTree, paths: readonly string[]): PackedTree {
  const pass = table.passes.begin()
  const gathered = new GatheredTree(table.newMark())
  for (const path of new Set(paths)) gathered.enter(folderRoute(table, table.folder(path), pass))
  const { files, links, folders, absent } = packed.shipment.tree
  const added = gathered.done()
  const tree = {
    files,
    links: [...new Map([...added.links, ...links].map((link) => [link.path, link])).values()],
    folders: [...new Set([...folders, ...added.folders])],
    absent,
  }
  return { ...packed, shipment: { ...packed.shipment, tree } }
}
