import { AgingMap } from '../../../base/aging-map.ts'
import type { Clock } from '../../../base/clock.ts'
import { sha256 } from '../../../base/digest.ts'
import type { CompileRequest } from '../../../protocols/compile.ts'
import type { WorkerRules } from '../../../scheduler/worker/worker-rules.ts'
import { refused } from '../../../scheduler/worker/worker-tool.ts'
import type { AnyToolchain } from '../../../toolchain/toolchain.ts'
import { compilesCxx } from '../calls/call-target.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import { isBackendCall } from '../thin-lto/backend-args.ts'
import { decisionIn, dryRunArgs } from '../toolchain/driver-decision.ts'
import { gccMarkers } from './gcc-markers.ts'

/** What a driver finds on the worker itself is not watched, so a confirmation expires. */
export const CONFIRMED_MS = 60_000
/** The sets of options of a few large builds. */
const CONFIRMATIONS_MAX = 1_024

/**
 * Runs requests, but refuses one for which the driver in the sandbox decides otherwise than the
 * client's. That takes one dry run per set of options.
 */
export function confirmedRuns(clock: Pick<Clock, 'now'>, run: WorkerRules['run']): WorkerRules['run'] {
  const confirmedUntil = new AgingMap<string, number>(CONFIRMATIONS_MAX / 2)
  return async (request, runnable, placed, signal) => {
    const { toolchain, runner } = runnable
    const { decision } = request
    if (decision === undefined) return run(request, runnable, placed, signal)
    const args = dryRunOf(request, toolchain)
    if (args === undefined) throw refused('inexact')
    const { compiler, tree, files } = placed
    const markers = tree && gccMarkers(runnable, tree.folders)
    const key = sha256(JSON.stringify([decision, args, toolchain.id, toolchain.driver, compiler, runner.view, markers]))
    if (clock.now() >= (confirmedUntil.get(key) ?? Number.NEGATIVE_INFINITY)) {
      // Variables such as CPATH only add directories, and the client leaves them out too.
      const dryRun = { ...request, args, env: [], outputs: [], format: undefined }
      const inputs = tree ? { compiler, tree, files } : { compiler, files: [] }
      const { stderr } = await run(dryRun, runnable, inputs, signal)
      if (decisionIn(Buffer.from(stderr).toString()) !== decision) throw refused('inexact')
      confirmedUntil.set(key, clock.now() + CONFIRMED_MS)
    }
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
