import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { after, before, suite, type TestContext, test } from 'node:test'
import { mustRun, runCommand } from '../../lab/command.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { guessTotals, PAUSE, pausedBuild } from './paused-build.ts'

const HG = join(import.meta.dirname, '../../../bin/hg')
const HGBUILD = [join(import.meta.dirname, '../../../bin/hgbuild'), '--quiet']

const SOURCES = {
  'first.c': 'int first;',
  'plain.c': 'int plain;',
  'warned.c': 'static int unused;',
  'tuned.c': '#ifdef TUNED\nint tuned;\n#endif',
  'stale.c': '#include "value.h"\nint value = VALUE;',
  'foreign.c': '#error no part of this build',
  'broken.c': 'int broken = typo;',
  'first.cc': 'int first_in_cxx;',
  'lib/deep.cc': 'template <class T> T twice(T x) { return x + x; }\nint deep = twice(2);',
}

const MAKEFILE = `CFLAGS = -g -Wall -MMD
CXXFLAGS = -O2 -MMD
all: old first.o cxx.o pause plain.o warned.o tuned.o stale.o $(LAST)
\t$(MAKE) -C lib CXXFLAGS='$(CXXFLAGS)'
tuned.o: CFLAGS += -DTUNED
cxx.o: first.cc ; $(CXX) $(CXXFLAGS) -c -o $@ $<
old: ; echo '#define VALUE 1' >value.h
pause: ; ${PAUSE}; echo '#define VALUE 2' >value.h
`

const LIBTOOL_PROJECT = {
  libtool:
    'shift; folder=$(dirname $5)/.libs; mkdir -p $folder; $1 $2 $3 -fPIC -o $(realpath --relative-to=. $folder)/$(basename $5 .lo).o',
  Makefile: `all: clean first.lo pause lib/inner.lo plain.o
%.lo: %.c ; sh libtool --mode=compile $(CC) -c $< -o $@
clean: ; rm -rf lib/.libs
pause: ; ${PAUSE}; test ! -e lib/.libs
`,
}

function projectOf(context: TestContext, files: Readonly<Record<string, string>>): string {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'hg-look-ahead-')))
  context.after(() => rmSync(cwd, { recursive: true }))
  for (const [name, text] of Object.entries({ ...SOURCES, ...files })) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    // No other test's results may be in the cache.
    const own = `const char *of_${name.replace(/\W/g, '_')} = "${context.name}";`
    writeFileSync(join(cwd, name), /\.cc?$/.test(name) ? `${text}\n${own}\n` : text)
  }
  return cwd
}

for (const way of ['trees', 'text'] as const) {
  suite(`a serial build whose worker takes ${way}`, () => {
    let mesh: OracleMesh
    let env: Readonly<Record<string, string>>
    before(async () => {
      mesh = await startOracleMesh(way)
      env = { ...machineEnvironment(), ...mesh.env, HG_MDNS: 'off' }
    })
    after(() => mesh.stop())

    /** Builds with and without hgbuild, compares all, and returns the latter. */
    const compared = async (cwd: string, words: readonly string[], guesses: number) => {
      const plain = await pausedBuild(words, { cwd, env })
      const ours = await pausedBuild([...HGBUILD, ...words], { cwd, env, guesses })
      assert.deepEqual(ours.ending, plain.ending)
      return ours
    }

    /** The client's totals, last jobs and log, which show what became of its guesses. */
    const history = async () => {
      const jobs = await runCommand([HG, 'jobs', '--last', '7', '--json'], { env })
      const log = await runCommand([HG, 'node', 'logs'], { env })
      return [JSON.stringify(await guessTotals(env)), jobs.stdout, log.stdout].join('\n')
    }

    test("guesses libtool's calls before it has made their directory, and the commands without libtool", async (t) => {
      const cwd = projectOf(t, { ...LIBTOOL_PROJECT, 'lib/inner.c': 'int inner;' })
      const { ending, used } = await compared(cwd, ['make'], 2)
      assert.deepEqual([ending.exitCode, used], [0, 2], ending.stderr)
    })

    test("fails as it does without hgbuild if one of libtool's C++ sources has an error", async (t) => {
      const Makefile = LIBTOOL_PROJECT.Makefile.replace('lib/inner.lo plain.o', 'lib/deep.lo lib/broken.lo')
        .replace('%.c ', '%.cc ')
        .replace('$(CC)', '$(CXX)')
      const cwd = projectOf(t, { ...LIBTOOL_PROJECT, Makefile, 'lib/broken.cc': 'int broken = typo;' })
      const { ending, used } = await compared(cwd, ['make'], 2)
      assert.deepEqual([ending.exitCode, used], [2, 1], ending.stderr)
    })

    test('is looked ahead from its makefiles, and no guess writes into the project or outlives a header', async (t) => {
      const cwd = projectOf(t, { Makefile: MAKEFILE, 'lib/Makefile': 'all: deep.o' })
      const { ending, early, used } = await compared(cwd, ['make'], 5)
      assert.equal(ending.exitCode, 0, ending.stderr)
      assert.deepEqual(
        early.filter((name) => !/^(?:first|cxx)\./.test(name)),
        [],
      )
      // In preprocessed mode, warnings come from the local compiler.
      assert.ok(used >= (way === 'trees' ? 4 : 3), `${used} guesses were used\n${await history()}`)
      assert.deepEqual((await pausedBuild([...HGBUILD, 'make'], { cwd, env })).ending, ending, 'from the cache')
    })

    test('fails as it does without hgbuild if a guessed source has an error', async (t) => {
      const cwd = projectOf(t, { Makefile: MAKEFILE, 'lib/Makefile': 'all: deep.o' })
      const { ending } = await compared(cwd, ['make', 'CC=gcc', 'LAST=broken.o'], 6)
      assert.deepEqual([ending.exitCode, ending.stderr.match(/error: /g)?.length], [2, 1])
    })

    if (way === 'text') return
    for (const generator of ['Unix Makefiles', 'Ninja']) {
      test(`is looked ahead from CMake's files for ${generator}`, async (t) => {
        const lists = `cmake_minimum_required(VERSION 3.13)
project(p CXX)
add_library(one OBJECT first.cc)
add_custom_target(pause COMMAND sh pause.sh WORKING_DIRECTORY \${CMAKE_SOURCE_DIR})
add_dependencies(pause one)
add_subdirectory(lib)`
        const inner = `add_library(two OBJECT deep.cc other.cc)
target_compile_definitions(two PRIVATE TEXT="a b")
add_dependencies(two pause)
add_library(extra OBJECT EXCLUDE_FROM_ALL other.cc)`
        const files = { 'CMakeLists.txt': lists, 'lib/CMakeLists.txt': inner, 'pause.sh': PAUSE }
        const cwd = projectOf(t, { ...files, 'lib/other.cc': 'auto text = TEXT;' })
        await mustRun(['cmake', '-B', 'out', '-G', generator], { cwd, env })
        const words = ['cmake', '--build', 'out', '-j1']
        const ours = await pausedBuild([...HGBUILD, ...words], { cwd, env, guesses: 2 })
        const plain = await pausedBuild(words, { cwd, env })
        assert.deepEqual([ours.ending.files, ours.used], [plain.ending.files, 2])
      })
    }

    test('guesses no source that was compiled with --no-remote, until a build has compiled it without', async (t) => {
      const Makefile = `all: first.o pause plain.o unity.o tuned.o\npause: ; ${PAUSE}; false\n`
      const cwd = projectOf(t, { Makefile, 'unity.c': '#include "plain.c"' })
      const why = async (name: string) => (await runCommand([HG, 'why', join(cwd, name)], { cwd, env })).stdout
      await mustRun([...HGBUILD, '--no-remote', 'gcc', '-shared', './plain.c', 'warned.c'], { cwd, env })
      await pausedBuild([...HGBUILD, 'make'], { cwd, env, guesses: 1 })
      assert.match(await why('tuned.c'), /^No build compiled .*\nCompiled ahead: sent to worker/)
      for (const name of ['plain.c', 'unity.c']) assert.doesNotMatch(await why(name), /guess/)
      await mustRun([...HGBUILD, 'gcc', '-S', 'plain.c'], { cwd, env })
      await pausedBuild([...HGBUILD, 'make', '-B', 'CFLAGS=-O1'], { cwd, env, guesses: 3 })
      assert.match(await why('plain.c'), /Compiled ahead: sent/)
    })

    // The second compile runs untouched, so the node does not learn its headers.
    for (const option of ['-O1', '-fsyntax-only']) {
      test(`guesses no file that only a private compile with ${option} has read`, async (t) => {
        const cwd = projectOf(t, {
          Makefile: `all: first.o pause table.o demo.o tuned.o\npause: ; ${PAUSE}; false\n`,
          'licence.c': '#include "table.c"\n#include "lib/key.h"',
          'table.c': 'int table;',
          'demo.c': '#include "lib/key.h"',
          'lib/key.h': 'extern int key;',
        })
        const isGuessed = async (name: string) =>
          /Compiled ahead: sent/.test((await runCommand([HG, 'why', join(cwd, name)], { cwd, env })).stdout)
        const guessed = () => Promise.all(['table.c', 'demo.c', 'tuned.c'].map(isGuessed))
        await mustRun([...HGBUILD, '--no-remote', 'gcc', option, '-c', 'licence.c'], { cwd, env })
        await mustRun([...HGBUILD, 'gcc', '-S', 'tuned.c'], { cwd, env })
        await pausedBuild([...HGBUILD, 'make'], { cwd, env, guesses: 1 })
        assert.deepEqual(await guessed(), [false, false, true])
        await mustRun([...HGBUILD, 'gcc', '-S', 'licence.c'], { cwd, env })
        await pausedBuild([...HGBUILD, 'make', '-B', 'CFLAGS=-O1'], { cwd, env, guesses: 3 })
        assert.deepEqual(await guessed(), [true, true, true])
      })
    }

    test('of a script is looked ahead from the recipes of another worktree', async (t) => {
      const script = `gcc -c first.c; ${PAUSE}; gcc -DTUNED -c tuned.c; gcc -O1 -c plain.c`
      await pausedBuild([...HGBUILD, 'sh', '-c', script], { cwd: projectOf(t, {}), env })
      const edited = Object.fromEntries(['first', 'tuned', 'plain'].map((name) => [`${name}.c`, `int new_${name};`]))
      assert.equal((await compared(projectOf(t, edited), ['sh', '-c', script], 2)).used, 2)
    })
  })
}
