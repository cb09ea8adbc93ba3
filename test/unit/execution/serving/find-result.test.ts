import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ActionKey } from '../../../../src/cache/digest.ts'
import { plainForm } from '../../../../src/cache/lookup.ts'
import { WITH_REPLICAS } from '../../../../src/cache/sharing.ts'
import { findResult } from '../../../../src/execution/serving/find-result.ts'
import { LookupThrottle } from '../../../../src/execution/serving/lookup-throttle.ts'

const RESULT = { outputs: new Map(), stdout: new Uint8Array(), stderr: new Uint8Array() }
const JOB = { action: {}, steps: { reader: {} } }
const TO = { lookup: 'exclusive', sharing: WITH_REPLICAS, isPrivate: false } as const

/** Returns a function that looks up one compile, whose result a peer has under the `stored` keys, and lists the keys asked for. */
function client() {
  const compileLookups = new LookupThrottle()
  return async (stored: readonly string[], { isInexact = false, isHere = false } = {}) => {
    const asked: string[] = []
    const look = async (key: string) => {
      asked.push(key)
      return stored.includes(key) ? { kind: 'hit', result: RESULT, from: 'peer' } : undefined
    }
    const lookUpAndClaim = async (key: string) => (await look(key)) ?? { kind: 'miss', end() {} }
    const cache = { look, lookUpAndClaim, has: () => isHere }
    const [own, moved] = ['own', 'moved'].map((key) => ({ ...plainForm([]), key: key as ActionKey }))
    const identity = { ...own, isInexact, lookups: () => [own, moved] }
    const components = { cache, compileLookups, cacheRules: { isOverruled: () => false } }
    const { kind } = await findResult(components as never, JOB as never, TO, identity as never, AbortSignal.any([]), {})
    return [...asked, kind].join(' ')
  }
}

test("after a hit from another directory, peers are asked for a compile's own key last", async () => {
  const compile = client()
  assert.equal(await compile(['moved']), 'own moved hit')
  assert.equal(await compile(['moved']), 'moved hit')
  assert.equal(await compile(['own']), 'moved own hit')
  assert.equal(await compile(['moved']), 'own moved hit')
  assert.equal(await compile([]), 'moved own miss')
  assert.equal(await compile([]), 'own moved miss')
})

for (const trait of ['isInexact', 'isHere'])
  test(`the own key stays first with ${trait}`, async () => {
    const compile = client()
    await compile(['moved'])
    assert.equal(await compile(['own', 'moved'], { [trait]: true }), 'own hit')
  })
