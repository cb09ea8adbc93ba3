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
import { refusalError } from '../../src/cli/commands/mesh-join.ts'
import { ATTEMPT_WINDOW_MS, ATTEMPTS_PER_HOST_MAX, AttemptLimit } from '../../src/node/invite/attempt-limit.ts'
import { type InviteCode, preSharedKey } from '../../src/node/invite/code.ts'
import { dialInviter, type JoinAttempt } from '../../src/node/invite/dial-inviter.ts'
import { type InviterComponents, joinerHandler } from '../../src/node/invite/exchange.ts'
import { INVITATION_VALID_MS, Invitations } from '../../src/node/invite/invitations.ts'
import { portOf } from '../../src/node/join-mesh.ts'
import { createLibp2pMesh } from '../../src/node/libp2p/libp2p-mesh.ts'

const KEY = 'ab'.repeat(32)
const HOST = '127.0.0.1'
/** Deadlines last ten times as long, so that a busy machine does not reach them. */
const patientClock: Clock = { ...systemClock, sleep: (ms, signal) => systemClock.sleep(10 * ms, signal) }

/** A mesh port on loopback. Its invitations and its attempt limit follow `time`. */
async function inviter(t: TestContext, changes: Partial<InviterComponents> | 'open' = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-invite-'))
  const time = { ms: 0 }
  const clock = { now: () => time.ms, wallTime: () => time.ms }
  const invitations = new Invitations({ clock, random: systemRandom })
  const components = { clock: patientClock, log, invitations, attempts: new AttemptLimit({ clock }) }
  const isOpen = changes === 'open'
  const mesh = await createLibp2pMesh(
    { clock: systemClock, random: systemRandom, log },
    {
      keyFile: join(folder, 'identity.key'),
      host: HOST,
      port: 0,
      mdns: false,
      peers: [],
      meshKey: isOpen ? undefined : Buffer.from(KEY, 'hex'),
      serveJoiner: isOpen ? undefined : joinerHandler({ ...components, ...changes }, { name: 'desk', meshKey: KEY }),
      about: { name: 'desk', version: '0.3.0', firewall: 'iptables' },
    },
  )
  await mesh.start()
  t.after(async () => {
    await mesh.stop()
    rmSync(folder, { recursive: true })
  })
  const address = { host: HOST, port: portOf(mesh) }
  const present = async (code: InviteCode, port = address.port) =>
    dialInviter(patientClock, { host: HOST, port }, { id: code.id, psk: await preSharedKey(code) })
  const message = (attempt: JoinAttempt) =>
    attempt.outcome === 'accepted' ? '' : refusalError(attempt, address).message
  return { time, invitations, mesh, address, present, message }
}

test('of three machines that present one code at once, one gets the key, and none becomes a peer', async (t) => {
  const { invitations, present, message, mesh } = await inviter(t)
  const code = await invitations.issue()
  const attempts = await Promise.all([present(code), present(code), present(code)])
  assert.deepEqual(
    attempts.toSorted((a, b) => a.outcome.localeCompare(b.outcome)),
    [{ outcome: 'accepted', name: 'desk', meshKey: KEY }, { outcome: 'used' }, { outcome: 'used' }],
  )
  assert.match(message(await present(code)), /^this code has already been used\n/)
  assert.deepEqual(mesh.connected(), [])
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
  const find = () => ({ preSharedKey: Buffer.alloc(32), redeem: () => 'accepted' as const })
  const { invitations, present } = await inviter(t, { invitations: { find } })
  assert.deepEqual(await present(await invitations.issue()), { outcome: 'wrong' })
})

test('neither the code nor the key crosses the network in the clear', async (t) => {
  const { invitations, present, address } = await inviter(t)
  const seen: Buffer[] = []
  const relay = createServer((joiner) => {
    const upstream = connect(address)
    for (const socket of [joiner, upstream]) {
      socket.on('data', (bytes) => seen.push(bytes)).on('error', () => socket.destroy())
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

test('a node without a key, and one that has stopped, are told apart from a refusal', async (t) => {
  const { invitations, present, message, mesh } = await inviter(t, 'open')
  const code = await invitations.issue()
  assert.match(message(await present(code)), /has no invitations/)
  await mesh.stop()
  assert.match(message(await present(code)), /cannot get the mesh key from .*\n.*firewall/)
})
