import assert from 'node:assert/strict'
import { test } from 'node:test'
import { crc32 } from 'node:zlib'
import { checksums, HASH_NOW_MAX_BYTES } from '../../../src/base/data/checksums.ts'
import { sha256 } from '../../../src/base/data/digest.ts'

test('large data is hashed only once', async () => {
  const bytes = new Uint8Array(HASH_NOW_MAX_BYTES + 1)
  assert.equal(await checksums(bytes), await checksums(bytes))
})

test('data of any size has the usual checksums, also when one thread hashes several at once', async () => {
  const all = Buffer.alloc(10 << 20, 'a pattern of odd length')
  const views = [0, 5, HASH_NOW_MAX_BYTES + 1, 8 << 20, (8 << 20) + 1].map((length, at) =>
    all.subarray(at, at + length),
  )
  const expected = views.map((bytes) => ({ digest: sha256(bytes), crc32: crc32(bytes) }))
  assert.deepEqual(await Promise.all(views.map(checksums)), expected)
})
