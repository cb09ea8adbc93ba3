import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { sha256 } from '../../../../src/base/data/digest.ts'
import { NEIGHBOURS } from '../../../../src/base/limits/speculation-limits.ts'
import type { Call } from '../../../../src/execution/calls/call.ts'
import type { EarlierBuilds } from '../../../../src/look-ahead/speculation/earlier-compiles.ts'
import { CompatibleLedger } from '../../../../src/tools/cc/plans/compatible-ledger.ts'
import { SimClock } from '../../../sim/clock.ts'
import { agentBench, PI } from '../../agent/agent-rig.ts'
import { GCC } from '../../worker/worker-rig.ts'
import { FOLDER, POSIX } from './project-files.ts'
import { COMPILE_MS, MAKEFILE, project, STEMS } from './speculator-rig.ts'

/** Earlier builds that have read every file, with other options. */
const ALL_READ: EarlierBuilds = { named: () => [], below: () => [], reads: () => true, projectOf: () => FOLDER }

suite('a serial build', POSIX, () => {
  test('fills the mesh with what its makefile lists, and takes those compiles over', async () => {
    const { compile, stemsGuessed, peak, speculator, ended } = project()
    const makers = []
    for (const stem of STEMS) makers.push(await compile(stem))
    assert.deepEqual(makers, ['asked', 'asked', ...Array(6).fill('guessed')])
    assert.deepEqual([stemsGuessed(), peak.most >= 4], ['cdefgh', true])
    assert.deepEqual(speculator.totals, { started: 6, grouped: 0, used: 6, usedMs: 6 * COMPILE_MS, unusedMs: 0 })
    assert.ok(ended.every(({ place, phases }) => place.at === 'peer' && phases.compileMs === COMPILE_MS))
  })

  test('knows how many compiles are left', async () => {
    const { begin, compile, speculator } = project()
    assert.equal(speculator.compilesLeft('1'), undefined)
    await begin()
    assert.equal(speculator.compilesLeft('1'), STEMS.length - 1)
    await compile('b')
    assert.equal(speculator.compilesLeft('1'), STEMS.length - 2)
  })

  test('shows its guesses while they run, and counts those that it used', async () => {
    const { begin, compile, jobs, speculator } = project({ fate: 'hangs' })
    await begin('ab')
    const listed = () => Array.from(jobs.runningGuesses(), ({ subject, build, isGuess }) => [subject, build, isGuess])
    assert.deepEqual(listed(), [['h.c', '1', true]])
    await compile('g')
    assert.equal(jobs.build('1')?.startedEarly, 1)
    assert.equal(speculator.buildEnded('1'), 'not-used')
    await speculator.stop()
    assert.deepEqual(listed(), [])
  })

  test('is not looked ahead for a few misses among hits', async () => {
    const { begin, speculator, stemsGuessed } = project()
    const call = { options: { build: '1' }, hello: { cwd: FOLDER } } as Call
    for (const stem of 'stuvw') speculator.noteRepeated(call, { source: `${stem}.c`, output: `${stem}.o` })
    await begin('abc')
    assert.equal(stemsGuessed(), '')
    await begin('d')
    assert.match(stemsGuessed(), /fgh$/)
  })

  test('tells that its makefile lists nothing', async () => {
    const { begin, speculator } = project({ contents: { Makefile: 'all: ; ./build.sh' } })
    await begin('ab')
    assert.equal(speculator.buildEnded('1'), 'not-listed')
  })

  test('is looked ahead with --no-cache, too', async () => {
    const { begin, compile } = project()
    await begin('a', { env: ['HG_CACHE=off'] })
    assert.equal(await compile('h', { env: ['HG_CACHE=off'] }), 'guessed')
  })

  test('is looked ahead from the makefile of a make that a script started, as far as one list goes', async () => {
    const Makefile = 'all: one two\none: a.o b.o c.o\ntwo: d.o e.o\n%.o: %.c ; gcc -c $<'
    const { begin, stemsGuessed } = project({ contents: { Makefile }, command: ['./build.sh'] })
    await begin('a', { env: ['MAKELEVEL=1'] })
    assert.equal(stemsGuessed(), 'bc')
  })

  for (const [command, expected] of [
    ['ninja -j 8 -k0', 'bcdefgh'],
    ['cmake --build . --config Debug -t small', 'b'],
    ['meson compile small:executable', 'b'],
  ]) {
    test(`has only its own targets guessed after ${command}`, async () => {
      const objects = STEMS.map((stem) => `build ${stem}.o: cc ${stem}.c\n`).join('')
      const contents = { 'build.ninja': `rule cc\n command = gcc -c $in\n${objects}build small: link a.o b.o\n` }
      const { begin, stemsGuessed } = project({ contents, command: command?.split(' ') })
      await begin()
      assert.equal(stemsGuessed(), expected)
    })
  }

  test('is looked ahead from a compilation database', async () => {
    const entries = [...'adf'].map((stem) => ({ directory: FOLDER, command: `gcc -c ${stem}.c` }))
    const { begin, stemsGuessed } = project({ contents: { 'compile_commands.json': JSON.stringify(entries) } })
    await begin()
    assert.equal(stemsGuessed(), 'df')
  })

  test('is looked ahead from the recipes of another worktree', async () => {
    const recipes = [...'ace'].map((stem) => ({
      cwd: '/other',
      source: `/other/${stem}.c`,
      words: ['gcc', '-I/other/include', '-c', `${stem}.c`],
    }))
    const earlierBuilds = {
      named: () => recipes.slice(0, 1),
      below: () => recipes,
      reads: () => false,
      projectOf: () => '/other',
    }
    const { begin, compile, stemsGuessed } = project({ contents: {}, earlierBuilds })
    const options = [`-I${FOLDER}/include`]
    await begin('a', { options })
    assert.deepEqual([stemsGuessed(), await compile('e', { options })], ['ce', 'guessed'])
  })

  test('that nothing lists sends no source that merely lies in its directory', async () => {
    for (const env of [[], ['HG_ALL_CORES=on']]) {
      const { begin, stemsGuessed } = project({ contents: {} })
      await begin('abc', { env })
      assert.equal(stemsGuessed(), '')
    }
  })

  test('that nothing lists sends the known sources of its directory, from its second call on', async () => {
    const { begin, compile, stemsGuessed } = project({ contents: {}, earlierBuilds: ALL_READ })
    await begin('a')
    assert.equal(stemsGuessed(), '')
    await begin('b')
    assert.equal(await compile('e'), 'guessed')
  })

  test('gets more such guesses only by using one', async () => {
    const stems = Array.from({ length: 40 }, (_, at) => `s${at + 10}`)
    const { clock, compile, guessed } = project({ contents: {}, stems, earlierBuilds: ALL_READ })
    for (const stem of stems.slice(0, 25)) {
      if (!guessed.includes(`${stem}.o`)) await compile(stem)
      await clock.run(1_000)
    }
    assert.equal(guessed.length, NEIGHBOURS.first)
    assert.equal(await compile(guessed[0]?.replace('.o', '') ?? ''), 'guessed')
    await clock.run(1_000)
    assert.equal(guessed.length, NEIGHBOURS.first + NEIGHBOURS.perUsed)
  })

  test('recognizes an earlier build whose sources and dependencies were in other directories', async () => {
    const optionsIn = (name: string) => [`-I/tmp/env-${name}/include`, '-isystem', `/tmp/lib-${name}`]
    const recipes = [...'ace'].map((stem) => ({
      cwd: '/other',
      source: `/other/${stem}.c`,
      words: ['gcc', '-O1', ...optionsIn('old'), '-c', `${stem}.c`],
    }))
    const earlierBuilds = {
      named: () => recipes.slice(0, 1),
      below: () => recipes,
      reads: () => false,
      projectOf: () => '/other',
    }
    for (const [level, maker] of [
      ['-O1', 'guessed'],
      ['-O2', 'asked'],
    ] as const) {
      const { begin, compile } = project({ contents: {}, earlierBuilds })
      const options = [level, ...optionsIn('new')]
      await begin('a', { options })
      assert.equal(await compile('e', { options }), maker)
    }
  })

  test('learns the options that its makefile does not show', async () => {
    const { begin, compile } = project({ contents: { Makefile: `CFLAGS = $(shell pkg-config x)\n${MAKEFILE}` } })
    await begin('a', { options: ['-I/x', '-DX'] })
    assert.equal(await compile('h', { options: ['-I/x', '-DX'] }), 'guessed')
  })

  test('is looked ahead for a terminal, although its first compile printed elsewhere', async () => {
    const { begin, compile } = project()
    await compile('a')
    await begin('b', { atTerminal: true })
    assert.equal(await compile('h', { atTerminal: true }), 'guessed')
  })

  test('is looked ahead on compatible compilers that qualify after its first compiles', async () => {
    const ours = { ...GCC, family: 'clang', version: 'clang 19.1.7', versionScheme: 'llvm' } as const
    const theirs = { ...ours, id: sha256('theirs') as typeof GCC.id, llvmMajor: 19 }
    const qualified: (typeof theirs)[] = []
    const { begin, guessed } = project({
      announced: { toolchains: [theirs] },
      preprocess: () => 'int x;',
      changes: {
        toolchains: { ...agentBench().components.toolchains, byDriver: async () => ours },
        compatible: {
          byDefault: true,
          ledger: new CompatibleLedger({ clock: new SimClock() }),
          compilers: {
            noteUse: () => undefined,
            whenQualified: () => assert.fail('a build waits for no probe'),
            qualified: () => [...qualified],
          },
          drivers: { defaults: async () => ({ triple: GCC.target, args: [] }) },
        },
      },
    })
    await begin('ab')
    assert.equal(guessed.length, 0)
    qualified.push(theirs)
    await begin('c')
    assert.ok(guessed.length >= 3, `${guessed.length} guesses`)
  })

  test('after an edit has only those objects guessed that are out of date', async () => {
    const { begin, files, stemsGuessed } = project({
      contents: { 'g.c': 'other.h', 'other.h': '', Makefile: MAKEFILE },
    })
    for (const stem of STEMS.slice(0, -1)) files.write(`${FOLDER}/${stem}.o`, '')
    files.settle()
    files.write(`${FOLDER}/common.h`, 'edited')
    await begin()
    assert.equal(stemsGuessed(), 'bcdef')
  })
})

suite('a parallel build', POSIX, () => {
  const stems = Array.from({ length: 100 }, (_, index) => `source${index}`)
  const Makefile = `all: ${stems.map((stem) => `${stem}.o`).join(' ')}\n%.o: %.c ; gcc -c $<\n`

  test('gets no guesses while its own calls fill the mesh', async () => {
    const { build, guessed, peak } = project({ stems, contents: { Makefile } })
    await build(5)
    assert.deepEqual([guessed, peak.most >= 4], [[], true])
  })

  test('gets guesses for the slots that its own calls leave free', async () => {
    const { build, speculator, peak } = project({ stems, contents: { Makefile }, announced: { slots: 8 } })
    await build(3)
    const { started, used } = speculator.totals
    assert.ok(peak.most >= 16 && used > stems.length / 2 && used === started, JSON.stringify({ peak, started, used }))
  })
})

suite('a guess', POSIX, () => {
  test('is not used once a header has changed, and the others are made again', async () => {
    const { begin, compile, files, clock } = project()
    await begin()
    files.write(`${FOLDER}/common.h`, 'generated anew')
    assert.equal(await compile('b'), 'asked')
    await clock.run(1_000)
    assert.equal(await compile('h'), 'guessed')
  })

  for (const [later, maker] of [
    ['passing.h', 'guessed'],
    ['common.h', 'asked'],
  ]) {
    test(`whose text names a header that no list of inputs has is ${maker === 'guessed' ? 'used' : 'not used'} if the build would see ${later}`, async () => {
      let header = 'passing.h'
      const sources = STEMS.map((stem) => `# 1 "${stem}.c"\n`).join('')
      const { begin, compile } = project({
        preprocess: () => `# 0 "<command-line>"\n${sources}# 1 "${header}" 1\nint x;\n`,
      })
      await begin()
      header = later ?? ''
      assert.equal(await compile('h'), maker)
    })
  }

  test('is not used for other options, and counts as wasted', async () => {
    const { begin, compile, speculator } = project()
    await begin()
    assert.deepEqual([await compile('h', { options: ['-Os'] }), speculator.totals.used], ['asked', 0])
    assert.ok(speculator.totals.unusedMs >= COMPILE_MS)
  })

  test('that failed for a header is tried again when the build has generated it', async () => {
    const { begin, compile, files, clock, guessed } = project({ contents: { 'h.c': 'made.h', Makefile: MAKEFILE } })
    await begin()
    await clock.run(10_000)
    assert.equal(guessed.filter((output) => output === 'h.o').length, 1)
    files.write(`${FOLDER}/made.h`, '')
    await begin('b')
    assert.equal(await compile('h'), 'guessed')
  })

  for (const fate of ['lost', 'preempted'] as const) {
    test(`that was ${fate} is made again`, async () => {
      const { begin, compile } = project({ fate })
      await begin()
      assert.equal(await compile('h'), 'guessed')
    })
  }

  test("waits until the build has created its output's directory", async () => {
    const Makefile = `${MAKEFILE}all: out/unused.o\nout/%.o: %.c ; gcc -c $< -o $@\n`.replace(
      '-c $<\n',
      '-c $< -o $@\n',
    )
    const { compile, files, clock, guessed } = project({ contents: { Makefile } })
    await compile('a', { options: ['-o', 'a.o'] })
    await clock.run(1_000)
    assert.ok(guessed.includes('h.o') && !guessed.includes('out/unused.o'), guessed.join())
    files.write(`${FOLDER}/out/stamp`, '')
    await clock.run(1_000)
    assert.ok(guessed.includes('out/unused.o'), guessed.join())
  })

  test('that hangs is hedged once the build waits for it', async () => {
    const { begin, compile, cancelled } = project({ fate: 'hangs' })
    await begin()
    assert.deepEqual([await compile('h'), cancelled], ['asked', ['h.o']])
  })

  test("that waits in a peer's queue is taken back when another peer has room", async () => {
    const stems = [...'abcdefghijkl']
    const contents = { Makefile: MAKEFILE.replace('h.o', 'h.o i.o j.o k.o l.o') }
    const { compile, clock, cancelled, guessed, peak, speculator } = project({ stalled: PI, stems, contents })
    await compile('a')
    await clock.run(30_000)
    assert.equal(cancelled.length, 1)
    assert.equal(guessed.filter((output) => output === cancelled[0]).length, 2)
    assert.deepEqual([peak.now, speculator.totals.unusedMs], [2, 0])
  })

  test('gives way to a compile of another build', async () => {
    const { compile, clock, cancelled, speculator } = project({ fate: 'hangs', doomed: 'cdefgh' })
    await compile('a')
    await clock.run(30_000)
    speculator.buildBegins('2', { words: ['true'], cwd: FOLDER })
    assert.equal(await compile('unused', { env: ['HG_BUILD=2'] }), 'asked')
    assert.ok(cancelled.length > 0 && cancelled.length < 6, `${cancelled} were cancelled`)
  })

  test('that found an error leaves the source to the local compiler', async () => {
    const { begin, compile, ended } = project({ fate: 'error' })
    await begin()
    await compile('h')
    assert.deepEqual(ended.at(-1)?.place, { at: 'local', reason: 'remote-failed' })
  })

  for (const end of ['the build ends', 'the node stops', 'a call is private'] as const) {
    test(`is cancelled when ${end}`, async () => {
      const { begin, compile, speculator, clock, cancelled } = project({ fate: 'hangs' })
      await begin()
      if (end === 'the build ends') speculator.buildEnded('1')
      else if (end === 'the node stops') void speculator.stop()
      else await compile('b', { env: ['HG_REMOTE=off'] })
      await clock.run(1)
      assert.deepEqual(cancelled, ['h.o'])
    })
  }

  const PRIVATE_BUILDS: Readonly<Record<string, Parameters<typeof project>[0]>> = {
    'its command': { command: ['make', '--eval=h.o: export HG_REMOTE=off'] },
    'its script': { command: ['sh', 'build.sh'], contents: { 'build.sh': 'HG_REMOTE=off gcc -c h.c' } },
    'a file that a recipe sources': {
      contents: { Makefile: `${MAKEFILE}h.o: ; . ./private.env; gcc -c h.c`, 'private.env': 'export HG_REMOTE=off' },
    },
  }
  for (const [where, init] of Object.entries(PRIVATE_BUILDS)) {
    test(`is never made for a build that has HG_REMOTE in ${where}`, async () => {
      const { begin, guessed } = project(init)
      await begin('abc')
      assert.deepEqual(guessed, [])
    })
  }

  test('is never made of a marked directory, or with --no-remote', async () => {
    const secret = { 'h.c': 'secret/h.h', 'secret/h.h': '', 'secret/.hybridgrid-local-only': '', Makefile: MAKEFILE }
    const [marked, local] = [project({ contents: secret }), project()]
    await marked.begin()
    await local.begin('a', { env: ['HG_REMOTE=off'] })
    assert.deepEqual([marked.stemsGuessed(), local.guessed], ['bcdefg', []])
  })
})
