import { AgingMap } from '../../base/aging-map.ts'
import type { Clock } from '../../base/clock.ts'
import { sha256 } from '../../base/digest.ts'
import { decisionIn } from '../../toolchain/driver-decision.ts'
import type { WorkerRules } from './worker-rules.ts'
import { refused } from './worker-tool.ts'

/** What a driver finds on the worker itself is not watched, so a confirmation expires. */
export const CONFIRMED_MS = 60_000
/** The sets of options of a few large builds. */
const CONFIRMATIONS_MAX = 1_024

export interface ConfirmedRunsComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly rulesOf: (driver: string) => Pick<WorkerRules, 'run' | 'dryRunArgs'>
}

/**
 * Runs requests by their tool's rules, but refuses one for which the driver in the sandbox decides otherwise than the
 * client's. That takes one dry run per set of options.
 */
export function confirmedRuns({ clock, rulesOf }: ConfirmedRunsComponents): WorkerRules['run'] {
  const confirmedUntil = new AgingMap<string, number>(CONFIRMATIONS_MAX / 2)
  return async (request, runnable, placed, signal) => {
    const { toolchain, runner, markersOf } = runnable
    const rules = rulesOf(toolchain.driver)
    const { decision } = request
    if (decision === undefined) return rules.run(request, runnable, placed, signal)
    const args = rules.dryRunArgs?.(request, toolchain)
    if (args === undefined) throw refused('inexact')
    const { compiler, tree, files } = placed
    const markers = tree?.folders.flatMap(markersOf)
    const key = sha256(JSON.stringify([decision, args, toolchain.id, toolchain.driver, compiler, runner.view, markers]))
    if (clock.now() >= (confirmedUntil.get(key) ?? Number.NEGATIVE_INFINITY)) {
      // Variables such as CPATH only add directories, and the client leaves them out too.
      const dryRun = { ...request, args, env: [], outputs: [], format: undefined }
      const inputs = tree ? { compiler, tree, files } : { compiler, files: [] }
      const { stderr } = await rules.run(dryRun, runnable, inputs, signal)
      if (decisionIn(Buffer.from(stderr).toString()) !== decision) throw refused('inexact')
      confirmedUntil.set(key, clock.now() + CONFIRMED_MS)
    }
    return rules.run(request, runnable, placed, signal)
  }
}
