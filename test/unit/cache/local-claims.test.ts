import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { CACHE_CLAIM_MS } from '../../../src/base/limits/cache-limits.ts'
import type { ActionKey } from '../../../src/cache/digest.ts'
import { LocalClaims } from '../../../src/cache/local-claims.ts'
import { SimClock } from '../../sim/clock.ts'

const KEY = sha256('an action') as ActionKey

test('a claim that does not end is revoked, and its holder cannot end the next one', async () => {
  const clock = new SimClock()
  const claims = new LocalClaims({ clock })
  const endFirst = claims.claim(KEY)
  await Promise.all([claims.wait(KEY, new AbortController().signal), clock.run(CACHE_CLAIM_MS + 1)])
  assert.equal(claims.has(KEY), false)
  claims.claim(KEY)
  endFirst()
  assert.equal(claims.has(KEY), true)
})

test('an interrupted waiter leaves the claim in place', async () => {
  const claims = new LocalClaims({ clock: new SimClock() })
  claims.claim(KEY)
  await assert.rejects(claims.wait(KEY, AbortSignal.abort(new Error('interrupted'))), /interrupted/)
  assert.equal(claims.has(KEY), true)
})
