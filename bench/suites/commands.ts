import { join } from 'node:path'
import { type TreeDigests, unexpectedPaths } from '../../test/builds/tree-digests.ts'
import { ciJob } from '../../test/lab/ci-job.ts'
import { createLab } from '../../test/lab/lab.ts'
import { summaryCounts, whyNotCached } from '../contenders/commands-summary.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import type { Run, Table } from '../results.ts'
import { rotated } from '../rounds.ts'
import type { Suite, SuiteOptions } from '../suite.ts'
import { MakeMachine, systemIn, type TreeBuild } from '../timing/make-machine.ts'
import {
  COMMANDS_FOLDER,
  type CommandProject,
  configuredTree,
  cpythonWithGenerators,
  curlWithManual,
  FORTRAN_SOURCES,
  lapack,
} from '../workloads/command-projects.ts'

const WITHOUT = 'without the option'
/** Two runs confirm a command's result, and the third is its first hit. A result with a date may have expired meanwhile. */
const UNTIMED_BUILDS_MAX = 4
const EARLIER_JOBS = 3
const PATHS_SHOWN = 5

/** In this order, each step fills the caches for the next. */
const STEPS = {
  first: { title: (name: string) => `a first build of ${name}`, measure: firstBuilds },
  cached: { title: (name: string) => `cached ${name}`, measure: cachedBuilds },
  container: { title: (name: string) => `${name} in a new container`, measure: containerJobs },
}
type Step = keyof typeof STEPS

/** What `hgbuild --cache-commands` saves, and what it costs a first build. */
export const commandsSuite: Suite = {
  name: 'commands',
  title: 'Caching other commands',
  question: `\`hgbuild --cache-commands make -j2\` against the same without the option, on one machine without peers. Each build has a fresh copy of the configured tree, on disk. The projects are curl 8.14 with its manual pages, CPython 3.13, and ${FORTRAN_SOURCES} of LAPACK's Fortran sources. The job in a new container starts on an empty machine with another host name and job number, and restores and saves its archive. Three such jobs precede it.`,
  rounds: { full: 3, quick: 1 },
  contenders: [
    { ...hybridgrid, settings: ['`HG_CACHE_COMMANDS=on hgbuild make -j2`'] },
    { ...hybridgrid, name: WITHOUT, settings: ['`hgbuild make -j2`'] },
  ],
  packages: { make: 'make', gfortran: 'gfortran', perl: 'perl', 'pkg-config': 'pkg-config' },
  async *run(options) {
    yield* measureProject(curlWithManual, ['first', 'cached', 'container'], options)
    yield* measureProject(cpythonWithGenerators, ['first', 'cached'], options)
    yield* measureProject(lapack, ['cached'], options)
  },
}

/** hgbuild with or without the option. */
interface Side {
  readonly name: string
  readonly machine: MakeMachine
  /** The shell command that builds. */
  readonly make: string
  readonly archive: string
  readonly commandHits: number
}

interface Setup extends SuiteOptions {
  readonly ours: Side
  readonly without: Side
  readonly container: MakeMachine
  /** What each build without the option has made in this run. */
  readonly references: TreeDigests[]
  /** The sides whose last build had the expected hits. */
  readonly warm: Set<Side>
}

/** One build of each side for each round. */
type Builds = ReadonlyMap<Side, readonly TreeBuild[]>

/** Yields a table for each of these steps that was asked for. */
export async function* measureProject(
  project: CommandProject,
  steps: readonly Step[],
  options: SuiteOptions,
): AsyncIterable<Table> {
  const wanted = steps.filter((step) => options.wants(STEPS[step].title(project.name)))
  if (wanted.length === 0) return
  const configured = await configuredTree(project)
  const folderOf = (name: string) => join(COMMANDS_FOLDER, project.name, name)
  const names = ['with', 'without', 'container']
  const lab = createLab({ hosts: names.length, systems: names.map((name) => systemIn(folderOf(name))) })
  const machineOf = (name: string) =>
    new MakeMachine(lab.host(names.indexOf(name) + 1), { folder: folderOf(name), configured })
  const filesOf = (name: string) => ({ machine: machineOf(name), archive: folderOf(`${name}.archive`) })
  const make = ['hgbuild make -j2', ...(project.makeArgs?.(configured) ?? [])].join(' ')
  const { commandHits } = project
  const setup: Setup = {
    ...options,
    ours: { ...filesOf('with'), name: hybridgrid.name, make: `HG_CACHE_COMMANDS=on ${make}`, commandHits },
    without: { ...filesOf('without'), name: WITHOUT, make, commandHits: 0 },
    container: machineOf('container'),
    references: [],
    warm: new Set(),
  }
  try {
    for (const step of wanted) {
      const title = STEPS[step].title(project.name)
      options.say(title)
      yield await tableOf(title, step, await STEPS[step].measure(setup), setup)
    }
    for (const { machine } of [setup.ours, setup.without]) await machine.stopNode()
  } finally {
    lab.destroy()
  }
}

function firstBuilds(setup: Setup): Promise<Builds> {
  return inTurns(setup, async (side) => {
    await side.machine.empty()
    await side.machine.startNode()
    return build(setup, side, 'timed')
  })
}

async function cachedBuilds(setup: Setup): Promise<Builds> {
  await fillCaches(setup)
  return inTurns(setup, (side) => build(setup, side, 'timed'))
}

/** Each job has only the archive of the one before it. The first has the compiles, but no command. */
async function containerJobs(setup: Setup): Promise<Builds> {
  const { ours, without, container } = setup
  let number = 0
  const runJob = async (side: Side, purpose: 'timed' | 'untimed') => {
    const { hostName, variables } = ciJob(++number)
    await container.empty()
    await container.sh(`hostname ${hostName}`)
    const exports = Object.entries(variables).map(([name, value]) => `export ${name}=${value}`)
    const job = [...exports, `hg cache import ${side.archive}`, side.make, `hg cache export --used ${side.archive}`]
    return build(setup, { ...side, machine: container, make: job.join('; ') }, purpose)
  }
  await fillCaches(setup, [without])
  for (const { archive } of [ours, without]) await without.machine.sh(`hg cache export ${archive}`)
  for (let job = 0; job < EARLIER_JOBS; job++) await runJob(ours, 'untimed')
  await runJob(without, 'untimed')
  return inTurns(setup, (side) => runJob(side, 'timed'))
}

/** Builds until each side has the expected hits. The caches may be left from the first builds, or from an earlier run. */
async function fillCaches(setup: Setup, sides = [setup.without, setup.ours]): Promise<void> {
  const { ours, without, warm } = setup
  for (const side of sides) {
    if (side === ours && !ours.machine.hasBuilt) {
      await without.machine.sh(`hg cache export ${without.archive}`)
      await ours.machine.sh(`if [ -e ${without.archive} ]; then hg cache import ${without.archive}; fi`)
    }
    await side.machine.startNode()
    for (let builds = 0; builds < UNTIMED_BUILDS_MAX && !warm.has(side); builds++) {
      const { stderr } = await build(setup, side, 'untimed')
      if (whyNotCached(summaryCounts(stderr), side.commandHits) === null) warm.add(side)
    }
  }
}

async function inTurns({ rounds, ours, without }: Setup, measure: (side: Side) => Promise<TreeBuild>): Promise<Builds> {
  const builds = new Map<Side, TreeBuild[]>([ours, without].map((side) => [side, []]))
  for (let round = 0; round < rounds; round++) {
    for (const [side, own] of rotated([...builds], round)) own.push(await measure(side))
  }
  return builds
}

async function build({ say, references }: Setup, side: Side, purpose: 'timed' | 'untimed'): Promise<TreeBuild> {
  const result = await side.machine.build(side.make)
  if (side.name === WITHOUT) references.push(result.files)
  const summary = /^.*(?:compiles?: |no compiles).*$/m.exec(result.stderr)?.[0] ?? 'no summary'
  say(`  ${side.name}, ${purpose}: ${(result.ms / 1000).toFixed(2)} s (${summary.trim()})`)
  return result
}

async function tableOf(title: string, step: Step, builds: Builds, setup: Setup): Promise<Table> {
  const { ours, without, references, say } = setup
  const unexpected = ({ files }: TreeBuild) => unexpectedPaths(files, references)
  // It takes two builds without the option to tell which files always differ.
  if (references.length < 2 && builds.get(ours)?.some((each) => unexpected(each).length > 0))
    await build(setup, without, 'untimed')
  const faultOf = (side: Side, result: TreeBuild) => {
    const paths = unexpected(result)
    if (paths.length > 0) return `${paths.length} files differ: ${paths.slice(0, PATHS_SHOWN).join(', ')}`
    const counts = summaryCounts(result.stderr)
    if (step !== 'first') return whyNotCached(counts, side.commandHits)
    return side === ours && counts.commands === 0 ? 'no command was observed' : null
  }
  const rows = [...builds].map(([side, own]) => ({
    contender: side.name,
    runs: own.map(
      (each): Run => ({ value: each.ms / 1000, fault: faultOf(side, each), remote: null, alongside: null }),
    ),
    missing: null,
  }))
  for (const { contender, runs } of rows) {
    for (const { fault } of runs) if (fault !== null) say(`  ${contender}, not counted: ${fault}`)
  }
  return { title, unit: 's', rows, notes: [] }
}
