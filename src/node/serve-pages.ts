import { remoteUser, type TcpConnection } from '../base/system/tcp-user.ts'
import { userId } from '../base/system/user-id.ts'
import { STATUS_PROTOCOL } from '../protocols/status.ts'
import type { Coordinator } from '../scheduler/peers/election.ts'
import { activityPages, headersPage, metricsPage } from '../status/activity-pages.ts'
import type { OwnPages } from '../status/forward.ts'
import { type MeshPage, meshPage, statusHandler } from '../status/forward.ts'
import { gateway } from '../status/gateway/gateway.ts'
import type { HeaderCostsComponents } from '../status/header-costs.ts'
import { startStatusServer } from '../status/http.ts'
import { LiveFeed } from '../status/live-feed.ts'
import type { MetricsComponents } from '../status/metrics.ts'
import { pageFiles } from '../status/page-files.ts'
import type { shareActivity } from './make-history.ts'
import type { NodeBasics } from './node-basics.ts'
import type { NodeParts } from './node-parts.ts'
import { ensureHttpToken } from './settings/http-token.ts'

export interface PagesParts extends NodeParts {
  readonly coordinator: Coordinator
  readonly own: OwnPages
  readonly activity: ReturnType<typeof shareActivity>
  readonly headers: HeaderCostsComponents
  readonly metrics: MetricsComponents
  /** Called when another tool uses the cache. */
  readonly used: () => void
}

/** Serves the status pages to peers and over HTTP, and the cache to other tools. Returns the HTTP port. */
export async function servePages(
  { clock, random, log, settings, stateDirectory, version, stops }: NodeBasics,
  parts: PagesParts,
): Promise<number> {
  const { mesh, sessions, coordinator, own, used, metrics, pageFolder } = parts
  const { entries } = parts.shared
  const { forPages: activity, isPageLocal } = parts.activity
  mesh.handle(STATUS_PROTOCOL, statusHandler({ clock, own }))
  const other = () => (coordinator.serving ? undefined : coordinator.current)
  const page = (path: keyof OwnPages): Promise<MeshPage> =>
    meshPage({ clock, log, sessions, own, coordinator: other }, path)
  const feed = new LiveFeed({ clock, activity, nodes: own['/workers'], lost: () => parts.lost.missing() })
  stops.add(() => feed.stop())
  const headers = headersPage(isPageLocal ? parts.headers : undefined)
  const forPeople = [pageFiles(pageFolder), activityPages({ clock, activity, feed }), metricsPage(metrics), headers]
  const forTools = settings.cacheHttp === 'off' ? [] : [gateway({ entries, used }, { audience: settings.cacheHttp })]
  const also = [...forPeople, ...forTools]
  const access = { token: await ensureHttpToken(random, stateDirectory), isOwnConnection }
  const server = await startStatusServer(
    { page, version, access, also, log },
    { host: settings.httpHost, port: settings.httpPort },
  )
  stops.add(() => server.stop())
  stops.add(() => entries.stop()) // Aborts requests in flight.
  return server.port
}

/** Root counts too, since it can read the token. Only Linux tells who has connected. */
async function isOwnConnection(connection: TcpConnection): Promise<boolean> {
  const user = process.platform === 'linux' ? await remoteUser(connection) : undefined
  return user !== undefined && (user === 0 || user === userId())
}
