import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { GatewayBench, OTHER_USER, TOKEN } from './gateway-rig.ts'

suite('who may use the gateway', () => {
  const OTHER_MACHINE = '10.0.0.7'
  for (const [audience, expected] of [
    ['user', [201, 403, 403, 201]],
    ['loopback', [201, 201, 403, 201]],
    ['any', [201, 201, 201, 201]],
  ] as const) {
    test(`with ${audience}: the user, another user, another machine, and one with the token`, async () => {
      const bench = await GatewayBench.started(audience)
      const withToken = { remoteAddress: OTHER_MACHINE, headers: { authorization: `Bearer ${TOKEN}` } }
      const codes: number[] = []
      for (const caller of [{}, { remoteAddress: OTHER_USER }, { remoteAddress: OTHER_MACHINE }, withToken])
        codes.push((await bench.ask('PUT', '/cache/x/a', { ...caller, payload: 'a' })).statusCode)
      assert.deepEqual(codes, expected)
    })
  }

  for (const headers of [{ origin: 'http://localhost:8080' }, { origin: 'null' }, { 'sec-fetch-site': 'cross-site' }]) {
    test(`no page behind ${JSON.stringify(headers)}, not even a local one`, async () => {
      const bench = await GatewayBench.started('any')
      assert.equal((await bench.ask('GET', '/cache/x/a', { headers })).statusCode, 403)
    })
  }

  test('who types the URL', async () => {
    const bench = await GatewayBench.started()
    assert.equal((await bench.ask('GET', '/cache/x/a', { headers: { 'sec-fetch-site': 'none' } })).statusCode, 404)
  })
})

suite('who may not use the gateway', () => {
  const foreign: readonly [string, object][] = [
    ['another user', { remoteAddress: OTHER_USER }],
    ['another machine', { remoteAddress: '10.0.0.7' }],
    ['a page of the web', { headers: { origin: 'https://evil.example' } }],
    ['a page of the web that points its name at us', { headers: { host: 'evil.example' } }],
    ['a page of this machine', { headers: { origin: 'http://localhost:3000' } }],
  ]
  for (const [who, options] of foreign) {
    test(`neither reads nor writes nor counts as a use: ${who}`, async () => {
      const bench = await GatewayBench.started()
      await bench.put('/cache/x/secret', 'secret')
      const used = bench.used
      for (const method of ['GET', 'HEAD', 'PUT', 'DELETE', 'PROPFIND', 'MKCOL', 'POST', 'OPTIONS']) {
        const reply = await bench.ask(method, '/cache/x/secret', { ...options, payload: 'other' })
        assert.equal(reply.statusCode, 403, method)
        assert.doesNotMatch(reply.body, /secret/)
        assert.equal(reply.headers['access-control-allow-origin'], undefined)
      }
      assert.equal(bench.used, used)
      assert.equal(await bench.get('/cache/x/secret'), 'secret')
    })
  }
})
