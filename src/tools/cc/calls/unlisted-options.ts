import type { ClassifiedOption, Tolerance } from './invocation.ts'

/** Tolerates the unknown options that the setting `safe-options` lists. An entry that ends in `=` stands for any value. */
export function vouchedFor(entries: readonly string[] | undefined): Tolerance | undefined {
  if (!entries?.length) return undefined
  const has = (option: string) =>
    entries.some((entry) => (entry.endsWith('=') ? option.startsWith(entry) : option === entry))
  return {
    allows: (option, reason) => reason === 'unknown-option' && has(option.join(' ')),
    takesValue: (name, value) => entries.includes(`${name} ${value}`),
  }
}

/** The options that were only tolerated. */
export function unlistedAmong(options: readonly ClassifiedOption[]): readonly ClassifiedOption[] {
  return options.filter(({ unlisted }) => unlisted !== undefined)
}

/** Keeps a result that rests on a user's word from everyone who has not given it, even once the option is known. */
export function vouchedFacts(options: readonly ClassifiedOption[]): readonly string[] {
  return unlistedAmong(options).map(({ args }) => `vouched for ${args.join(' ')}`)
}
