import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import type { AgentComponents } from '../../src/agent/agent.ts'
import { momentOf } from '../../src/cache/cacheable.ts'
import type { Executor, Job, Outcome } from '../../src/contract/action.ts'
import { callOf } from '../../src/execution/calls/call.ts'
import { cachingExecutor } from '../../src/execution/executors/caching-executor.ts'
import { createExecutor } from '../../src/execution/executors/executors.ts'
import { fallbackExecutor } from '../../src/execution/executors/fallback-executor.ts'
import { hedgingExecutor } from '../../src/execution/executors/hedging-executor.ts'
import { localExecutor } from '../../src/execution/executors/local-executor.ts'
import { peerExecutor } from '../../src/execution/executors/peer-executor.ts'
import { retryingExecutor } from '../../src/execution/executors/retrying-executor.ts'
import { compilerTool } from '../../src/tools/cc/plans/compiler-tool.ts'
import { SimClock } from '../sim/clock.ts'
import { type AgentWorld, agentBench, BOX, COMPILE, compiled, PI, refusal } from '../unit/agent/agent-rig.ts'
import { FakeLauncher } from '../unit/agent/fake-launcher.ts'
import { TREE } from '../unit/scheduler/main-tree.ts'

/** Each executor, around the simplest ones that make it complete. */
const EXECUTORS: Readonly<Record<string, (components: AgentComponents) => Executor>> = {
  local: localExecutor,
  peer: peerExecutor,
  hedging: (components) => hedgingExecutor(components, peerExecutor(components), localExecutor(components)),
  retrying: (components) => retryingExecutor(components, peerExecutor(components)),
  fallback: (components) => fallbackExecutor(peerExecutor(components), localExecutor(components)),
  caching: (components) => cachingExecutor(components, peerExecutor(components)),
  'all together': createExecutor,
}

/** A compile with a lease on a peer, and the count of other leases and of slots that are held. */
async function bench(
  make: (components: AgentComponents) => Executor,
  compileOn: NonNullable<AgentWorld['compileOn']>,
  clock = new SimClock(),
) {
  const { components, localSlots } = agentBench({ tree: TREE, peers: [PI, BOX], clock, compileOn })
  const leases = new Set<object>()
  const { acquire } = components.dispatcher
  components.dispatcher.acquire = async (...wanted) => {
    const lease = await acquire(...wanted)
    if (lease.to !== 'peer') return lease
    leases.add(lease)
    return { ...lease, release: () => leases.delete(lease) }
  }
  const launcher = new FakeLauncher(COMPILE, ['HG_QUIET=1'])
  const call = callOf(launcher.hello, momentOf(clock), launcher)
  const planned = await compilerTool(components).plan(call)
  assert.ok(planned.kind === 'action')
  const job: Job = { ...planned, call, lease: { to: 'peer', peer: PI, expectedMs: 100, release: () => undefined } }
  const execute = (signal = launcher.closed) => make(components).execute(job, signal)
  return { job, launcher, execute, localSlots, held: () => leases.size + localSlots.used }
}

/** The launcher has ended if and only if the outcome says so, and was left untouched otherwise. */
function assertLauncherMatches({ kind }: Outcome, { verbs }: FakeLauncher): void {
  if (kind === 'finished')
    assert.equal(verbs.filter((verb) => /^(?:exit|exec) /.test(verb)).length, 1, verbs.join('\n'))
  else assert.deepEqual(verbs, [])
}

for (const [name, make] of Object.entries(EXECUTORS)) {
  suite(`executor: ${name}`, () => {
    test('runs a job without changing its action, and holds nothing afterwards', async () => {
      const { job, launcher, execute, held } = await bench(make, async () => compiled())
      const before = JSON.stringify([job.action, job.policy])
      const outcome = await execute()
      assert.notEqual(outcome.kind, 'declined')
      assertLauncherMatches(outcome, launcher)
      assert.deepEqual([JSON.stringify([job.action, job.policy]), held()], [before, 0])
    })

    for (const [fault, compileOn] of Object.entries({
      'a broken connection': () => Promise.reject(new Error('reset')),
      'a refusal': () => Promise.reject(refusal('sandbox-failed')),
      'a compile error': async () => compiled({ exitCode: 1, outputs: new Map() }),
    })) {
      test(`turns ${fault} into an outcome, and uses nothing from that peer`, async () => {
        const { launcher, execute, held } = await bench(make, compileOn)
        const outcome = await execute()
        assert.ok(outcome.kind === 'declined' || (outcome.kind === 'finished' && outcome.place.at === 'local'))
        assertLauncherMatches(outcome, launcher)
        assert.equal(held(), 0)
      })
    }

    test('stops when it is aborted, and rejects with the reason', async () => {
      const clock = new SimClock()
      let running = 0
      const hang: AgentWorld['compileOn'] = async (_peer, _request, _inputs, signal) => {
        running += 1
        await clock.sleep(600_000, signal).finally(() => (running -= 1))
        return compiled()
      }
      const { launcher, execute, localSlots, held } = await bench(make, hang, clock)
      const busy = await Promise.all([localSlots.acquire(launcher.closed), localSlots.acquire(launcher.closed)])
      const stopping = new AbortController()
      const reason = new Error('interrupted')
      const rejected = assert.rejects(execute(stopping.signal), (error) => error === reason)
      await clock.run(10)
      stopping.abort(reason)
      await rejected
      for (const slot of busy) slot.release()
      assert.deepEqual([running, held(), launcher.verbs], [0, 0, []])
    })
  })
}

test('a compiler that waits for its steps does not make this machine look slow', async () => {
  const speedAfter = async (hasSteps: boolean) => {
    const clock = new SimClock()
    const { components } = agentBench({ tree: TREE, peers: [], clock })
    const launcher = new FakeLauncher(COMPILE, ['HG_QUIET=1'])
    const run = launcher.run.bind(launcher)
    launcher.run = async (request) => {
      await clock.sleep(10_000)
      return { ...((await run(request)) ?? assert.fail()), cpuMs: 1_000 }
    }
    const call = callOf(launcher.hello, momentOf(clock), launcher)
    const planned = await compilerTool(components).plan(call)
    assert.ok(planned.kind === 'action')
    const runLocally: Job['runLocally'] = (runner, steps) => {
      if (hasSteps) steps.accept({ serve: async () => undefined })
      return runner.run()
    }
    let speed = 0
    const noteLocal = (cpuMs: number, wallMs: number) => {
      speed = cpuMs / wallMs
    }
    const relativeSpeeds = { asLocal: () => 1, noteAt: () => undefined, noteLocal }
    const job: Job = { ...planned, call, runLocally, onResult: async ({ result }) => result }
    const running = localExecutor({ ...components, relativeSpeeds }).execute(job, launcher.closed)
    await clock.run(20_000)
    await running
    return speed
  }
  assert.deepEqual([await speedAfter(false), await speedAfter(true)], [0.1, 0])
})
