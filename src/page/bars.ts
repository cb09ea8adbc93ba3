import type { NodeActivity } from '../status/activity.ts'
import type { JobStatus } from '../status/job-listing.ts'
import { showsAsFailed } from '../status/reasons.ts'

export type BarOutcome = 'peer' | 'cache' | 'here' | 'failed' | 'running' | 'guess'

/** One compile on the timeline. Times are in milliseconds since 1970. */
export interface Bar {
  /** The ids of the machine that did the work, and of the one whose build it belongs to. */
  readonly machine: string
  readonly client: string
  readonly from: number
  readonly to: number
  readonly outcome: BarOutcome
  /** Whether it ran for another machine. Its times are then the client's, and include some waiting. */
  readonly isRemote: boolean
  readonly label: string
  /** The link to the compile's page; undefined while it runs. */
  readonly link: string | undefined
  /** The number of compiles merged into this bar because they are too narrow to draw separately. */
  readonly count: number
}

function outcomeOf(job: JobStatus): Exclude<BarOutcome, 'running' | 'guess'> {
  const { peer, cache } = job
  if (showsAsFailed(job)) return 'failed'
  if (peer !== null) return 'peer'
  return cache === null ? 'here' : 'cache'
}

export function linkOf(node: string, { id }: JobStatus): string {
  return `#/compiles/${node}/${id}`
}

/** The bar of a finished job, on the machine that did the work. */
export function endedBar({ id }: Pick<NodeActivity, 'id'>, job: JobStatus): Bar {
  const { totalMs = 0, remoteMs, queueMs = 0, localMs } = job.phases
  const to = job.startedAt + totalMs
  return {
    machine: job.peer === null ? id : (job.producerId ?? job.peer),
    client: id,
    from: to - (remoteMs === undefined ? (localMs ?? totalMs) : remoteMs - queueMs),
    to,
    outcome: outcomeOf(job),
    isRemote: job.peer !== null,
    label: job.subject,
    link: linkOf(id, job),
    count: 1,
  }
}

/** The bars of a node's running compiles and guesses. */
export function runningBars({ id, running, now }: NodeActivity): readonly Bar[] {
  return running
    .filter(({ runs }) => runs)
    .map(({ startedAt, runsMs = now - startedAt, subject, peer, peerId = id, guess }) => {
      const place = { machine: peerId, from: now - Math.max(0, runsMs), to: now, isRemote: peer !== null }
      return { ...place, client: id, outcome: guess ? 'guess' : 'running', label: subject, link: undefined, count: 1 }
    })
}
