import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import type { Tables } from '../../base/state/tables.ts'
import type { JobRecord } from '../../execution/calls/job-log.ts'

/** The totals of one build's calls. */
export interface BuildSums {
  /** All compiles, then the remote ones, the cache hits and the local ones. */
  readonly compiles: number
  readonly remote: number
  readonly cached: number
  readonly here: number
  /** The remote compiles, by the names of at most PEERS_MAX peers. */
  readonly byPeer: Readonly<Record<string, number>>
  /** The single-core time that all calls took, or would have taken locally. */
  readonly costMs: number
  /** The part of it that ran on peers or came from the cache. */
  readonly helpedMs: number
}

/** More builds than the web page lists. */
const CACHED_BUILDS_MAX = 512

/** Caches and updates the totals of recently queried builds, which the live feed requests every second. */
export class BuildSumsCache {
  readonly #sums = lruCache<string, BuildSums>(CACHED_BUILDS_MAX)

  /** Returns a build's totals; `read` computes them if they are not cached. */
  of(build: string, read: () => BuildSums): BuildSums {
    return getOrInsert(this.#sums, build, read)
  }

  add({ build, compile, place }: Pick<JobRecord, 'build' | 'compile' | 'place'>, costMs: number): void {
    const known = build === undefined ? undefined : this.#sums.get(build)
    if (build === undefined || known === undefined) return
    const { at } = place
    const one = (isCounted: boolean) => Number(compile && isCounted)
    this.#sums.set(build, {
      compiles: known.compiles + one(true),
      remote: known.remote + one(at === 'peer'),
      cached: known.cached + one(at === 'cache'),
      here: known.here + one(at === 'local'),
      byPeer: compile && at === 'peer' ? withCompileOn(known.byPeer, place.name) : known.byPeer,
      costMs: known.costMs + costMs,
      helpedMs: known.helpedMs + (at === 'local' ? 0 : costMs),
    })
  }
}

/** Computes a build's totals from its recorded calls. */
export function selectSums(tables: Tables, build: string): BuildSums {
  const [row] = tables.all(
    `SELECT total(compile) AS compiles, total(compile AND at = 'peer') AS remote,
    total(compile AND at = 'cache') AS cached, total(compile AND at = 'here') AS here, total(cost_ms) AS costMs,
    total(cost_ms * (at != 'here')) AS helpedMs FROM jobs WHERE build = ?`,
    build,
  )
  const peers = tables.all(
    `SELECT name, count(*) AS count FROM jobs WHERE build = ? AND compile AND at = 'peer' GROUP BY name LIMIT ?`,
    build,
    PEERS_MAX,
  )
  const sum = (name: keyof BuildSums) => Number(row?.[name])
  return {
    compiles: sum('compiles'),
    remote: sum('remote'),
    cached: sum('cached'),
    here: sum('here'),
    byPeer: Object.fromEntries(peers.map(({ name, count }) => [String(name), Number(count)])),
    costMs: sum('costMs'),
    helpedMs: sum('helpedMs'),
  }
}

function withCompileOn(byPeer: BuildSums['byPeer'], name: string): BuildSums['byPeer'] {
  if (Object.hasOwn(byPeer, name)) return { ...byPeer, [name]: (byPeer[name] ?? 0) + 1 }
  return Object.keys(byPeer).length < PEERS_MAX ? { ...byPeer, [name]: 1 } : byPeer
}
