import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { test } from 'node:test'
import { isLoopback, remoteUser } from '../../../src/base/system/tcp-user.ts'

const CONNECTION = { localAddress: '127.0.0.1', localPort: 8080, remoteAddress: '127.0.0.1', remotePort: 50_000 }
const [V4, MAPPED] = ['0100007F', '0000000000000000FFFF00000100007F']

const row = (from: string, to: string, user: number, inode: number) =>
  `   3: ${from} ${to} 01 00000000:00000000 00:00000000 00000000 ${String(user).padStart(5)}        0 ${inode} 1 0 20 4 30 10 -1\n`
const client = (user: number, inode = 77, address = V4) => row(`${address}:C350`, `${address}:1F90`, user, inode)
const SERVER = row(`${V4}:1F90`, `${V4}:C350`, 1000, 78)

function userBy(files: Readonly<Record<string, string>>, connection = CONNECTION) {
  const all: Record<string, string> = { 'sys/kernel/overflowuid': '65534\n', ...files }
  return remoteUser(connection, async (path) => all[path.slice('/proc/'.length)] ?? '')
}

test('the user of a connection is the owner of the client’s socket, not of the server’s', async () => {
  assert.equal(await userBy({ 'net/tcp': SERVER + client(1001) }), 1001)
  assert.equal(await userBy({ 'net/tcp': SERVER }), undefined)
})

test('an IPv6 socket can be the client of an IPv4 address, and its server', async () => {
  assert.equal(await userBy({ 'net/tcp': SERVER, 'net/tcp6': client(1001, 77, MAPPED) }), 1001)
  const mapped = { ...CONNECTION, localAddress: '::ffff:127.0.0.1', remoteAddress: '::ffff:127.0.0.1' }
  assert.equal(await userBy({ 'net/tcp': client(1001) }, mapped), 1001)
})

test('the same ports at another address are another connection', async () => {
  assert.equal(await userBy({ 'net/tcp': row('0200007F:C350', `${V4}:1F90`, 1000, 77) }), undefined)
})

test('a client that has closed its socket is not taken for root', async () => {
  assert.equal(await userBy({ 'net/tcp': client(0, 0) }), undefined)
})

test('the users outside a user namespace are not taken for nobody', async () => {
  const net = { 'net/tcp': client(65_534) }
  assert.equal(await userBy({ ...net, 'self/uid_map': '     65534       1000          1\n' }), undefined)
  assert.equal(await userBy({ ...net, 'self/uid_map': '         0          0 4294967295\n' }), 65_534)
})

test('only Linux tells the user of a real connection', async (t) => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [accepted] = (await once(server, 'connection')) as [Socket]
  t.after(() => [socket.destroy(), accepted.destroy(), server.close()])
  if (process.platform === 'linux') assert.equal(await remoteUser(accepted), process.geteuid?.())
  assert.equal(await remoteUser(accepted, async () => ''), undefined)
})

test('loopback addresses are recognized', () => {
  for (const address of ['127.0.0.1', '127.1.2.3', '::1', '::ffff:127.0.0.1']) assert.ok(isLoopback(address), address)
  const others = [undefined, '', '10.0.0.1', '::ffff:10.0.0.1', '::', '1127.0.0.1', '127.0.0.1.evil', 'fe80::1']
  for (const address of others) assert.ok(!isLoopback(address), address)
})
