import type { RunRequest, RunResult } from '../../action/runner.ts'
import { STDOUT_NAME } from '../../base/paths/file-name.ts'
import type { RunnableToolchain, WorkerRules } from '../../contract/worker-rules.ts'
import type { CompileRequest, WorkerRefusal } from '../../protocols/compile.ts'
import { refused } from '../../worker/worker-tool.ts'
import { isShippedVariable } from '../cc/calls/environment.ts'
import { NO_FILES } from '../cc/calls/local-files.ts'
import { requestLookup } from '../cc/keys/identity.ts'
import { withGccMarkers } from '../cc/worker/gcc-markers.ts'
import { DATABASE_NAME } from './compilation-database.ts'
import { compileOf, configArgs, requestedAction, runArgs, TIDY_VARIABLES } from './tidy-action.ts'
import { parseConfig } from './tidy-config.ts'
import { encodeReport, isClean, reportOf } from './tidy-report.ts'

/** Checks a request for clang-tidy as far as that is possible without its files. Undefined if it may run. */
function tidyRefusal(request: CompileRequest, { answersTo }: RunnableToolchain): WorkerRefusal | undefined {
  const { args, env, input, outputs, format } = request
  const isAllowed = (variable: string) =>
    isShippedVariable(variable) || TIDY_VARIABLES.some((name) => variable.startsWith(`${name}=`))
  if (input.kind !== 'tree' || format !== undefined || outputs.join() !== STDOUT_NAME) return 'arguments-refused'
  if (requestedAction(args) === undefined || !env.every(isAllowed)) return 'arguments-refused'
  return answersTo(input.compiler) ? undefined : 'tree-refused'
}

/** Holds the database, and links by which clang-tidy finds its own path. */
const OWN_FOLDER = '/hybridgrid/clang-tidy'
/** Without /proc, clang's tools look for their own program in PATH under these names. Their headers are found from there. */
const OWN_NAMES = ['clang_tool', 'clang']

/** Runs clang-tidy in the sandbox. Its report is the only output, and there is none after a crash or a compile error. */
async function runTidy(
  { args, cwd, env: variables }: CompileRequest,
  { toolchain, runner, ended }: RunnableToolchain,
  placed: Pick<RunRequest, 'compiler' | 'files' | 'tree'>,
  signal: AbortSignal,
): Promise<RunResult> {
  const action = requestedAction(args)
  if (action === undefined || placed.tree === undefined) throw refused('arguments-refused')
  const database = { path: `${OWN_FOLDER}/${DATABASE_NAME}`, bytes: Buffer.from(JSON.stringify([action.entry])) }
  const links = OWN_NAMES.map((name) => ({ path: `${OWN_FOLDER}/${name}`, target: toolchain.driver }))
  const request = {
    ...placed,
    tree: { ...placed.tree, links: [...placed.tree.links, ...links] },
    files: [...placed.files, database],
    cwd,
    // The client's clang-tidy reads no configuration file of clang, or the client would not have asked.
    env: [`PATH=${OWN_FOLDER}`, `PWD=${cwd}`, 'CLANG_NO_DEFAULT_CONFIG=1', ...variables],
    outputs: [],
  }
  // The client's `.clang-tidy` files may add arguments to the compile, and the allowlist applies to those as well.
  const dumped = await runner.run({ ...request, args: configArgs(action) }, signal)
  const config = dumped.exitCode === 0 ? parseConfig(Buffer.from(dumped.stdout).toString()) : undefined
  const compile = config && compileOf(action, { toolchain, config, cwd, env: new Map() }, NO_FILES)
  if (typeof compile !== 'object') throw refused('arguments-refused')

  const run = await runner.run({ ...request, args: runArgs(action, OWN_FOLDER) }, signal)
  const report = reportOf(run)
  const outputs = report && isClean(report) ? [{ path: STDOUT_NAME, bytes: encodeReport(report) }] : []
  const exitCode = outputs.length > 0 ? 0 : 1
  if (!(await ended(exitCode))) throw refused('toolchain-missing')
  return { ...run, exitCode, signal: undefined, stdout: new Uint8Array(), stderr: new Uint8Array(), outputs }
}

export const TIDY_RULES: WorkerRules = { lookup: requestLookup, refusal: tidyRefusal, run: withGccMarkers(runTidy) }
