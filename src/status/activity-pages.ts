import type { FastifyPluginAsync } from 'fastify'
import type { Clock } from '../base/clock.ts'
import { ACTIVITY_JOBS_MAX, HISTORY_JOBS_MAX_MS } from '../base/limits/limits.ts'
import type { MeshBuilds, MeshJobs, NodeActivity } from './activity.ts'
import { type HeaderCostsComponents, rankHeaders } from './header-costs.ts'
import { PUBLIC } from './http-access.ts'
import { endOf } from './job-listing.ts'
import type { LiveFeed } from './live-feed.ts'
import type { MeshActivity } from './mesh-activity.ts'
import type { MetricsComponents } from './metrics.ts'

export interface ActivityPagesComponents {
  readonly clock: Pick<Clock, 'wallTime'>
  readonly activity: Pick<MeshActivity, 'since' | 'build' | 'job'>
  readonly feed: Pick<LiveFeed, 'watch'>
}

const NEWS_HELD_MAX_BYTES = 16 * 2 ** 20

/** The default number of jobs that `/jobs` lists. */
const JOBS_LISTED = 1_000

/** Serves the activity of the whole mesh: `/jobs`, `/builds` and `/events`. */
export function activityPages({ clock, activity, feed }: ActivityPagesComponents): FastifyPluginAsync {
  return async (app) => {
    app.get<{ Querystring: { last?: string } }>('/jobs', async ({ query: { last } }, reply) => {
      const count = last === undefined ? JOBS_LISTED : Number(last)
      if (!Number.isInteger(count) || count < 1 || count > ACTIVITY_JOBS_MAX) {
        return reply.code(400).send({ error: `last must be a number from 1 to ${ACTIVITY_JOBS_MAX}` })
      }
      return jobsOfAll(await activity.since(0)).slice(-count)
    })

    app.get('/builds', async (): Promise<MeshBuilds> => {
      const nodes = await activity.since(clock.wallTime() - HISTORY_JOBS_MAX_MS)
      return nodes
        .flatMap(({ name, builds }) => builds.map((build) => ({ node: name, ...build })))
        .sort((a, b) => b.startedAt - a.startedAt || (a.id < b.id ? -1 : 1))
    })

    app.get<{ Params: { id: string } }>('/builds/:id', async ({ params: { id } }, reply) => {
      const page = /^[\w-]{1,40}$/.test(id) ? await activity.build(id) : null
      return page ?? reply.code(404).send({ error: 'build not found' })
    })

    app.get<{ Params: { node: string; id: string } }>('/jobs/:node/:id', async ({ params: { node, id } }, reply) => {
      const page = /^\d{1,15}$/.test(id) ? await activity.job(node, Number(id)) : null
      return page ?? reply.code(404).send({ error: 'job not found' })
    })

    app.get('/events', async (request, reply) => {
      const { raw } = reply
      const end = await feed.watch((news) => {
        if (!raw.headersSent) {
          reply.hijack()
          const headers = Object.entries(reply.getHeaders()).flatMap(([name, value]) =>
            value === undefined ? [] : [[name, String(value)] as const],
          )
          raw.writeHead(200, { ...Object.fromEntries(headers), 'content-type': 'text/event-stream' })
        }
        // Disconnect a slow reader rather than buffer without limit; it will reconnect.
        if (raw.writableLength > NEWS_HELD_MAX_BYTES) raw.destroy()
        else raw.write(`data: ${news}\n\n`)
      })
      if (end === undefined) return reply.code(503).send({ error: 'too many subscribers' })
      if (raw.destroyed) end()
      else request.raw.once('close', end)
      return reply
    })
  }
}

/** The jobs of all nodes by end time, each with the name of its client. */
function jobsOfAll(nodes: readonly NodeActivity[]): MeshJobs {
  return nodes
    .flatMap(({ name, jobs }) => jobs.map((job) => ({ node: name, ...job })))
    .sort((a, b) => endOf(a) - endOf(b))
}

/** Serves `/headers`. The list is empty without `components`, because it would show other machines the private projects too. */
export function headersPage(components: HeaderCostsComponents | undefined): FastifyPluginAsync {
  return async (app) => {
    app.get('/headers', async () => (components === undefined ? [] : rankHeaders(components)))
  }
}

/** `/metrics`, for Prometheus. */
export function metricsPage(components: MetricsComponents): FastifyPluginAsync {
  return async (app) => {
    const { metrics } = await import('./metrics.ts') // Loaded lazily: most nodes get no HTTP requests.
    const registry = metrics(components)
    app.get('/metrics', PUBLIC, async (_request, reply) =>
      reply.type(registry.contentType).send(await registry.metrics()),
    )
  }
}
