import assert from 'node:assert/strict'
import { messageOf } from '../../src/base/errors.ts'
import { ccache } from '../contenders/ccache.ts'
import type { ContenderDescription } from '../contenders/contender.ts'
import { distcc } from '../contenders/distcc.ts'
import { distccPump } from '../contenders/distcc-pump.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { released } from '../contenders/last-release.ts'
import { describeBuild, faultOf, type Measured } from '../replay/measured.ts'
import { replay, type Session } from '../replay/replay.ts'
import { SCENARIOS, type ScenarioName } from '../replay/scenarios.ts'
import type { Run, Table } from '../results.ts'
import { rotated } from '../rounds.ts'
import { sum } from '../statistics.ts'
import type { Suite, SuiteOptions } from '../suite.ts'

/** The build that a figure comes from, and what is taken of it if that differs from the rest of its line. */
type Origin = readonly [scenario: ScenarioName, contender: string, build: string, metric?: Metric]
type Line = readonly [title: string, metric: Metric, ...origins: Origin[]]

interface Metric {
  readonly unit: string
  /** `previous` is the build before it in the same session, or else the same build. */
  of(build: Measured, previous: Measured): number
}

const TIME: Metric = { unit: 's', of: ({ seconds }) => seconds }
const TIME_LOST: Metric = { unit: 's', of: ({ seconds }, previous) => seconds - previous.seconds }
const CLIENT_CPU: Metric = { unit: 'ms', of: ({ cpuMs }) => cpuMs.client }
const MAIN_THREAD: Metric = { unit: 'ms', of: ({ cpuMs }) => cpuMs.mainThread }
const CALLS_PER_SECOND: Metric = { unit: 'calls/s', of: ({ cpuMs }) => 1000 / cpuMs.mainThread }
const WORKER_CPU: Metric = {
  unit: 'ms',
  of: ({ cpuMs, compiles, started }) =>
    (cpuMs.workers * compiles) /
    sum(Object.entries(started).map(([machine, count]) => (machine.startsWith('worker') ? count : 0))),
}
const MEMORY: Metric = { unit: 'MB', of: ({ peakMb }) => peakMb }
/** In the second quarter: long compiles can stretch the end of a build over most of its second half. */
const BUSY: Metric = { unit: '%', of: ({ busySlots, slots }) => (100 * sum(busySlots.slice(4, 8))) / 4 / slots }

const ours = (scenario: ScenarioName, build = 'cold'): Origin => [scenario, 'hybridgrid', build]
const both = (scenario: ScenarioName, other: string, build = 'cold', otherBuild = build): Origin[] => [
  ours(scenario, build),
  [scenario, other, otherBuild],
]
const hitLines = (project: string, scenario: ScenarioName): Line[] => [
  [`a hit of ${project}`, CLIENT_CPU, ...both(scenario, 'ccache', 'hit')],
  [`a hit of ${project} after a restart`, CLIENT_CPU, ...both(scenario, 'ccache', 'restart', 'hit')],
  [`a hit of ${project} after a fresh clone`, CLIENT_CPU, ...both(scenario, 'ccache', 'clone')],
  [
    `the main thread for a hit of ${project}, against ccache's whole hit`,
    MAIN_THREAD,
    ours(scenario, 'hit'),
    [scenario, 'ccache', 'hit', CLIENT_CPU],
  ],
]
const DISTCC_J200 = ['distcc', 'pump'].map((contender): Origin => ['ninja-j200', contender, 'cold'])

const METHOD =
  'These builds are [replayed](development/replay.md): the machines are simulated, and the compiler sleeps for a recorded or modelled time.'
const QUICK_SOURCES = 12
const QUICK_TIME_SCALE = 0.1

export const REPLAYED_SUITES: readonly Suite[] = [
  replayedSuite(
    {
      name: 'replay',
      title: 'LLVM on 128 cores (replayed)',
      question: '1,000 sources on eight workers with 16 cores. distcc and its pump mode always run `ninja -j200`.',
      rounds: { full: 3, quick: 1 },
      contenders: [hybridgrid, distcc, distccPump],
    },
    [
      ['`ninja -j200`', TIME, ours('ninja-j200'), ...DISTCC_J200],
      ['`ninja -j8`', TIME, ours('ninja-j8'), ...DISTCC_J200],
      ['`make -j8`', TIME, ours('make-j8'), ...DISTCC_J200],
      ['three clients with 250 sources each', TIME, ...both('three-clients', 'distcc')],
      ['time lost when all workers pause for 4 s (no headers)', TIME_LOST, ours('pause', 'paused')],
      ["the client's peak memory with `ninja -j200`", MEMORY, ours('ninja-j200')],
      ["the client's peak memory with `ninja -j8`", MEMORY, ours('ninja-j8')],
    ],
  ),
  replayedSuite(
    {
      name: 'replay-costs',
      title: 'What a C++ compile costs (replayed)',
      question:
        "Real CPU time for each of 300 sources of LLVM and 60 of QuantLib, including ninja's and the work that the nodes defer until after the build. The node's main thread is the only part of a client that more cores do not speed up, so its time limits how many calls a second one client can serve. A worker's time leaves out the compiler's.",
      rounds: { full: 3, quick: 1 },
      contenders: [hybridgrid, ccache, released, distccPump],
    },
    [
      ...hitLines('LLVM', 'llvm-costs'),
      ...hitLines('QuantLib', 'quantlib-costs'),
      ['wall time for all hits of LLVM with `-j2`', TIME, ...both('llvm-costs', 'ccache', 'hit')],
      ['the main thread for a warm miss of LLVM', MAIN_THREAD, ...both('llvm-costs', released.name, 'warm')],
      ["a worker's own work for a compile of LLVM", WORKER_CPU, ...both('llvm-costs', released.name, 'warm')],
      ['repeated hits of LLVM that one client can serve', CALLS_PER_SECOND, ours('llvm-costs', 'hit')],
      ['misses of LLVM that one client can serve', CALLS_PER_SECOND, ours('llvm-costs', 'warm')],
      [
        "the main thread for a warm miss, against pump mode's include server",
        MAIN_THREAD,
        ...both('llvm-costs', 'pump', 'warm', 'cold'),
      ],
      ['a new object of 10 MB', CLIENT_CPU, ...both('large-objects', 'ccache', 'warm', 'cold')],
      ['the same in the first build of new nodes', CLIENT_CPU, ...both('large-objects', 'ccache')],
    ],
  ),
  replayedSuite(
    {
      name: 'replay-first-builds',
      title: "A new node's first build (replayed)",
      question:
        'A cold build has 1,000 sources of LLVM and 128 cores. Hits come from about 1,000 sources in whole directories, or else from 300 scattered ones.',
      rounds: { full: 3, quick: 1 },
      contenders: [hybridgrid, released],
    },
    [
      ['hits from a peer in whole directories', CALLS_PER_SECOND, ...both('directory-hits', released.name, 'peer')],
      ['hits from a peer', CALLS_PER_SECOND, ...both('peer-hits', released.name, 'peer')],
      ['hits from a peer in a second worktree', CALLS_PER_SECOND, ...both('worktree-hits', released.name, 'peer')],
      ['a cold build with `ninja -j8`', TIME, ...both('ninja-j8', released.name)],
    ],
  ),
  replayedSuite(
    {
      name: 'replay-checks',
      title: 'Other projects and meshes (replayed)',
      question: 'The last line compares a replay with the same build by the real compiler.',
      rounds: { full: 1, quick: 1 },
      contenders: [hybridgrid, distcc],
    },
    [
      ['300 sources of Qt on six unlike workers', TIME, ...both('unlike-workers', 'distcc')],
      ['share of 512 slots that are busy with `-j1000` (no headers)', BUSY, ours('512-slots')],
      ['12 sources of LLVM on two cores', TIME, ...both('real-build', 'real')],
    ],
  ),
]

/** The builds of one round, by scenario and contender. */
type Round = ReadonlyMap<string, readonly Measured[]>

function sessionsOf(lines: readonly Line[]): readonly (readonly [string, Session])[] {
  const sessions = new Map<string, Session>()
  for (const [scenario, contender] of lines.flatMap(([, , ...origins]) => origins)) {
    const scenarioSessions: Readonly<Record<string, Session>> = SCENARIOS[scenario]
    const session = scenarioSessions[contender]
    assert(session, `${scenario} has no ${contender}`)
    sessions.set(`${scenario}, ${contender}`, session)
  }
  return [...sessions]
}

function replayedSuite(about: Omit<Suite, 'run' | 'packages'>, all: readonly Line[]): Suite {
  return {
    ...about,
    question: `${METHOD} ${about.question}`,
    quick: { title: about.title, question: `${METHOD} Every build is cut to ${QUICK_SOURCES} short compiles.` },
    contenders: about.contenders.map(
      (each): ContenderDescription => ({ ...each, settings: ['see docs/development/replay.md'] }),
    ),
    packages: { ninja: 'ninja-build', make: 'make', 'g++': 'g++' },
    run: async function* (options) {
      const lines = all.filter(([title]) => options.wants(title))
      const sessions = sessionsOf(lines)
      const rounds: Round[] = []
      while (rounds.length < options.rounds) {
        rounds.push(await runRound(rotated(sessions, rounds.length), options))
        for (const line of lines) yield tableOf(line, rounds)
      }
    },
  }
}

async function runRound(
  sessions: readonly (readonly [string, Session])[],
  { quick, say }: SuiteOptions,
): Promise<Round> {
  const round = new Map<string, readonly Measured[]>()
  for (const [name, session] of sessions) {
    const workload = { ...session.workload, ...(quick && { sources: QUICK_SOURCES, timeScale: QUICK_TIME_SCALE }) }
    const builds = await replay({ ...session, workload }).catch((error) => {
      say(`${name}: ${messageOf(error)}`)
      return []
    })
    for (const build of builds) say(`${name}, ${describeBuild(build)}`)
    round.set(name, builds)
  }
  return round
}

function tableOf([title, metric, ...origins]: Line, rounds: readonly Round[]): Table {
  const notes: string[] = []
  const rows = origins.map(([scenario, contender, name, { of } = metric]) => {
    const runs = rounds.map((round): Run => {
      const builds = round.get(`${scenario}, ${contender}`) ?? []
      const measured = builds.find(({ build }) => build.name === name)
      if (measured === undefined) return { value: 0, fault: 'the replay broke off', remote: null, alongside: null }
      const previous = builds[builds.indexOf(measured) - 1] ?? measured
      notes.push(`${contender}, ${describeBuild(measured)}`)
      const fault = (faultOf(measured) ?? faultOf(previous))?.split('\n', 1)[0] ?? null
      return { value: of(measured, previous), fault, remote: measured.counts['remote'] ?? null, alongside: null }
    })
    return { contender, runs, missing: null }
  })
  return { title, unit: metric.unit, rows, notes }
}
