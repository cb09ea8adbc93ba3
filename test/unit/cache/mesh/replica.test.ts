import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import {
  CACHE_CLAIMS_PER_PEER_MAX,
  CACHE_ENTRY_MAX_BYTES,
  CACHE_FRAME_MAX_BYTES,
  CACHE_HELD_PER_PEER_BYTES,
  CACHE_STORE_MS,
  CACHE_STORES_PER_PEER_BYTES,
  CACHE_STORES_WINDOW_MS,
} from '../../../../src/base/limits/cache-limits.ts'
import type { ActionResult } from '../../../../src/cache/action-result.ts'
import { encodeActionResult } from '../../../../src/cache/action-result.ts'
import { type ActionKey, blobDigest } from '../../../../src/cache/digest.ts'
import { type CacheEntry, packOutputs, storeEntry } from '../../../../src/cache/mesh/cache-entry.ts'
import { Offer, offerTo } from '../../../../src/cache/mesh/replica-calls.ts'
import { signedResult } from '../../../../src/cache/mesh/signatures.ts'
import type { CacheReply, CacheRequest } from '../../../../src/protocols/cache.ts'
import { decodeCacheReply, encodeCacheRequest, encodeOutputsHeader } from '../../../../src/protocols/cache.ts'
import { compress } from '../../../../src/protocols/compression.ts'
import type { MeshSession, PeerId } from '../../../../src/protocols/mesh.ts'
import { seededBuffer } from '../../launcher/seeded-bytes.ts'
import { keyOf } from '../actions.ts'
import { entryOf, fakeSignatures } from '../memory-store.ts'
import { MeshCacheBench, NEVER } from '../mesh-cache-rig.ts'

const EVE = 'eve' as PeerId

/** A replica, and a session that eve has with it. */
function bench() {
  const mesh = new MeshCacheBench('home', 'eve', 'x', 'y', 'z')
  const replica = mesh.node('home')
  return { mesh, replica, clock: mesh.clock, key: mesh.keyAt('home'), session: mesh.open(EVE, replica.id) }
}

async function ask(session: MeshSession, request: CacheRequest): Promise<CacheReply> {
  await session.write(encodeCacheRequest(request))
  const frame = await session.read(CACHE_FRAME_MAX_BYTES)
  assert.ok(frame, 'there is an answer')
  return decodeCacheReply(frame)
}

function offer(session: MeshSession, key: ActionKey, { result }: CacheEntry): Promise<CacheReply> {
  return ask(session, { ask: 'store', key, result: encodeActionResult(result) ?? new Uint8Array() })
}

async function signedBy(producer: string, key: ActionKey, changes: Partial<ActionResult>): Promise<CacheEntry> {
  const { result, contents } = await entryOf(key, 'OBJECT', producer)
  const { signature: _, ...unsigned } = { ...result, ...changes }
  return { result: await signedResult(fakeSignatures(producer), key, unsigned), contents }
}

function outputOf(bytes: number) {
  return [{ path: 'main.o', digest: blobDigest(Buffer.from('OBJECT')), bytes }]
}

suite('a replica stores', () => {
  test('what it is given, and hands it out as it came', async () => {
    const { replica, key, session } = bench()
    const cacheEntry = await entryOf(key, 'OBJECT', 'eve')
    assert.equal(await offerTo(session, key, new Offer(cacheEntry), NEVER), true)
    const kept = replica.localStore.known.get(key)
    assert.deepEqual(kept && encodeActionResult(kept), encodeActionResult(cacheEntry.result))
    assert.deepEqual([...replica.localStore.stored.values()].map(String), ['OBJECT'])
  })

  test('another node’s result: the producer’s signature counts, not the sender’s', async () => {
    const { key, session } = bench()
    assert.equal(await offerTo(session, key, new Offer(await entryOf(key, 'OBJECT', 'x')), NEVER), true)
  })

  test('keys that are its own in another view of the mesh, but not arbitrary ones', async () => {
    const { mesh, session } = bench()
    const [third, fourth] = [mesh.keyAt('x', 'y', 'home'), mesh.keyAt('x', 'y', 'z', 'home')]
    assert.equal(await offerTo(session, third, new Offer(await entryOf(third, 'OBJECT', 'eve')), NEVER), true)
    assert.equal(await offerTo(session, fourth, new Offer(await entryOf(fourth, 'OBJECT', 'eve')), NEVER), false)
  })

  test('nothing on a full disk, and stays a replica', async () => {
    const { replica, key, session } = bench()
    replica.localStore.full = true
    assert.equal(await offerTo(session, key, new Offer(await entryOf(key, 'OBJECT', 'eve')), NEVER), false)
    assert.deepEqual(await ask(session, { ask: 'find', key, claim: false }), { status: 'miss', claimed: false })
  })
})

suite('a replica refuses', () => {
  const bad: Readonly<Record<string, (key: ActionKey) => Promise<CacheEntry>>> = {
    'a result with another’s name under it': async (key) => {
      const { result, contents } = await entryOf(key, 'OBJECT', 'eve')
      return { result: { ...result, producer: 'x' }, contents }
    },
    'a result of another key': () => entryOf(keyOf('another'), 'OBJECT', 'eve'),
    'a result that was changed': async (key) => {
      const { result, contents } = await entryOf(key, 'OBJECT', 'x')
      return { result: { ...result, stderr: new Uint8Array() }, contents }
    },
    'outputs that may not travel': (key) => signedBy('eve', key, { outputs: outputOf(CACHE_ENTRY_MAX_BYTES + 1) }),
  }
  for (const [what, make] of Object.entries(bad)) {
    test(what, async () => {
      const { replica, key, session } = bench()
      assert.deepEqual(await offer(session, key, await make(key)), { status: 'refused' })
      assert.equal(replica.localStore.known.size, 0)
    })
  }

  test('a peer that is not a member', async () => {
    const { mesh, replica, key } = bench()
    await mesh.make(replica, key)
    const stranger = mesh.open('stranger' as PeerId, replica.id)
    assert.deepEqual(await ask(stranger, { ask: 'find', key, claim: true }), { status: 'refused' })
    assert.deepEqual(await offer(stranger, key, await entryOf(key, 'OBJECT', 'eve')), { status: 'refused' })
  })

  test('one peer’s flood, for a minute', async () => {
    const { mesh, clock, replica } = bench()
    const large = CACHE_ENTRY_MAX_BYTES
    const tryOne = async (number: number) => {
      const key = keyOf(`flood ${number}`)
      mesh.members = mesh.members.filter(({ id }) => id === replica.id || id === EVE)
      const session = mesh.open(EVE, replica.id)
      const reply = await offer(session, key, await signedBy('eve', key, { outputs: outputOf(large) }))
      session.abort(new Error('it was only a question'))
      await clock.run(0)
      return reply.status
    }
    const replies: string[] = []
    const count = CACHE_STORES_PER_PEER_BYTES / large
    for (let number = 0; number < count + 1; number += 1) replies.push(await tryOne(number))
    assert.deepEqual(replies, [...Array.from({ length: count }, () => 'wanted'), 'refused'])
    await clock.run(CACHE_STORES_WINDOW_MS)
    assert.equal(await tryOne(count + 1), 'wanted')
  })

  test('what would take more memory than one peer may hold', async () => {
    const { mesh, replica, key } = bench()
    const large = await signedBy('eve', key, { outputs: outputOf(CACHE_ENTRY_MAX_BYTES) })
    const replies: string[] = []
    for (let at = 0; at <= CACHE_HELD_PER_PEER_BYTES / CACHE_ENTRY_MAX_BYTES; at += 1) {
      replies.push((await offer(mesh.open(EVE, replica.id), key, large)).status)
    }
    assert.deepEqual(replies, ['wanted', 'wanted', 'refused'])
    assert.equal((await offer(mesh.open('x' as PeerId, replica.id), key, large)).status, 'wanted')
  })

  test('to show more than one peer may hold, if it does not take what it asked for', async () => {
    const { mesh, replica, key } = bench()
    const content = seededBuffer(1, 8 * 1024 * 1024)
    await storeEntry(replica.localStore, key, await entryOf(key, content, 'home'))
    const replies: string[] = []
    for (let at = 0; at <= CACHE_HELD_PER_PEER_BYTES / content.length; at += 1) {
      replies.push((await ask(mesh.open(EVE, replica.id), { ask: 'find', key, claim: false })).status)
    }
    assert.deepEqual(new Set(replies.slice(0, -1)), new Set(['hit']))
    assert.equal(replies.at(-1), 'miss')
  })
})

const LIES: Readonly<Record<string, Uint8Array>> = {
  'sends other bytes than it offered': await compress(Buffer.from('EVIL!!')),
  'sends fewer': await compress(Buffer.from('OBJ')),
  'sends a bomb': await compress(new Uint8Array(1024 * 1024)),
  'sends what is not packed': Buffer.from('OBJECT'),
}

suite('a replica ends the session of a peer that', () => {
  for (const [who, packed] of Object.entries(LIES)) {
    test(who, async () => {
      const { replica, key, session } = bench()
      assert.equal((await offer(session, key, await entryOf(key, 'OBJECT', 'eve'))).status, 'wanted')
      await session.write(encodeOutputsHeader(packed.length))
      await session.write(packed)
      await assert.rejects(session.read(CACHE_FRAME_MAX_BYTES))
      assert.deepEqual([replica.localStore.known.size, replica.localStore.stored.size], [0, 0])
    })
  }

  test('sends no request', async () => {
    const { session } = bench()
    await session.write(Buffer.from('garbage'))
    await assert.rejects(session.read(CACHE_FRAME_MAX_BYTES))
  })

  test('takes for ever to send what it offered', async () => {
    const { replica, key, clock, session } = bench()
    const cacheEntry = await entryOf(key, 'OBJECT', 'eve')
    assert.equal((await offer(session, key, cacheEntry)).status, 'wanted')
    const packed = await packOutputs(cacheEntry)
    await session.write(encodeOutputsHeader(packed.length))
    await session.write(packed.subarray(0, 1))
    await clock.run(CACHE_STORE_MS)
    assert.ok(session.closed.aborted)
    assert.equal(replica.localStore.known.size, 0)
  })
})

suite('a claim', () => {
  test('is ended by nobody but its claimant', async () => {
    const { mesh, replica, key, session } = bench()
    assert.deepEqual(await ask(session, { ask: 'find', key, claim: true }), { status: 'miss', claimed: true })
    const other = mesh.open('x' as PeerId, replica.id)
    assert.deepEqual(await ask(other, { ask: 'end', key }), { status: 'ended' })
    assert.deepEqual(await ask(other, { ask: 'find', key, claim: true }), { status: 'running' })
  })

  test('is not made by a lookup that does not ask for one', async () => {
    const { replica, key, session } = bench()
    assert.deepEqual(await ask(session, { ask: 'find', key, claim: false }), { status: 'miss', claimed: false })
    assert.equal(replica.claims.claim(key, replica.id).kind, 'yours')
    assert.deepEqual(await ask(session, { ask: 'find', key, claim: false }), { status: 'miss', claimed: false })
  })

  test('is refused beyond a limit for each peer', async () => {
    const { replica, key, session } = bench()
    for (let number = 0; number < CACHE_CLAIMS_PER_PEER_MAX; number += 1) replica.claims.claim(keyOf(`${number}`), EVE)
    assert.deepEqual(await ask(session, { ask: 'find', key, claim: true }), { status: 'miss', claimed: false })
    replica.claims.end(keyOf('0'), EVE)
    assert.deepEqual(await ask(session, { ask: 'find', key, claim: true }), { status: 'miss', claimed: true })
  })

  test('is over when its result comes, from whomever', async () => {
    const { mesh, replica, key, session } = bench()
    await ask(session, { ask: 'find', key, claim: true })
    const waiting = mesh.open('x' as PeerId, replica.id)
    assert.deepEqual(await ask(waiting, { ask: 'find', key, claim: true }), { status: 'running' })
    await offerTo(mesh.open('y' as PeerId, replica.id), key, new Offer(await entryOf(key, 'OBJECT', 'y')), NEVER)
    const frame = await waiting.read(CACHE_FRAME_MAX_BYTES)
    assert.equal(decodeCacheReply(frame ?? new Uint8Array()).status, 'hit')
  })
})
