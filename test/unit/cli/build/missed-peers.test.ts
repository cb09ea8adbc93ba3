import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AskAgent } from '../../../../src/cli/agent-client.ts'
import { missedPeers } from '../../../../src/cli/build/build-summary.ts'

const BOX = { reason: 'no-connection', name: 'box', version: null, address: '10.0.0.9:9000', problem: '', hint: '' }

/** The hint after a build with this many compiles and no peer, given the node's unreached peers. */
function said(compiles: number, ...unreached: readonly object[]): Promise<string | undefined> {
  const ask: AskAgent = async (_question, shape) => (shape(unreached) ? unreached : assert.fail('another shape'))
  return missedPeers(ask, { compiles, cached: 0, byPlace: {}, localReasons: { 'no-peers': compiles }, ms: 1 })
}

test('a build that found no peer reports one that cannot join', async () => {
  const told = 'box cannot join the mesh: `hg peers` shows why'
  assert.equal(await said(3, { ...BOX, reason: 'other-key', name: 'theirs', id: 'theirs' }, BOX), told)
  assert.equal(await said(0, BOX), undefined)
  assert.equal(await said(3), undefined)
})
