import type { ActionIdentity } from '../../../contract/action.ts'
import type { RunChanges } from '../../../contract/local-run.ts'
import type { Planned } from '../../../contract/tool.ts'
import type { Call } from '../../../execution/calls/call.ts'
import { isUnobservable } from '../../cc/observed/observable-options.ts'
import { lookUpObserved } from '../../shared/observed/observed-action.ts'
import type { ObservedCommand } from '../../shared/observed/observed-command.ts'
import { observedPlan } from '../../shared/observed/observed-plan.ts'
import { runObserved } from '../../shared/observed/observed-run.ts'
import { processorFacts } from '../../shared/observed/processor.ts'
import type { Refusal } from '../nvcc-command.ts'
import { toolkitRules } from '../observed-call.ts'
import type { NvccComponents } from '../scan-call.ts'
import { type DevicePlanInit, planDeviceStep } from './device-plan.ts'

/**
 * Plans a run of cicc or ptxas with an unknown option, such as one that a new toolkit adds. It runs locally under the
 * observer. Its usual key stands for its arguments and temporary files, and the observer adds all else that it reads.
 */
export async function planObservedStep(
  components: NvccComponents,
  inner: Call,
  init: DevicePlanInit & { readonly program: string },
): Promise<Planned | Refusal> {
  const { observing } = components
  const { step, toolchain, subject, program } = init
  const refusal = { reason: 'unknown-option', cause: step.unlisted[0] } as const
  if (observing === undefined || inner.launcher === undefined || step.unlisted.some(isUnobservable)) return refusal
  const usual = planDeviceStep(components, inner, init)
  if ('reason' in usual || usual.action.identity === undefined) return refusal
  const { reader, deliver } = usual
  const { identity: named, outputs, size } = usual.action
  const rules = toolkitRules(inner)
  const command: ObservedCommand = {
    ...rules,
    call: { ...inner, hello: { ...inner.hello, compiler: program, args: [] } },
    toolchain,
    source: program,
    outputs: step.outputs,
    directories: [],
    facts: [named.key, ...processorFacts(step.unlisted)],
    isRoutine: (access) => step.inputs.includes(access.path) || rules.isRoutine(access),
  }
  const observed = await lookUpObserved(observing, command, inner.launcher.closed)
  const planned = observedPlan(observing, observed, { ...refusal, reader, deliver, outputs })
  const adapted = ({ start, inspect, ...changes }: RunChanges = {}): RunChanges => ({
    ...changes,
    // The step's launcher has a script for its compiler, and the program as its first argument.
    start: async (request, run) => start?.({ ...request, argv: request.argv.slice(1) }, run),
    async inspect(produced) {
      const seen = (await inspect?.(produced)) ?? produced
      return 'reason' in seen ? seen : { ...seen, identity: seen.identity && storedLike(named, seen.identity) }
    },
  })
  return {
    ...planned,
    subject,
    action: { ...planned.action, size, identity: storedLike(named, observed.looked) },
    runLocally: (runner) =>
      runObserved(observing, observed, { ...runner, run: (changes) => runner.run(adapted(changes)) }),
  }
}

/** An observed key whose result is stored with placeholders for the names of temporary files. */
function storedLike(named: ActionIdentity, observed: ActionIdentity): ActionIdentity {
  return {
    ...observed,
    step: undefined,
    names: named.names,
    toStored(result) {
      const stored = named.toStored(result)
      return stored && observed.toStored(stored)
    },
    fromStored: (result) => observed.fromStored(result) && named.fromStored(result),
  }
}
