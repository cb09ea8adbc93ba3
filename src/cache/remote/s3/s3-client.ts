import { addAbortSignal, Readable } from 'node:stream'
import { GetObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
import { type Bucket, isExpiry, StorageError } from '../bucket.ts'
import { readStorageFiles, type StorageFiles, type StorageSettings } from '../storage-choice.ts'
import type { CertificateStores } from './http-agents.ts'
import { findCredentials, findServer, type Server, serverName, useFiles } from './s3-configuration.ts'
import { isAboutCredentials, isUnknownAuthority, nameOf, regionNamedBy, statusOf } from './s3-errors.ts'

/** `env` takes the place of this process's own `STORAGE_VARIABLES`, also of those that it lacks. */
export interface S3BucketInit extends Pick<StorageSettings, 'env' | 'credentialsFile'> {
  readonly bucket: string
  readonly prefix: string
  /** Whether to send unsigned requests if there are no credentials. */
  readonly allowsAnonymous: boolean
  /** By default, they are read when the bucket is opened. */
  readonly files?: StorageFiles
}

/** A request may be repeated with the system's certificates, and then in another region. */
const REPEATS_MAX = 2

/** The statuses for an object that was replaced, is being replaced, or was deleted. */
const CONDITION_FAILED = [412, 409, 404]
const CONDITION_UNSUPPORTED = [400, 501]

/** Makes a bucket's requests with the settings in `process.env`. Rejects with the SDK's errors. */
export function s3Client(init: S3BucketInit): Omit<Bucket, 'close' | 'get'> {
  const { bucket, prefix, files = readStorageFiles(init) } = init
  let stores: CertificateStores = ['bundled']
  let server: Server | undefined
  let current: Promise<S3Client> | undefined
  let hasExpired = false
  useFiles(files)

  async function connect(): Promise<S3Client> {
    server ??= await findServer(stores)
    const known = server
    if (hasExpired) await readRenewedFiles(known)
    return refusingWebPages(new S3Client({ ...known, ...(await findCredentials(known, init)) }))
  }

  /** The files may have renewed credentials by now, but those for another server are none of this build's. */
  async function readRenewedFiles(known: Server): Promise<void> {
    hasExpired = false
    useFiles(readStorageFiles(init))
    if ((await findServer(stores).then(serverName, () => undefined)) !== serverName(known)) useFiles(files)
  }

  /** The SDK can follow a redirect to another region too, but forgets that region after each request. */
  async function send<T>(request: (client: S3Client) => Promise<T>, repeats = 0): Promise<T> {
    current ??= connect()
    const [used, usedStores] = [current, stores]
    let client: S3Client | undefined
    try {
      client = await used
      return await request(client)
    } catch (error) {
      const region = regionNamedBy(error)
      const hasMoved = region !== undefined && region !== (await client?.config.region())
      if (hasMoved && server !== undefined) server = { ...server, region }
      const needsSystemStore = isUnknownAuthority(error) && !usedStores.includes('system')
      if (needsSystemStore && stores === usedStores) {
        stores = ['bundled', 'system']
        server = current = undefined
      }
      hasExpired ||= isExpiry(nameOf(error))
      if (current === used && (client === undefined || hasMoved || isAboutCredentials(error))) current = undefined
      if ((hasMoved || needsSystemStore) && repeats < REPEATS_MAX) return send(request, repeats + 1)
      throw error
    }
  }

  return {
    async resolve() {
      current = undefined // A program, single sign-on or a role may give each build other credentials.
      const hasCredentials = await send(async () => true).catch(() => false) // The next request reports why.
      return { server: serverName(server ?? (await findServer(stores))), hasCredentials }
    },
    async getVersion(name, maxBytes, abortSignal) {
      try {
        // Breaking off a whole object would close the connection.
        const object = { Bucket: bucket, Key: prefix + name, Range: maxBytes === 0 ? 'bytes=0-0' : undefined }
        const { Body, ETag: etag } = await send((client) => client.send(new GetObjectCommand(object), { abortSignal }))
        if (!(Body instanceof Readable)) return { content: undefined, etag }
        const bytes = await readUpTo(addAbortSignal(abortSignal, Body), Math.max(1, maxBytes))
        return { content: bytes === 'too-large' || bytes.length > maxBytes ? 'too-large' : bytes, etag }
      } catch (error) {
        if (nameOf(error) === 'NoSuchKey') return { content: undefined, etag: null }
        if (nameOf(error) === 'InvalidRange') return { content: new Uint8Array(), etag: undefined }
        throw error
      }
    },
    async put(name, bytes, abortSignal, replaces) {
      // Google Cloud Storage would otherwise serve a public object for an hour after it was replaced.
      const object = { Bucket: bucket, Key: prefix + name, Body: bytes, CacheControl: 'no-cache' }
      const put = (condition = {}) =>
        send((client) => client.send(new PutObjectCommand({ ...object, ...condition }), { abortSignal }))
      try {
        await put(replaces === null ? { IfNoneMatch: '*' } : { IfMatch: replaces })
      } catch (error) {
        if (replaces === undefined) throw error
        if (CONDITION_FAILED.includes(statusOf(error))) return 'changed'
        if (!CONDITION_UNSUPPORTED.includes(statusOf(error))) throw error
        await put()
      }
      return undefined
    },
  }
}

/** A sign-in page, or the storage's web console, answers every request with 200. S3 answers an upload without a body. */
function refusingWebPages(client: S3Client): S3Client {
  client.middlewareStack.add(
    (next) => async (args) => {
      const result = await next(args)
      const response = Object(result.response)
      const isUpload = Object(args.request).method === 'PUT'
      if (response.statusCode >= 300 || !(isUpload || /^text\/html/i.test(response.headers['content-type'])))
        return result
      const body = await readUpTo(response.body, PAGE_MAX_BYTES)
      if (body === 'too-large' || isWebPage(Buffer.from(body).toString(), response.headers.etag))
        throw new StorageError({ code: 'failed' }, 'WebPage')
      response.body = Readable.from([body], { objectMode: false })
      return result
    },
    { step: 'deserialize', priority: 'low' },
  )
  return client
}

/** A few S3 servers do add some XML, but also the object's ETag. */
function isWebPage(body: string, etag: string | undefined): boolean {
  return etag === undefined ? body.trim() !== '' : /<html|<!doctype html/i.test(body)
}

const PAGE_MAX_BYTES = 65_536

async function readUpTo(body: Readable, maxBytes: number): Promise<Uint8Array | 'too-large'> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of body) {
    bytes += chunk.length
    if (bytes > maxBytes) return 'too-large'
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
