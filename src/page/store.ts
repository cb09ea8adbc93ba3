import { ACTIVITY_SPAN_MS } from '../base/limits/limits.ts'
import type { NodeActivity } from '../status/activity.ts'
import type { LiveNews } from '../status/live-feed.ts'
import type { LostPeer } from '../status/lost-listing.ts'
import type { WorkerStatus } from '../status/snapshot.ts'

/** The page's state of the mesh. */
export interface MeshView {
  /** By the clock of the node that serves the page. */
  readonly now: number
  readonly nodes: readonly WorkerStatus[]
  /** The machines that have not joined. */
  readonly nearby: readonly WorkerStatus[]
  readonly lost: readonly LostPeer[]
  /** By the id of the client node. */
  readonly activity: ReadonlyMap<string, NodeActivity>
  /** The ids of the nodes that the last event has activity of. */
  readonly answered: ReadonlySet<string>
}

export const NOTHING_YET: MeshView = {
  now: 0,
  nodes: [],
  nearby: [],
  lost: [],
  activity: new Map(),
  answered: new Set(),
}

/** The most jobs kept per node: an hour of a large build. */
const JOBS_MAX = 60_000

/** Applies an event: new jobs are appended, all else is replaced. The work of departed nodes stays for an hour. */
export function withNews(mesh: MeshView, { now, nodes, lost, activity }: LiveNews): MeshView {
  const known = new Map(mesh.activity)
  const answered = new Set(activity.map(({ id }) => id))
  for (const news of activity) known.set(news.id, merged(known.get(news.id), news))
  for (const [id, old] of known) {
    if (answered.has(id)) continue
    const isMember = nodes.some((node) => node.id === id)
    const builds = old.builds
      .map((build) => (isMember || build.endedAt !== null ? build : { ...build, endedAt: old.now, endUnknown: true }))
      .filter(({ endedAt }) => (endedAt ?? now) > now - ACTIVITY_SPAN_MS)
    const jobs = recent(old.jobs, now)
    if (isMember || jobs.length + builds.length > 0) known.set(id, { ...old, running: [], jobs, builds })
    else known.delete(id)
  }
  return { now, ...byMembership(nodes), lost, activity: known, answered }
}

/** What is still known of the nodes that no longer answer. */
export function lastSeen({ activity, answered }: MeshView): readonly NodeActivity[] {
  return [...activity.values()].filter(({ id }) => !answered.has(id))
}

function merged(old: NodeActivity | undefined, news: NodeActivity): NodeActivity {
  const last = old?.jobs.at(-1)?.id ?? 0
  const added = news.jobs.filter(({ id = 0 }) => id > last)
  return { ...news, jobs: recent([...(old?.jobs ?? []), ...added], news.now) }
}

function recent(jobs: NodeActivity['jobs'], now: number): NodeActivity['jobs'] {
  const first = jobs.findIndex(({ startedAt }) => startedAt > now - ACTIVITY_SPAN_MS)
  return first === 0 && jobs.length <= JOBS_MAX ? jobs : jobs.slice(first < 0 ? jobs.length : first).slice(-JOBS_MAX)
}

export function byMembership(all: readonly WorkerStatus[]): Pick<MeshView, 'nodes' | 'nearby'> {
  return { nodes: all.filter(({ joined }) => joined), nearby: all.filter(({ joined }) => !joined) }
}
