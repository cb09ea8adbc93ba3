import type { Slot, Slots } from '../../base/async/slots.ts'
import { untilAborted } from '../../base/async/until-aborted.ts'
import { lazy } from '../../base/collections/memoize.ts'

/** Whether a launcher is stopped, as by Ctrl-Z. That may last for days, so it gives up what other builds wait for. */
export class Suspension {
  readonly #listeners = new Set<() => void>()
  #isSuspended = false

  get isSuspended(): boolean {
    return this.#isSuspended
  }

  set(isSuspended: boolean): void {
    if (isSuspended === this.#isSuspended) return
    this.#isSuspended = isSuspended
    for (const listener of this.#listeners) listener()
  }

  /** Calls `listener` once, as soon as the state is `isSuspended`. Returns a function that cancels this. */
  when(isSuspended: boolean, listener: () => void): () => void {
    const check = () => {
      if (this.#isSuspended === isSuspended && this.#listeners.delete(check)) listener()
    }
    this.#listeners.add(check)
    check()
    return () => this.#listeners.delete(check)
  }
}

interface Suspendable {
  readonly closed: AbortSignal
  readonly suspension?: Suspension | undefined
}

/** Wraps `release` so that it runs only once: when the result is called, or earlier if the launcher is suspended. */
export function releasedOnSuspension(launcher: Suspendable | undefined, release: () => void): () => void {
  const once = lazy(release)
  const cancel = launcher?.suspension?.when(true, once)
  return () => {
    cancel?.()
    once()
  }
}

/** Takes a slot for a child of the launcher. A suspended launcher loses its slot, and gets none until it is resumed. */
export async function slotFor(
  launcher: Suspendable,
  slots: Pick<Slots, 'acquire'>,
  signal = launcher.closed,
): Promise<Slot> {
  const { suspension } = launcher
  while (true) {
    const slot = await slots.acquire(signal)
    if (!suspension?.isSuspended) return { release: releasedOnSuspension(launcher, () => slot.release()) }
    slot.release()
    await untilAborted(new Promise<void>((resolve) => suspension.when(false, resolve)), signal)
  }
}
