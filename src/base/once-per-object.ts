import { getOrInsert } from './memoize.ts'
/** Memoizes a function of an immutable object for as long as that object lives. */
export function oncePerObject<K extends object, V extends NonNullable<unknown>>(derive: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>()
  return (key) => getOrInsert(known, key, derive)
}
