import type { Clock } from '../../../base/clock.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { Answer, ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import type { CompilerCall } from '../calls/invocation.ts'
import { areSpecsUnchanged, mentionsSpecs, reportedSpecs, type SpecsState, specsState } from './reported-specs.ts'

export interface SpecsCall extends CompilerCall {
  readonly toolchain: Pick<Toolchain, 'id' | 'cxx'>
  /** The path by which the compiler was invoked. */
  readonly compiler: string
}

export interface SpecsQueryComponents {
  readonly clock: Pick<Clock, 'now' | 'wallTime'>
  readonly processes: ToolchainProcesses
}

/** What gcc's driver would do for a compile, and the state of the specs files that told it so. */
export interface DryRun extends SpecsState {
  readonly answer: Answer
}

/** Runs the call's driver with other arguments. */
export function askDriver(
  { processes }: SpecsQueryComponents,
  { compiler, cwd, env }: SpecsCall,
  args: readonly string[],
): Promise<Answer | undefined> {
  const variables = Object.fromEntries([...env].filter(([name]) => VARIABLES.has(name.toUpperCase())))
  return processes.ask([compiler, ...args], { cwd, env: { ...variables, LC_ALL: 'C' } })
}

/** LIBRARY_PATH is searched for specs files. A driver needs the others to start, and to name a temporary file. */
const VARIABLES: ReadonlySet<string> = new Set(['LIBRARY_PATH', 'PATH', 'SYSTEMROOT', 'TMPDIR', 'TMP', 'TEMP'])

/** The arguments that print the commands of a compile without running them. */
export function dryRunArgs(language: string): readonly string[] {
  return ['-###', '-c', '-x', language, DRY_RUN_SOURCE, '-o', 'dry-run.o']
}

/** The driver does not read it. Windows has no `/dev/null`. */
export const DRY_RUN_SOURCE = '-'

/** Asks the driver what it does with these options. Undefined if it does not answer. */
export async function dryRun(
  components: SpecsQueryComponents,
  call: SpecsCall,
  language: string,
  options: readonly string[],
): Promise<DryRun | undefined> {
  const begun = components.clock.wallTime()
  const answer = await askDriver(components, call, [...options, ...dryRunArgs(language)])
  if (answer === undefined) return undefined
  const searched = mentionsSpecs(answer.stderr)
    ? (await askDriver(components, call, [...options, '-print-search-dirs']))?.stdout
    : ''
  return searched === undefined
    ? undefined
    : { ...specsState(reportedSpecs(answer.stderr, searched, call.cwd), begun), answer }
}

/** Whether the driver would still answer the same. A failure may be due to a missing file that it does not name. */
export function isCurrent(run: DryRun | undefined): run is DryRun {
  return run?.answer.exitCode === 0 && areSpecsUnchanged(run)
}
