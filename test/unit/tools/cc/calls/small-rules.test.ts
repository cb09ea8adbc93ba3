import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { linkSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { baseName, inFolder, isDevice, withSuffix } from '../../../../../src/base/paths/file-name.ts'
import { disk } from '../../../../../src/inputs/reads.ts'
import { compilerFamily, isCxxDriver } from '../../../../../src/toolchain/compiler-names.ts'
import { isConfigureTest } from '../../../../../src/tools/cc/calls/configure-test.ts'
import { isShippedVariable, shippedEnvironment } from '../../../../../src/tools/cc/calls/environment.ts'
import { isRefusedEnvironment } from '../../../../../src/tools/cc/calls/refused-environment.ts'
import { printsAlikeElsewhere } from '../../../../../src/tools/cc/diagnostics/message-locale.ts'

test('a compiler’s family and language are told by the end of its name', () => {
  const TOLD: readonly (readonly [string, ReturnType<typeof compilerFamily>, boolean])[] = [
    ['gcc', 'gcc', false],
    ['g++', 'gcc', true],
    ['/usr/bin/x86_64-linux-gnu-g++-12', 'gcc', true],
    ['arm-none-eabi-gcc-12.2.1', 'gcc', false],
    ['clang', 'clang', false],
    ['clang++-14', 'clang', true],
    ['C:\\llvm\\clang++.exe', 'clang', true],
    ['cc', undefined, false],
    ['c++', undefined, true],
    ['gcc-ar', undefined, false],
    ['clang-format', undefined, false],
    ['cl.exe', undefined, false],
  ]
  for (const [tool, family, cxx] of TOLD)
    assert.deepEqual([compilerFamily(tool), isCxxDriver(tool)], [family, cxx], tool)
})

describe('a configure script', () => {
  const ASKS = ['conftest.c', 'x/conftest1.cpp', 'tmp.conftest.1.c', 'CMakeCXXCompilerABI.cpp', 'testCXXCompiler.cxx']
  const MORE = ['sanitycheckc.c', '_configtest.c', 'feature_tests.cxx', '/dev/null', '/b/meson-private/x/testfile.c']
  const BY_HAND = `/tmp/ffconf.Ab3dEf9h/test.c /tmp/ffconf.Ab3dEf9h.c /tmp/vpx-conf-812-3.c /tmp/fio-conf-2941-812-77.c
    ./conf812-790-1.c config-temp/qemu-conf.c .sconf_temp/conftest_5e1f_0.c build/.conf_check_5e1f00ab9c/test.c conftest__.c
    ztest812.c objs/autotest.c`.split(/\s+/)
  for (const source of [...ASKS, ...MORE, ...BY_HAND]) {
    test(`asks with ${source}`, () => assert.equal(isConfigureTest(source, '/w'), true))
  }
  const OF_CMAKE = `CMakeTmp CMakeScratch/TryCompile-x _CMakeLTOTest-C/bin _CMakeLTOTest-CXX/bin FortranCInterface
    FortranCInterface/VerifyCXX hdf5`.split(/\s+/)
  for (const cwd of [...OF_CMAKE.map((name) => `/b/CMakeFiles/${name}`), '/b/meson-private', '/q/config.tests/sse2']) {
    test(`asks in ${cwd}`, () => assert.equal(isConfigureTest('src.c', cwd), true))
  }
  for (const [source, cwd] of [
    ['main.c', '/w'],
    ['conftest.d/main.c', '/w'],
    ['my-conftest.c', '/w'],
    ['testCompiler.c', '/w'],
    ['scripts/kconfig/conf.c', '/w'],
    ['config_test.c', '/w'],
    ['conf_check_syntax/main.c', '/w'],
    ['config-32.c', '/w'],
    ['src/main.c', '/home/libconf.20240131'],
    ['ztest.c', '/w'],
    ['a.c', '/b/CMakeFiles/app.dir'],
    ['a.c', '/b/CMakeFiles/hdf5.dir'],
    ['a.c', '/b/hdf5'],
    ['a.c', '/b/my-meson-private'],
  ] as const) {
    test(`does not ask with ${source} in ${cwd}`, () => assert.equal(isConfigureTest(source, cwd), false))
  }
})

describe('of the environment', () => {
  test('what changes what a compiler writes travels, and nothing else', () => {
    const env = new Map([
      ['LC_ALL', 'C'],
      ['SOURCE_DATE_EPOCH', '1'],
      ['LANG', 'x'.repeat(5_000)],
      ['HOME', '/root'],
      ['AWS_SECRET', 'x'],
    ])
    const shipped = shippedEnvironment(env)
    assert.deepEqual([...shipped].sort(), ['LC_ALL=C', 'SOURCE_DATE_EPOCH=1'])
    assert.ok(shipped.every(isShippedVariable), 'a worker takes what is sent')
  })

  test('a list of include directories may be as long as a command line', () => {
    const env = new Map([['CPATH', '/opt/module/include:'.repeat(2_000)]])
    assert.equal(isRefusedEnvironment(env), false)
    assert.deepEqual(shippedEnvironment(env).map(isShippedVariable), [true])
  })

  test('a worker accepts nothing else from a peer', () => {
    for (const variable of [
      'LD_PRELOAD=x',
      'PATH=/x',
      'LC_ALL',
      '=C',
      'LC_ALL=a\0b',
      `LANG=${'x'.repeat(5_000)}`,
      'lang=C',
    ]) {
      assert.equal(isShippedVariable(variable), false, variable)
    }
  })

  test('diagnostics travel to files and pipes in the plain locales, and not to terminals or in any other', () => {
    const travel = (stderrIsTerminal: boolean, ...env: readonly (readonly [string, string])[]) =>
      printsAlikeElsewhere({ stderrIsTerminal, env: new Map(env) })
    assert.equal(travel(false), true)
    assert.equal(travel(true), false)
    assert.equal(travel(false, ['LANG', 'de_DE.UTF-8'], ['LC_ALL', 'C.UTF-8']), true)
    assert.equal(travel(false, ['LANG', 'C.UTF-8'], ['LC_ALL', ''], ['LC_MESSAGES', 'fr_FR']), false)
    assert.equal(travel(false, ['LANG', 'C'], ['LC_CTYPE', 'en_US.UTF-8']), false)
  })

  test('what makes a compiler do other things keeps all compiles here', () => {
    assert.equal(isRefusedEnvironment(new Map([['PATH', '/bin']])), false)
    assert.equal(isRefusedEnvironment(new Map([['LANG', 'x'.repeat(5_000)]])), true, 'too long to travel')
    for (const libraries of [
      '/usr/lib/libfaketime.so.1',
      'libfakeroot-0.so:./mine.so',
      'libmine.so libstdbuf.so',
      'libc.so.6',
    ]) {
      assert.equal(isRefusedEnvironment(new Map([['LD_PRELOAD', libraries]])), true, libraries)
    }
    for (const libraries of [
      '',
      ' ',
      '/usr/lib/x86_64-linux-gnu/libfakeroot/libfakeroot-sysv.so libeatmydata.so',
      'libjemalloc.so.2',
    ]) {
      assert.equal(isRefusedEnvironment(new Map([['LD_PRELOAD', libraries]])), false, libraries)
    }
    for (const name of [
      'DEPENDENCIES_OUTPUT',
      'COMPILER_PATH',
      'GCC_ROOT',
      'BINUTILS_ROOT',
      'CCC_OVERRIDE_OPTIONS',
      'DEVELOPER_DIR',
    ]) {
      assert.equal(isRefusedEnvironment(new Map([[name, 'x']])), true, name)
      assert.equal(isRefusedEnvironment(new Map([[name, '']])), true, `${name}, empty`)
    }
  })
})

test('file names are taken apart as drivers do', () => {
  assert.deepEqual(
    ['a/b.c', 'b.c', 'a/'].map((path) => baseName(path)),
    ['b.c', 'b.c', ''],
  )
  const named = ['a.c', 'a.b.c', 'x.y/a', '.a', 'x/.a', 'a.'].map((path) => withSuffix(path, '.o'))
  assert.deepEqual(named, ['a.o', 'a.b.o', 'x.y/a.o', '.a.o', 'x/.a.o', 'a.o'])
  assert.deepEqual(
    ['a', '/a', '../a'].map((path) => inFolder('/w', path)),
    ['/w/a', '/a', '/w/../a'],
  )
  const devices = ['/dev/null', '//dev/fd/3', '/proc/self/fd/0', '/dev/shm', '/dev/shmem/x']
  const files = ['dev/x', '/devel/x', '/dev/shm/x.c', '//dev//shm/x.c']
  assert.deepEqual(
    devices.filter((path) => isDevice(path)),
    devices,
  )
  assert.deepEqual(
    files.filter((path) => isDevice(path)),
    [],
  )
})

test('files of this machine are read whole, plainly, and without waiting', (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'local-files-'))
  context.after(() => rmSync(folder, { recursive: true }))
  const path = (name: string) => join(folder, name)
  writeFileSync(path('file'), 'text')
  mkdirSync(path('folder'))
  symlinkSync('file', path('link'))
  writeFileSync(path('twin'), '')
  linkSync(path('twin'), path('other twin'))
  execFileSync('mkfifo', [path('pipe')])
  const read = (name: string, maxBytes = 100) => disk.read(path(name), maxBytes)
  assert.equal(Buffer.from(read('file') ?? []).toString(), 'text')
  assert.equal(Buffer.from(read('link') ?? []).toString(), 'text')
  for (const name of ['folder', 'pipe', 'missing']) assert.equal(read(name), undefined, name)
  assert.equal(read('file', 3), undefined, 'too large')
  assert.equal(disk.read('/dev/null', 100), undefined)

  const plain = ['file', 'missing', 'folder', 'link', 'pipe', 'twin'].map((name) => disk.mayBeReplaced(path(name)))
  assert.deepEqual(plain, [true, true, false, false, false, false])
  assert.deepEqual(
    ['file', 'folder', 'missing'].map((name) => disk.exists(path(name))),
    [true, true, false],
  )
})
