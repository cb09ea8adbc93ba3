import type { ActionKey } from '../../cache/digest.ts'
import type { Action, OutputMemory, Result } from '../../contract/action.ts'
import type { Lease } from '../../scheduler/placing/dispatcher.ts'
import type { Explanation } from './explain-miss.ts'
import type { Placing } from './placement.ts'

/** What a lookup has found, and what the job holds from then until its result is stored. */
export interface Search extends Placing {
  /** The job's action, with the identity under which it was looked up, and with what a replica should do with its result. */
  readonly action: Action
  /** Undefined if the job does not use the cache. */
  readonly key?: ActionKey
  readonly hit?: Result
  readonly isMiss?: boolean
  readonly explanation?: Explanation | undefined
  /** `overrules`: with --no-cache or --recache, a new result overrules a different one. */
  readonly newResult?: 'stored' | 'overrules' | undefined
  /** A slot on the key's replica, which is asked for the result and to compile it in one request. */
  readonly lease?: Lease | undefined
  readonly memory?: OutputMemory | undefined
  /** Ends the wait of others for the same action, who then find its result or learn that there is none. */
  endAfter(stored: Promise<unknown> | undefined): void
}
