import type { InputTree } from '../../../action/input-tree.ts'
import { sharedPath } from '../../../action/tree-files.ts'
import { absolutePath, folderOf } from '../../../base/paths/file-name.ts'
import { isBelow } from '../../../base/paths/is-below.ts'
import { AbsentNames, isUnlisted } from '../../../inputs/absent-names.ts'
import type { FileEntry, FileRoute, Folder, FolderRoute } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { fileRoute, folderRoute, inside } from '../../../inputs/routes.ts'
import type { IncludeClosure } from '../includes/include-closure.ts'
import type { SearchPath } from '../includes/search-path.ts'
import { GatheredTree } from './gathered-tree.ts'

/** The inputs from which a tree is built. */
export interface TreeParts {
  readonly closure: Pick<IncludeClosure, 'files' | 'missing'>
  /** The path by which the compiler was invoked. */
  readonly compiler: string
  readonly cwd: string
  readonly searchPath: Pick<SearchPath, 'folders' | 'embedFolders' | 'absent'>
  /** The output paths as given on the command line. Their directories must exist on the worker. */
  readonly outputs: readonly string[]
  /** Whether an output's directory counts as existing if only its parent does. The build may create it before it makes the call. */
  readonly expectsFolders?: boolean | undefined
  /** clang warns if the sysroot is missing, even when it reads nothing from it. */
  readonly sysroot?: string | undefined
  /** The gcc installation that clang has to find, even if it takes no header from there. */
  readonly gcc?: string | undefined
  /** The pass in which the closure was computed. */
  readonly pass: number
}

/** The paths that a tree was derived from. It stays valid while these are unchanged. */
export interface ExaminedPaths {
  readonly files: readonly FileEntry[]
  /** Headers that a directory listing shows to be absent. */
  readonly unlisted: readonly AbsentNames[]
  /** The other failed lookups. */
  readonly probed: readonly FileEntry[]
  readonly folders: readonly Readonly<Folder>[]
}

/** The same paths, with all failed lookups in `probed`. */
export function ungrouped({ files, unlisted, probed, folders }: ExaminedPaths): ExaminedPaths {
  return { files, unlisted: [], probed: probed.concat(...unlisted.map(({ entries }) => entries)), folders }
}

export interface FoundTree {
  readonly tree: InputTree
  readonly examined: ExaminedPaths
}

export interface ClosureTreesComponents {
  readonly files: PathTable
  /** Whether a worker's sandbox may expose its own file at `path`. A directory path ends with `/`. */
  readonly mayBeShown: (path: string, compiler: string) => boolean
}

/** A directory in which header lookups failed, and whether a worker has to verify that they fail there too. */
interface MissedFolder {
  readonly route: FolderRoute
  readonly isChecked: boolean
  readonly unlisted: FileEntry[]
}

/** Resolves the symlinks in a closure's paths, which are as the compiler opens them. Undefined if a file has disappeared. */
export function closureTree(components: ClosureTreesComponents, parts: TreeParts): FoundTree | undefined {
  const { files: table, mayBeShown } = components
  const { closure, compiler, cwd, searchPath, outputs, sysroot, gcc, pass } = parts
  const routeTo = (path: string) => folderRoute(table, table.folder(path), pass)
  const gathered = new GatheredTree(table.newMark())
  const entries: FileEntry[] = []
  for (const entry of closure.files) {
    const route = fileRoute(table, entry, pass)
    if (route === undefined) return undefined
    for (let step: FileRoute | undefined = route; step !== undefined; step = step.next) {
      entries.push(step.entry)
      gathered.pass(step.folder)
    }
    for (let step: FileRoute | undefined = route; step?.link !== undefined; step = step.next)
      gathered.addLink(step.link)
    gathered.addFile(route.file)
  }
  gathered.enter(routeTo(cwd))
  for (const output of outputs) {
    const route = routeTo(folderOf(absolutePath(cwd, output)))
    if (parts.expectsFolders && mayBeCreated(table, route, parts)) gathered.create(route)
    else gathered.enter(route)
  }
  for (const { path } of searchPath.folders) gathered.enter(routeTo(path))
  if (gcc !== undefined) gathered.enter(routeTo(gcc))
  const root = sysroot === undefined ? undefined : absolutePath(cwd, sysroot)
  if (root !== undefined && !searchPath.folders.some(({ path }) => path.startsWith(root.replace(/\/?$/, '/')))) {
    gathered.enter(routeTo(root))
  }
  for (const path of searchPath.embedFolders) gathered.enter(routeTo(absolutePath(cwd, path)))
  for (const path of searchPath.absent) {
    const route = routeTo(path)
    gathered.lookInto(route)
    if (mayBeShown(route.real, compiler)) gathered.addAbsent(route.real)
  }
  const { unlisted, probed } = addMissing(components, gathered, parts)
  // A copy has no spare capacity.
  return {
    tree: gathered.done(),
    examined: { files: entries.slice(), unlisted, probed, folders: gathered.folders() },
  }
}

/** Whether a directory is missing, and creating it would change nothing that the compiler reads or looks for. */
function mayBeCreated(
  table: PathTable,
  route: FolderRoute,
  { closure, searchPath, sysroot, cwd, pass }: TreeParts,
): boolean {
  if (route.end !== 'absent' || route.link !== undefined || route.parent?.end !== 'folder') return false
  const named = [...searchPath.absent, ...searchPath.embedFolders, sysroot ?? cwd].map((path) =>
    absolutePath(cwd, path),
  )
  const searched = new Set([...closure.missing.map(({ folder }) => folder), ...named.map((path) => table.folder(path))])
  const created = route.real.toLowerCase() // The file system may ignore case.
  return ![...searched].some((folder) => isBelow(folderRoute(table, folder, pass).real.toLowerCase(), created))
}

function addMissing(
  { files, mayBeShown }: ClosureTreesComponents,
  gathered: GatheredTree,
  { closure, compiler, pass }: TreeParts,
): Pick<ExaminedPaths, 'unlisted' | 'probed'> {
  // There are thousands of candidates in a few dozen directories, and workers need to check only one or two of those.
  const missedFolders = new Map<Readonly<Folder>, MissedFolder>()
  const probed: FileEntry[] = []
  for (const entry of closure.missing) {
    let missedFolder = missedFolders.get(entry.folder)
    if (missedFolder === undefined) {
      const route = folderRoute(files, entry.folder, pass)
      const isChecked = mayBeShown(route.end === 'nowhere' ? route.real : inside(route.real, ''), compiler)
      missedFolder = { route, isChecked, unlisted: [] }
      missedFolders.set(entry.folder, missedFolder)
      gathered.lookInto(missedFolder.route)
    }
    if (isUnlisted(entry)) missedFolder.unlisted.push(entry)
    else probed.push(entry)
    if (!missedFolder.isChecked || entry.state !== 'absent') continue
    const { route } = missedFolder
    if (route.end === 'nowhere') gathered.addNowhere(route.real)
    else gathered.addAbsent(route.real === entry.folder.path ? entry.path : sharedPath(inside(route.real, entry.name)))
  }
  const unlisted: AbsentNames[] = []
  missedFolders.forEach(({ unlisted: entries }, folder) => {
    if (entries.length > 0) unlisted.push(new AbsentNames(folder, entries.slice()))
  })
  return { unlisted, probed }
}
