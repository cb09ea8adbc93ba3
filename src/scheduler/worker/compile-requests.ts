import { delimiter } from 'node:path'
import type { ByteBudget } from '../../base/byte-budget.ts'
import type { Clock } from '../../base/clock.ts'
import { messageOf } from '../../base/errors.ts'
import { isShippedVariable } from '../../compiler/calls/environment.ts'
import { mentionsPipe, pipedStages } from '../../compiler/calls/piped-stages.ts'
import { asked, isDiagnosticsFormat, PLAIN_FORMAT, withoutRecordedOptions } from '../../compiler/diagnostics/format.ts'
import { FAMILIES } from '../../compiler/families/families.ts'
import type { SyncFiles } from '../../compiler/includes/sync-files.ts'
import { isPortableLtrans, PORTABLE_FILES } from '../../compiler/lto/ltrans-call.ts'
import { sdkIn } from '../../compiler/preprocessed/sdk.ts'
import { checkRemoteArguments } from '../../compiler/preprocessed/text-arguments.ts'
import type { CompilerRunner, RunRequest, RunResult } from '../../compiler/runner.ts'
import { areBackendArgs, isBackendCall, REMOTE_OUTPUT } from '../../compiler/thin-lto/backend-args.ts'
import { isClangTidy } from '../../compiler/toolchain/compiler-names.ts'
import { programFolders } from '../../compiler/toolchain/program-folders.ts'
import { OwnFiles } from '../../compiler/trees/own-files.ts'
import { checkedTreeOutputs } from '../../compiler/trees/tree-arguments.ts'
import {
  COMPILE_PROTOCOL,
  type CompileRequest,
  type TextInput,
  type TreeInput,
  type WorkerRefusal,
} from '../../protocols/compile.ts'
import { decodeCompileRequest } from '../../protocols/compile-codec.ts'
import { decompress } from '../../protocols/compression.ts'
import type { MeshSession } from '../../protocols/mesh.ts'
import { receiveBytes } from '../../protocols/transfer.ts'
import { TreeDecoder, TreeEntryBudget } from '../../protocols/tree-dictionary.ts'
import { equivalentToolchainRefusal, type RequestedTree } from './equivalence-refusal.ts'
import { findRunnable, type RunnableToolchain, type RunnableToolchainComponents } from './runnable-toolchain.ts'
import { runTidy, tidyRefusal } from './tidy-requests.ts'
import { type Contents, TreeIntake } from './tree-intake.ts'
import type { WorkerCache } from './worker-cache.ts'
import { refusalFor, refused, type WorkerTool, type WorkRequest } from './worker-tool.ts'

export interface CompileRequestsComponents extends Omit<RunnableToolchainComponents, 'own'> {
  readonly clock: Clock
  readonly runner: Pick<CompilerRunner, 'run' | 'shows' | 'view' | 'cede' | 'hasCeded' | 'takesTrees'>
  readonly contents: Contents
  readonly files: SyncFiles
  readonly cache: Pick<WorkerCache, 'job'>
  /** Memory for inputs on their way. */
  readonly inputs: ByteBudget
}

/** The worker's half of the tools for compilers and clang-tidy. Spec: docs/protocols/compile.md */
export function compileRequests(components: CompileRequestsComponents): WorkerTool {
  const { clock, runner, contents, files, inputs: memory } = components
  const budget = new TreeEntryBudget()
  const own = new OwnFiles({ files, clock, runner })
  const trees = runner.takesTrees ? new TreeIntake({ clock, contents, own, memory }) : undefined
  const lookup = { ...components, own }

  const ofText = (
    session: MeshSession,
    request: CompileRequest,
    { path, bytes, sentBytes }: TextInput,
  ): WorkRequest => ({
    unaskedBytes: sentBytes,
    preemptible: request.ahead,
    queues: request.queues,
    async validate() {
      const runnable = await toolchainFor(lookup, request, NO_TREE)
      if (typeof runnable === 'string') return runnable
      return async (receiving) => {
        const packed = await receiveBytes(session, sentBytes, receiving)
        // It is unpacked only when it has a slot, so that the queue takes little memory.
        const run = async (signal: AbortSignal) => {
          const text = { path, bytes: await decompress(packed, bytes) }
          return compile(request, runnable, { compiler: runnable.toolchain.driver, files: [text] }, signal)
        }
        return { run }
      }
    },
  })

  const ofTree = (
    session: MeshSession,
    request: CompileRequest,
    input: TreeInput,
    decoder: TreeDecoder,
  ): WorkRequest => {
    decoder.learn(input) // Later requests refer to these entries, whatever becomes of this one.
    if (trees === undefined) return { unaskedBytes: 0, validate: async () => 'tree-refused' }
    const received = { ...decoder.tree(input.used), source: input.source }
    return {
      unaskedBytes: 0,
      preemptible: request.ahead,
      queues: request.queues,
      cache: components.cache.job(session.peer, request, received),
      async validate() {
        const runnable = await toolchainFor(lookup, request, received)
        if (typeof runnable === 'string') return runnable
        return async (receiving) => {
          // A ThinLTO backend uses no directory of its compiler, which can therefore be anywhere.
          const compiler = isBackendCall(request.args) ? runnable.toolchain.driver : input.compiler
          const part = runnable.partToPlace(received, compiler)
          if (part === undefined) throw refused('tree-refused')
          const { view } = runnable.runner
          const { tree, files, release } = await trees.take(session, received, part, receiving)
          // To accept a gcc installation that this machine lacks, clang needs only one file of it to exist.
          const marks = tree.folders.flatMap(runnable.markersOf).map((path) => ({ path, bytes: new Uint8Array() }))
          const placed = { compiler, tree: { ...tree, view }, files: [...files, ...marks] }
          const run = isClangTidy(runnable.toolchain.driver) ? runTidy : compile
          return { run: (signal) => run(request, runnable, placed, signal), release }
        }
      },
    }
  }

  return {
    protocol: COMPILE_PROTOCOL,
    open(session) {
      const decoder = new TreeDecoder(budget)
      const read = (frame: Uint8Array) => {
        const request = decodeCompileRequest(frame)
        const { input } = request
        return input.kind === 'text' ? ofText(session, request, input) : ofTree(session, request, input, decoder)
      }
      return { read, close: () => decoder.forget() }
    },
  }
}

const NO_TREE: RequestedTree = { files: [], folders: [] }

/** The compiler for a request, or why it is not to be run. */
async function toolchainFor(
  components: RunnableToolchainComponents & Pick<CompileRequestsComponents, 'files'>,
  request: CompileRequest,
  tree: RequestedTree,
): Promise<RunnableToolchain | WorkerRefusal> {
  const { sdk, lto1 } = request
  const runnable = await findRunnable(components, request)
  if (typeof runnable === 'string') return runnable
  if (sdk !== undefined && sdkIn(sdk.folder, components.files)?.settings !== sdk.settings) return 'toolchain-missing'
  if (lto1 !== undefined && (await runnable.ltoCompiler()) !== lto1) return 'toolchain-missing'
  const refusal = isClangTidy(runnable.toolchain.driver) ? tidyRefusal : refusalOf
  return refusal(request, runnable, tree) ?? (await runnable.objection()) ?? runnable
}

/** Checks a request against the same option allowlist that the client used. Undefined if it may run. */
function refusalOf(
  request: CompileRequest,
  { toolchain: { family, equivalenceArgs }, answersTo }: RunnableToolchain,
  tree: RequestedTree,
): WorkerRefusal | undefined {
  const { args, cwd, env, input, outputs, format, sdk } = request
  const objection = equivalenceArgs && equivalentToolchainRefusal(request, { family }, tree)
  if (objection !== undefined) return objection
  if (!env.every(isShippedVariable) || (format && !isDiagnosticsFormat(format, family))) return 'arguments-refused'
  if (request.lto1 !== undefined) {
    const isPartition = input.kind === 'text' && input.path === PORTABLE_FILES.input && isPortableLtrans(args)
    return isPartition && outputs.every((path) => path === PORTABLE_FILES.output) ? undefined : 'arguments-refused'
  }
  if (isBackendCall(args)) {
    const hasBackend = FAMILIES[family].driver.ltoInterface === 'distributor' && equivalenceArgs === undefined
    const isBackend = hasBackend && input.kind === 'tree' && format === undefined && areBackendArgs(args)
    return isBackend && outputs.every((path) => path === REMOTE_OUTPUT) ? undefined : 'arguments-refused'
  }
  if (input.kind === 'text') {
    const checked = checkRemoteArguments(family, args, sdk)
    // The file that is put in place must be the one that is compiled, and the output one that is asked for.
    const consistent = checked.ok && checked.inputPath === input.path && outputs.includes(checked.output)
    return consistent ? undefined : 'arguments-refused'
  }
  if (!answersTo(input.compiler)) return 'tree-refused'
  const written = new Set(checkedTreeOutputs({ family, tool: input.compiler, args, cwd, outputs }))
  return written.size > 0 && outputs.every((path) => written.has(path)) ? undefined : 'arguments-refused'
}

/** Runs the compiler in the sandbox, and once more if its diagnostics would otherwise differ from the client's own. */
async function compile(
  request: CompileRequest,
  { toolchain, runner, doubt, ended }: RunnableToolchain,
  placed: Pick<RunRequest, 'compiler' | 'files' | 'tree'>,
  signal: AbortSignal,
): Promise<RunResult> {
  const { family, equivalenceArgs = [] } = toolchain
  const { cwd, outputs, format = PLAIN_FORMAT } = request
  const unrecorded = withoutRecordedOptions(format, family, request.args)
  const formatted = asked(request, unrecorded)
  // Debug information names the working directory as PWD does, which may lead through symbolic links.
  const env = [`PATH=${programFolders(toolchain).join(delimiter)}`, `PWD=${cwd}`, ...formatted.env]
  const run = (args: readonly string[]) => runner.run({ ...placed, args, cwd, env, outputs }, signal)
  const args = [...equivalenceArgs, ...formatted.args]
  const piped = pipedStages(family, args)
  let result: RunResult
  try {
    result = await run(piped)
    if (piped !== args && mentionsPipe(result.stderr)) result = await run(args)
    if (unrecorded !== format && result.stderr.length > 0 && result.exitCode === 0) {
      // The format that was asked for would be recorded in the object, so it is used for the diagnostics alone.
      result = { ...result, stderr: (await run([...equivalenceArgs, ...asked(request, format).args])).stderr }
    }
  } catch (error) {
    if (refusalFor(error) === 'sandbox-failed') doubt(messageOf(error))
    throw error
  }
  // If the compiler was upgraded while the job waited or ran, nobody knows which version made the result.
  if (!(await ended(result.exitCode, result.stderr))) throw refused('toolchain-missing')
  return result
}
