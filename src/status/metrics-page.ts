import type { FastifyPluginAsync } from 'fastify'
import { PUBLIC } from './http-access.ts'
import type { MetricsComponents } from './metrics.ts'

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
