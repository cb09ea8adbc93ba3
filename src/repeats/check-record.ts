import { isPackName } from '../cache/pack-entry.ts'
import type { LauncherHello } from '../execution/calls/launcher-connection.ts'
import { type LocalAnswer, type LocalAnswerComponents, localAnswer, planAgain } from './local-answer.ts'
import { partName } from './packs/option-set.ts'
import type { Packs } from './packs/packs.ts'
import { detailsOfVersion } from './record-details.ts'

export type CheckRecordComponents = LocalAnswerComponents & { readonly packs: Pick<Packs, 'find'> }

/** Plans a call that its launcher is about to repeat, and says how the node's answer differs from the record's, if it does. */
export async function checkRecord(
  components: CheckRecordComponents,
  hello: LauncherHello,
): Promise<string | undefined> {
  const recorded = expectation(components, hello)
  // The record may have been replaced meanwhile, and after a restart the node may need a launcher to ask the compiler.
  const plan = recorded && (await planAgain(components, hello))
  if (recorded === undefined || plan === undefined) return undefined
  const { planned } = plan
  if (planned.kind === 'untouched') return `it would run untouched (${planned.reason})`
  const answer = await localAnswer(components, plan)
  if (answer === 'miss') return 'it would miss the cache'
  return answer === 'unrecordable' || recorded(answer) ? undefined : 'it would write or print otherwise'
}

/** Returns a test for the answer that the launcher's record or part has. */
function expectation(
  { records, packs }: CheckRecordComponents,
  { record, args }: LauncherHello,
): ((answer: LocalAnswer) => boolean) | undefined {
  const { name, crc } = record ?? {}
  if (name === undefined || crc === undefined) return undefined
  const part = isPackName(name) ? packs.find(name)?.find(partName(args), crc) : undefined
  const digests = (outputs: readonly { readonly digest: string }[]) => outputs.map(({ digest }) => digest).join()
  if (part !== undefined) return ({ commands }) => digests(commands) === digests(part.details.outputs)
  const details = detailsOfVersion(records, name, crc)
  return details && (({ digest }) => digest === details.answer)
}
