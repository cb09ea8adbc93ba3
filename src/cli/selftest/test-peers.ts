import { setMaxListeners } from 'node:events'
import { DeadlineError, withDeadline } from '../../base/async/deadline.ts'
import { Slots } from '../../base/async/slots.ts'
import type { WorkerStatus } from '../../status/snapshot.ts'
import type { UnreachedPeer } from '../../status/unreached.ts'
import {
  CheckError,
  type CompileCheck,
  checkCache,
  checkLatency,
  checkProgram,
  checkSyntaxError,
  checkTarget,
  type PeerCheck,
  prepareProgram,
} from './compile-checks.ts'
import { CompilerWait } from './compiler-wait.ts'
import { peerLost, unavailable } from './explanations.ts'
import type { LocalCompiler } from './local-compiler.ts'
import { checkDiscovery, checkListed, type MeshCheckComponents, nextHeartbeat } from './mesh-checks.ts'
import {
  type Cell,
  fail,
  fillColumn,
  type PeerReport,
  type Problem,
  platformName,
  type ReportRow,
  ROW_TITLES,
  skip,
} from './report.ts'
import { helloProgram, largeProgram, manyFilesProgram, simpleProgram, type TestProgram } from './sources.ts'

export interface TestPeersComponents extends MeshCheckComponents {
  readonly workspace: PeerCheck['workspace']
}

export interface TestPeersInit {
  readonly self: WorkerStatus
  readonly peers: readonly WorkerStatus[]
  readonly unreached: readonly UnreachedPeer[]
  /** Or why this machine has none. */
  readonly compiler: LocalCompiler | Problem
  readonly marker: string
}

/** One peer while it is tested. */
interface Column {
  peer: WorkerStatus
  readonly prefix: string
  readonly cells: Partial<Record<ReportRow, Cell>>
  /** Once set, the cell of all remaining rows: a dead peer is waited for only once. */
  rest?: Cell | undefined
  /** Once set, the cell of all remaining rows that need this machine's compiler. */
  mismatch?: Cell
  /** Whether it lacks this machine's compiler, and is tested with a compatible one. */
  compatible: boolean
}

type CompileRow = { readonly row: ReportRow; readonly peersAtOnce?: number } & (
  | { readonly program: (marker: string) => TestProgram }
  | { readonly withCompiler: (check: CompileCheck) => Promise<Cell> }
  | { readonly withoutCompiler: (check: PeerCheck) => Promise<Cell> }
)

const PEERS_AT_ONCE = 8

const COMPILE_ROWS: readonly CompileRow[] = [
  { row: 'simple', program: simpleProgram },
  { row: 'stdio', program: helloProgram },
  { row: 'target', withoutCompiler: checkTarget },
  { row: 'cache', withCompiler: checkCache },
  { row: 'large', program: largeProgram },
  { row: 'many', peersAtOnce: 3, program: manyFilesProgram }, // Each is 100 processes on this machine.
  { row: 'syntaxError', withCompiler: checkSyntaxError },
  { row: 'latency', peersAtOnce: 1, withCompiler: checkLatency }, // Others would distort the times.
]

/** For a peer that sends heartbeats and no results. An overloaded Windows machine needs minutes for the 100 files. */
const CHECK_MAX_MS = 60_000
const MANY_FILES_MAX_MS = 300_000
/** Without a terminal, each count is a line of its own. */
const PROGRESS_MS = 2_000
const LACKS_COMPILER = ['no-toolchain', 'toolchain-in-transit']

/** Fills one column for each connected peer, row by row. */
export async function testPeers(
  components: TestPeersComponents,
  init: TestPeersInit,
  signal: AbortSignal,
): Promise<readonly PeerReport[]> {
  const columns = init.peers.map(
    (peer, index): Column => ({ peer, prefix: `p${index + 1}-`, cells: {}, compatible: false }),
  )
  components.progress(ROW_TITLES.connectivity)
  await forEachColumn(columns, PEERS_AT_ONCE, signal, (column) => testConnection(components, init, column, signal))
  for (const row of COMPILE_ROWS) {
    if (columns.every(({ rest }) => rest !== undefined)) break
    components.progress(ROW_TITLES[row.row])
    const check = withProgress(components, ROW_TITLES[row.row], rowCheck(components, init, row, signal))
    const maxMs = row.row === 'many' ? MANY_FILES_MAX_MS : CHECK_MAX_MS
    await forEachColumn(columns, row.peersAtOnce ?? PEERS_AT_ONCE, signal, async (column) => {
      const known = column.rest ?? ('withoutCompiler' in row ? undefined : column.mismatch)
      column.cells[row.row] = known ?? (await testCell(components, init, column, { check, maxMs }, signal))
    })
  }
  return columns.map(({ peer, cells, rest }) => ({
    name: peer.name,
    id: peer.id,
    platform: platformName(peer),
    version: peer.version,
    checks: fillColumn(cells, rest ?? skip(peerLost(peer.name))),
  }))
}

async function forEachColumn(
  columns: readonly Column[],
  atOnce: number,
  signal: AbortSignal,
  work: (column: Column) => Promise<void>,
): Promise<void> {
  const slots = new Slots(atOnce)
  await Promise.all(
    columns.map(async (column) => {
      const slot = await slots.acquire(signal)
      await work(column).finally(slot.release)
    }),
  )
}

async function testConnection(
  components: TestPeersComponents,
  { unreached }: TestPeersInit,
  column: Column,
  signal: AbortSignal,
): Promise<void> {
  const isAlive = await refresh(components, column, signal)
  const { peer, cells } = column
  cells.connectivity = isAlive ? await checkListed(components, peer, signal) : fail(peerLost(peer.name))
  cells.discovery = checkDiscovery(peer, { mdns: components.node.status.mdns, unreached })
}

/** Updates a column from the peer's next heartbeat, and returns whether one arrived. */
async function refresh(components: MeshCheckComponents, column: Column, signal: AbortSignal): Promise<boolean> {
  const peer = await nextHeartbeat(components, column.peer.id, signal)
  column.peer = peer ?? column.peer
  column.rest = peer === undefined ? skip(peerLost(column.peer.name)) : unavailable(peer)
  return peer !== undefined
}

/** Makes a row that takes long count its compiles. */
export function withProgress(
  { clock, progress }: Pick<TestPeersComponents, 'clock' | 'progress'>,
  title: string,
  check: (check: PeerCheck) => Promise<Cell>,
): (check: PeerCheck) => Promise<Cell> {
  let shownAt = clock.now()
  return (given) => {
    const onCompiled = (count: number, of: number) => {
      if (count === of || clock.now() - shownAt < PROGRESS_MS) return
      shownAt = clock.now()
      progress(`${title} (${count} of ${of} on ${given.peer.name})`)
    }
    return check({ ...given, onCompiled })
  }
}

function rowCheck(
  { workspace }: TestPeersComponents,
  { compiler, marker }: TestPeersInit,
  row: CompileRow,
  signal: AbortSignal,
): (check: PeerCheck) => Promise<Cell> {
  if ('withoutCompiler' in row) return row.withoutCompiler
  if ('reason' in compiler) return async () => fail(compiler)
  if ('withCompiler' in row) return (check) => row.withCompiler({ ...check, compiler })
  const program = row.program(marker)
  let prepared: Promise<void> | undefined
  return async (check) => {
    prepared ??= prepareProgram({ workspace, compiler, signal }, program)
    await prepared
    return checkProgram({ ...check, compiler }, program)
  }
}

/** Runs one check. After a failure, the state of the peer may explain it better than the check can. */
async function testCell(
  components: TestPeersComponents,
  init: TestPeersInit,
  column: Column,
  { check, maxMs }: { readonly check: (check: PeerCheck) => Promise<Cell>; readonly maxMs: number },
  signal: AbortSignal,
): Promise<Cell> {
  const { clock, workspace } = components
  const { self, compiler, marker } = init
  const wait = new CompilerWait(components, self)
  for (;;) {
    let cell: Cell
    let error: unknown
    try {
      cell = await withDeadline(clock, maxMs, signal, (deadline) => {
        setMaxListeners(0, deadline) // One for each of 100 compiles.
        const { peer, prefix, compatible } = column
        return check({ workspace, peer, prefix, compatible, marker, signal: deadline })
      })
    } catch (thrown) {
      if (!(thrown instanceof CheckError || thrown instanceof DeadlineError)) throw thrown
      error = thrown
      cell = fail(thrown instanceof CheckError ? thrown.reason.problem : tooSlow(column.peer.name, maxMs))
    }
    if (cell.status !== 'fail') return cell
    if (!(await refresh(components, column, signal))) return fail(peerLost(column.peer.name))
    if (column.rest !== undefined) return column.rest
    const { peer } = column
    if (error instanceof DeadlineError) column.rest = skip(tooSlow(peer.name, maxMs))
    const local = error instanceof CheckError ? error.reason.local : undefined
    if (local === undefined || !LACKS_COMPILER.includes(local.reason) || 'reason' in compiler) return cell
    const next = await wait.next(peer, { compiler, local, compatible: column.compatible })
    if (next === 'compatible') column.compatible = true
    else if (next !== 'again') {
      column.mismatch = fail(next)
      return column.mismatch
    }
  }
}

function tooSlow(name: string, maxMs: number): Problem {
  return {
    reason: `${name} is connected, but did not finish a check within ${maxMs / 1000} s`,
    remedy: `see whether it is busy (\`hg peers\`), and \`hg node logs\` on ${name}`,
  }
}
