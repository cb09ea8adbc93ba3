import { posix } from 'node:path'
import { isBelow } from '../base/paths/is-below.ts'
import type { BuildMemory } from '../look-ahead/ahead/build-memory.ts'
import type { PastReads } from '../look-ahead/ahead/past-compile.ts'
import {
  CHAINS_LISTED_MAX,
  HEADERS_LISTED_MAX,
  type HeaderCost,
  type HeaderDetails,
  type IncludeChain,
} from './header-listing.ts'
import type { History } from './history/history.ts'

export interface HeaderCostsComponents {
  readonly history: Pick<History, 'headerChanges'>
  /** Undefined if the node does not remember which files its compiles read. */
  readonly memory: Pick<BuildMemory, 'pastReads'> | undefined
}

/** Following the includes of more sources would hold up the node. */
const FOLLOWED_SOURCES_MAX = 500

const NO_READS: PastReads = { paths: new Map(), compiles: [] }

/** The headers in `folder`, or all of them. Those whose changes have cost most come first, and then those that would. */
export function rankHeaders({ history, memory }: HeaderCostsComponents, folder?: string): readonly HeaderCost[] {
  return [...costsOf(history, memory?.pastReads() ?? NO_READS).values()]
    .filter(({ path }) => folder === undefined || isBelow(path, folder))
    .sort(byCost)
    .slice(0, HEADERS_LISTED_MAX)
}

function byCost(a: HeaderCost, b: HeaderCost): number {
  return b.spentMs - a.spentMs || b.readersMs - a.readersMs || (a.path < b.path ? -1 : 1)
}

/** A header is named by its real path, or by the end of it, which finds the costliest. Null if no recent compile has read it. */
export function describeHeader(
  { history, memory }: HeaderCostsComponents,
  includesIn: IncludesIn,
  name: string,
): HeaderDetails | null {
  const reads = memory?.pastReads() ?? NO_READS
  const costs = costsOf(history, reads)
  const namesakes = [...costs.values()].filter(({ path }) => path.endsWith(`/${name}`))
  const header = costs.get(name) ?? namesakes.sort(byCost)[0]
  return header === undefined ? null : { header, chains: chainsTo(includesIn, header.path, reads) }
}

function costsOf(history: Pick<History, 'headerChanges'>, { paths, compiles }: PastReads): Map<string, HeaderCost> {
  const size = paths.keys().reduce((last, id) => Math.max(last, id), 0) + 1
  const [counts, times] = [new Uint32Array(size), new Float64Array(size)]
  for (const { source, costMs, files } of compiles) {
    for (const id of files.subarray(paths.get(files[0] ?? 0) === source ? 1 : 0)) {
      counts[id] = (counts[id] ?? 0) + 1
      times[id] = (times[id] ?? 0) + costMs
    }
  }
  const costs = new Map<string, HeaderCost>()
  for (const [id, path] of paths) {
    const [readers = 0, readersMs = 0] = [counts[id], times[id]]
    if (readers > 0) costs.set(path, { path, changes: 0, compiles: 0, spentMs: 0, readers, readersMs })
  }
  for (const changes of history.headerChanges())
    costs.set(changes.path, { readers: 0, readersMs: 0, ...costs.get(changes.path), ...changes })
  return costs
}

function chainsTo(includesIn: IncludesIn, header: string, { paths, compiles }: PastReads): readonly IncludeChain[] {
  const [id = -1] = paths.entries().find(([, path]) => path === header) ?? []
  const chainOf = includeChains(includesIn, header)
  const followed = compiles
    .filter(({ files }) => files.includes(id))
    .sort((a, b) => b.costMs - a.costMs)
    .slice(0, FOLLOWED_SOURCES_MAX)
    .flatMap(({ source, costMs, files }) => {
      const read = [...files].flatMap((each) => paths.get(each) ?? [])
      const through = chainOf(source, read)
      return through === undefined ? [] : { source, costMs, through }
    })
  const groups = Map.groupBy(followed, ({ through }) => through.join('\0'))
  const chains = groups.values().map((all) => ({
    through: all[0]?.through ?? [],
    sources: all.length,
    costMs: all.reduce((sum, { costMs }) => sum + costMs, 0),
    example: all[0]?.source ?? '',
  }))
  return [...chains].sort((a, b) => b.costMs - a.costMs).slice(0, CHAINS_LISTED_MAX)
}

/** The names in a file's `#include` directives. */
type IncludesIn = (path: string) => readonly string[]

/**
 * Makes a function that finds the shortest chain of includes from a source to `header`, for people to read. It takes the
 * files that the compile has read in place of a search path, and returns those between the source and the header.
 */
function includeChains(
  includesIn: IncludesIn,
  header: string,
): (source: string, files: readonly string[]) => string[] | undefined {
  const included = new Map<string, readonly string[]>()
  const namesIn = (path: string) => included.getOrInsertComputed(path, () => includesIn(path).map(posix.normalize))
  return (source, files) => {
    const byName = Map.groupBy(files, (path) => posix.basename(path))
    const chains = new Map<string, string[]>([[source, []]])
    for (const [file, chain] of chains) {
      for (const name of namesIn(file)) {
        const namesakes = byName.get(posix.basename(name)) ?? []
        const beside = posix.resolve(posix.dirname(file), name)
        const ending = `/${name.replace(/^(?:\.\.\/)+/, '')}`
        const found = namesakes.includes(beside) ? beside : namesakes.find((path) => path.endsWith(ending))
        if (found === header) return chain
        if (found !== undefined && !chains.has(found)) chains.set(found, [...chain, found])
      }
    }
    return undefined
  }
}
