import type { Listing } from '../../inputs/entries.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import { folderCheck } from './checks.ts'
import type { Pack, Part } from './pack.ts'

// More than half of a part's checks are for names that a directory lacks. A shipped part has no stamp of that directory, so
// each launcher would look them all up. The node compares them with one listing instead, and adds the stamp of that listing.

interface ListedFolder {
  /** The position of its check with this machine's stamp. */
  readonly stamped: number
  readonly identity: string | undefined
  readonly names: Listing
  /** By the position of a name's check. */
  readonly lacks: (boolean | undefined)[]
}

/** Returns a function that gives a shipped part's checks, with a stamp for each directory that lacks all its absent names. */
export function folderStamper(table: PathTable, pack: Pack): (part: Part) => Uint16Array {
  const pass = table.passes.begin()
  const folders = new Map<number, ListedFolder | undefined>()
  const listed = (position: number) => {
    if (!folders.has(position)) folders.set(position, list(table, pack, position, pass))
    return folders.get(position)
  }
  return ({ checks }) => {
    const stamped = checks.slice()
    // The signer's directories were all different. If two are the same here, the launcher has to notice that.
    const identities = new Set<string | undefined>()
    for (const { at, absent } of foldersWithAbsentNames(pack, checks)) {
      const folder = listed(checks[at] ?? 0)
      const isAlias = identities.has(folder?.identity)
      identities.add(folder?.identity)
      if (folder === undefined || isAlias) continue
      if (absent.every((position) => lacksName(folder, pack, position))) stamped[at] = folder.stamped
    }
    return stamped
  }
}

interface AbsentNames {
  /** The index of a directory's check among a part's checks. */
  readonly at: number
  /** The positions of the checks for names that it must lack. They follow the directory's check. */
  readonly absent: number[]
}

function foldersWithAbsentNames(pack: Pack, checks: Uint16Array): readonly AbsentNames[] {
  const folders: AbsentNames[] = []
  checks.forEach((position, at) => {
    const check = pack.checkAt(position)
    if (check?.kind === 'folder') folders.push({ at, absent: [] })
    else if (check?.kind === 'lookup' && check.isUnlisted) folders.at(-1)?.absent.push(position)
  })
  return folders.filter(({ absent }) => absent.length > 0)
}

function lacksName({ names, lacks }: ListedFolder, pack: Pack, position: number): boolean {
  const check = pack.checkAt(position)
  lacks[position] ??= check?.kind === 'lookup' && names.lacks(check.name)
  return lacks[position]
}

function list(table: PathTable, pack: Pack, position: number, pass: number): ListedFolder | undefined {
  const check = pack.checkAt(position)
  if (check?.kind !== 'folder' || !check.isPortable || check.inode !== '') return undefined
  const { state, names, identity } = table.listed(check.name, pass)
  if (typeof state !== 'object' || names === undefined || (state.link ?? '') !== check.link) return undefined
  const stamped = pack.positionOf(folderCheck(check.name, state))
  return stamped === undefined ? undefined : { stamped, identity, names, lacks: [] }
}
