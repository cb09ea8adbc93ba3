import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { after, suite, test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import { systemRandom } from '../../../../src/base/random.ts'
import { asCommandArgument, outgrowsCmd, routedBuild } from '../../../../src/cli/wrappers/build-environment.ts'
import { CompilersFolder } from '../../../../src/cli/wrappers/compilers-folder.ts'
import { compilerAt } from '../../../../src/cli/wrappers/compilers-in-path.ts'

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hg-routed-')))
after(() => rmSync(scratch, { recursive: true }))

/** A folder with programs, some of them in folders below it. */
function programs(folder: string, ...names: readonly string[]): string {
  for (const name of names) {
    mkdirSync(join(scratch, folder, name, '..'), { recursive: true })
    writeFileSync(join(scratch, folder, name), '', { mode: 0o755 })
  }
  return join(scratch, folder)
}

const bin = programs('bin', 'gcc', 'cc', 'nice', 'make')
const launcher = join(programs('package', 'launcher'), 'launcher')
const gcc = join(bin, 'gcc')

function route(words: string, env: NodeJS.ProcessEnv = {}, home = join(scratch, 'home')) {
  const compilers = new CompilersFolder(
    { clock: systemClock, random: systemRandom },
    { stateDirectory: home, launcher: { file: launcher } },
  )
  const init = { stateDirectory: home, build: 'b1', cwd: scratch, native: true }
  const command = { words: words.split(' '), env: { PATH: bin, ...env } }
  return routedBuild(compilers, command, init)
}

suite('a compiler that is named by its path', () => {
  test('is replaced by a wrapper for tools that run compilers', () => {
    const { words, env } = route(`make CC=${gcc}`, { CXX: gcc })
    for (const value of [words[1]?.replace('CC=', ''), env['CXX']]) {
      assert.notEqual(value, gcc)
      assert.ok(value?.endsWith(gcc))
    }
  })

  for (const command of ['./configure', 'sh build.sh', 'cmake -S .', `cmake -DCMAKE_C_COMPILER=${gcc}`]) {
    test(`is left as it is where it may be written down: ${command}`, () => {
      const { words, env } = route(command, { CC: gcc })
      assert.deepEqual([words.join(' '), env['CC']], [command, gcc])
    })
  }
})

test('sccache keeps separate entries for builds with and without compatible compilers', () => {
  const choices: readonly NodeJS.ProcessEnv[] = [{}, { HG_COMPATIBLE: 'on' }, { HG_COMPATIBLE: 'off' }]
  const busters = choices.map((choice) => route('make', choice).env['SCCACHE_C_CUSTOM_CACHE_BUSTER'])
  assert.deepEqual(busters, [undefined, 'compatible-same-llvm', 'compatible-off'])
})

suite('a state directory whose path needs quoting', () => {
  const PATH = `${bin}${delimiter}${programs('with-ccache', 'ccache')}`
  for (const name of [
    'Application Support',
    "o'brien",
    'a$b',
    'a:b',
    'a;b',
    'a#b',
    'a%b',
    'a(b)',
    'a=b',
    'a,b',
    'a\nb',
  ]) {
    test(`does not reach the commands of a build: ${JSON.stringify(name)}`, () => {
      const { words, env } = route(`make CC=${gcc}`, { PATH }, join(scratch, name, 'hybridgrid'))
      const paths = [words[1]?.slice('CC='.length), env['CCACHE_PREFIX'], env['PATH']?.split(delimiter)[0]]
      for (const path of paths) assert.match(path?.replace(scratch, '') ?? '', /^\/hybridgrid-compilers-[\w./-]+$/)
    })
  }

  test('leaves the compiler alone on Windows, where other wrappers keep the slashes of their compiler', () => {
    const word = (user: string, compiler: string) => asCommandArgument(`C:\\Users\\${user}\\gcc.exe`, compiler, 'win32')
    assert.equal(word('A B', 'C:/msys64/bin/gcc.exe'), undefined)
    assert.equal(word('ab', 'C:/msys64/bin/gcc.exe'), 'C:/Users/ab/gcc.exe')
    assert.equal(word('ab', 'C:\\msys64\\bin\\gcc.exe'), 'C:\\Users\\ab\\gcc.exe')
  })
})

suite('on Windows', () => {
  test('no wrapper is named whose path is too long to be started', () => {
    assert.equal(asCommandArgument(`C:/${'a'.repeat(250)}/gcc.exe`, 'C:/gcc.exe', 'win32'), undefined)
  })

  test('PATH does not grow beyond what cmd.exe takes', () => {
    const grows = (from: number, to: number) => outgrowsCmd('a'.repeat(from), 'a'.repeat(to), 'win32')
    assert.deepEqual([grows(8000, 8191), grows(8000, 8192), grows(9000, 9200)], [false, true, false])
  })

  test('the compilers of MSYS2 itself get no wrapper, whose arguments it would rewrite', () => {
    const msys = join(programs('msys', 'gcc.exe', 'msys-2.0.dll'), 'gcc.exe')
    const mingw = join(programs('mingw', 'gcc.exe'), 'gcc.exe')
    assert.deepEqual([compilerAt(msys, launcher), compilerAt(mingw, launcher)], [undefined, mingw])
  })
})

suite('CMake', () => {
  const launcherOf = ({ env }: { readonly env: NodeJS.ProcessEnv }) => env['CMAKE_C_COMPILER_LAUNCHER']

  test('gets a launcher, and finds the compilers themselves', () => {
    const routed = route('/opt/cmake -S .')
    assert.deepEqual([launcherOf(routed), routed.env['PATH']?.split(delimiter).slice(1)], ['nice;-n;0', [bin]])
    assert.equal(routed.env['CCACHE_PREFIX'], undefined)
  })

  test('keeps ccache, which then calls ours', () => {
    const path = `${bin}${delimiter}${programs('with-ccache', 'ccache')}`
    const routed = route('sh build.sh', { PATH: path, CMAKE_C_COMPILER_LAUNCHER: 'ccache' })
    assert.equal(launcherOf(routed), 'ccache')
    assert.match(routed.env['CCACHE_PREFIX'] ?? '', /\/hgbuild$/)
    assert.equal(route('make', { PATH: path, CCACHE_PREFIX: 'distcc' }).env['CCACHE_PREFIX'], 'distcc')
  })

  test('gets no launcher where ours would not be called, or be taken for a compiler', () => {
    const old = programs('old', 'cmake/bin/cmake', 'cmake/share/cmake-3.16/Modules/a')
    mkdirSync(join(scratch, 'usr'))
    symlinkSync(join(old, 'cmake/bin/cmake'), join(scratch, 'usr/cmake'))
    for (const env of [
      { PATH: `${bin}${delimiter}${join(scratch, 'usr')}` },
      { PATH: `${bin}${delimiter}${programs('with-sccache', 'sccache')}` },
      { CMAKE_CXX_COMPILER_LAUNCHER: 'distcc' },
    ]) {
      const routed = route('sh build.sh', env)
      assert.equal(launcherOf(routed), undefined, JSON.stringify(env))
    }
  })

  test('gets none in a build tree that it made without', () => {
    for (const [folder, cache] of [
      ['plain', 'CMAKE_C_COMPILER:FILEPATH=/usr/bin/cc\n'],
      ['ours', 'CMAKE_C_COMPILER_LAUNCHER:STRING=nice;-n;0\n'],
    ] as const) {
      mkdirSync(join(scratch, folder))
      writeFileSync(join(scratch, folder, 'CMakeCache.txt'), cache)
    }
    for (const words of [
      'make -C plain',
      'ninja -Cplain',
      'cmake --build plain',
      'cmake -S . -Bplain',
      'cmake plain',
    ]) {
      assert.equal(launcherOf(route(words)), undefined, words)
      assert.equal(launcherOf(route(words.replace('plain', 'ours'))), 'nice;-n;0', words)
    }
  })
})
