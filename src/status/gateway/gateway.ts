import { createHash, type Hash } from 'node:crypto'
import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import { pipe } from 'it-pipe'
import { ByteBudget } from '../../base/async/byte-budget.ts'
import { isSha256, type Sha256Hex } from '../../base/data/digest.ts'
import { ENTRIES_HELD_MAX_BYTES, ENTRY_MAX_BYTES, ENTRY_NAME_MAX_LENGTH } from '../../base/limits/limits.ts'
import { asBlobDigest } from '../../cache/digest.ts'
import type { EntryContent, EntryName } from '../../cache/entry.ts'
import type { FoundEntry, GatewayStore } from '../../cache/gateway-store.ts'
import type { Audience } from '../http-access.ts'

export interface GatewayComponents {
  readonly entries: GatewayStore
  /** Called on each request, to reset the node's idle timer. */
  readonly used: () => void
}

export interface GatewayInit {
  readonly audience: Audience
}

/** Serves the cache as a plain HTTP store for ccache, sccache, Bazel and similar tools. Spec: docs/gateway.md */
export function gateway({ entries, used }: GatewayComponents, { audience }: GatewayInit): FastifyPluginAsync {
  const held = new ByteBudget(ENTRIES_HELD_MAX_BYTES)

  const entryMethods: Methods<EntryName> = {
    GET: (name, _request, reply) => get(name, reply),
    HEAD: async (name, _request, reply) => {
      const found = await entries.find(name)
      return found === undefined ? nothing(reply) : bytesReply(reply).header('content-length', found.bytes).send()
    },
    PUT: put,
    DELETE: async (name, _request, reply) => ((await entries.remove(name)) ? reply.code(204).send() : nothing(reply)),
    PROPFIND: async (name, _request, reply) => {
      const found = await entries.find(name)
      return found === undefined ? nothing(reply) : davReply(reply).send(davAnswer(name.path, found))
    },
  }

  async function get(name: EntryName, reply: FastifyReply): Promise<FastifyReply> {
    const found = await entries.find(name)
    if (found === undefined) return nothing(reply)
    if (!hold(found.bytes, reply)) return busy(reply)
    const bytes = await found.read()
    return bytes === undefined ? nothing(reply) : bytesReply(reply).send(bytes)
  }

  async function put(name: EntryName, request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
    const length = lengthOf(request)
    if (length === undefined) return refuse(reply, 411, 'Content-Length is required')
    if (length > ENTRY_MAX_BYTES) return refuse(reply, 413, `an entry may have at most ${ENTRY_MAX_BYTES} bytes`)
    if (!hold(length, reply)) return busy(reply)
    const content = await receiveContent(request.raw, length)
    if (content === undefined) return refuse(reply, 400, 'the body does not match Content-Length')
    if (name.digest !== undefined && name.digest !== content.digest) {
      return refuse(reply, 400, 'the content does not match its digest')
    }
    if (await entries.store(name, content)) return reply.code(201).send()
    return refuse(reply, 507, 'cannot store the entry: the disk is full or the cache size limit is too low')
  }

  /** Reserves memory until the reply is sent or the client disconnects. False if the budget is exhausted. */
  function hold(bytes: number, reply: FastifyReply): boolean {
    const release = held.take(bytes)
    if (release !== undefined) reply.raw.once('close', release)
    return release !== undefined
  }

  return async (app) => {
    for (const method of DAV_METHODS) app.addHttpMethod(method, { hasBody: true })
    app.removeAllContentTypeParsers()
    app.addContentTypeParser('*', (_request, _body, done) => done(null)) // Handlers read and bound the body.
    app.addHook('onRequest', async (request, reply) => {
      if (isFromWebPage(request))
        return refuse(reply.header('connection', 'close'), 403, 'web pages may not access the cache')
      used()
    })
    const answer = async (request: FastifyRequest, reply: FastifyReply) => {
      const target = entryPath(request.raw.url ?? '')
      if (target === undefined) return refuse(reply, 400, 'invalid name: use /ac/SHA256, /cas/SHA256 or /cache/NAME')
      return target.kind === 'folder'
        ? dispatch(FOLDER_METHODS, target.path, request, reply)
        : dispatch(entryMethods, target.name, request, reply)
    }
    for (const url of ROUTES) app.all(url, { exposeHeadRoute: false, config: { audience } }, answer)
  }
}

const ROUTES = ['/ac/*', '/cas/*', '/cache', '/cache/*']

/** What WebDAV adds to HTTP, as far as cache clients use it. */
const DAV_METHODS = ['PROPFIND', 'MKCOL']

type Methods<T> = Readonly<
  Record<string, (target: T, request: FastifyRequest, reply: FastifyReply) => Promise<FastifyReply>>
>

/** Every folder always exists, so clients need not create any. */
const FOLDER_METHODS: Methods<string> = {
  PROPFIND: async (path, _request, reply) => davReply(reply).send(davAnswer(path, 'folder')),
  MKCOL: async (_path, _request, reply) => reply.code(201).send(),
}

function dispatch<T>(methods: Methods<T>, target: T, request: FastifyRequest, reply: FastifyReply) {
  const method = methods[request.method]
  if (method !== undefined) return method(target, request, reply)
  const allow = Object.keys(methods).join(', ')
  return refuse(reply.header('allow', allow), 405, `allowed methods: ${allow}`)
}

/** Only browsers send these headers. */
function isFromWebPage({ headers }: FastifyRequest): boolean {
  return headers.origin !== undefined || (headers['sec-fetch-site'] ?? 'none') !== 'none'
}

/** The Content-Length; undefined if it is missing or malformed. */
function lengthOf({ headers }: FastifyRequest): number | undefined {
  const header = headers['content-length']
  return header !== undefined && /^\d{1,15}$/.test(header) ? Number(header) : undefined
}

function bytesReply(reply: FastifyReply): FastifyReply {
  return reply.type('application/octet-stream')
}

function davReply(reply: FastifyReply): FastifyReply {
  return reply.code(207).type('application/xml; charset=utf-8')
}

function nothing(reply: FastifyReply): FastifyReply {
  return reply.code(404).send()
}

function busy(reply: FastifyReply): FastifyReply {
  return refuse(reply.header('retry-after', 1), 503, 'too many transfers in progress')
}

/** The rest of the body is read and discarded, because closing the connection could lose the response. */
function refuse(reply: FastifyReply, status: number, error: string): FastifyReply {
  return reply.code(status).send({ error })
}

/**
 * Builds the PROPFIND response (RFC 4918, 9.1) with the properties that cache clients need. `href` needs no escaping,
 * because entry names contain no characters that are special in XML.
 */
function davAnswer(href: string, of: 'folder' | Pick<FoundEntry, 'bytes' | 'createdAt'>): string {
  const properties =
    of === 'folder'
      ? `<D:resourcetype><D:collection/></D:resourcetype>${lastModified(0)}`
      : `<D:resourcetype/><D:getcontentlength>${of.bytes}</D:getcontentlength>${lastModified(of.createdAt)}`
  const status = '<D:status>HTTP/1.1 200 OK</D:status>'
  return (
    '<?xml version="1.0" encoding="utf-8"?>\n<D:multistatus xmlns:D="DAV:"><D:response>' +
    `<D:href>${href}</D:href><D:propstat><D:prop>${properties}</D:prop>${status}</D:propstat>` +
    '</D:response></D:multistatus>\n'
  )
}

function lastModified(at: number): string {
  return `<D:getlastmodified>${new Date(at).toUTCString()}</D:getlastmodified>`
}

type Chunks = AsyncIterable<Uint8Array>

/** Reads a body into memory and hashes it as it arrives. Undefined if it is not `length` bytes long. Rejects if the client breaks off. */
async function receiveContent(body: Chunks, length: number): Promise<EntryContent | undefined> {
  const hash = createHash('sha256')
  const bytes = await pipe(body, (chunks: Chunks) => collectExactly(chunks, length, hash))
  return bytes && { bytes, digest: asBlobDigest(hash.digest('hex') as Sha256Hex) }
}

async function collectExactly(chunks: Chunks, length: number, hash: Hash): Promise<Buffer | undefined> {
  const bytes = Buffer.allocUnsafeSlow(length)
  let end = 0
  for await (const chunk of chunks) {
    if (end + chunk.length > length) return undefined
    hash.update(chunk)
    bytes.set(chunk, end)
    end += chunk.length
  }
  return end === length ? bytes : undefined
}

/** What a gateway URL refers to. WebDAV clients create folders, which are accepted but not stored. */
type EntryPath =
  { readonly kind: 'entry'; readonly name: EntryName } | { readonly kind: 'folder'; readonly path: string }

/** Parses a request target; undefined if it is not a valid gateway path. */
export function entryPath(target: string): EntryPath | undefined {
  if (target.length > ENTRY_NAME_MAX_LENGTH) return undefined
  const path = target.replace(/\/{2,}/g, '/') // ccache 4.4 to 4.7.2 ask for `/cache/ccache//ab/cdef`, later ones with one.
  const [, ...segments] = path.split('/')
  if (segments.at(-1) === '') segments.pop()
  const [root, ...rest] = segments
  if (root === undefined || !ROOTS.has(root) || !segments.every(isPlain)) return undefined
  if (path.endsWith('/') || rest.length === 0) return { kind: 'folder', path }
  const [parent, last = ''] = segments.slice(-2)
  if (parent === 'cas')
    return isSha256(last) ? { kind: 'entry', name: { path, digest: asBlobDigest(last) } } : undefined
  const isNamed = root === 'cache' || (rest.length === 1 && isSha256(last))
  return isNamed ? { kind: 'entry', name: { path, digest: undefined } } : undefined
}

/**
 * Bazel uses `/ac` (action results) and `/cas` (blobs) when its URL has no path; everything else lives under `/cache`.
 * There, `ac` may also be one of ccache's directories, whose names are two hex digits.
 */
const ROOTS = new Set(['ac', 'cas', 'cache'])

/** Rejects escapes and dot segments, so that each entry has only one spelling. */
function isPlain(segment: string): boolean {
  return /^[\w.~@+=,:-]+$/.test(segment) && segment !== '.' && segment !== '..'
}
