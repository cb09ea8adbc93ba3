import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { BuildFolder } from './build-folder.ts'

// Programs that start compilers and build tools in unusual ways. test/chains combines such programs at random.

const GCC = '/usr/bin/gcc'
const ONE_COMPILE = /: 1 compile: /

function missing(...programs: readonly string[]): string | false {
  if (!existsSync(join(import.meta.dirname, '../../dist/preload.so'))) return 'this platform has no preload library'
  const absent = [GCC, ...programs].find((program) => spawnSync(program, ['--version']).error !== undefined)
  return absent !== undefined && `${absent} is not installed`
}

/** `start FILE NAME ARGS…` runs FILE with NAME in argv[0], and counts its own runs. */
const START = `#include <stdio.h>
#include <unistd.h>
int main(int count, char **args) {
  FILE *runs = fopen("runs", "a");
  fputs("start\\n", runs);
  fclose(runs);
  return count < 3 || execv(args[1], args + 2);
}
`

test('a wrapper runs its own compiler, whatever argv[0] says', { skip: missing('/usr/bin/clang') }, async (t) => {
  const project = new BuildFolder(t, { 'start.c': START, 'a.c': 'int a(void) { return 1; }\n' })
  await project.run(GCC, 'start.c', '-o', 'start')
  for (const name of ['./start', GCC, 'launcher', 'nice', 'clang++', '']) {
    project.write('runs', '')
    const compile = ['./start', '/usr/bin/clang', name, '-c', 'a.c', '-o']
    assert.equal(await project.hgbuild('--quiet', ...compile, 'ours.o'), await project.run(...compile, 'plain.o'), name)
    assert.deepEqual(readFileSync(join(project.path, 'ours.o')), readFileSync(join(project.path, 'plain.o')), name)
    assert.equal(project.read('runs'), 'start\nstart\n', name)
  }
  // Another path of the same compiler still gets help.
  assert.match(await project.hgbuild('./start', GCC, '/usr/bin/../bin/gcc', '-c', 'a.c'), ONE_COMPILE)
})

/** Linked statically, it finds the wrappers in PATH, and so does what it starts, as everything does on macOS. */
const STATIC =
  '#include <unistd.h>\nint main(int count, char **args) { return count < 2 || execvp(args[1], args + 1); }\n'

/** The ways in which shims find the next program of their name. */
const SEARCHES = {
  'removes its directory from PATH': `PATH=$(printf %s "$PATH" | tr : '\\n' | grep -vxF "$SHIMS" | paste -sd:); exec "$name" "$@"`,
  'skips the directory that it was started from': `IFS=:; for d in $PATH; do [ "$d" != "\${0%/*}" ] && [ -x "$d/$name" ] && exec "$d/$name" "$@"; done`,
  'skips its own file': `IFS=:; for d in $PATH; do [ ! "$d/$name" -ef "$0" ] && [ -x "$d/$name" ] && exec "$d/$name" "$@"; done`,
}

/** A project with shims for gcc and ld in PATH. Each run of one adds a line to `runs`. */
async function withShims(t: TestContext, search: string) {
  const script = `#!/bin/sh\nname=\${0##*/}; echo "$name" >>runs; [ "$(wc -l <runs)" -lt 10 ] || exit 9\n${search}\n`
  const project = new BuildFolder(t, {
    'shims/gcc': script,
    'static.c': STATIC,
    'a.c': 'int main(void) { return 0; }\n',
  })
  await project.run('chmod', '+x', 'shims/gcc')
  await project.run(GCC, '-static', 'static.c', '-o', 'static')
  const shims = join(project.path, 'shims')
  symlinkSync('gcc', join(shims, 'ld'))
  const env = ['env', `SHIMS=${shims}`, `PATH=${shims}:${project.env['PATH']}`]
  const runsOf = async (...command: readonly string[]) => {
    project.write('runs', '')
    await project.run(...env, ...command)
    return project.read('runs')
  }
  return { shims, runsOf }
}

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')

suite('a shim runs as often as without hgbuild', { skip: missing() }, () => {
  for (const [way, search] of Object.entries(SEARCHES)) {
    test(`if it ${way}`, async (t) => {
      const { shims, runsOf } = await withShims(t, search)
      const [byName, byPath] = [
        ['ld --version', 'gcc a.c'],
        [`${shims}/gcc a.c`, `${shims}/ld --version`],
      ]
      const unseen = [...byName, ...(way.startsWith('removes') ? byPath : [])].map((command) => `./static ${command}`)
      for (const command of [...unseen, ...[...byName, ...byPath].map((each) => `stdbuf -oL ${each}`)]) {
        const build = ['sh', '-c', command]
        assert.equal(await runsOf(HGBUILD, ...build), await runsOf(...build), command)
      }
    })
  }
})

test('of the tools that hide others beside a compiler, binutils stay themselves and scripts get help', {
  skip: missing(),
}, async (t) => {
  const project = new BuildFolder(t, { 'sdk/c99': '#!/bin/sh\nexec gcc "$@"\n', 'a.c': 'int a;\n', 'static.c': STATIC })
  await project.run(
    'sh',
    '-ec',
    `gcc -static static.c -o static; chmod +x sdk/c99; ln -s ${GCC} sdk; cp /usr/bin/strip sdk`,
  )
  const build = ['env', `PATH=${project.path}/sdk:${project.env['PATH']}`, HGBUILD, 'sh', '-c']
  await project.run(...build, `./static sh -c 'cmp "$(command -v strip)" sdk/strip'`)
  assert.match(await project.run(...build, './static c99 -c a.c'), ONE_COMPILE)
})

test('a program of the system sees the user’s PATH, and a project’s own gets no library', {
  skip: missing(),
}, async (t) => {
  const project = new BuildFolder(t, {
    'a.c': 'int a;\n',
    'show.c': '#include <stdio.h>\n#include <stdlib.h>\nint main(void) { return puts(getenv("PATH")) < 0; }\n',
    'build.awk': 'BEGIN { print ENVIRON["PATH"]; fflush(); system("gcc -c a.c") }\n',
    'library.c': '#include <stdlib.h>\nint compile(void) { return system("gcc -O1 -c a.c"); }\n',
    'main.c':
      '#include <stdlib.h>\nint compile(void);\nint main(void) { return compile(); }\nchar *getenv(const char *name) { abort(); }\n',
  })
  await project.run(
    'sh',
    '-ec',
    'gcc show.c -o show; gcc -shared -fPIC library.c -o libown.so; gcc main.c ./libown.so -o main',
  )
  const script = `echo "$PATH"; ./show; awk -f build.awk; ./main; LD_TRACE_LOADED_OBJECTS=1 ./main | grep -c hybridgrid.so`
  const [ofShell, ...others] = (await project.hgbuild('sh', '-c', `${script} || :`)).trimEnd().split('\n')
  assert.match(others.pop() ?? '', /: 2 compiles: /)
  assert.deepEqual(others, [ofShell, ofShell, '0'])
})

test('a link to ccache gives ccache’s own result if that rewrites paths', { skip: missing('ccache') }, async (t) => {
  const project = new BuildFolder(t, { 'a.c': 'const char *file = __FILE__;\n' })
  await project.run('sh', '-c', 'mkdir links; ln -s "$(command -v ccache)" links/gcc')
  const env = ['env', `PATH=${project.path}/links:${project.env['PATH']}`]
  const build = async (...prefix: readonly string[]) => {
    const said = await project.run(...env, ...prefix, 'sh', '-c', `gcc -MD -c ${project.path}/a.c`)
    return { said, outputs: [project.read('a.o'), project.read('a.d')] }
  }
  await build(HGBUILD)
  assert.match((await build(HGBUILD)).said, /1 cached/)
  const base = `CCACHE_BASEDIR=${project.path}`
  assert.deepEqual((await build(base, HGBUILD)).outputs, (await build(base)).outputs)
  project.write('ccache/ccache.conf', `base_dir = ${project.path}\n`)
  assert.deepEqual((await build(HGBUILD)).outputs, (await build()).outputs)
  assert.match(project.read('a.d'), /^a\.o: (?:\.\/)?a\.c/)
})

/** `spawn ARGS…` starts a program from a thread with the smallest stack that the system allows. */
const SPAWN = `#include <limits.h>
#include <pthread.h>
#include <spawn.h>
#include <sys/wait.h>
extern char **environ;
static int status = 1;
static void *spawn(void *args) {
  pid_t child;
  if (posix_spawnp(&child, *(char **)args, 0, 0, args, environ) == 0) waitpid(child, &status, 0);
  return 0;
}
int main(int count, char **args) {
  pthread_attr_t small;
  pthread_t thread;
  pthread_attr_init(&small);
  pthread_attr_setstacksize(&small, PTHREAD_STACK_MIN);
  pthread_create(&thread, &small, spawn, args + 1);
  pthread_join(thread, 0);
  return count < 2 || status != 0;
}
`

test('a thread with a small stack starts programs, whatever the size of the environment', {
  skip: missing(),
}, async (t) => {
  const project = new BuildFolder(t, { 'spawn.c': SPAWN, 'a.c': 'int a;\n' })
  await project.run(GCC, '-pthread', 'spawn.c', '-o', 'spawn')
  mkdirSync(join(project.path, 'sdk'))
  await project.run('cp', '/bin/sh', 'sdk/sh')
  symlinkSync(GCC, join(project.path, 'sdk/gcc'))
  const many = Array.from({ length: 3000 }, (_, at) => `V${at}=1`)
  for (const command of [
    [join(project.path, 'sdk/sh'), '-c', 'gcc -c a.c'],
    [join(project.path, 'sdk/gcc'), '-c', 'a.c', ...many.map((variable) => `-D${variable}`)],
    ['stdbuf', '-oL', 'gcc', '-c', 'a.c'],
  ]) {
    assert.match(await project.run('env', ...many, HGBUILD, './spawn', ...command), ONE_COMPILE, command[0])
  }
})

suite('in a sandbox', { skip: missing('bwrap', 'make') }, () => {
  const SHOW = 'all:\n\t@grep -c hybridgrid.so /proc/$$PPID/maps; echo "$$PATH"; gcc -c a.c\n'

  /** A sandbox with this machine's files, except for those that `changes` replaces. */
  async function prepare(t: TestContext, changes: (project: string, loader: string) => readonly string[]) {
    const project = new BuildFolder(t, { Makefile: SHOW, 'a.c': 'int a;\n' })
    const loader = (await project.run('sh', '-c', 'realpath $(ldd /bin/sh | grep -o "/[^ ]*/ld-[^ ]*")')).trim()
    await project.run('cp', loader, 'loader')
    const build = ['bwrap', '--dev-bind', '/', '/', ...changes(project.path, loader), 'make']
    // The library follows bwrap as the build's command. Behind a shell, bwrap finds the wrapper of make instead.
    return { project, builds: [build, ['sh', '-c', build.join(' ')]] }
  }

  test('with another C library, make gets neither the library nor the wrappers', async (t) => {
    const { project, builds } = await prepare(t, (path, loader) => ['--bind', join(path, 'loader'), loader])
    const path = `PATH=${join(HGBUILD, '..')}:/usr/bin:/bin`
    for (const build of builds)
      assert.equal(await project.run('env', path, 'hgbuild', '-q', ...build), await project.run('env', path, ...build))
  })

  test('with this machine’s C library, compiles reach the node', async (t) => {
    const { project, builds } = await prepare(t, () => [])
    for (const build of builds) assert.match(await project.hgbuild(...build), /^[1-9].*: 1 compile: /ms)
  })
})
