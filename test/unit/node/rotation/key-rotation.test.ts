import assert from 'node:assert/strict'
import { chmodSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { encode } from 'cborg'
import { systemClock } from '../../../../src/base/clock.ts'
import { silentLog } from '../../../../src/base/log.ts'
import { systemRandom } from '../../../../src/base/random.ts'
import {
  FirstMeetings,
  keyStore,
  type RotationComponents,
  receiveKey,
  rotateKey,
} from '../../../../src/node/rotation/key-rotation.ts'
import { inProcessSessions } from '../../../../src/protocols/in-process-sessions.ts'
import { MeshError, type MeshSession, type PeerId } from '../../../../src/protocols/mesh.ts'

const OLD_KEY = '5a'.repeat(32)
const OTHER_KEY = Buffer.alloc(32, 7)
const PORT = 9000
const SENDER = 'sender' as PeerId

type Serve = (session: MeshSession) => unknown

/** A node with its own key file. Its peers without a handler lack the protocol. */
function machine(t: TestContext, peers: Readonly<Record<string, Serve | undefined>> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'hg-rotation-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'mesh.key')
  writeFileSync(file, OLD_KEY)
  const basics = { clock: systemClock, random: systemRandom, log: silentLog }
  const components: RotationComponents = {
    ...basics,
    storeKey: keyStore(basics, { file, meshKey: Buffer.from(OLD_KEY, 'hex') }),
    isBlocked: () => false,
    mesh: {
      connected: () => Object.keys(peers) as PeerId[],
      open: async (peer, protocol) => {
        const serve = peers[peer]
        if (serve === undefined) throw new MeshError({ code: 'MESH_PROTOCOL_UNKNOWN', protocol }, 'unknown')
        const [near, far] = inProcessSessions(SENDER)
        serve(far)
        return near
      },
    },
  }
  return { ...components, file, key: () => readFileSync(file, 'utf8').trim() }
}

test('the new key goes to the confirmed members only, and each outcome is reported', async (t) => {
  const [member, latecomer, blocking] = [machine(t), machine(t), machine(t)]
  const own = machine(t, {
    member: (session) => receiveKey(member, session),
    latecomer: (session) => receiveKey(latecomer, session),
    blocking: (session) => receiveKey({ ...blocking, isBlocked: (peer) => peer === SENDER }, session),
    crashing: (session) => session.abort(new Error('killed')),
  })
  const { deliveries } = await rotateKey(own, ['member', 'blocking', 'crashing', 'gone'], PORT)
  assert.deepEqual(
    deliveries.map(({ outcome }) => outcome),
    ['accepted', 'blocked', 'unanswered', 'unanswered'],
  )
  assert.notEqual(own.key(), OLD_KEY)
  assert.deepEqual([member.key(), latecomer.key(), blocking.key()], [own.key(), OLD_KEY, OLD_KEY])
})

test('a key is sent only after it is stored, so that a crash cannot lose it', async (t) => {
  const keysWhenSent: string[] = []
  const peers = {
    member: (session: MeshSession) => {
      keysWhenSent.push(own.key())
      return session.close()
    },
  }
  const own = machine(t, peers)
  chmodSync(own.file, 0o400)
  assert.deepEqual(await rotateKey(own, ['member'], PORT), { own: 'read-only', deliveries: [] })
  chmodSync(own.file, 0o600)
  await rotateKey(own, ['member'], PORT)
  assert.deepEqual(keysWhenSent, [own.key()])
})

test('a member restarts with a stored key even if the sender is gone', async (t) => {
  const member = machine(t)
  const [near, far] = inProcessSessions(SENDER)
  await near.write(encode({ key: OTHER_KEY, port: PORT }))
  near.abort(new Error('killed'))
  assert.equal(await receiveKey(member, far), PORT)
  assert.equal(member.key(), OTHER_KEY.toString('hex'))
})

test('a request without a whole key changes nothing', async (t) => {
  const member = machine(t)
  for (const key of [undefined, null, new Uint8Array(), new Uint8Array(31), OLD_KEY]) {
    const [near, far] = inProcessSessions(SENDER)
    await near.write(encode({ key, port: PORT }))
    await assert.rejects(receiveKey(member, far), /malformed/)
  }
  assert.equal(member.key(), OLD_KEY)
})

test('of two rotations, the second cannot overwrite the first', async (t) => {
  const { storeKey, key } = machine(t)
  assert.deepEqual(await Promise.all([storeKey(OTHER_KEY), storeKey(Buffer.alloc(32))]), ['accepted', 'changed'])
  assert.equal(await storeKey(Buffer.alloc(32)), 'changed')
  assert.equal(key(), OTHER_KEY.toString('hex'))
})

test('a key that the user has replaced stays, and a shared file may hold the new key already', async (t) => {
  const { storeKey, key, file } = machine(t)
  writeFileSync(file, OTHER_KEY.toString('hex'))
  assert.equal(await storeKey(Buffer.alloc(32)), 'changed')
  assert.equal(key(), OTHER_KEY.toString('hex'))
  assert.equal(await storeKey(OTHER_KEY), 'accepted')
})

const skip = process.platform === 'win32' && 'Windows needs a privilege for symbolic links'
test('a key file that is missing or a link is left alone', { skip }, async (t) => {
  const { storeKey, key, file } = machine(t)
  renameSync(file, `${file}.managed`)
  assert.equal(await storeKey(OTHER_KEY), 'read-only')
  symlinkSync(`${file}.managed`, file)
  assert.equal(await storeKey(OTHER_KEY), 'read-only')
  assert.equal(key(), OLD_KEY)
})

test('the first meeting with a member outlasts a restart and a new name', async () => {
  let stored: Uint8Array | undefined
  const write = async (bytes: Uint8Array) => {
    stored = bytes
  }
  const started = (at: number) =>
    new FirstMeetings({
      clock: { ...systemClock, wallTime: () => at },
      log: silentLog,
      file: { read: () => stored, write },
    })
  for (const [at, name] of [
    [1, 'laptop'],
    [2, 'server'],
  ] as const) {
    const meetings = started(at)
    meetings.met({ id: 'a', name })
    await meetings.flush()
  }
  assert.deepEqual(started(3).get('a'), { id: 'a', name: 'laptop', at: 1, excluded: false })
})
