import type { Clock } from '../clock.ts'
import { lruCache } from './lru-cache.ts'

/** `Map.getOrInsertComputed` for an LRU cache: a missing value is made and stored. */
export function getOrInsert<K, V>(
  map: { get(key: K): V | undefined; set(key: K, value: NoInfer<V>): unknown },
  key: K,
  make: (key: K) => NoInfer<V>,
): V {
  const known = map.get(key)
  if (known !== undefined) return known
  const value = make(key)
  map.set(key, value)
  return value
}

/** Caches the result of `make` for `ms`, for values that are costly, often needed and rarely changed. */
export function memoizeFor<T>(clock: Pick<Clock, 'now'>, ms: number, make: () => T): () => T {
  let cached: { readonly value: T; readonly until: number } | undefined
  return () => {
    if (cached === undefined || clock.now() >= cached.until) cached = { value: make(), until: clock.now() + ms }
    return cached.value
  }
}

/** Caches the results of a pure function for the last `count` arguments. */
export function memoize<K extends NonNullable<unknown>, V extends NonNullable<unknown>>(
  derive: (key: K) => V,
  count: number,
): (key: K) => V {
  const known = lruCache<K, V>(count)
  return (key) => getOrInsert(known, key, derive)
}

/** Calls `make` at most once, when its value is first needed. */
export function lazy<T>(make: () => T): () => T {
  let made: readonly [T] | undefined
  return () => {
    made ??= [make()]
    return made[0]
  }
}

/** Memoizes a function of an immutable object for as long as that object lives. */
export function oncePerObject<K extends WeakKey, V extends NonNullable<unknown>>(derive: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>()
  return (key) => known.getOrInsertComputed(key, derive)
}
