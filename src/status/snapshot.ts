import { added, counts, fields, flag, list, nullable, number, type Shaped, text, word } from '../base/data/shape.ts'
import { PEERS_MAX, TOOLCHAINS_MAX } from '../base/limits/limits.ts'
import { isSharingAdvice } from '../cache/miss-reason.ts'
import type { JobTotals } from '../execution/calls/job-log.ts'
import type { NodeDescription } from '../protocols/announcement.ts'
import { isLostList } from './lost-listing.ts'

// The data that `hg` and the HTTP service show. Each shape validates a reply and, through `Shaped`, defines its type.
// Absent values are null, so that every field appears in the JSON.

/** How a peer was found: by mDNS, at an address given with `--peer`, or because it connected to this node. */
export type FoundBy = 'mdns' | 'address' | 'member' | 'inbound'

/** One node of the mesh or near it, as the answering node sees it. `/workers` and `hg peers` are lists of these. */
export const isWorkerStatus = fields({
  name: text,
  version: text,
  id: text,
  /** False for a machine that is heard on the network but is no member. `hint` then says how it can join. */
  joined: flag,
  hint: added(text),
  arch: text,
  os: text,
  /** Compiles that it can run at once, is running, and has queued. */
  slots: number,
  running: number,
  queued: number,
  /** Cores in use by anything but our compiles. */
  load: number,
  freeMemoryBytes: number,
  /** `llvmMajor` is set for a clang that can serve as a compatible compiler. */
  toolchains: list(fields({ id: text, version: text, target: text, llvmMajor: added(number) }), TOOLCHAINS_MAX),
  /** Its compilers that fail its health check, if there are any. */
  withdrawn: added(list(fields({ id: text, version: text, llvmMajor: added(number), reason: text }), TOOLCHAINS_MAX)),
  /** How much of a peer's compiler that it is fetching has arrived; null if it fetches none. */
  fetchedPercent: nullable(number),
  /** Its current role; `coordinatorRole` is the configured preference. */
  role: word('coordinator', 'worker'),
  coordinator: flag,
  coordinatorRole: flag,
  sandboxed: flag,
  /** Whether its compiles for peers are failing; it accepts none until they work again. */
  failing: flag,
  /** Why it takes no work from others, such as `paused` or `on-battery`. Absent if there is no such reason. */
  unavailable: added(text),
  /** Round trip from the answering node; null for itself and before it was measured. */
  latencyMs: nullable(number),
  /** A `FoundBy`; null for the answering node. */
  foundBy: nullable(text),
  /** From the moment both nodes were running until it joined; null for the answering node. */
  foundInMs: nullable(number),
  upMs: number,
  cacheBytes: number,
  /** Whether it is the answering node. */
  self: flag,
})
export type WorkerStatus = Shaped<typeof isWorkerStatus>

/** All nodes of the mesh, including the answering node, and then any that have not joined. */
export const isWorkerList = list(isWorkerStatus, 2 * PEERS_MAX + 1)

/** What `hg node status` shows of the node on this machine. It includes the fields of `isFrozenStatus`. */
export const isNodeStatus = fields({
  name: text,
  id: text,
  version: text,
  pid: number,
  home: text,
  /** Milliseconds since 1970. */
  startedAt: number,
  /** The mesh and HTTP ports; 0 if not listening. */
  port: number,
  httpPort: number,
  httpHost: text,
  slots: number,
  running: number,
  queued: number,
  /** Always false. Scripts may check it. */
  meshOpen: flag,
  mdns: flag,
  /** Why compiles for peers are not sandboxed; null if they are. */
  sandboxMissing: nullable(text),
  coordinator: nullable(fields({ id: text, name: text })),
  /** Other nodes in the mesh, and the slots of all nodes together. */
  peers: number,
  meshSlots: number,
  /** Whether it exits when idle, like the nodes that builds start. */
  leavesWhenIdle: flag,
  /** Why it cannot compile for peers at present; null if it can. */
  failing: nullable(text),
  /** Why it takes no work from others, and when a pause ends by itself. */
  unavailable: added(text),
  pausedUntil: nullable(number),
  /** Set if it offers no slots because another user's node offers this machine's cores. */
  sharesCores: added(flag),
  /** Why it sends nothing to peers until the user acts, with the remedy; null if all is well. */
  unsafe: nullable(text),
})
export type NodeStatus = Shaped<typeof isNodeStatus>

/** What `/status` shows of the mesh. */
export const isMeshStatus = fields({
  node: fields({ id: text, name: text, version: text }),
  coordinator: nullable(fields({ id: text, name: text })),
  nodes: number,
  slots: number,
  running: number,
  queued: number,
})
export type MeshStatus = Shaped<typeof isMeshStatus>

/** How the compiles of one `hgbuild` ended. */
export const isBuildSummary = fields({
  compiles: number,
  /** Cache hits. */
  cached: number,
  /** The cache hits that were compiled ahead of time, when a file was saved. */
  ahead: added(number),
  /** The cache hits and remote compiles whose objects are from compatible compilers. */
  compatible: added(number),
  /** Calls that only link, and the cache hits among them. They are no compiles. */
  links: added(number),
  linksCached: added(number),
  /** Configure tests, and the cache hits among them. */
  probes: added(number),
  probesCached: added(number),
  /** With `--cache-commands`, the other commands of make and ninja, and the cache hits among them. */
  commands: added(number),
  commandsCached: added(number),
  /** The calls with several sources that ran locally as one. They are no compiles either. */
  unsplit: added(number),
  /** The compiles that began before the build asked for them. */
  startedEarly: added(number),
  /** The duration of the longest link with clang's full LTO. */
  serialLtoMs: added(number),
  /** Set for a long serial build that `--all-cores` would have helped. */
  leftCoresIdle: added(flag),
  /** The parts of `localReasons` whose cause is counted apart. */
  localCauses: added(counts),
  /** Whether a compile stayed local only because the setting `compatible` is off. */
  needsOptIn: added(flag),
  /** The advice for a compile that missed because of its directories. */
  sharing: added(isSharingAdvice),
  /** The machines that were lost while the build used them. */
  lost: added(isLostList),
  /** Remote compiles, by peer name. */
  byPlace: counts,
  /** Local compiles, by reason. */
  localReasons: counts,
  /** Milliseconds from the build's first call until this request. */
  ms: number,
})
export type BuildSummary = Shaped<typeof isBuildSummary>

/** What a node knows about itself that is not in its announcement. */
export type NodeFacts = Omit<NodeStatus, 'name' | 'slots' | 'running' | 'queued' | 'httpPort' | 'unavailable' | OfMesh>
type OfMesh = 'meshOpen' | 'coordinator' | 'peers' | 'meshSlots'

/** One node and its announcement. */
export interface SeenNode {
  readonly id: string
  readonly announcement: NodeDescription
  readonly latencyMs: number | undefined
  readonly foundBy?: FoundBy
  readonly foundInMs?: number | undefined
}

/** The mesh as one node sees it: itself first, the elected coordinator if there is one. */
export interface SeenMesh {
  readonly self: SeenNode
  readonly peers: readonly SeenNode[]
  readonly coordinator: string | undefined
}

/** The mesh as `/workers` lists it: the answering node first, the others by name. */
export function workerList({ self, peers, coordinator }: SeenMesh): readonly WorkerStatus[] {
  const others = peers.toSorted((a, b) => compare(a.announcement.name, b.announcement.name) || compare(a.id, b.id))
  return [self, ...others].map((node) => ({
    name: node.announcement.name,
    version: node.announcement.version,
    id: node.id,
    joined: true,
    arch: node.announcement.arch,
    os: node.announcement.os,
    slots: node.announcement.slots,
    running: node.announcement.running,
    queued: node.announcement.queued,
    load: round(node.announcement.loadByOthers, 2),
    freeMemoryBytes: node.announcement.freeMemoryBytes,
    toolchains: node.announcement.toolchains.map(({ compilesPartitions: _, ...toolchain }) => toolchain),
    ...(node.announcement.withdrawn?.length ? { withdrawn: node.announcement.withdrawn } : {}),
    fetchedPercent: node.announcement.fetchedPercent ?? null,
    role: node.id === coordinator ? 'coordinator' : 'worker',
    coordinator: node.id === coordinator,
    coordinatorRole: node.announcement.coordinatorRole,
    sandboxed: node.announcement.sandboxed,
    failing: node.announcement.failing,
    ...(node.announcement.unavailable && { unavailable: node.announcement.unavailable }),
    latencyMs: node === self || node.latencyMs === undefined ? null : round(node.latencyMs, 2),
    foundBy: node.foundBy ?? null,
    foundInMs: node.foundInMs === undefined ? null : Math.round(node.foundInMs),
    upMs: Math.round(node.announcement.upMs),
    cacheBytes: node.announcement.cacheBytes,
    self: node === self,
  }))
}

/** What `hg node status` shows. */
export function nodeStatus(facts: NodeFacts, mesh: SeenMesh): NodeStatus {
  const { name, slots, running, queued, httpPort, unavailable } = mesh.self.announcement
  return {
    ...facts,
    meshOpen: false,
    name,
    slots,
    running,
    queued,
    httpPort,
    ...(unavailable && { unavailable }),
    coordinator: coordinatorOf(mesh),
    peers: mesh.peers.length,
    meshSlots: sum([mesh.self, ...mesh.peers], 'slots'),
  }
}

/** What `/status` shows. */
export function meshStatus({ id, version }: Pick<NodeFacts, 'id' | 'version'>, mesh: SeenMesh): MeshStatus {
  const nodes = [mesh.self, ...mesh.peers]
  return {
    node: { id, name: mesh.self.announcement.name, version },
    coordinator: coordinatorOf(mesh),
    nodes: nodes.length,
    slots: sum(nodes, 'slots'),
    running: sum(nodes, 'running'),
    queued: sum(nodes, 'queued'),
  }
}

/**
 * The summary that `hgbuild` prints; all zeros for an unknown build. Every compile is in exactly one of `cached`,
 * `byPlace` and `localReasons`.
 */
export function buildSummary(totals: JobTotals | undefined, ms: number): BuildSummary {
  if (totals === undefined) return { compiles: 0, cached: 0, byPlace: {}, localReasons: {}, ms: Math.round(ms) }
  const { ahead, compatible, links, linksCached, serialLtoMs, needsOptIn, probes, probesCached } = totals
  const unsplit = totals.byReason.get('several-sources')
  return {
    compiles: totals.compiles,
    cached: totals.compilesCached,
    ...(ahead > 0 && { ahead }),
    ...(compatible > 0 && { compatible }),
    ...(links > 0 && { links, linksCached }),
    ...(probes > 0 && { probes, probesCached }),
    ...(unsplit && { unsplit }),
    ...(serialLtoMs !== undefined && { serialLtoMs }),
    ...(totals.startedEarly && { startedEarly: totals.startedEarly }),
    ...(totals.compilesByCause.size > 0 && { localCauses: Object.fromEntries(totals.compilesByCause) }),
    ...(totals.sharing && { sharing: totals.sharing }),
    ...(needsOptIn && { needsOptIn }),
    byPlace: Object.fromEntries(totals.compilesByPeer),
    localReasons: Object.fromEntries(totals.compilesByReason),
    ms: Math.round(ms),
  }
}

function coordinatorOf({ self, peers, coordinator }: SeenMesh): { readonly id: string; readonly name: string } | null {
  const node = [self, ...peers].find(({ id }) => id === coordinator)
  return node === undefined ? null : { id: node.id, name: node.announcement.name }
}

function sum(nodes: readonly SeenNode[], field: 'slots' | 'running' | 'queued'): number {
  return nodes.reduce((total, { announcement }) => total + announcement[field], 0)
}

function round(value: number, digits: number): number {
  return Number(value.toFixed(digits))
}

/** Compares by code units, so that the order does not depend on the locale. */
function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0
}
