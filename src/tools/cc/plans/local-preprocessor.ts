import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import { isDevice } from '../../../base/paths/file-name.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { ChildResult } from '../../../execution/calls/launcher-connection.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import { watchOutputs } from '../../../execution/serving/pending-outputs.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { CcComponents } from '../components.ts'
import { runInGroup } from './grouped-preprocessor.ts'
import type { PreprocessorInit, PreprocessorRun } from './preprocessor-run.ts'

/** Whether the local compiler can be run for a call: by its launcher, or by the node for a guess. */
export function canRunCompiler({ launcher, guess }: Call): boolean {
  return launcher !== undefined || guess !== undefined
}

/** Preprocesses a call's source. Undefined if that could not be started. */
export async function runPreprocessor(
  components: CcComponents,
  call: Call,
  init: PreprocessorInit,
): Promise<PreprocessorRun | undefined> {
  if (call.launcher === undefined) return call.guess && runForGuess(components, call, init)
  const { table, pendingOutputs } = components
  const { invocation, argsFor, others } = init
  const { cwd } = call.hello
  const writing = pendingOutputs.begin(cwd, others)
  const freshOutputs = watchOutputs(table, cwd, others, call.began.wallTime)
  const child = await runCompiler(components, call, argsFor(invocation), SOURCE_MAX_BYTES).finally(writing.end)
  return child && { child, others: writing.unlessShared(freshOutputs), unwritten: new Map() }
}

async function runForGuess(
  components: CcComponents,
  call: Call,
  init: PreprocessorInit,
): Promise<PreprocessorRun | undefined> {
  const { dependency, extraOutputs } = init.invocation
  if (extraOutputs.length > 0 || (dependency !== undefined && isDevice(dependency.path))) return undefined
  const alone = () => runElsewhere(components, call, init)
  const run = await runInGroup(components, call, init, alone)
  const again = async () => {
    const { child } = (await alone()) ?? {}
    return child?.exitCode === 0 ? child.stdout : undefined
  }
  const onGroupsRejected = (withdraw: () => void) => components.groups?.verdicts.onRejected(init.toolchain, withdraw)
  if (run?.child.exitCode === 0)
    call.guess?.onText?.({ text: run.child.stdout, again, ...(run.isGrouped && { onGroupsRejected }) })
  return run
}

/** A guess must not write into the project, so its dependency file goes to a temporary directory. */
async function runElsewhere(
  components: CcComponents,
  call: Call,
  { invocation, argsFor }: PreprocessorInit,
): Promise<PreprocessorRun | undefined> {
  const { dependency } = invocation
  const run = (given: CompileInvocation) => runCompiler(components, call, argsFor(given), SOURCE_MAX_BYTES)
  if (dependency === undefined) {
    const child = await run(invocation)
    return child && { child, others: new Map(), unwritten: new Map() }
  }
  const folder = await mkdtemp(join(components.temporaryFolder, 'hg-guess-'))
  try {
    const path = join(folder, 'dependencies')
    const args = dependency.args.with(dependency.args.indexOf('-MF') + 1, path)
    const child = await run({ ...invocation, dependency: { path, args } })
    const others = new Map(child?.exitCode === 0 ? [[dependency.path, await readFile(path)]] : [])
    return child && { child, others, unwritten: others }
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

/** Runs the call's compiler with other arguments, and captures what it prints. Undefined if it could not be started. */
export async function runCompiler(
  { lightSlots, runInNode }: CcComponents,
  { hello, launcher, guess }: Call,
  args: readonly string[],
  maxBytes: number,
): Promise<ChildResult | undefined> {
  const signal = launcher?.closed ?? guess?.cancelled
  if (signal === undefined) return undefined
  const argv = [hello.calledAs ?? hello.compiler, ...args]
  const slot = await slotFor(launcher ?? { closed: signal }, lightSlots)
  try {
    return await (launcher?.run({ argv, stdout: 'send', stderr: 'send', maxBytes }) ??
      (guess?.run ?? runInNode)(argv, { cwd: hello.cwd, env: hello.env, maxBytes }, signal))
  } finally {
    slot.release()
  }
}
