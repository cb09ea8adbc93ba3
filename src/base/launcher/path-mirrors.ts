import { posix, win32 } from 'node:path'

interface PathContext {
  readonly platform: NodeJS.Platform
  /** The base of relative entries. */
  readonly cwd: string
}

/**
 * Removes the directories of compiler wrappers from a PATH, or only those that `isSelected` accepts. A build may have
 * derived an entry from a wrapper's path, so a mirror is replaced by its real directory unless that comes earlier or
 * directly after it, or was removed from PATH. Mirrored in user-path.c.
 */
export function pathWithoutMirrors(
  path: string,
  context: PathContext,
  isSelected: (mirror: string) => boolean = () => true,
): string {
  const { delimiter } = context.platform === 'win32' ? win32 : posix
  const entries = path.split(delimiter)
  const kept: string[] = []
  for (const [index, entry] of entries.entries()) {
    const real = isSelected(entry) ? mirroredDirectory(entry, context.platform) : undefined
    if (real === undefined) kept.push(entry)
    else if (!precedesItsDirectory(entries, index, context) && !isListed(real, kept, context)) {
      if (!isRemovedMirror(entry, path, context)) kept.push(real)
    }
  }
  return kept.join(delimiter)
}

/**
 * Whether a program has removed this mirror's real directory from PATH, as Spack's shims do to reach the next program of
 * their name. The sign of that is another mirror of the same tree that still precedes its directory. A PATH that a build
 * has made from a wrapper's location has no such pair.
 */
function isRemovedMirror(mirror: string, path: string, context: PathContext): boolean {
  const entries = path.split(context.platform === 'win32' ? win32.delimiter : posix.delimiter)
  const real = mirroredDirectory(mirror, context.platform)
  if (real === undefined || isListed(real, entries, context) || !isListed(mirror, entries, context)) return false
  const treeOf = (entry: string) => MIRROR.exec(entry)?.[1]
  return entries.some(
    (entry, index) => treeOf(entry) === treeOf(mirror) && precedesItsDirectory(entries, index, context),
  )
}

/** Whether the next entry other than a mirror is the directory that this one mirrors. */
function precedesItsDirectory(entries: readonly string[], index: number, context: PathContext): boolean {
  const [real, ...later] = entries.slice(index).map((entry) => mirroredDirectory(entry, context.platform))
  const next = later.includes(undefined) ? entries[index + 1 + later.indexOf(undefined)] : undefined
  return real !== undefined && next !== undefined && isListed(real, [next], context)
}

function isListed(directory: string, entries: readonly string[], { platform, cwd }: PathContext): boolean {
  const normalized = (entry: string) =>
    platform === 'win32' ? win32.resolve(cwd, entry).toLowerCase() : posix.resolve(cwd, entry)
  return entries.map(normalized).includes(normalized(directory))
}

/** A tree of wrappers, and the path below it. */
const MIRROR = /^(.*?compilers.*?[/\\]path-[0-9a-f]{8})([/\\].+)/s

/** `/usr/bin` for `…compilers…/path-0123abcd/usr/bin`; undefined if the entry is not a mirror. */
function mirroredDirectory(entry: string, platform: NodeJS.Platform): string | undefined {
  const below = MIRROR.exec(entry)?.[2]
  if (below === undefined || platform !== 'win32') return below
  // `\C\msys` mirrors `C:\msys`, and `\server\share` mirrors `\\server\share`.
  return /^.[A-Za-z](?:[/\\]|$)/.test(below) ? `${below[1]}:\\${below.slice(3)}` : `\\${below}`
}
