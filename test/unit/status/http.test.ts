import assert from 'node:assert/strict'
import { createServer, type ListenOptions, Server } from 'node:net'
import { suite, test } from 'node:test'
import type { FastifyInstance } from 'fastify'
import { StatusStartError, startStatusServer } from '../../../src/status/http.ts'
import { statusPages } from '../../../src/status/http-pages.ts'
import { HTTP_PATHS } from '../../../src/status/openapi.ts'
import { ACCESS, OTHER_USER, TOKEN } from './gateway/gateway-rig.ts'

const app = statusPages({
  page: async (path) => ({ view: 'coordinator', json: JSON.stringify({ path }) }),
  also: [],
  version: '1',
  access: ACCESS,
})
const LOCAL = { host: 'localhost:8080' }

suite('the status pages', () => {
  test('show the mesh as JSON, and whose view it is', async () => {
    for (const url of ['/status', '/workers']) {
      const reply = await app.inject({ url, headers: LOCAL })
      assert.equal(reply.statusCode, 200)
      assert.deepEqual(reply.json(), { path: url })
      assert.match(String(reply.headers['content-type']), /^application\/json/)
      assert.equal(reply.headers['x-hybridgrid-view'], 'coordinator')
    }
  })

  test('report that the node is healthy', async () => {
    const reply = await app.inject({ url: '/healthz', headers: LOCAL })
    assert.equal(reply.statusCode, 200)
    assert.deepEqual(reply.json(), { ok: true })
  })

  test('are not for a page of the web that points its name at us', async () => {
    const rebound = await app.inject({ url: '/workers', headers: { host: 'evil.example' } })
    const foreign = await app.inject({ url: '/workers', headers: { ...LOCAL, origin: 'https://evil.example' } })
    for (const reply of [rebound, foreign]) {
      assert.equal(reply.statusCode, 403)
      assert.doesNotMatch(reply.body, /path/)
    }
  })

  test('are only read', async () => {
    for (const method of ['POST', 'PUT', 'DELETE', 'PATCH', 'OPTIONS'] as const) {
      const reply = await app.inject({ method, url: '/workers', headers: LOCAL, payload: '{}' })
      assert.equal(reply.statusCode, 405, method)
      assert.equal(reply.headers['allow'], 'GET, HEAD')
    }
    assert.equal((await app.inject({ method: 'HEAD', url: '/workers', headers: LOCAL })).statusCode, 200)
  })

  test('forbid caching, embedding and scripts, even on a 404', async () => {
    for (const url of ['/workers', '/nowhere']) {
      const { headers } = await app.inject({ url, headers: LOCAL })
      assert.equal(headers['cache-control'], 'no-store')
      assert.equal(headers['x-content-type-options'], 'nosniff')
      assert.match(String(headers['content-security-policy']), /default-src 'none'/)
      assert.equal(headers['access-control-allow-origin'], undefined)
    }
  })

  test('name each other where there is none', async () => {
    const reply = await app.inject({ url: '/nowhere', headers: LOCAL })
    assert.equal(reply.statusCode, 404)
    assert.deepEqual(reply.json(), { error: 'no such page', pages: Object.keys(HTTP_PATHS) })
  })

  test('do not leak error details', async () => {
    const faulty = statusPages({
      page: () => Promise.reject(new Error('secret')),
      also: [],
      version: '1',
      access: ACCESS,
    })
    const reply = await faulty.inject({ url: '/status', headers: LOCAL })
    assert.equal(reply.statusCode, 500)
    assert.doesNotMatch(reply.body, /secret/)
  })

  test('say where they cannot be served, and what to do', async () => {
    const page = () => Promise.reject(new Error('nobody asks'))
    // RFC 5737 keeps this address for examples: no machine has it.
    await assert.rejects(
      startStatusServer({ page, also: [], version: '1', access: ACCESS }, { host: '192.0.2.1', port: 0 }),
      (error: unknown) => {
        assert.ok(error instanceof StatusStartError)
        assert.equal(error.reason.code, 'STATUS_HOST_FOREIGN')
        assert.match(error.message, /192\.0\.2\.1 is not an address of this machine\n {2}hint: .*--http-host/)
        return true
      },
    )
  })

  test('ask for a restart if they cannot be loaded', async (t) => {
    const fail = () => Promise.reject(new Error('the file is gone'))
    const server = await startStatusServer(
      { page: fail, also: [fail], version: '1', access: ACCESS },
      { host: '127.0.0.1', port: 0 },
    )
    t.after(() => server.stop())
    const reply = await fetch(`http://127.0.0.1:${server.port}/healthz`)
    assert.equal(reply.status, 503)
    assert.match(await reply.text(), /Run `hg node restart`/)
  })

  test('move to another port when theirs is taken', async () => {
    const other = createServer()
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve))
    const address = other.address()
    assert(typeof address === 'object' && address !== null)
    const page = async () => ({ view: 'own', json: '[]' }) as const
    const server = await startStatusServer(
      { page, also: [], version: '1', access: ACCESS },
      { host: '127.0.0.1', port: address.port },
    )
    try {
      assert.notEqual(server.port, address.port)
      const reply = await fetch(`http://127.0.0.1:${server.port}/workers`)
      assert.deepEqual(await reply.json(), [])
    } finally {
      await server.stop()
      await server.stop()
      other.close()
    }
  })
})

suite('a route that names no audience', () => {
  const ask = async (url: string, authorization?: string, access = ACCESS, remoteAddress = OTHER_USER) => {
    const page = () => Promise.reject(new Error('nobody asks'))
    const also = [async (routes: FastifyInstance) => void routes.get('/new', async () => 'secret')]
    const headers = { ...LOCAL, cookie: `token=${TOKEN}`, ...(authorization && { authorization }) }
    return (await statusPages({ page, also, version: '1', access }).inject({ url, headers, remoteAddress })).statusCode
  }
  const basic = (credentials: string) => `Basic ${btoa(credentials)}`

  test('answers only the node’s user', async () => {
    assert.deepEqual([await ask('/new', undefined, ACCESS, '127.0.0.1'), await ask('/new')], [200, 403])
  })

  test('takes the token as a bearer token, a password or a parameter', async () => {
    for (const authorization of [`Bearer ${TOKEN}`, `bearer ${TOKEN}`, basic(`hg:${TOKEN}`)])
      assert.equal(await ask('/new', authorization), 200, authorization)
    assert.equal(await ask(`/new?last=1&token=${TOKEN}`), 200)
  })

  test('takes no other token, and no empty one if the node has none', async () => {
    for (const authorization of [
      `Bearer ${TOKEN}0`,
      `Bearer ${TOKEN.slice(1)}`,
      basic(`${TOKEN}:`),
      'Basic %',
      'Bearer',
    ])
      assert.equal(await ask('/new', authorization), 403, authorization)
    assert.equal(await ask('/new?token=', undefined, { ...ACCESS, token: undefined }), 403)
  })
})

test('a port that Windows has reserved for Hyper-V is replaced by a free one', async (t) => {
  const reserved = 19699
  const { listen } = Server.prototype
  t.mock.method(Server.prototype, 'listen', function (this: Server, options: ListenOptions) {
    if (options.port !== reserved) return Reflect.apply(listen, this, [options])
    process.nextTick(() => this.emit('error', Object.assign(new Error('listen EACCES'), { code: 'EACCES' })))
    return this
  })
  const pages = {
    page: async () => ({ view: 'coordinator', json: '{}' }) as const,
    also: [],
    version: '1',
    access: ACCESS,
  }
  const server = await startStatusServer(pages, { host: '127.0.0.1', port: reserved })
  await server.stop()
  assert.ok(server.port > 0 && server.port !== reserved)
})
