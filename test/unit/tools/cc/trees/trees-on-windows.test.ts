import assert from 'node:assert/strict'
import { posix } from 'node:path'
import { describe, test } from 'node:test'
import { sha256 } from '../../../../../src/base/data/digest.ts'
import type { SyncFiles } from '../../../../../src/base/files/sync-files.ts'
import { identityOnWindows } from '../../../../../src/base/files/system-sync-files.ts'
import { PathTable } from '../../../../../src/inputs/path-table.ts'
import type { ToolchainId } from '../../../../../src/toolchain/toolchain.ts'
import { treesOnWindows } from '../../../../../src/tools/cc/trees/trees-on-windows.ts'
import { MemoryFiles } from '../../../base/memory-files.ts'
import { compileOf } from './tree-rig.ts'

const HELLO = {
  'C:\\Code\\hello.c': '#include <stdio.h>\n#include "sub\\Own.h"\n',
  'C:\\Code\\sub\\own.h': '',
  'C:\\MinGW\\bin\\gcc.exe': '',
  'C:\\MinGW\\include\\stdio.h': '',
}

const SEARCHED = ['#include <...> search starts here:', ' c:\\mingw\\bin\\../include', 'End of search list.', '']

/** Drives whose files have no case, and a compiler that looks in its own folder. */
function drives(files: Readonly<Record<string, string>>) {
  const memory = new MemoryFiles()
  // As Windows does it: `..` goes back before anything is looked at.
  const place = (path: string) => posix.normalize(`/${path.replaceAll('\\', '/').toLowerCase().replace(':', '')}`)
  for (const [path, text] of Object.entries(files)) memory.write(place(path), text)
  memory.settle()
  const world = { env: new Map<string, string>(), cwd: 'c:\\code', searched: SEARCHED }
  const clock = { now: () => memory.now, wallTime: () => memory.now, sleep: () => Promise.resolve() }
  const disk: SyncFiles = {
    hasDrives: true,
    lstat: () => undefined,
    stat: (path) => memory.stat(place(path)),
    read: (path, maxBytes) => memory.read(place(path), maxBytes),
    list: () => undefined,
  }
  const trees = treesOnWindows({
    drives: undefined,
    clock,
    table: new PathTable({ files: disk, clock }),
    processes: {
      ask: async (argv, { cwd }) => {
        assert.ok(!argv.includes('/dev/null') && !cwd.startsWith('/'), 'is asked as Windows has it')
        return { exitCode: 0, stdout: '', stderr: world.searched.join('\r\n') }
      },
    },
  })
  const build = async (...args: readonly string[]) =>
    trees.build(compileOf(args, world.cwd), {
      toolchain: { id: sha256('gcc') as ToolchainId, family: 'gcc' },
      compiler: 'C:\\MinGW\\bin\\gcc.exe',
      cwd: world.cwd,
      env: world.env,
      outputs: ['hello.o'],
    })
  const files_ = async (...args: readonly string[]) => {
    const built = await build(...args)
    return built.kind === 'tree' ? built.tree.files.map(({ path }) => path) : built.why
  }
  return { memory, world, place, build, files: files_ }
}

describe('what a compile reads on Windows', () => {
  test('is found whatever the slashes, the case and the drive', async () => {
    const { memory, place, files } = drives(HELLO)
    const found = ['/C:/code/hello.c', '/C:/mingw/include/stdio.h', '/C:/code/sub/Own.h']
    assert.deepEqual(await files('-c', 'hello.c'), found)
    memory.write(place('D:\\inc\\STDIO.H'), '')
    memory.settle()
    assert.deepEqual(await files('-c', 'hello.c', '-Id:\\inc'), [found[0], '/D:/inc/stdio.h', found[2]])
    assert.deepEqual(await files('-c', 'hello.c', '-I..\\..\\d'), found)
  })

  test('changes when a header comes before another, or is written anew', async () => {
    const { memory, place, build } = drives({ ...HELLO, 'C:\\first\\other.h': '' })
    const digests = async () => {
      const built = await build('-c', 'hello.c', '-I/first')
      return built.kind === 'tree' ? built.tree.files.map(({ path, digest }) => path + digest) : built.why
    }
    const before = await digests()
    assert.deepEqual(await digests(), before)
    memory.write(place('C:\\First\\StdIO.h'), '')
    const shadowed = await digests()
    assert.notDeepEqual(shadowed, before)
    memory.write(place('C:\\code\\sub\\own.h'), 'int a;')
    assert.notDeepEqual(await digests(), shadowed)
  })

  test('is not determined if Windows may open another file or the file is ambiguous', async () => {
    const reads = (text: string) => drives({ ...HELLO, 'C:\\code\\hello.c': text }).files('-c', 'hello.c')
    for (const name of [
      'own.h.',
      'aux.h',
      'own.h:stream',
      '//server/share/x.h',
      'C:own.h',
      'größe.h',
      `${'long/'.repeat(60)}x.h`,
    ])
      assert.equal(await reads(`#include "${name}"\n`), 'unreadable', name)
    const { files, world } = drives(HELLO)
    assert.equal(await files('-c', 'hello.c', '-I\\\\server\\include'), 'unreadable')
    assert.equal(await files('-c', 'hello.c', '-I/cygdrive/c/include'), 'unreadable')
    world.env.set('Cpath', 'C:\\include;D:\\include')
    assert.equal(await files('-c', 'hello.c'), 'search-path')
    world.env.clear()
    world.env.set('HG_DRIVES', 'C:\\??\\D:\\other;')
    assert.equal(await files('-c', 'hello.c'), 'search-path')
    world.env.clear()
    world.cwd = '\\\\server\\code'
    assert.equal(await files('-c', 'hello.c'), 'search-path')
  })

  test('is not determined if the compiler sees different directory names', async () => {
    const { files, world } = drives(HELLO)
    world.searched = SEARCHED.map((line) => line.replace('c:\\mingw\\bin\\..', '/usr'))
    assert.equal(await files('-c', 'hello.c'), 'search-path')
  })
})

test('file IDs that exceed the precision of a double stay distinct', () => {
  const [one, next, later] = [0x9abc_0000_0000_0001n, 0x9abc_0000_0000_0002n, 0x9abd_0000_0000_0001n]
  const seen = [one, next, later].map((ino) => JSON.stringify(identityOnWindows({ dev: 0xfedc_ba98n, ino })))
  assert.equal(new Set(seen).size, 3)
  const other = identityOnWindows({ dev: 0xfedc_ba99n, ino: one })
  assert.ok(!seen.includes(JSON.stringify(other)))
  for (const number of Object.values(other)) assert.ok(Number.isSafeInteger(number))
})
