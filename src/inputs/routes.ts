import { LINKS_MAX } from '../base/limits/limits.ts'
import { absolutePath, folderOf } from '../base/paths/file-name.ts'
import type { FileEntry, FileRoute, Folder, FolderRoute } from './entries.ts'
import type { PathTable } from './path-table.ts'

const PLAIN = {
  climbs: false,
  parent: undefined,
  link: undefined,
  behind: undefined,
  folder: undefined,
  mark: -1,
  looked: -1,
} as const
const ROOT: FolderRoute = { ...PLAIN, real: '/', end: 'folder' }

/** Resolves a file's path, which must have been refreshed in `pass`. Undefined if the file can no longer be read. */
export function fileRoute(table: PathTable, entry: FileEntry, pass: number): FileRoute | undefined {
  if (entry.route === undefined || !isValid(table, entry.route, pass))
    entry.route = resolveFile(table, entry, pass, LINKS_MAX)
  return entry.route
}

function isValid(table: PathTable, { entry, version, folder, next }: FileRoute, pass: number): boolean {
  if (table.refresh(entry, pass).version !== version) return false
  return folderRoute(table, entry.folder, pass) === folder && (next === undefined || isValid(table, next, pass))
}

function resolveFile(table: PathTable, entry: FileEntry, pass: number, linksLeft: number): FileRoute | undefined {
  const content = table.content(entry)
  const { stat, name, version } = entry
  if (content === undefined || stat === undefined || linksLeft < 0) return undefined
  const folder = folderRoute(table, entry.folder, pass)
  if (folder.end !== 'folder') return undefined
  const path = inside(folder.real, name)
  if (stat.link !== undefined) {
    const next = resolveFile(table, table.lookup(absolutePath(folder.real, stat.link), pass), pass, linksLeft - 1)
    return next && { entry, version, folder, link: { path, target: stat.link }, next, file: next.file }
  }
  const real = path === entry.path ? entry : table.entry(path)
  const { digest, bytes } = content
  const mtimeSeconds = Math.floor(stat.mtimeMs / 1000)
  if (real.described?.digest !== digest || real.described.mtimeSeconds !== mtimeSeconds)
    real.described = { path: real.path, digest, bytes, mtimeSeconds }
  return { entry, version, folder, link: undefined, next: undefined, file: real.described }
}

/**
 * Resolves a directory's path component by component, as the kernel does. Only the first call of a pass checks and notes
 * the steps, so whoever keeps the result must refresh them.
 */
export function folderRoute(
  table: PathTable,
  given: Readonly<Folder>,
  pass: number,
  linksLeft = LINKS_MAX,
): FolderRoute {
  const folder = given as Folder // All are made by the table.
  const known = folder.route
  if (known !== undefined && folder.routedIn >= pass) return known
  if (folder.path === '/' || folder.path === '') return ROOT
  const isAsBefore = known !== undefined && isPlainAsBefore(table, folder, known, pass, linksLeft)
  const found = isAsBefore ? known : resolveFolder(table, folder, pass, linksLeft)
  folder.route = known !== undefined && isSameRoute(known, found) ? known : found
  folder.routedIn = pass
  return folder.route
}

/** A shortcut for nearly all directories, which allocates nothing. */
function isPlainAsBefore(
  table: PathTable,
  folder: Folder,
  route: FolderRoute,
  pass: number,
  linksLeft: number,
): boolean {
  if (folder.parent === undefined || route.end !== 'folder' || route.link !== undefined) return false
  if (folderRoute(table, folder.parent, pass, linksLeft) !== route.parent) return false
  const { state } = table.refreshFolder(folder, pass)
  return typeof state === 'object' && state.link === undefined
}

function resolveFolder(table: PathTable, folder: Folder, pass: number, linksLeft: number): FolderRoute {
  const { path } = folder
  const parent = folderRoute(table, folder.parent ?? table.folder(folderOf(path)), pass, linksLeft)
  const name = path.slice(path.lastIndexOf('/') + 1)
  if (name === '' || name === '.') return parent
  const step = { ...PLAIN, parent, climbs: name === '..' }
  if (parent.end === 'nowhere' || (step.climbs && parent.end === 'absent')) {
    return { ...step, real: parent.real, end: 'nowhere' }
  }
  if (step.climbs) return { ...step, real: folderOf(parent.real), end: 'folder' }
  const { state } = table.refreshFolder(folder, pass)
  const real = inside(parent.real, name)
  if (typeof state === 'string' || linksLeft === 0) return { ...step, folder, real, end: 'absent' }
  if (state.link === undefined) return { ...step, folder, real, end: 'folder' }
  const target = table.folder(absolutePath(parent.real, state.link))
  const behind = folderRoute(table, target, pass, linksLeft - 1)
  return { ...step, folder, real: behind.real, end: behind.end, link: { path: real, target: state.link }, behind }
}

/** Whether two resolutions of one path agree. Their sub-routes are already cached, so identity suffices for them. */
function isSameRoute(a: FolderRoute, b: FolderRoute): boolean {
  return (
    a.real === b.real &&
    a.end === b.end &&
    a.parent === b.parent &&
    a.behind === b.behind &&
    a.link?.target === b.link?.target
  )
}

/** Joins the directory `real` and `name`. */
export function inside(real: string, name: string): string {
  return real === '/' ? `/${name}` : `${real}/${name}`
}
