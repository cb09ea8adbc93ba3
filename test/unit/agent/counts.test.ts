import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type AgentComponents, serveLauncher } from '../../../src/agent/agent.ts'
import { summaryLine } from '../../../src/cli/build/build-summary.ts'
import type { Finished } from '../../../src/contract/action.ts'
import { showsAsFailed } from '../../../src/status/reasons.ts'
import { buildSummary } from '../../../src/status/snapshot.ts'
import type { CcComponents } from '../../../src/tools/cc/components.ts'
import { SimClock } from '../../sim/clock.ts'
import { jobStatus } from '../status/job-status.ts'
import { agentBench, COMPILE, compiled, preprocessed } from './agent-rig.ts'
import { FakeLauncher } from './fake-launcher.ts'

const CALLS = ['-c main.c -o main.o', '--version', 'main.o -o main', '-c conftest.c', '-c -x c - -o /dev/null']

function withUnknownCompiler(components: AgentComponents & CcComponents) {
  return { ...components, toolchains: { ...components.toolchains, byDriver: async () => undefined } }
}

async function summaryOfCalls(components: AgentComponents): Promise<string> {
  for (const line of CALLS)
    await serveLauncher(components, new FakeLauncher(line.split(' '), ['HG_BUILD=b'], preprocessed))
  return summaryLine(buildSummary(components.jobs.build('b'), 0), 1)
}

test('probes, queries and links are not compiles', async () => {
  assert.equal(await summaryOfCalls(agentBench().components), '1 compile: 1 on pi · 2 configure tests · 1 ms')
})

test('probes, queries and links of an unknown compiler are not compiles', async () => {
  assert.equal(
    await summaryOfCalls(withUnknownCompiler(agentBench().components)),
    '1 compile: 1 here (1 with an unknown compiler) · 2 configure tests · 1 ms',
  )
})

test('a probe that exits with an error is not shown as a failure', async () => {
  const { components, ended } = agentBench()
  await summaryOfCalls(components)
  assert.deepEqual(
    ended.map((job) => showsAsFailed(jobStatus({ ...job, exitCode: 1 }))),
    [true, true, true, false, false],
  )
})

test('a summary waits until a followed wrapper is counted', async () => {
  const { components, jobs } = agentBench()
  const exit = Promise.withResolvers<Finished>()
  const wrappers: AgentComponents['wrappers'] = { arrived: (call) => call, follow: () => exit.promise }
  const served = serveLauncher(
    { ...withUnknownCompiler(components), wrappers },
    new FakeLauncher(COMPILE, ['HG_BUILD=b']),
  )
  const compiles = jobs.over('b').then(() => jobs.build('b')?.compiles)
  setImmediate(() => exit.resolve({ kind: 'finished', place: { at: 'local', reason: 'unknown-compiler' } }))
  assert.equal(await compiles, 1)
  await served
})

test('the cost of a compile does not grow when its peer is overloaded', async () => {
  const costs: number[] = []
  for (const wallMs of [100, 900]) {
    const clock = new SimClock()
    const compileOn = async () => {
      await clock.sleep(wallMs)
      return compiled({ usage: { wallMs, userMs: 90, systemMs: 10, maxRssBytes: 0 } })
    }
    const { serve, jobs } = agentBench({ clock, compileOn })
    jobs.subscribe((_job, { costMs }) => costs.push(costMs))
    await Promise.all([serve(new FakeLauncher(COMPILE, [], preprocessed)), clock.run(1_000)])
  }
  assert.deepEqual(costs, [100, 100])
})
