import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import type { Row, Tables } from '../../base/state/tables.ts'
import type { JobRecord } from '../../execution/calls/job-log.ts'
import type { BuildStatus } from './builds.ts'

/** The totals of one build's calls. `byPeer` names at most PEERS_MAX peers. */
type Sums = Pick<BuildStatus, 'compiles' | 'remote' | 'cached' | 'here' | 'byPeer' | 'costMs'> & {
  readonly savedCpuMs: number
}

const NO_CALLS: Sums = { compiles: 0, remote: 0, cached: 0, here: 0, byPeer: {}, costMs: 0, savedCpuMs: 0 }

/** More builds than the web page lists. */
const CACHED_BUILDS_MAX = 512

/** Caches and updates the totals of recently queried builds, which the live feed requests every second. */
export class BuildSums {
  readonly #tables: Tables
  readonly #sums = lruCache<string, Sums>(CACHED_BUILDS_MAX)

  constructor(tables: Tables) {
    this.#tables = tables
  }

  of(build: string): Sums {
    const query =
      'SELECT at, name, total(compile) AS compiles, total(cost_ms) AS ms FROM jobs WHERE build = ? GROUP BY at, name'
    const withRow = (sums: Sums, { at, name, compiles, ms }: Row) =>
      withCalls(sums, String(at), String(name), Number(compiles), Number(ms))
    return getOrInsert(this.#sums, build, () => this.#tables.all(query, build).reduce(withRow, NO_CALLS))
  }

  add({ build = '', compile, place }: JobRecord, costMs: number): void {
    const known = this.#sums.get(build)
    const [at, name] = place.at === 'local' ? ['here', ''] : [place.at, place.name]
    if (known !== undefined) this.#sums.set(build, withCalls(known, at, name, Number(compile), costMs))
  }
}

/** Adds calls that ran at one place. */
function withCalls(sums: Sums, at: string, name: string, compiles: number, costMs: number): Sums {
  const { byPeer } = sums
  const before = Object.hasOwn(byPeer, name) ? byPeer[name] : undefined
  const isListed = at === 'peer' && compiles > 0 && (before !== undefined || Object.keys(byPeer).length < PEERS_MAX)
  return {
    compiles: sums.compiles + compiles,
    remote: sums.remote + (at === 'peer' ? compiles : 0),
    cached: sums.cached + (at === 'cache' ? compiles : 0),
    here: sums.here + (at === 'here' ? compiles : 0),
    byPeer: isListed ? { ...byPeer, [name]: (before ?? 0) + compiles } : byPeer,
    costMs: sums.costMs + costMs,
    savedCpuMs: sums.savedCpuMs + (at === 'here' ? 0 : costMs),
  }
}
