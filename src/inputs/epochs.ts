import type { Clock } from '../base/clock.ts'

/** More than begin while a guess may reuse one. */
const REMEMBERED_MAX = 256

/** Numbers the checks of the file system. Within one epoch, each path is looked at only once. */
export class Epochs {
  readonly #clock: Pick<Clock, 'now'>
  readonly #recent: { readonly epoch: number; readonly began: number }[] = []

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  begin(): number {
    const epoch = (this.#recent.at(-1)?.epoch ?? 0) + 1
    if (this.#recent.push({ epoch, began: this.#clock.now() }) > REMEMBERED_MAX) this.#recent.shift()
    return epoch
  }

  /** The first epoch that began after `time`, or else a new one. The checks of all later epochs count for it too. */
  after(time = Number.POSITIVE_INFINITY): number {
    return this.#recent[this.#recent.findLastIndex(({ began }) => began <= time) + 1]?.epoch ?? this.begin()
  }
}
