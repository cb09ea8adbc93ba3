import assert from 'node:assert/strict'
import { test } from 'node:test'
import { COPY_CLANG } from '../../lab/bare-clang.ts'
import { refusing } from '../../lab/container.ts'
import { filesSettle } from '../../lab/file-time.ts'
import { flushNodes, nodesReady } from '../../lab/nodes.ts'
import { RepeatFolder, UNCHECKED } from './repeat-folder.ts'

const SOURCE = '#include <version>\nint release = RELEASE;\n'
/** clang would report these two include directories if they were absent. */
const SYSROOT = { 'root/usr/include/a.h': '', 'root/usr/local/include/a.h': '' }
const FILES = { ...SYSROOT, 'a.cc': SOURCE, 'b.cc': SOURCE, 'c.cc': SOURCE, 'fallback/version': '#define RELEASE 0\n' }

const make = (flags: string, targets: string, compiler = 'clang-19') =>
  `make -B CXX=${compiler} CXXFLAGS="${flags} -idirafter fallback" ${targets}`
const MSVC = '--target=x86_64-pc-windows-msvc -mno-incremental-linker-compatible'

/** clang reports none of the installed files while they are absent. */
const CASES = {
  'a libc++ in the sysroot': {
    setUp: COPY_CLANG,
    environments: [`PATH=$PWD/llvm/bin:$PATH ${make('-stdlib=libc++ --sysroot=$PWD/root', 'a.o b.o c.o', 'clang')}`],
    installations: [['root/usr/include/c++/v1/version'], ['root/usr/local/include/c++/v1/version']],
  },
  'an MSVC in a directory that only some calls have in PATH': {
    setUp: 'true',
    environments: [make(MSVC, 'a.o'), `PATH=$PATH:$PWD/VC/bin ${make(MSVC, 'b.o c.o')}`],
    installations: [['VC/bin/cl.exe', 'VC/bin/link.exe', 'VC/include/version']],
  },
}

for (const isTraced of [true, false]) {
  for (const [what, { setUp, environments, installations }] of Object.entries(CASES)) {
    test(`${isTraced ? 'with' : 'without'} tracing, call records notice ${what}`, async (t) => {
      const folder = new RepeatFolder(t, { ...FILES, 'build.sh': environments.join('\n') }, UNCHECKED)
      await folder.run('sh', '-c', setUp)
      await filesSettle()
      const prefix = isTraced ? '' : refusing(folder.path, ['ptrace']).join(' ')
      const start = async () => {
        await folder.shell(`${prefix} hg node start --detach`)
        await nodesReady(folder)
      }
      const build = () => folder.repeatedBy('hgbuild sh -e build.sh')
      const objects = () => folder.take('a.o', 'b.o', 'c.o')
      await start()
      await build()
      for (const [index, files] of installations.entries()) {
        await flushNodes(folder)
        // Without tracing, a build's first call in each environment has the node ask the driver again.
        assert.equal(await build(), isTraced ? 3 : 3 - environments.length)
        const before = objects()
        const restarts = index > 0
        if (restarts) await folder.stopNode()
        for (const file of files) folder.write(file, `#define RELEASE ${index + 1}\n`)
        if (restarts) await start()
        await folder.run('sh', '-e', 'build.sh')
        const plain = objects()
        assert.notDeepEqual(plain, before)
        await build()
        assert.deepEqual(objects(), plain)
      }
    })
  }
}

for (const place of ['llvm/include', 'root/usr/include'])
  test(`without tracing, a libc++ that the build installs in ${place} is noticed at once`, async (t) => {
    const compile = (name: string) => `clang -stdlib=libc++ --sysroot=$PWD/root -idirafter fallback -c ${name}`
    const install = `mkdir -p ${place}/c++/v1 && echo '#define RELEASE 1' >${place}/c++/v1/version`
    const script = [
      'export PATH=$PWD/llvm/bin:$PATH',
      compile('a.cc'),
      `[ -z "$1" ] || { ${install}; }`,
      compile('b.cc'),
    ]
    const folder = new RepeatFolder(t, { ...FILES, 'build.sh': script.join('\n') }, UNCHECKED)
    await folder.run('sh', '-c', COPY_CLANG)
    await filesSettle()
    await folder.shell(`${refusing(folder.path, ['ptrace']).join(' ')} hg node start --detach`)
    await nodesReady(folder)
    await folder.repeatedBy('hgbuild sh -e build.sh')
    await flushNodes(folder)
    assert.equal(await folder.repeatedBy('hgbuild sh -e build.sh'), 1)
    const before = folder.take('b.o')
    await folder.repeatedBy('hgbuild sh -e build.sh install')
    const after = folder.take('b.o')
    await folder.run('sh', '-e', 'build.sh')
    assert.notDeepEqual(after, before)
    assert.deepEqual(after, folder.take('b.o'))
  })

test('a failed query for the search path is repeated as soon as its cause is gone', async (t) => {
  const folder = new RepeatFolder(t, { 'a.c': 'int a;\n', 'root/usr/include': 'not a directory' }, UNCHECKED)
  const command = 'hgbuild gcc --sysroot=$PWD/root -c a.c'
  await folder.shell('hg node start --detach')
  await nodesReady(folder)
  assert.match((await folder.shell(command)).stderr, /not a directory/)
  await folder.shell('rm root/usr/include')
  await filesSettle()
  assert.equal(await folder.repeatedBy(command), 0)
  await flushNodes(folder)
  assert.equal(await folder.repeatedBy(command), 1)
})

test('without tracing, directories share the answer for an absolute sysroot, but not for a relative one', async (t) => {
  const files = ['1', '2', '3'].flatMap((name) => [
    [`${name}/a.c`, '#include <a.h>\nint a = A;\n'],
    [`${name}/root/usr/${name === '1' ? 'local/' : ''}include/a.h`, `#define A ${name}\n`],
  ])
  const folder = new RepeatFolder(t, Object.fromEntries(files), UNCHECKED)
  await folder.shell(`${refusing(folder.path, ['ptrace']).join(' ')} hg node start --detach`)
  await nodesReady(folder)
  const objects = () => folder.take('1/a.o', '2/a.o', '3/a.o')
  for (const [sysroot, repeated] of [
    [`${folder.path}/1/root`, 2],
    ['root', 0],
  ] as const) {
    folder.write('build.sh', `for each in 1 2 3; do env -C $each clang-19 --sysroot=${sysroot} -c a.c; done\n`)
    await folder.run('sh', '-e', 'build.sh')
    const plain = objects()
    await folder.repeatedBy('hgbuild sh -e build.sh')
    assert.deepEqual(objects(), plain)
    await flushNodes(folder)
    assert.equal(await folder.repeatedBy('hgbuild sh -e build.sh'), repeated, sysroot)
    assert.deepEqual(objects(), plain)
  }
})
