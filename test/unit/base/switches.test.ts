import assert from 'node:assert/strict'
import { test } from 'node:test'
import { allowsRemote, parseSwitch, unclearRemote } from '../../../src/base/data/switches.ts'

test('a switch has several spellings, in any case', () => {
  for (const word of ['off', 'OFF', '0', 'false', 'No', 'off ']) assert.equal(parseSwitch(word), false, word)
  for (const word of ['on', '1', 'TRUE', 'yes']) assert.equal(parseSwitch(word), true, word)
  for (const word of ['', 'of', undefined]) assert.equal(parseSwitch(word), undefined, word)
})

for (const [env, isAllowed, doubt] of [
  [{}, true, undefined],
  [{ HG_REMOTE: '' }, true, undefined],
  [{ HG_REMOTE: 'Yes', REMOTE: 'off' }, true, undefined],
  [{ HG_REMOTE: '0' }, false, undefined],
  [{ HG_REMOTE: 'never' }, false, 'HG_REMOTE takes on or off, not "never"'],
  [{ HG_NO_REMOTE: '1' }, false, 'HG_NO_REMOTE is not a known variable; did you mean HG_REMOTE=off?'],
] as const) {
  test(`${JSON.stringify(env)} ${isAllowed ? 'allows' : 'rules out'} peers`, () => {
    assert.deepEqual([allowsRemote(Object.entries(env)), unclearRemote(Object.entries(env))], [isAllowed, doubt])
  })
}
