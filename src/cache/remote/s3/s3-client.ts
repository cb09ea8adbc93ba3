import { addAbortSignal, Readable } from 'node:stream'
import { GetObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
import { type Bucket, StorageError } from '../bucket.ts'
import { findCredentials, findServer, type Server } from './s3-configuration.ts'
import { isAboutCredentials, nameOf, regionNamedBy } from './s3-errors.ts'

export interface S3Place {
  readonly bucket: string
  readonly prefix: string
  /** Whether to send unsigned requests if there are no credentials. */
  readonly allowsAnonymous: boolean
}

/** Makes a bucket's requests with the settings in `process.env`. Rejects with the SDK's errors. */
export function s3Client({ bucket, prefix, allowsAnonymous }: S3Place): Pick<Bucket, 'get' | 'put'> {
  let server: Server | undefined
  let current: Promise<S3Client> | undefined

  async function connect(): Promise<S3Client> {
    server ??= await findServer()
    return refusingWebPages(new S3Client({ ...server, ...(await findCredentials(server, { allowsAnonymous })) }))
  }

  /** The SDK can follow a redirect to another region too, but forgets that region after each request. */
  async function send<T>(request: (client: S3Client) => Promise<T>, redirects = 0): Promise<T> {
    current ??= connect()
    const used = current
    let client: S3Client | undefined
    try {
      client = await used
      return await request(client)
    } catch (error) {
      const region = regionNamedBy(error)
      const hasMoved = region !== undefined && region !== (await client?.config.region())
      if (hasMoved && server !== undefined) server = { ...server, region }
      // A new client reads the files again, which may have renewed credentials by then.
      if (current === used && (client === undefined || hasMoved || isAboutCredentials(error))) current = undefined
      if (hasMoved && redirects === 0) return send(request, redirects + 1)
      throw error
    }
  }

  return {
    async get(name, maxBytes, abortSignal) {
      try {
        const object = { Bucket: bucket, Key: prefix + name }
        const { Body } = await send((client) => client.send(new GetObjectCommand(object), { abortSignal }))
        return Body instanceof Readable ? await readUpTo(addAbortSignal(abortSignal, Body), maxBytes) : undefined
      } catch (error) {
        if (nameOf(error) === 'NoSuchKey') return undefined
        throw error
      }
    },
    async put(name, bytes, abortSignal) {
      const object = { Bucket: bucket, Key: prefix + name, Body: bytes }
      await send((client) => client.send(new PutObjectCommand(object), { abortSignal }))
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
