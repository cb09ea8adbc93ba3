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
}

export const NOTHING_YET: MeshView = { now: 0, nodes: [], nearby: [], lost: [], activity: new Map() }

/** The most jobs kept per node: an hour of a large build. */
const JOBS_MAX = 60_000

/** Applies an event: new jobs are appended, all else is replaced. Jobs of departed nodes stay for an hour. */
export function withNews(mesh: MeshView, { now, nodes, lost, activity }: LiveNews): MeshView {
  const known = new Map(mesh.activity)
  const heard = new Set(activity.map(({ id }) => id))
  for (const news of activity) known.set(news.id, merged(known.get(news.id), news))
  for (const [id, old] of known) {
    if (heard.has(id)) continue
    const jobs = recent(old.jobs, now)
    if (jobs.length > 0 || nodes.some((node) => node.id === id)) known.set(id, { ...old, running: [], jobs })
    else known.delete(id)
  }
  return { now, ...byMembership(nodes), lost, activity: known }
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
