/** Memoizes a function of an immutable object for as long as that object lives. */
export function oncePerObject<K extends object, V extends NonNullable<unknown>>(derive: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, V>()
  return (key) => {
    const cached = known.get(key)
    if (cached !== undefined) return cached
    const value = derive(key)
    known.set(key, value)
    return value
  }
}
