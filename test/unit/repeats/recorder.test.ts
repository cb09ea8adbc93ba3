import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ServedCall } from '../../../src/agent/call-recorder.ts'
import { nextTurn } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { TIMESTAMP_GRANULE_MS } from '../../../src/base/files/settled.ts'
import { silentLog } from '../../../src/base/log.ts'
import { momentOf } from '../../../src/cache/cacheable.ts'
import { callOf } from '../../../src/execution/calls/call.ts'
import { Dependencies, noting } from '../../../src/inputs/dependencies.ts'
import { NodeState } from '../../../src/inputs/node-state.ts'
import { Recorder, type RecorderComponents } from '../../../src/repeats/recorder.ts'
import { FakeLauncher } from '../agent/fake-launcher.ts'

/** The obstacle of a plan that was complete. The integration tests have plans with a key. */
const COMPLETE = 'it has no key'

/** Serves a hit whose plans do `work`, and returns the obstacles in the log. Sleeping only moves the clock. */
async function obstaclesOf(work: (clock: { ms: number }) => Promise<void>): Promise<readonly unknown[]> {
  const time = { ms: 0 }
  const sleep = async (ms: number) => {
    time.ms += ms
  }
  const clock = { now: () => time.ms, wallTime: () => time.ms, sleep }
  const obstacles: unknown[] = []
  const plan = async () => {
    await work(time)
    return { kind: 'action', action: {} }
  }
  const hello = {
    ...new FakeLauncher(['-c', 'a.c']).hello,
    record: { name: sha256('a'), crc: undefined, failures: [] },
  }
  const recorder = new Recorder({
    clock,
    log: { ...silentLog, debug: (_: string, fields: { obstacle: string }) => obstacles.push(fields.obstacle) },
    fileView: hello.fileView,
    nodeState: new NodeState(),
    records: { hasImports: false },
    quiet: { wait: async () => undefined },
    cache: { flush: async () => undefined },
    toolFor: () => ({ plan }),
  } as unknown as RecorderComponents)
  const [call, dependencies] = [callOf(hello, momentOf(clock)), new Dependencies()]
  const planned = await dependencies.during(plan)
  const finished = { kind: 'finished', place: { at: 'cache', name: 'local' }, lookup: { key: 'a', found: true } }
  recorder.served({ call, planned, dependencies, finished } as ServedCall)
  await recorder.flush()
  return obstacles
}

test('a call whose plan has waited is planned again', async () => {
  let plans = 0
  assert.deepEqual(await obstaclesOf(async () => (++plans <= 2 ? nextTurn() : undefined)), [COMPLETE])
})

test('the last plan begins after the files have settled, however long the earlier ones take', async () => {
  let plans = 0
  const work = async (time: { ms: number }) => {
    if (time.ms < TIMESTAMP_GRANULE_MS) await nextTurn()
    if (++plans === 3) time.ms += 10 * TIMESTAMP_GRANULE_MS
  }
  assert.deepEqual(await obstaclesOf(work), [COMPLETE])
})

test('the log says if a plan has to wait each time', async () => {
  assert.deepEqual(await obstaclesOf(nextTurn), ['its plan has to wait each time'])
})

test('the log has the obstacle that the call’s own plan has met', async () => {
  assert.deepEqual(await obstaclesOf(async () => noting()?.addObstacle('the weather')), ['the weather'])
})
