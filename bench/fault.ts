import type { Counts, Deployed } from './contenders/contender.ts'

/** What a run must have done to count. */
export interface Expected {
  /** At least so many compiles on other machines; left out where nothing is meant to leave the client. */
  readonly remote?: number
  /** At least so many on other machines or on the client as its share of the work; as `remote` if left out. */
  readonly shared?: number
  /** At least so many answered from a cache. */
  readonly hits?: number
  /** So many compiles may fall back to the client; none if left out. */
  readonly fallbacks?: number
}

/** What a contender did while `work` ran, by its own counters. */
export async function counted<T>(
  deployed: Deployed,
  work: () => Promise<T>,
): Promise<{ readonly result: T; readonly done: Counts }> {
  const before = await deployed.counts()
  const result = await work()
  const after = await deployed.counts()
  const done = {
    remote: after.remote - before.remote,
    hits: after.hits - before.hits,
    strays: after.strays - before.strays,
    alongside: (after.alongside ?? 0) - (before.alongside ?? 0),
  }
  return { result, done }
}

/** Why a run does not count; null when it does. */
export function faultOf(
  done: Counts,
  { remote, shared = 0, hits = 0, fallbacks = 0 }: Expected,
  complaints: readonly string[],
): string | null {
  if (complaints.length > fallbacks) return `${complaints.length} times it said the like of: ${complaints[0]}`
  if (remote === undefined) return done.hits < hits ? missed(done.hits, hits) : null // Staying local was right.
  if (done.strays > fallbacks) return `${done.strays} compiles fell back to the client`
  if (done.remote < remote) return `only ${done.remote} of at least ${remote} compiles were remote`
  const { alongside = 0 } = done
  if (done.remote + alongside < shared) {
    return `only ${done.remote} compiles were remote and ${alongside} the client's share, of at least ${shared} in all`
  }
  return done.hits < hits ? missed(done.hits, hits) : null
}

function missed(hits: number, expected: number): string {
  return `only ${hits} of at least ${expected} compiles were answered from a cache`
}

/** This share of the compiles must have been remote or the client's part. Configure tests and the like may stay local. */
const SHARED_MIN = 0.6
/** The workers must have done this part of the compiles that their share of the CPU power allows. */
const REMOTE_MIN = 0.5

/** What a build over the network must have done with its compiles. */
export function expectedOf({ workersShare }: { readonly workersShare: number }, compiles: number): Expected {
  return { remote: Math.round(compiles * REMOTE_MIN * workersShare), shared: Math.round(compiles * SHARED_MIN) }
}
