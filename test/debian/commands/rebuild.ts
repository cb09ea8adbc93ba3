import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { differentPaths, type TreeDigests, treeDigests, unexpectedPaths } from '../../builds/tree-digests.ts'
import { linesOf, unlikeLines } from '../../builds/unlike-lines.ts'
import { ciJob } from '../../lab/ci-job.ts'
import { flushNodes } from '../../lab/nodes.ts'
import { messages } from '../compare-builds.ts'
import { compilers } from '../compile-time.ts'
import { Machine } from '../machine.ts'
import { copyProgram, loggedBugs, PROGRAM, STATE, startAlone, UNDER_HGBUILD } from '../nodes.ts'
import { type BuildInit, type BuildRun, runBuild, TREE } from '../package-build.ts'
import { SOURCE } from '../prepare.ts'
import { totalSeconds } from '../process-accounting.ts'
import type { Trial } from '../trial.ts'
import { buildOnly, type Configured, packageFolder } from './configure.ts'
import { chooseEdits } from './edits.ts'

/** The field `commands` of `hg why --json`. */
export interface CommandCounts {
  readonly count: number
  readonly cached: number
  readonly cpuMs: number
  readonly savedCpuMs: number
  readonly uncached: readonly { readonly command: string; readonly reason: string; readonly ms: number }[]
}

/** What the builds of a package with `--cache-commands` have shown. */
export interface CommandsRebuilt {
  /** Without those that plain builds have too. A node's crash counts as one. */
  readonly differences: readonly string[]
  /** The paths that a plain build makes or changes, and how many of them differ between plain builds. */
  readonly outputs: { readonly count: number; readonly unreproducible: number }
  /** The edited files, and how many outputs they change in a plain build. */
  readonly edits: { readonly paths: readonly string[]; readonly changed: number; readonly fails: boolean }
  readonly third: CommandCounts
  readonly edited: CommandCounts
  /** The machine's CPU seconds outside C and C++ compilers. The third build's include hybridgrid's own. */
  readonly outsideCompilers: { readonly plain: number; readonly third: number }
}

interface WithCommands {
  readonly commands?: CommandCounts | null
}

interface Build extends BuildRun {
  readonly name: string
  /** The number of its CI job. */
  readonly job: number
  readonly files: TreeDigests
}

const WITH_OPTION = { ...UNDER_HGBUILD, env: { ...UNDER_HGBUILD.env, HG_CACHE_COMMANDS: 'on' } }
const NO_COMMANDS: CommandCounts = { count: 0, cached: 0, cpuMs: 0, savedCpuMs: 0, uncached: [] }
/** Two runs of a command confirm each other only if they are this far apart. */
const RUNS_APART_MS = 1_000
/** A file may differ between plain builds only now and then. */
const PLAIN_BUILDS_MAX = 3
const DIFFERENCES_KEPT = 40

/**
 * Builds a package three times with the option, and once more after edits. Each build starts from the configured tree, as a CI job
 * with its own host name and variables.
 */
export async function rebuildWithCommands(configured: Configured, work: string): Promise<CommandsRebuilt> {
  const { trial, layers, inputs } = configured
  const logs = join(packageFolder(trial), 'logs')
  rmSync(logs, { recursive: true, force: true })
  mkdirSync(logs)
  copyProgram(join(work, 'program'))
  const mounts = { [PROGRAM]: join(work, 'program') }
  const machine = await Machine.boot({ folder: join(work, 'client'), layers, network: 'own', mounts })
  try {
    const builder = new Builder(machine, trial, logs)
    const plain = await builder.plain('plain', 3)
    if (plain.exitCode !== 0) throw new Error(`its plain build fails; see ${logs}`)
    const outputs = differentPaths(treeDigests(machine.mountedPath(SOURCE)), plain.files)
    await startAlone(machine, trial)
    const first = await builder.withOption('first', 1)
    await setTimeout(RUNS_APART_MS)
    const [second, third] = [await builder.withOption('second', 2), await builder.withOption('third', 3)]
    const before = await builder.compare(third, plain)
    const earlier: string[] = []
    for (const build of [first, second]) {
      // Only a build that names its job needs a plain build of the same one.
      if (differencesOf(build, plain, before.plains, trial.jobs > 1).length === 0) continue
      earlier.push(...(await builder.compare(build, await builder.plain(`plain-${build.name}`, build.job))).differences)
    }

    const source = (path: string) => machine.mountedPath(join(SOURCE, path))
    const edits = chooseEdits(inputs, (path) => readFileSync(source(path), 'latin1'))
    for (const { path, text } of edits) writeFileSync(source(path), text, 'latin1')
    const plainEdited = await builder.plain('plain-edited', 4)
    const edited = await builder.withOption('edited', 4)
    const after = await builder.compare(edited, plainEdited)

    const paths = edits.map(({ path }) => path)
    const changed = differentPaths(plain.files, plainEdited.files).filter(
      (path) => !paths.includes(path) && !before.unreproducible.has(path),
    )
    const bugs = loggedBugs(machine).map((line) => `node: ${line}`)
    return {
      differences: [...bugs, ...earlier, ...before.differences, ...after.differences].slice(0, DIFFERENCES_KEPT),
      outputs: { count: outputs.length, unreproducible: before.unreproducible.size },
      edits: { paths, changed: changed.length, fails: plainEdited.exitCode !== 0 },
      third: third.commands,
      edited: edited.commands,
      outsideCompilers: { plain: outsideCompilers(plain), third: outsideCompilers(third) },
    }
  } finally {
    await machine.stop()
    const nodeLogs = machine.path(join(STATE, 'logs'))
    if (existsSync(nodeLogs)) cpSync(nodeLogs, logs, { recursive: true })
  }
}

/** Runs a configured package's make or ninja on a machine, and keeps each build's log. */
class Builder {
  readonly #machine: Machine
  readonly #trial: Trial
  readonly #logs: string

  constructor(machine: Machine, trial: Trial, logs: string) {
    this.#machine = machine
    this.#trial = buildOnly(trial)
    this.#logs = logs
  }

  async plain(name: string, job: number): Promise<Build> {
    const run = await this.#run(name, job, { command: '', env: {} })
    return { ...run, name, job, files: treeDigests(this.#machine.mountedPath(TREE)) }
  }

  async #run(name: string, job: number, { command, env }: NonNullable<BuildInit['under']>): Promise<BuildRun> {
    const { hostName, variables } = ciJob(job)
    await this.#machine.mustRun(`hostname ${hostName}`)
    const under = { command, env: { ...env, ...variables } }
    return runBuild(this.#machine, this.#trial, { log: join(this.#logs, `${name}.log`), under })
  }

  /** Its CPU time includes the work that the node defers. */
  async withOption(name: string, job: number): Promise<Build & { readonly commands: CommandCounts }> {
    const machine = this.#machine
    const run = await this.#run(name, job, WITH_OPTION)
    const atEnd = machine.cpuSeconds()
    await flushNodes(machine.mountedPath(STATE))
    const cpuSeconds = run.cpuSeconds + machine.cpuSeconds() - atEnd
    const asBuilder = { asUser: this.#trial.asUser, cwd: TREE, env: WITH_OPTION.env }
    const why = await machine.mustRun(`${PROGRAM}/bin/hg why --json`, asBuilder)
    writeFileSync(join(this.#logs, `${name}-why.json`), why)
    const { commands } = JSON.parse(why) as WithCommands
    return {
      ...run,
      cpuSeconds,
      name,
      job,
      files: treeDigests(machine.mountedPath(TREE)),
      commands: commands ?? NO_COMMANDS,
    }
  }

  /** Repeats the plain build while differences remain, and leaves out those between the plain builds. */
  async compare(build: Build, plain: Build) {
    const plains = [plain]
    const differences = () => differencesOf(build, plain, plains, this.#trial.jobs > 1)
    while (differences().length > 0 && plains.length < PLAIN_BUILDS_MAX)
      plains.push(await this.plain(`${plain.name}-${plains.length + 1}`, plain.job))
    const unreproducible = new Set(plains.flatMap(({ files }) => differentPaths(plain.files, files)))
    return { differences: differences(), unreproducible, plains }
  }
}

/** `plains` are all plain builds, starting with `plain`. */
function differencesOf(build: Build, plain: Build, plains: readonly Build[], isParallel: boolean): readonly string[] {
  if (build.exitCode !== plain.exitCode) return [`${build.name}: exit code ${build.exitCode}, not ${plain.exitCode}`]
  // How far a parallel build gets before it fails is a matter of chance.
  if (isParallel && plain.exitCode !== 0) return []
  // Parallel builds number their steps in the order in which they end.
  const lines = isParallel
    ? messages
    : ({ output }: Build) => linesOf(output).filter((line) => !line.startsWith('hybridgrid: '))
  const unlike = (other: Build) => unlikeLines(lines(plain), lines(other))
  const varying = plains.flatMap(unlike)
  // A line with a time or a random name is new in every build, so only missing lines can be told then.
  const said = unlike(build).filter((line) => varying.length === 0 || (line.startsWith('-') && !varying.includes(line)))
  const paths = unexpectedPaths(
    build.files,
    plains.map(({ files }) => files),
  )
  return [...paths.map((path) => `file ${path}`), ...said.map((line) => `output ${line}`)].map(
    (what) => `${build.name}: ${what}`,
  )
}

function outsideCompilers({ cpuSeconds, processes }: BuildRun): number {
  return cpuSeconds - totalSeconds(compilers(processes))
}
