import type { Clock } from '../../base/clock.ts'
import { messageOf } from '../../base/errors.ts'
import type { WorkerStatus } from '../../status/snapshot.ts'
import { DEAF, KEPT_OUT, type UnreachedPeer } from '../../status/unreached.ts'
import { elapsed } from '../terminal/wording.ts'
import { type LocalNode, workersUrl } from './local-node.ts'
import { type Cell, fail, fillColumn, type PeerReport, type Problem, pass, platformName, skip } from './report.ts'

export interface MeshCheckComponents {
  readonly clock: Clock
  readonly node: LocalNode
  /** Hears what is tested next. */
  readonly progress: (step: string) => void
}

/** Whether this node uses mDNS, and whom it has found but not reached. */
interface Search {
  readonly mdns: boolean
  readonly unreached: readonly UnreachedPeer[]
}

/** Peers send a heartbeat every second while they are watched, and the node gives up on one after ten. */
const HEARTBEAT_MAX_MS = 10_000
const POLL_MS = 200
/** The coordinator, whose view `/workers` shows, may learn of a new peer a little later than this node. */
const LISTED_MAX_MS = 3_000

/** Waits for a peer's next heartbeat and returns its status then; undefined if none arrives. */
export async function nextHeartbeat(
  { clock, node }: MeshCheckComponents,
  id: string,
  signal: AbortSignal,
): Promise<WorkerStatus | undefined> {
  const until = clock.now() + HEARTBEAT_MAX_MS
  const look = async () => (await node.workers()).find((worker) => worker.id === id)
  const before = await look()
  while (before !== undefined && clock.now() < until) {
    await clock.sleep(POLL_MS, signal)
    const now = await look()
    if (now?.upMs !== before.upMs) return now // Each heartbeat carries the peer's uptime.
  }
  return undefined
}

/** The connectivity cell of a peer whose heartbeats arrive. */
export async function checkListed(
  { clock, node }: MeshCheckComponents,
  { id, name, latencyMs }: WorkerStatus,
  signal: AbortSignal,
): Promise<Cell> {
  const url = workersUrl(node.status)
  const until = clock.now() + LISTED_MAX_MS
  do {
    const listed = await node.workersPage().catch(messageOf)
    if (typeof listed === 'string') {
      return fail({ reason: `${url} cannot be read: ${listed}`, remedy: 'see `hg node status` and `hg node logs`' })
    }
    if (listed.some((worker) => worker.id === id))
      return pass(latencyMs === null ? undefined : `ping ${latencyMs.toFixed(1)} ms`)
    await clock.sleep(POLL_MS, signal)
  } while (clock.now() < until)
  return fail({
    reason: `${name} is connected to this machine but missing at ${url}: the coordinator, whose view that is, does not reach it`,
    remedy: `run \`hg doctor\` on ${name} and on the coordinator, which \`hg peers\` names; every pair of nodes must be able to connect`,
  })
}

/** Only a fault on this machine fails the cell: a peer's own choice to run without mDNS cannot be told from here. */
export function checkDiscovery({ name, foundBy, foundInMs }: WorkerStatus, { mdns, unreached }: Search): Cell {
  if (foundBy === 'mdns') return pass(typeof foundInMs === 'number' ? `mDNS, ${elapsed(foundInMs)}` : 'mDNS')
  if (!mdns) return skip(MDNS_OFF)
  const remedy = `to test discovery, run ${name} with mDNS on the same network, and let UDP port 5353 in on both machines`
  if (foundBy === 'address') return skip({ reason: `${name} was joined with \`--peer\``, remedy })
  if (foundBy === 'member') return skip({ reason: `${name} was passed on by another member`, remedy })
  const deaf = unreached.find(({ reason }) => reason === DEAF)
  if (deaf !== undefined) return fail(problemOf(deaf))
  return skip({
    reason: `${name} connected by itself and does not answer mDNS: it uses \`--peer\` or \`--no-mdns\``,
    remedy,
  })
}

const MDNS_OFF: Problem = {
  reason: 'mDNS is switched off on this machine',
  remedy: 'to test discovery, restart the node without `--no-mdns` and HG_MDNS=off',
}

/** Columns for the nodes that were seen or named but are not in the mesh. */
export function unreachedColumns(unreached: readonly UnreachedPeer[], peers: number): readonly PeerReport[] {
  return unreached
    .filter(({ reason }) => reason !== DEAF && reason !== KEPT_OUT) // Those are about this node.
    .map((entry) => {
      const problem = problemOf(entry)
      // Next to a working mesh, a node with another key is most likely a neighbour's.
      const connectivity = entry.reason === 'other-key' && peers > 0 ? skip(problem) : fail(problem)
      const wasSeen = entry.name !== null || entry.reason === 'other-key' // Only mDNS reveals either.
      const checks = fillColumn({ connectivity, ...(wasSeen && { discovery: pass('mDNS') }) }, skip(problem))
      return { name: entry.name ?? entry.address, id: null, platform: null, version: entry.version, checks }
    })
}

/** The column of a peer that joined after the test had begun. */
export function latecomerColumn(peer: WorkerStatus): PeerReport {
  const { name, id, version = null } = peer
  const late = skip({ reason: `${name} joined after the test had begun`, remedy: 'run `hg selftest` again' })
  return { name, id, platform: platformName(peer), version, checks: fillColumn({}, late) }
}

/** Why there is not a single column. */
export function noPeers({ mdns, unreached }: Search): Problem {
  const deaf = unreached.find(({ reason }) => reason === DEAF)
  if (deaf !== undefined) return problemOf(deaf)
  return mdns
    ? {
        reason: 'no other machine was found',
        remedy:
          'run `hg node start` on another machine on this network. If one runs already, run `hg doctor` on both, or join it by address: `hg node start --peer HOST:9000`',
      }
    : {
        reason: 'no other machine is connected, and mDNS is switched off',
        remedy: 'restart the node with mDNS, or with `--peer HOST:9000`',
      }
}

function problemOf({ problem, hint }: UnreachedPeer): Problem {
  return { reason: problem, remedy: hint }
}
