import { distcc } from '../contenders/distcc.ts'
import { hybridgrid, hybridgridCompatible } from '../contenders/hybridgrid.ts'
import { releasedCompatible } from '../contenders/last-release.ts'
import { plain } from '../contenders/plain.ts'
import { OURS_EXACT } from '../document/suite-table.ts'
import { deskMachines } from '../main-suites/desk-machines.ts'
import { type Entry, MACHINES, type MainSuite, type ShippedProject, type Step } from '../main-suites/main-suite.ts'
import { cpython, curl, redis } from '../workloads/shipped-projects.ts'

const JOBS = 4
/** One for each core of the desk. */
const DISTCC_JOBS = 16
const WITHOUT_PI = 'hybridgrid-no-pi'
const MANY_JOBS = `hybridgrid-j${DISTCC_JOBS}`
/** Without jemalloc. */
const REDIS_COMPILES = 160
/** distcc keeps compiles with `-flto` local. */
const REDIS_WITHOUT_LTO = 50

/** The three projects on a simulated desk with a Mac, a PC and a Raspberry Pi. */
export const DESK_SUITES: readonly MainSuite[] = [
  deskSuite('desk-redis', 'redis 8.0.2', { ...redis, compiles: REDIS_COMPILES }, ['cold', 'clean'], {
    distributable: REDIS_WITHOUT_LTO,
  }),
  deskSuite('desk-curl', 'curl 8.14.1', curl, ['cold']),
  deskSuite('desk-cpython', 'CPython 3.13', cpython, ['cold']),
]

function deskSuite(
  name: string,
  title: string,
  project: ShippedProject,
  steps: readonly Step[],
  forDistcc: Pick<Entry, 'distributable'> = {},
): MainSuite {
  const common = { machines: MACHINES, jobs: JOBS, steps, runs: 'every round' } as const
  return {
    name,
    title: `The simulated desk: ${title}`,
    question: `${title} with its default flags on the [simulated desk](development/benchmarks.md#the-simulated-desk): \`make -j${JOBS}\`. The first column is \`hgbuild --compatible\`.`,
    quick: { title: 'A tiny project on the simulated desk', question: 'Thirteen small files, linked with LTO.' },
    rounds: { full: 3 },
    project,
    setting: deskMachines,
    entries: [
      { ...common, contender: plain, machines: 1, steps: ['cold'] },
      { ...common, contender: { ...hybridgrid, name: OURS_EXACT }, staysLocal: true, runs: 'on request' },
      { ...common, contender: hybridgridCompatible },
      { ...common, contender: releasedCompatible, steps: ['cold'], runs: 'on request' },
      {
        ...common,
        contender: { ...hybridgridCompatible, name: WITHOUT_PI },
        machines: 2,
        steps: ['cold'],
        runs: 'on request',
      },
      {
        ...common,
        contender: { ...hybridgridCompatible, name: MANY_JOBS },
        jobs: DISTCC_JOBS,
        steps: ['cold'],
        runs: 'on request',
      },
      { ...common, contender: distcc, jobs: DISTCC_JOBS, steps: ['cold'], ...forDistcc },
    ],
  }
}
