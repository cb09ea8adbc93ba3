import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ChildRequest, ChildResult } from '../../../../src/execution/calls/launcher-connection.ts'
import type { NvccComponents } from '../../../../src/tools/nvcc/scan-call.ts'
import { RunningCall, type RunningCallInit } from '../../../../src/tools/nvcc/steps/running-call.ts'
import { StepMemory } from '../../../../src/tools/nvcc/steps/step-memory.ts'

/** The command lines that are run for a call with three architectures. */
async function runsOf({
  ownSlots = 4,
  peerSlots = 8,
  hasThreads = false,
  exitCode = 0,
  printed = '',
  folder = '/tmp',
}): Promise<readonly string[]> {
  const runs: string[] = []
  const run = async ({ argv, onOutput }: ChildRequest) => {
    runs.push(argv.join(' '))
    onOutput?.('stderr', Buffer.from(printed))
    return { exitCode } as ChildResult
  }
  const components = {
    ownSlots: () => ownSlots,
    dispatcher: { slotsFor: () => peerSlots },
  } as unknown as NvccComponents
  const init = {
    call: { hello: { cwd: '/p' }, env: new Map([['TMPDIR', folder]]) },
    scanned: { architectures: 3, toolchain: {}, command: { hasThreads } },
  }
  const running = new RunningCall(components, new StepMemory(components), init as unknown as RunningCallInit)
  await running.run({ argv: ['nvcc'], stdout: 'send', stderr: 'send', maxBytes: 100 }, run)
  return runs
}

test('nvcc gets a thread for each architecture that has a slot here or on a peer, unless the user has chosen', async () => {
  assert.deepEqual(await runsOf({}), ['nvcc --threads=3'])
  assert.deepEqual(await runsOf({ peerSlots: 1 }), ['nvcc --threads=2'])
  assert.deepEqual(await runsOf({ peerSlots: 0 }), ['nvcc'])
  assert.deepEqual(await runsOf({ hasThreads: true }), ['nvcc'])
})

test('a client without slots adds no thread for itself', async () => {
  assert.deepEqual(await runsOf({ ownSlots: 0, peerSlots: 2 }), ['nvcc --threads=2'])
  for (const peerSlots of [0, 1]) assert.deepEqual(await runsOf({ ownSlots: 0, peerSlots }), ['nvcc'])
})

test('it gets none if the shell would split the paths that nvcc redirects its steps to', async () => {
  for (const folder of ['/p/t p', 'a;b', '/p/$x']) assert.deepEqual(await runsOf({ folder }), ['nvcc'])
})

test('it runs again as it was called if a step fails or prints', async () => {
  assert.deepEqual(await runsOf({ exitCode: 1 }), ['nvcc --threads=3', 'nvcc'])
  assert.deepEqual(await runsOf({ printed: 'a.cu(1): warning\n' }), ['nvcc --threads=3', 'nvcc'])
  assert.deepEqual(await runsOf({ printed: 'nvcc warning : an old architecture\n' }), ['nvcc --threads=3'])
})
