import { LRUCache } from 'lru-cache'

export type LruCache<K extends Value, V extends Value> = LRUCache<K, V>
type Value = NonNullable<unknown>

/**
 * A cache of the `max` most recently used entries or, with `weigh`, of entries with that total weight. The library's
 * own option for a number of entries would allocate room for all of them at once.
 */
export function lruCache<K extends Value, V extends Value>(max: number, weigh?: (value: V) => number): LruCache<K, V> {
  return new LRUCache({ maxSize: max, sizeCalculation: (value) => Math.min(max, Math.ceil(weigh?.(value) || 1)) })
}
