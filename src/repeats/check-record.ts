import type { CallRecords } from '../cache/call-records.ts'
import type { LauncherHello } from '../execution/calls/launcher-connection.ts'
import { type LocalAnswerComponents, localAnswer, planAgain } from './local-answer.ts'
import { decodeDetails } from './record-details.ts'
import { versionsIn } from './record-format.ts'

export type CheckRecordComponents = LocalAnswerComponents & { readonly records: Pick<CallRecords, 'read'> }

/** Plans a call that its launcher is about to repeat, and says how the node's answer differs from the record's, if it does. */
export async function checkRecord(
  components: CheckRecordComponents,
  hello: LauncherHello,
): Promise<string | undefined> {
  const { name, crc } = hello.record ?? {}
  const version = name && versionsIn(name, components.records.read(name)).find((each) => each.crc === crc)
  const recorded = version && decodeDetails(version)
  // The record may have been replaced meanwhile, and after a restart the node may need a launcher to ask the compiler.
  const plan = recorded && (await planAgain(components, hello))
  if (recorded === undefined || plan === undefined) return undefined
  const { planned } = plan
  if (planned.kind === 'untouched') return `it would run untouched (${planned.reason})`
  const answer = await localAnswer(components, plan)
  if (answer === 'miss') return 'it would miss the cache'
  return answer === 'unrecordable' || answer.digest === recorded.answer
    ? undefined
    : 'it would write or print otherwise'
}
