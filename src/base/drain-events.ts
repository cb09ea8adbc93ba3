import { setImmediate } from 'node:timers/promises'

/** Resolves when the events that the kernel has queued were delivered. The event loop polls between two immediates. */
export async function drainEvents(): Promise<void> {
  await setImmediate()
  await setImmediate()
}
