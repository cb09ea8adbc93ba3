import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type IncomingMessage, request, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { S3 } from '@aws-sdk/client-s3'
import { startCommand } from '../../lab/command.ts'
import { eventually, NotYet } from '../../lab/eventually.ts'
import { awsEnvironment, BUCKET, minioCall } from './minio.ts'

export type Fault = 'none' | 'throttled' | 'full' | 'cut' | 'slow-uploads' | 'hanging' | 'echoing'

/** A real S3 server on loopback, behind a proxy that injects faults. */
export interface FaultyStorage {
  fault: Fault
  /** Leads a client to the proxy. */
  readonly env: Readonly<Record<string, string>>
  /** `METHOD PATH` of every request that has reached the proxy. */
  readonly requests: string[]
  /** Talks to the server without the proxy. */
  readonly direct: S3
  stop(): Promise<void>
}

const START_MAX_MS = 120_000
/** Longer than a query to the node waits. */
const SLOW_UPLOAD_MS = 700
const RUN_MAX_MS = 1_800_000

/** Also replaces this process's AWS variables, so that nothing in it can reach another server. */
export async function startFaultyStorage(): Promise<FaultyStorage> {
  const folder = mkdtempSync(join(tmpdir(), 'hg-storage-'))
  const proxy = createServer((incoming, response) => {
    storage.requests.push(`${incoming.method} ${incoming.url}`)
    serve(storage.fault, port, incoming, response).catch(() => response.destroy())
  })
  const env = awsEnvironment(`127.0.0.1:${await listen(proxy)}`)
  const placeholder = createServer()
  const port = await listen(placeholder)
  await once(placeholder.close(), 'close')
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name]
  Object.assign(process.env, env)
  const minio = minioCall(folder, `127.0.0.1:${port}`)
  const server = startCommand(minio.argv, { env: minio.env, timeoutMs: RUN_MAX_MS })
  const direct = new S3({ endpoint: `http://127.0.0.1:${port}`, region: 'us-east-1', forcePathStyle: true })
  const stop = async () => {
    direct.destroy()
    proxy.close().closeAllConnections()
    server.kill('SIGKILL')
    await server.ended
    rmSync(folder, { recursive: true, force: true })
  }
  const storage: FaultyStorage = { fault: 'none', env, requests: [], direct, stop }
  const write = () =>
    direct.putObject({ Bucket: BUCKET, Key: 'ready', Body: 'yes' }).catch((error: unknown) => new NotYet(error))
  await eventually('MinIO serves', START_MAX_MS, write).catch(async (error: unknown) => {
    await stop()
    throw error
  })
  return storage
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return (server.address() as AddressInfo).port
}

async function serve(fault: Fault, port: number, incoming: IncomingMessage, response: ServerResponse): Promise<void> {
  const { method, url: path, headers } = incoming
  const body = await buffer(incoming)
  const refuse = (status: number, code: string, message = '') =>
    void response.writeHead(status).end(`<Error><Code>${code}</Code><Message>${message}</Message></Error>`)
  if (fault === 'hanging') return
  if (fault === 'slow-uploads' && method === 'PUT') await setTimeout(SLOW_UPLOAD_MS)
  if (fault === 'throttled') return refuse(503, 'SlowDown')
  if (fault === 'echoing') return refuse(403, headers.authorization ?? '', headers.authorization)
  if (fault === 'full' && method === 'PUT') return refuse(507, 'XMinioStorageFull')
  if (fault === 'cut' && method === 'PUT') return void response.destroy()
  const forwarded = request({ host: '127.0.0.1', port, method, path, headers, agent: false }).end(body)
  const [answer]: IncomingMessage[] = await once(forwarded, 'response')
  if (answer === undefined) return
  const content = await buffer(answer)
  response.writeHead(answer.statusCode ?? 500, answer.headers)
  if (fault === 'cut') response.write(content.subarray(0, content.length / 2), () => response.destroy())
  else response.end(content)
}
