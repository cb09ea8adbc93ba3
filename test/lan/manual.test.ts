import assert from 'node:assert/strict'
import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { MANUAL_FILES } from '../../scripts/contents.ts'
import { describeResult } from '../lab/command.ts'
import type { Host } from '../lab/host.ts'
import { bringKnownCompilers, keepKnownCompilers } from '../lab/known-compilers.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { makeStranger } from '../lab/mesh-member.ts'
import { nodesReady } from '../lab/nodes.ts'
import { labMissing } from '../lab/support.ts'
import { typeCommand } from '../lab/typed-command.ts'
import { missingPrograms } from '../setup/install-packages.ts'

// Runs the commands of docs/tutorial.md and docs/recipes.md. The installation has its own test, installed.test.ts.

const ROOT = join(import.meta.dirname, '../..')
const INVITATION = /\b\w{4}(?:-\w{4}){3}\b/g

/** The laptop has no slots, so that where a file is compiled does not depend on speed. */
const SETTINGS = { laptop: { HG_NAME: 'laptop', HG_SLOTS: '0' }, desktop: { HG_NAME: 'desktop', HG_SLOTS: '8' } }

/** Build files of each system for one small library. */
const PROJECT = {
  Makefile: 'answer.o: answer.c\ndefconfig:\n',
  SConstruct: "Object('answer.c')\n",
  'build.ninja': 'rule cc\n  command = cc -c $in -o $out\nbuild answer.o: cc answer.c\n',
  'CMakeLists.txt': 'cmake_minimum_required(VERSION 3.17)\nproject(answer C)\nadd_library(answer answer.c)\n',
  'meson.build': "project('answer', 'c')\nstatic_library('answer', 'answer.c')\n",
  'configure.ac': 'AC_INIT([answer], [1])\nAC_PROG_CC\nAC_CONFIG_FILES([Makefile])\nAC_OUTPUT\n',
  'Makefile.in': 'CC = @CC@\nCFLAGS = @CFLAGS@\nanswer.o: answer.c\n',
}

const absent = missingPrograms({
  meson: 'meson',
  scons: 'scons',
  autoconf: 'autoconf',
  cmake: 'cmake',
  ninja: 'ninja-build',
  ccache: 'ccache',
  clang: 'clang',
})

suite('the manual', { skip: labMissing() }, () => {
  let lab: Lab
  before(() => {
    lab = createLab({ hosts: 2 })
    for (const host of lab.hosts) {
      bringKnownCompilers(host.home)
      makeStranger(host.home)
    }
  })
  after(() => lab.destroy())

  const hostOf = (machine: keyof typeof SETTINGS): Host => lab.host(machine === 'laptop' ? 1 : 2)
  const run = async (machine: keyof typeof SETTINGS, script: string, cwd = hostOf(machine).folder, env = {}) => {
    const options = { cwd, env: { ...SETTINGS[machine], ...env } }
    const result = await hostOf(machine).run(['sh', '-ec', `exec 2>&1\n${script}`], options)
    assert.equal(result.exitCode, 0, describeResult(result))
    return result.stdout
  }
  /** Enters the code if there is one already. */
  const startAtTerminal = async (machine: keyof typeof SETTINGS, command: string, code: string) => {
    const terminal = typeCommand(hostOf(machine), command, SETTINGS[machine])
    if (code !== '') await terminal.shows(/code shown on/).then(() => terminal.type(code))
    assert.equal((await terminal.ended).exitCode, 0, terminal.screen())
    return terminal.screen()
  }
  const meshIsReady = async () => {
    await nodesReady(...lab.hosts.map(({ home }) => home))
    keepKnownCompilers(hostOf('desktop').home)
  }

  test('the commands of the tutorial print what it shows', async () => {
    const folders = { laptop: hostOf('laptop').folder, desktop: hostOf('desktop').folder }
    const installed = join(folders.laptop, '.local/lib/node_modules/hybridgrid')
    for (const file of globSync(MANUAL_FILES, { cwd: ROOT })) cpSync(join(ROOT, file), join(installed, file))
    const sessions = blocksOf('tutorial.md').filter(({ language }) => language === 'console')
    const steps = sessions.flatMap(({ text }) => text.split(/^(?=\w+\$ )/m))
    assert.ok(steps.some((step) => step.includes('15 on desktop')))
    let code = ''
    for (const step of steps) {
      const [, machine, command = '', shown = ''] = /^(\w+)\$ (.*)\n([\s\S]*)/.exec(step) ?? []
      assert.ok(machine === 'laptop' || machine === 'desktop', step)
      if (command.startsWith('cd ')) {
        folders[machine] = join(folders[machine], command.slice('cd '.length))
        continue
      }
      const strict = command.startsWith('hgbuild ') ? { HG_FALLBACK: 'off' } : {}
      const printed = command.startsWith('hg node start')
        ? await startAtTerminal(machine, command, code)
        : await run(machine, command.replace('~', '.'), folders[machine], strict)
      // Whether this line appears depends only on how long the node takes to start.
      const lasting = printed.replace(/^waiting for the node \(process \d+\) to become ready.*\n/m, '')
      assert.match(shapeOf(lasting), patternOf(shown), `${command} printed:\n${printed}`)
      code = printed.match(INVITATION)?.[0] ?? code
      if (printed.includes('has joined')) await meshIsReady()
    }
  })

  test('each recipe compiles on the other machine', {
    skip: absent.length > 0 && `not installed: ${absent}`,
  }, async (t) => {
    await run('desktop', 'hg node start --detach')
    await meshIsReady()
    const blocks = blocksOf('recipes.md')
    const files = blocks.flatMap(({ file, text }) => (file === undefined ? [] : [[file, text] as const]))
    const recipes = blocks.filter(({ file }) => file === undefined)
    assert.ok(recipes.length > 0)
    for (const [number, { text }] of recipes.entries()) {
      await t.test(text.trim().replaceAll('\n', '; '), async () => {
        const cwd = join(hostOf('laptop').folder, `recipe-${number}`)
        mkdirSync(cwd)
        const source = ['answer.c', `int answer(void) { return ${number}; }\n`] as const // No cache has it.
        for (const [name, content] of [...Object.entries(PROJECT), ...files, source])
          writeFileSync(join(cwd, name), content)
        if (text.includes('./configure')) await run('laptop', 'rm Makefile; autoconf', cwd)
        const printed = await run('laptop', text, cwd)
        const why = await run('laptop', 'hg why answer.c', cwd)
        assert.match(why, /was compiled on desktop|Produced by: desktop/, `${printed}${why}`)
      })
    }
  })
})

/** The code blocks of a page. A block that names a file after its language is that file's content. */
function blocksOf(page: string) {
  const blocks = readFileSync(join(ROOT, 'docs', page), 'utf8').matchAll(/^```(\w+)(?: (\S+))?\n([\s\S]*?)^```$/gm)
  return Array.from(blocks, ([, language, file, text = '']) => ({ language, file, text }))
}

/** What differs between runs and machines, and what it is replaced with. */
const VARYING: readonly (readonly [RegExp, string])[] = [
  [INVITATION, 'CODE'],
  [/\b12D3\w+/g, 'ID'],
  [/\b(?:gcc|clang) [\d.]+ \(\S+\)/g, 'COMPILER'],
  [/ ok {2}.*/g, ' ok'], // The self-test's measurements.
  [/ · \d+ started early by compiling ahead/g, ''], // Whether a guess is in time depends on the machines' speed.
  [/\b(?:x64|arm64)\b/g, 'ARCH'],
  [/\b(?:worker|coordinator)\b/g, 'ROLE'],
  [/[\d.]+ m?s\b|(?<= )-(?= )/g, 'TIME'],
  [/\d+(?:[./:]\d+)+/g, 'NUMBER'],
  [/ +/g, ' '],
]

function shapeOf(output: string): string {
  return VARYING.reduce((text, [pattern, name]) => text.replace(pattern, name), output)
}

/** `…` stands for any text within a line. Alone on a line, it stands for any number of lines. */
function patternOf(shown: string): RegExp {
  const escaped = shapeOf(shown).replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  return new RegExp(`^${escaped.replace(/^…\n/gm, '(?:.*\n)*').replaceAll('…', '.*')}$`)
}
