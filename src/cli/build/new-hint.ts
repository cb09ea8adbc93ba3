import { fields, flag } from '../../base/data/shape.ts'
import type { AskAgent } from '../agent-client.ts'

const isShowAnswer = fields({ isNew: flag })

/** Whether a hint is yet to be shown. A running node says so only once. */
export async function isNewHint(ask: AskAgent, hint: string): Promise<boolean> {
  return (await ask('show-hint', isShowAnswer, { hint }).catch(() => undefined))?.isNew === true
}
