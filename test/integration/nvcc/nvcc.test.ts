import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { ifThere } from '../../../src/base/files/if-there.ts'
import { MARKER_NAME } from '../../../src/execution/privacy/marker.ts'
import { makeMember } from '../../lab/mesh-member.ts'
import { flushNodes, nodesReady } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { cudaMissing, NVCC } from '../../setup/cuda-toolkit.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { plantedIn } from '../privacy/planted-text.ts'
import { undo } from '../undo.ts'
import { CudaFolder } from './cuda-folder.ts'

const skip = cudaMissing() || programsMissing('g++', 'strip', 'make', 'script')
const KERNEL = '__global__ void add(int *a) { *a += STEP; }\n'
/** Stops nvcc in its first step, for calls of which only the place matters. */
const STOPS = '#error stop\n'

test('a call with two architectures and a warning is cached, until a header of one changes', { skip }, async (t) => {
  const source = `#if __CUDA_ARCH__ >= 900\n#include "newer.cuh"\n#else\n#define STEP 1\n#endif\n${KERNEL}
    void warns() { int unused; }\n`
  const call = 'nvcc -gencode arch=compute_80,code=sm_80 -gencode arch=compute_90,code=sm_90 -MD -c a.cu'
  const folder = new CudaFolder(t, { 'a.cu': source, 'newer.cuh': '#define STEP 3\n', Makefile: `a.o:\n\t${call}\n` })
  const plain = await folder.plain(call)
  assert.match(plain.stderr, /"unused" was declared but never referenced/)
  assert.deepEqual(await folder.missThenHit(call), plain)
  await folder.assertRepeated('cd p && rm -f a.o && hgbuild make', 1)

  folder.write('p/newer.cuh', '#define STEP 4\n')
  const changed = await folder.served(call)
  assert.equal(changed.place, 'cuda')
  assert.notEqual(changed.outcome.object, plain.object)
  assert.deepEqual(changed.outcome, await folder.plain(call))
  const cached = await folder.steps('a.cu', ({ cache }) => cache !== null)
  assert.deepEqual(cached, ['cicc for compute_80', 'ptxas for sm_80'], 'the steps of the other architecture are hits')
})

test("CMake's command line is cached, until an options file, a variable or a header changes", { skip }, async (t) => {
  const folder = new CudaFolder(t, { 'a.cu': KERNEL, 'more.rsp': '-DSTEP=1 -I"first"\n', 'first/empty': '' })
  const call = `${NVCC} -forward-unknown-to-host-compiler -ccbin=g++ --options-file more.rsp -O2 -Wall -std=c++17 \
    "--generate-code=arch=compute_80,code=[compute_80,sm_80]" -Xcompiler=-fPIC -lineinfo -MD -MT a.o -MF a.d \
    -x cu -rdc=true -c a.cu -o a.o`
  assert.deepEqual(await folder.missThenHit(call), await folder.plain(call))
  const expectFailure = async (message: RegExp, env?: Record<string, string>) => {
    const { place, outcome } = await folder.served(call, env)
    assert.deepEqual([place, outcome.exitCode], ['cuda', 1], outcome.stderr)
    assert.match(outcome.stderr, message)
  }
  folder.write('p/stop.h', STOPS)
  for (const name of ['NVCC_PREPEND_FLAGS', 'NVCC_APPEND_FLAGS'])
    await expectFailure(/#error stop/, { [name]: '-include stop.h' })
  folder.write('p/more.rsp', '-DSTEP=1 -I"first" -include stop.h\n')
  await expectFailure(/#error stop/)
  folder.write('p/more.rsp', '-DSTEP=1 -I"first"\n')
  assert.equal((await folder.served(call)).place, 'cache')
  // Only the generated host code includes this header.
  folder.write('p/first/fatbinary_section.h', STOPS)
  await expectFailure(/#error stop/)
})

test("PyTorch's command line is cached, and so are calls with -dlto and -G", { skip }, async (t) => {
  const folder = new CudaFolder(t, { 'a.cu': KERNEL })
  const torch = `${NVCC} --generate-dependencies-with-compile --dependency-output a.d -DSTEP=1 '-DABI="_gcc"' \
    -isystem . -D__CUDA_NO_HALF_OPERATORS__ --expt-relaxed-constexpr --compiler-options "'-fPIC'" \
    -gencode=arch=compute_80,code=sm_80 --threads 2 -std=c++17 -c -c a.cu -o a.o`
  assert.deepEqual(await folder.missThenHit(torch), await folder.plain(torch))
  // Without -MD, nvcc is asked for its inputs afterwards.
  await folder.missThenHit('nvcc -arch=sm_80 -DSTEP=1 -dlto -MMD -MP -dc a.cu')
  const debug = 'nvcc -arch=sm_80 -DSTEP=1 -g -G -c a.cu'
  await folder.missThenHit(debug)
  await folder.run('touch', '-t', '200101010000', 'p/a.cu')
  assert.equal((await folder.served(debug)).place, 'cuda', 'debug information has the time of the source')
})

test('errors are reported as without hgbuild, and calls that are not understood run untouched', { skip }, async (t) => {
  const folder = new CudaFolder(t, {
    'host.cu': '#ifndef __CUDA_ARCH__\nint host = missing;\n#endif\n',
    'device.cu': '__device__ int absent();\n__global__ void run(int *a) { *a = absent(); }\n',
    'stop.cu': STOPS,
  })
  for (const source of ['host.cu', 'device.cu']) {
    const call = `nvcc -arch=sm_80 -MD -c ${source} -o a.o`
    const plain = await folder.plain(call)
    assert.notEqual(plain.exitCode, 0)
    assert.deepEqual(await folder.served(call), { place: 'cuda', outcome: plain })
  }
  const inTerminal = (prefix: string) => folder.plain(`TERM=xterm script -qec '${prefix} nvcc -c stop.cu' /dev/null`)
  assert.deepEqual(await inTerminal('hgbuild -q'), await inTerminal(''))
  for (const [options, place, env] of [
    ['-c --keep', 'unknown-option'],
    ['-c -Xcompiler --coverage', 'extra-output'],
    ['-c', 'environment', { PTXAS_FLAGS: '-O0' }],
    ['-dlink', 'not-a-compile'],
  ] as const) {
    const call = `nvcc ${options} stop.cu`
    assert.deepEqual(await folder.served(call, env), { place, outcome: await folder.plain(call, env) })
  }
})

test('a relative path to nvcc stays in the names of its headers', { skip }, async (t) => {
  const folder = new CudaFolder(t, { 'a.cu': '' })
  await folder.run('ln', '-s', dirname(dirname(NVCC)), 'p/cuda')
  const plain = await folder.plain('cuda/bin/nvcc -M a.cu')
  assert.match(plain.stdout, /^ +cuda\/bin\/.*cuda_runtime\.h/m)
  assert.equal((await folder.plain('hgbuild -q cuda/bin/nvcc -M a.cu')).stdout, plain.stdout)
})

test('a peer without nvcc keeps the results of open sources, and no private text', { skip }, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-cuda-')))
  undo(t, () => rmSync(root, { recursive: true, force: true, maxRetries: 3 }))
  const peer = await startLoopbackNode(root, 'peer')
  undo(t, () => stopLoopbackNodes([peer]))
  const text = (planted: string) => `const char *text = "${planted}";\n`
  const folder = new CudaFolder(t, {
    [`inner/${MARKER_NAME}`]: '',
    'inner/header.h': '#define DEVICE_ONLY\n',
    'header.cu': '#ifdef __CUDA_ARCH__\n#include "inner/header.h"\n#endif\nconst char *host = "SECRET_host_";\n',
    'option.cu': text('SECRET_option_'),
    'open.cu': text('OPEN_source_'),
  })
  makeMember(folder.env['HG_HOME'] ?? '')
  await folder.hg('node', 'start', '--detach', '--peer', `127.0.0.1:${peer.status.port}`)
  await nodesReady(folder, peer)
  for (const call of ['nvcc -c header.cu', '--no-remote nvcc -c option.cu', 'nvcc -c open.cu'])
    await folder.missThenHit(`${call} -MD -arch=sm_80 -o a.o`)
  const received = () =>
    readdirSync(peer.status.home, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .flatMap(({ parentPath, name }) => ifThere(() => plantedIn(readFileSync(join(parentPath, name)))) ?? [])
  await flushNodes(folder, peer)
  assert.deepEqual([...new Set(received())], ['OPEN_source_'])
})
