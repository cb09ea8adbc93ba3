import type { Job, Plan } from '../../contract/action.ts'
import type { Call } from '../calls/call.ts'

/** The job of a call, under the policy of its plan or another one. */
export function jobOf<C extends Call, P extends Plan>(
  call: C,
  plan: P,
  policy = plan.policy,
): Job<P> & { readonly call: C } {
  return { call, action: plan.action, policy, steps: plan }
}
