import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { suite, type TestContext, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { type Sha256Hex, sha256 } from '../../src/base/data/digest.ts'
import { systemRandom } from '../../src/base/random.ts'
import { CompilersFolder } from '../../src/cli/wrappers/compilers-folder.ts'
import type { LauncherProgram } from '../../src/cli/wrappers/programs-in-path.ts'
import { runTool } from './gateway/run-tool.ts'
import { startSccache } from './sccache-server.ts'
import { undo } from './undo.ts'

// Tools that keep compiles by the compiler they call, between which and the compiler stands a name of ours. No node runs.

const DIST = join(import.meta.dirname, '../../dist')
const LAUNCHER: LauncherProgram = { file: join(DIST, 'launcher') }

function missing(tool: string): string | false {
  return spawnSync(tool, ['--version']).status === 0 ? false : `${tool} is not installed`
}

suite('behind the launcher', () => {
  for (const check of ['mtime', 'content']) {
    test(`ccache with compiler_check=${check} tells compilers apart`, { skip: missing('ccache') }, async (t) => {
      const project = new Project(t, { CCACHE_COMPILERCHECK: check })
      await project.tellsApart('ccache', 'cc')
    })

    test(`ccache with compiler_check=${check} under a compiler's name, too`, {
      skip: missing('ccache'),
    }, async (t) => {
      const project = new Project(t, { CCACHE_COMPILERCHECK: check })
      const found = spawnSync('which', ['ccache'], { encoding: 'utf8' }).stdout.trim()
      mkdirSync(join(project.folder, 'masquerade'))
      symlinkSync(found, join(project.folder, 'masquerade/cc'))
      project.wrappers = join(project.folder, 'masquerade')
      // Here ccache sees the real compilers, as it does without hgbuild, and needs their times to differ.
      if (check === 'mtime') utimesSync(join(project.folder, 'other/cc'), 1, 1)
      await project.tellsApart('cc')
    })
  }

  test('sccache tells compilers apart', { skip: missing('sccache') }, async (t) => {
    const project = new Project(t, await startSccache(t))
    await project.tellsApart('sccache', 'cc')
  })

  test('a path that was written down leads to the same compiler under another PATH', async (t) => {
    const project = new Project(t, {})
    const [, folder = ''] = project.prepare('other').split(delimiter)
    for (const PATH of [project.prepare('one'), process.env['PATH'] ?? '']) {
      assert.equal(await project.compile([`${folder}/cc`], { PATH }), await project.plainly('other'))
    }
  })
})

/** Folders `one` and `other`, whose compilers of the same name, size and time make different objects of a source. */
class Project {
  readonly folder: string
  readonly cwd: string
  readonly env: Readonly<Record<string, string>>
  /** Stands in PATH before the compilers. */
  wrappers = ''

  constructor(t: TestContext, env: Readonly<Record<string, string>>) {
    this.folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-apart-')))
    undo(t, () => rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 }))
    this.cwd = this.folder
    const inside = (name: string) => join(this.folder, name)
    this.env = {
      HOME: this.folder,
      HG_HOME: inside('home'),
      CCACHE_DIR: inside('ccache'),
      ...env,
    }
    writeFileSync(inside('a.c'), 'int a;\n')
    for (const [name, option] of Object.entries({ one: '-g1', other: '-g3' })) {
      mkdirSync(inside(name))
      this.#write(name, option, 1_000_000_000)
    }
  }

  #write(name: string, option: string, time: number): void {
    const compiler = join(this.folder, name, 'cc')
    writeFileSync(compiler, `#!/bin/sh\nexec gcc ${option} "$@"\n`)
    chmodSync(compiler, 0o755)
    utimesSync(compiler, time, time)
  }

  /** Twice each, so that the second is what was kept of the first; and once more after an upgrade. */
  async tellsApart(...words: readonly string[]): Promise<void> {
    for (const name of ['one', 'other', 'one', 'other']) await this.#keepsTo(name, words)
    this.#write('one', '-g2', 1_100_000_000)
    await this.#keepsTo('one', words)
  }

  async #keepsTo(name: string, words: readonly string[]): Promise<void> {
    assert.equal(await this.compile(words, { PATH: this.prepare(name) }), await this.plainly(name), name)
  }

  /** As `hgbuild` would at the start of a build. */
  prepare(name: string): string {
    const components = { clock: systemClock, random: systemRandom }
    const compilers = new CompilersFolder(components, {
      stateDirectory: join(this.folder, 'home'),
      launcher: LAUNCHER,
    })
    return compilers.prepare(this.pathOf(name))
  }

  pathOf(name: string): string {
    return [this.wrappers, join(this.folder, name), process.env['PATH']].filter((each) => each !== '').join(delimiter)
  }

  plainly(name: string): Promise<Sha256Hex> {
    return this.compile([join(this.folder, name, 'cc')], {})
  }

  /** What its object is. */
  async compile(words: readonly string[], env: Readonly<Record<string, string>>): Promise<Sha256Hex> {
    const object = join(this.folder, 'a.o')
    rmSync(object, { force: true })
    await runTool([...words, '-c', 'a.c', '-o', 'a.o'], { cwd: this.folder, env: { ...this.env, ...env } })
    return sha256(readFileSync(object))
  }
}
