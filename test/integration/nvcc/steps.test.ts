import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { test } from 'node:test'
import { ifThere } from '../../../src/base/files/if-there.ts'
import { parseSubject } from '../../../src/base/programs/tool-names.ts'
import { MARKER_NAME } from '../../../src/execution/privacy/marker.ts'
import { filesOf } from '../../../src/tools/nvcc/toolkit.ts'
import { makeMember } from '../../lab/mesh-member.ts'
import { nodesReady, toolchainsFetched } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { cudaMissing, NVCC } from '../../setup/cuda-toolkit.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { plantedIn } from '../privacy/planted-text.ts'
import { undo } from '../undo.ts'
import { CudaFolder } from './cuda-folder.ts'

const skip = cudaMissing() || programsMissing('g++', 'strip', 'make')
const BOTH = '-gencode arch=compute_80,code=sm_80 -gencode arch=compute_90,code=sm_90'
const GUESSED = ['w', 'x', 'y', 'z']
const kernel = (body: string) => `__global__ void run(int *a) { ${body} }\n`

/** Copies the toolkit's programs, without its headers. Returns the directory of nvcc. */
function copyToolkit(folder: string): string {
  for (const file of filesOf(NVCC)) {
    const copy = join(folder, 'bin', relative(dirname(NVCC), file))
    mkdirSync(dirname(copy), { recursive: true })
    execFileSync('cp', [file, copy])
  }
  return join(folder, 'bin')
}

test('a worker with the same toolkit in another directory runs the slow steps', { skip }, async (t) => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-cuda-')))
  undo(t, () => rmSync(root, { recursive: true, force: true, maxRetries: 3 }))
  const prefix = ['env', `PATH=${copyToolkit(join(root, 'toolkit'))}:${process.env['PATH']}`]
  const worker = await startLoopbackNode(root, 'worker', { prefix, flags: ['--slots', '2'] })
  undo(t, () => stopLoopbackNodes([worker]))
  const folder = new CudaFolder(t, {
    'open.cu': `__device__ char text[] = "OPEN_source_";\n${kernel('*a = text[*a];')}`,
    'warns.cu': `#if __CUDA_ARCH__\n__device__ void f() { int unused[__CUDA_ARCH__]; }\n#endif\n${kernel('')}`,
    'fails.cu': `__device__ int absent();\n${kernel('*a = absent();')}`,
    [`inner/${MARKER_NAME}`]: '',
    'inner/header.h': '#define TEXT "SECRET_header_"\n',
    'header.cu': '#include "inner/header.h"\n__device__ char text[] = TEXT;\n',
    'option.cu': '__device__ char text[] = "SECRET_option_";\n',
    ...Object.fromEntries(GUESSED.map((name) => [`${name}.cu`, kernel(`*a = '${name}';`)])),
    Makefile: `all: ${GUESSED.map((name) => `${name}.o`).join(' ')}\n%.o: %.cu\n\tnvcc -arch=sm_80 -MD -c $< -o $@\n`,
  })
  makeMember(folder.env['HG_HOME'] ?? '')
  await folder.hg('node', 'start', '--detach', '--slots', '0', '--peer', `127.0.0.1:${worker.status.port}`)
  await nodesReady(folder, worker)
  // A worker looks for its toolkit only once its client has used one.
  await folder.served('--recache nvcc -arch=sm_80 -c open.cu -o a.o')
  await toolchainsFetched(folder)
  await folder.served('--no-fallback --recache nvcc -arch=sm_80 -c open.cu -o a.o')
  assert.notDeepEqual(await stepsOf('open.cu'), [])

  function stepsOf(source: string): Promise<readonly string[]> {
    return folder.steps(source, ({ peer }) => peer === 'worker')
  }

  async function expectAsPlain(source: string) {
    const call = `nvcc ${BOTH} -MD -c ${source} -o a.o`
    const plain = await folder.plain(call)
    assert.deepEqual(await folder.served(`--no-fallback ${call}`), { place: 'cuda', outcome: plain })
    return plain
  }

  const all = ['cicc for compute_80', 'cicc for compute_90', 'host code', 'ptxas for sm_80', 'ptxas for sm_90']
  await t.test('the object is that of a plain run', async () => {
    assert.equal((await expectAsPlain('open.cu')).stderr, '')
    assert.deepEqual(await stepsOf('open.cu'), all)
  })

  await t.test("line tables are those of a plain run, also in NVIDIA's images and through a symlink", async () => {
    folder.write('real/deep/lines.cu', `#include "../lines.h"\n${kernel('*a = next(a);')}`)
    folder.write('real/lines.h', '__device__ int next(int *a) { return atomicAdd(a, 1); }\n')
    await folder.run('ln', '-s', '../real/deep', 'p/link')
    const env = { NVVM_VERSION: '13.0.88', LIBRARY_PATH: '/usr/local/cuda/lib64/stubs', BASH_ENV: '/dev/null' }
    const compare = async (options: string) => {
      const call = `nvcc ${options} -lineinfo --split-compile=2 -MD -c lines.cu -o ../../p/a.o`
      const plain = await folder.plain(`cd link && ${call}`, env)
      assert.equal(plain.exitCode, 0, plain.stderr)
      assert.deepEqual(await folder.plain(`cd link && hgbuild -q --no-fallback ${call}`, env), plain)
    }
    await compare(BOTH)
    assert.deepEqual(await stepsOf('lines.cu'), all)
    await folder.run('touch', '-t', '200101010000', 'real/lines.h')
    await compare(BOTH)
    await compare('-arch=sm_80 -rdc=true')
    assert.equal((await folder.latest('lines.cu: ptxas for sm_80')).reason, 'cuda-debug-info')
  })

  await t.test('warnings come in the same order', async () => {
    assert.match((await expectAsPlain('warns.cu')).stderr, /\[800\].*\[900\]/s)
    assert.deepEqual(await stepsOf('warns.cu'), all)
  })

  await t.test('an error in device code is reported as without hgbuild', async () => {
    assert.match((await expectAsPlain('fails.cu')).stderr, /ptxas fatal/)
    assert((await stepsOf('fails.cu')).includes('cicc for compute_80'))
  })

  await t.test('a serial build is looked ahead, and ends as the plain one', async () => {
    const build = (make: string) =>
      folder.shell(`cd p && rm -f ?.o ?.d && ${make} -s -j1 && strip --strip-unneeded ?.o && sha256sum ?.o ?.d`)
    // Otherwise an idle local core may take a guess's steps as soon as make asks for it.
    const [ours, plain] = [await build('hgbuild -q --no-fallback make'), await build('make')]
    assert.deepEqual([ours.exitCode, ours.stdout, ours.stderr], [0, plain.stdout, plain.stderr])
    const early = (await folder.jobs())
      .filter((job) => job.startedEarly)
      .map(({ subject }) => parseSubject(subject).source)
    assert.notDeepEqual(early, [])
    for (const source of early) assert((await stepsOf(source)).includes('cicc for compute_80'), source)
  })

  await t.test('no step of a private call leaves the machine', async () => {
    for (const call of ['nvcc -c header.cu', '--no-remote nvcc -c option.cu'])
      assert.equal((await folder.served(`${call} -MD -arch=sm_80`)).outcome.exitCode, 0)
    assert.deepEqual([await stepsOf('header.cu'), await stepsOf('option.cu')], [[], []])
    const received = readdirSync(worker.status.home, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .flatMap(({ parentPath, name }) => ifThere(() => plantedIn(readFileSync(join(parentPath, name)))) ?? [])
    assert.deepEqual([...new Set(received)], ['OPEN_source_'])
  })

  await t.test('the whole result is cached, until a worker is blocked', async () => {
    const call = `nvcc ${BOTH} -MD -c open.cu -o a.o`
    assert.equal((await folder.served(call)).place, 'cache')
    await folder.hg('peer', 'block', 'worker')
    assert.equal((await folder.served(call)).place, 'cuda')
  })
})
