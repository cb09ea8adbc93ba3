import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { mustRun } from '../../lab/command.ts'
import { awsEnvironment } from '../storage/minio.ts'

/** An S3 server with empty buckets, which also plays a proxy, and refuses what Amazon and others refuse. */
export interface PickyStorage {
  /** Working settings, and the ports of the rows. No bucket is named, so nothing uses it unless a row does. */
  readonly env: Readonly<Record<string, string>>
  stop(): Promise<void>
}

const DISTANT_MS = 2_000

/** By the method, the URL, the credentials and the year of a request. */
const REFUSALS: readonly (readonly [request: RegExp, status: number, code: string])[] = [
  [/Credential=unknown\//, 403, 'InvalidAccessKeyId'],
  [/Credential=expired\//, 400, 'ExpiredToken'],
  [/ in 2020$/, 403, 'RequestTimeTooSkewed'],
  [/^GET .*Credential=writer\//, 403, 'AccessDenied'],
  [/^PUT .*Credential=reader\//, 403, 'AccessDenied'],
  [/^\w+ \/missing\//, 404, 'NoSuchBucket'],
  [/^\w+ \/european\/.*\/us-east-1\//, 400, 'AuthorizationHeaderMalformed'],
  [/^\w+ \/broken\//, 500, 'InternalError'],
  [/^\w+ \/shared\/(?!own\/)/, 503, 'SlowDown'],
  [/^\w+ http:\/\/storage\.invalid\//, 403, 'SecondLevelDomainForbidden'],
  [/^(?:GET|HEAD) /, 404, 'NoSuchKey'],
]

export async function startPickyStorage(folder: string): Promise<PickyStorage> {
  const openssl = (args: string) => mustRun(['openssl', ...args.split(' ')], { cwd: folder })
  const subject = '-subj /CN=storage -addext subjectAltName=IP:127.0.0.1'
  await openssl(`req -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout key.pem -out request.pem ${subject}`)
  const withCertificate = async (name: string, days: number) => {
    await openssl(`x509 -req -in request.pem -key key.pem -copy_extensions copy -days ${days} -out ${name}`)
    return createTlsServer(
      { key: readFileSync(join(folder, 'key.pem')), cert: readFileSync(join(folder, name)) },
      serve,
    )
  }
  const servers = {
    PLAIN: createServer(serve),
    TLS: await withCertificate('valid.pem', 2),
    EXPIRED: await withCertificate('expired.pem', -1),
    CONSOLE: createServer((_, response) => response.setHeader('content-type', 'text/html').end('<html></html>')),
    PROXY: createServer((request, response) =>
      request.headers['proxy-authorization'] ? serve(request, response) : response.writeHead(407).end(),
    ),
    SILENT: createServer(),
    KEEPING: createServer(keeping()),
    CLOSED: createServer(),
  }
  const ports: Record<string, string> = {}
  for (const [name, server] of Object.entries(servers)) ports[`${name}_PORT`] = await listen(server)
  await once(servers.CLOSED.close(), 'close')
  const { AWS_ENDPOINT_URL_S3: _, ...aws } = awsEnvironment(`127.0.0.1:${ports['PLAIN_PORT']}`)
  return {
    env: { ...aws, ...ports, CERTIFICATES: folder },
    async stop() {
      for (const server of Object.values(servers)) server.close().closeAllConnections()
    },
  }
}

function serve(request: IncomingMessage, response: ServerResponse): void {
  const year = request.headers['x-amz-date']?.slice(0, 4)
  const line = `${request.method} ${request.url} ${request.headers.authorization} in ${year}`
  response.sendDate = false // Otherwise, the client would correct its clock by itself.
  const [, status = 200, code] = REFUSALS.find(([pattern]) => pattern.test(line)) ?? []
  request.resume().on('end', () => response.writeHead(status).end(code && `<Error><Code>${code}</Code></Error>`))
}

/** Keeps its objects, under any bucket's name. `distant` is slow to send them, and `full` takes none until it has an expiry rule. */
function keeping(): (request: IncomingMessage, response: ServerResponse) => Promise<unknown> {
  const objects = new Map<string, Buffer>()
  return async (request, response) => {
    const [, bucket, name = ''] = /^\/(\w+)(\?lifecycle|[^?]*)/.exec(request.url ?? '') ?? []
    const body = await buffer(request)
    if (request.method === 'PUT') {
      const isFull = bucket === 'full' && name !== '?lifecycle' && !objects.has('?lifecycle')
      if (!isFull) objects.set(name, body)
      return response.writeHead(isFull ? 507 : 200).end()
    }
    const object = objects.get(name)
    if (object === undefined) return response.writeHead(404).end('<Error><Code>NoSuchKey</Code></Error>')
    if (bucket === 'distant') await setTimeout(DISTANT_MS)
    return response.end(object)
  }
}

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return String((server.address() as AddressInfo).port)
}
