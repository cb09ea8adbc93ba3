/** The injected source of randomness. `test/sim` has a seeded implementation. */
export interface Random {
  /** A number in [0, 1). */
  float(): number
  /** `count` random bytes, as lower-case hex. */
  hex(count: number): string
}

/** The system's random source. Nothing else in `src` generates random numbers. */
export const systemRandom: Random = {
  float: () => Math.random(),
  hex: (count) => crypto.getRandomValues(new Uint8Array(count)).toHex(),
}

/** Up to `count` of the values, chosen at random and in random order. */
export function sample<T>(random: Pick<Random, 'float'>, values: readonly T[], count: number): readonly T[] {
  const left = [...values]
  const chosen: T[] = []
  while (chosen.length < count && left.length > 0)
    chosen.push(...left.splice(Math.floor(random.float() * left.length), 1))
  return chosen
}
