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
