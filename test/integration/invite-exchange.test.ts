import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { type Clock, systemClock } from '../../src/base/clock.ts'
import { silentLog as log } from '../../src/base/log.ts'
import { systemRandom } from '../../src/base/random.ts'
import { refusalError } from '../../src/cli/nodes/join-with-code.ts'
import { type InviteCode, preSharedKey } from '../../src/node/invite/code.ts'
import { dialInviter, type JoinAttempt } from '../../src/node/invite/dial-inviter.ts'
import { type InviterComponents, joinerHandler, NO_CODE } from '../../src/node/invite/exchange.ts'
import {
  ATTEMPT_WINDOW_MS,
  ATTEMPTS_PER_HOST_MAX,
  AttemptLimit,
  INVITATION_VALID_MS,
  Invitations,
} from '../../src/node/invite/invitations.ts'
import { type KeyOffer, TrustedNetwork } from '../../src/node/invite/trusted-network.ts'
import { createLibp2pMesh } from '../../src/node/libp2p/libp2p-mesh.ts'

const KEY = 'ab'.repeat(32)
const DESK = { name: 'desk', meshKey: KEY, isAutomatic: true }
const VERSION = '1.2.0'
const HOST = '127.0.0.1'
/** Deadlines last ten times as long, so that a busy machine does not reach them. */
const patientClock: Clock = { ...systemClock, sleep: (ms, signal) => systemClock.sleep(10 * ms, signal) }

/** A mesh port on loopback. Its invitations and its attempt limit follow `time`. */
async function inviter(t: TestContext, changes: Partial<InviterComponents> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-invite-'))
  const time = { ms: 0 }
  const clock = { now: () => time.ms, wallTime: () => time.ms }
  const invitations = new Invitations({ clock, random: systemRandom })
  const joins: string[] = []
  const network = new TrustedNetwork({
    clock: { ...systemClock, ...clock },
    exchange: async () => undefined,
    adopt: () => undefined,
  })
  const onJoin = (name: string) => void joins.push(name)
  const components = {
    clock: patientClock,
    log,
    invitations,
    attempts: new AttemptLimit({ clock }),
    network,
    onJoin,
    isNearby: () => true,
  }
  const mesh = await createLibp2pMesh(
    { clock: systemClock, random: systemRandom, log },
    {
      keyFile: join(folder, 'identity.key'),
      host: HOST,
      port: 0,
      mdns: false,
      peers: [],
      meshKey: Buffer.from(KEY, 'hex'),
      serveJoiner: joinerHandler({ ...components, ...changes }, DESK),
      about: { name: 'desk', version: VERSION, firewall: 'iptables' },
    },
  )
  await mesh.start()
  t.after(async () => {
    await mesh.stop()
    rmSync(folder, { recursive: true })
  })
  const address = { host: HOST, port: mesh.port() }
  const present = async (code: InviteCode, port = address.port, version = VERSION) =>
    dialInviter(patientClock, { host: HOST, port }, { id: code.id, psk: await preSharedKey(code), name: 'pi', version })
  const offer = (own: KeyOffer) =>
    dialInviter(patientClock, address, { ...NO_CODE, name: own.name, offer: own, version: VERSION })
  const message = (attempt: JoinAttempt) =>
    attempt.outcome === 'accepted' ? '' : refusalError(attempt, address).message
  return { time, invitations, mesh, address, present, message, network, offer, joins }
}

test('three machines that present one code at once all get the key, are reported, and do not become peers by that', async (t) => {
  const { invitations, present, mesh, joins } = await inviter(t)
  const code = await invitations.issue()
  const attempts = await Promise.all([present(code), present(code), present(code)])
  assert.deepEqual(attempts, Array(3).fill({ outcome: 'accepted', ...DESK }))
  assert.deepEqual(joins, ['pi', 'pi', 'pi'])
  assert.deepEqual(mesh.connected(), [])
})

const NEWCOMER: KeyOffer = { name: 'pi', meshKey: '00'.repeat(32), isAutomatic: true, standing: 'alone', leftMs: 1_000 }

test('without a code, the key is handed out only while the network is trusted, and no attempt blocks a later code', async (t) => {
  const { invitations, present, network, offer, time, joins } = await inviter(t)
  const code = await invitations.issue()
  for (let count = 0; count <= ATTEMPTS_PER_HOST_MAX; count++)
    assert.deepEqual(await offer(NEWCOMER), { outcome: 'wrong' })
  assert.equal((await present(code)).outcome, 'accepted')
  network.open({ ...DESK, standing: 'established' })
  assert.deepEqual(await offer(NEWCOMER), {
    outcome: 'offered',
    offer: { ...DESK, standing: 'established', leftMs: INVITATION_VALID_MS },
  })
  time.ms += INVITATION_VALID_MS
  assert.deepEqual(await offer(NEWCOMER), { outcome: 'wrong' })
  assert.deepEqual(joins, ['pi', 'pi'])
})

test('trusting the network does not cover a caller from elsewhere', async (t) => {
  const { network, offer } = await inviter(t, { isNearby: () => false })
  network.open({ ...DESK, standing: 'established' })
  assert.deepEqual(await offer(NEWCOMER), { outcome: 'wrong' })
})

test('an expired code is refused as expired', async (t) => {
  const { invitations, present, message, time } = await inviter(t)
  const code = await invitations.issue()
  time.ms += INVITATION_VALID_MS
  assert.match(message(await present(code)), /^this code has expired/)
})

test('wrong codes are refused and rate-limited, and leave the right one valid', async (t) => {
  const { invitations, present, message, time } = await inviter(t)
  const code = await invitations.issue()
  for (let count = 0; count < ATTEMPTS_PER_HOST_MAX; count++) {
    const wrong = count % 2 === 0 ? { ...code, secret: '0'.repeat(13) } : { ...code, id: '--' }
    assert.match(message(await present(wrong)), /refused the code: it is wrong/)
  }
  assert.match(message(await present(code)), /too many failed attempts\n {2}hint: try again in 60 s/)
  time.ms += ATTEMPT_WINDOW_MS
  assert.equal((await present(code)).outcome, 'accepted')
})

test('an inviter that accepts every id but does not know the code cannot plant its key', async (t) => {
  const find = () => ({ preSharedKey: Buffer.alloc(32), ageMs: () => 0 })
  const { invitations, present } = await inviter(t, { invitations: { find } })
  assert.deepEqual(await present(await invitations.issue()), { outcome: 'wrong' })
})

test('neither the code nor the key crosses the network in the clear', async (t) => {
  const { invitations, present, address } = await inviter(t)
  const seen: Buffer[] = []
  const relay = createServer((joiner) => {
    const upstream = connect(address)
    for (const socket of [joiner, upstream]) {
      socket.on('data', (bytes: Buffer) => seen.push(bytes)).on('error', () => socket.destroy())
      socket.on('close', () => (socket === joiner ? upstream : joiner).end())
    }
    joiner.pipe(upstream).pipe(joiner)
  })
  await once(relay.listen(0, HOST), 'listening')
  t.after(() => relay.close())
  const code = await invitations.issue()
  assert.equal((await present(code, (relay.address() as AddressInfo).port)).outcome, 'accepted')
  for (const secret of [code.secret, KEY, await preSharedKey(code)]) assert.ok(!Buffer.concat(seen).includes(secret))
})

test('a node of another version, and one that has stopped, are told apart from a refusal', async (t) => {
  const { invitations, present, message, mesh } = await inviter(t)
  const code = await invitations.issue()
  assert.equal((await present(code, undefined, '1.2.9')).outcome, 'accepted')
  assert.match(message(await present(code, undefined, '1.3.0')), /runs no node of this version/)
  await mesh.stop()
  assert.match(message(await present(code)), /cannot get the mesh key from .*\n.*firewall/)
})
