import type { FastifyPluginAsync } from 'fastify'
import { type HeaderCostsComponents, rankHeaders } from './header-costs.ts'

/** Serves `/headers`. The list is empty without `components`, because it would show other machines the private projects too. */
export function headersPage(components: HeaderCostsComponents | undefined): FastifyPluginAsync {
  return async (app) => {
    app.get('/headers', async () => (components === undefined ? [] : rankHeaders(components)))
  }
}
