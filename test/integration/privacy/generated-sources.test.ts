import assert from 'node:assert/strict'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { MARKER_NAME } from '../../../src/execution/privacy/marker.ts'
import { mustRun } from '../../lab/command.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { programsMissing } from '../../lab/support.ts'
import { writeFile } from '../clang-tidy/project.ts'
import { machineEnvironment, type OracleMesh, startOracleMesh } from '../oracle/oracle-mesh.ts'
import { filesBelow, plantedIn } from './planted-text.ts'

const BIN = join(import.meta.dirname, '../../../bin')
const CMAKE = 'cmake_minimum_required(VERSION 3.13)\nproject(p C)\n'
const CONFIGURED = `${CMAKE}configure_file(plan.in plan.c)\nadd_library(p OBJECT \${CMAKE_BINARY_DIR}/plan.c)`
const CUSTOM = `${CMAKE}add_custom_command(OUTPUT plan.c COMMAND cp \${CMAKE_SOURCE_DIR}/../src/plan.in plan.c)
add_library(p OBJECT plan.c)`
const RULE = 'plan.o: plan.c\nplan.c: plan.in ; cp $< $@\n'
const copying = (from: string) => `plan.o: plan.c\nplan.c: ; cp ${from} $@\n`

/** Each build runs in `build`, and makes `plan.c` from `src/plan.in`. No compile names a path in `src`. */
const BUILDS: Record<string, { readonly files: Record<string, string>; readonly script: string }> = {
  'configure_file, with make': { files: { 'src/CMakeLists.txt': CONFIGURED }, script: 'cmake ../src && hgbuild make' },
  'configure_file, with ninja, from another directory': {
    files: { 'src/CMakeLists.txt': CONFIGURED },
    script: 'cmake -G Ninja ../src && cd .. && hgbuild cmake --build build',
  },
  'a custom command of another project, with make': {
    files: { 'other/CMakeLists.txt': CUSTOM },
    script: 'cmake ../other && hgbuild make',
  },
  'a custom command of another project, with hgbuild as the launcher': {
    files: { 'other/CMakeLists.txt': CUSTOM },
    script: 'cmake -G Ninja -DCMAKE_C_COMPILER_LAUNCHER=hgbuild ../other && ninja',
  },
  Meson: {
    files: {
      'src/meson.build': `project('p', 'c')
static_library('p', configure_file(input: 'plan.in', output: 'plan.c', copy: true), implicit_include_directories: false)`,
    },
    script: 'CC=gcc meson setup . ../src && hgbuild ninja', // Without CC, it would use an installed sccache.
  },
  autoconf: {
    files: {
      'src/configure.ac': 'AC_INIT([p], [1])\nAC_CONFIG_FILES([Makefile plan.c:plan.in])\nAC_OUTPUT\n',
      'src/Makefile.in': 'srcdir = @srcdir@\nall: plan.o\n',
    },
    script: '(cd ../src && autoconf) && ../src/configure && hgbuild make',
  },
  VPATH: { files: { 'build/Makefile': `VPATH = ../other:../src\n${RULE}` }, script: 'hgbuild make' },
  'VPATH in the environment': { files: { 'build/Makefile': RULE }, script: 'VPATH=../src hgbuild make' },
  'make -f': {
    files: { 'src/rules': copying('$(dir $(MAKEFILE_LIST))plan.in') },
    script: 'hgbuild make -f ../src/rules',
  },
  'make -f, with hgbuild only before the compiler': {
    files: { 'src/rules': copying('$(dir $(MAKEFILE_LIST))plan.in') },
    script: 'make -f ../src/rules CC="hgbuild gcc"',
  },
  'variables of an included makefile and of the environment': {
    files: {
      'build/Makefile': `include paths\n${copying('$(TOP)/$(PART)/plan.in')}`,
      'build/paths': 'TOP := $(CURDIR)/..',
    },
    script: 'PART=src hgbuild make',
  },
  'a sub-make that compiles nothing': {
    files: {
      'build/Makefile': 'plan.o: plan.c\nplan.c: ; $(MAKE) -C tools\n',
      'build/tools/Makefile': 'all: ; cd ../.. && cp src/plan.in build/plan.c\n',
    },
    script: 'hgbuild make',
  },
  'a wildcard': { files: { 'build/Makefile': copying('$(wildcard ../*/plan.in)') }, script: 'hgbuild make' },
  'a link': { files: { 'build/Makefile': RULE }, script: 'ln -s ../src/plan.in . && hgbuild make' },
  'a script': {
    files: { 'build/run': 'cp "$(dirname "$0")/../src/plan.in" plan.c && gcc -c plan.c' },
    script: 'hgbuild sh run',
  },
}

const skip =
  (process.platform !== 'linux' && 'only Linux shows the command of a parent process') ||
  programsMissing('gcc', 'cmake', 'ninja', 'meson', 'autoconf')

suite('a source that is generated from a marked directory stays, and from any other goes to the peer', { skip }, () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg generated-')))
  const plainRoot = realpathSync(mkdtempSync(join(tmpdir(), 'hg-generated-')))
  let mesh: OracleMesh
  before(async () => {
    mesh = await startOracleMesh('trees')
  })
  after(async () => {
    await mesh.stop()
    for (const each of [root, plainRoot]) rmSync(each, { recursive: true, force: true })
  })

  for (const [at, [name, { files, script }]] of Object.entries(BUILDS).entries()) {
    test(name, async () => {
      const text = (prefix: string) => `${prefix}_${String.fromCharCode(97 + at)}_`
      const env = { ...machineEnvironment(), ...mesh.env, PATH: `${BIN}:${process.env['PATH']}` }
      for (const prefix of ['SECRET', 'OPEN']) {
        // CMake writes absolute paths, in which it has to escape blanks.
        const cwd = mkdtempSync(join(script.startsWith('cmake') ? root : plainRoot, 'project-'))
        // A marked directory that the build does not name makes no difference.
        const marker = `${prefix === 'SECRET' ? 'src' : 'build/unused'}/${MARKER_NAME}`
        const all = { ...files, [marker]: '', 'build/.keep': '', 'src/plan.in': `char plan[] = "${text(prefix)}";\n` }
        for (const [path, contents] of Object.entries(all)) writeFile(cwd, path, contents)
        const fallback = { HG_FALLBACK: prefix === 'OPEN' && !script.includes('LAUNCHER') ? 'off' : 'on' }
        await mustRun(['sh', '-c', script], { cwd: join(cwd, 'build'), env: { ...env, ...fallback } })
      }
      await flushNodes(mesh)
      const received = new Set(filesBelow(mesh.homes[1] ?? '').flatMap(plantedIn))
      assert.deepEqual([received.has(text('SECRET')), received.has(text('OPEN'))], [false, true])
    })
  }
})
