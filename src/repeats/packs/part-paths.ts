import { posix } from 'node:path'
import type { TreeFile } from '../../action/input-tree.ts'
import { factsOf } from '../../action/tree-files.ts'
import { memoize } from '../../base/collections/memoize.ts'
import { LINKS_MAX } from '../../base/limits/limits.ts'
import { inside } from '../../inputs/routes.ts'
import type { Check, CheckTable, DescribedFile } from './checks.ts'

type FileCheck = Extract<Check, { kind: 'file' }>
type RealPathOf = (folder: string) => string

/** A directory that a part has looked into. */
export interface PartFolder {
  /** As the compiler spells it, with `..` resolved as text. */
  readonly spelled: string
  readonly real: string
  /** Without those that are symlinks. Their targets are among the part's files too. */
  readonly files: readonly FileCheck[]
}

const PATHS_MAX = 4_096

const normalized = memoize((path: string) => posix.resolve(path), PATHS_MAX)

/** The existing directories of a part. */
export function foldersOf(table: CheckTable, positions: Uint16Array): readonly PartFolder[] {
  const realOf = realPathsIn(table, positions)
  const folderAt = (path: string) => ({ spelled: normalized(path), real: realOf(path), files: [] as FileCheck[] })
  const folders = [folderAt('/')] // A launcher begins there.
  for (const position of positions) {
    const check = table.checkAt(position)
    if (check?.kind === 'folder') folders.push(folderAt(check.name))
    if (check?.kind === 'file' && check.link === '') folders.at(-1)?.files.push(check)
  }
  return folders
}

/** The real paths of a part's directories follow from the symlinks that it lists. */
function realPathsIn(table: CheckTable, positions: Uint16Array): RealPathOf {
  const links = new Map<string, string>()
  for (let at = 0; at < positions.length; at += 1) {
    const check = table.checkAt(positions[at] ?? 0)
    if (check?.kind === 'folder' && check.link !== '') links.set(check.name, check.link)
  }
  if (links.size === 0) return normalized
  const known = new Map([['/', '/']])
  const resolve = (path: string, linksLeft: number): string => {
    const unknown: string[] = []
    let parent = path
    for (; !known.has(parent); parent = parent.slice(0, parent.lastIndexOf('/')) || '/') unknown.push(parent)
    let real = known.get(parent) ?? '/'
    for (const each of unknown.reverse()) {
      const link = linksLeft > 0 ? links.get(each) : undefined
      const target = link?.startsWith('/') === false ? inside(real, link) : link
      real =
        target === undefined ? posix.join(real, each.slice(each.lastIndexOf('/') + 1)) : resolve(target, linksLeft - 1)
      known.set(each, real)
    }
    return real
  }
  return (path) => resolve(path, LINKS_MAX)
}

/** The files of a part's input tree, in no particular order. */
export function filesOf(table: CheckTable, positions: Uint16Array): readonly TreeFile[] {
  const files: TreeFile[] = []
  const isSpelledOtherwise = forEachFile(table, positions, ({ file }) => files.push(file))
  return isSpelledOtherwise ? [...new Map(files.map((file) => [file.path, file])).values()] : files
}

/** The paths of those that are not named like headers. */
export function otherFilesOf(table: CheckTable, positions: Uint16Array): readonly string[] {
  const paths = new Set<string>()
  forEachFile(table, positions, ({ file, isHeader }) => isHeader || paths.add(file.path))
  return [...paths]
}

/** Returns whether a directory has another path than its real one, so that a file may have come twice. */
function forEachFile(table: CheckTable, positions: Uint16Array, visit: (file: DescribedFile) => unknown): boolean {
  const realOf = realPathsIn(table, positions)
  let [folder, isRenamed, hasRenamed] = ['/', false, false]
  for (let at = 0; at < positions.length; at += 1) {
    const check = table.checkAt(positions[at] ?? 0)
    if (check?.kind === 'folder') {
      folder = realOf(check.name)
      isRenamed = folder !== check.name
    }
    if (check?.kind !== 'file' || check.link !== '') continue
    if (check.described?.folder !== folder) {
      const { name, digest, bytes } = check
      const file = { path: inside(folder, name), digest, bytes, mtimeSeconds: 0 }
      check.described = { folder, file, isHeader: factsOf(file).isHeader }
    }
    hasRenamed ||= isRenamed
    visit(check.described)
  }
  return hasRenamed
}
