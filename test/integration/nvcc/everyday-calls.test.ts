import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MARKER_NAME } from '../../../src/execution/privacy/marker.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { cudaMissing } from '../../setup/cuda-toolkit.ts'
import { CudaFolder } from './cuda-folder.ts'
import { addDebianToolkit } from './linked-toolkit.ts'

const skip = cudaMissing() || programsMissing('g++', 'strip', 'script')
const KERNEL = '__global__ void add(int *a) { *a += 1; }\n'

test('the calls of everyday builds are cached', { skip }, async (t) => {
  const folder = new CudaFolder(t, {
    'a.cu': `#include "a.h"\n${KERNEL}`,
    'a.h': '',
    'b.h': '',
    'made.h': '#line 1 "made.in"\n__global__ void made(int *a) { *a = 1; }\n',
    'warns.cu': `${KERNEL}void warns() { int unused; }\n`,
    'host.cpp': 'int twice(int n) { return 2 * n; }\n',
    'host.c': 'int half(int n) { return n / 2; }\n',
    'private.cpp': '#include "inner/header.h"\n',
    'inner/header.h': 'int secret;\n',
    'main.cpp': 'int main() {}\n',
    [`inner/${MARKER_NAME}`]: '',
  })
  /** The place of the latest job with this subject: `cache`, or the reason for a local run. */
  const placeOf = async (source: string) => {
    const job = await folder.latest(source)
    return job.cache === null ? job.reason : 'cache'
  }

  await t.test("NCCL's list of dependencies, until a header changes", async () => {
    const call = 'nvcc -arch=sm_80 -Xptxas -maxrregcount=96 -Xfatbin -compress-all -MM -dc a.cu'
    assert.deepEqual(await folder.missThenHit(call), await folder.plain(call))
    folder.write('p/a.h', '#include "b.h"\n')
    assert.deepEqual(await folder.served(call), { place: 'cuda', outcome: await folder.plain(call) })
  })

  await t.test('device code alone', async () => {
    const call = 'nvcc -arch=sm_80 -ptx -MD a.cu && cat a.ptx && rm a.ptx'
    assert.deepEqual(await folder.missThenHit(call), await folder.plain(call))
    assert((await folder.jobs()).some(({ reason }) => reason === 'cuda-in-one-piece'))
  })

  await t.test('C and C++ sources, which only the host compiler sees', async () => {
    for (const source of ['host.cpp', 'host.c']) {
      const call = `nvcc -arch=sm_80 -O2 -MD -c ${source} -o a.o`
      const plain = await folder.plain(call)
      for (const place of ['no-peers', 'cache']) {
        assert.deepEqual(await folder.plain(`hgbuild -q ${call}`), plain)
        const jobs = (await folder.jobs()).filter(({ subject }) => subject === source)
        assert(
          jobs.some(({ cache, reason }) => (cache === null ? reason : 'cache') === place),
          JSON.stringify(jobs),
        )
      }
    }
  })

  await t.test('the object of such a source is private if one of its headers is', async () => {
    const linkOf = async (name: string) => {
      await folder.plain(`hgbuild -q nvcc -arch=sm_80 -c ${name}.cpp`)
      return (await folder.served(`g++ -DWITH_${name} main.cpp ${name}.o -o ${name}`)).place
    }
    assert.deepEqual([await linkOf('host'), await linkOf('private')], ['no-peers', 'local-only'])
  })

  const placeIn = async (directory: string, options = '', ofHgbuild = '') => {
    const call = `nvcc -arch=sm_80 ${options} -MD -c ${folder.path}/p/a.cu -o a.o && mv a.o a.d ..`
    const run = (prefix: string) => folder.plain(`mkdir -p ${directory} && cd ${directory} && ${prefix} ${call}`)
    const ours = await run(`hgbuild -q ${ofHgbuild}`)
    const place = await placeOf(`${folder.path}/p/a.cu`)
    if (place === 'cache') assert.deepEqual(ours, await run(''))
    return place
  }

  await t.test('in a new build directory, unless a relative path is searched', async () => {
    assert.deepEqual([await placeIn('one'), await placeIn('other')], ['cuda', 'cache'])
    assert.deepEqual([await placeIn('one', '-I..'), await placeIn('other', '-I..')], ['cuda', 'cuda'])
    assert.equal(await placeOf(`${folder.path}/p/a.cu: cicc for compute_80`), 'cache')
  })

  await t.test('there also with line tables, unless they name it', async () => {
    assert.deepEqual([await placeIn('one', '-lineinfo'), await placeIn('other', '-lineinfo')], ['cuda', 'cache'])
    await folder.run('touch', '-t', '200101010000', 'p/a.cu')
    assert.equal(await placeIn('other', '-lineinfo'), 'cuda', 'they hold the time of the source')
    const renamed = `-lineinfo -include ${folder.path}/p/made.h`
    assert.deepEqual([await placeIn('one', renamed), await placeIn('other', renamed)], ['cuda', 'cuda'])
    assert.match(await folder.hg('why', `${folder.path}/p/a.cu`), /#line.*made\.h.*--shared-debug-info/s)
  })

  await t.test('there with debug information for the host, only if that may be shared', async () => {
    const sharing = (directory: string) => placeIn(directory, '-g', '--shared-debug-info')
    assert.deepEqual(
      [await sharing('one'), await sharing('other'), await placeIn('other', '-g')],
      ['cuda', 'cache', 'cuda'],
    )
  })

  await t.test('at a terminal with its colours, and in a pipe without them', async () => {
    const call = 'nvcc -arch=sm_80 -Xcompiler -Wall -MD -c warns.cu -o a.o'
    const atTerminal = (prefix: string) => folder.plain(`TERM=xterm script -qec '${prefix} ${call}' /dev/null`)
    const plain = await atTerminal('')
    assert(plain.stdout.includes('\x1b['), plain.stdout)
    assert.deepEqual([await atTerminal('hgbuild -q'), await placeOf('warns.cu')], [plain, 'cuda'])
    assert.deepEqual(await folder.missThenHit(call), await folder.plain(call))
    assert.deepEqual([await atTerminal('hgbuild -q'), await placeOf('warns.cu')], [plain, 'cache'])
  })

  await t.test('a step that has to stay local is a job with a reason', async () => {
    await folder.served('nvcc -arch=sm_80 -MD -c a.cu', { CICC_MODE: '1' })
    const { reason, cause } = await folder.latest('a.cu: cicc for compute_80')
    assert.deepEqual([reason, cause], ['environment', 'CICC_MODE'])
    assert.equal(await placeOf('a.cu: host code'), 'no-peers')
  })

  await t.test('a call with an unknown option is observed, and cached until a file that it read changes', async () => {
    const call = 'nvcc -arch=sm_80 -Xptxas --options-file=ptxas.txt -MD -c a.cu'
    for (const options of ['-O3', '-O0']) {
      folder.write('p/ptxas.txt', `${options}\n`)
      const outcome = await folder.plain(call)
      assert.deepEqual(await folder.served(call), { place: 'unknown-option', outcome })
      const miss = JSON.stringify(await folder.latest('a.cu'))
      assert.deepEqual(await folder.served(call), { place: 'cache', outcome }, miss)
      await flushNodes(folder)
      const { repeated } = await folder.stats()
      assert.deepEqual(await folder.served(call), { place: 'cache', outcome })
      assert.equal((await folder.stats()).repeated, repeated + 1)
    }
  })

  await t.test('a step with an unknown option is observed, and cached by itself', async () => {
    const call = "nvcc -arch=sm_80 -Xcudafe '--diag_remark 177' -MD -c edited.cu -o a.o"
    for (const place of ['unknown-option', 'cache']) {
      folder.write('p/edited.cu', `${KERNEL}// ${place}\n`)
      assert.deepEqual(await folder.served(call), { place: 'cuda', outcome: await folder.plain(call) })
      const step = 'edited.cu: cicc for compute_80'
      assert.equal(await placeOf(step), place, JSON.stringify(await folder.latest(step)))
    }
  })

  await t.test("with Debian's layout, whose gcc is a script", async () => {
    const call = `${addDebianToolkit(folder)} -arch=sm_80 -MD -c a.cu`
    assert.deepEqual(await folder.missThenHit(call), await folder.plain(call))
    assert.equal(await placeOf('a.cu: cicc for compute_80'), 'no-peers')
  })
})
