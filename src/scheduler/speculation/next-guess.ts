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

/** How many compiles for each slot are compared by cost. More would let the peers run too far ahead of the build. */
const CHOICES_PER_SLOT = 4

/**
 * Chooses the compile for a peer that has room. A long one comes first, because it would delay the end of the build.
 * Otherwise it is the costliest of the next few that the peer will finish before the build asks for them. Those before
 * them are left to the build, so that this machine compiles as well instead of waiting for peers.
 */
export function nextGuess<T extends Candidate>(all: readonly T[], init: NextGuessInit<T>): T | undefined {
  const { position, idleMs, localJobs, slots, speed, accepts } = init
  const inOrder = [...all.filter(({ order }) => order >= position), ...all.filter(({ order }) => order < position)]
  const totalMs = all.reduce((sum, { costMs }) => sum + costMs, 0)
  const longMs = Math.max((LONG_TIMES_MEAN * totalMs) / all.length, (LONG_SHARE * totalMs) / slots)
  const isFast = speed >= AS_FAST
  // Other peers take most of what comes before, so a peer whose slowness uses up the lead cannot count on all of that time.
  const workers = speed * LEAD > 1 ? localJobs : localJobs + slots
  const accepted: T[] = []
  const inTime: T[] = []
  let beforeMs = 0
  for (const candidate of inOrder) {
    if (accepts(candidate)) {
      accepted.push(candidate)
      if (idleMs + beforeMs / workers >= (LEAD * candidate.costMs) / speed) inTime.push(candidate)
    }
    beforeMs += candidate.costMs
  }
  const choices = CHOICES_PER_SLOT * slots
  // Near the end, the order of the build no longer matters. Of equals, the last is the least likely to be waited for.
  const costliest = isFast ? costliestOf(accepted.toReversed()) : undefined
  if (costliest !== undefined && (costliest.costMs >= longMs || inTime.length < slots)) return costliest
  return costliestOf(inTime.slice(0, choices))
}

/** The first of the costliest. */
function costliestOf<T extends Candidate>(all: readonly T[]): T | undefined {
  return all.reduce<T | undefined>((most, each) => (most && most.costMs >= each.costMs ? most : each), undefined)
}

/** A shorter compile gains too little from a faster core. */
const CRITICAL_MIN_MS = 1_500
/** Estimates from a source's size can be five times too low, so this share of a build's time may be all of it. */
const CRITICAL_SHARE = 0.2

/** The costliest compile, if it may take as long as the whole build does in these `slots`. */
export function criticalGuess<T extends Candidate>(
  all: readonly T[],
  { slots, elapsedMs }: { readonly slots: number; readonly elapsedMs: number },
): T | undefined {
  const totalMs = all.reduce((sum, { costMs }) => sum + costMs, 0)
  const leastMs = Math.max(
    CRITICAL_MIN_MS,
    CRITICAL_SHARE * (elapsedMs + totalMs / slots),
    (LONG_TIMES_MEAN * totalMs) / all.length,
  )
  return costliestOf(all.filter(({ costMs }) => costMs >= leastMs))
}
