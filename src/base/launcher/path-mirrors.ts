import { posix, win32 } from 'node:path'

export interface PathContext {
  readonly platform: NodeJS.Platform
  /** The base of relative entries. */
  readonly cwd: string
}

/**
 * Removes the directories of compiler wrappers from a PATH, or only those that `isSelected` accepts. A build may have
 * derived an entry from a wrapper's path, so a mirror is replaced by its real directory unless that comes earlier or
 * directly after it. Mirrored in user-path.c.
 */
export function pathWithoutMirrors(
  path: string,
  { platform, cwd }: PathContext,
  isSelected: (mirror: string) => boolean = () => true,
): string {
  const { delimiter, resolve } = platform === 'win32' ? win32 : posix
  const normalized = (entry: string) => (platform === 'win32' ? resolve(cwd, entry).toLowerCase() : resolve(cwd, entry))
  const entries = path.split(delimiter)
  const kept: string[] = []
  for (const [index, entry] of entries.entries()) {
    const real = isSelected(entry) ? mirroredDirectory(entry, platform) : undefined
    if (real === undefined) {
      kept.push(entry)
      continue
    }
    const next = entries.slice(index + 1).find((later) => mirroredDirectory(later, platform) === undefined)
    const searched = next === undefined ? kept : [...kept, next]
    if (!searched.map(normalized).includes(normalized(real))) kept.push(real)
  }
  return kept.join(delimiter)
}

/** `/usr/bin` for `…compilers…/path-0123abcd/usr/bin`; undefined if the entry is not a mirror. */
function mirroredDirectory(entry: string, platform: NodeJS.Platform): string | undefined {
  const below = /compilers.*?[/\\]path-[0-9a-f]{8}([/\\].+)/s.exec(entry)?.[1]
  if (below === undefined || platform !== 'win32') return below
  // `\C\msys` mirrors `C:\msys`, and `\server\share` mirrors `\\server\share`.
  return /^.[A-Za-z](?:[/\\]|$)/.test(below) ? `${below[1]}:\\${below.slice(3)}` : `\\${below}`
}
