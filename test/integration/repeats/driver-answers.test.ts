import assert from 'node:assert/strict'
import { test } from 'node:test'
import { refusing } from '../../lab/container.ts'
import { flushNodes, nodesReady } from '../../lab/nodes.ts'
import { RepeatFolder, UNCHECKED } from './repeat-folder.ts'

const SOURCE = '#include <version>\nint release = RELEASE;\n'
const FILES = {
  'a.cc': SOURCE,
  'sdk/README': '',
  'b.cc': SOURCE,
  'c.cc': SOURCE,
  'fallback/version': '#define RELEASE 0\n',
}

/** clang reports none of these directories while they are absent, and prefers each to the one before it. */
const INSTALLATIONS = {
  'a libc++ in the sysroot': {
    make: 'make -B CXX=clang-19 CXXFLAGS="-stdlib=libc++ --sysroot=$PWD/root -idirafter fallback" a.o b.o c.o',
    headers: ['root/usr/include/c++/v1/version', 'root/usr/local/include/c++/v1/version'],
  },
  'a libc++ in a directory that a variable names': {
    make: 'SDKROOT=$PWD/sdk make -B CXX=clang-19 CXXFLAGS="--target=arm64-apple-macos13 -idirafter fallback" a.o b.o c.o',
    headers: ['sdk/usr/include/version', 'sdk/usr/include/c++/v1/version'],
  },
}

// Without tracing, the first call of each build has the node ask the driver again.
for (const [where, refused, repeated] of [
  ['with tracing', [], 3],
  ['where tracing is forbidden', ['ptrace'], 2],
] as const) {
  for (const [what, { make, headers }] of Object.entries(INSTALLATIONS)) {
    test(`${where}, call records notice ${what}, with and without a restart`, async (t) => {
      const folder = new RepeatFolder(t, FILES, UNCHECKED)
      const prefix = refused.length > 0 ? refusing(folder.path, refused).join(' ') : ''
      const start = async () => {
        await folder.shell(`${prefix} hg node start --detach`)
        await nodesReady(folder)
      }
      const build = make.replace('make', 'hgbuild make')
      const objects = () => folder.take('a.o', 'b.o', 'c.o')
      await start()
      await folder.repeatedBy(build)
      for (const [index, header] of headers.entries()) {
        await flushNodes(folder)
        assert.equal(await folder.repeatedBy(build), repeated)
        const before = objects()
        const restarts = index > 0
        if (restarts) await folder.stopNode()
        folder.write(header, `#define RELEASE ${index + 1}\n`)
        if (restarts) await start()
        await folder.shell(make)
        const plain = objects()
        assert.notDeepEqual(plain, before)
        assert.equal(await folder.repeatedBy(build), 0)
        assert.deepEqual(objects(), plain)
      }
    })
  }
}
