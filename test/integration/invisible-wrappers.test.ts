import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { BuildFolder } from './build-folder.ts'

// Builds that look at where their compiler is. Each runs with the preload library, and without it as on macOS.

const ROOT = join(import.meta.dirname, '../..')
const GCC = '/usr/bin/gcc'

function missing(...programs: readonly string[]): string | false {
  const absent = [GCC, ...programs].find((program) => spawnSync(program, ['--version']).error !== undefined)
  return absent !== undefined && `${absent} is not installed`
}

const FILES = {
  'a.c': 'int a;\n',
  'sdk/bin/arm-none-eabi-gcc': `#!/bin/sh\nexec ${GCC} "$@"\n`,
  'sdk/bin/flasher': '#!/bin/sh\n',
  'sdk/arm-none-eabi/include/board.h': '',
  // Linked statically, so what it starts finds the wrappers in PATH.
  'static.c': '#include <unistd.h>\nint main(int n, char **v) { return execvp(v[1], v + 1); }\n',
  // As Go does it: the path is normalized, and the program gets its bare name.
  'bare.c': `#include <unistd.h>\nint main(void) { return execl("${GCC}", "gcc", "-g", "-c", "a.c", (char *)0); }\n`,
  'CMakeLists.txt': 'cmake_minimum_required(VERSION 3.16)\nproject(example C)\nadd_library(a a.c)\n',
  'toolchain.cmake': `execute_process(COMMAND which gcc OUTPUT_VARIABLE GCC OUTPUT_STRIP_TRAILING_WHITESPACE)
get_filename_component(BIN \${GCC} DIRECTORY)
set(CMAKE_C_COMPILER \${GCC} CACHE FILEPATH "")
set(CMAKE_AR \${BIN}/ar CACHE FILEPATH "")
`,
}

const RECIPES = [
  '$(dir $(shell which gcc))ar rc lib.a a.c',
  'test -f $(dir $(shell which gcc))../include/stdio.h',
  'test -f $(abspath $(dir $(shell which gcc))../include/stdio.h)',
  'test -d $(dir $(realpath $(shell which cc)))../lib/gcc',
  'test $(notdir $(realpath $(shell which gcc))) = $(notdir $(realpath /usr/bin/gcc))',
  '$(dir $(realpath $(shell which arm-none-eabi-gcc)))flasher',
  'test -f $(dir $(realpath $(shell which arm-none-eabi-gcc)))../arm-none-eabi/include/board.h',
  '$(dir $(CC))objcopy --version',
  'PATH=$(dir $(shell which gcc)); gcc -c a.c',
  `${GCC} bare.c -o bare && ./bare`,
]

/** A project with a cross toolchain that is linked into PATH, and the `hgbuild` to build it with. */
async function prepare(t: TestContext, hasPreload: boolean) {
  const project = new BuildFolder(t, FILES)
  const at = (path: string) => join(project.path, path)
  await project.run('chmod', '-R', '+x', 'sdk/bin')
  mkdirSync(at('local/bin'), { recursive: true })
  symlinkSync(at('sdk/bin/arm-none-eabi-gcc'), at('local/bin/arm-none-eabi-gcc'))
  if (!hasPreload) {
    for (const name of ['bin', 'dist', 'package.json'])
      cpSync(join(ROOT, name), at(`package/${name}`), { recursive: true })
    symlinkSync(join(ROOT, 'node_modules'), at('package/node_modules'))
    rmSync(at('package/dist/preload.so'), { force: true })
  }
  const bin = hasPreload ? join(ROOT, 'bin') : at('package/bin')
  const env = ['env', `PATH=${bin}:${at('local/bin')}:/usr/bin/:/bin`]
  return {
    project,
    plain: (...words: readonly string[]) => project.run(...env, ...words),
    hgbuild: (...words: readonly string[]) => project.run(...env, 'hgbuild', ...words),
  }
}

const noLibrary = !existsSync(join(ROOT, 'dist/preload.so')) && 'this platform has no preload library'

for (const hasPreload of [true, false]) {
  suite(`${hasPreload ? 'with' : 'without'} the preload library`, {
    skip: missing() || (hasPreload && noLibrary),
  }, () => {
    test('a makefile finds the tools and headers around its compiler', async (t) => {
      const { project, hgbuild } = await prepare(t, hasPreload)
      project.write('Makefile', `all:\n${RECIPES.map((recipe) => `\t${recipe}\n`).join('')}`)
      await hgbuild('make', '-j1', `CC=${GCC}`)
      await project.run(GCC, '-static', 'static.c', '-o', 'static')
      await hgbuild('sh', '-c', `./static make CC=${GCC}`)
      for (const compiler of ['$(shell which gcc)', '$(realpath $(shell which gcc))', './static gcc']) {
        project.write('Makefile', `all:\n\t${compiler} -c a.c\n`)
        assert.match(await hgbuild('make', '-j1'), /: 1 compile: /, compiler)
      }
    })

    test('the linker’s messages name the real linker', async (t) => {
      const { plain, hgbuild } = await prepare(t, hasPreload)
      const link = ['sh', '-c', 'gcc a.c -lnone || true']
      assert.equal(await hgbuild('--quiet', ...link), await plain(...link))
    })

    test('CMake records no path of ours, whoever starts it', { skip: missing('cmake') }, async (t) => {
      const { project, hgbuild } = await prepare(t, hasPreload)
      await project.run(GCC, '-static', 'static.c', '-o', 'static')
      await hgbuild('sh', '-c', './static cmake -S . -B tree --toolchain toolchain.cmake')
      assert.doesNotMatch(project.read('tree/CMakeCache.txt'), /compilers\/(?:path|abs)-/)
      await project.forget()
      await project.run('cmake', '--build', 'tree')
    })
  })
}

suite('build tools that have the preload library', { skip: missing() || noLibrary }, () => {
  test('see the user’s own PATH', async (t) => {
    const { plain, hgbuild } = await prepare(t, true)
    const look = ['sh', '-c', 'echo "$PATH"; which gcc ar cmake; command -v nm']
    assert.equal(await hgbuild('--quiet', ...look), await plain(...look))
  })

  test('do not pass it to a compile under a second hgbuild', async (t) => {
    const { hgbuild } = await prepare(t, true)
    assert.match(await hgbuild('sh', '-c', 'hgbuild -v gcc -c a.c'), /: 1 here \(1 with no other machine\)/)
    assert.match(await hgbuild('hgbuild', '--no-cache', 'gcc', '-c', 'a.c'), /: 1 here \(1 with no other machine\)/)
  })

  test('pass that PATH to a driver that has no wrapper, whose errors name the real linker', async (t) => {
    const { project, plain, hgbuild } = await prepare(t, true)
    await project.run('ln', '-s', GCC, 'sdk/bin/gfortran')
    const link = ['sh', '-c', 'sdk/bin/gfortran a.c -lnone || true']
    assert.equal(await hgbuild('--quiet', ...link), await plain(...link))
  })

  test('hand over compiles that they start with `system`', { skip: missing('/usr/bin/python3') }, async (t) => {
    const { hgbuild } = await prepare(t, true)
    const script = `import os; print(os.system("echo \\"$0\\" 'a  b' $LD_PRELOAD; gcc -c a.c; exit 3") >> 8)`
    assert.match(await hgbuild('python3', '-c', script), /^sh a {2}b\n3\n(?:.*\n)*.*: 1 compile: /)
  })

  test('may be replaced during the build by a program that refuses it', async (t) => {
    const { project, hgbuild } = await prepare(t, true)
    project.write('main.c', 'int main(void) { return 0; }\n')
    await project.run(GCC, 'main.c', '-o', 'local/bin/timeout')
    await hgbuild('sh', '-c', 'gcc -fsanitize=address main.c -o local/bin/timeout && timeout')
  })
})
