import type { Sha256Hex } from '../../../base/data/digest.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import type { TargetDecision } from '../includes/default-search-path.ts'
import { decisionIn, dryRunArgs } from './driver-decision.ts'
import type { DriverCall, Drivers } from './drivers.ts'

export interface DecisionQuery extends DriverCall {
  readonly invocation: Pick<CompileInvocation, 'family' | 'args' | 'language' | 'environment' | 'confirmedBy'>
  /** From the compile's input tree, if it has one. */
  readonly target: TargetDecision | undefined
}

/** A digest of the decisions of the client's driver, which a worker has to confirm. Undefined if the driver does not answer. */
export function driverDecision(drivers: Drivers, query: DecisionQuery): Promise<Sha256Hex | undefined> {
  const { invocation, target } = query
  const { family, args, language, environment, confirmedBy } = invocation
  return drivers.ask(
    { ...query, confirmedBy },
    {
      kind: 'decision',
      inputs: [target?.digest, target?.gcc?.installation],
      dependsOn: 'installation',
      args: dryRunArgs(family, args, language),
      variables: environment?.variables,
    },
    ({ stderr }) => decisionIn(stderr),
  )
}
