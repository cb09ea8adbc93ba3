import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import { callOf } from '../../../../src/execution/calls/call.ts'
import type { LauncherConnection } from '../../../../src/execution/calls/launcher-connection.ts'
import { splitInto } from '../../../../src/execution/planning/parts.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'

/** Splits a call into the parts a, b and c, two at a time. `runPart` takes the place of `serve`. */
function splitCall(runPart: (name: string, launcher: LauncherConnection) => Promise<unknown>) {
  const real = new FakeLauncher(['a', 'b', 'c'])
  const started: string[] = []
  const combined: string[] = []
  const split = splitInto(
    real.hello.args.map((name) => ({ args: [name] })),
    {
      logsParts: true,
      atOnce: 2,
      async combine(_launcher, results) {
        for (const { exitCode, stdout, files } of results) combined.push(`${exitCode} ${stdout} ${files[0]?.path}`)
        return true
      },
    },
  )
  const call = { ...callOf(real.hello, { now: 0, wallTime: 0 }), launcher: real }
  const served = split.serve(call, async ({ launcher }) => {
    const [name = ''] = launcher.hello.args
    started.push(name)
    await runPart(name, launcher)
  })
  return { real, started, combined, served }
}

test('the tool gets the results of the parts in order, and the real launcher nothing', async () => {
  const lastEnded = Promise.withResolvers<void>()
  const { real, combined, served } = splitCall(async (name, launcher) => {
    if (name === 'a') await lastEnded.promise
    await launcher.write(`${name}.out`, 0o666, new Uint8Array())
    launcher.print('stdout', name)
    await launcher.exit(name === 'b' ? 1 : 0)
    if (name === 'c') lastEnded.resolve()
  })
  assert.equal(await served, true)
  assert.deepEqual(combined, ['0 a a.out', '1 b b.out', '0 c c.out'])
  assert.deepEqual(real.verbs, [])
})

test('a part that a signal ended cancels the others, and the call runs as one', async () => {
  const { started, combined, served } = splitCall((name, launcher) =>
    name === 'a' ? once(launcher.closed, 'abort') : launcher.exit(139),
  )
  assert.equal(await served, false)
  assert.deepEqual([started, combined], [['a', 'b'], []])
})

test('an error in a part is thrown once the others have stopped', async () => {
  let isStopped = false
  const { started, served } = splitCall(async (name, launcher) => {
    if (name === 'b') throw new Error('broken')
    await once(launcher.closed, 'abort')
    isStopped = true
  })
  await assert.rejects(served, /broken/)
  assert.deepEqual([started, isStopped], [['a', 'b'], true])
})
