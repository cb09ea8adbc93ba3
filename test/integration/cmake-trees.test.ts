import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { sha256 } from '../../src/base/data/digest.ts'
import { SLOW } from '../lab/slow-tests.ts'
import { BuildFolder } from './build-folder.ts'
import { startSccache } from './sccache-server.ts'
import { undo } from './undo.ts'
import { buildReleased, releasedMissing } from './versions/released-program.ts'

// Build trees that CMake makes under `hgbuild`: their compiles come to the node, and yet what the project writes names the compiler itself.

function missing(...tools: readonly string[]): string | false {
  const absent = tools.find((tool) => spawnSync(tool, ['--version']).status !== 0)
  if (absent !== undefined) return `${absent} is not installed`
  if (existsSync(join(import.meta.dirname, '../../dist/preload.so'))) return false
  return (
    spawnSync('sccache', ['--version']).status === 0 &&
    'with sccache and no preload library, CMake writes down our names'
  )
}

/** What the project makes of the compiler's name; the third is what tools for people read. */
const WRITTEN = ['tree/installed-cc', 'tree/sub/config.cmake', 'tree/compile_commands.json']

for (const [generator, tool] of [
  ['Ninja', 'ninja'],
  ['Unix Makefiles', 'make'],
] as const) {
  suite(`a build tree of CMake for ${tool}`, { skip: (tool === 'make' && SLOW) || missing('cmake', tool) }, () => {
    test('names the compilers that it would name without us, and compiles in the mesh', async (t) => {
      const project = new Project(t, generator)
      await project.run('cmake', '-S', '.', '-B', 'tree')
      const without = WRITTEN.map((file) => project.read(file))
      renameSync(join(project.path, 'tree'), join(project.path, 'without'))
      await project.hgbuild('cmake', '-S', '.', '-B', 'tree')
      assert.deepEqual(
        WRITTEN.map((file) => project.read(file)),
        without,
      )
      assert.match(await project.hgbuild('cmake', '--build', 'tree'), /: 2 compiles: /)
      project.edit()
      assert.match(await project.hgbuild(tool, '-C', 'tree'), /: 1 compile: /)
    })

    test('builds when nothing of us is left', async (t) => {
      const project = new Project(t, generator)
      await project.hgbuild('cmake', '-S', '.', '-B', 'tree')
      await project.forget()
      await project.run('cmake', '--build', 'tree')
      await project.run('tree/program')
    })

    test('compiles in the mesh what ccache does not know', { skip: missing('ccache') }, async (t) => {
      const project = new Project(t, generator)
      await project.hgbuild('cmake', '-S', '.', '-B', 'tree', '-DCMAKE_C_COMPILER_LAUNCHER=ccache')
      assert.match(await project.hgbuild('cmake', '--build', 'tree'), /: 2 compiles: /)
      await project.run('cmake', '--build', 'tree', '--target', 'clean')
      assert.match(await project.hgbuild('cmake', '--build', 'tree'), /: no compiles /, 'ccache knows them')
    })

    test('names the real compilers behind sccache, too, and compiles in the mesh', {
      skip: missing('sccache'),
    }, async (t) => {
      const project = new Project(t, generator, { ...(await startSccache(t)), CMAKE_C_COMPILER_LAUNCHER: 'sccache' })
      const made = () => [...WRITTEN, 'tree/program'].map((file) => sha256(readFileSync(join(project.path, file))))
      await project.hgbuild('cmake', '-S', '.', '-B', 'tree')
      assert.match(await project.hgbuild('cmake', '--build', 'tree'), /: 2 compiles: /)
      const ours = made()
      rmSync(join(project.path, 'tree'), { recursive: true })
      await project.run('cmake', '-S', '.', '-B', 'tree')
      await project.run('cmake', '--build', 'tree')
      assert.deepEqual(ours, made())
    })

    test('that was made without us stays as it is when CMake runs again', async (t) => {
      const project = new Project(t, generator)
      await project.run('cmake', '-S', '.', '-B', 'tree')
      await project.run('cmake', '--build', 'tree')
      project.write('CMakeLists.txt', `${project.read('CMakeLists.txt')}message(STATUS again)\n`)
      const words = await project.hgbuild(tool, '-C', 'tree')
      assert.match(words, /-- again/)
      assert.doesNotMatch(words, /Building C object/)
    })
  })
}

test('a build tree that the released version made goes on, with the mesh and without', {
  skip: missing('cmake', 'ninja') || releasedMissing(),
}, async (t) => {
  const released = await buildReleased()
  undo(t, () => rmSync(released, { recursive: true, force: true }))
  const project = new Project(t, 'Ninja')
  await project.run(join(released, 'bin/hgbuild'), '--quiet', 'cmake', '-S', '.', '-B', 'tree')
  await project.run(join(released, 'bin/hgbuild'), '--quiet', 'ninja', '-C', 'tree')
  await project.run(join(released, 'bin/hg'), 'node', 'stop')
  rmSync(released, { recursive: true })
  assert.match(await project.hgbuild('ninja', '-C', 'tree'), /no work to do/)
  project.edit()
  assert.match(await project.hgbuild('ninja', '-C', 'tree'), /: 1 compile: /)
  project.edit()
  await project.run('ninja', '-C', 'tree')
})

/** A program of two sources whose project writes down its compiler. */
class Project extends BuildFolder {
  #edits = 0

  constructor(t: TestContext, generator: string, env: Readonly<Record<string, string>> = {}) {
    super(t, SOURCES, { CMAKE_GENERATOR: generator, CMAKE_EXPORT_COMPILE_COMMANDS: 'ON', ...env })
  }

  edit(): void {
    this.#edits += 1
    this.write('sub/one.c', `int one(void) { return 1; }\nint edit = ${this.#edits};\n`)
  }
}

const SOURCES: Readonly<Record<string, string>> = {
  'CMakeLists.txt': `cmake_minimum_required(VERSION 3.16)
project(example C)
configure_file(installed-cc.in installed-cc @ONLY)
add_subdirectory(sub)
add_executable(program main.c)
target_link_libraries(program one)
`,
  'installed-cc.in': '#!/bin/sh\nexec @CMAKE_C_COMPILER@ "$@"\n',
  'main.c': 'int one(void);\nint main(void) { return one() - 1; }\n',
  'sub/CMakeLists.txt': `enable_language(CXX)
file(WRITE "\${CMAKE_CURRENT_BINARY_DIR}/config.cmake" "\${CMAKE_CXX_COMPILER} \${CMAKE_C_COMPILER_AR}\\n")
add_library(one one.c)
`,
  'sub/one.c': 'int one(void) { return 1; }\n',
}
