import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { type JobStatus, placeOf } from '../../src/status/job-listing.ts'
import { describeResult } from '../lab/command.ts'
import { compilerSeen } from '../lab/compiler-seen.ts'
import { eventually, NotYet } from '../lab/eventually.ts'
import { assertRecordsSurvive, MAKEFILE_OF_OBJECTS, OBJECTS } from '../lab/harmless-changes.ts'
import type { Host } from '../lab/host.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { peersOf } from '../lab/mesh.ts'
import { makeStranger } from '../lab/mesh-member.ts'
import { flushNodes } from '../lab/nodes.ts'
import { IDLE_CORES, MACH_O_ARM64, macMissing, simulatedMac } from '../lab/simulated-mac.ts'
import { pcMissing, simulatedPc } from '../lab/simulated-pc.ts'
import { simulatedPi } from '../lab/simulated-pi.ts'
import { programsMissing } from '../lab/support.ts'
import { CODE, typeCommand } from '../lab/typed-command.ts'

// Runs the commands of docs/mixed-desk.md from its fourth step on, and of its checklist, with small projects in place of the real ones.

const PATIENCE_MS = 20_000
const POLL_MS = 500
const MACHINES = ['mac', 'pc', 'pi']
const FORMING = '4. Form the mesh'
const SOURCES = 6
/** Replaces the counts of the page's loops. */
const REPEATS = 4

const REMOTE = /^(?:pc|pi)$/
const CACHED = /^cache local$/
/** The scheduler's choice, and no fallback. */
const PLACED = /^(?:pc|pi|peers-busy)$/
const times = (count: number, place: RegExp): RegExp[] => Array(count).fill(place)

/** Where each compile of a step must run, in order. Other steps compile nothing. */
const PLACES: Readonly<Record<string, readonly RegExp[]>> = {
  'Check the set-up': [REMOTE],
  'Compile one file': [REMOTE, REMOTE],
  'Compile for another machine': [/^pc$/, /^pi$/],
  'Build curl, redis and CPython': times(3 * SOURCES, PLACED),
  'Stop the PC during a build': [/^pc$/, /^(?:pi|peers-busy)$/],
  'Unplug the Pi': [/^pi$/, /^(?:pc|peers-busy)$/],
  'Time small compiles': [REMOTE, ...times(REPEATS - 1, CACHED), ...times(REPEATS, PLACED)],
  'Rebuild redis': times(3 * SOURCES, CACHED),
  'Hit and miss the cache': [REMOTE, CACHED, REMOTE],
  'Compile a large file, and many tiny ones': [REMOTE, ...times(REPEATS, PLACED)],
  'Make a syntax error': [/^remote-failed$/],
}

/** With VICTIM, it compiles one file on that peer, waits for the file `go`, and compiles another anywhere. */
const MAKEFILE = `
CFLAGS = -O1
ifdef VICTIM
all:
	HG_PEER=$(VICTIM) cc -c part0.c
	touch waiting; until [ -e go ]; do sleep 0.1; done
	cc -c part1.c
else
all: $(patsubst %.c,%.o,$(wildcard *.c))
endif
clean:
	rm -f *.o
`

const skip =
  macMissing() || pcMissing() || programsMissing('automake', 'aarch64-linux-gnu-gcc', 'x86_64-w64-mingw32-gcc')

suite('the checklist for a Mac, a PC and a Pi', { skip }, () => {
  let lab: Lab
  const host = (machine: string): Host => lab.host(MACHINES.indexOf(machine) + 1)
  const onMac = (path: string) => join(host('mac').folder, path)
  const envOf = (machine: string) => ({
    HG_NAME: machine,
    HG_FIXED_LOAD: '0',
    ...(machine === 'mac' ? IDLE_CORES : { HG_SLOTS: '8' }),
  })
  const run = async (machine: string, line: string, variables = {}) => {
    const env = { ...envOf(machine), ...variables }
    const result = await host(machine).run(['bash', '-c', `exec 2>&1\n${line}`], { env, stderr: 'pipe' })
    assert.equal(result.exitCode, 0, describeResult(result))
    return result.stdout
  }
  const compilersSeen = async () => {
    for (const peer of ['pc', 'pi'])
      for (const compiler of ['clang 19', 'gcc']) await compilerSeen(host('mac'), peer, compiler, 3 * PATIENCE_MS)
  }
  const peersQualified = () => {
    const haveQualified = async () => (await run('mac', 'hg doctor')).includes('pc and pi qualified')
    return eventually('both peers have qualified', PATIENCE_MS, haveQualified, POLL_MS)
  }

  before(async () => {
    lab = createLab({ hosts: 3, systems: [simulatedMac, simulatedPc, simulatedPi] })
    for (const { home } of lab.hosts) makeStranger(home)
    await Promise.all(['pc', 'pi'].map((machine) => run(machine, 'hg node start --detach'))) // As their services do.
    let code = ''
    for (const { machine, command, shown } of steps.get(FORMING) ?? assert.fail(FORMING)) {
      const terminal = typeCommand(host(machine), command.replace(/^sudo /, ''), envOf(machine))
      if (code !== '') await terminal.shows(/code shown on/).then(() => terminal.type(code))
      assert.equal((await terminal.ended).exitCode, 0, terminal.screen())
      for (const line of shown) assert.match(terminal.screen(), patternOf(line))
      code ||= CODE.exec(terminal.screen())?.[0] ?? ''
    }
    for (const name of ['curl', 'redis', 'cpython']) writeProject(onMac(name), name)
    await compilersSeen()
  })
  after(() => lab.destroy())

  test('without the setting, every compile and build names it, unless it has opted out', async () => {
    const hint = /`hg config set compatible true` if you accept/
    writeFileSync(onMac('first.c'), 'int first;\n')
    for (const command of ['cc -c first.c', 'make -B first.o', 'make -B first.o'])
      assert.match(await run('mac', `hgbuild --no-cache ${command}`), hint)
    assert.doesNotMatch(await run('mac', 'hgbuild --no-cache --no-compatible cc -c first.c'), hint)
  })

  /** Runs a build, and loses a machine in the middle of it. */
  const runLosing = async (machine: 'pc' | 'pi', command: string) => {
    const find = async () => (await peersOf(host('mac'))).find(({ name }) => name === machine)
    const [waiting, go] = [onMac('cpython/waiting'), onMac('cpython/go')]
    for (const file of [waiting, go]) rmSync(file, { force: true })
    const lose = async () => {
      await eventually('the build is half done', PATIENCE_MS, () => existsSync(waiting))
      if (machine === 'pc') await run('pc', 'hg node stop')
      else host('pi').cut()
      await eventually(`${machine} is gone`, PATIENCE_MS, async () => (await find()) === undefined, POLL_MS)
      writeFileSync(go, '')
    }
    const [printed] = await Promise.all([run('mac', command, { VICTIM: (await find())?.id }), lose()])
    return printed
  }

  const follow = async (title: string, { machine, command: typed, shown }: Entry) => {
    // The simulated Mac cannot run its programs.
    if (typed === './test') return assert.equal(readFileSync(onMac('test')).toString('hex', 0, 8), MACH_O_ARM64)
    const command = typed
      .replace(/(PC|PI)_ADDRESS/g, (_, name: string) => host(name.toLowerCase()).address)
      .replace(/\$\(seq \d+\)/, `$(seq ${REPEATS})`)
    const victim = command.includes('hgbuild') ? VICTIMS[title] : undefined
    const type = () => (victim === undefined ? run(machine, command) : runLosing(victim, command))
    const listing = async () => {
      const printed = await type()
      return shown.every((line) => patternOf(line).test(printed)) ? printed : new NotYet(printed)
    }
    // Only listings are repeated: a compile must go to the right place the first time.
    const printed = await (/^(?:hg peers|curl)/.test(command)
      ? eventually(command, PATIENCE_MS, listing, POLL_MS)
      : type())
    for (const line of shown) assert.match(printed, patternOf(line))
    if (command.startsWith('hg node start')) await compilersSeen()
    if (command.startsWith('hg config')) await peersQualified()
  }

  const read = (page: string) => readFileSync(join(import.meta.dirname, '../../docs', page), 'utf8')
  const steps = stepsOf(read('mixed-desk.md') + read('development/desk-checklist.md'))
  for (const title of Object.keys(PLACES)) assert.ok(steps.has(title), `the page lacks the step "${title}"`)

  for (const [title, entries] of steps) {
    if (title === FORMING) continue // The set-up has done it.
    test(title, async () => {
      const since = Date.now()
      if (title === 'Plug the Pi in again') host('pi').heal()
      for (const entry of entries) await follow(title, entry)
      const expected = PLACES[title] ?? []
      await flushNodes(host('mac').home)
      const jobs: readonly JobStatus[] = JSON.parse(await run('mac', 'hg jobs --last 100 --json')).jobs
      const places = jobs
        .filter(({ compile, startedAt }) => compile && startedAt >= since)
        .map((job) => job.reason ?? placeOf(job))
      assert.ok(
        places.length === expected.length && places.every((place, at) => expected[at]?.test(place)),
        `the compiles ran at: ${places.join(', ')}`,
      )
    })
  }

  test('with these settings, launchers serve 90 % of the hits after harmless changes', async () => {
    writeProject(onMac('daily'), 'daily', OBJECTS.length)
    writeFileSync(onMac('daily/Makefile'), MAKEFILE_OF_OBJECTS)
    const inProject = (command: string) => run('mac', `cd daily; ${command}`)
    // After the tiny files above, the node would not think these worth sending.
    assert.match(await inProject('hgbuild --no-fallback make -j4'), /compatible/)
    await flushNodes(host('mac').home)
    assert.match(await inProject('rm *.o; hgbuild make -j4'), /20 cached/)
    await assertRecordsSurvive({ home: host('mac').home, run: inProject }, 1)
  })
})

/** The machine that is lost during a step's build. */
const VICTIMS: Readonly<Record<string, 'pc' | 'pi'>> = { 'Stop the PC during a build': 'pc', 'Unplug the Pi': 'pi' }

/** A command of the page, with the lines that it shows below. */
interface Entry {
  readonly machine: string
  readonly command: string
  readonly shown: readonly string[]
}

/** The sections that have a console session, by title. */
function stepsOf(page: string): ReadonlyMap<string, readonly Entry[]> {
  const steps = page.split(/^#+ /m).map((section) => {
    const session = /^```console\n(.*?)^```$/ms.exec(section)?.[1] ?? ''
    const entries = Array.from(
      session.matchAll(/^(\w+)\$ (.*)\n((?:(?!\w+\$ ).+\n)*)/gm),
      ([, machine = '', command = '', shown = '']) => ({ machine, command, shown: shown.split('\n').slice(0, -1) }),
    )
    return [section.slice(0, section.indexOf('\n')), entries] as const
  })
  return new Map(steps.filter(([, entries]) => entries.length > 0))
}

function patternOf(line: string): RegExp {
  return new RegExp(`^${line.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&').replaceAll('…', '.*')}$`, 'm')
}

/** A project that any of the three recipes builds. Its sources are just large enough to be worth sending. */
function writeProject(folder: string, name: string, sources = SOURCES): void {
  mkdirSync(folder)
  writeFileSync(join(folder, 'Makefile'), MAKEFILE)
  writeFileSync(join(folder, 'configure.ac'), `AC_INIT([${name}], [1])\nAC_OUTPUT\n`)
  writeFileSync(join(folder, 'configure'), '#!/bin/sh\n', { mode: 0o755 })
  for (let part = 0; part < sources; part++) {
    const functions = Array.from(
      { length: 100 },
      (_, at) => `int ${name}_${part}_${at}(int *a, int n) { int s = 0; while (n--) s += a[n] * ${at}; return s; }\n`,
    )
    writeFileSync(join(folder, `part${part}.c`), `#include <stdio.h>\n${functions.join('')}`)
  }
}
