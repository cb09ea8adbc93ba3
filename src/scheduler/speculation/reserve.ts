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
