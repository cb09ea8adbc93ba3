/** The injected source of time. `test/sim` has an implementation that advances only on request. */
export interface Clock {
  /** Monotonic milliseconds, for intervals and deadlines. */
  now(): number
  /** Milliseconds since 1970, for display and timestamps but never for intervals. */
  wallTime(): number
  /** Resolves after `ms`; rejects with `signal.reason` as soon as `signal` is aborted. Equal sleeps end in any order. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>
}

/** The system clock. Nothing else in `src` reads the time or sets a timer. */
export const systemClock: Clock = {
  now: () => performance.now(),
  wallTime: () => Date.now(),
  sleep: (ms, signal) =>
    new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(signal.reason)
      const onAbort = () => {
        cancel()
        reject(signal?.reason)
      }
      const cancel = systemTimer(ms, () => {
        signal?.removeEventListener('abort', onAbort)
        resolve()
      })
      signal?.addEventListener('abort', onAbort, { once: true })
    }),
}

function systemTimer(ms: number, onTime: () => void): () => void {
  const due = performance.now() + ms
  const check = () => {
    // Timers count whole milliseconds and may fire up to one early.
    if (performance.now() < due) timer = setTimeout(check, 1)
    else onTime()
  }
  let timer = setTimeout(check, Math.max(0, ms)) // Node prints a warning for a time that has already passed.
  return () => clearTimeout(timer)
}

/** A shared abort reason. Without one, every abort creates an error with a stack trace. */
const CANCELLED = new Error('cancelled')

/** Calls `onTime` after `ms`, and returns what cancels that. For timeouts, it costs far less than aborting a `sleep`. */
export function startTimer(clock: Pick<Clock, 'sleep'>, ms: number, onTime: () => void): () => void {
  if (clock.sleep === systemClock.sleep) return systemTimer(ms, onTime)
  const timer = new AbortController()
  clock.sleep(ms, timer.signal).then(
    () => timer.signal.aborted || onTime(),
    () => undefined, // Cancelled.
  )
  return () => timer.abort(CANCELLED)
}

/** Resolves once the event loop has handled the input that is pending. It waits for no time, so no clock controls it. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}

/** Resolves when the events that the kernel has queued were delivered. The event loop polls between two immediates. */
export function drainEvents(): Promise<void> {
  return new Promise((resolve) => setImmediate(() => setImmediate(resolve)))
}
