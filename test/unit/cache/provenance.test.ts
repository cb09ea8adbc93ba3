import assert from 'node:assert/strict'
import { test } from 'node:test'
import { encode } from 'cborg'
import { silentLog } from '../../../src/base/log.ts'
import type { ActionResult } from '../../../src/cache/action-result.ts'
import { decodeActionResult, encodeActionResult } from '../../../src/cache/action-result.ts'
import { NoticeBoard } from '../../../src/cache/mesh/notice-board.ts'
import { isSigned, signedResult } from '../../../src/cache/mesh/signatures.ts'
import { ResultRules } from '../../../src/cache/result-rules.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import {
  EPOCH_MAX,
  NOTICE_FRAME_MAX_BYTES,
  NOTICE_RULES_MAX,
  NOTICES_MAX,
  NOTICES_PER_AUTHOR_MAX,
  type SignedNotice,
} from '../../../src/protocols/notices.ts'
import { PeerTable } from '../../../src/scheduler/peers/peer-table.ts'
import { createProvenance } from '../../../src/scheduler/peers/provenance.ts'
import { SimClock } from '../../sim/clock.ts'
import { SimRandom } from '../../sim/random.ts'
import { keyOf } from './actions.ts'
import { entryOf, fakeSignatures, MemoryStore } from './memory-store.ts'

const KEY = keyOf('main.c')
const ORIGIN = { id: 'pi', name: 'pi', epoch: 7, replaces: false }
const SIGNATURES = fakeSignatures('laptop')

async function resultWithOrigin(): Promise<ActionResult> {
  const { signature: _, ...plain } = (await entryOf(KEY, 'OBJECT', 'laptop')).result
  return signedResult(SIGNATURES, KEY, { ...plain, origin: ORIGIN })
}

function nodeOf(self: string) {
  const { stateFile } = new MemoryStore()
  const parts = { clock: new SimClock(), log: silentLog }
  const rules = new ResultRules({ ...parts, file: stateFile('rules') })
  const signatures = fakeSignatures(self)
  const board = new NoticeBoard({ ...parts, file: stateFile('notices'), self, rules, signatures, ignores: () => false })
  return { rules, board }
}

async function noticeBy(author: string, fields: object = {}): Promise<SignedNotice> {
  const body = encode({ author, page: 1, at: 1, accused: [], rules: [], ...fields })
  const signature = await fakeSignatures(author).sign(Buffer.concat([Buffer.from('hybridgrid notice 1\0'), body]))
  return { body, signature }
}

test('a result verifies with its origin, and without it as earlier versions pass it on', async () => {
  const result = decodeActionResult(encodeActionResult(await resultWithOrigin()) ?? new Uint8Array())
  assert.ok(result)
  const { origin, ...stripped } = result
  assert.equal(origin?.name, 'pi')
  assert.deepEqual([await isSigned(SIGNATURES, KEY, result), await isSigned(SIGNATURES, KEY, stripped)], [true, true])
})

test('a replica cannot change a result that has an origin, or give it one', async () => {
  const result = await resultWithOrigin()
  const changes = [{ id: 'other' }, { name: 'other' }, { epoch: 8 }, { replaces: true }]
  const forged = changes.map((change) => ({ ...result, origin: { ...ORIGIN, ...result.origin, ...change } }))
  for (const each of [...forged, { ...result, origin: ORIGIN }, { ...result, stderr: Buffer.from('other') }]) {
    assert.equal(await isSigned(SIGNATURES, KEY, each), false)
  }
})

test('while any producer is refused, so is a result that names none', async () => {
  const { rules } = nodeOf('laptop')
  const { origin: _, ...stripped } = await resultWithOrigin()
  assert.equal(rules.allows(KEY, stripped), true)
  rules.setProducers(new Map([['other', Number.POSITIVE_INFINITY]]))
  assert.deepEqual([rules.allows(KEY, stripped), rules.allows(KEY, await resultWithOrigin())], [false, true])
})

test('a full page of replaced results fits a frame, and the next begins another', async () => {
  const { board } = nodeOf('laptop')
  for (let at = 0; at <= NOTICE_RULES_MAX; at += 1) board.replace([EPOCH_MAX, EPOCH_MAX, EPOCH_MAX / 2 + at])
  await board.publish()
  assert.deepEqual(
    board.all().map(({ notice }) => notice.rules.length),
    [NOTICE_RULES_MAX, 1],
  )
  for (const { signed } of board.all()) assert.ok(encode(signed).length < NOTICE_FRAME_MAX_BYTES)
})

test('a flood of notices is bounded, and displaces no accusation', async () => {
  const { board } = nodeOf('laptop')
  await board.receive(await noticeBy('desk', { page: 0, accused: [{ id: 'pi', name: 'pi', reason: '', at: 1 }] }))
  for (let page = 1; page < 100; page += 1) await board.receive(await noticeBy('noisy', { page, at: page }))
  assert.equal(board.all().length, NOTICES_PER_AUTHOR_MAX + 1)
  for (let at = 0; at < NOTICES_MAX; at += 1) await board.receive(await noticeBy(`noisy ${at}`, { at: 1000 }))
  assert.deepEqual([board.all().length, board.accusations().length], [NOTICES_MAX, 1])
})

test('the largest epoch from a peer does not silence this node', async () => {
  const [one, other] = [nodeOf('laptop'), nodeOf('desk')]
  await one.board.receive(await noticeBy('noisy', { at: EPOCH_MAX }))
  one.board.replace(one.rules.require(KEY))
  await one.board.publish()
  for (const { signed } of one.board.all()) await other.board.receive(signed)
  assert.equal(other.rules.hasRule(KEY), true)
})

test('a damaged notice is ignored', async () => {
  const { board } = nodeOf('laptop')
  const { body, signature } = await noticeBy('desk', { rules: [[1, 2, 3]] })
  const random = new SimRandom(31)
  for (let round = 0; round < 500; round += 1) {
    const damaged = Uint8Array.from(body)
    const at = random.integer(0, body.length - 1)
    damaged[at] = (body[at] ?? 0) ^ random.integer(1, 255)
    assert.equal(await board.receive({ body: damaged, signature }), false, `round ${round}`)
  }
  assert.equal(await board.receive({ body, signature }), true)
})

test('with a damaged block list, only results that this node compiled itself are used', async () => {
  const clock = new SimClock()
  const result = await resultWithOrigin()
  const { origin, ...ofUnknownOrigin } = result
  assert.ok(origin)
  const own = { ...result, origin: { ...origin, id: 'laptop' } }
  const allowedWith = (list: Uint8Array | undefined) => {
    const { rules } = nodeOf('laptop')
    const unused = () => assert.fail('the mesh is not used')
    const mesh = { self: 'laptop' as PeerId, open: unused, handle: () => {}, subscribe: () => () => {} }
    const stateFile = (name: string) => ({
      read: () => (name === 'distrusted-peers.cbor' ? list : undefined),
      write: async () => {},
    })
    const peers = new PeerTable({ clock })
    createProvenance({ clock, log: silentLog, mesh, peers, signatures: SIGNATURES, rules, stateFile })
    return [own, result, ofUnknownOrigin, { ...own, producer: 'pi' }].map((each) => rules.allows(KEY, each))
  }
  assert.deepEqual(allowedWith(undefined), [true, true, true, true])
  assert.deepEqual(allowedWith(new Uint8Array()), [true, false, false, false])
})
