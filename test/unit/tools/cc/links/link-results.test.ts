import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ActionKey, BlobDigest } from '../../../../../src/cache/digest.ts'
import { LinkResults } from '../../../../../src/tools/cc/links/link-results.ts'

const MIB = 1024 * 1024

test('links take at most a quarter of the cache, and the least recently used output goes first', () => {
  const discarded: string[] = []
  const printed = { stdout: new Uint8Array(), stderr: new Uint8Array() }
  const find = (key: string) => {
    const outputs = [{ path: 'app', digest: key as BlobDigest, bytes: 10 * MIB }]
    return { outputs, ...printed, producer: 'self', costMs: 0, createdAt: 0 }
  }
  const links = new LinkResults(
    {
      cache: { look: async () => undefined, storeLocally: async () => undefined },
      results: { find, discard: () => undefined },
      blobs: { discard: (digest) => discarded.push(digest) },
    },
    { cacheBytes: 80 * MIB },
  )
  for (const key of ['a', 'b', 'a', 'c', 'a', 'd']) links.noteUse(key as ActionKey)
  assert.deepEqual(discarded, ['b', 'c'])
  assert.equal(links.outputMaxBytes, 10 * MIB)
})
