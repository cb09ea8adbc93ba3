export interface Queued {
  /** Jobs of one group can use the same machines. */
  readonly group: string
  /** The lowest comes first. */
  readonly rank: number
  readonly costMs: number
}

/** If this many jobs of a group have to wait, the following ones would too, unless they are much shorter. */
const OFFERED_MAX = 8

/** A priority queue that offers only a few jobs at a time, so that an event costs the same however many wait. */
export class JobQueue<Job extends Queued> {
  readonly #groups = new Map<string, { readonly jobs: Job[]; totalMs: number }>()
  size = 0
  totalMs = 0

  add(job: Job): void {
    const group = this.#groups.getOrInsertComputed(job.group, () => ({ jobs: [], totalMs: 0 }))
    group.jobs.splice(positionAfter(group.jobs, job.rank), 0, job)
    this.#count(group, job, 1)
  }

  has(job: Job): boolean {
    return this.#groups.get(job.group)?.jobs.includes(job) === true
  }

  /** Returns whether the job was waiting. */
  delete(job: Job): boolean {
    const group = this.#groups.get(job.group)
    const at = group?.jobs.lastIndexOf(job, positionAfter(group.jobs, job.rank) - 1) ?? -1
    if (group === undefined || at < 0) return false
    group.jobs.splice(at, 1)
    this.#count(group, job, -1)
    if (group.jobs.length === 0) this.#groups.delete(job.group)
    return true
  }

  /** The first jobs of each group and its last, which suits a slow machine best, with the cost of those before each. */
  offered(): readonly { readonly job: Job; readonly beforeMs: number }[] {
    const all = [...this.#groups.values()].flatMap(({ jobs, totalMs }) => {
      let untilMs = 0
      return [...jobs.slice(0, OFFERED_MAX), ...jobs.slice(Math.max(OFFERED_MAX, jobs.length - 1))].map((job, at) => {
        untilMs = at < OFFERED_MAX ? untilMs + job.costMs : totalMs
        return { job, beforeMs: untilMs - job.costMs }
      })
    })
    return all.sort((a, b) => a.job.rank - b.job.rank)
  }

  #count(group: { totalMs: number }, { costMs }: Job, sign: 1 | -1): void {
    this.size += sign
    this.totalMs += sign * costMs
    group.totalMs += sign * costMs
  }
}

function positionAfter(jobs: readonly Queued[], rank: number): number {
  let [low, high] = [0, jobs.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((jobs[middle]?.rank ?? 0) <= rank) low = middle + 1
    else high = middle
  }
  return low
}
