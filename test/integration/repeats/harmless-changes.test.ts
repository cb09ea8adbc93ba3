import assert from 'node:assert/strict'
import { closeSync, openSync } from 'node:fs'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { refusing } from '../../lab/container.ts'
import { assertRecordsSurvive, MAKEFILE_OF_OBJECTS, OBJECTS } from '../../lab/harmless-changes.ts'
import { flushNodes, nodeListens } from '../../lab/nodes.ts'
import { labMissing, programsMissing } from '../../lab/support.ts'
import { seeds } from '../../unit/tools/seeds.ts'
import { RepeatFolder, UNCHECKED } from './repeat-folder.ts'

const skip = programsMissing('gcc', 'clang', 'make', 'script')
const PROJECT = {
  ...Object.fromEntries(OBJECTS.map((_, at) => [`part${at}.c`, `#include <stddef.h>\nsize_t part = ${at};\n`])),
  Makefile: MAKEFILE_OF_OBJECTS,
}

for (const isTraced of [true, false]) {
  test(`${isTraced ? 'with' : 'without'} tracing, records survive harmless changes`, { skip }, async (t) => {
    const folder = new RepeatFolder(t, PROJECT, UNCHECKED)
    await folder.shell(`${isTraced ? '' : refusing(folder.path, ['ptrace']).join(' ')} hg node start --detach`)
    await nodeListens(folder)
    for (const CC of isTraced ? ['gcc', 'clang'] : ['gcc']) {
      const run = (command: string) => folder.repeatedBy(command, { CC })
      await run('hgbuild make -B')
      for (const seed of seeds('1-1')) await assertRecordsSurvive({ home: folder.home, run }, seed)
    }
  })
}

test('a record with warnings serves a log file, but not a terminal', { skip }, async (t) => {
  const folder = new RepeatFolder(t, { 'a.c': '#warning old\n' }, { ...UNCHECKED, TERM: 'xterm' })
  const compile = 'sh -c "clang -c a.c"'
  const atTerminal = async (command: string) => (await folder.shell(`script -qec '${command}' /dev/null`)).stdout
  await folder.assertRepeated(`hgbuild --quiet ${compile}`, 1)
  assert.equal(await folder.repeatedBy(`hgbuild --quiet ${compile} >log 2>&1`), 1)
  assert.equal(await atTerminal(`hgbuild --quiet ${compile}`), await atTerminal(compile))
})

test('another kind of terminal matters only to records with warnings', { skip }, async (t) => {
  const folder = new RepeatFolder(t, { 'a.c': 'int a;\n', 'b.c': 'int b;\n', 'old.c': '#warning old\n' }, UNCHECKED)
  const at = (term: string, command: string) => `TERM=${term} script -qec '${command}' /dev/null`
  const compile = (cc: string, source: string) => `hgbuild --quiet sh -c "${cc} -c ${source}"`
  await folder.assertRepeated(at('xterm', compile('clang', 'old.c')), 1)
  for (const cc of ['gcc', 'clang']) {
    for (const source of ['a.c', 'b.c']) await folder.assertRepeated(at('xterm', compile(cc, source)), 1)
    await folder.shell(at('dumb', compile(cc, 'a.c')))
    await flushNodes(folder)
    assert.equal(await folder.repeatedBy(at('dumb', compile(cc, 'b.c'))), 1, cc)
  }
  const shown = async (command: string) => (await folder.shell(at('dumb', command))).stdout
  assert.equal(await shown(compile('clang', 'old.c')), await shown('clang -c old.c'))
})

test("clang-tidy's records survive a harmless variable, but not one that names a path", {
  skip: programsMissing('clang-tidy'),
}, async (t) => {
  const sources = { 'a.c': 'int a;\n', 'b.c': 'int b;\n', 'c.c': 'int c;\n' }
  const folder = new RepeatFolder(t, { ...sources, '.clang-tidy': 'Checks: -*,bugprone-branch-clone\n' }, UNCHECKED)
  const check = (job: string, source: string) => `JOB=${job} hgbuild clang-tidy ${source} --`
  for (const source of Object.keys(sources)) await folder.assertRepeated(check('1', source), 1)
  for (const [job, source, repeated] of [
    ['2', 'b.c', 1],
    ['/sdk', 'c.c', 0],
  ] as const) {
    await folder.shell(check(job, 'a.c'))
    await flushNodes(folder)
    assert.equal(await folder.repeatedBy(check(job, source)), repeated, job)
  }
})

test('records survive a new container, unless a file differs there', {
  skip: skip || labMissing(),
}, async (t) => {
  const sources = { 'image/a.c': 'int a = 1;\n', 'image/b.c': 'int b = 1;\n', 'image/c.c': 'int c = 1;\n' }
  const folder = new RepeatFolder(t, sources, UNCHECKED)
  await folder.run('mkdir', 'empty', 'p')
  const cc1 = '$(gcc -print-prog-name=cc1)'
  await folder.run('sh', '-c', `cp ${cc1} image`)
  /** Starts the node in a new mount namespace, with the sources and a part of the compiler on a new device. */
  const boot = async () => {
    const mounts = `mount -t overlay -o lowerdir=image:empty overlay p; mount --bind p/cc1 ${cc1};`
    const { exitCode, stderr } = await folder.shell(`unshare -m sh -ec '${mounts} hg node start --detach'`)
    assert.equal(exitCode, 0, stderr)
    const { pid } = await nodeListens(folder)
    const namespace = openSync(`/proc/${pid}/ns/mnt`, 'r') // This keeps its device number from being used again.
    t.after(() => closeSync(namespace))
    return async (source: string) => {
      const served = await folder.repeatedBy(`nsenter -m -t ${pid} env -C "$PWD" hgbuild gcc -c p/${source}`)
      await flushNodes(folder)
      return served
    }
  }
  const inFirst = await boot()
  for (const source of ['a.c', 'b.c', 'c.c']) await inFirst(source)
  await folder.stopNode()
  folder.write('image/c.c', 'int c = 2;\n')
  const inSecond = await boot()
  assert.deepEqual([await inSecond('a.c'), await inSecond('b.c'), await inSecond('c.c')], [0, 1, 0])
  assert.match(await folder.hg('stats'), /hits through the node +1\n +new device number +1\n/)
  const ours = folder.take('b.o', 'c.o')
  await folder.run('gcc', '-c', 'image/b.c', 'image/c.c')
  assert.deepEqual(ours, folder.take('b.o', 'c.o'))
})

test('a terminal is no harmless change for outputs that record its colours and width', { skip }, async (t) => {
  const folder = new RepeatFolder(t, { 'a.c': 'int a;\n', 'a.h': 'int h;\n', 'a.cppm': 'export module a;\n' })
  const atTerminal = (variables: string) => (command: string) => `${variables} script -qec '${command}' /dev/null`
  const places = [
    atTerminal('TERM=xterm'),
    atTerminal('TERM=xterm COLUMNS=70'),
    (command: string) => `TERM=xterm ${command}`,
  ]
  const compiles = {
    'a.o': 'clang --target=x86_64-pc-windows-msvc -mno-incremental-linker-compatible -g -c a.c',
    'a.pch': 'clang -x c-header a.h -o a.pch',
  }
  const madeBy = (command: string, output: string) => folder.shell(command).then(() => folder.take(output).map(sha256))
  for (const [output, compile] of Object.entries(compiles)) {
    await t.test(output, async () => {
      for (const place of places) {
        await folder.assertRepeated(place(`hgbuild ${compile}`), 1)
        assert.deepEqual(folder.take(output).map(sha256), await madeBy(place(compile), output), place(compile))
      }
      const misleading = atTerminal('TERM=vt100') // Its name suggests colours, but terminfo lists none.
      assert.deepEqual(
        await madeBy(misleading(`hgbuild ${compile}`), output),
        await madeBy(misleading(compile), output),
      )
    })
  }

  await t.test('a module interface, which records them before clang 19', async () => {
    const compile = 'clang -std=c++20 --precompile a.cppm -o a.pcm'
    for (const place of places)
      assert.deepEqual(await madeBy(place(`hgbuild ${compile}`), 'a.pcm'), await madeBy(place(compile), 'a.pcm'))
  })

  await t.test("a precompiled header's users are hits at any terminal", async () => {
    const hits: boolean[] = []
    for (const place of places) {
      await folder.shell(place(`hgbuild ${compiles['a.pch']}`))
      hits.push(/^\[cache/m.test((await folder.shell('hgbuild -v clang -include-pch a.pch -c a.c')).stderr))
      await flushNodes(folder)
    }
    assert.deepEqual(hits, [false, true, true])
  })
})
