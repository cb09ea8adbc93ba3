import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { preprocessedFiles } from '../../../action/line-markers.ts'
import { disposable } from '../../../base/async/disposable.ts'
import { TIMESTAMP_GRANULE_MS } from '../../../base/files/settled.ts'
import { SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inFolder, isDevice } from '../../../base/paths/file-name.ts'
import type { Call } from '../../../execution/calls/call.ts'
import type { ChildResult } from '../../../execution/calls/launcher-connection.ts'
import { slotFor } from '../../../execution/calls/suspension.ts'
import { watchOutputs } from '../../../execution/serving/pending-outputs.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { CcComponents } from '../components.ts'
import { FAMILIES } from '../families/families.ts'
import { sharedCommand } from '../grouped/group-command.ts'
import { differenceOf } from '../grouped/run-group.ts'
import type { QueriedCompile } from './concrete-call.ts'

type Files = ReadonlyMap<string, Uint8Array>

/** A run of the local preprocessor. */
export interface PreprocessorRun {
  readonly child: ChildResult
  /** The call's other outputs, such as its dependency file. Undefined if another call may have written them. */
  readonly others: Files | undefined
  /** Those of them that are not in their places, and have to be delivered with the object. */
  readonly unwritten: Files
  /** Whether it shared its process with other sources. */
  readonly isGrouped?: boolean | undefined
}

export interface PreprocessorInit extends QueriedCompile {
  /** What follows `-E` in `argsFor`. */
  readonly mode: readonly string[]
  readonly argsFor: (invocation: CompileInvocation) => readonly string[]
  /** The outputs to read back. */
  readonly others: readonly string[]
}

/** Whether the local compiler can be run for a call: by its launcher, or by the node for a guess. */
export function canRunCompiler({ launcher, guess }: Call): boolean {
  return launcher !== undefined || guess !== undefined
}

/** Preprocesses a call's source. Undefined if that could not be started. */
export async function runPreprocessor(
  components: CcComponents,
  init: PreprocessorInit,
): Promise<PreprocessorRun | undefined> {
  const { table, pendingOutputs } = components
  const { call, invocation, argsFor, others } = init
  if (call.launcher === undefined) return call.guess && runForGuess(components, init)
  const { cwd } = call.hello
  const writing = pendingOutputs.begin(cwd, others)
  const freshOutputs = watchOutputs(table, cwd, others, call.began.wallTime)
  const child = await runCompiler(components, call, argsFor(invocation), SOURCE_MAX_BYTES).finally(writing.end)
  return child && { child, others: writing.unlessShared(freshOutputs), unwritten: new Map() }
}

async function runForGuess(components: CcComponents, init: PreprocessorInit): Promise<PreprocessorRun | undefined> {
  const { dependency, extraOutputs } = init.invocation
  if (extraOutputs.length > 0 || (dependency !== undefined && isDevice(dependency.path))) return undefined
  const alone = () => runElsewhere(components, init)
  const run = await runInGroup(components, init, alone)
  const again = async () => {
    const { child } = (await alone()) ?? {}
    return child?.exitCode === 0 ? child.stdout : undefined
  }
  const onGroupsRejected = (withdraw: () => void) => components.groups?.verdicts.onRejected(init.toolchain, withdraw)
  if (run?.child.exitCode === 0)
    init.call.guess?.onText?.({ text: run.child.stdout, again, ...(run.isGrouped && { onGroupsRejected }) })
  return run
}

/** Whether guesses like this call may share a preprocessor. `mode` is what follows `-E`. */
export function mayGroup(
  { groups }: Pick<CcComponents, 'groups'>,
  { hello: { compiler, env } }: Call,
  toolchain: Toolchain,
  mode: readonly string[],
): boolean {
  const { takesSeveralSources } = FAMILIES[toolchain.family].preprocessed
  return takesSeveralSources && groups?.verdicts.allows({ toolchain, compiler, mode, env }) === true
}

/** Preprocesses a guess with the others of its batch if it can, and otherwise with `alone`. */
export async function runInGroup(
  components: CcComponents,
  { call, invocation, argsFor, toolchain, mode }: PreprocessorInit,
  alone: () => Promise<PreprocessorRun | undefined>,
): Promise<PreprocessorRun | undefined> {
  const { groups } = components
  const { hello, guess } = call
  if (groups === undefined || guess?.asked === undefined || !mayGroup(components, call, toolchain, mode)) return alone()
  const { source, dependency } = invocation
  const command = sharedCommand({ ...hello, compiler: hello.calledAs ?? hello.compiler }, invocation, argsFor)
  const request = { source, dependency, command, toolchain: toolchain.id, asked: guess.asked, run: guess.run }
  const grouped = await groups.processes.preprocess(request, guess.cancelled)
  if (grouped === undefined) return alone()
  const { text, dependencies, isSample } = grouped
  if (!isSample) {
    const others = new Map(dependency && dependencies && [[dependency.path, dependencies]])
    // A local compile would do the same work, so it is no cost of sending.
    const silent = { exitCode: 0, signal: undefined, stderr: new Uint8Array(), overflowed: false, cpuMs: 0 }
    return { child: { ...silent, stdout: text }, others, unwritten: others, isGrouped: true }
  }

  const run = await alone()
  if (run?.child.exitCode === undefined) return run // A run that was killed proves nothing.
  const { exitCode, stdout, stderr } = run.child
  const single = { text: stdout, dependencies: dependency && run.others?.get(dependency.path) }
  const difference = differenceOf(grouped, exitCode === 0 && stderr.length === 0 ? single : undefined)
  if (difference !== undefined && !wasEdited(components, call, [text, stdout]))
    groups.verdicts.reject(toolchain, `a group changed the ${difference} of ${source}`)
  return run
}

/** Whether a file of these texts may have changed between the two runs, which then says nothing about the compiler. */
function wasEdited({ table }: CcComponents, { hello, began }: Call, texts: readonly Uint8Array[]): boolean {
  const [first = [], second = []] = texts.map(preprocessedFiles)
  return [...first, ...second].some((name) => {
    const stat = table.stat(inFolder(hello.cwd, name))
    // `#line` can name a file that never existed.
    if (typeof stat !== 'object') return first.includes(name) !== second.includes(name)
    return stat.ctimeMs >= began.wallTime - TIMESTAMP_GRANULE_MS
  })
}

/** A guess must not write into the project, so its dependency file goes to a temporary directory. */
async function runElsewhere(components: CcComponents, init: PreprocessorInit): Promise<PreprocessorRun | undefined> {
  const { call, invocation, argsFor } = init
  const { dependency } = invocation
  const run = (given: CompileInvocation) => runCompiler(components, call, argsFor(given), SOURCE_MAX_BYTES)
  if (dependency === undefined) {
    const child = await run(invocation)
    return child && { child, others: new Map(), unwritten: new Map() }
  }
  await using folder = await mkdtempDisposable(join(components.temporaryFolder, 'hg-guess-'))
  const path = join(folder.path, 'dependencies')
  const args = dependency.args.with(dependency.args.indexOf('-MF') + 1, path)
  const child = await run({ ...invocation, dependency: { path, args } })
  const others = new Map(child?.exitCode === 0 ? [[dependency.path, await readFile(path)]] : [])
  return child && { child, others, unwritten: others }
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
  using _slot = disposable(() => slot.release())
  return await (launcher?.run({ argv, stdout: 'send', stderr: 'send', maxBytes }) ??
    (guess?.run ?? runInNode)(argv, { cwd: hello.cwd, env: hello.env, maxBytes }, signal))
}
