import type { Clock } from '../../base/clock.ts'
import type { Steps } from './build-files/build-file.ts'

const SLICE_MS = 4

/** Runs long work, such as reading build files, with pauses in which launchers are served. */
export async function inSlices<T>(clock: Clock, steps: Steps<T>, signal: AbortSignal): Promise<T> {
  for (let since = clock.now(); ;) {
    const step = steps.next()
    if (step.done) return step.value
    if (clock.now() - since < SLICE_MS) continue
    await clock.sleep(0, signal)
    since = clock.now()
  }
}
