import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { PREDICTIONS_MAX } from '../../../../src/base/limits/speculation-limits.ts'
import { Forecast } from '../../../../src/look-ahead/speculation/forecast.ts'
import { MemoryFiles } from '../../base/memory-files.ts'
import { FOLDER, finished, POSIX, projectFiles } from './project-files.ts'

const PARTS = Array.from({ length: 400 }, (_, at) => `part${at}`)

/** Like Kbuild, it starts one makefile again and again, and tells it which directory to build. */
const TREE = {
  Makefile: `PARTS = ${PARTS.join(' ')}\nall: $(PARTS)\n$(PARTS): ; $(MAKE) -f build.mk dir=$@ built-in=1`,
  'build.mk': `${'HELPER := $(notdir $(dir)/x)\n'.repeat(500)}include $(dir)/list.mk\nall: $(OBJECTS:%=$(dir)/%)`,
  ...Object.fromEntries(
    PARTS.flatMap((part) => [
      [`${part}/list.mk`, 'OBJECTS = a.o b.o'],
      [`${part}/a.c`, ''],
      [`${part}/b.c`, ''],
    ]),
  ),
}

function build(contents: Record<string, string>, { words = ['make'], variables = ['PATH'] } = {}) {
  const files = new MemoryFiles()
  const access = projectFiles(contents, files)
  const read = new Set<string>()
  const buildFiles = {
    ...access,
    read(path: string, maxBytes: number) {
      read.add(path)
      return access.read(path, maxBytes)
    },
  }
  const forecast = new Forecast({ buildFiles }, { words, cwd: FOLDER, variables })
  const compile = (stem: string, { cwd = FOLDER, env = {} as Record<string, string> } = {}) => {
    const [source, output] = [`${stem}.c`, `${stem}.o`]
    const seen = new Map(Object.entries({ MAKELEVEL: '2', ...env }))
    finished(forecast.learn({ cwd, source, output, words: ['cc', '-c', '-o', output, source], env: seen }))
  }
  const predicted = () => finished(forecast.predictions(({ output }) => output))
  const partsRead = () => [...read].filter((path) => path.endsWith('list.mk')).length
  const left = (facts = { isMaybe: false }) =>
    forecast.compilesLeft(finished(forecast.predictions(({ basis }) => ({ basis, ...facts }))))
  return { files, compile, predicted, partsRead, left }
}

suite('of many sub-makes', POSIX, () => {
  test('one miss reads its own and a few that follow', () => {
    const { compile, predicted, partsRead } = build(TREE)
    compile('part300/a')
    assert.deepEqual(predicted().slice(0, 4), ['part300/a.o', 'part300/b.o', 'part301/a.o', 'part301/b.o'])
    assert.ok(partsRead() < PARTS.length / 4, `${partsRead()} were read`)
  })

  test('a whole build finds each compile predicted before it asks', () => {
    const { compile, predicted } = build(TREE)
    compile('part0/a')
    for (const part of PARTS.slice(1)) {
      assert.ok(predicted().includes(`${part}/b.o`), part)
      compile(`${part}/a`)
    }
  })

  test('those of other targets are not read for a call that nothing lists', () => {
    const { compile, partsRead } = build({ ...TREE, Makefile: `first: ; sh step.sh\n${TREE.Makefile}` })
    for (const stem of 'xyz') compile(stem)
    assert.equal(partsRead(), 0)
  })

  test('the one that leads to a call is read if a script started make', () => {
    const { compile, predicted, partsRead } = build(TREE, { words: ['./build.sh'] })
    compile('part300/a')
    assert.deepEqual([predicted(), partsRead()], [['part300/a.o', 'part300/b.o'], 1])
  })

  test('all are checked for privacy before a compilation database is used', () => {
    const entries = ['x.c', 'part399/a.c'].map((source) => ({ directory: FOLDER, command: `cc -c ${source}` }))
    const more = { 'part399/list.mk': 'export HG_REMOTE = off', 'compile_commands.json': JSON.stringify(entries) }
    assert.throws(() => build({ ...TREE, ...more }).compile('x'), { why: 'mentions-privacy' })
  })
})

suite('a makefile', POSIX, () => {
  const SOURCES = { 'a.c': '', 'b.c': '', 'c.c': '' }

  test('that restarts itself in another directory does not see what it exported there', () => {
    const Makefile = [
      'ifndef moved\nexport moved = 1\nall: ; $(MAKE) -C out -f ../Makefile',
      'else\nVPATH = ..\nall: a.o\nother: b.o\nall: group\ngroup: c.o\nendif',
    ].join('\n')
    const { compile, predicted } = build({ Makefile, 'out/a.c': '', 'out/b.c': '', 'out/c.c': '' })
    compile('a', { cwd: `${FOLDER}/out`, env: { moved: '1' } })
    assert.deepEqual(predicted(), ['a.o', 'c.o'])
  })

  test('gets the output of a command from the variable that it exports', () => {
    const Makefile =
      'export ARCH ?= $(shell ./guess)\nx86-objects = b.o\narm-objects = c.o\nall: a.o $($(ARCH)-objects)'
    const { compile, predicted } = build({ ...SOURCES, Makefile })
    compile('a', { env: { ARCH: 'arm' } })
    assert.deepEqual(predicted(), ['a.o', 'c.o'])
  })

  test('is read again once a file that it includes has been generated', () => {
    const { compile, predicted, files } = build({ ...SOURCES, Makefile: 'include config.mk\nall: a.o $(MORE)' })
    compile('a')
    files.write(`${FOLDER}/config.mk`, 'MORE = b.o c.o')
    compile('b')
    assert.deepEqual(predicted(), ['b.o', 'c.o', 'a.o'])
  })

  test('of a sub-make is read once it has been generated', () => {
    const contents = { ...SOURCES, 'lib/d.c': '', 'lib/e.c': '', Makefile: 'all: a.o ; $(MAKE) -C lib e.o d.o' }
    const { compile, predicted, files } = build(contents)
    compile('a')
    files.write(`${FOLDER}/lib/Makefile`, '')
    compile('e', { cwd: `${FOLDER}/lib` })
    assert.deepEqual(predicted(), ['e.o', 'd.o', 'a.o'])
  })
})

suite('the number of compiles', POSIX, () => {
  test('is known once all sub-makes have been read', () => {
    const { compile, left } = build(TREE)
    compile('part0/a')
    assert.equal(left(), undefined)
    for (const part of PARTS.slice(1, PARTS.length / 2)) compile(`${part}/a`)
    assert.equal(left(), 2 * PARTS.length)
    assert.equal(left({ isMaybe: true }), undefined, 'not if it depends on their headers')
  })

  test('includes those beyond the predictions', () => {
    const stems = Array.from({ length: PREDICTIONS_MAX + 500 }, (_, at) => `s${at}`)
    const Makefile = `all: ${stems.map((stem) => `${stem}.o`).join(' ')}`
    const { compile, left } = build({ Makefile, ...Object.fromEntries(stems.map((stem) => [`${stem}.c`, ''])) })
    compile('s0')
    assert.equal(left(), stems.length)
  })

  test('is not known if a script started make', () => {
    const { compile, left } = build(TREE, { words: ['./build.sh'] })
    compile('part0/a')
    assert.equal(left(), undefined)
  })
})
