import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NO_PATHS } from '../../../src/cache/inputs/input-check.ts'
import { REQUEST, shipmentOf } from '../worker/worker-rig.ts'
import { agentBench, COMPILE } from './agent-rig.ts'
import { FakeLauncher } from './fake-launcher.ts'

// A launcher in another mount namespace than the node's.

const CLOCKS = { usesDate: false, usesTime: false, usesTimestamp: false }
const TREE = {
  request: REQUEST,
  shipment: shipmentOf({ '/home/ada/project/main.c': 'int main(void) { return 0; }\n' }),
  clocks: CLOCKS,
  inputs: () => NO_PATHS,
  pathStates: () => ['f 1 7 /home/ada/project/main.c', '-/usr/include/main.c'],
  distributable: true,
}
const ELSEWHERE = { tree: TREE, fileView: 'mnt:[4] 2:3' }

test('a compile is distributed if its launcher finds the same files, compiler and languages', async () => {
  const launcher = new FakeLauncher(COMPILE)
  const { serve, ended } = agentBench(ELSEWHERE)
  await serve(launcher)
  assert.equal(ended.at(-1)?.place.at, 'peer')
  assert.deepEqual(launcher.compared, [
    'f 1 2 /usr/bin/gcc',
    '-/usr/share/locale',
    '-/usr/lib/locale',
    ...TREE.pathStates(),
  ])
})

test('it stays here if one of them is another', async () => {
  const launcher = new FakeLauncher(COMPILE)
  launcher.seesAll = false
  const { serve, ended } = agentBench(ELSEWHERE)
  await serve(launcher)
  assert.deepEqual(ended.at(-1)?.place, { at: 'local', reason: 'other-files' })
})

test('where all mounts are the same, nothing is compared', async () => {
  const launcher = new FakeLauncher(COMPILE)
  await agentBench({ tree: TREE }).serve(launcher)
  assert.deepEqual(launcher.compared, [])
})

test('what was read from a response file was read by the node alone', async () => {
  const launcher = new FakeLauncher([...COMPILE, '@more'])
  const { serve, ended } = agentBench(ELSEWHERE)
  await serve(launcher)
  assert.deepEqual([ended.at(-1)?.place, launcher.compared], [{ at: 'local', reason: 'other-files' }, []])
})

test('a precompiled header is kept if it was made of the same files', async () => {
  for (const seesAll of [true, false]) {
    const launcher = new FakeLauncher(['-x', 'c-header', 'main.h', '-o', 'main.h.gch'])
    launcher.seesAll = seesAll
    const { serve, ended } = agentBench(ELSEWHERE)
    await serve(launcher)
    assert.deepEqual(ended.at(-1)?.place, { at: 'local', reason: 'precompiled-header' })
    assert.ok(launcher.compared.length > 0)
    // What is not kept need not be heard.
    assert.equal(
      launcher.verbs.some((verb) => verb.startsWith('exec')),
      !seesAll,
    )
  }
})
