import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runInGroup } from '../../../../../src/tools/cc/plans/local-preprocessor.ts'

const BEGAN = 1_000_000
const textOf = (body: string) => Buffer.from(`# 1 "a.c"\n${body}\n`)

/** Why groups are turned off, if a sample's single run ends like this. */
async function rejections(changes: object, ctimeMs = 0) {
  const reasons: string[] = []
  const components = {
    table: { stat: () => ({ ctimeMs }) },
    groups: {
      verdicts: { allows: () => true, reject: (_: unknown, why: string) => reasons.push(why) },
      processes: { preprocess: async () => ({ text: textOf('int a;'), isSample: true }) },
    },
  }
  const call = { hello: { cwd: '/ws' }, began: { wallTime: BEGAN }, guess: { asked: Promise.resolve() } }
  const init = { call, invocation: { source: 'a.c' }, argsFor: () => ['a.c'], toolchain: { family: 'clang' } }
  const single = { child: { exitCode: 0, stdout: textOf('int a;'), stderr: Buffer.of(), ...changes } }
  const used = await runInGroup(components as never, init as never, async () => single as never)
  assert.equal(used, single, 'a sample gets the result of its single run')
  return reasons
}

test('a sample with another text or a warning turns groups off, and an equal one does not', async () => {
  assert.deepEqual(await rejections({}), [])
  assert.deepEqual(await rejections({ stdout: textOf('int b;') }), ['a group changed the text of a.c'])
  assert.deepEqual(await rejections({ stderr: Buffer.from('warning') }), ['a group changed the diagnostics of a.c'])
})

test('neither an edit between the two runs nor a killed run is blamed on groups', async () => {
  assert.deepEqual(await rejections({ stdout: textOf('int b;') }, BEGAN + 1), [])
  assert.deepEqual(await rejections({ exitCode: undefined }), [])
})
