/** The rows of the table in order: their keys in `--json`, and their titles. */
export const ROW_TITLES = {
  connectivity: 'connectivity',
  discovery: 'discovery',
  simple: 'simple C file',
  stdio: '#include <stdio.h>',
  target: '--target',
  cache: 'cache',
  large: 'source over 1 MB',
  many: '100 files at once',
  syntaxError: 'syntax error',
  latency: 'latency',
} as const

export type ReportRow = keyof typeof ROW_TITLES

export const ROWS = Object.keys(ROW_TITLES) as readonly ReportRow[]

/** What is wrong, and what to do about it. */
export interface Problem {
  readonly reason: string
  readonly remedy: string
}

/** The result of one check on one peer. `detail` is short enough for a table. */
export type Cell =
  | { readonly status: 'pass'; readonly detail?: string; readonly remoteMs?: number; readonly localMs?: number }
  | ({ readonly status: 'fail' | 'skip' } & Problem)

/** One column. A peer that was seen but never reached has no id and no platform. */
export interface PeerReport {
  readonly name: string
  readonly id: string | null
  readonly platform: string | null
  readonly version: string | null
  readonly checks: Readonly<Record<ReportRow, Cell>>
}

/** Clean builds of a project with and without `hgbuild`. */
export interface ProjectReport {
  readonly directory: string
  readonly command: readonly string[]
  readonly plainMs: readonly number[]
  readonly hgbuildMs: readonly number[]
  /** The median of `plainMs` divided by the median of `hgbuildMs`. */
  readonly speedup: number
  /** Where the compiles ran in the `hgbuild` run with the median time; this machine first. */
  readonly compiles: readonly { readonly machine: string; readonly local: boolean; readonly count: number }[]
  /** Why compiles of that run stayed on this machine, by reason code. */
  readonly localReasons: Readonly<Record<string, number>>
}

/** What `hg selftest --json` prints; the table is made from it. */
export interface Report {
  readonly passed: boolean
  readonly node: {
    readonly name: string
    readonly platform: string
    readonly version: string
    /** Null if this machine has no working C compiler. */
    readonly compiler: string | null
  }
  readonly peers: readonly PeerReport[]
  /** Whether this machine's linker passed the probe for the link cache. Absent unless it links Mach-O. */
  readonly linkCache?: Cell | undefined
  /** Whether its compiler may preprocess several sources in one process. Absent unless that is a clang. */
  readonly groups?: Cell | undefined
  /** Whether a repeated build starts without Node.js. Absent on Windows. */
  readonly nativeStart?: Cell | undefined
  /** Failures that belong to no peer, such as having none. */
  readonly problems: readonly Problem[]
  readonly project: ProjectReport | null
  readonly ms: number
}

export function pass(detail?: string): Cell {
  return detail === undefined ? { status: 'pass' } : { status: 'pass', detail }
}

export function fail({ reason, remedy }: Problem): Cell {
  return { status: 'fail', reason, remedy }
}

export function skip({ reason, remedy }: Problem): Cell {
  return { status: 'skip', reason, remedy }
}

/** A whole column: `cells`, and `rest` in every other row. */
export function fillColumn(cells: Partial<Record<ReportRow, Cell>>, rest: Cell): PeerReport['checks'] {
  return Object.fromEntries(ROWS.map((row) => [row, cells[row] ?? rest])) as PeerReport['checks']
}

export function countCells(peers: readonly PeerReport[], status: Cell['status']): number {
  return peers.flatMap(({ checks }) => Object.values(checks)).filter((cell) => cell.status === status).length
}

const SYSTEM_NAMES: ReadonlyMap<string, string> = new Map([
  ['darwin', 'macOS'],
  ['linux', 'Linux'],
  ['win32', 'Windows'],
])

/** `macOS arm64`, from the names that Node.js uses. */
export function platformName({ os, arch }: { readonly os: string; readonly arch: string }): string {
  return `${SYSTEM_NAMES.get(os) ?? os} ${arch}`
}

/** The middle value; of an even number of values, the higher of the two. */
export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN
}
