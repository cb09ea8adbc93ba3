import assert from 'node:assert/strict'
import { test } from 'node:test'
import { countsByPlace } from '../../../src/page/labels.ts'

test('a build names its busiest peers, and sums up those that do not fit or are not known', () => {
  const build = { remote: 9, cached: 0, here: 1, byPeer: { pi: 2, pc: 7 } }
  assert.equal(countsByPlace(build, 'mac', 2), '7 on pc, 2 on pi, 1 on mac')
  assert.equal(countsByPlace(build, 'mac', 1), '7 on pc, 2 on other machines, 1 on mac')
})
