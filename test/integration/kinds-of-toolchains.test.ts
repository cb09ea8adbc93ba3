import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  appendFileSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import { silentLog } from '../../src/base/log.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import { decodeInventory, encodeToolchainMessage } from '../../src/protocols/toolchain-transfer.ts'
import { originFolders } from '../../src/toolchain/loaded-libraries.ts'
import { makeInventory } from '../../src/toolchain/shipping/make-inventory.ts'
import { findInPath, programFolders } from '../../src/toolchain/toolchain-driver.ts'
import { toolchainProcesses } from '../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../src/toolchain/toolchain-registry.ts'
import { kindOf } from '../../src/tools/registry.ts'
import { runCommand } from '../lab/command.ts'
import { eventually } from '../lab/eventually.ts'
import { flushCalls, toolchainsFetched } from '../lab/nodes.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from './oracle/oracle-mesh.ts'

// Compilers behind wrappers, and compilers outside the system's directories.

const ROOT = join(import.meta.dirname, '../..')
const HGBUILD = join(ROOT, 'bin/hgbuild')
const WITHIN_MS = 120_000
const { PATH = '' } = machineEnvironment()
const [GCC = '', AS = '', CLANG] = ['gcc', 'as', 'clang-19'].map((name) => findInPath(name, PATH.split(delimiter)))
const SOURCE = '#include <stddef.h>\n#ifndef BOARD\n#define BOARD 1\n#endif\nsize_t board(void) { return BOARD; }\n'
const skip = !existsSync(join(ROOT, 'dist/follow.so')) && 'wrappers are followed only on Linux'
const noClang = CLANG === undefined && 'clang-19 is not installed'

type Variables = Readonly<Record<string, string>>

class Project {
  readonly folder: string
  readonly #mesh: OracleMesh

  constructor(root: string, mesh: OracleMesh) {
    this.folder = mkdtempSync(join(root, 'case-'))
    this.#mesh = mesh
    this.write('a.c', SOURCE)
  }

  /** The absolute path for a new file. */
  place(name: string): string {
    const path = join(this.folder, name)
    mkdirSync(dirname(path), { recursive: true })
    return path
  }

  write(name: string, text: string): string {
    writeFileSync(this.place(name), text, { mode: 0o755 })
    return this.place(name)
  }

  run(command: readonly string[], variables: Variables = {}) {
    const env = { ...machineEnvironment(), ...this.#mesh.env, ...variables }
    return runCommand([...command, '-g', '-c', 'a.c'], { cwd: this.folder, env })
  }

  /** Compiles with and without the mesh, and asserts that the objects are equal. Resolves to where it was compiled. */
  async compile(command: readonly string[], variables?: Variables): Promise<string> {
    const run = async (...prefix: readonly string[]) => {
      rmSync(this.place('a.o'), { force: true })
      const { exitCode, stderr } = await this.run([...prefix, ...command], variables)
      assert.equal(exitCode, 0, stderr)
      return { object: readFileSync(this.place('a.o')), stderr }
    }
    const [plain, ours] = [await run(), await run(HGBUILD, '-v')]
    assert.ok(ours.object.equals(plain.object), `another object: ${command.join(' ')}\n${ours.stderr}`)
    return /^\[(.*?)\]/m.exec(ours.stderr)?.[1] ?? ours.stderr
  }

  async distributedAndCached(command: readonly string[], variables: Variables = {}): Promise<void> {
    await this.compile(command, { ...variables, HG_CACHE: 'off' }) // The nodes may not know this compiler yet.
    await toolchainsFetched(this.#mesh)
    assert.equal(await this.compile(command, { ...variables, HG_CACHE: 'off' }), 'remote worker')
    await this.compile(command, variables)
    await flushCalls(this.#mesh)
    assert.equal(await this.compile(command, variables), 'cache local')
  }
}

suite('kinds of toolchains', { skip }, () => {
  let mesh: OracleMesh
  let root = ''
  const newProject = () => new Project(root, mesh)
  before(async () => {
    root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-kinds-')))
    mesh = await startOracleMesh('trees')
  })
  after(async () => {
    await mesh?.stop()
    rmSync(root, { recursive: true, force: true })
  })

  test('a script that starts the compiler beside it as a child is followed, and counts as one compile', async () => {
    const project = newProject()
    symlinkSync(GCC, project.place('ndk/gcc'))
    const wrapper = project.write(
      'ndk/x86_64-linux-android21-gcc',
      '#!/usr/bin/env bash\n"`dirname "$0"`/gcc" -DBOARD=21 "$@"\ntrue\n',
    )
    await project.distributedAndCached([wrapper])
    await project.compile([wrapper], { HG_BUILD: 'followed' })
    assert.deepEqual(
      (await mesh.jobsOf('followed')).map(({ subject }) => subject),
      ['a.c'],
    )
  })

  test('a wrapper that reads flags from the environment gets another object when they change', async () => {
    const project = newProject()
    symlinkSync(AS, project.place('nix/bin/as'))
    const script = `#! /bin/bash\nexec ${GCC} -O2 "$@" -B${project.folder}/libc/ -B ${project.folder}/nix/bin $FLAGS\n`
    const wrapper = project.write('nix/bin/gcc', script)
    await project.distributedAndCached([wrapper], { FLAGS: '-DBOARD=2' })
    await project.compile([wrapper], { FLAGS: '-DBOARD=3' })
  })

  test('a binary wrapper is followed to its renamed compiler, also behind a second wrapper', async () => {
    const project = newProject()
    const [real, wrapper] = [project.place('host/cc.br_real'), project.place('host/cc')]
    symlinkSync(GCC, real)
    const source = `#include <string.h>\n#include <unistd.h>
      int main(int count, char **given) {
        char *args[64] = {"${real}", "-DBOARD=4"};
        memcpy(args + 2, given + 1, count * sizeof *given);
        return execv(args[0], args);
      }`
    execFileSync(GCC, [project.write('wrapper.c', source), '-o', wrapper])
    await project.distributedAndCached([project.write('outer/gcc', `#!/bin/sh\nexec ${wrapper} -O1 "$@"\n`)])
  })

  test('what a wrapper does around the compiler happens once, and it sees no preload', async () => {
    const project = newProject()
    const wrapper = project.write('bin/gcc', `#!/bin/sh\necho "before$LD_PRELOAD"\ngcc "$@"\necho "after $?"\nexit 7\n`)
    const { exitCode, stdout } = await project.run([HGBUILD, wrapper])
    assert.deepEqual({ exitCode, stdout }, { exitCode: 7, stdout: 'before\nafter 0\n' })
  })

  test('a wrapper that dies by a signal ends the call by a signal', async () => {
    const project = newProject()
    const ending = async (line: string) => {
      const wrapper = project.write('bin/gcc', `#!/bin/sh\n${GCC} "$@"\n${line}\n`)
      return (await project.run([HGBUILD, wrapper])).exitCode ?? 'signal'
    }
    assert.deepEqual([await ending('kill -TERM $$'), await ending('exit 143')], ['signal', 143])
  })

  test('-cxx-isystem is searched after -isystem and before CPLUS_INCLUDE_PATH, in C++ only', {
    skip: noClang,
  }, async () => {
    const project = newProject()
    for (const [index, folder] of ['system', 'cxx', 'variable', 'after'].entries()) {
      project.write(
        `${folder}/board.h`,
        `int ${folder}_board = ${index};\n${folder === 'after' ? '' : '#include_next <board.h>\n'}`,
      )
    }
    project.write('a.c', '#include <board.h>\n')
    const command = [CLANG ?? '', '-idirafter', 'after', '-cxx-isystem', 'cxx', '-isystem', 'system', '-x']
    const variables = { CPLUS_INCLUDE_PATH: project.place('variable') }
    for (const language of ['c++', 'c']) await project.distributedAndCached([...command, language], variables)
    project.write('cxx/board.h', 'int other_board;\n')
    await project.compile([...command, 'c++'], variables)
  })

  test("a gcc in a package store is identified and shipped with the assembler in its first call's PATH", async () => {
    const project = newProject()
    const [store, driver] = [project.place('store'), project.place('store/gcc/bin/gcc')]
    copyFileSync(GCC, driver)
    for (const name of ['lib', 'libexec']) symlinkSync(`/usr/${name}`, project.place(`store/gcc/${name}`))
    const assembler = project.place('store/binutils/bin/as')
    copyFileSync(AS, assembler)
    appendFileSync(assembler, 'another build')
    symlinkSync(assembler, project.place('store/wrapper/bin/as'))
    const callWith = (PATH: string) => ({ compiler: driver, args: [], cwd: store, env: new Map([['PATH', PATH]]) })
    const [wrapped, bare] = [callWith(`${store}/wrapper/bin`), callWith(dirname(AS))]
    const init = { cacheFile: project.place('state/toolchains.json'), stores: [store] }
    const newRegistry = () => new ToolchainRegistry({ kindOf, clock: systemClock, log: silentLog }, init)
    const toolchains = newRegistry()
    const identify = (call: typeof bare) =>
      eventually('an identity', WITHIN_MS, () => toolchains.byDriver(driver, call))

    const [without, toolchain] = [await identify(bare), await identify(wrapped)]
    assert.notEqual(toolchain.id, without.id)
    assert.deepEqual([toolchains.runsOtherPrograms(wrapped), toolchains.runsOtherPrograms(bare)], [false, true])
    const components = {
      processes: toolchainProcesses,
      table: new PathTable({ files: systemSyncFiles(), clock: systemClock }),
      toolchains,
      temporaryFolder: root,
    }
    const inventory = decodeInventory(
      encodeToolchainMessage((await makeInventory({ ...components, kindOf }, toolchain)).inventory),
    )
    assert.equal(programFolders(inventory)[0], dirname(assembler))
    assert.ok(inventory.files.some(({ path }) => path === assembler))
    await toolchains.stop()
    assert.equal((await newRegistry().byDriver(driver))?.id, toolchain.id)
  })

  for (const [what, line] of [
    ['clears the environment', `exec env -i PATH=${PATH} ${GCC} "$@"`],
    ['sets other libraries', `LD_LIBRARY_PATH=/nowhere exec ${GCC} "$@"`],
    ['gives the compiler another name', `exec -a cc ${GCC} "$@"`],
  ]) {
    test(`a wrapper that ${what} compiles locally`, async () => {
      const project = newProject()
      assert.equal(
        await project.compile([project.write('bin/gcc', `#!/bin/bash\n${line}\n`)]),
        'local unknown-compiler',
      )
    })
  }

  for (const [what, name, text] of [
    ['an assembler', 'as', `#!/bin/sh\nexec ${AS} --defsym other=1 "$@"\n`],
    ['headers', 'include/stddef.h', 'typedef char size_t;\n'],
    ['a specs file', 'specs', '*cpp:\n-DBOARD=5\n\n'],
  ] as const) {
    test(`-B stays local once its directory has ${what}`, async () => {
      const project = newProject()
      const command = [GCC, `-B${project.folder}/prefix/`]
      assert.match(await project.compile(command), /^(?:remote|cache|local peers-)/)
      project.write(`prefix/${name}`, text)
      assert.equal(await project.compile(command), 'local host-specific')
    })
  }

  test("the worker's clang compiles exactly for a copy in another directory", { skip: noClang }, async () => {
    const project = newProject()
    const [real, clang] = [realpathSync(CLANG ?? ''), project.place('llvm/bin/clang')]
    copyFileSync(real, clang)
    const headers = {
      recursive: true,
      dereference: true,
      filter: (path: string) => !/\.h$/.test(path) || /stddef/.test(path),
    }
    cpSync(join(real, '../../lib/clang/19/include'), project.place('llvm/lib/clang/19/include'), headers)
    await project.distributedAndCached([clang])
  })

  test('the libraries that a program finds through $ORIGIN are listed by directory', async () => {
    const project = newProject()
    const [library, program] = [project.place('env/lib/libown.so'), project.place('env/bin/tool')]
    execFileSync(GCC, ['-shared', project.place('a.c'), '-o', library])
    const main = project.write('main.c', 'int board(void);\nint main(void) { return board(); }\n')
    execFileSync(GCC, [main, `-L${dirname(library)}`, '-lown', '-Wl,-rpath,$ORIGIN/../lib', '-o', program])
    const components = { processes: toolchainProcesses, temporaryFolder: root }
    assert.deepEqual(await originFolders(components, [program, main, GCC]), [dirname(library)])
  })
})
