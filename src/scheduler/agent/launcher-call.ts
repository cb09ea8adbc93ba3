import type { Moment } from '../../cache/cacheable.ts'
import type { MissReason } from '../../cache/miss-reason.ts'
import type { Look } from '../../compiler/trees/tree-builder.ts'
import type { RemoteTimes } from '../remote/remote-times.ts'
import type { CallOptions } from './call-options.ts'
import type { KnownCompile } from './foresight.ts'
import type { JobPlace } from './job-log.ts'
import type { LauncherHand } from './launcher-hand.ts'

/** One call of a compiler, from its launcher's first word. */
export interface Call {
  readonly hand: LauncherHand
  readonly env: ReadonlyMap<string, string>
  readonly options: CallOptions
  readonly began: Moment
  readonly times: RemoteTimes & { treeMs?: number; lookupMs?: number; localMs?: number }
  /** Of a part: what was looked at for the others need not be looked at again. */
  readonly look?: Look
  /** Of one translation unit, as soon as that much is known. */
  known?: KnownCompile
  /** Whether a peer began on it before the call: then `times` has only the rest. */
  speculated?: boolean
}

/** Where a call ended up; its launcher is gone. */
export interface Done {
  readonly place: JobPlace
  /** Why the cache did not have it, if it was asked. */
  readonly miss?: MissReason
  /** How a compiler ended that ran here; undefined when that is not known, or none did. */
  readonly exitCode?: number | undefined
  /** Settles when its result is in the cache, if it is to be; never rejects. */
  readonly kept: Promise<void>
}

export function doneAt(place: JobPlace): Done {
  return { place, kept: Promise.resolve() }
}
