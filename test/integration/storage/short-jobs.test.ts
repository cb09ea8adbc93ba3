import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'
import { HG, SmallProject } from './small-project.ts'

const CONTAINER = ['--pid', '--fork', '--mount-proc']
const skip = spawnSync('unshare', [...CONTAINER, 'true']).status !== 0 && 'needs a PID namespace'

test('a container that ends with its build leaves the results on its volume', { skip }, async (t) => {
  const project = new SmallProject(t)
  const build = () => project.run('unshare', ...CONTAINER, 'sh', '-c', '"$0" make -B; exit', join(HG, '../hgbuild'))
  await build()
  assert.match(await build(), /2 compiles: 2 cached/)
})

test('an archive still serves other directories after a job that has hit in the original one', async (t) => {
  const shared = new SmallProject(t)
  const archive = join(shared.path, 'cache.bin')
  const job = async (sources: string, objects: string) => {
    const runner = new SmallProject(t)
    shared.write(`${sources}/a.c`, 'int a;\n')
    shared.write(`${objects}/a.o`, '')
    const [from, to] = [join(shared.path, sources), join(shared.path, objects)]
    const maps = [`-ffile-prefix-map=${from}=/mapped`, `-ffile-prefix-map=${to}=/mapped/_build`]
    await runner.hg('cache', 'import', archive)
    const said = await runner.run(
      'env',
      '-C',
      to,
      join(HG, '../hgbuild'),
      '-v',
      'gcc',
      '-g',
      ...maps,
      '-c',
      `${from}/a.c`,
    )
    await runner.hg('cache', 'export', '--used', archive)
    return said.includes('[cache')
  }
  const hits = [await job('one/p', 'one/build'), await job('one/p', 'one/build'), await job('two/p', 'two/out')]
  assert.deepEqual(hits, [false, true, true])
})
