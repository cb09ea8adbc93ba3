import assert from 'node:assert/strict'
import type { Socket } from 'node:net'
import { Writable } from 'node:stream'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { serveLauncher } from '../../../src/agent/agent.ts'
import { SocketLauncher } from '../../../src/agent/socket-launcher.ts'
import { LAUNCHER_SILENCE_MS } from '../../../src/base/limits/limits.ts'
import { slotFor } from '../../../src/execution/calls/suspension.ts'
import type { LookAhead } from '../../../src/execution/serving/serve.ts'
import { SimClock } from '../../sim/clock.ts'
import { agentBench, COMPILE } from './agent-rig.ts'
import { FakeLauncher } from './fake-launcher.ts'

/** The agent's end of a launcher that no longer reads. */
function connection(args: readonly string[] = COMPILE) {
  const clock = new SimClock()
  const socket = new Writable({ write: (_chunk, _encoding, done) => done(new Error('EPIPE')) }) as Socket
  const launcher = new SocketLauncher({ clock, socket }, { hello: new FakeLauncher(args).hello, hasScreen: false })
  return { clock, socket, launcher }
}

test('no command waits for a launcher that is gone', async () => {
  const { launcher } = connection()
  launcher.end()
  await assert.rejects(launcher.exit(0), /gone/)
  await assert.rejects(launcher.become(['gcc']), /gone/)
  await assert.rejects(launcher.sees([]), /gone/)
  await assert.rejects(async () => launcher.run({ argv: ['gcc'], stdout: 'send', stderr: 'send', maxBytes: 1 }), /gone/)
  await launcher.write('main.o', 0o666, new Uint8Array(1 << 20))
})

for (const [args, parts] of [
  [COMPILE, 1],
  [['-c', 'a.c', 'b.c'], 2],
] as const) {
  test(`a stuck job ends and frees its slots when its launcher goes away: ${args.join(' ')}`, async () => {
    const { components, jobs, localSlots, ended } = agentBench()
    const { launcher } = connection(args)
    const lookAhead: LookAhead = {
      begin: ({ call }) => ({
        join: () => slotFor(call.launcher, localSlots).then(() => new Promise(() => undefined)),
        among: (job) => job,
        missed: () => undefined,
        reported: (finished) => finished,
        end: () => undefined,
      }),
    }
    const files = { ...components.files, exists: () => true }
    const replaced = { ...components, lookAhead, files }
    const served = serveLauncher(replaced, launcher)
    await setImmediate()
    assert.equal(localSlots.used, parts)
    launcher.end()
    await served
    await setImmediate()
    assert.deepEqual([localSlots.used, [...jobs.running()], ended], [0, [], []])
  })
}

const SILENT = [{ compile: true, place: { at: 'local', reason: 'node-silent' } }]

test('a call that gave up before it was served is counted', async () => {
  const { components, ended } = agentBench()
  const { launcher } = connection()
  launcher.receive({ type: 'gave-up' })
  await serveLauncher(components, launcher)
  assert.deepEqual(
    ended.map(({ compile, place }) => ({ compile, place })),
    SILENT,
  )
})

test('a call that gave up is counted once, although the agent has answered it meanwhile', async () => {
  const { components, ended } = agentBench({ peers: [] })
  const { launcher, socket } = connection()
  const served = serveLauncher(components, launcher)
  await setImmediate()
  assert.equal(socket.destroyed, false, 'its last message can still be read')
  launcher.receive({ type: 'gave-up' })
  launcher.end()
  await served
  assert.deepEqual(
    ended.map(({ compile, place }) => ({ compile, place })),
    SILENT,
  )
})

test('a call that leaves without a message after a long silence is counted', async () => {
  const { components, ended } = agentBench()
  const { launcher, clock } = connection()
  const served = serveLauncher(components, launcher)
  await clock.run(LAUNCHER_SILENCE_MS)
  launcher.keepAlive()
  await setImmediate()
  launcher.end()
  await served
  assert.deepEqual(
    ended.map(({ compile, place }) => ({ compile, place })),
    SILENT,
  )
})
