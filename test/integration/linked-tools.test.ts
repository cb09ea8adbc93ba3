import assert from 'node:assert/strict'
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { systemRandom } from '../../src/base/random.ts'
import { CompilersFolder } from '../../src/cli/wrappers/compilers-folder.ts'
import type { LauncherProgram } from '../../src/cli/wrappers/programs-in-path.ts'
import { describeResult, runCommand } from '../lab/command.ts'
import { undo } from './undo.ts'

// Builds that link or copy the tools they find in PATH, and later use only those. Under `hgbuild` they find our wrappers; what comes of a
// compile must be what it is without us, whatever is left of us by then. No node runs.

const DIST = join(import.meta.dirname, '../../dist')

const WAYS: Readonly<Record<string, string>> = {
  'symbolic links': 'ln -s "$found" "$1/$tool"',
  // Only the wrappers are linked. A link would change the ctime of the system's assembler, which other tests use.
  'hard links': 'case $tool in gcc|g++) ln -L "$found" "$1/$tool" ;; *) cp "$found" "$1/$tool" ;; esac',
  copies: 'cp "$found" "$1/$tool"',
  'scripts that call them': 'printf "#!/bin/sh\\nexec %s \\"\\$@\\"\\n" "$found" >"$1/$tool"; chmod +x "$1/$tool"',
}
/** $1 the folder that gets them; behind it their names. */
const COLLECT = (how: string) => `
mkdir "$1"
for tool in "$@"; do [ "$tool" = "$1" ] || { found=$(command -v "$tool"); ${how}; }; done`

const LEFT: Readonly<Record<string, (project: Project) => void>> = {
  'all that there was': () => undefined,
  'no state folder': ({ home }) => rmSync(home, { recursive: true, force: true }),
  'no package': ({ dist }) => rmSync(dist, { recursive: true }),
}

suite('tools found under hgbuild', () => {
  for (const [way, how] of Object.entries(WAYS)) {
    for (const [left, leave] of Object.entries(LEFT)) {
      test(`as ${way} compile with ${left} left`, async (t) => {
        const project = new Project(t)
        await project.run(COLLECT(how), project.prepare(), 'tools', 'gcc', 'g++', 'as', 'sh')
        leave(project)
        await project.compiles('gcc', join(project.folder, 'tools'))
        await project.compiles('g++', join(project.folder, 'tools'))
      })
    }
  }

  test('are found again by another hgbuild, and lead to the compilers themselves', async (t) => {
    const project = new Project(t)
    const tools = join(project.folder, 'tools')
    await project.run(COLLECT(WAYS['symbolic links'] ?? ''), project.prepare(), 'tools', 'gcc', 'as', 'sh')
    await project.compiles('gcc', project.prepare(tools, 'another'))
    rmSync(project.home, { recursive: true, force: true })
    rmSync(`${project.home}-compilers`, { recursive: true })
    await project.run('[ ! -e tools/gcc ]', '/usr/bin:/bin') // Else this would show nothing.
  })

  test('do under another name what the compiler does under that', async (t) => {
    const project = new Project(t)
    await project.run(
      'mkdir tools; ln -s "$(command -v as)" "$(command -v gcc)" tools; ln -s gcc tools/cc; ln -s cc tools/x86_64-cc',
      project.prepare(),
    )
    await project.compiles('cc', join(project.folder, 'tools'))
    await project.compiles('x86_64-cc', join(project.folder, 'tools'))
  })
})

test('clang goes by the name that its wrapper is linked to', {
  skip: !existsSync('/usr/bin/clang') && 'no clang',
}, async (t) => {
  const project = new Project(t)
  await project.run('mkdir tools; ln -s "$(command -v clang)" tools/aarch64-linux-gnu-clang', project.prepare())
  await project.run('tools/aarch64-linux-gnu-clang -c a.c -o a.o', '/usr/bin:/bin')
  const ELF_MACHINE = 18
  const EM_AARCH64 = 183
  assert.equal(readFileSync(join(project.folder, 'a.o')).readUInt16LE(ELF_MACHINE), EM_AARCH64)
})

test('a wrapper that knows nothing any more is the compiler of its name in the usual places', async (t) => {
  const project = new Project(t)
  mkdirSync(join(project.folder, 'tools'))
  copyFileSync(join(project.dist, 'launcher'), join(project.folder, 'tools/gcc'))
  copyFileSync('/usr/bin/as', join(project.folder, 'tools/as'))
  await project.compiles('gcc', join(project.folder, 'tools'))
})

/** A folder with a source, a package and a state folder. */
class Project {
  readonly folder: string
  readonly home: string
  readonly dist: string
  readonly #launcher: LauncherProgram

  constructor(t: TestContext) {
    this.folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-tools-')))
    undo(t, () => rmSync(this.folder, { recursive: true, force: true }))
    this.home = join(this.folder, 'home')
    this.dist = join(this.folder, 'package/dist')
    cpSync(DIST, this.dist, { recursive: true })
    writeFileSync(join(this.folder, 'a.c'), 'int a;\n')
    this.#launcher = { file: join(this.dist, 'launcher') }
  }

  /** The PATH of a build under `hgbuild`. */
  prepare(path = process.env['PATH'] ?? '/usr/bin:/bin', home = 'home'): string {
    const components = { clock: systemClock, random: systemRandom }
    const init = { stateDirectory: join(this.folder, home), launcher: this.#launcher }
    return new CompilersFolder(components, init).prepare(path)
  }

  async run(script: string, PATH: string, ...words: readonly string[]): Promise<void> {
    const env = { PATH, HOME: this.folder, HG_HOME: this.home }
    const result = await runCommand(['/bin/sh', '-c', script, 'sh', ...words], { cwd: this.folder, env })
    assert.equal(result.exitCode, 0, describeResult(result))
  }

  /** With nothing but this PATH a compiler makes the object that it makes without us, and is as silent. */
  async compiles(compiler: string, PATH: string): Promise<void> {
    const compile = ['-c', 'a.c', '-o', 'a.o']
    const without = await runCommand(['/usr/bin/gcc', ...compile], { cwd: this.folder, env: {} })
    assert.equal(without.exitCode, 0, describeResult(without))
    const expected = readFileSync(join(this.folder, 'a.o'))
    rmSync(join(this.folder, 'a.o'))
    const ours = ['/usr/bin/env', '-i', `PATH=${PATH}`, compiler, ...(compiler === 'g++' ? ['-xc'] : []), ...compile]
    const { exitCode, stdout, stderr } = await runCommand(ours, { cwd: this.folder })
    assert.deepEqual({ exitCode, stdout, stderr }, { exitCode: 0, stdout: '', stderr: '' }, PATH)
    assert.ok(expected.equals(readFileSync(join(this.folder, 'a.o'))))
  }
}
