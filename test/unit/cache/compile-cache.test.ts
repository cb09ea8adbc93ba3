import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import { systemClock } from '../../../src/base/clock.ts'
import { loaded } from '../../../src/base/data/content.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { ACTION_PRINTED_MAX_BYTES } from '../../../src/base/limits/cache-limits.ts'
import { LAUNCHER_COPY_MIN_BYTES } from '../../../src/base/limits/limits.ts'
import { silentLog } from '../../../src/base/log.ts'
import type { ActionResult } from '../../../src/cache/action-result.ts'
import { decodeActionResult, encodeActionResult } from '../../../src/cache/action-result.ts'
import { type CacheLookup, CompileCache } from '../../../src/cache/compile-cache.ts'
import type { CompileResult } from '../../../src/cache/compile-result.ts'
import { type ActionKey, type BlobDigest, blobDigest } from '../../../src/cache/digest.ts'
import type { CacheEntry, LocalStore } from '../../../src/cache/mesh/cache-entry.ts'
import type { Found, MeshCache } from '../../../src/cache/mesh/mesh-cache.ts'
import { signedResult } from '../../../src/cache/mesh/signatures.ts'
import { ResultRules } from '../../../src/cache/result-rules.ts'
import { NOT_SHARED, WITH_REPLICAS } from '../../../src/cache/sharing.ts'
import { diagnosticsIn, withDiagnosticsIn } from '../../../src/cache/stored-diagnostics.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { SimClock } from '../../sim/clock.ts'
import { MemoryStore } from './memory-store.ts'

const KEY = sha256('an action') as ActionKey
const IN_MESH = { sharing: WITH_REPLICAS }
const NEVER = new AbortController().signal
const ME = { id: 'me', name: 'laptop' }
const RESULT: CompileResult = {
  producer: ME,
  outputs: new Map([
    ['main.o', Buffer.from('OBJECT')],
    ['main.d', Buffer.from('main.o: main.c')],
  ]),
  stdout: Buffer.from('out'),
  stderr: Buffer.from('warning'),
  costMs: 40,
}

/** A fake mesh that gives preset answers and records its calls. */
class FakeMesh implements Pick<MeshCache, 'find' | 'look' | 'share' | 'repair' | 'end' | 'soleReplica'> {
  found: Found = { kind: 'miss' }
  readonly told: string[] = []
  sole: PeerId | undefined
  soleReplica: MeshCache['soleReplica'] = () => this.sole
  find: MeshCache['find'] = async (_key, accepts, _signal, spared) => {
    this.told.push(spared === undefined ? 'find' : `find without ${spared}`)
    return this.found.kind === 'hit' && !accepts(this.found.cacheEntry.result) ? { kind: 'miss' } : this.found
  }
  look: MeshCache['look'] = async (_key, accepts) => {
    this.told.push('look')
    return this.found.kind === 'hit' && accepts(this.found.cacheEntry.result) ? this.found : undefined
  }
  repair: MeshCache['repair'] = (_key, from) => this.told.push(`repair ${from}`)
  share: MeshCache['share'] = (_key, from) => this.told.push(`share ${from}`)
  end: MeshCache['end'] = () => this.told.push('end')
}

const SIGNATURE = Uint8Array.of(7)
const PI = 'pi' as PeerId
const OUTPUTS = ['main.o', 'main.d', 'main.su']

/** What a peer has of `RESULT`. */
const ENTRY: CacheEntry = {
  result: {
    outputs: [...loaded(RESULT.outputs)].map(([path, bytes]) => ({
      path,
      bytes: bytes.length,
      digest: blobDigest(bytes),
    })),
    stdout: RESULT.stdout,
    stderr: RESULT.stderr,
    producer: 'other',
    costMs: 40,
    createdAt: 1,
    origin: { ...ME, epoch: 0, replaces: false },
    signature: Uint8Array.of(9),
  },
  contents: [...loaded(RESULT.outputs).values()],
}

function cacheOverMemory() {
  const blobs = new Map<BlobDigest, Uint8Array>()
  const results = new Map<ActionKey, ActionResult>()
  const disk = { full: false, held: 0, rechecked: [] as BlobDigest[] }
  const localStore = {
    results: {
      find: (key) => results.get(key),
      discard: (key) => void results.delete(key),
      store: async (key, result) => {
        results.set(key, result)
        return true
      },
    },
    blobs: {
      has: (digest) => blobs.has(digest),
      content: () => undefined,
      checkable: (digest) => {
        const bytes = blobs.get(digest)
        return bytes && { path: `/blobs/${digest}`, crc32: crc32(bytes) }
      },
      recheck: (digest) => disk.rechecked.push(digest),
      read: async (digest) => blobs.get(digest),
      write: async (digest, bytes) => {
        if (!disk.full) blobs.set(digest, bytes)
        return !disk.full
      },
      hold: () => {
        disk.held += 1
        return () => {
          disk.held -= 1
        }
      },
    },
  } satisfies LocalStore
  const mesh = new FakeMesh()
  const signatures = { sign: async () => SIGNATURE }
  const cache = new CompileCache({
    clock: { ...systemClock, wallTime: () => 5 },
    log: silentLog,
    // There is never time for what can wait, until the end.
    quiet: { wait: (signal) => once(signal) },
    laterMaxBytes: 1024,
    producer: ME,
    rules: new ResultRules({ clock: new SimClock(), log: silentLog, file: new MemoryStore().stateFile('rules') }),
    provenance: { announce: () => undefined, noteProducer: () => undefined },
    localStore,
    mesh,
    signatures,
  })
  return { cache, blobs, results, disk, mesh }
}

test('what is not shared reaches no other machine', async () => {
  const { cache, mesh } = cacheOverMemory()
  await cache.look(KEY, OUTPUTS, 'mesh', NEVER, NOT_SHARED)
  await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, { sharing: NOT_SHARED })
  await cache.store(KEY, RESULT, 40, undefined, NOT_SHARED)
  await cache.storeLater(KEY, RESULT, 40, NOT_SHARED)
  await cache.replace(KEY, RESULT, 40, NOT_SHARED)
  await cache.flush()
  assert.deepEqual(mesh.told, [])
})

test('a lookup waits for a result that has been delivered and is still being checked', async () => {
  const { cache } = cacheOverMemory()
  const checked = Promise.withResolvers<void>()
  cache.expectStore(
    checked.promise.then(() => cache.store(KEY, RESULT, 40, undefined, NOT_SHARED)),
    KEY,
  )
  const looking = cache.look(KEY, OUTPUTS, 'here', NEVER, NOT_SHARED)
  assert.equal(await cache.look(sha256('another action') as ActionKey, OUTPUTS, 'here', NEVER, NOT_SHARED), undefined)
  await setImmediate()
  checked.resolve()
  assert.deepEqual((await looking)?.result, RESULT)
})

test('a lookup misses if the check of a delivered result fails', async () => {
  const { cache } = cacheOverMemory()
  const checked = Promise.withResolvers<void>()
  cache.expectStore(checked.promise, KEY)
  const looking = cache.look(KEY, OUTPUTS, 'here', NEVER, NOT_SHARED)
  checked.reject(new Error('a header cannot be read'))
  assert.equal(await looking, undefined)
})

test('a result keeps its file modes, and its signature holds after an earlier version has dropped them', async () => {
  const { cache, results } = cacheOverMemory()
  const executables = OUTPUTS.slice(0, 1)
  await cache.store(KEY, { ...RESULT, executables }, 40, undefined, NOT_SHARED)
  assert.deepEqual((await cache.look(KEY, OUTPUTS, 'here', NEVER, NOT_SHARED))?.result.executables, executables)
  const stored = results.get(KEY) ?? assert.fail()
  assert.deepEqual(decodeActionResult(encodeActionResult(stored) ?? assert.fail())?.outputs, stored.outputs)
  const dropped = { ...stored, outputs: stored.outputs.map(({ isExecutable: _, ...output }) => output) }
  const sign = async (bytes: Uint8Array) => Buffer.from(blobDigest(bytes), 'hex')
  const [one, other] = [await signedResult({ sign }, KEY, stored), await signedResult({ sign }, KEY, dropped)]
  assert.deepEqual([one.signature, one.origin], [other.signature, other.origin])
})

test('a stored result is found, byte for byte', async () => {
  const { cache, results, disk } = cacheOverMemory()
  await cache.store(KEY, RESULT, 40, undefined, WITH_REPLICAS)
  assert.deepEqual(await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH), {
    kind: 'hit',
    result: RESULT,
    from: undefined,
  })
  assert.deepEqual(
    { ...results.get(KEY), outputs: [] },
    {
      outputs: [],
      stdout: RESULT.stdout,
      stderr: RESULT.stderr,
      producer: 'me',
      origin: { ...ME, epoch: 0, replaces: false, signature: SIGNATURE },
      costMs: 40,
      createdAt: 5,
      signature: SIGNATURE,
    },
  )
  assert.equal(disk.held, 0)
})

test('diagnostics in one format are stored beside those in other formats', async () => {
  const { cache, results } = cacheOverMemory()
  const say = (words: string, format: string) => withDiagnosticsIn({ ...RESULT, stderr: Buffer.from(words) }, format)
  await cache.store(KEY, say('plain', ''), 40, undefined, WITH_REPLICAS)
  await cache.store(KEY, say('coloured', 'in colours'), 40, undefined, WITH_REPLICAS)
  const found = await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)
  assert.ok(found.kind === 'hit')
  const { result } = found
  assert.deepEqual([...result.outputs.keys()], [...RESULT.outputs.keys()])
  const heard = ['', 'in colours', 'in German'].map((format) => diagnosticsIn(result, format)?.toString())
  assert.deepEqual(heard, ['plain', 'coloured', undefined])
  const paths = results.get(KEY)?.outputs.map(({ path }) => path) ?? []
  assert.ok(
    paths.length > RESULT.outputs.size,
    'versions that know plain words only find files that they did not ask for',
  )
})

test('a result without diagnostics serves every format', async () => {
  const { cache } = cacheOverMemory()
  await cache.store(
    KEY,
    withDiagnosticsIn({ ...RESULT, stderr: new Uint8Array() }, 'in colours'),
    40,
    undefined,
    WITH_REPLICAS,
  )
  const found = await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)
  assert.equal(found.kind === 'hit' && diagnosticsIn(found.result, 'in German')?.length, 0)
})

test('a hit names the cache file of a large output', async () => {
  const { cache, disk } = cacheOverMemory()
  const large = Buffer.alloc(LAUNCHER_COPY_MIN_BYTES, 1)
  const result = { ...RESULT, outputs: new Map([...RESULT.outputs, ['main.o', large]]) }
  await cache.store(KEY, result, 40, undefined, WITH_REPLICAS)
  const sought = await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)
  assert.ok(sought.kind === 'hit' && sought.result.stored !== undefined)
  const { stored, ...known } = sought.result
  assert.deepEqual(known, result)
  assert.deepEqual([...stored.files], [['main.o', { path: `/blobs/${blobDigest(large)}`, crc32: crc32(large) }]])
  assert.equal(disk.held, 1, 'it is there until it was copied')
  stored.release()
  assert.equal(disk.held, 0)
  stored.doubt()
  assert.deepEqual(disk.rechecked, [blobDigest(large)])
})

test('a large output is written to a file before it is delivered', async () => {
  const { cache, blobs, results } = cacheOverMemory()
  const large = Buffer.alloc(LAUNCHER_COPY_MIN_BYTES, 1)
  const made = { ...RESULT, outputs: new Map([...RESULT.outputs, ['main.o', large]]) }
  const { stored, outputs } = await cache.storeLarge(made)
  assert.deepEqual(
    [[...(stored?.files ?? [])], [...blobs.keys()]],
    [[['main.o', { path: `/blobs/${blobDigest(large)}`, crc32: crc32(large) }]], [blobDigest(large)]],
  )
  assert.equal(outputs, made.outputs)
  await cache.store(KEY, await cache.storeLarge(made), 40, undefined, WITH_REPLICAS)
  assert.deepEqual(
    results.get(KEY)?.outputs.map(({ digest }) => digest),
    [...loaded(made.outputs).values()].map(blobDigest),
  )
})

test('small outputs are not written before they are delivered', async () => {
  const { cache, blobs } = cacheOverMemory()
  assert.equal(await cache.storeLarge(RESULT), RESULT)
  assert.equal(blobs.size, 0)
})

test('on a full disk a large output is sent from memory', async () => {
  const { cache, disk } = cacheOverMemory()
  disk.full = true
  const made = { ...RESULT, outputs: new Map([['main.o', Buffer.alloc(LAUNCHER_COPY_MIN_BYTES, 1)]]) }
  const { stored, outputs } = await cache.storeLarge(made)
  assert.deepEqual([stored?.files.size, outputs], [0, made.outputs])
})

test('a result with a missing blob is a miss', async () => {
  const { cache, blobs } = cacheOverMemory()
  await cache.store(KEY, RESULT, 40, undefined, WITH_REPLICAS)
  blobs.delete(sha256('OBJECT') as BlobDigest)
  assert.equal((await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)).kind, 'miss')
})

test('on a full disk nothing is stored, and nothing fails', async () => {
  const { cache, results, disk } = cacheOverMemory()
  disk.full = true
  await cache.store(KEY, RESULT, 40, undefined, WITH_REPLICAS)
  assert.equal(results.size, 0)
  await cache.stop()
})

test('a lookup waits for a compile of the same action', async () => {
  const { cache } = cacheOverMemory()
  const first = claimed(await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH))
  const others = Array.from({ length: 20 }, () => cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH))
  await cache.store(KEY, RESULT, 40, undefined, WITH_REPLICAS)
  first.end()
  for (const sought of await Promise.all(others))
    assert.deepEqual(sought, { kind: 'hit', result: RESULT, from: undefined })
})

test('if that compile gives no result, the waiters compile without waiting for each other', async () => {
  const { cache } = cacheOverMemory()
  const first = claimed(await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH))
  const others = Array.from({ length: 3 }, () => cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH))
  await setImmediate() // Now they wait.
  first.end()
  assert.deepEqual(
    (await Promise.all(others)).map(({ kind }) => kind),
    ['miss', 'miss', 'miss'],
  )
})

test('an aborted lookup stops waiting', async () => {
  const { cache } = cacheOverMemory()
  claimed(await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH))
  const interrupted = new AbortController()
  const waiting = cache.lookUpAndClaim(KEY, OUTPUTS, interrupted.signal, IN_MESH)
  interrupted.abort(new Error('Ctrl-C'))
  await assert.rejects(waiting, /Ctrl-C/)
})

test('a local miss is looked up in the mesh, once for all callers', async () => {
  const { cache, mesh } = cacheOverMemory()
  mesh.found = { kind: 'hit', cacheEntry: ENTRY, from: PI }
  const all = await Promise.all(Array.from({ length: 20 }, () => cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)))
  assert.deepEqual(
    new Set(all.map((sought) => (sought.kind === 'hit' ? sought.from : sought.kind))),
    new Set([PI, undefined]),
  )
  for (const sought of all) assert.deepEqual(sought.kind === 'hit' && sought.result, RESULT)
  assert.deepEqual(mesh.told, ['find', `repair ${PI}`, 'end'])
})

test('a peer’s result is stored locally unchanged, with its producer’s signature', async () => {
  const { cache, mesh, results } = cacheOverMemory()
  mesh.found = { kind: 'hit', cacheEntry: ENTRY, from: PI }
  await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)
  await cache.stop()
  assert.deepEqual(results.get(KEY), ENTRY.result)
  assert.deepEqual(await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH), {
    kind: 'hit',
    result: RESULT,
    from: undefined,
  })
})

test('a result that names other files than the compile writes is none, wherever it lies', async () => {
  const { cache, mesh, results } = cacheOverMemory()
  mesh.found = { kind: 'hit', cacheEntry: ENTRY, from: PI }
  const evil = ['main.o'] // `main.d` was not asked for.
  claimed(await cache.lookUpAndClaim(KEY, evil, NEVER, IN_MESH)).end()
  results.set(KEY, ENTRY.result)
  claimed(await cache.lookUpAndClaim(KEY, evil, NEVER, IN_MESH)).end()
  claimed(await cache.lookUpAndClaim(KEY, ['other.o', 'main.o', 'main.d'], NEVER, IN_MESH)).end()
})

test('a result that arrives during a mesh lookup is a local hit', async () => {
  const { cache, mesh } = cacheOverMemory()
  mesh.find = async () => {
    await cache.store(KEY, RESULT, 40, undefined, WITH_REPLICAS)
    return { kind: 'here' }
  }
  assert.deepEqual(await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH), {
    kind: 'hit',
    result: RESULT,
    from: undefined,
  })
  assert.deepEqual(mesh.told, ['share undefined', 'end'])
})

test('the mesh is notified of a compile’s result and of its end', async () => {
  const { cache, mesh } = cacheOverMemory()
  const sought = claimed(await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH))
  await cache.store(KEY, RESULT, 40, undefined, WITH_REPLICAS)
  sought.end()
  assert.deepEqual(mesh.told, ['find', 'share undefined', 'end'])
})

test('an interrupted lookup ends its claim, locally and in the mesh', async () => {
  const { cache, mesh } = cacheOverMemory()
  mesh.find = () => Promise.reject(new Error('Ctrl-C'))
  await assert.rejects(cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH), /Ctrl-C/)
  assert.deepEqual(mesh.told, ['end'])
  mesh.find = async () => ({ kind: 'miss' })
  claimed(await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH))
})

function claimed(sought: CacheLookup): Extract<CacheLookup, { kind: 'miss' }> {
  assert.equal(sought.kind, 'miss')
  return sought
}

test('a local look asks no peer; a look in the mesh claims nothing, and stores what it finds', async () => {
  const { cache, mesh } = cacheOverMemory()
  mesh.found = { kind: 'hit', cacheEntry: ENTRY, from: PI }
  assert.equal(await cache.look(KEY, OUTPUTS, 'here', NEVER, NOT_SHARED), undefined)
  assert.deepEqual(mesh.told, [])
  assert.deepEqual(await cache.look(KEY, OUTPUTS, 'mesh', NEVER, WITH_REPLICAS), {
    kind: 'hit',
    result: RESULT,
    from: PI,
  })
  await cache.stop()
  assert.deepEqual(mesh.told, ['look', `repair ${PI}`])
  assert.deepEqual(await cache.look(KEY, OUTPUTS, 'here', NEVER, NOT_SHARED), {
    kind: 'hit',
    result: RESULT,
    from: undefined,
  })
})

test('a look in the mesh takes no result for another command line', async () => {
  const { cache, mesh } = cacheOverMemory()
  mesh.found = { kind: 'hit', cacheEntry: ENTRY, from: PI }
  assert.equal(await cache.look(KEY, ['other.o'], 'mesh', NEVER, WITH_REPLICAS), undefined)
})

test('a deferred result is found at once by this node, and by all after it stops', async () => {
  const { cache, mesh } = cacheOverMemory()
  cache.storeLater(KEY, RESULT, 40, WITH_REPLICAS)
  assert.deepEqual(await cache.look(KEY, OUTPUTS, 'here', NEVER, NOT_SHARED), {
    kind: 'hit',
    result: RESULT,
    from: undefined,
  })
  assert.deepEqual(mesh.told, [])
  await cache.stop()
  assert.deepEqual(mesh.told, ['share undefined'])
  assert.deepEqual(await cache.look(KEY, OUTPUTS, 'here', NEVER, NOT_SHARED), {
    kind: 'hit',
    result: RESULT,
    from: undefined,
  })
})

test('a result with no room to be deferred is stored at once', async () => {
  const { cache, mesh } = cacheOverMemory()
  await cache.storeLater(KEY, { ...RESULT, stdout: new Uint8Array(2048) }, 40, WITH_REPLICAS)
  assert.deepEqual(mesh.told, ['share undefined'])
})

test('a lookup that waits for a compile finds its deferred result', async () => {
  const { cache } = cacheOverMemory()
  const first = await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)
  const second = cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)
  assert.ok(first.kind === 'miss')
  await setImmediate() // It waits by now.
  cache.storeLater(KEY, RESULT, 40, WITH_REPLICAS)
  first.end()
  assert.deepEqual(await second, { kind: 'hit', result: RESULT, from: undefined })
})

/** Rejects when the signal comes. */
function once(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason), { once: true }))
}

test('the only peer that could know is not asked when it is to compile, and is offered nothing then', async () => {
  const { cache, mesh } = cacheOverMemory()
  const asked: PeerId[] = []
  const spares = (peer: PeerId) => asked.push(peer) > 0
  await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, { ...IN_MESH, spares })
  mesh.sole = PI
  const other = sha256('other') as ActionKey
  await cache.lookUpAndClaim(other, OUTPUTS, NEVER, { ...IN_MESH, spares })
  await cache.lookUpAndClaim(sha256('third') as ActionKey, OUTPUTS, NEVER, { ...IN_MESH, spares: () => false })
  assert.deepEqual(asked, [PI])
  await cache.store(other, RESULT, 40, PI, WITH_REPLICAS)
  assert.deepEqual(mesh.told, ['find', `find without ${PI}`, 'find', `share ${PI}`])
})

test('a result stored only locally is found, and is not replicated', async () => {
  const { cache, mesh } = cacheOverMemory()
  await cache.storeLocally(KEY, RESULT, 40)
  assert.equal((await cache.look(KEY, OUTPUTS, 'here', NEVER, NOT_SHARED))?.result.costMs, 40)
  assert.deepEqual(mesh.told, [])
})

test('a result with more warnings than its record holds is stored and found', async () => {
  const { cache, results } = cacheOverMemory()
  const stderr = Buffer.alloc(2 * ACTION_PRINTED_MAX_BYTES, 'warning\n')
  await cache.store(KEY, withDiagnosticsIn({ ...RESULT, stderr }, ''), 40, undefined, WITH_REPLICAS)
  const [record] = results.values()
  assert.ok(record && encodeActionResult(record), 'it can be written to disk and sent to peers')
  const found = await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)
  assert.deepEqual(found.kind === 'hit' && diagnosticsIn(found.result, ''), stderr)
})

for (const [what, object] of Object.entries({
  empty: '',
  'all zeros': '\0'.repeat(99),
  truncated: '\x7fELF\x02\x01',
})) {
  const bytes = Buffer.from(object)

  test(`a stored object that is ${what} is a miss, and makes room for a sound one`, async () => {
    const { cache, results } = cacheOverMemory()
    await cache.store(KEY, { ...RESULT, outputs: new Map([['main.o', bytes]]) }, 40, undefined, WITH_REPLICAS)
    assert.deepEqual([(await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)).kind, results.size], ['miss', 0])
  })

  test(`an object from a peer's cache that is ${what} is a miss`, async () => {
    const { cache, mesh, results } = cacheOverMemory()
    const outputs = [{ path: 'main.o', bytes: bytes.length, digest: blobDigest(bytes) }]
    mesh.found = { kind: 'hit', from: PI, cacheEntry: { result: { ...ENTRY.result, outputs }, contents: [bytes] } }
    assert.equal(await cache.look(KEY, OUTPUTS, 'mesh', NEVER, WITH_REPLICAS), undefined)
    assert.deepEqual([(await cache.lookUpAndClaim(KEY, OUTPUTS, NEVER, IN_MESH)).kind, results.size], ['miss', 0])
  })
}
