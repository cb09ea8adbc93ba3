import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { flushCalls } from '../lab/nodes.ts'
import { BuildFolder } from './build-folder.ts'

const skip = spawnSync('gcc', ['-dumpspecs']).status !== 0 && 'gcc is not installed'

test('a compile is cached if its precompiled header lies apart from the source, as with Meson', { skip }, async (t) => {
  const project = new BuildFolder(t, { 'pre.h': '#include "n.h"\n', 'n.h': '#define N 1\n', 'm.c': 'int m = N;\n' })
  await project.run('mkdir', 'out')
  const script = 'cd out && gcc -c ../pre.h -o pre.h.gch && gcc -fpch-preprocess -include pre.h -S ../m.c'
  const build = () => project.hgbuild('sh', '-c', script)
  await build()
  await flushCalls(project)
  assert.match(await build(), /2 cached/)
  project.write('n.h', '#define N 4242\n')
  await build()
  assert.match(project.read('out/m.s'), /4242/)
})

test('so is one in a directory of them, as with qmake, also after a restart', { skip }, async (t) => {
  const main = 'int main(void) { return N; }\n'
  const project = new BuildFolder(t, { 'pre.h': '#include "n.h"\n', 'n.h': '#define N 1\n', 'm.c': main })
  await project.run('mkdir', 'app.gch')
  const precompile = () => project.hgbuild('gcc', '-x', 'c-header', '-c', 'pre.h', '-o', 'app.gch/c')
  const compile = () => project.hgbuild('sh', '-c', 'gcc -include app -S m.c')
  await precompile()
  await compile()
  await flushCalls(project)
  assert.match(await compile(), /1 cached/)
  // The program has the name of the forced include.
  await project.run('gcc', 'm.s', '-o', 'app')
  await project.stopNode()
  assert.match(await compile(), /1 cached/)
  project.write('n.h', '#define N 4242\n')
  await precompile()
  await compile()
  assert.match(project.read('m.s'), /4242/)
})

const noClang = spawnSync('clang-19', ['--version']).status !== 0 && 'clang-19 is not installed'

test("clang's header names the directories of the gcc that is installed now", { skip: noClang }, async (t) => {
  const gcc = 'root/usr/lib/gcc/x86_64-linux-gnu'
  const project = new BuildFolder(t, { 'pre.h': 'int a;\n', [`${gcc}/12/crtbegin.o`]: '' })
  const script = 'clang-19 --target=x86_64-linux-gnu --sysroot=$PWD/root -x c-header pre.h -o pre.h.pch'
  const build = () => project.hgbuild('sh', '-c', script)
  await build()
  await flushCalls(project)
  assert.match(await build(), /1 cached/)
  await project.run('mv', `${gcc}/12`, `${gcc}/13`)
  await build()
  await project.run('mv', 'pre.h.pch', 'ours.pch')
  await project.run('sh', '-c', `${script} && cmp pre.h.pch ours.pch`)
})
