import { ccache } from '../contenders/ccache.ts'
import { distcc, distccForLto } from '../contenders/distcc.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { icecc } from '../contenders/icecc.ts'
import { released } from '../contenders/last-release.ts'
import { plain } from '../contenders/plain.ts'
import { OURS_PARALLEL } from '../document/suite-table.ts'
import { equalMachines } from '../main-suites/equal-machines.ts'
import {
  type Entry,
  MACHINE_SHARE,
  MACHINES,
  type MainSuite,
  type ShippedProject,
  STEPS,
} from '../main-suites/main-suite.ts'
import { cpython, curl, grep, less, libpng, nano, redis, tmux, yamlCpp } from '../workloads/shipped-projects.ts'

/** What people type. */
const JOBS = 4
/** Two for each worker, one for the client's own compile, and one that preprocesses. */
const RIVAL_JOBS = 6
const CORES = 4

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
  setting: equalMachines(),
  rounds: { full: 3 },
  quick: { title: 'A tiny project', question: 'Thirteen small files, linked with `-flto=auto`.' },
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

/** A build in which libtool's shell scripts load the client. */
export const curlSuite: MainSuite = {
  ...COMMON,
  name: 'curl',
  title: 'curl as it ships',
  question: `curl 8.14.1 with OpenSSL, already configured: \`make -j${JOBS}\` on three machines of ${MACHINE_SHARE} core.`,
  project: curl,
  entries: [PLAIN, OURS, DISTCC, ICECC],
}

/** Machines on which `-j4` only fills the client. */
export const fourCoresSuite: MainSuite = {
  ...COMMON,
  name: 'four-cores',
  title: 'Three machines of four cores',
  question: `tmux 3.5a, already configured: \`make -j${JOBS}\` on three machines of ${MACHINE_SHARE} core, on which no process gets more than a quarter of that.`,
  project: tmux,
  setting: equalMachines(CORES),
  // Such short builds feel every change in the host's speed, so both take turns.
  entries: [{ ...PLAIN, needsHost: true }, OURS],
}

/** `make` without `-j`, where only looking ahead can keep more than one machine busy. */
export const SERIAL_SUITES: readonly MainSuite[] = [
  serialSuite('serial-less', less, 'less 668'),
  serialSuite('serial-grep', grep, 'grep 3.11'),
  serialSuite('serial-libpng', libpng, 'libpng 1.6'),
  serialSuite('serial-nano', nano, 'nano 8.4'),
  serialSuite('serial-cpython', cpython, 'CPython 3.13'),
  serialSuite('serial-tmux', tmux, 'tmux 3.5a'),
  serialSuite('serial-cmake', yamlCpp, "yaml-cpp 0.7 with CMake's Makefiles"),
]

function serialSuite(name: string, project: ShippedProject, words: string): MainSuite {
  return {
    ...COMMON,
    name,
    title: `Serial make: ${words}`,
    question: `${words}, already configured and new to the nodes: \`make\` without \`-j\` on three machines of ${MACHINE_SHARE} core. For comparison, the column ${OURS_PARALLEL} runs \`hgbuild make -j${JOBS}\`.`,
    project,
    entries: [
      { ...PLAIN, jobs: 'serial' },
      { ...OURS, jobs: 'serial' },
      { ...OURS, contender: released, jobs: 'serial', runs: 'on request' },
      { ...OURS, contender: { ...hybridgrid, name: OURS_PARALLEL } },
      // With `localhost` first, distcc would send nothing.
      { ...DISTCC, contender: distcc, jobs: 'serial', sendOnly: true, runs: 'on request' },
    ],
  }
}
