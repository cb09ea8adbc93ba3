import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AskAgent } from '../../../../src/cli/agent-client.ts'
import { thinLtoLines } from '../../../../src/cli/cc/summary-lines.ts'
import { hasSerialLto } from '../../../../src/tools/cc/plans/link-plan.ts'

test('only clang’s full LTO is serial, and the last option decides', () => {
  for (const args of ['-flto', '-flto=thin -flto=full', '-flto=auto -flto-jobs=4'])
    assert.deepEqual([hasSerialLto('clang', args.split(' ')), hasSerialLto('gcc', args.split(' '))], [true, false])
  for (const args of ['-O2', '-flto -flto=thin', '-flto -fno-lto']) assert.ok(!hasSerialLto('clang', args.split(' ')))
})

test('ThinLTO is suggested once, after a long link that took most of a build', async () => {
  let asked = 0
  const ask = (async () => ({ isNew: asked++ === 0 })) as AskAgent
  assert.deepEqual(await thinLtoLines(ask, { serialLtoMs: 900 }, 1_000), [])
  assert.deepEqual(await thinLtoLines(ask, { serialLtoMs: 40_000 }, 90_000), [])
  assert.match((await thinLtoLines(ask, { serialLtoMs: 40_000 }, 50_000)).join(), /40\.0 s .*`-flto=thin`/)
  assert.deepEqual(await thinLtoLines(ask, { serialLtoMs: 40_000 }, 50_000), [])
})
