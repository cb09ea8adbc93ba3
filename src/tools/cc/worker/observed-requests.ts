import type { RunResult } from '../../../action/runner.ts'
import { PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { WorkerRules } from '../../../contract/worker-rules.ts'
import { encodeLog, type ObserverLog, parseLog } from '../../../observer/observer-log.ts'
import { OBSERVER_LOG } from '../../../protocols/compile.ts'
import type { Queries } from '../../../toolchain/queries.ts'
import { refused } from '../../../worker/worker-tool.ts'
import { NO_FILES } from '../calls/local-files.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { baselineAccesses, baselineArgs, beyondBaseline } from '../observed/baseline.ts'
import { OBSERVED_ON_WORKER } from '../observed/observable-options.ts'

const BASELINE_OUTPUT = '/tmp/hybridgrid-baseline.o'

/** Runs requests on a worker. From the log of an observed one, it removes this machine's baseline. */
export function observedRequests(queries: Queries, run: WorkerRules['run']): WorkerRules['run'] {
  return async (request, runnable, placed, signal) => {
    if (!request.outputs.includes(OBSERVER_LOG)) return run(request, runnable, placed, signal)
    const { toolchain, runner } = runnable
    const { family } = toolchain
    const { cwd, calledAs } = request
    const call = { ...request, tool: placed.compiler, env: new Map(), tolerance: OBSERVED_ON_WORKER }
    const invocation = family && parseInvocation({ ...call, family, toolchain }, NO_FILES)
    if (invocation?.kind !== 'compile') throw refused('arguments-refused')

    const args = [...baselineArgs(invocation), '-o', BASELINE_OUTPUT]
    const parse = async () => {
      const ofEmpty = { ...request, args, env: [], outputs: [OBSERVER_LOG], format: undefined }
      const empty = await run(ofEmpty, runnable, placed, signal)
      const usual = baselineAccesses(logOf(empty, cwd).accesses, [`${cwd}/.`])
      // Which directories of headers are missing depends on the tree, so the client has to check those.
      return usual.filter(({ found, path }) => found !== 'nothing' || !/\/include(?:\/|$)/.test(path))
    }
    // An outdated baseline only makes clients reject results.
    const inputs = [toolchain.id, placed.compiler, placed.tree?.client, runner.view]
    const argv = [calledAs ?? placed.compiler, ...args]
    const baseline = await queries.ask({ kind: 'baseline', inputs, dependsOn: 'unobservable', argv, cwd, parse })
    const result = await run(request, runnable, placed, signal)
    const log = logOf(result, cwd)
    const bytes = encodeLog({ ...log, accesses: beyondBaseline(log.accesses, baseline) })
    return {
      ...result,
      outputs: result.outputs.map((each) => (each.path === OBSERVER_LOG ? { ...each, bytes } : each)),
    }
  }
}

/** Refuses the request if the log is incomplete, as it is where tracing is forbidden. */
function logOf({ outputs }: RunResult, cwd: string): ObserverLog {
  const bytes = outputs.find(({ path }) => path === OBSERVER_LOG)?.bytes
  const log = bytes && bytes.length <= PRINTED_MAX_BYTES ? parseLog(bytes, cwd) : undefined
  if (!log?.isComplete) throw refused('inexact')
  return log
}
