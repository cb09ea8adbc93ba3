import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { suite, test } from 'node:test'
import { BuildFolder } from './build-folder.ts'
import { startSccache } from './sccache-server.ts'

// Builds that call their compiler by its own path, which no PATH leads to us: what runs it does (src/launcher/preload).

const GCC = '/usr/bin/gcc'
const LIBRARY = join(import.meta.dirname, '../../dist/preload.so')

function missing(...programs: readonly string[]): string | false {
  if (!existsSync(LIBRARY)) return 'there is no library for the tools of a build here'
  const absent = [GCC, ...programs].find((program) => spawnSync(program, ['--version']).status !== 0)
  return absent !== undefined && `${absent} is not installed`
}

const ONE = { 'one.c': 'int one(void) { return 1; }\n' }
const COMPILED = /: 1 compile: /
const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')

/** Each makes `one.o`. */
const RECIPES: Readonly<Record<string, string>> = {
  'by make': `${GCC} -c one.c`,
  'by a shell': `cd . && ${GCC} -c one.c`,
  'by a script': './compile',
  'by a program that runs others': `echo one.c | env A=b xargs ${GCC} -c`,
  'by a name that a path goes with': 'command -p gcc -c one.c',
  'in a cleared environment': `env -i PATH=/usr/bin ${GCC} -c one.c`,
  'by a shell in a cleared environment, as SCons does': `env -i PATH=/usr/bin sh -c 'gcc -c one.c'`,
  'in another PATH': `PATH=/usr/bin; gcc -c one.c`,
}

test('a compiler that a build calls by its path compiles in the mesh', { skip: missing() }, async (t) => {
  const project = new BuildFolder(t, { ...ONE, compile: `#!/bin/sh\nexec ${GCC} -c one.c\n` })
  await project.run('chmod', '+x', 'compile')
  for (const [how, recipe] of Object.entries(RECIPES)) {
    project.write('Makefile', `one.o: one.c\n\t${recipe}\n`)
    assert.match(await project.hgbuild('make'), COMPILED, how)
    await project.run('rm', 'one.o')
  }
})

test('a compiler outside PATH is caught when it starts', { skip: missing() }, async (t) => {
  const project = new BuildFolder(t, ONE)
  const sdk = join(project.path, 'sdk')
  const names = [
    'gcc',
    'riscv-none-elf-gcc',
    'x86_64-w64-mingw32-gcc-12-posix',
    'arm64-apple-darwin20.0.0-cc',
    'gcc-mp-14',
  ]
  project.write('sdk/tool', `#!${sdk}/sh\n${GCC} "$@"\n`)
  await project.run(
    'sh',
    '-ec',
    `cd sdk; cp /bin/sh .; chmod +x tool; for n in ${names.join(' ')}; do ln -s ${GCC} $n; done`,
  )
  assert.match(await project.hgbuild('sdk/tool', '-c', 'one.c'), COMPILED, 'from a tool with its own interpreter')
  const calls = [...names.map((name) => `${sdk}/${name}`), 'sdk/gcc', `PATH=${sdk}:$PATH gcc`, 'sdk/tool']
  const build = () => project.hgbuild('sh', '-ec', calls.map((call) => `${call} -c one.c`).join('\n'))
  await build()
  assert.match(await build(), new RegExp(`: ${calls.length} compiles: ${calls.length} cached`))
  assert.match(await project.hgbuild('env', 'stdbuf', '-oL', `${sdk}/gcc`, '-c', 'one.c'), COMPILED)
  // The library does not see what a static program starts.
  project.write('static.c', '#include <unistd.h>\nint main(int n, char **v) { return execv(v[1], v + 1); }\n')
  await project.run(GCC, '-static', 'static.c', '-o', 'static')
  const missed = await project.hgbuild('env', './static', `${sdk}/gcc`, '-c', 'one.c')
  assert.match(missed, /this build wrote "one.o" without the mesh/)
  assert.doesNotMatch(missed, /no compiles/)
  const relative = await project.hgbuild('sh', '-c', 'sdk/gcc -no-canonical-prefixes -v')
  assert.match(relative, /^COLLECT_GCC=sdk\/gcc$/m, 'a relative path that may reach the outputs stays as it is')
  assert.match(await project.hgbuild('sdk/gcc', '-no-canonical-prefixes', '-v'), /^COLLECT_GCC=sdk\/gcc$/m)
})

test('a program that is only named like a compiler runs once per call, as typed', { skip: missing() }, async (t) => {
  const project = new BuildFolder(t, ONE)
  project.write(
    'gen.c',
    `#include <stdio.h>\nint main(int n, char **v) { fprintf(fopen("${project.path}/runs", "a"), "%s\\n", v[0]); }\n`,
  )
  await project.run('sh', '-ec', `${GCC} gen.c -o gen-cc; cp gen-cc my-gen-cc; ln -s ${GCC} cc`)
  const calls = ['./gen-cc', `${project.path}/gen-cc`, `${project.path}/my-gen-cc`, './cc']
  // The build also replaces a real compiler by that program.
  const script = ['./cc -c one.c', 'ln -sf gen-cc cc', ...calls.map((call) => `${call} -c one.c`)]
  await project.hgbuild('sh', '-ec', script.join('\n'))
  assert.deepEqual(project.read('runs').trim().split('\n'), calls)
})

test('programs that are only named like compilers get no slot, and are not refused', { skip: missing() }, async (t) => {
  const project = new BuildFolder(t, ONE)
  const copies = 2 * availableParallelism() + 4
  project.write('barrier', `echo >> arrived; until [ $(wc -l < arrived) = ${copies} ]; do sleep 0.1; done`)
  await project.run('sh', '-ec', 'mkdir bin; cp /bin/sh bin/shell-to-c++; cp /bin/sh bin/armv7-test-c++')
  const together = (call: string) => {
    const script = `rm -f arrived; seq ${copies} | xargs -P 0 -I N ${call}`
    return project.run('env', `PATH=${project.path}/bin:/usr/bin`, HGBUILD, '--no-fallback', 'sh', '-ec', script)
  }
  assert.doesNotMatch(await together('shell-to-c++ barrier one.c'), /unknown compiler/)
  assert.match(await together('armv7-test-c++ barrier one.c'), new RegExp(`${copies} with an unknown compiler`))
  await together('armv7-test-c++ barrier')
})

test('a cleared environment stays empty, and keeps the options of hgbuild', { skip: missing() }, async (t) => {
  const project = new BuildFolder(t, ONE)
  const script = `env -i bash --norc -c 'sh -c env; printenv'; env -i PATH=/usr/bin sh -c 'gcc -c one.c'`
  const said = await project.hgbuild('--no-remote', '--no-cache', 'sh', '-c', script)
  assert.doesNotMatch(said, /^(?:HG_|LD_PRELOAD)/m)
  assert.match(said, /1 with remote compiles disabled/)
})

test('a cleared environment keeps the limits on a build’s destinations', { skip: missing() }, async (t) => {
  const project = new BuildFolder(t, { ...ONE, '.hybridgrid-local-only': '' })
  const script = `env -i PATH=/usr/bin sh -c 'gcc -wrapper printenv,HG_MARKED_BUILD,HG_VARIABLES_RESTORED,-- -c one.c; true'`
  assert.match(await project.hgbuild('sh', '-c', script), /^\/.*\n1$/m)
})

test('what sccache does not know compiles in the mesh, however its compiler is named', {
  skip: missing('sccache'),
}, async (t) => {
  const project = new BuildFolder(t, {}, await startSccache(t))
  for (const [index, command] of [
    `sccache ${GCC}`,
    `cd . && sccache ${GCC}`,
    `env sccache ${GCC}`,
    'sccache gcc',
  ].entries()) {
    project.write('one.c', `int one = ${index};\n`)
    project.write('Makefile', `one.o: one.c\n\t${command} -c one.c -o one.o\n`)
    assert.match(await project.hgbuild('make'), COMPILED, command)
  }
})

test('so does what goes through a script called sccache, or to a compiler outside of PATH', {
  skip: missing('sccache'),
}, async (t) => {
  // stdbuf is no build tool: the library does not see what it starts.
  const project = new BuildFolder(
    t,
    { 'own/sccache': '#!/bin/sh\nexec stdbuf -oL env -u LD_PRELOAD sccache "$@"\n' },
    await startSccache(t),
  )
  await project.run('chmod', '+x', 'own/sccache')
  await project.run('ln', '-s', GCC, 'own/gcc')
  for (const [index, compiler] of [`own/sccache ${GCC}`, `sccache ${project.path}/own/gcc`].entries()) {
    project.write('one.c', `int one = ${index};\n`)
    assert.match(await project.hgbuild('make', 'one.o', `CC=${compiler}`), COMPILED, compiler)
  }
})

test('build trees that were made without hgbuild compile in the mesh, and stay as they are', {
  skip: missing('cmake', 'ninja'),
}, async (t) => {
  const project = new BuildFolder(t, {
    ...ONE,
    'CMakeLists.txt': 'cmake_minimum_required(VERSION 3.16)\nproject(example C)\nadd_library(one one.c)\n',
    configure: `#!/bin/sh\nprintf 'one.o: one.c\\n\\t%s -c one.c\\n' "$(command -v gcc)" > Makefile\n`,
  })
  for (const generator of ['Ninja', 'Unix Makefiles']) {
    await project.run('cmake', '-S', '.', '-B', generator, '-G', generator)
    const cache = project.read(`${generator}/CMakeCache.txt`)
    assert.match(await project.hgbuild('cmake', '--build', generator), COMPILED)
    assert.equal(project.read(`${generator}/CMakeCache.txt`), cache)
  }
  await project.run('sh', './configure')
  assert.match(project.read('Makefile'), /\t\/\S+\/gcc -c/)
  assert.match(await project.hgbuild('make'), COMPILED)
})

test('any program may start a build', { skip: missing('cmake', 'ninja') }, async (t) => {
  const project = new BuildFolder(t, {
    ...ONE,
    'runner.c': '#include <stdlib.h>\nint main(int n, char **v) { return system(v[1]) != 0; }\n',
    'CMakeLists.txt': 'cmake_minimum_required(VERSION 3.16)\nproject(example C)\nadd_library(one one.c)\n',
    Makefile: `all:\n\t@echo $(MAKE)\n\t${GCC} -c one.c\n`,
    'build.ninja': `rule cc\n command = ${GCC} -c one.c -o $out\nbuild other.o: cc\n`,
  })
  await project.run('sh', '-ec', `${GCC} runner.c -o runner; ${GCC} -static runner.c -o static-runner`)
  const lookUp = 'command -v gcc; command -v make'
  assert.equal(await project.hgbuild('-q', './runner', lookUp), await project.run('./runner', lookUp))
  assert.match(await project.hgbuild('./runner', `${GCC} -c one.c`), COMPILED)

  const said = await project.hgbuild('./static-runner', 'make && ninja && cmake -B tree && cmake --build tree')
  assert.match(said, /^make\n.*: 3 compiles: /s)
  assert.doesNotMatch(project.read('tree/CMakeCache.txt'), /-compilers\//)
})

test('Bazel gets the PATH that it has without hgbuild', { skip: missing() }, async (t) => {
  const PATH = `${join(HGBUILD, '..')}:/usr/bin:/bin`
  const project = new BuildFolder(t, { bazel: '#!/bin/sh\nexec printenv PATH\n' }, { PATH })
  await project.run('chmod', '+x', 'bazel')
  const [path, hint = ''] = (await project.hgbuild('./bazel')).split('\n')
  assert.equal(path, PATH)
  assert.match(hint, /remote cache; see docs\/gateway.md/)
  assert.equal(await project.hgbuild('-q', 'sh', '-c', './bazel'), `${PATH}\n`)
})

suite('the library that leads the tools of a build', { skip: missing() }, () => {
  test('is seen by none of them, and by nothing that they start', async (t) => {
    const show = `cat /proc/self/environ | tr '\\0' '\\n' | grep ^LD_PRELOAD`
    const project = new BuildFolder(t, {
      Makefile: `all:\n\t@sh -c 'echo "$\${LD_PRELOAD-unset}"'\n\t@${show} || echo none\n`,
    })
    assert.match(await project.hgbuild('make'), /^unset\nnone\n/)
    for (const own of ['', 'libm.so.6', 'libm.so.6 libdl.so.2']) {
      const said = await project.run('env', `LD_PRELOAD=${own}`, HGBUILD, 'make')
      assert.ok(said.startsWith(`${own}\nLD_PRELOAD=${own}\n`), said)
    }
  })

  test('is not in the way of other libraries, nor of programs that refuse all before their own', {
    skip: missing('fakeroot'),
  }, async (t) => {
    const project = new BuildFolder(t, {
      ...ONE,
      'test.c': 'int main(void) { return 0; }\n',
      Makefile: [
        `owned:\n\tid -u && chown 12:34 one.c && stat -c %u:%g one.c\n\t${GCC} -c one.c`,
        `check:\n\t${GCC} -fsanitize=address test.c -o test\n\t./test\n\tsh -c 'exec ./test'\n`,
      ].join('\n'),
    })
    for (const words of [
      ['fakeroot', 'make', 'owned'],
      ['sh', '-c', 'fakeroot make owned'],
    ]) {
      const said = await project.hgbuild(...words)
      assert.match(said, /\n0\n12:34\n/)
      assert.match(said, COMPILED)
    }
    await project.hgbuild('make', 'check')
  })
})
