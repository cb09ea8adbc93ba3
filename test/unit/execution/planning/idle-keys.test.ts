import assert from 'node:assert/strict'
import { test } from 'node:test'
import { silentLog } from '../../../../src/base/log.ts'
import { QuietTimes } from '../../../../src/cache/store/quiet-times.ts'
import type { Call } from '../../../../src/execution/calls/call.ts'
import { IdleKeys, type IdleKeysComponents } from '../../../../src/execution/planning/idle-keys.ts'
import type { StoredCall } from '../../../../src/execution/serving/components.ts'
import { SimClock } from '../../../sim/clock.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'

test('second keys are derived during a build only while it leaves a core idle, and never on battery', async () => {
  const clock = new SimClock()
  const quiet = new QuietTimes({ clock })
  const planned: (string | undefined)[] = []
  let spareCores = 0
  let onBattery = false
  const plan = async ({ hello }: Call) => {
    planned.push(hello.args[0])
    spareCores = 0
    return { kind: 'untouched' }
  }
  const power = { hasSpareCore: () => spareCores > 0, savesPower: () => onBattery }
  const components = { clock, quiet, log: silentLog, toolFor: () => ({ plan }), ...power }
  const keys = new IdleKeys(components as unknown as IdleKeysComponents)
  const endCall = quiet.enter()
  for (const source of ['a.c', 'b.c']) keys.add({ hello: new FakeLauncher([source]).hello } as StoredCall)

  await clock.run(10_000)
  assert.deepEqual(planned, [])
  spareCores = 1
  await clock.run(10_000)
  assert.deepEqual(planned, ['a.c'])
  endCall()
  await clock.run(10_000)
  assert.deepEqual(planned, ['a.c', 'b.c'])
  onBattery = true
  keys.add({ hello: new FakeLauncher(['c.c']).hello } as StoredCall)
  await clock.run(10_000)
  assert.deepEqual(planned, ['a.c', 'b.c'])
  await keys.stop()
})
