/** Parses an untrusted array with `read`. Undefined if it is not an array, exceeds `max` or has an invalid member. */
export function listOf<T>(
  value: unknown,
  max: number,
  read: (member: unknown) => T | undefined,
): readonly T[] | undefined {
  if (!Array.isArray(value) || value.length > max) return undefined
  const members: T[] = []
  for (const each of value) {
    const member = read(each)
    if (member === undefined) return undefined
    members.push(member)
  }
  return members
}
