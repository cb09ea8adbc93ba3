import type { NodeActivity } from './activity.ts'
import type { WorkerStatus } from './snapshot.ts'

type ClientJob = NodeActivity['running'][number] & { readonly client: string }

/** The jobs running on the machine with this id for any client, longest-running first. */
export function jobsOn(machine: string, activity: Iterable<NodeActivity>): readonly ClientJob[] {
  return [...activity]
    .flatMap(({ id, name, running }) =>
      running.filter(({ runs, peerId = id }) => runs && peerId === machine).map((job) => ({ ...job, client: name })),
    )
    .sort((a, b) => a.startedAt - b.startedAt)
}

/** A machine's busy slots. Its last announcement may be older than the jobs that clients report. */
export function busySlots({ id, slots, running }: WorkerStatus, activity: Iterable<NodeActivity>): number {
  return Math.max(running, Math.min(slots, jobsOn(id, activity).length))
}

/** Why a machine takes no work from others, as in `paused` or `on battery`. */
export function unavailableLabel({ unavailable }: Pick<WorkerStatus, 'unavailable'>): string | undefined {
  return unavailable?.replaceAll('-', ' ')
}
