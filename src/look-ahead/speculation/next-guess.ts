/** A predicted compile that nobody has started. */
export interface Ordered {
  readonly order: number
  /** Its estimated CPU time. */
  readonly costMs: number
}

export interface NextGuessInit<T> {
  /** The order of the compile that the build asked for last. */
  readonly position: number
  /** For how long it has been doing something else. That is expected to go on for as long again. */
  readonly idleMs: number
  /** How long a guess would wait behind the others of its batch. */
  readonly queuedMs?: number
  /** How long the build will take to collect the guesses among this many further compiles. */
  readonly passingMs?: (compiles: number) => number
  /** How many of its own compiles the build runs at once, here and on peers. */
  readonly jobs: number
  /** The speed of the fastest peer, divided by that of this machine. */
  readonly speed: number
  /** Whether it would start at once. */
  readonly hasIdleSlot: boolean
  /** Whether any peer may get it. */
  readonly accepts: (candidate: T) => boolean
}

/** Among similar sources the order does not matter, so a critical one must cost this many times the mean. */
const CRITICAL_TIMES_MEAN = 1.05
/** Few sources cost this many times the mean, so little is lost if they all start first. */
const OUTLIER_TIMES_MEAN = 4
/** An estimate from a source's size can be this many times too low. */
export const UNCERTAINTY = 4
/** A guess has to queue, and may get a slower peer, so it starts this many times earlier than seems necessary. */
const LEAD = 2

/** The costliest compile, if it is an outlier or could take as long as the rest of the build, which should end in `leftMs`. */
export function criticalGuess<T extends Ordered>(
  all: readonly T[],
  leftMs: number,
  accepts: (candidate: T) => boolean,
): T | undefined {
  const meanMs = totalCost(all) / all.length
  const leastMs = Math.max(CRITICAL_TIMES_MEAN * meanMs, Math.min(leftMs / UNCERTAINTY, OUTLIER_TIMES_MEAN * meanMs))
  return costliestFirst(all.filter(({ costMs }) => costMs >= leastMs)).find(accepts)
}

/**
 * The most urgent compile that a peer can still finish before the build asks for it. Those that are due sooner are left
 * to the build, so that this machine compiles as well instead of waiting for peers.
 */
export function nextGuess<T extends Ordered>(all: readonly T[], init: NextGuessInit<T>): T | undefined {
  const { position, idleMs, queuedMs = 0, passingMs, jobs, speed, hasIdleSlot, accepts } = init
  const inOrder = inBuildOrder(all, position)
  let askedInMs = idleMs
  let best: { readonly candidate: T; readonly slackMs: number } | undefined
  for (const candidate of inOrder) {
    const leadMs = Math.max(askedInMs, passingMs?.(candidate.order - position) ?? 0)
    const slackMs = leadMs - queuedMs - (LEAD * candidate.costMs) / speed
    if (slackMs >= 0 && (best === undefined || slackMs < best.slackMs) && accepts(candidate))
      best = { candidate, slackMs }
    if (best !== undefined && jobs === 1) break // A single job keeps its core busier if it gets long compiles too.
    askedInMs += candidate.costMs / jobs
  }
  if (best !== undefined) return best.candidate
  // The build will wait for the last ones. Of equals, it asks for the last one latest.
  return hasIdleSlot && speed * LEAD > 1 ? costliestFirst(inOrder.reverse()).find(accepts) : undefined
}

/** From the build's position onwards. Then come those that it has passed over. */
export function inBuildOrder<T extends Ordered>(all: readonly T[], position: number): T[] {
  return [...all.filter(({ order }) => order >= position), ...all.filter(({ order }) => order < position)]
}

export function totalCost(all: readonly Ordered[]): number {
  return all.reduce((sum, { costMs }) => sum + costMs, 0)
}

function costliestFirst<T extends Ordered>(all: T[]): readonly T[] {
  return all.sort((a, b) => b.costMs - a.costMs)
}

/** For each slot of the mesh, this many jobs should be ready in the queue. */
const READY_PER_SLOT = 0.5
/** Guesses cost less if several are planned in a row, so a reserve of twice this size is refilled by this many at a time. */
const REFILL = 8

/** Decides how many of a build's guesses may wait for a slot. */
export class Reserve {
  #isRefilling = true

  /** `extra` guesses are wanted in addition to those for the `free` slots and the reserve. */
  room({ slots, free, extra, waiting }: Record<'slots' | 'free' | 'extra' | 'waiting', number>): number {
    const reserve = READY_PER_SLOT * slots
    const slack = this.#isRefilling ? 0 : Math.min(REFILL, Math.max(0, reserve - REFILL))
    const room = free + extra + reserve - slack
    this.#isRefilling = waiting < room
    return room
  }
}

/**
 * How many guesses may run or wait beside the calls that a build sends to peers by itself. With a large enough `-j` there are
 * none: a guess would only do the same compile a moment earlier, and the client would have to plan it twice.
 */
export function guessesBeside({ slots, sentCalls }: Record<'slots' | 'sentCalls', number>): number {
  return sentCalls > 0 ? (1 + READY_PER_SLOT) * Math.max(0, slots - sentCalls) : Number.POSITIVE_INFINITY
}
