import { posix } from 'node:path'
import { LINKS_MAX } from '../base/limits/limits.ts'

/**
 * Resolves an absolute path through a tree's symlinks, given as a map from path to target. Other components are assumed
 * to be directories. Returns undefined for a symlink loop.
 */
export function followLinks(path: string, links: ReadonlyMap<string, string>): string | undefined {
  if (links.size === 0) return posix.normalize(path)
  const left = path.split('/').reverse()
  let reached = '/'
  for (let followed = 0; left.length > 0;) {
    const name = left.pop() ?? ''
    const next = posix.join(reached, name)
    const target = links.get(next)
    if (target === undefined) {
      reached = next
      continue
    }
    followed += 1
    if (followed > LINKS_MAX) return undefined
    if (posix.isAbsolute(target)) reached = '/'
    left.push(...target.split('/').reverse())
  }
  return reached
}
