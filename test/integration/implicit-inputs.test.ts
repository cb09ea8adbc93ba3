import assert from 'node:assert/strict'
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { findInPath } from '../../src/toolchain/toolchain-driver.ts'
import { runCommand } from '../lab/command.ts'
import { flushCalls } from '../lab/nodes.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh, type Way } from './oracle/oracle-mesh.ts'

// What a driver takes from its name, its configuration files, its resource directory and the environment.

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const { PATH = '' } = machineEnvironment()
const [CLANG, GXX] = ['clang-19', 'g++'].map((name) => findInPath(name, PATH.split(delimiter)))
const SOURCE = '#ifndef BOARD\n#define BOARD 1\n#endif\nint board(int *p) { return p[BOARD]; }\n'
const APPLE = '--target=arm64-apple-macos13'
const ATOMIC = 'int next(int *p) { return __atomic_add_fetch(p, 1, __ATOMIC_SEQ_CST); }\n'
const ARM64 = '--target=aarch64-linux-gnu'
const NOT_LINUX = process.platform !== 'linux' && 'it needs the loader of Linux'

/** A project beside a copy of clang that has its own directories. */
class Project {
  readonly folder: string
  readonly clang: string
  readonly #mesh: OracleMesh

  constructor(root: string, mesh: OracleMesh) {
    this.folder = mkdtempSync(join(root, 'case-'))
    this.#mesh = mesh
    this.clang = join(this.folder, 'llvm/bin/clang')
    mkdirSync(dirname(this.clang), { recursive: true })
    copyFileSync(realpathSync(CLANG ?? ''), this.clang)
    this.write('a.c', SOURCE)
  }

  write(name: string, text: string | Uint8Array): string {
    const path = join(this.folder, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
    return path
  }

  /** Leaves only this version of gcc in the sysroot `board`. clang calls libgcc for atomics from version 10 on. */
  installGcc(version: number): string {
    rmSync(join(this.folder, 'board/usr/lib/gcc'), { recursive: true, force: true })
    return dirname(this.write(`board/usr/lib/gcc/aarch64-linux-gnu/${version}/crtbegin.o`, ''))
  }

  link(name: string, target: string): string {
    const path = join(this.folder, 'links/bin', name)
    mkdirSync(dirname(path), { recursive: true })
    symlinkSync(target, path)
    return path
  }

  /** Compiles `a.c` with and without the mesh, and asserts that the objects are equal. Resolves to where it was compiled. */
  async compile(command: readonly string[], variables: Readonly<Record<string, string>> = {}): Promise<string> {
    const run = async (...prefix: readonly string[]) => {
      const env = { ...machineEnvironment(), ...this.#mesh.env, ...variables }
      const ended = await runCommand([...prefix, ...command, '-c', 'a.c'], { cwd: this.folder, env })
      assert.equal(ended.exitCode, 0, ended.stderr)
      return { object: readFileSync(join(this.folder, 'a.o')), stderr: ended.stderr }
    }
    const [plain, ours] = [await run(), await run(HGBUILD, '-v')]
    assert.ok(ours.object.equals(plain.object), `another object: ${command.join(' ')}\n${ours.stderr}`)
    return /^\[(.*?)\]/m.exec(ours.stderr)?.[1] ?? ours.stderr
  }

  /** Compiles `a.c` with the mesh only. Resolves to its stderr. */
  async through(command: readonly string[]): Promise<string> {
    const env = { ...machineEnvironment(), ...this.#mesh.env }
    return (await runCommand([HGBUILD, '-v', ...command, '-c', 'a.c'], { cwd: this.folder, env })).stderr
  }

  /** Runs `compile` twice. The second must be a cache hit. */
  async cached(command: readonly string[], variables?: Readonly<Record<string, string>>): Promise<void> {
    await this.compile(command, variables)
    await flushCalls(this.#mesh)
    assert.equal(await this.compile(command, variables), 'cache local')
  }
}

function inMesh(name: string, way: Way, tests: (project: () => Project) => void): void {
  suite(name, { skip: CLANG === undefined && 'clang-19 is not installed', concurrency: 4 }, () => {
    let mesh: OracleMesh
    let root = ''
    before(async () => {
      root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-implicit-')))
      mesh = await startOracleMesh(way)
    })
    after(async () => {
      await mesh?.stop()
      rmSync(root, { recursive: true, force: true })
    })
    tests(() => new Project(root, mesh))
  })
}

inMesh('the cache', 'alone', (newProject) => {
  test('serves a clang with a default configuration file, and follows all that the file names', async () => {
    const project = newProject()
    project.write('llvm/bin/clang.cfg', '# comment\n-isystem <CFGDIR>/../include @more.cfg\n-Wl,--as-needed\n')
    project.write('llvm/bin/more.cfg', '-include "board.h"\n')
    project.write('llvm/include/board.h', '#define BOARD 2\n')
    const command = [project.clang, '-Werror', '-isystem', 'late']
    project.write('late/board.h', '#define BOARD 9\n')
    await project.cached(command)
    project.write('llvm/include/board.h', '#define BOARD 3\n')
    await project.cached(command)
    project.write('llvm/bin/more.cfg', '-DBOARD=4\n')
    await project.compile(command)
  })

  test('follows the files of --config, after the default ones', async () => {
    const project = newProject()
    project.write('llvm/bin/clang.cfg', '-DBOARD=2')
    project.write('flags/hardened.cfg', '-fPIE -Wl,-z,now @board.cfg')
    project.write('flags/board.cfg', '-UBOARD -DBOARD=3')
    const absolute = [project.clang, '-Werror', `--config=${project.folder}/flags/hardened.cfg`]
    await project.cached(absolute)
    project.write('flags/board.cfg', '-UBOARD -DBOARD=4')
    await project.cached(absolute)
    project.write('flags/board.cfg', '')
    await project.cached([project.clang, '--no-default-config', '--config', 'flags/hardened.cfg'])
  })

  test('follows the files of --config, which come after the default ones and before the command line', async () => {
    const [project, other] = [newProject(), newProject()]
    project.write('llvm/bin/clang.cfg', '-DBOARD=2')
    project.write('flags/hardened', '-O2 @more')
    project.write('flags/more', '-UBOARD -DBOARD=3')
    other.write('flags/hardened', '-UBOARD -DBOARD=5')
    const command = [project.clang, '-O0', '--config', 'flags/hardened']
    await project.cached(command)
    await other.cached(command)
    project.write('flags/more', '-UBOARD -DBOARD=4')
    await project.cached(command)
    project.write('flags/more', '-save-temps')
    assert.equal(await project.compile(command), 'local extra-output')
  })

  for (const below of ['.', 'TARGET/VERSION']) {
    test(`is not used where gcc finds a specs file in ${below} of LIBRARY_PATH`, async () => {
      const project = newProject()
      const ask = async (option: string) => (await runCommand(['gcc', option], { cwd: project.folder })).stdout
      const env = { LIBRARY_PATH: `/nowhere:${project.folder}/libraries` }
      await project.cached(['gcc'], env)
      const directory = below
        .replace('TARGET', (await ask('-dumpmachine')).trim())
        .replace('VERSION', (await ask('-dumpversion')).trim())
      project.write(`libraries/${directory}/specs`, (await ask('-dumpspecs')).replace('*cpp:\n', '*cpp:\n-DBOARD=2 '))
      assert.equal(await project.compile(['gcc'], env), 'local environment')
    })
  }

  test('follows the gcc in a sysroot as it is installed, replaced and removed', async () => {
    const project = newProject()
    project.write('a.c', ATOMIC)
    project.write('board/usr/lib/libc.so', '')
    const command = [project.clang, ARM64, `--sysroot=${project.folder}/board`]
    await project.cached(command)
    for (const version of [12, 8]) {
      project.installGcc(version)
      await project.cached(command)
    }
    const installation = project.installGcc(12)
    await project.cached(command)
    rmSync(`${installation}/crtbegin.o`)
    await project.cached(command)
  })

  for (const [directive, source] of [
    ['__has_include', (header: string) => `#if !__has_include("${header}")\n#error "not found"\n#endif\n`],
    ['#include', (header: string) => `#include "${header}"\n`],
  ] as const) {
    test(`does not move the absolute name of an ${directive} with its directory`, async () => {
      const [project, dependency] = [newProject(), newProject()]
      project.write('a.c', `#include <board.h>\n${source(dependency.write('board.h', ''))}`)
      await project.cached(['gcc', `-I${dependency.folder}`])
      renameSync(dependency.folder, `${dependency.folder}-moved`)
      assert.match(await project.through(['gcc', `-I${dependency.folder}-moved`]), /error/)
    })
  }

  test("notices another build of clang's library, in a path with a space", { skip: NOT_LINUX }, async () => {
    const project = newProject()
    renameSync(join(project.folder, 'llvm'), join(project.folder, 'my llvm'))
    const clang = join(project.folder, 'my llvm/bin/clang')
    const { stdout } = await runCommand(['ldd', clang], { cwd: project.folder })
    const [, name, installed = ''] = /(libclang-cpp\S*) => (\S+)/.exec(stdout) ?? []
    const [macro, library] = ['__clang_literal_encoding__', readFileSync(installed)]
    const own = project.write(`my llvm/lib/${name}`, library)
    library.write(macro.toUpperCase(), library.indexOf(macro))
    const other = project.write(`other/${name}`, library)
    project.write('a.c', `#ifdef ${macro}\nint unchanged;\n#endif\n`)
    await project.cached([clang])
    assert.equal(await project.compile([clang], { LD_LIBRARY_PATH: dirname(other) }), 'local other-programs')
    renameSync(other, own)
    await project.compile([clang])
  })

  test('notices a configuration file that appears for the target of -m32', async () => {
    const project = newProject()
    const command = [project.clang, '--target=x86_64-linux-gnu', '-m32']
    await project.cached(command)
    project.write('llvm/bin/i386-unknown-linux-gnu-clang.cfg', '-DBOARD=5')
    await project.cached(command)
  })

  test('serves Objective-C, and follows the header of a subframework', async () => {
    const project = newProject()
    const inner = 'kits/Kit.framework/Frameworks/Inner.framework/Headers/Inner.h'
    project.write('kits/Kit.framework/Headers/Kit.h', '#import <Inner/Inner.h>\n')
    project.write(inner, '#define BOARD 2\n')
    const command = [project.clang, APPLE, '-fobjc-arc', '-Fkits', '-include', 'Kit/Kit.h', '-x', 'objective-c']
    await project.cached(command)
    project.write(inner, '#define BOARD 3\n')
    await project.cached(command)
  })

  for (const [option, output] of [
    ['-ftime-trace', 'a.json'],
    ['-ftime-trace=trace', 'trace'],
    ['-ftime-trace=llvm/', 'llvm/a.json'],
    ['-Wa,-adhln=a.lst', 'a.lst'],
  ] as const) {
    test(`restores ${output} for ${option}`, async () => {
      const project = newProject()
      const command = [option.startsWith('-Wa') ? 'gcc' : project.clang, '-g', option]
      const path = join(project.folder, output)
      await project.cached(command)
      rmSync(path)
      assert.match(await project.through(command), /^\[cache/m)
      assert.match(readFileSync(path, 'utf8'), /"traceEvents"|\*{4} int board/)
    })
  }

  test('is not used where a configuration file has an option that stays local', async () => {
    const project = newProject()
    project.write('llvm/bin/clang.cfg', '-save-temps')
    assert.equal(await project.compile([project.clang]), 'local extra-output')
  })

  for (const [sanitizer, list] of [
    ['address', 'asan'],
    ['undefined', 'ubsan'],
  ]) {
    test(`follows the default ignore list of -fsanitize=${sanitizer} as it appears and changes`, async () => {
      const project = newProject()
      const command = [project.clang, `-fsanitize=${sanitizer}`]
      await project.cached(command)
      project.write(`llvm/lib/clang/19/share/${list}_ignorelist.txt`, 'fun:board\n')
      await project.cached(command)
      project.write(`llvm/lib/clang/19/share/${list}_ignorelist.txt`, 'fun:other\n')
      await project.compile(command)
    })
  }

  test('notices a directory for the target that appears in a sysroot', async () => {
    const project = newProject()
    project.write('root/usr/include/board.h', '#define BOARD 2\n')
    const command = [
      project.clang,
      '--target=aarch64-linux-gnu',
      `--sysroot=${project.folder}/root`,
      '-include',
      'board.h',
    ]
    await project.cached(command)
    project.write('root/usr/include/aarch64-linux-gnu/board.h', '#define BOARD 3\n')
    await project.compile(command)
  })

  test('follows the list of multilibs of an embedded clang', async () => {
    const project = newProject()
    const choose = (variant: string) =>
      project.write(
        'llvm/lib/clang-runtimes/multilib.yaml',
        `MultilibVersion: 1.0\nVariants:\n- Dir: ${variant}\n  Flags: [--target=thumbv7m-unknown-none-eabi]\n`,
      )
    project.write('llvm/lib/clang-runtimes/one/include/board.h', '#define BOARD 2\n')
    project.write('llvm/lib/clang-runtimes/two/include/board.h', '#define BOARD 3\n')
    const command = [project.clang, '--target=thumbv7m-none-eabi', '-include', 'board.h']
    choose('one')
    await project.cached(command)
    choose('two')
    await project.compile(command)
  })

  test('follows the headers that INCLUDE selects for an MSVC target', async () => {
    const project = newProject()
    project.write('a.c', `#if __has_include(<board.h>)\n#include <board.h>\n#endif\n${SOURCE}`)
    const command = [project.clang, '--target=x86_64-pc-windows-msvc', '-mno-incremental-linker-compatible']
    const sdks = [2, 3].map((board) => dirname(project.write(`sdk${board}/board.h`, `#define BOARD ${board}\n`)))
    for (const INCLUDE of sdks) await project.cached(command, { INCLUDE })
    await project.cached(command)
    assert.match(await project.compile(command, { UNRELATED: '/opt' }), /^cache/)
  })

  test('serves compiles under SDKROOT, and follows that SDK', async () => {
    const project = newProject()
    const settings = (version: string) => JSON.stringify({ Version: version, MaximumDeploymentTarget: '15.99' })
    const env = { SDKROOT: dirname(project.write('SDK/SDKSettings.json', settings('15.4'))) }
    project.write('SDK/usr/include/board.h', '#define BOARD 6\n')
    const command = [project.clang, APPLE, '-include', 'board.h']
    await project.cached(command, env)
    project.write('SDK/SDKSettings.json', settings('15.5'))
    await project.compile(command, env)
  })
})

for (const way of ['trees', 'text'] as const) {
  inMesh(`a worker that takes ${way}`, way, (newProject) => {
    for (const name of ['aarch64-linux-gnu-cc', 'riscv64-linux-gnu-gcc-12', 'aarch64-linux-gnu-c++', 'clang++19']) {
      test(`gives the object of a clang that is called ${name}`, async () => {
        const project = newProject()
        await project.compile([project.link(name, CLANG ?? ''), '-w'])
      })
    }

    test('compiles with the headers that INCLUDE selects for an MSVC target', async () => {
      const project = newProject()
      project.write('a.c', `#if __has_include(<board.h>)\n#include <board.h>\n#endif\n${SOURCE}`)
      const INCLUDE = dirname(project.write('sdk/board.h', '#define BOARD 2\n'))
      const command = [CLANG ?? '', '--target=x86_64-pc-windows-msvc', '-mno-incremental-linker-compatible']
      assert.equal(await project.compile(command, { INCLUDE }), 'remote worker')
    })

    test('compiles C with --gcc-install-dir', async () => {
      const project = newProject()
      const installation = dirname(project.write('sdk/lib/gcc/x86_64-linux-gnu/12/crtbegin.o', ''))
      const command = [CLANG ?? '', '--target=x86_64-linux-gnu', `--gcc-install-dir=${installation}`]
      assert.equal(await project.compile(command), 'remote worker')
    })

    test('compiles for a link that only passes through a name with a target', async () => {
      const project = newProject()
      await project.compile([project.link('cc', project.link('aarch64-linux-gnu-clang', CLANG ?? ''))])
    })

    test('compiles C++ for a g++ that is called cc', { skip: GXX === undefined && 'no g++' }, async () => {
      const project = newProject()
      assert.equal(await project.compile([project.link('cc', GXX ?? '')]), 'remote worker')
    })

    test('does not leave out the configuration file of a target that only the client has', async () => {
      const project = newProject()
      project.write('llvm/bin/aarch64-unknown-linux-gnu.cfg', '-DBOARD=7')
      await project.compile([project.clang, '--target=aarch64-linux-gnu'])
    })

    test('compiles with the file of --config', async () => {
      const project = newProject()
      const file = project.write('hardened.cfg', '-fPIE -DBOARD=6')
      assert.equal(await project.compile([CLANG ?? '', `--config=${file}`]), 'remote worker')
    })

    test('compiles with the configuration file beside the link that -no-canonical-prefixes selects', async () => {
      const project = newProject()
      project.write('links/bin/clang.cfg', '-DBOARD=8')
      const command = [project.link('clang', CLANG ?? ''), '-no-canonical-prefixes']
      assert.equal(await project.compile(command), 'remote worker')
    })
  })

  // Some links above make the worker refuse a tree, after which it gets preprocessed source for a while.
  inMesh(`a new worker that takes ${way}`, way, (newProject) => {
    test("never compiles for another gcc than the sysroot's", async () => {
      const project = newProject()
      project.write('a.c', ATOMIC)
      const places: string[] = []
      for (const version of [12, 8]) {
        project.installGcc(version)
        places.push(
          await project.compile([CLANG ?? '', ARM64, `--sysroot=${project.folder}/board`, `-ferror-limit=${version}`]),
        )
      }
      // In preprocessed mode the worker sees only its own gcc, which suits one of the two.
      assert.deepEqual(places.toSorted(), [way === 'trees' ? 'remote worker' : 'local peers-unable', 'remote worker'])
    })
  })
}
