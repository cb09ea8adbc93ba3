import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { FastifyInstance } from 'fastify'
import { errnoOf, HybridgridError, messageOf } from '../base/errors.ts'
import {
  ENTRY_TRANSFER_MAX_MS,
  HTTP_CONNECTIONS_MAX,
  HTTP_KEEP_ALIVE_MS,
  HTTP_REQUEST_MS,
  HTTP_STALLED_MS,
} from '../base/limits/limits.ts'
import type { Logger } from '../base/log.ts'
import { isPortTaken, wouldShadowListener } from '../base/system/ports.ts'
import type { StatusServerComponents } from './http-pages.ts'

/** The HTTP server cannot listen on the configured address; the message includes a hint. */
export class StatusStartError extends HybridgridError<{
  readonly code: 'STATUS_HOST_FOREIGN' | 'STATUS_PORT_FORBIDDEN'
}> {}

export interface StatusServerInit {
  readonly host: string
  readonly port: number
}

/** Handle of a started HTTP server. */
export interface RunningStatusServer {
  /** The bound port. It differs from the configured one if that was taken. */
  readonly port: number
  /** Safe to call twice. */
  stop(): Promise<void>
}

/**
 * Starts the HTTP server, on a free port if the configured one is taken. The application is loaded on the first
 * request, because most nodes never get one.
 */
export async function startStatusServer(
  components: StatusServerComponents & { readonly log?: Logger },
  { host, port }: StatusServerInit,
): Promise<RunningStatusServer> {
  const server = createServer({
    requestTimeout: ENTRY_TRANSFER_MAX_MS, // A cache upload is the longest request.
    headersTimeout: HTTP_REQUEST_MS,
    keepAliveTimeout: HTTP_KEEP_ALIVE_MS,
  })
  server.timeout = HTTP_STALLED_MS
  server.maxConnections = HTTP_CONNECTIONS_MAX
  let app: Promise<FastifyInstance> | undefined
  server.on('request', (request, response) => {
    app ??= loadPages(components).catch((error: unknown) => {
      components.log?.warn('the HTTP routes could not be loaded', { why: messageOf(error) })
      app = undefined // The files may be back for the next request.
      throw error
    })
    app.then(
      ({ routing }) => routing(request, response),
      () => response.writeHead(503, { 'content-type': 'text/plain' }).end(NEEDS_RESTART),
    )
  })
  try {
    await listen(server, host, (await wouldShadowListener(host, port)) ? 0 : port)
  } catch (error) {
    if (!isPortTaken(errnoOf(error), port)) throw statusStartError(error, host, port)
    await listen(server, host, 0)
  }
  const address = server.address()
  return {
    port: typeof address === 'object' ? (address?.port ?? 0) : 0,
    stop: async () => {
      const closed = new Promise((resolve) => server.close(resolve)) // Fails only if already closed.
      server.closeAllConnections()
      await closed
      await app?.then(
        (pages) => pages.close(),
        () => undefined, // The application failed to load.
      )
    },
  }
}

const NEEDS_RESTART =
  'This node cannot load its HTTP routes, because the files that it was started from are gone. Run `hg node restart`.\n'

async function loadPages(components: StatusServerComponents): Promise<FastifyInstance> {
  // These are separate files. A module that has failed to import one of them could not be loaded again.
  await Promise.all([import('fastify'), import('prom-client')])
  const { statusPages } = await import('./http-pages.ts')
  const app = statusPages(components)
  await app.ready()
  return app
}

/** Rejects with the system's error. */
async function listen(server: Server, host: string, port: number): Promise<void> {
  server.listen({ host, port })
  await once(server, 'listening')
}

/** Explains the system's errors for an address that is not local, or a port that this user may not bind. */
function statusStartError(cause: unknown, host: string, port: number): unknown {
  const errno = errnoOf(cause)
  if (errno === 'EACCES') {
    const message = `this user may not listen on port ${port}\n  hint: choose one above 1023 with --http-port`
    return new StatusStartError({ code: 'STATUS_PORT_FORBIDDEN' }, message, { cause })
  }
  if (!['EADDRNOTAVAIL', 'ENOTFOUND', 'EAI_AGAIN'].includes(errno)) return cause
  const message = `${host} is not an address of this machine\n  hint: choose another with --http-host; 0.0.0.0 listens on all interfaces`
  return new StatusStartError({ code: 'STATUS_HOST_FOREIGN' }, message, { cause })
}
