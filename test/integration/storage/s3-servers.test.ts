import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { openS3Bucket } from '../../../src/cache/remote/s3-bucket.ts'
import { chooseStorage } from '../../../src/cache/remote/storage-choice.ts'
import { NEVER } from '../../unit/cache/remote/runner.ts'
import { awsEnvironment } from './minio.ts'

const error = (code: string, more = '') => `<Error><Code>${code}</Code>${more}</Error>`

/** A bucket on a server that answers as `serve` does. */
async function bucketOn(
  t: TestContext,
  serve: RequestListener,
  more = (_address: string) => ({}),
  ofBuild = (_address: string) => ({}),
) {
  const requests: IncomingMessage[] = []
  const server = createServer(serve).on('request', (request) => requests.push(request.resume()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const env = { ...awsEnvironment(address), ...more(address) }
  const chosen = chooseStorage(
    { url: 's3://builds', env: ofBuild(address) },
    { url: 's3://builds', mode: 'read-write', env },
  )
  assert.ok(chosen)
  const bucket = await openS3Bucket({ bucket: 'builds', prefix: '', allowsAnonymous: false, ...chosen })
  t.after(() => {
    bucket.close()
    server.close().closeAllConnections()
  })
  return {
    requests,
    resolve: () => bucket.resolve(NEVER),
    get: () => bucket.get('a', 100, NEVER),
    put: () => bucket.put('a', Uint8Array.of(1), NEVER),
    replace: (etag: string) => bucket.put('a', Uint8Array.of(1), NEVER, etag),
  }
}

function fileWith(t: TestContext, text: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'hg-profile-'))
  t.after(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'file'), text)
  return join(folder, 'file')
}

for (const [status, headers, body] of [
  [301, { 'x-amz-bucket-region': 'eu-west-1' }, error('PermanentRedirect')],
  [400, {}, error('AuthorizationHeaderMalformed', '<Region>eu-west-1</Region>')],
] as const) {
  test(`the region that an answer with status ${status} names is remembered`, async (t) => {
    const { requests, get, put } = await bucketOn(t, (request, response) =>
      request.headers.authorization?.includes('/eu-west-1/')
        ? response.end()
        : response.writeHead(status, headers).end(body),
    )
    for (const request of [put, get, put]) await request()
    assert.equal(requests.length, 4)
  })
}

test('a virtual-hosted bucket is in the host name, and the process’s own variables do not count', async (t) => {
  process.env.AWS_SESSION_TOKEN = 'of another build'
  t.after(() => delete process.env.AWS_SESSION_TOKEN)
  // The server acts as the proxy, so that no name has to resolve.
  const { requests, put } = await bucketOn(
    t,
    (_request, response) => response.end(),
    (address) => ({
      AWS_S3_ADDRESSING_STYLE: 'virtual',
      AWS_ENDPOINT_URL_S3: 'http://s3.localhost',
      HTTP_PROXY: address,
    }),
  )
  await put()
  assert.match(requests[0]?.url ?? '', /^http:\/\/builds\.s3\.localhost\/a\b/)
  assert.equal(requests[0]?.headers['x-amz-security-token'], undefined)
})

test('an upload may not be cached, and has no condition if the server lacks them', async (t) => {
  const { requests, replace } = await bucketOn(t, (request, response) =>
    request.headers['if-match'] ? response.writeHead(501).end(error('NotImplemented')) : response.end(),
  )
  assert.equal(await replace('"1"'), undefined)
  assert.deepEqual(
    requests.map(({ headers }) => [headers['if-match'], headers['cache-control']]),
    [
      ['"1"', 'no-cache'],
      [undefined, 'no-cache'],
    ],
  )
})

test('a sign-in page is neither a download nor a finished upload', async (t) => {
  const { get, put } = await bucketOn(t, (_request, response) =>
    response.writeHead(200, { 'content-type': 'text/html' }).end('<html>Sign in</html>'),
  )
  for (const request of [get, put]) await assert.rejects(request, { message: 'WebPage' })
})

test('a profile’s credentials are read again after they have expired', async (t) => {
  const file = fileWith(t, '')
  const save = (id: string) => writeFileSync(file, `[ci]\naws_access_key_id=${id}\naws_secret_access_key=secret\n`)
  save('old')
  const { put } = await bucketOn(
    t,
    (request, response) =>
      request.headers.authorization?.includes('=new/')
        ? response.end()
        : response.writeHead(400).end(error('ExpiredToken')),
    () => ({ AWS_PROFILE: 'ci', AWS_SHARED_CREDENTIALS_FILE: file, AWS_ACCESS_KEY_ID: '' }),
  )
  await assert.rejects(put, { message: 'ExpiredToken, HTTP 400' })
  save('new')
  await put()
})

const keysOf = (user: string) => `aws_access_key_id=${user}\naws_secret_access_key=secret\n`
const ROLE = { AccessKeyId: 'job', SecretAccessKey: 'secret', Token: 'token', Expiration: '2099-01-01T00:00:00Z' }

for (const kind of ['keys', 'role', 'file'] as const) {
  test(`a build signs with its own ${kind}, and takes only the region from the machine’s profile`, async (t) => {
    const config = fileWith(t, `[default]\n${keysOf('machine')}[profile cache]\nregion=eu-west-1\n${keysOf('machine')}`)
    const { requests, put } = await bucketOn(
      t,
      ({ url }, response) => response.end(url === '/role' ? JSON.stringify(ROLE) : ''),
      () => ({ AWS_PROFILE: 'cache', AWS_CONFIG_FILE: config }),
      (address) =>
        ({
          keys: { AWS_ACCESS_KEY_ID: 'job', AWS_SECRET_ACCESS_KEY: 'secret' },
          role: { AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://${address}/role` },
          file: { AWS_SHARED_CREDENTIALS_FILE: fileWith(t, `[default]\n${keysOf('job')}`) },
        })[kind],
    )
    await put()
    assert.match(requests.at(-1)?.headers.authorization ?? '', /=job\/\d+\/eu-west-1\//)
  })
}

test('AWS_DEFAULT_REGION wins over a profile, whose later changes do not count', async (t) => {
  const file = fileWith(t, `[default]\nregion=eu-west-1\n${keysOf('first')}`)
  const { requests, resolve, put } = await bucketOn(
    t,
    (_request, response) => response.end(),
    () => ({ AWS_CONFIG_FILE: file, AWS_ACCESS_KEY_ID: '', AWS_DEFAULT_REGION: 'eu-north-1' }),
  )
  await resolve()
  writeFileSync(file, `[default]\n${keysOf('second')}`)
  await resolve()
  await put()
  assert.match(requests[0]?.headers.authorization ?? '', /=first\/\d+\/eu-north-1\//)
})
