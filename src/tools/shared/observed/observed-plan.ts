import type { LocalReason } from '../../../action/local-reason.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { Action, Plan } from '../../../contract/action.ts'
import type { Planned } from '../../../contract/tool.ts'
import { namesAmong } from '../input-lists.ts'
import type { ObservedAction } from './observed-action.ts'
import type { ObservingComponents } from './observed-command.ts'
import { type OnObserved, runObserved } from './observed-run.ts'

export interface ObservedPlanInit extends Pick<Plan, 'reader' | 'remote' | 'deliver'>, Pick<Action, 'outputs'> {
  /** Why its inputs are not known beforehand. Without `remote`, it runs locally for that reason. */
  readonly reason: LocalReason
  readonly cause?: string | undefined
  readonly onObserved?: OnObserved | undefined
}

/** The plan of any command that runs under the observer. */
export function observedPlan(
  components: ObservingComponents,
  observed: ObservedAction,
  init: ObservedPlanInit,
): Planned {
  const { reason, cause, reader, remote, deliver } = init
  const { call, toolchain, source, outputs } = observed.command
  const { args, cwd } = call.hello
  return {
    kind: 'action',
    subject: source,
    isCompile: true,
    action: {
      command: { toolchain: toolchain.id, args, cwd, env: [], outputs },
      inputs: undefined,
      outputs: init.outputs,
      origins: [source, ...namesAmong(observed.looked.inputs, 'file')],
      size: { source: inFolder(cwd, source), bytes: 0 },
      identity: observed.looked,
    },
    policy: {
      ...(remote ? { where: 'any', retries: true } : { where: 'local', localReason: reason, localCause: cause }),
      priority: 'build',
      cache: { lookup: 'mesh', store: 'now' },
    },
    ...(cause && { causes: { [reason]: cause } }),
    reader,
    remote,
    deliver,
    // `identify` has checked the inputs of every result that has an identity.
    caching: {
      watchInputs: () => observed.watchInputs(),
      objection: async ({ identity }) => (identity ? undefined : { reason: 'unproven' }),
    },
    runLocally: (runner) => runObserved(components, observed, runner, init.onObserved),
  }
}
