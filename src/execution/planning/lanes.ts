import { disposable } from '../../base/async/disposable.ts'
import { Slots } from '../../base/async/slots.ts'
import type { ChildRequest, ChildResult, LauncherConnection } from '../calls/launcher-connection.ts'

/** The local parallelism of a split call. Each lane is the right to run one child of a waiting launcher. */
export class Lanes {
  /** Parts wait here before they take a local slot, so that they hold none while it is not their turn. */
  readonly #parts = new Slots(0)
  readonly #hosts: { readonly launcher: Pick<LauncherConnection, 'run'>; readonly children: Slots }[] = []

  /** `changed` is called when `wanted` or `room` may have changed. */
  constructor(changed: () => void = () => undefined) {
    this.#parts.subscribe(changed)
  }

  /** The parts that have a lane or wait for one. */
  get wanted(): number {
    return this.#parts.used + this.#parts.waiting
  }

  /** Free lanes; negative if parts wait. */
  get room(): number {
    return this.#parts.total - this.wanted
  }

  add(launcher: Pick<LauncherConnection, 'run'>, lanes: number): void {
    this.#hosts.push({ launcher, children: new Slots(lanes) })
    this.#parts.grow(lanes)
  }

  /** Runs `work` in a lane, first come, first served. */
  readonly hold = <T>(work: () => Promise<T>, signal: AbortSignal): Promise<T> => inSlot(this.#parts, work, signal)

  /** Runs a child of the least busy launcher. A child outside `hold`, such as a preprocessor, also waits for its turn. */
  readonly run = async (request: ChildRequest): Promise<ChildResult | undefined> => {
    const [host] = this.#hosts.toSorted((a, b) => load(a.children) - load(b.children))
    return host && inSlot(host.children, () => host.launcher.run(request), request.signal)
  }
}

function load({ used, waiting, total }: Slots): number {
  return (used + waiting) / total
}

async function inSlot<T>(slots: Slots, work: () => Promise<T>, signal = new AbortController().signal): Promise<T> {
  const slot = await slots.acquire(signal)
  using _slot = disposable(() => slot.release())
  return await work()
}
