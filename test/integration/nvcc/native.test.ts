import assert from 'node:assert/strict'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { DEVICE_QUERY } from '../../../src/tools/nvcc/native.ts'
import { flushCalls } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { cudaMissing, NVCC } from '../../setup/cuda-toolkit.ts'
import { CudaFolder } from './cuda-folder.ts'
import { addLinkedToolkit } from './linked-toolkit.ts'

const skip = cudaMissing() || programsMissing('g++', 'strip', 'make')
/**
 * Reports the GPUs in the file `gpus`. nvcc, which redirects it to a file, gets those in `late` if there are any, or in a
 * dry run those in `dry`. The node gives its dry runs a temporary directory of their own.
 */
const QUERY = `#!/bin/sh
case $TMPDIR in */hybridgrid-probe-*) other=dry ;; *) other=late ;; esac
if [ -s $other ] && [ -f /dev/stdout ]; then exec cat $other; fi
[ "$CUDA_VISIBLE_DEVICES" = -1 ] && exec "${join(dirname(NVCC), DEVICE_QUERY)}" "$@"
exec cat gpus
`
const kernel = (value: number) => `__global__ void run(int *a) { *a = ${value}; }\n`

test('a call with -arch=native is cached for the GPUs that it sees', { skip }, async (t) => {
  const folder = new CudaFolder(t, {
    'a.cu': kernel(1),
    gpus: '86',
  })
  const call = `${addLinkedToolkit(folder, { [DEVICE_QUERY]: QUERY })} -arch=native -MD -c a.cu`
  folder.write('p/Makefile', `a.o:\n\t${call}\n`)
  const first = await folder.plain(call)
  assert.deepEqual(await folder.missThenHit(call), first)

  await t.test('no launcher repeats its hit', async () => {
    for (let build = 0; build < 3; build += 1)
      assert.equal(await folder.repeatedBy('cd p && rm -f a.o && hgbuild make'), 0)
    assert.deepEqual(folder.records(), [])
  })

  await t.test('other GPUs give another object', async () => {
    folder.write('p/gpus', '89,86')
    const { place, outcome } = await folder.served(call)
    assert.deepEqual([place, outcome.exitCode], ['cuda', 0])
    assert.notEqual(outcome.object, first.object)
  })

  await t.test('without a visible GPU, nvcc warns and uses its default', async () => {
    const env = { CUDA_VISIBLE_DEVICES: '-1' }
    const plain = await folder.plain(call, env)
    assert.match(plain.stderr, /Cannot find valid GPU/)
    assert.deepEqual(await folder.missThenHit(call, env), plain)
  })

  await t.test('a result is not stored if nvcc itself has found other GPUs', async () => {
    folder.write('p/gpus', '86')
    folder.write('p/a.cu', kernel(2))
    folder.write('p/late', '80')
    const { place, outcome } = await folder.served(call)
    assert.deepEqual([place, outcome.exitCode], ['cuda', 0])
    folder.write('p/late', '')
    await flushCalls(folder)
    assert.match(await folder.hg('jobs', '--json'), /"uncached":\{"reason":"changed","cause":"-arch=native"\}/)
    const again = await folder.served(call)
    assert.equal(again.place, 'cuda')
    assert.notEqual(again.outcome.object, outcome.object)
  })

  await t.test('the first GPU still has its result', async () => {
    folder.write('p/a.cu', kernel(1))
    assert.deepEqual(await folder.served(call), { place: 'cache', outcome: first })
  })

  await t.test('a call runs untouched if the answer is not understood, or the dry run gets another', async () => {
    folder.write('p/gpus', 'unknown')
    assert.deepEqual(await folder.served(call), { place: 'host-specific', outcome: await folder.plain(call) })
    folder.write('p/gpus', '90')
    folder.write('p/dry', '80')
    folder.write('p/a.cu', '#error stop\n')
    assert.equal((await folder.served(call)).place, 'host-specific')
  })
})
