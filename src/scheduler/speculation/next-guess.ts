/** A predicted compile that nobody has started. */
export interface Candidate {
  readonly order: number
  /** Its estimated CPU time. */
  readonly costMs: number
}

export interface NextGuessInit<T> {
  /** The order of the compile that the build asked for last. */
  readonly position: number
  /** For how long it has been doing something else. That is expected to go on for as long again. */
  readonly idleMs: number
  /** How many compiles the build runs on this machine at once. */
  readonly localJobs: number
  /** How many compiles all peers together run at once. */
  readonly slots: number
  /** The speed of the peer that has room, divided by that of the machine which would compile it otherwise. */
  readonly speed: number
  /** Whether that peer may get it. */
  readonly accepts: (candidate: T) => boolean
}

/** A source is long if it costs this many times the mean. Among similar sources, the order does not matter. */
const LONG_TIMES_MEAN = 1.5
/** It must also take this share of the time that the mesh needs for all that is left. */
const LONG_SHARE = 0.08
/** Costs are estimates, and a guess may have to queue, so it starts this many times earlier than seems necessary. */
const LEAD = 2
/** A slower peer would finish the last compiles later than this machine. */
const AS_FAST = 0.7

/**
 * Chooses the compile for a peer that has room. A long one comes first, because it would delay the end of the build.
 * Otherwise it is the first that the peer will finish before the build asks for it. Those before it are left to the
 * build, so that this machine compiles as well instead of waiting for peers.
 */
export function nextGuess<T extends Candidate>(all: readonly T[], init: NextGuessInit<T>): T | undefined {
  const { position, idleMs, localJobs, slots, speed, accepts } = init
  const inOrder = [...all.filter(({ order }) => order >= position), ...all.filter(({ order }) => order < position)]
  const totalMs = all.reduce((sum, { costMs }) => sum + costMs, 0)
  const longMs = Math.max((LONG_TIMES_MEAN * totalMs) / all.length, (LONG_SHARE * totalMs) / slots)
  let beforeMs = 0
  let [longest, inTime, last]: (T | undefined)[] = []
  for (const candidate of inOrder) {
    const { costMs } = candidate
    if (accepts(candidate)) {
      // Other peers take most of what comes before, so a slow peer cannot count on all of that time.
      const isInTime = idleMs + beforeMs / (speed < AS_FAST ? localJobs + slots : localJobs) >= (LEAD * costMs) / speed
      if (isInTime) inTime ??= candidate
      if (speed >= AS_FAST) last = candidate
      if (speed >= AS_FAST && costMs >= longMs && costMs > (longest?.costMs ?? 0)) longest = candidate
    }
    beforeMs += costMs
  }
  return longest ?? inTime ?? last
}
