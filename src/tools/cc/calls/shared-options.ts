import { AgingMap } from '../../../base/aging-map.ts'
import { getOrInsert } from '../../../base/memoize.ts'
import type { ClassifiedOption } from './invocation.ts'

/** The options of a few hundred targets. */
const KEPT_MAX_LENGTH = 1024 * 1024

const lists = new AgingMap<string, { readonly options: readonly ClassifiedOption[]; readonly length: number }>(
  KEPT_MAX_LENGTH,
  ({ length }) => length,
)

/** The same list for all calls with equal options, so that `oncePerObject` works out once what follows from them alone. */
export function sharedOptions(options: readonly ClassifiedOption[]): readonly ClassifiedOption[] {
  return getOrInsert(lists, JSON.stringify(options), ({ length }) => ({ options, length })).options
}
