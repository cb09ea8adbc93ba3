import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { PLAIN_FORMAT } from '../../action/diagnostic-format.ts'
import type { Slot } from '../../base/async/slots.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits/limits.ts'
import type { Job, Produced, Redirected } from '../../contract/action.ts'
import type { LocalRunner, RunChanges } from '../../contract/local-run.ts'
import { defectiveOutput } from '../../toolchain/formats/outputs.ts'
import type { ChildRequest, ChildResult } from '../calls/launcher-connection.ts'
import type { ExecutorComponents } from './components.ts'
import type { RunInNode } from './run-in-node.ts'

export type CompileInPlaceComponents = Pick<ExecutorComponents, 'runInNode' | 'temporaryFolder' | 'innerCalls'>

type InPlaceJob = Job & { readonly listsInputs?: true }

/**
 * Compiles without a launcher. The local compiler reads the user's files, and writes to a temporary directory. Undefined if
 * the compile was interrupted, or cannot write to other paths. A job with steps needs its `slot`, to give it up for them.
 */
export async function compileInPlace(
  components: CompileInPlaceComponents,
  job: InPlaceJob,
  signal: AbortSignal,
  slot: Slot = { release: () => undefined },
): Promise<Produced | undefined> {
  const directory = await mkdtemp(join(components.temporaryFolder, 'hg-ahead-'))
  const steps = components.innerCalls.open(job, slot)
  let produced: Produced | undefined
  const runner: LocalRunner = {
    captures: true,
    async run(changes = {}) {
      produced = await produce(components.runInNode, job, directory, changes, signal)
      return { exitCode: produced?.exitCode }
    },
  }
  try {
    await (job.runLocally?.(runner, steps) ?? runner.run())
    return produced
  } finally {
    await steps.close()
    await rm(directory, { recursive: true, force: true, maxRetries: 3 })
  }
}

async function produce(
  runInNode: RunInNode,
  { call, action, reader, comparison, redirectedTo = comparison?.redirectedTo, caching, listsInputs }: InPlaceJob,
  directory: string,
  changes: RunChanges,
  signal: AbortSignal,
): Promise<Produced | undefined> {
  const { compiler, calledAs = compiler, cwd, env } = call.hello
  const names = action.command.outputs
  const added = listsInputs && names.length === 1 ? [join(directory, 'inputs.d')] : []
  const redirected = redirectedTo?.(join(directory, 'output'), added[0])
  if (redirected?.paths.length !== names.length) return undefined
  const { ownFormat: format = PLAIN_FORMAT } = reader
  const args = [...format.args, ...redirected.args]
  const command = { ...redirected, compiler: calledAs, cwd, env, args, paths: [...redirected.paths, ...added] }
  caching?.watchInputs()
  const child = await runRedirected(runInNode, command, changes, signal)
  if (child?.exitCode === undefined) return undefined
  const { exitCode, stdout, stderr, contents, cpuMs: costMs } = child
  const outputs = new Map(contents.slice(0, names.length).map((bytes, at) => [names[at] ?? '', bytes]))
  const isSound = exitCode === 0 && defectiveOutput(action.outputs, outputs) === undefined
  // Diagnostics are stored only in a known format and language, and not if they name a temporary file.
  const mayStore =
    stderr.length === 0 ||
    (reader.format !== undefined && !Buffer.from(stderr).includes(directory) && (await reader.isCommon(stderr)))
  const result = { outputs, stdout, stderr, costMs }
  const unstored = { result, exitCode, format, readFrom: undefined, inputList: listsInputs && contents[1] }
  if (!isSound || !mayStore) return unstored
  const produced: Produced = { ...unstored, readFrom: 'files' }
  const inspected = (await changes.inspect?.(produced)) ?? produced
  return 'reason' in inspected ? unstored : inspected
}

export interface RedirectedCommand extends Redirected {
  readonly compiler: string
  readonly cwd: string
  readonly env: readonly string[]
}

/** Runs a command as the node's own child, and reads its outputs if it succeeds. Undefined if it did not end by itself. */
export async function runRedirected(
  runInNode: RunInNode,
  { compiler, args, cwd, env, variables = [], paths }: RedirectedCommand,
  changes: RunChanges,
  signal: AbortSignal,
): Promise<(ChildResult & { readonly contents: readonly Uint8Array[] }) | undefined> {
  const start = ({ argv, env: added = [], maxBytes, onOutput }: ChildRequest) =>
    runInNode(
      argv,
      { cwd, env: changed(env, [...variables, ...added]), maxBytes, ...(onOutput && { onOutput }) },
      signal,
    )
  const argv = changes.command?.([compiler, ...args]) ?? [compiler, ...args]
  const request = { argv, stdout: 'send', stderr: 'send', maxBytes: PRINTED_MAX_BYTES } as const
  const child = await (changes.start?.(request, start) ?? start(request))
  if (child?.exitCode === undefined || child.overflowed || signal.aborted) return undefined
  return { ...child, contents: child.exitCode === 0 ? await Promise.all(paths.map((path) => readFile(path))) : [] }
}

/** `NAME=value` sets, `NAME` alone unsets. */
function changed(env: readonly string[], changes: readonly string[]): readonly string[] {
  const nameOf = (variable: string) => variable.split('=', 1)[0]
  const last = new Map(changes.map((change) => [nameOf(change), change]))
  return [...env.filter((each) => !last.has(nameOf(each))), ...[...last.values()].filter((each) => each.includes('='))]
}
