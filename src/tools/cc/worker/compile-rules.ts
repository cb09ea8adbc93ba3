import { delimiter } from 'node:path'
import { asked, PLAIN_FORMAT } from '../../../action/diagnostic-format.ts'
import type { RunRequest, RunResult } from '../../../action/runner.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { messageOf } from '../../../base/errors.ts'
import type { RequestedTree, RunnableToolchain, WorkerRules } from '../../../contract/worker-rules.ts'
import { type CompileRequest, OBSERVER_LOG, type WorkerRefusal } from '../../../protocols/compile.ts'
import type { Queries } from '../../../toolchain/queries.ts'
import type { AnyToolchain, CompilerFamily } from '../../../toolchain/toolchain.ts'
import { programFolders } from '../../../toolchain/toolchain-driver.ts'
import { refusalFor, refused } from '../../../worker/worker-tool.ts'
import { compilesCxx } from '../calls/call-target.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import { isShippedVariable } from '../calls/environment.ts'
import type { Tolerance } from '../calls/invocation.ts'
import { showsTimeCheck, TIME_WARNING, timeCheckVariables } from '../calls/time-macros.ts'
import { vouchedFor } from '../calls/unlisted-options.ts'
import { isDiagnosticsFormat, withoutRecordedOptions } from '../diagnostics/choose-format.ts'
import { FAMILIES } from '../families/families.ts'
import { requestLookup } from '../keys/identity.ts'
import { isPortableLtrans, PORTABLE_FILES } from '../lto/ltrans-call.ts'
import { OBSERVED_ON_WORKER } from '../observed/observable-options.ts'
import { writesListing } from '../option-allowlist/assembler.ts'
import { sdkIn } from '../preprocessed/sdk.ts'
import { checkRemoteArguments } from '../preprocessed/text-arguments.ts'
import { areBackendArgs, isBackendCall, REMOTE_OUTPUT } from '../thin-lto/backend-args.ts'
import { decisionIn, dryRunArgs } from '../toolchain/driver-decision.ts'
import { hasCompilerFor } from '../toolchain/needed-programs.ts'
import { ltoCompilerIn } from '../toolchain/shipped-files.ts'
import { checkedTreeOutputs } from '../trees/tree-arguments.ts'
import { equivalentToolchainRefusal } from './equivalence-refusal.ts'
import { gccMarkers, withGccMarkers } from './gcc-markers.ts'
import { observedRequests } from './observed-requests.ts'
import { linkedCompiler, relocatedClang } from './relocated-compiler.ts'

interface CcRulesComponents {
  readonly queries: Queries
  readonly ltoCompilers: { digestOf(toolchain: AnyToolchain): Promise<string | undefined> }
  /** The worker's own setting. A client's does not count here. */
  readonly safeOptions?: readonly string[]
  /** Whether it runs unlisted options under the observer. That takes the full sandbox and its owner's consent. */
  readonly observes?: boolean
}

/** How a worker runs gcc and clang for a peer. */
export function ccRules({ queries, ltoCompilers, safeOptions, observes }: CcRulesComponents): WorkerRules {
  const ltoCompilerOf = async ({ toolchain, inventory }: RunnableToolchain) => {
    if (inventory !== undefined) return ltoCompilerIn(inventory)?.digest
    const hasOne = toolchain.family && FAMILIES[toolchain.family].driver.ltoInterface === 'lto-wrapper'
    return hasOne && toolchain.equivalenceArgs === undefined ? ltoCompilers.digestOf(toolchain) : undefined
  }
  return {
    async refusal(request, runnable, tree, files) {
      const { sdk, lto1 } = request
      if (sdk !== undefined && sdkIn(sdk.folder, files)?.settings !== sdk.settings) return 'toolchain-missing'
      if (lto1 !== undefined && (await ltoCompilerOf(runnable)) !== lto1) return 'toolchain-missing'
      if (!isObserved(request)) return refusalOf(request, runnable, tree, vouchedFor(safeOptions))
      if (!observes || request.input.kind !== 'tree') return 'arguments-refused'
      // Equivalence is proven only for listed options.
      if (runnable.toolchain.equivalenceArgs !== undefined) return 'inexact'
      const outputs = request.outputs.filter((path) => path !== OBSERVER_LOG)
      return refusalOf({ ...request, outputs }, runnable, tree, OBSERVED_ON_WORKER)
    },
    run: withGccMarkers(confirmedRuns(queries, observedRequests(queries, compile))),
    lookup: (request, ...inputs) => (isObserved(request) ? undefined : requestLookup(request, ...inputs)),
    // An SDK is a directory of this machine, which a shipped toolchain cannot see.
    suitsCopy: ({ sdk, args }, inventory) => sdk === undefined && hasCompilerFor(inventory, args),
    ignoresLocation: ({ args }) => isBackendCall(args),
    relocated: (own, input, { args, calledAs }) => ({
      ...own,
      ...(linkedCompiler(own, { ...input, args }) ?? relocatedClang(own, { ...input, args, calledAs })),
    }),
  }
}

function isObserved({ outputs }: CompileRequest): boolean {
  return outputs.includes(OBSERVER_LOG)
}

/** Checks a request against the same option allowlist that the client used. Undefined if it may run. */
function refusalOf(
  request: CompileRequest,
  { toolchain: { family, equivalenceArgs }, answersTo }: RunnableToolchain,
  tree: RequestedTree,
  tolerance: Tolerance | undefined,
): WorkerRefusal | undefined {
  const { args, cwd, env, input, outputs, format, sdk } = request
  if (family === undefined) return 'toolchain-missing'
  const objection = equivalenceArgs && equivalentToolchainRefusal(request, { family }, tree)
  if (objection !== undefined) return objection
  if (request.calledAs !== undefined && (equivalenceArgs !== undefined || isBackendCall(args))) return 'inexact'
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
    const checked = checkRemoteArguments(family, args, sdk, tolerance)
    // The file that is put in place must be the one that is compiled, and the output one that is asked for.
    const consistent = checked.ok && checked.inputPath === input.path && outputs.includes(checked.output)
    return consistent ? undefined : 'arguments-refused'
  }
  if (!answersTo(input.compiler)) return 'tree-refused'
  const written = new Set(checkedTreeOutputs({ family, tool: input.compiler, args, cwd, outputs, tolerance }))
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
  if (family === undefined) throw refused('toolchain-missing')
  const { cwd, calledAs, outputs, checksTime, format = PLAIN_FORMAT } = request
  const unrecorded = withoutRecordedOptions(format, family, request.args)
  const formatted = asked(request, unrecorded)
  // Debug information names the working directory as PWD does, which may lead through symbolic links.
  const env = [`PATH=${programFolders(toolchain).join(delimiter)}`, `PWD=${cwd}`, ...formatted.env]
  if (checksTime) env.push(...timeCheckVariables({ family, target: toolchain.target }))
  const how = { ...(calledAs && { calledAs }), ...(isObserved(request) && { isObserved: true }) }
  const run = (args: readonly string[]) => runner.run({ ...placed, ...how, args, cwd, env, outputs }, signal)
  const args = [...equivalenceArgs, ...(checksTime ? [TIME_WARNING] : []), ...formatted.args]
  const piped = isObserved(request) ? args : pipedStages(family, args)
  let result: RunResult
  try {
    result = await run(piped)
    // Without `-pipe`, the assembler's diagnostics would have named a file.
    if (piped !== args && asBuffer(result.stderr).includes(PIPE_NAME)) result = await run(args)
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
  return checksTime && showsTimeCheck(result.stderr) ? { ...result, exitCode: 1 } : result
}

/**
 * Adds `-pipe`, so that gcc's assembler runs concurrently with the compiler, which saves a fifth of a small compile's
 * time. Objects, debug info and recorded switches are unaffected, but listings would differ.
 */
function pipedStages(family: CompilerFamily, args: readonly string[]): readonly string[] {
  const assembles = FAMILIES[family].driver.runsAssembler && !args.includes('-S')
  return assembles && !args.includes('-pipe') && !writesListing(args) ? ['-pipe', ...args] : args
}

/** The assembler's name for a pipe (messages.c in binutils). */
const PIPE_NAME = '{standard input}'

/**
 * Runs requests, but refuses one for which the driver in the sandbox decides otherwise than the
 * client's. That takes one dry run per set of options.
 */
function confirmedRuns(queries: Queries, run: WorkerRules['run']): WorkerRules['run'] {
  return async (request, runnable, placed, signal) => {
    const { toolchain, runner } = runnable
    const { decision } = request
    if (decision === undefined) return run(request, runnable, placed, signal)
    const args = dryRunOf(request, toolchain)
    if (args === undefined) throw refused('inexact')
    const { compiler, tree, files } = placed
    const markers = tree && gccMarkers(runnable, tree.folders)
    const parse = async () => {
      // Variables such as CPATH only add directories, and the client leaves them out too.
      const dryRun = { ...request, args, env: [], outputs: [], format: undefined, checksTime: false }
      const shown = tree ? { compiler, tree, files } : { compiler, files: [] }
      const { stderr } = await run(dryRun, runnable, shown, signal)
      if (decisionIn(Buffer.from(stderr).toString()) !== decision) throw refused('inexact')
      return true
    }
    const inputs = [toolchain.id, toolchain.driver, decision, runner.view, markers]
    await queries.ask({ kind: 'confirmation', inputs, dependsOn: 'unobservable', argv: [compiler, ...args], parse })
    return run(request, runnable, placed, signal)
  }
}

function dryRunOf({ args, cwd }: CompileRequest, toolchain: AnyToolchain): readonly string[] | undefined {
  const { family, driver } = toolchain
  if (family === undefined || isBackendCall(args)) return undefined
  const isCxx = compilesCxx({ family, tool: driver, toolchain, args, cwd, env: new Map() })
  const [source] = parseCommandLine(family, args, isCxx).sources
  return source?.language && dryRunArgs(family, args, source.language)
}
