import { join } from 'node:path'
import { ifThere } from '../files/if-there.ts'
import { controlGroup, type ReadSystemFile, readSystemFile } from './control-groups.ts'

/** A cgroup's memory limit, as set for containers and services. */
export interface MemoryLimit {
  readonly bytes: number
  /** The unused part of the limit. Reclaimable memory, such as the page cache, counts as unused. */
  freeBytes(): number
}

/**
 * All memory limits on this process; empty on systems without cgroups. See the kernel's cgroup-v2.rst (`memory.max`,
 * `memory.high`, `memory.current`, `memory.stat`) and, for v1, memory.rst (`memory.limit_in_bytes`).
 */
export function memoryLimits(read: ReadSystemFile = readSystemFile): readonly MemoryLimit[] {
  const folders = ifThere(() => controlGroup('memory', read))?.folders ?? []
  return folders.flatMap((folder) => {
    const text = (name: string) => ifThere(() => read(join(folder, name)))
    const bytes = Math.min(...LIMITS.map((name) => numberOr(Number.POSITIVE_INFINITY, text(name))))
    // cgroup v1 reports "no limit" as the largest value of its counter.
    if (bytes >= UNLIMITED_BYTES) return []
    const freeBytes = () => {
      const used = numberOr(0, text('memory.current') ?? text('memory.usage_in_bytes'))
      return Math.max(0, Math.min(bytes, bytes - used + reclaimable(text('memory.stat') ?? '')))
    }
    return [{ bytes, freeBytes }]
  })
}

/** The limit files of v2 and v1. Above `memory.high` the kernel throttles the cgroup. */
const LIMITS = ['memory.max', 'memory.high', 'memory.limit_in_bytes'] as const
const UNLIMITED_BYTES = 2 ** 60

/** Reclaimable bytes in `memory.stat`. In v1 only the `total_` fields include descendant cgroups. */
function reclaimable(stat: string): number {
  const field = (name: string) => new RegExp(`^${name} (\\d+)$`, 'm').exec(stat)?.[1]
  const kinds = ['active_file', 'inactive_file', 'slab_reclaimable']
  return kinds.reduce((sum, name) => sum + numberOr(0, field(`total_${name}`) ?? field(name)), 0)
}

/** Parses a number; returns `otherwise` for `max` or a missing value. */
function numberOr(otherwise: number, text: string | undefined): number {
  const number = text === undefined ? Number.NaN : Number.parseInt(text, 10)
  return number >= 0 ? number : otherwise
}
