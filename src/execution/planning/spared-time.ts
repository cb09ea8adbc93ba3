import { COMPILE_CPU_MAX_SECONDS } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Planned, Untouched } from '../../contract/tool.ts'
import type { JobCosts } from '../../scheduler/placing/job-costs.ts'
import type { Call } from '../calls/call.ts'

/** The CPU time that a call would have taken on this machine. Light calls are not measured, and count as free. */
export function sparedMs(costs: JobCosts, call: Call, planned: Planned | Untouched, at: 'peer' | 'cache'): number {
  if (planned.kind === 'untouched' || planned.policy.light) return 0
  if (at === 'peer') return costs.estimate(planned.action.size)
  if (call.times.resultCpuMs) return Math.min(call.times.resultCpuMs, 1000 * COMPILE_CPU_MAX_SECONDS)
  return costs.estimate({ source: inFolder(call.hello.cwd, planned.subject), bytes: 0 })
}
