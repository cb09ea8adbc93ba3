import { isIP } from 'node:net'
import { type FastifyInstance, type FastifyPluginAsync, fastify } from 'fastify'
import { HTTP_BODY_MAX_BYTES } from '../base/limits/limits.ts'
import { STATUS_PATHS, type StatusPath } from '../protocols/status.ts'
import type { MeshPage } from './forward.ts'
import { type AccessComponents, audienceCheck, PUBLIC } from './http-access.ts'
import { HTTP_PATHS, openApi } from './openapi.ts'

export interface StatusServerComponents {
  /** Fetches a mesh-wide page: `meshPage` of forward.ts. */
  readonly page: (path: StatusPath) => Promise<MeshPage>
  /** The version of hybridgrid. */
  readonly version: string
  readonly access: AccessComponents
  /** Further routes. They answer only the node's user, unless they name another `audience`. */
  readonly also: readonly FastifyPluginAsync[]
}

/** Creates the HTTP application, without binding a port. */
export function statusPages({ page, version, access, also }: StatusServerComponents): FastifyInstance {
  const app = fastify({ bodyLimit: HTTP_BODY_MAX_BYTES, exposeHeadRoutes: true })

  const admits = audienceCheck(access)
  app.addHook('onRequest', async (request, reply) => {
    reply.headers(SECURITY_HEADERS)
    if (!isLocalHost(request.headers.host) || !isLocalOrigin(request.headers.origin)) {
      await reply.code(403).send({ error: 'request this page via localhost or an IP address' })
    } else if (!request.is404 && !(await admits(request.routeOptions.config.audience ?? 'user', request))) {
      await reply.code(403).header('connection', 'close').send({ error: NOT_THE_USER })
    }
  })
  app.setNotFoundHandler(({ method }, reply) =>
    method === 'GET' || method === 'HEAD'
      ? reply.code(404).send({ error: 'no such page', pages: PAGES })
      : reply.code(405).header('allow', 'GET, HEAD').send({ error: 'the pages are read-only' }),
  )
  app.setErrorHandler((_error, _request, reply) => reply.code(500).send({ error: 'the page could not be generated' }))

  app.get('/healthz', PUBLIC, async () => ({ ok: true }))
  app.get('/openapi.json', PUBLIC, async () => openApi(version))
  for (const path of STATUS_PATHS) {
    app.get(path, PUBLIC, async (_request, reply) => {
      const { view, json } = await page(path)
      return reply.header('x-hybridgrid-view', view).type('application/json').send(json)
    })
  }
  for (const plugin of also) app.register(plugin)
  return app
}

const NOT_THE_USER =
  'this is only for the user who runs this node; `hg node status` shows the port of your own node, whose token is in the file http.token of its state directory'

const PAGES = Object.keys(HTTP_PATHS)

/** Forbids embedding by other sites, running scripts, and caching. */
const SECURITY_HEADERS = {
  'cache-control': 'no-store',
  'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
}

/**
 * Whether a `Host` header was meant for this service. A DNS rebinding attack sends the attacker's domain name, whereas
 * users and scripts send `localhost` or an IP address.
 */
export function isLocalHost(host: string | undefined): boolean {
  const name = /^(\[[\da-f:.]+\]|[^:]+)(?::\d{1,5})?$/i.exec(host ?? '')?.[1]?.toLowerCase() ?? ''
  return name === 'localhost' || name.endsWith('.localhost') || isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0
}

/** Whether a request comes from no web page (no `Origin`), or from one that this machine served. */
export function isLocalOrigin(origin: string | undefined): boolean {
  return origin === undefined || isLocalHost(/^https?:\/\/([^/]+)$/i.exec(origin)?.[1])
}
