import { AgingMap } from './aging-map.ts'
import type { Clock } from './clock.ts'

/** Caches the result of `make` for `ms`, for values that are costly, often needed and rarely changed. */
export function memoizeFor<T>(clock: Pick<Clock, 'now'>, ms: number, make: () => T): () => T {
  let cached: { readonly value: T; readonly until: number } | undefined
  return () => {
    if (cached === undefined || clock.now() >= cached.until) cached = { value: make(), until: clock.now() + ms }
    return cached.value
  }
}

/** Caches the results of a pure function for at least the last `count` arguments. */
export function memoize<K, V extends NonNullable<unknown>>(derive: (key: K) => V, count: number): (key: K) => V {
  const known = new AgingMap<K, V>(count)
  return (key) => {
    const cached = known.get(key)
    if (cached !== undefined) return cached
    const value = derive(key)
    known.set(key, value)
    return value
  }
}

/** Calls `make` at most once, when its value is first needed. */
export function lazy<T>(make: () => T): () => T {
  let made: readonly [T] | undefined
  return () => {
    made ??= [make()]
    return made[0]
  }
}
