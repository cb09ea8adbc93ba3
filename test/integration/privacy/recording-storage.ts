import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { awsEnvironment } from '../storage/minio.ts'

/** An S3 server that has no objects, and records who asks for a result or uploads one. */
export async function startRecordingStorage() {
  /** `METHOD BUCKET USER` of each request for a result that was not refused. */
  const requests: string[] = []
  const bodies: Buffer[] = []
  const server = createServer((request, response) => {
    const fail = (status: number, code: string) => response.writeHead(status).end(`<Error><Code>${code}</Code></Error>`)
    const [, user] = /Credential=([^/]+)/.exec(request.headers.authorization ?? '') ?? []
    const [, bucket] = /^\/([^/]+)\/v1\/results\//.exec(request.url ?? '') ?? []
    const chunks: Buffer[] = []
    request.on('data', (chunk: Buffer) => chunks.push(chunk))
    request.on('end', () => {
      bodies.push(Buffer.concat(chunks))
      if (user === 'expired') return fail(400, 'ExpiredToken')
      if (user === 'reader' && request.method === 'PUT') return fail(403, 'AccessDenied')
      if (bucket !== undefined) requests.push(`${request.method} ${bucket} ${user}`)
      return request.method === 'PUT' ? response.end() : fail(404, 'NoSuchKey')
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const env = { ...awsEnvironment(`127.0.0.1:${(server.address() as AddressInfo).port}`), AWS_REGION: 'us-east-1' }
  return {
    requests,
    bodies,
    uploads: () => requests.filter((request) => request.startsWith('PUT')).sort(),
    /** The variables of a job with this bucket and these credentials. */
    variables: (bucket: string, user: string) => ({
      ...env,
      HG_CACHE_REMOTE: `s3://${bucket}`,
      AWS_ACCESS_KEY_ID: user,
    }),
    stop: () => server.close().closeAllConnections(),
  }
}
