import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AskAgent } from '../../../../src/cli/agent-client.ts'
import { checkShipping } from '../../../../src/cli/doctor/peers-check.ts'

test('hg doctor on a worker warns of a compiler that it has no room for', async () => {
  const failure = 'there is no room for it on the disk'
  const refused = { id: 'a', driver: '/usr/bin/gcc', from: 'desk', state: 'failed', percent: 0, failure }
  const shipped = [{ ...refused, version: null, target: null, bytes: null, usedAt: null }]
  const listing = { installed: [], shipped, bytes: 0, maxBytes: 1, fetches: true, lacking: [] }
  const ask: AskAgent = async (_name, shape) => (shape(listing) ? listing : undefined)
  const found = (await checkShipping({ ask })).map(({ verdict, found }) => `${verdict} ${found}`)
  assert.deepEqual(found, [`warn /usr/bin/gcc from desk cannot be used: ${failure}`])
})
