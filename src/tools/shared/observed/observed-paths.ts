import { posix } from 'node:path'
import { isAtOrBelow } from '../../../action/shown-paths.ts'
import { baseName, folderOf, inFolder, NULL_DEVICE } from '../../../base/paths/file-name.ts'
import type { Uncached } from '../../../cache/uncached.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { disk } from '../../../inputs/reads.ts'
import { type Access, hasPath, isOfKernel, type ObserverLog } from '../../../observer/observer-log.ts'
import { pathFolders } from '../../../toolchain/toolchain-driver.ts'
import type { ListedInput } from '../input-lists.ts'
import type { ObservedCommand } from './observed-command.ts'

/** Messages are stored by their language, and `ld.so.cache` changes with every installed package. */
const IGNORED =
  /^\/etc\/ld\.so\.cache$|^\/usr\/(?:lib|share)\/locale(?:-langpack)?\/|\/gconv-modules|\/terminfo\/|\/observe\.so$/
/** What runtime libraries read to size their heaps and thread pools. */
const OF_RUNTIME =
  /^\/(?:proc\/(?:self\/maps|meminfo|filesystems|sys\/vm\/.*)|sys\/(?:devices\/system\/cpu|kernel\/mm)\b.*)$/

export interface InputAccess extends Access {
  /** Set if a plugin or macro may have made it. Such code can use all that it learns, so nothing about it is ignored. */
  readonly isOfPlugin?: boolean
}

/** The accesses to a run's inputs, without its outputs and temporary files. Returns a reason if it has done more than read those. */
export function inputAccesses(
  { accesses, remaining }: Pick<ObserverLog, 'remaining'> & { readonly accesses: readonly InputAccess[] },
  { call, outputs: names, drawsSeed, isRoutine }: Pick<ObservedCommand, 'call' | 'outputs' | 'drawsSeed' | 'isRoutine'>,
): readonly InputAccess[] | Uncached {
  // gcc also looks at the real paths of its files.
  const spellings = (path: string) => [posix.normalize(path), `${disk.realPath(folderOf(path))}/${baseName(path)}`]
  const outputs = new Set(names.flatMap((name) => spellings(inFolder(call.hello.cwd, name))))
  const made = new Set<string>()
  const existing = new Set(accesses.flatMap(({ found, path }) => (found === 'nothing' ? [] : path)))
  const inputs: InputAccess[] = []
  for (const access of accesses) {
    const { kind, found, path, isOfPlugin } = access
    if (kind === 'other-call' && !isRoutine?.(access)) return { reason: 'side-effect', cause: `system call ${path}` }
    if (!hasPath(access) || path === NULL_DEVICE || (IGNORED.test(path) && !writes(access) && !isOfPlugin)) continue
    if (drawsSeed && kind === 'open' && path === '/dev/urandom') continue
    const normal = /\/[./]/.test(path) ? posix.normalize(path) : path
    const effect = { reason: 'side-effect', cause: path } as const
    if (isOfKernel(normal) || found === 'other') {
      if (kind !== 'look-up' && !(kind === 'open' && OF_RUNTIME.test(normal))) return effect
    } else if (outputs.has(normal)) {
      if (kind === 'open' && !made.has(path)) return effect
      if (kind === 'write') made.add(path)
    } else if (!writes(access)) inputs.push(access)
    else if (!isAtOrBelow(path, made)) {
      if (found !== 'nothing' || remaining.includes(path)) return effect
      // Removing a file that does not exist has no effect, but only while that is so.
      if (existing.has(path)) made.add(path)
      else inputs.push({ kind: 'look-up', found, path })
    }
  }
  return inputs.filter((access) => !isAtOrBelow(access.path, made) && !isRoutine?.(access))
}

export function writes({ kind, found }: Access): boolean {
  return kind === 'write' || (kind === 'make-folder' && found === 'nothing')
}

/** A path as it is in `pass`. A directory's listing, which `lookup` may use, has neither `.` nor `..`. */
export function entryAt(table: PathTable, path: string, pass: number): FileEntry {
  return /\/\.{0,2}$/.test(path) ? table.file(path) : table.lookup(path, pass)
}

/** What is at a path in `pass`, in the words of the observer's log. */
export function foundAt(table: PathTable, path: string, pass: number): Access['found'] {
  const { state } = entryAt(table, path, pass)
  return state === 'file' || state === 'folder' ? state : 'nothing'
}

/**
 * Lists the inputs that these accesses show. A file that was never opened, under any name, counts by its size and time. With
 * a relocation it counts by its contents, because every checkout has other times.
 */
export function listedPaths(
  table: PathTable,
  { call, relocation }: Pick<ObservedCommand, 'call' | 'relocation'>,
  accesses: readonly InputAccess[],
  pass: number,
): readonly ListedInput[] {
  const { compiler, args, cwd } = call.hello
  // A directory that the command names may be searched even if PATH lacks it.
  const command = [compiler, ...args].join()
  const searched = pathFolders(call.env.get('PATH'), cwd)
  const onlyInPath = new Set(searched.filter((directory) => !directory.startsWith(cwd) && !command.includes(directory)))
  const temporary = ['TMPDIR', 'TMP', 'TEMP'].map((name) => call.env.get(name))
  const byPath = Map.groupBy(accesses, ({ path }) => path)
  // A search uses each entry of PATH as it is spelled, as with a trailing slash.
  const normalPaths = new Set(Array.from(byPath.keys(), posix.normalize))
  const read = accesses.flatMap(({ kind, found, path }) => (kind !== 'look-up' && found === 'file' ? path : []))
  const realPath = realPathFinder(table)
  const realPathsRead = new Set(read.map((path) => realPath(table.lookup(path, pass))))
  const inputs: ListedInput[] = []
  for (const [path, all] of byPath) {
    const isOpened = all.some(({ kind }) => kind === 'open')
    const [directory, name, found] = [folderOf(path), path.slice(path.lastIndexOf('/') + 1), all[0]?.found]
    const isOfPlugin = all.some((access) => access.isOfPlugin)
    // Other users have other directories in PATH, so with a relocation any name that is looked up there counts as searched.
    const mayBeSearch = relocation ? name !== '' : normalPaths.has(`${searched[0]}/${name}`)
    const isSearch = !isOfPlugin && mayBeSearch && searched.includes(posix.resolve(directory))
    if (isSearch) inputs.push(`program:${name}`)
    if (found === 'file' && (relocation || all.some(({ kind }) => kind !== 'look-up'))) inputs.push(`file:${path}`)
    else if (found === 'file')
      inputs.push(`${realPathsRead.has(realPath(table.lookup(path, pass))) ? 'place' : 'times'}:${path}`)
    else if (found === 'folder' && isOpened) inputs.push(`${isOfPlugin ? 'entries' : 'names'}:${path}`)
    else if (isOfPlugin || (!(isSearch && !isOpened && onlyInPath.has(directory)) && !temporary.includes(path)))
      inputs.push(`place:${path}`)
  }
  return inputs
}

/** Resolves the paths of many files, and each of their directories only once. */
export function realPathFinder(table: PathTable): (entry: FileEntry) => string {
  const directories = new Map<string, string>()
  const resolve = (path: string) => directories.getOrInsertComputed(path, () => table.realPath(path) ?? path)
  return ({ path, folder, name, stat }) =>
    stat === undefined || stat.link !== undefined || folder.path === '/'
      ? resolve(path)
      : `${resolve(folder.path)}/${name}`
}
