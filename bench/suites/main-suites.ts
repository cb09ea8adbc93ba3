import { ccache } from '../contenders/ccache.ts'
import { distcc, distccForLto } from '../contenders/distcc.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { icecc } from '../contenders/icecc.ts'
import { released } from '../contenders/last-release.ts'
import { plain } from '../contenders/plain.ts'
import { OURS_PARALLEL } from '../document/suite-table.ts'
import { equalMachines } from '../main-suites/equal-machines.ts'
import { type Entry, MACHINE_SHARE, MACHINES, type MainSuite, STEPS } from '../main-suites/main-suite.ts'
import { abseil, less, redis, yamlCppWithNinja } from '../workloads/shipped-projects.ts'

/** What people type. */
const JOBS = 4
/** Too few to fill three machines, so that hybridgrid has to look ahead. */
const NINJA_JOBS = 2
/** Two for each worker, one for the client's own compile, and one that preprocesses. */
const RIVAL_JOBS = 6

const PLAIN: Entry = { contender: plain, machines: 1, jobs: JOBS, steps: ['cold'], runs: 'every round' }
const OURS: Entry = { contender: hybridgrid, machines: MACHINES, jobs: JOBS, steps: ['cold'], runs: 'every round' }
const DISTCC: Entry = {
  contender: distccForLto,
  machines: MACHINES,
  jobs: RIVAL_JOBS,
  steps: ['cold'],
  runs: 'on request',
}
const ICECC: Entry = { ...DISTCC, contender: icecc }

const COMMON = {
  setting: equalMachines,
  rounds: { full: 3 },
  quick: { title: 'A tiny project', question: 'Thirteen small files, linked with `-flto=auto`.' },
}

/** A cold build of C++, beside the other tools that distribute compiles. */
export const cmakeSuite: MainSuite = {
  ...COMMON,
  name: 'cmake-yaml-cpp',
  title: 'C++ with CMake: yaml-cpp 0.7',
  question: `A release build, already configured, on three machines of ${MACHINE_SHARE} core: \`ninja -j${NINJA_JOBS}\`, or \`-j${RIVAL_JOBS}\` for distcc and icecream.`,
  project: yamlCppWithNinja,
  entries: [
    { ...PLAIN, jobs: NINJA_JOBS },
    { ...OURS, jobs: NINJA_JOBS },
    { ...DISTCC, contender: distcc, launcher: 'distcc', runs: 'every round' },
    { ...ICECC, launcher: 'icecc', runs: 'every round' },
  ],
}

/** The same with a larger project. */
export const largerCmakeSuite: MainSuite = {
  ...cmakeSuite,
  name: 'cmake-abseil',
  title: 'C++ with CMake: Abseil 20220623',
  question: `The same for ${abseil.compiles} sources.`,
  project: abseil,
}

/** A build that LTO dominates: from scratch, from the cache, and after an edit. */
export const redisSuite: MainSuite = {
  ...COMMON,
  name: 'redis',
  title: 'redis as it ships',
  question: `A git checkout of redis 8.0.2 with its default flags, \`-O3 -flto=auto\`, on three machines of ${MACHINE_SHARE} core: \`make -j${JOBS}\`, or \`-j${RIVAL_JOBS}\` for distcc. The edit adds a statement, and make starts at once; it takes one compile and a link that no other tool distributes, so ccache stands for all of them.`,
  project: redis,
  entries: [
    PLAIN,
    { ...PLAIN, contender: ccache, steps: ['clean', 'edit'] },
    { ...OURS, steps: STEPS },
    { ...DISTCC, runs: 'every round' },
    ICECC,
    { ...OURS, contender: released, runs: 'on request' },
    { ...OURS, contender: { ...hybridgrid, name: 'hybridgrid-serial' }, jobs: 'serial', runs: 'on request' },
  ],
}

/** `make` without `-j`, where only looking ahead can keep more than one machine busy. */
export const serialSuite: MainSuite = {
  ...COMMON,
  name: 'serial-less',
  title: 'Serial make: less 668',
  question: `less 668, already configured and new to the nodes: \`make\` without \`-j\` on three machines of ${MACHINE_SHARE} core. For comparison, the column ${OURS_PARALLEL} runs \`hgbuild make -j${JOBS}\`.`,
  project: less,
  entries: [
    { ...PLAIN, jobs: 'serial' },
    { ...OURS, jobs: 'serial' },
    { ...OURS, contender: released, jobs: 'serial', runs: 'on request' },
    { ...OURS, contender: { ...hybridgrid, name: OURS_PARALLEL } },
    // With `localhost` first, distcc would send nothing.
    { ...DISTCC, contender: distcc, jobs: 'serial', sendOnly: true, runs: 'on request' },
  ],
}
