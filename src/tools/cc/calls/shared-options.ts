import { lruCache } from '../../../base/collections/lru-cache.ts'
import { getOrInsert, oncePerObject } from '../../../base/collections/memoize.ts'
import type { OptionTable } from '../option-allowlist/option.ts'
import type { ClassifiedOption } from './invocation.ts'

/** The options of a few hundred targets. */
const KEPT_MAX_LENGTH = 1024 * 1024

const lists = lruCache<string, { readonly options: readonly ClassifiedOption[]; readonly length: number }>(
  KEPT_MAX_LENGTH,
  ({ length }) => length,
)

/** The list that was last asked for, and the answer. Consecutive calls mostly belong to one target. */
let last: readonly [given: readonly ClassifiedOption[], shared: readonly ClassifiedOption[]] = [[], []]

/** The same list for all calls with equal options, so that `oncePerObject` works out once what follows from them alone. */
export function sharedOptions(options: readonly ClassifiedOption[]): readonly ClassifiedOption[] {
  const [given] = last
  if (given.length !== options.length || options.some((option, at) => option !== given[at]))
    last = [options, getOrInsert(lists, JSON.stringify(options), ({ length }) => ({ options, length })).options]
  return last[1]
}

/** The arguments of some options. */
export const argsOf = oncePerObject((options: readonly Pick<ClassifiedOption, 'args'>[]): readonly string[] =>
  options.flatMap(({ args }) => args),
)

/** An argument may keep the whole command line that it was cut from in memory, so even a short one counts as this long. */
const ARGUMENT_MIN_LENGTH = 1024

/** By argument, the options of a table that mean the same wherever they stand. Most are in every call of a build. */
export const plainOptionsOf = oncePerObject((_table: OptionTable) =>
  lruCache<string, ClassifiedOption>(KEPT_MAX_LENGTH, ({ args }) => ARGUMENT_MIN_LENGTH + args.join().length),
)
