import assert from 'node:assert/strict'
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, delimiter, dirname, join } from 'node:path'
import { after, suite, test } from 'node:test'
import { systemClock } from '../../../../src/base/clock.ts'
import { sha256 } from '../../../../src/base/data/digest.ts'
import { systemRandom } from '../../../../src/base/random.ts'
import { isCompilerName } from '../../../../src/cli/wrappers/compiler-commands.ts'
import { CompilersFolder } from '../../../../src/cli/wrappers/compilers-folder.ts'
import { findProgram, isProgram } from '../../../../src/cli/wrappers/programs-in-path.ts'
import { INCOMPLETE_TREES_MAX, wrapperTrees } from '../../../../src/cli/wrappers/wrapper-trees.ts'

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hg-compilers-')))
after(() => rmSync(scratch, { recursive: true }))

/** A folder with programs of these names. */
function folderWith(name: string, programs: readonly string[]): string {
  const folder = join(scratch, name)
  mkdirSync(folder, { recursive: true })
  for (const program of programs) {
    writeFileSync(join(folder, program), '')
    chmodSync(join(folder, program), 0o755)
  }
  return folder
}

/** The folder as a build sees it that is started so many days from now. */
function folder(home: string, launcher = packageLauncher(), days = 0): CompilersFolder {
  const clock = { ...systemClock, wallTime: () => systemClock.wallTime() + days * 86_400_000 }
  return new CompilersFolder(
    { clock, random: systemRandom },
    { stateDirectory: join(scratch, home), launcher: { file: launcher } },
  )
}

function packageLauncher(): string {
  const launcher = join(scratch, 'package', 'launcher')
  if (existsSync(launcher)) return launcher
  folderWith('package', ['launcher'])
  writeFileSync(launcher, 'the launcher')
  return launcher
}

suite('names of compilers', () => {
  for (const name of [
    'cc',
    'c++',
    'gcc-12',
    'clang++-14',
    'x86_64-linux-gnu-gcc-12',
    'arm-none-eabi-g++',
    'avr-gcc',
    'riscv-none-elf-gcc',
    'x86_64-w64-mingw32-g++-12-posix',
    'arm64-apple-darwin20.0.0-cc',
    'gcc-mp-14',
    '/usr/bin/cc',
  ]) {
    test(`${name} is one`, () => assert(isCompilerName(name)))
  }
  for (const name of [
    'gcc-ar',
    'gcc-ar-12',
    'clang-format',
    'clang-cpp',
    'ccache',
    'gcc-ar-posix',
    'gcc-',
    'distcc',
    'cpp',
    'make',
    'gcc.sh',
    '',
  ]) {
    test(`'${name}' is none`, () => assert(!isCompilerName(name)))
  }
})

suite('the folder of compilers', () => {
  test('has every compiler of PATH, and hgbuild, and links them to the launcher', () => {
    const bin = folderWith('bin-a', ['gcc', 'gcc-12', 'cc', 'clang-format', 'make'])
    writeFileSync(join(bin, 'g++'), 'not to be run')
    const path = folder('home-a').prepare(bin)
    for (const name of ['cc', 'gcc', 'gcc-12']) {
      assert.equal(programOf(found(name, path)), 'the launcher')
      assert.equal(realOf(found(name, path)), join(bin, name))
    }
    assert.equal(found('make', path), join(bin, 'make'))
    assert.equal(findProgram('g++', path), undefined)
    assert.equal(readlinkSync(found('hgbuild', path)), join(scratch, 'package', 'launcher'))
  })

  test('is placed in PATH before its compilers', () => {
    const [first, second] = [folderWith('bin-a1', ['gcc']), folderWith('bin-a2', ['clang', 'gcc'])]
    const tools = folderWith('bin-a3', ['make'])
    const path = folder('home-a').prepare([tools, first, '', second].join(delimiter)).split(delimiter)
    assert.deepEqual([path[1], path[3], path[4], path[6]], [tools, first, '', second])
    assert.equal(realOf(join(path[2] ?? '', 'gcc')), join(first, 'gcc'))
    assert.equal(realOf(join(path[5] ?? '', 'gcc')), join(second, 'gcc'))
    assert.equal(path.length, 7)
  })

  test('does not find itself in PATH, nor another state directory’s', () => {
    const bin = folderWith('bin-b', ['gcc'])
    const other = folder('home-b-other').prepare(bin)
    const first = folder('home-b').prepare(bin)
    assert.equal(folder('home-b').prepare(first), first)
    const both = folder('home-b').prepare([other, first].join(delimiter))
    assert.deepEqual(new Set(both.split(delimiter)), new Set([...first.split(delimiter), ...other.split(delimiter)]))
    assert.equal(realOf(found('gcc', both)), join(bin, 'gcc'))
  })

  test('takes what others linked to it or copied from it for the compiler that it stands for', () => {
    const bin = folderWith('bin-b1', ['gcc', 'cc'])
    const tools = folderWith('tools', [])
    const path = folder('home-b1').prepare(bin)
    symlinkSync(found('gcc', path), join(tools, 'gcc'))
    copyFileSync(found('cc', path), join(tools, 'cc'))
    const again = folder('home-b2').prepare(tools)
    assert.deepEqual([realOf(found('gcc', again)), realOf(found('cc', again))], [join(bin, 'gcc'), join(bin, 'cc')])
  })

  test('is one per set of compilers, so that builds with another PATH keep theirs', () => {
    const [bin, more] = [folderWith('bin-c', ['gcc']), folderWith('bin-d', ['gcc', 'clang'])]
    const paths = [bin, more, [bin, more].join(delimiter)].map((path) => folder('home-c').prepare(path))
    assert.equal(new Set(paths.map((path) => path.split(delimiter)[0])).size, 3)
    assert.deepEqual(
      paths.map((path) => realOf(found('gcc', path))),
      [join(bin, 'gcc'), join(more, 'gcc'), join(bin, 'gcc')],
    )
  })

  test('never writes through a link of its mirror', () => {
    const bin = folderWith('prefix-d1/bin', ['gcc'])
    const mirror = dirname(found('gcc', folder('home-d1').prepare(bin)))
    rmSync(mirror, { recursive: true })
    symlinkSync(bin, mirror)
    assert.equal(programOf(found('gcc', folder('home-d1').prepare(bin))), 'the launcher')
    assert.deepEqual([readdirSync(bin), readFileSync(join(bin, 'gcc'), 'utf8')], [['gcc'], ''])
  })

  test('mirrors all of a toolchain’s own directory, and only toolchain tools of a shared one', () => {
    const tools = ['gcc', 'arm-none-eabi-objcopy', 'llvm-ar-14', 'ld.lld', 'flasher', 'tar']
    const mirrored = (bin: string) =>
      tools.filter((name) => found(name, folder('home-d2').prepare(bin)) !== join(bin, name))
    assert.deepEqual(mirrored(folderWith('bin-d2', tools)), tools)
    assert.deepEqual(mirrored(folderWith('bin-d3', [...tools, 'python3'])), tools.slice(0, 4))
  })

  test('finds the compilers again if a build has reduced PATH to their mirror', () => {
    const bin = folderWith('bin-d5', ['gcc'])
    const path = folder('home-d5').prepare(bin)
    assert.equal(folder('home-d5').prepare(dirname(found('gcc', path))), path)
  })

  test('mirrors pkg-config, and every program with the target prefix of a compiler in the same directory', () => {
    const tools = ['arm-none-eabi-gcc-12', 'arm-none-eabi-gcov-tool', 'arm-none-eabi-run', 'pkg-config', 'pkgconf']
    const others = ['arm-linux-gnueabi-run', 'c99-run', 'make']
    const bin = folderWith('bin-d4', [...tools, ...others, 'c99-gcc'])
    const path = folder('home-d4').prepare(bin)
    const mirrored = [...tools, ...others].filter((name) => found(name, path) !== join(bin, name))
    assert.deepEqual(mirrored, tools)
  })

  test('is refreshed when the package has moved, also where only old builds look', () => {
    const bin = folderWith('bin-e', ['gcc'])
    const gcc = join(bin, 'gcc')
    const before = folder('home-e')
    const paths = [found('gcc', before.prepare(bin)), before.wrapper(gcc) ?? '']
    const moved = join(folderWith('package-moved', ['launcher']), 'launcher')
    writeFileSync(moved, 'another launcher')
    folder('home-e', moved).prepare(folderWith('bin-f', ['clang']))
    for (const path of paths) assert.equal(programOf(path), 'another launcher')
  })

  test('has a wrapper for a compiler called by its absolute path, with the real one beside it', () => {
    const gcc = join(folderWith('bin-g', ['gcc']), 'gcc')
    const compilers = folder('home-g')
    const wrapper = compilers.wrapper(gcc) ?? ''
    assert.ok(wrapper.endsWith(gcc))
    assert.equal(programOf(wrapper), 'the launcher')
    assert.equal(realOf(wrapper), gcc)
    assert.equal(compilers.wrapper(gcc), wrapper)
    assert.deepEqual(readdirSync(join(wrapper, '..')).sort(), ['.real-gcc', 'gcc'], 'nothing temporary is left')
  })

  test('has none for what is no compiler, not there, a mere name, or ours', () => {
    const bin = folderWith('bin-h', ['make', 'clang'])
    const compilers = folder('home-h')
    symlinkSync(join(scratch, 'package', 'launcher'), join(bin, 'gcc'))
    for (const path of [join(bin, 'make'), join(bin, 'g++'), 'clang', join(bin, 'gcc')]) {
      assert.equal(compilers.wrapper(path), undefined, path)
    }
    const wrapper = compilers.wrapper(join(bin, 'clang')) ?? ''
    for (const home of ['home-h', 'home-h-other']) assert.equal(folder(home).wrapper(wrapper), undefined)
  })

  test('lies in the state directory where nothing can be made beside it', () => {
    const bin = folderWith('bin-h1', ['gcc'])
    writeFileSync(join(scratch, 'home-h1-compilers'), 'in the way')
    const path = folder('home-h1').prepare(bin)
    assert.ok(path.startsWith(join(scratch, 'home-h1/compilers/path-')))
    assert.equal(folder('home-h1').prepare(path), path)
  })

  test('refreshes what released versions left in the state directory: build trees hold those paths', () => {
    const old = join(scratch, 'home-k', 'compilers', 'path-01234567')
    mkdirSync(old, { recursive: true })
    const bin = folderWith('bin-k', ['gcc', 'cc'])
    for (const name of ['gcc', 'cc']) symlinkSync('/gone/launcher', join(old, name))
    writeFileSync(join(old, '.compilers.json'), JSON.stringify([['gcc', [join(bin, 'gcc')]]]))
    folder('home-k').prepare(bin)
    assert.equal(programOf(join(old, 'gcc')), 'the launcher')
    assert.equal(realOf(join(old, 'gcc')), join(bin, 'gcc'))
    assert.equal(readlinkSync(join(old, 'cc')), join(scratch, 'package', 'launcher'), 'the first ones kept no record')
  })

  test('goes when its compilers are gone, but not before a month has passed', () => {
    const bin = folderWith('bin-l', ['gcc'])
    const [kept, gone] = ['bin-l', 'bin-m'].map((name) =>
      found('gcc', folder('home-l').prepare(folderWith(name, ['gcc']))),
    )
    assert.ok(kept !== undefined && gone !== undefined && existsSync(bin))
    rmSync(join(scratch, 'bin-m'), { recursive: true })
    const inDays = (days: number) => folder('home-l', undefined, days).prepare(folderWith('bin-n', ['clang']))
    inDays(29)
    assert.deepEqual([kept, gone].map(existsSync), [true, true])
    inDays(31)
    assert.deepEqual([kept, gone].map(existsSync), [true, false])
    inDays(3650)
    assert.ok(existsSync(kept), 'build trees may still use it')
  })

  test('of a past job goes, and the paths of its remaining wrappers keep working', () => {
    const system = folderWith('jobs/system', ['gcc', 'cc', 'ar'])
    const prepare = (job: number) => folder('home-jobs').prepare(folderWith(`jobs/${job}`, ['cc']) + delimiter + system)
    const recorded = Array.from({ length: INCOMPLETE_TREES_MAX + 5 }, (_, job) => {
      const path = prepare(job)
      rmSync(join(scratch, `jobs/${job}`), { recursive: true })
      return found('gcc', path)
    })
    const trees = () => wrapperTrees(join(scratch, 'home-jobs-compilers'), 0).length
    assert.equal(trees(), INCOMPLETE_TREES_MAX + 2)
    const current = found('gcc', folder('home-jobs', undefined, 31).prepare(system))
    assert.equal(trees(), 1)
    for (const wrapper of recorded) assert.equal(realpathSync(wrapper), current)
    assert.match(readFileSync(found('cc', prepare(0)), 'utf8'), /^the launcher/, 'a directory may come back')
    assert.equal(trees(), 2)
  })
})

suite('for tools that look at compilers, copies of the launcher', () => {
  test('have the time of their compiler', () => {
    const home = 'times'
    const bin = folderWith(`bin of ${home}`, ['gcc', 'clang'])
    utimesSync(join(bin, 'clang'), 1_000_000, 1_000_000)
    const path = folder(home).prepare(bin)
    for (const name of ['gcc', 'clang']) {
      assert.equal(statSync(found(name, path)).mtime.getTime(), statSync(join(bin, name)).mtime.getTime())
    }
  })

  test('differ in content where compilers do, even of the same time and size', () => {
    const home = 'contents'
    const [one, other] = ['one', 'other'].map((name) => folderWith(`${name} of ${home}`, ['cc']))
    assert.ok(one !== undefined && other !== undefined)
    writeFileSync(join(one, 'cc'), 'gcc..')
    writeFileSync(join(other, 'cc'), 'clang')
    for (const bin of [one, other]) utimesSync(join(bin, 'cc'), 1, 1)
    const looks = (path: string) => lookOf(found('cc', folder(home).prepare(path)))
    const [a, b] = [looks(one), looks(other)]
    assert.notEqual(a.digest, b.digest)
    assert.deepEqual(looks(one), a)
    // Behind a wrapper of the same name, which looks for the next one.
    const wrapper = folderWith(`wrapper of ${home}`, ['ccache'])
    symlinkSync('ccache', join(wrapper, 'cc'))
    const [c, d] = [one, other].map((bin) => looks([wrapper, bin].join(delimiter)))
    assert.notEqual(c?.digest, d?.digest)
    assert.equal(c?.mtimeMs, 1000, 'it is the compiler’s time that the wrapper looks at')
  })

  test('change with their compiler, also where only old builds look', () => {
    const home = 'upgrade'
    const bin = folderWith(`bin of ${home}`, ['gcc'])
    const paths = [found('gcc', folder(home).prepare(bin)), folder(home).wrapper(join(bin, 'gcc')) ?? '']
    const before = paths.map(lookOf)
    writeFileSync(join(bin, 'gcc'), 'upgraded')
    folder(home).prepare(folderWith('nothing', []))
    paths.map(lookOf).forEach((look, index) => {
      assert.notEqual(look.digest, before[index]?.digest)
      assert.equal(look.mtimeMs, statSync(join(bin, 'gcc')).mtime.getTime())
    })
  })
})

suite('copies of the native launcher', () => {
  test('are equal where compilers are, so that machines share what other tools keep, else not of one size', () => {
    const [here, there, elsewhere] = ['here', 'there', 'elsewhere'].map((name) => {
      const bin = folderWith('bin-of-all', ['gcc'])
      writeFileSync(join(bin, 'gcc'), name === 'elsewhere' ? 'clang' : 'gcc..')
      utimesSync(join(bin, 'gcc'), 1, 1)
      return lookOf(found('gcc', folder(`home ${name}`).prepare(bin)))
    })
    assert.deepEqual(here, there)
    assert.notEqual(here?.size, elsewhere?.size)
  })

  test('are links to the newest copy, also when the launcher was only installed again', () => {
    const bin = folderWith('bin-of-again', ['gcc'])
    const launcher = join(folderWith('package-again', ['launcher']), 'launcher')
    const inode = () => statSync(found('gcc', folder('home-again', launcher).prepare(bin))).ino
    const first = inode()
    assert.equal(inode(), first)
    utimesSync(launcher, 5, 5)
    assert.notEqual(inode(), first, 'else each build compares the two byte by byte')
  })

  test('are removed a day after the last build used them; the wrappers stay', () => {
    const bin = folderWith('bin-o', ['gcc'])
    const copies = () => readdirSync(join(scratch, 'home-o-compilers')).filter((name) => name.startsWith('launcher-'))
    folder('home-o').prepare(bin)
    const first = copies()
    writeFileSync(join(bin, 'gcc'), 'upgraded')
    folder('home-o').prepare(bin)
    assert.equal(copies().length, 2, 'a build that runs may have been led to the old one')
    folder('home-o', undefined, 2).prepare(bin)
    assert.equal(copies().length, 1)
    assert.notDeepEqual(copies(), first)
    assert.ok(isProgram(found('gcc', folder('home-o', undefined, 9).prepare(bin))), 'those in use stay')
  })
})

/** What a shell finds: it does not tidy paths. */
function found(name: string, path: string): string {
  const program = path
    .split(delimiter)
    .map((entry) => `${entry}/${name}`)
    .find(isProgram)
  assert.ok(program !== undefined, `${name} in ${path}`)
  return program
}

/** What a name of ours stands for, by the link beside it. */
function realOf(wrapper: string): string {
  return readlinkSync(`${dirname(wrapper)}/.real-${basename(wrapper)}`)
}

/** The launcher's own words in one of its copies. */
function programOf(path: string): string | undefined {
  return /^[a-z ]*[a-z](?=[0-9a-f]{64}\0*\/)/.exec(readFileSync(path, 'latin1'))?.[0]
}

/** All by which other tools tell compilers apart. */
function lookOf(path: string) {
  const { size, mtime } = statSync(path)
  return { size, mtimeMs: mtime.getTime(), digest: sha256(readFileSync(path)) }
}
