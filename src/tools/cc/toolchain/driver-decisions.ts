import { oncePerObject } from '../../../base/collections/memoize.ts'
import type { Sha256Hex } from '../../../base/data/digest.ts'
import { TOOLCHAIN_FRESH_MS } from '../../../base/limits/limits.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { TargetDecision } from '../includes/default-search-path.ts'
import { decisionIn, dryRunArgs, mayCallLibgccAtomics } from './driver-decision.ts'
import type { DriverCall, DriverRun, Drivers } from './drivers.ts'

export interface DecisionQuery extends DriverCall {
  readonly invocation: Pick<CompileInvocation, 'family' | 'args' | 'language' | 'environment'>
  /** From the compile's input tree, which keeps it up to date. Without it, an answer is reused only briefly. */
  readonly target: TargetDecision | undefined
}

export interface Decision {
  readonly digest: Sha256Hex
  /** Whether the same driver may well decide otherwise on another machine. */
  readonly dependsOnGcc: boolean
}

/** The decision of the client's driver that a worker has to confirm. Undefined if the driver does not answer. */
export async function driverDecision(drivers: Drivers, query: DecisionQuery): Promise<Decision | undefined> {
  const { invocation, cwd, target } = query
  const run = await drivers.run(query, {
    args: dryRunArgs(invocation.family, invocation.args, invocation.language),
    variables: invocation.environment?.variables,
    ...(target ? { state: [target.digest, target.gcc?.installation] } : { state: cwd, freshMs: TOOLCHAIN_FRESH_MS }),
  })
  return run && { digest: digestOf(run), dependsOnGcc: target?.gcc !== undefined || mayCallLibgccAtomics(run.stderr) }
}

const digestOf = oncePerObject(({ stderr }: DriverRun) => decisionIn(stderr))
