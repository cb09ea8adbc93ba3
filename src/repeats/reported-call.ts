import type { Moment } from '../cache/cacheable.ts'
import { type Call, callOf } from '../execution/calls/call.ts'
import type { ReportedSummary } from './hit-summary.ts'
import { RecordingLauncher } from './recording-launcher.ts'

/** The call that a launcher has repeated, as far as its report describes it. */
export function reportedCall(
  { hello: summarized, destinations }: Pick<ReportedSummary, 'hello' | 'destinations'>,
  build: string | undefined,
  began: Moment,
): Call {
  const hello = { ...summarized, fileView: '', env: [...(build ? [`HG_BUILD=${build}`] : []), ...destinations] }
  return callOf(hello, began, new RecordingLauncher(hello))
}
