import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { messageOf } from '../../../src/base/errors.ts'
import { openS3Bucket } from '../../../src/cache/remote/s3-bucket.ts'
import { causeOf } from '../../../src/cli/storage-notices.ts'
import { type Running, startCommand } from '../../lab/command.ts'
import { eventually, NotYet } from '../../lab/eventually.ts'
import { missingPrograms } from '../../setup/install-packages.ts'
import { storageToolsMissing } from '../../setup/storage-tools.ts'
import { NEVER } from '../../unit/cache/remote/runner.ts'
import { awsEnvironment, BUCKET, minioCall } from './minio.ts'
import { PATIENT, SmallProject } from './small-project.ts'

const WAIT_MAX_MS = 180_000
const RUN_MAX_MS = 1_800_000
const [missing] = missingPrograms({ tinyproxy: 'tinyproxy-bin', openssl: 'openssl' })
const skip = storageToolsMissing() || (missing !== undefined && `needs ${missing}`)

describe('MinIO with a private certificate authority, behind tinyproxy', { skip }, () => {
  const servers: Running[] = []
  let folder = ''
  let proxy = ''
  let closed = ''
  let env: Record<string, string> = {}
  const open = (more = {}) =>
    openS3Bucket({ bucket: BUCKET, prefix: '', allowsAnonymous: false, env: { ...env, ...more } })
  const tunnels = () => readFileSync(join(folder, 'proxy.log'), 'utf8').split('CONNECT 127.0.0.1:').length

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'hg-company-'))
    makeCertificates(folder)
    const [storagePort, proxyPort, closedPort] = await freePorts(3)
    const address = `127.0.0.1:${storagePort}`
    proxy = `127.0.0.1:${proxyPort}`
    closed = `127.0.0.1:${closedPort}`
    const minio = minioCall(folder, address)
    const config = `Listen 127.0.0.1\nPort ${proxyPort}\nConnectPort ${storagePort}\nBasicAuth ci hunter2\nLogLevel Connect\n`
    writeFileSync(join(folder, 'proxy.conf'), `${config}LogFile "${folder}/proxy.log"\nTimeout 600\n`)
    servers.push(
      startCommand(minio.argv, { env: minio.env, timeoutMs: RUN_MAX_MS }),
      startCommand(['tinyproxy', '-d', '-c', join(folder, 'proxy.conf')], { timeoutMs: RUN_MAX_MS }),
    )
    env = {
      ...awsEnvironment(address),
      AWS_ENDPOINT_URL_S3: `https://${address}`,
      AWS_CA_BUNDLE: join(folder, 'ca.pem'),
      HTTPS_PROXY: `http://ci:hunter2@${proxy}`,
    }
    const bucket = await open()
    const write = () =>
      bucket.put('ready', Uint8Array.of(1), NEVER).then(
        () => true,
        (error: unknown) => new NotYet(error),
      )
    await eventually('MinIO serves', WAIT_MAX_MS, write).finally(bucket.close)
  })

  after(async () => {
    for (const server of servers) server.kill('SIGKILL')
    await Promise.all(servers.map(({ ended }) => ended))
    rmSync(folder, { recursive: true, force: true })
  })

  test('one runner’s build stores its results, and another’s restores them', async (t) => {
    const runner = async () => {
      const project = new SmallProject(t, { ...env, ...PATIENT, HG_CACHE_REMOTE: `s3://${BUCKET}/company` })
      const tunnelsBefore = tunnels()
      await project.connectToStorage()
      await eventually('the node uses the proxy', WAIT_MAX_MS, async () => tunnels() > tunnelsBefore)
      return project
    }
    const first = await runner()
    assert.match(await first.hgbuild('make'), /2 compiles: 2 here/)
    assert.match((await first.hg('cache', 'flush')).stderr, /all uploads .* are done/)
    await first.stopNode()
    const second = await runner()
    assert.match(await second.hgbuild('make', 'b.o'), /1 compile: 1 cached/)
    assert.deepEqual(readFileSync(join(second.path, 'b.o')), readFileSync(join(first.path, 'b.o')))
    assert.match((await second.hg('jobs', '--json')).stdout, /"cache":"storage"/)
  })

  test('without a node, `hg doctor` tries the caller’s settings, and trusts the system’s store', async (t) => {
    const doctor = async (more = {}) =>
      (
        await new SmallProject(t, { ...env, AWS_CA_BUNDLE: '', HG_CACHE_REMOTE: `s3://${BUCKET}`, ...more }).hg(
          'doctor',
        )
      ).stdout
    assert.match(await doctor(), /has a certificate that this machine does not trust.*AWS_CA_BUNDLE/s)
    assert.match(await doctor({ SSL_CERT_DIR: folder }), /s3:\/\/results \(read-write\)/)
  })

  test('each wrong setting is named, and NO_PROXY goes around the proxy', async () => {
    for (const [variables, expected] of [
      [{ HTTPS_PROXY: proxy }, /proxy that needs a login/],
      [{ HTTPS_PROXY: closed }, /through the proxy/],
      [{ HTTPS_PROXY: closed, NO_PROXY: 'localhost, 127.0.0.0/8' }, /^works$/],
      [{ AWS_CA_BUNDLE: join(folder, 'missing') }, /readable PEM file/],
    ] as const) {
      const bucket = await open(variables)
      const detail = await bucket.get('ready', 1, NEVER).then(() => 'works', messageOf)
      bucket.close()
      assert.match(causeOf({ detail, isUpload: false })?.join('; ') ?? detail, expected)
    }
  })
})

/** An authority in ca.pem, and the server's certificate where MinIO looks for it. */
function makeCertificates(cwd: string): void {
  mkdirSync(join(cwd, '.minio/certs'), { recursive: true })
  for (const args of [
    '-subj /CN=authority -keyout ca.key -out ca.pem',
    '-subj /CN=storage -keyout .minio/certs/private.key -out .minio/certs/public.crt -CA ca.pem -CAkey ca.key ' +
      '-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE',
  ]) {
    const words = `req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 ${args}`.split(' ')
    execFileSync('openssl', words, { cwd, stdio: 'pipe' })
  }
}

async function freePorts(count: number): Promise<readonly number[]> {
  const placeholders = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'))
  await Promise.all(placeholders.map((server) => once(server, 'listening')))
  const ports = placeholders.map((server) => (server.address() as AddressInfo).port)
  await Promise.all(placeholders.map((server) => once(server.close(), 'close')))
  return ports
}
