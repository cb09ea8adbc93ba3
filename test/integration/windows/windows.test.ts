import assert from 'node:assert/strict'
import { copyFileSync, globSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { agentAddress } from '../../../src/base/launcher/agent-address.ts'
import { eventually, NotYet } from '../../lab/eventually.ts'
import { copyTree, debianSource, debianSourceMissing } from '../../lan/builds/debian-source.ts'
import { undo } from '../undo.ts'
import { WindowsMachine, windowsMissing } from './wine.ts'

/** Wine starts a program in half a second, on a busy machine in ten. */
const SLOW_MS = 120_000

/** Each compiler by another name, as makefiles call them; headers by their folder, in other letters, with a space in it. */
const MAKEFILE = `all: one.o two.o three.o bad.o
one.o: hello.c
	gcc -O2 -I"Own Headers" -MMD -c hello.c -o one.o
two.o: hello.c
	cc -O2 -I"X:\\work\\own headers" -c hello.c -o two.o
three.o: plain.c
	gcc.exe -O2 -c plain.c -o three.o
bad.o: bad.c
	x86_64-w64-mingw32-gcc -Wall -c bad.c -o bad.o
`
/** Enough to see that real sources do. */
const OF_LUA = ['lopcodes.o', 'lstring.o']
const WRITTEN = ['one.o', 'one.d', 'two.o', 'three.o']

test('a Windows machine builds with another one, and finds results again', { skip: windowsMissing() }, async (t) => {
  const windows = await WindowsMachine.make()
  undo(t, () => windows.remove())
  const write = (name: string, text: string) => writeFileSync(join(windows.work, name), text)
  mkdirSync(join(windows.work, 'own headers'))
  write('own headers/answer.h', '#define ANSWER 42\n')
  write('hello.c', '#include <stdio.h>\n#include "Answer.h"\nint main(void) { return printf("%d\\n", ANSWER) < 0; }\n')
  write('plain.c', 'int plain(int a) { return a * 2; }\n')
  write('bad.c', 'int bad(void) { int unused; return absent; }\n')
  write('Makefile', MAKEFILE)
  /** What a build has written; it is taken away, so that the next one begins anew. */
  const taken = () =>
    WRITTEN.map((name) => {
      renameSync(join(windows.work, name), join(windows.work, 'taken'))
      return readFileSync(join(windows.work, 'taken'))
    })
  const plain = await windows.run('make -k')
  const objects = taken()
  assert.match(plain.stderr, /'absent' undeclared/)

  windows.makeMembers('worker', 'client')
  windows.start('hg node start --name worker --port 26210 --http-port 26211', 'worker')
  windows.start('hg node start --name client --port 26212 --http-port 26213 --slots 0 --peer 127.0.0.1:26210', 'client')
  await eventually('both know each other and their compilers', SLOW_MS, async () => {
    const { stdout, stderr } = await windows.run('hg peers')
    if (/^client \*.* win32 .*gcc 7/m.test(stdout) && /^worker .* win32 .*gcc 7/m.test(stdout)) return true
    assert(!windows.hasCrashed(), windows.logs())
    return new NotYet(`${stdout}${stderr}${windows.logs()}`)
  })

  for (const node of ['worker', 'client']) await windows.flush(node)

  /** The build ends as without us; returns how our last line sums it up. */
  const build = async () => {
    const { exitCode, stderr } = await windows.run('hgbuild make -k -j1')
    const [said, summary = ''] = stderr.split(/^hybridgrid: (?=.*compiles)/m)
    assert.deepEqual([exitCode, said], [plain.exitCode, plain.stderr])
    return summary
  }
  assert.match(await build(), / on worker/)
  assert.deepEqual(taken(), objects)
  await windows.flush('client')
  assert.match(await build(), /^4 compiles: 3 cached/)
  assert.deepEqual(taken(), objects)
  // Unlike Wine, Windows refuses to replace a read-only file.
  const cached = globSync(join(windows.work, '../home/client/cache/**')).map((path) => statSync(path))
  assert.deepEqual(new Set(cached.filter((stat) => stat.isFile()).map(({ mode }) => mode & 0o200)), new Set([0o200]))

  const [ar = ''] = globSync('home/*-compilers/path-*/X/bin/*-mingw32-ar.exe', { cwd: join(windows.work, '..') })
  const beside = await windows.run(`X:\\${ar.replaceAll('/', '\\')} --version`)
  assert.match(beside.stdout, /^GNU ar /, 'the tools beside a compiler are beside its wrapper, too')

  write('own headers/answer.h', '#define ANSWER 43\n')
  assert.match(await build(), /^4 compiles/)
  const [changed, , , same] = taken()
  assert.notDeepEqual(changed, objects[0])
  assert.deepEqual(same, objects[3])

  if (!debianSourceMissing()) {
    await copyTree(join(await debianSource('lua5.4', '5.4'), 'src'), join(windows.work, 'lua'))
    const made = async (make: string) => {
      assert.equal((await windows.run(`cd lua & ${make} ${OF_LUA.join(' ')}`)).exitCode, 0)
      return OF_LUA.map((name) => {
        renameSync(join(windows.work, 'lua', name), join(windows.work, 'taken'))
        return readFileSync(join(windows.work, 'taken'))
      })
    }
    assert.deepEqual(await made('hgbuild make -j1'), await made('make'))
  }

  assert.match((await windows.run('hg doctor')).stdout, /^ok +launcher: .*launcher\.exe$/m)
  const link = /^status pages +(\S+)/m.exec((await windows.run('hg node status')).stdout)?.[1] ?? ''
  const builds = async (url: string) => (await fetch(url.replace(/\/(\?|$)/, '/builds$1'))).status
  assert.deepEqual([await builds(link), await builds(link.replace(/\?.*/, ''))], [200, 403])
  for (const node of ['client', 'worker']) assert.equal((await windows.run('hg node stop', node)).exitCode, 0)

  // Another user takes the name of the pipe.
  copyFileSync(join(import.meta.dirname, 'foreign-pipe.c'), join(windows.work, 'foreign-pipe.c'))
  assert.equal((await windows.run('gcc foreign-pipe.c -o foreign-pipe.exe')).exitCode, 0)
  assert.equal((await windows.run(`foreign-pipe.exe ${agentAddress('X:\\home\\client', 'win32')}`)).exitCode, 0)
  const refused = await windows.run('hg node status')
  assert.match(refused.stderr, /belongs to another user/)
  assert.equal((await windows.run('hgbuild make three.o')).exitCode, 0)
  assert.match(readFileSync(join(windows.work, 'received'), 'latin1'), /^\.+$/)
})
