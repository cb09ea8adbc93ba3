import type { LocalReason } from '../../action/local-reason.ts'
import { NOT_SHARED, type Sharing } from '../../cache/sharing.ts'
import type { Alternative, CachePolicy, Job } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Privacy } from '../privacy/privacy.ts'

/** Where a job, its key and its result may go. Every step that could send something needs this. */
export interface JobDestinations {
  /** Set if nothing of the job may leave this machine. */
  readonly whyPrivate?: LocalReason
  /** The only peer that may run it, if one is named. */
  readonly peer?: PeerId | undefined
  /** The other toolchains that may run it. */
  readonly alternatives?: readonly Alternative[] | undefined
  readonly lookup: CachePolicy['lookup']
  readonly sharing: Sharing
  /** Whether its result is stored unsigned, so that no replica serves it. */
  readonly isPrivate: boolean
}

/** Limits a job to what its build and its files allow, whoever planned it and whatever its policy says. */
export function destinationsOf({ privacy }: { readonly privacy: Privacy }, job: Job): JobDestinations {
  const allowed = privacy.destinationsOf(job)
  if (typeof allowed === 'string') return { whyPrivate: allowed, lookup: 'local', sharing: NOT_SHARED, isPrivate: true }
  const { lookup = 'local', isPrivate = false } = job.policy.cache ?? {}
  const { alternatives } = job.action
  return { peer: allowed.peer, alternatives, lookup, sharing: isPrivate ? NOT_SHARED : allowed, isPrivate }
}
