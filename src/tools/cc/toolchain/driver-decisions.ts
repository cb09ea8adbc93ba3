import type { Sha256Hex } from '../../../base/data/digest.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { TargetDecision } from '../includes/default-search-path.ts'
import { decisionIn, dryRunArgs, mayCallLibgccAtomics } from './driver-decision.ts'
import type { DriverCall, Drivers } from './drivers.ts'

export interface DecisionQuery extends DriverCall {
  readonly invocation: Pick<CompileInvocation, 'family' | 'args' | 'language' | 'environment' | 'confirmedBy'>
  /** From the compile's input tree, if it has one. */
  readonly target: TargetDecision | undefined
}

export interface Decision {
  readonly digest: Sha256Hex
  /** Whether the same driver may well decide otherwise on another machine. */
  readonly dependsOnGcc: boolean
}

/** The decision of the client's driver that a worker has to confirm. Undefined if the driver does not answer. */
export async function driverDecision(drivers: Drivers, query: DecisionQuery): Promise<Decision | undefined> {
  const { invocation, target } = query
  const { family, args, language, environment, confirmedBy } = invocation
  const decision = await drivers.ask(
    { ...query, confirmedBy },
    {
      kind: 'decision',
      inputs: [target?.digest, target?.gcc?.installation],
      dependsOn: 'installation',
      args: dryRunArgs(family, args, language),
      variables: environment?.variables,
    },
    ({ stderr }) => ({ digest: decisionIn(stderr), dependsOnGcc: mayCallLibgccAtomics(stderr) }),
  )
  return decision && { ...decision, dependsOnGcc: decision.dependsOnGcc || target?.gcc !== undefined }
}
