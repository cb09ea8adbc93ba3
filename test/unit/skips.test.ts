import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { skipsIn, unexpected } from '../runner/skips.ts'

test('every way of skipping is noticed, unless the list expects it', () => {
  const tests = `const { suite, test } = require('node:test')
    test('runs # here', () => {})
    test('a', { skip: 'no g++ (12)' }, () => {})
    test('b', { skip: true }, () => {})
    suite('c', { skip: 'no root' }, () => test('inner'))
    suite('d', () => test('e', (t) => t.skip('too busy')))
    test('f', async (t) => { await t.test('g'); t.skip('halfway') })`
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, FORCE_COLOR: '0' }
  const said = execFileSync(process.execPath, ['--test-reporter=spec', '-e', tests], { env, encoding: 'utf8' })
  const list = '# a comment\n*: no g++ (*)\nother.ts: no root\n'
  assert.deepEqual(unexpected(skipsIn([{ title: 'a.ts', said }]), list), [
    'a.ts: SKIP',
    'a.ts: halfway',
    'a.ts: no root',
    'a.ts: too busy',
  ])
})
