import { delimiter, dirname } from 'node:path'
import type { Clock } from '../../../base/clock.ts'
import { disk, type Reads } from '../../../inputs/reads.ts'
import type { AnswerUse } from '../../../toolchain/answer-checks.ts'
import { type ConfigFolder, haveSameConfigFiles, listConfigFolder } from '../../../toolchain/config-folders.ts'
import type { Queries, Query, QueryKey, QueryVariables, RunQuery } from '../../../toolchain/queries.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { isNameOf, programFolders } from '../../../toolchain/toolchain-driver.ts'
import type { Answer } from '../../../toolchain/toolchain-process.ts'
import { STARTING_VARIABLES } from '../calls/environment.ts'
import { readConfiguration, reportedConfigFiles, reportedConfigFolders } from './clang-configuration.ts'
import { driverCommands, withoutTemporaryName } from './driver-commands.ts'
import { areSpecsUnchanged, mentionsSpecs, reportedSpecs, type SpecsState, specsState } from './reported-specs.ts'

export interface DriversComponents {
  readonly clock: Pick<Clock, 'wallTime'>
  readonly queries: Queries
  readonly table?: Reads
}

/** The call on whose behalf a driver is asked. Of its variables, only the `STARTING_VARIABLES` reach the driver. */
export interface DriverCall extends AnswerUse {
  readonly toolchain: Pick<Toolchain, 'id' | 'driver' | 'assemblerFolder'>
  /** The path by which the compiler was invoked. */
  readonly compiler: string
  readonly cwd: string
}

export interface DriverQuery extends Partial<Pick<QueryKey, 'kind' | 'inputs' | 'dependsOn'>> {
  readonly args: readonly string[]
  /** Added to the environment that a worker would give the driver. */
  readonly variables?: QueryVariables | undefined
}

/** Runs the driver again as part of the same query. */
export type RunDriver = (args: readonly string[], variables?: QueryVariables) => Promise<DriverRun | undefined>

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

/** Runs compiler drivers to learn what they would do. */
export class Drivers {
  readonly #components: DriversComponents

  constructor(components: DriversComponents) {
    this.#components = components
  }

  /** Undefined if the driver does not answer. It is the same object for as long as the answer holds. */
  run(call: DriverCall, query: DriverQuery): Promise<DriverRun | undefined> {
    return this.ask(call, query, (run) => run)
  }

  /** What `parse` derives from such a run. A failure is reused only in its own directory. */
  async ask<T>(
    call: DriverCall,
    { kind = 'dry run', inputs, dependsOn = 'reported-files', args, variables }: DriverQuery,
    parse: (run: DriverRun, runAgain: RunDriver) => T | Promise<T>,
  ): Promise<T | undefined> {
    const { toolchain, compiler, cwd } = call
    const query: Query<{ cwd: string; run: DriverRun | undefined; hasFailed: boolean; parsed: T | undefined }> = {
      kind,
      inputs: [toolchain.id, inputs],
      dependsOn,
      argv: [compiler, ...args],
      cwd,
      env: variables,
      parse: async (runQuery) => {
        const runDriver = this.runner(call, runQuery)
        const run = await runDriver(args, variables)
        let hasFailed = run?.exitCode !== 0
        const runAgain: RunDriver = async (others, more = variables) => {
          const other = await runDriver(others, more)
          hasFailed ||= other === undefined
          return other
        }
        const parsed = run && (await parse(run, runAgain))
        return { cwd, run, hasFailed, parsed }
      },
      isFailure: ({ hasFailed }) => hasFailed,
      holds: ({ run, hasFailed, cwd: askedIn }) =>
        (run === undefined || this.#isCurrent(run)) &&
        (askedIn === cwd || !(hasFailed || (run && readsFromWorkingDirectory(run)))),
      confirmed: ({ parsed }, key) => [key, parsed],
    }
    return (await this.#components.queries.ask(query, call)).parsed
  }

  /** Runs the call's driver for a query. */
  runner(call: DriverCall, run: RunQuery): RunDriver {
    const { toolchain, compiler, cwd } = call
    // A wrapper would need the call's PATH to find the driver.
    const program = isNameOf(compiler, toolchain.driver) ? compiler : toolchain.driver
    return async (args, variables) => {
      const where = { cwd, env: environmentOf(call, variables) }
      const begun = this.#components.clock.wallTime()
      const answer = await run({ ...where, argv: [program, ...args] })
      if (answer === undefined) return undefined
      const { stderr } = answer
      const searched = mentionsSpecs(stderr) ? await run({ ...where, argv: [program, ...args, SEARCH_DIRS] }) : answer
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

function environmentOf({ toolchain, env }: DriverCall, variables: QueryVariables | undefined): QueryVariables {
  const starting = Object.fromEntries(STARTING_VARIABLES.map((name) => [name, env?.get(name)]))
  return { PATH: programFolders(toolchain).join(delimiter), ...starting, ...variables, LC_ALL: 'C' }
}

function readsFromWorkingDirectory({ stderr, files }: DriverRun): boolean {
  return mentionsSpecs(stderr) && files.read.some((path) => !stderr.includes(`Reading specs from ${path}`))
}
