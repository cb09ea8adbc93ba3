import { delimiter, dirname, isAbsolute } from 'node:path'
import type { Clock } from '../../../base/clock.ts'
import { DRIVER_RUNS_MAX, QUERY_RETRY_MS } from '../../../base/limits/limits.ts'
import { noting } from '../../../inputs/dependencies.ts'
import { disk, type Reads } from '../../../inputs/reads.ts'
import { type ConfigFolder, haveSameConfigFiles, listConfigFolder } from '../../../toolchain/config-folders.ts'
import { programFolders } from '../../../toolchain/program-folders.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { isNameOf } from '../../../toolchain/toolchain-driver.ts'
import type { Answer, ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { STARTING_VARIABLES } from '../calls/environment.ts'
import { readConfiguration, reportedConfigFiles, reportedConfigFolders } from './clang-configuration.ts'
import { driverCommands, withoutTemporaryName } from './driver-commands.ts'
import { QueryCache } from './query-cache.ts'
import { areSpecsUnchanged, mentionsSpecs, reportedSpecs, type SpecsState, specsState } from './reported-specs.ts'

export interface DriversComponents {
  readonly clock: Pick<Clock, 'now' | 'wallTime'>
  readonly processes: ToolchainProcesses
  readonly table?: Reads
}

/** The call on whose behalf a driver is asked. */
export interface DriverCall {
  readonly toolchain: Pick<Toolchain, 'id' | 'driver' | 'assemblerFolder'>
  /** The path by which the compiler was invoked. */
  readonly compiler: string
  readonly cwd: string
  /** Only its `STARTING_VARIABLES` reach the driver. */
  readonly env?: ReadonlyMap<string, string>
}

export type Variables = Readonly<Record<string, string | undefined>>

export interface DriverQuery {
  readonly args: readonly string[]
  /** Added to the environment that a worker would give the driver. */
  readonly variables?: Variables | undefined
  /** Changes with what else the answer depends on, and the driver does not report. */
  readonly state?: unknown
  /** How long an answer is reused, if there is no such `state`. */
  readonly freshMs?: number | undefined
}

/** What a driver answered, and the files that told it so. */
export interface DriverRun extends Answer {
  /** The commands that it would run, without the working directory. */
  readonly commands: readonly (readonly string[])[]
  /** Its warnings and errors. */
  readonly diagnostics: string
  /** gcc's specs files or clang's configuration files. */
  readonly files: SpecsState
  /** Where clang looks for configuration files. It reports that only with `-v`. */
  readonly configFolders: readonly ConfigFolder[]
}

/** The driver does not read it. Windows has no `/dev/null`. */
export const DRY_RUN_SOURCE = '-'

/** The arguments that print the commands of a compile without running them. Workers digest the output's name, too. */
export function dryRunOf(options: readonly string[], language: string): readonly string[] {
  // `-###` comes first, so that no option which lacks its value can take it away.
  return ['-###', ...options, '-c', '-x', language, DRY_RUN_SOURCE, '-o', 'null.o']
}

/** Runs compiler drivers to learn what they would do, and caches their answers. */
export class Drivers {
  readonly processes: ToolchainProcesses
  readonly #components: DriversComponents
  readonly #runs: QueryCache<{ readonly cwd: string; readonly run: DriverRun | undefined }>

  constructor(components: DriversComponents) {
    this.processes = components.processes
    this.#components = components
    this.#runs = new QueryCache(components.clock, DRIVER_RUNS_MAX)
  }

  /**
   * Undefined if the driver does not answer. It is the same object while the files that the driver reported are
   * unchanged. A failure is reused only for a while, and only in its own directory.
   */
  async run(call: DriverCall, query: DriverQuery): Promise<DriverRun | undefined> {
    const { args, variables = {}, state, freshMs = Number.POSITIVE_INFINITY } = query
    const where = namesRelativePath(args, variables) && call.cwd
    const key = JSON.stringify([call.toolchain.id, call.compiler, where, args, variables, state])
    const ask = async () => ({ cwd: call.cwd, run: await this.runAgain(call, query) })
    const cached = await this.#runs.get(key, ask, ({ cwd, run }, ageMs) => {
      if (ageMs >= freshMs || (run?.exitCode !== 0 && (ageMs >= QUERY_RETRY_MS || cwd !== call.cwd))) return false
      return run === undefined || (this.#isCurrent(run) && (cwd === call.cwd || !readsFromWorkingDirectory(run)))
    })
    if (cached.run?.exitCode !== 0 || query.freshMs !== undefined) noting()?.addObstacle("the driver's answer expires")
    return cached.run
  }

  /** Like `run`, but bypasses the cache. */
  async runAgain(
    call: DriverCall,
    { args, variables }: DriverQuery,
    processes = this.processes,
  ): Promise<DriverRun | undefined> {
    const { clock } = this.#components
    const { toolchain, compiler, cwd } = call
    // A wrapper would need the call's PATH to find the driver.
    const program = isNameOf(compiler, toolchain.driver) ? compiler : toolchain.driver
    const where = { cwd, env: environmentOf(call, variables) }
    const begun = clock.wallTime()
    const answer = await processes.ask([program, ...args], where)
    if (answer === undefined) return undefined
    const { stderr } = answer
    const searched = mentionsSpecs(stderr) ? await processes.ask([program, ...args, SEARCH_DIRS], where) : answer
    if (searched === undefined) return undefined
    const { read, passed } = reportedSpecs(stderr, searched.stdout, cwd)
    const configs = readConfiguration(reportedConfigFiles(stderr)).files
    const commands = driverCommands(stderr).map((command) =>
      withoutTemporaryName(command).filter((arg) => !/-compilation-dir=/.test(arg)),
    )
    const clang = args.includes('-v') ? commands.find((command) => command[1] === '-cc1')?.[0] : undefined
    const folders = clang === undefined ? [] : [...reportedConfigFolders(stderr).values(), dirname(clang)]
    return {
      ...answer,
      commands,
      diagnostics: stderr.match(/ (?:warning|error): .*/g)?.join() ?? '',
      files: specsState({ read: [...read, ...configs], passed }, begun),
      configFolders: folders.map(listConfigFolder),
    }
  }

  #isCurrent({ files, configFolders, diagnostics }: DriverRun): boolean {
    // gcc does not say where it has looked for a specs file that it misses.
    return (
      areSpecsUnchanged(files) &&
      haveSameConfigFiles(this.#components.table ?? disk, configFolders) &&
      !/error: .*spec/.test(diagnostics)
    )
  }
}

const SEARCH_DIRS = '-print-search-dirs'

function environmentOf({ toolchain, env }: DriverCall, variables: Variables = {}): Readonly<Record<string, string>> {
  const all = [
    ['PATH', programFolders(toolchain).join(delimiter)] as const,
    ...STARTING_VARIABLES.map((name) => [name, env?.get(name)] as const),
    ...Object.entries({ ...variables, LC_ALL: 'C' }),
  ]
  return Object.fromEntries(all.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])))
}

/** Whether the driver is told to look into a directory that depends on the working directory, as `/proc/self/cwd` does. */
export function namesRelativePath(args: readonly string[], variables: Variables = {}): boolean {
  const named = args.flatMap((arg, at) => {
    const value = NAMES_DIRECTORY.exec(arg)?.[1]
    return value === undefined ? [] : value || (args[at + 1] ?? '')
  })
  const listed = Object.values(variables).flatMap((value) => value?.split(delimiter) ?? [])
  return [...named, ...listed].some((path) => !isAbsolute(path) || path.startsWith('/proc/'))
}

const NAMES_DIRECTORY =
  /^-(?:-sysroot|isysroot|iprefix|stdlib\+\+-isystem|-gcc-toolchain|-gcc-install-dir|resource-dir|-config(?==))=?(.*)/

function readsFromWorkingDirectory({ stderr, files }: DriverRun): boolean {
  return mentionsSpecs(stderr) && files.read.some((path) => !stderr.includes(`Reading specs from ${path}`))
}
