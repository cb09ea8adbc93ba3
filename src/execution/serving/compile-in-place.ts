import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Slot } from '../../base/async/slots.ts'
import { loaded } from '../../base/data/content.ts'
import { OUTPUT_MAX_BYTES } from '../../base/limits/limits.ts'
import type { Job, Produced } from '../../contract/action.ts'
import type { LocalRunner, RunChanges } from '../../contract/local-run.ts'
import { defectiveOutput } from '../../toolchain/formats/outputs.ts'
import type { ChildRequest } from '../calls/launcher-connection.ts'
import { captureRun, inspected } from './captured-run.ts'
import type { CommonComponents } from './components.ts'

export interface InPlaceInit {
  /** A job with steps needs its slot, to give it up for them. */
  readonly slot?: Slot
  /** Whether the compiler must also report every file that it finds. */
  readonly listsInputs?: boolean
}

/**
 * Compiles without a launcher. The local compiler reads the user's files, and writes to a temporary directory. Undefined if
 * the compile was interrupted, or cannot write to other paths.
 */
export async function compileInPlace(
  components: CommonComponents,
  job: Job,
  signal: AbortSignal,
  { slot = { release: () => undefined }, listsInputs = false }: InPlaceInit = {},
): Promise<Produced | undefined> {
  const directory = await mkdtemp(join(components.temporaryFolder, 'hg-ahead-'))
  const steps = components.innerCalls.open(job.call, slot)
  let produced: Produced | undefined
  const runner: LocalRunner = {
    captures: true,
    async run(changes = {}) {
      produced = await runRedirected(components, job, { directory, listsInputs }, changes, signal)
      return { exitCode: produced?.exitCode }
    },
  }
  try {
    await (job.steps.runLocally?.(runner, steps) ?? runner.run())
    return produced
  } finally {
    await steps.close()
    await rm(directory, { recursive: true, force: true, maxRetries: 3 })
  }
}

/** The same for a guess, under the constraints of its build. */
export const compileGuess: typeof compileInPlace = (components, job, ...rest) =>
  compileInPlace({ ...components, runInNode: job.call.guess?.run ?? components.runInNode }, job, ...rest)

/** Runs the command with other output paths. A result that must not be stored has no `readFrom`. */
async function runRedirected(
  components: CommonComponents,
  job: Job,
  { directory, listsInputs }: { readonly directory: string; readonly listsInputs: boolean },
  changes: RunChanges,
  signal: AbortSignal,
): Promise<Produced | undefined> {
  const { call, action } = job
  const { reader, comparison, redirectedTo = comparison?.redirectedTo, caching } = job.steps
  const { compiler, calledAs = compiler, cwd, env } = call.hello
  const { length: count } = action.command.outputs
  const listPath = listsInputs && count === 1 ? join(directory, 'inputs.d') : undefined
  const { args = [], paths, variables = [] } = redirectedTo?.(join(directory, 'output'), listPath) ?? {}
  if (paths?.length !== count) return undefined
  const start = ({ argv, env: added = [], ...request }: ChildRequest) =>
    components.runInNode(argv, { ...request, cwd, env: changed(env, [...variables, ...added]) }, signal)
  const argv = [calledAs, ...(reader.ownFormat?.args ?? []), ...args]
  caching?.watchInputs()
  const { produced } =
    (await captureRun(components, job, { argv, start, redirectedPaths: paths }, changes, signal)) ?? {}
  if (produced === undefined || signal.aborted) return undefined
  const { outputs, stderr } = produced.result
  // A call that writes a dependency file lists its inputs anyway.
  const inputList = listsInputs ? components.treeFiles.read(listPath ?? paths[1] ?? '', OUTPUT_MAX_BYTES) : undefined
  const hasList = !listsInputs || inputList !== undefined
  const isSound = produced.exitCode === 0 && hasList && defectiveOutput(action.outputs, loaded(outputs)) === undefined
  // Diagnostics are stored only in a known format, and not if they name a temporary file.
  const mayStore = stderr.length === 0 || (reader.format !== undefined && !Buffer.from(stderr).includes(directory))
  const completed = isSound && mayStore && (await inspected(components, job, { ...produced, inputList }, changes))
  return completed && !('reason' in completed) ? completed : { ...produced, inputList, readFrom: undefined }
}

/** `NAME=value` sets, `NAME` alone unsets. */
function changed(env: readonly string[], changes: readonly string[]): readonly string[] {
  const nameOf = (variable: string) => variable.split('=', 1)[0]
  const last = new Map(changes.map((change) => [nameOf(change), change]))
  return [...env.filter((each) => !last.has(nameOf(each))), ...[...last.values()].filter((each) => each.includes('='))]
}
