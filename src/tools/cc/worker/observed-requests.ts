import type { RunResult } from '../../../action/runner.ts'
import type { Clock } from '../../../base/clock.ts'
import { AgingMap } from '../../../base/collections/aging-map.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { PRINTED_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { WorkerRules } from '../../../contract/worker-rules.ts'
import { type Access, encodeLog, type ObserverLog, parseLog } from '../../../observer/observer-log.ts'
import { OBSERVER_LOG } from '../../../protocols/compile.ts'
import { refused } from '../../../worker/worker-tool.ts'
import { NO_FILES } from '../calls/local-files.ts'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { baselineAccesses, baselineArgs, beyondBaseline } from '../observed/baseline.ts'
import { OBSERVED_ON_WORKER } from '../observed/observable-options.ts'
import { namesRelativePath } from '../toolchain/drivers.ts'

/** A worker's own files are not watched. An outdated baseline only makes clients reject results. */
const BASELINE_FRESH_MS = 60_000
/** The sets of options of a large build. */
const BASELINES_MAX = 128
const BASELINE_OUTPUT = '/tmp/hybridgrid-baseline.o'

/** Runs requests on a worker. From the log of an observed one, it removes this machine's baseline. */
export function observedRequests(clock: Pick<Clock, 'now'>, run: WorkerRules['run']): WorkerRules['run'] {
  const baselines = new AgingMap<string, { readonly until: number; readonly accesses: readonly Access[] }>(
    BASELINES_MAX / 2,
  )
  return async (request, runnable, placed, signal) => {
    if (!request.outputs.includes(OBSERVER_LOG)) return run(request, runnable, placed, signal)
    const { toolchain, runner } = runnable
    const { family } = toolchain
    const { cwd, calledAs } = request
    const call = { ...request, tool: placed.compiler, env: new Map(), tolerance: OBSERVED_ON_WORKER }
    const invocation = family && parseInvocation({ ...call, family, toolchain }, NO_FILES)
    if (invocation?.kind !== 'compile') throw refused('arguments-refused')

    const args = [...baselineArgs(invocation), '-o', BASELINE_OUTPUT]
    const where = (calledAs !== undefined || namesRelativePath(args)) && [cwd, calledAs]
    const key = sha256(JSON.stringify([toolchain.id, placed.compiler, placed.tree?.client, runner.view, where, args]))
    let baseline = baselines.get(key)
    if (baseline === undefined || clock.now() >= baseline.until) {
      const empty = await run(
        { ...request, args, env: [], outputs: [OBSERVER_LOG], format: undefined },
        runnable,
        placed,
        signal,
      )
      const usual = baselineAccesses(logOf(empty, cwd).accesses, [`${cwd}/.`])
      // Which directories of headers are missing depends on the tree, so the client has to check those.
      const accesses = usual.filter(({ found, path }) => found !== 'nothing' || !/\/include(?:\/|$)/.test(path))
      baseline = { until: clock.now() + BASELINE_FRESH_MS, accesses }
      baselines.set(key, baseline)
    }
    const result = await run(request, runnable, placed, signal)
    const log = logOf(result, cwd)
    const bytes = encodeLog({ ...log, accesses: beyondBaseline(log.accesses, baseline.accesses) })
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
