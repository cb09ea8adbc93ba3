import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { test } from 'node:test'
import { isPortTaken, wouldShadowListener } from '../../../src/base/system/ports.ts'

test('a port is taken if it is in use or reserved, but not if it is privileged', () => {
  assert.equal(isPortTaken('EADDRINUSE', 80), true)
  assert.equal(isPortTaken('EACCES', 8080), true)
  assert.equal(isPortTaken('EACCES', 1023), false)
  assert.equal(isPortTaken('EADDRNOTAVAIL', 8080), false)
})

test("where a bind can shadow another program's listener, that listener is found by connecting", async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  try {
    for (const host of ['127.0.0.1', 'localhost', '0.0.0.0']) {
      assert.equal(await wouldShadowListener(host, port, 'darwin'), true, host)
    }
    assert.equal(await wouldShadowListener('127.0.0.1', port, 'linux'), false, 'there the bind tells')
  } finally {
    await once(server.close(), 'close')
  }
  assert.equal(await wouldShadowListener('127.0.0.1', port, 'darwin'), false)
})
