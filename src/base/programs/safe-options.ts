import { list } from '../data/shape.ts'

/** Nodes announce these options, so the list has to stay small. */
export const SAFE_OPTIONS_MAX = 32

/** The compiler options for which a user vouches. Each may have its value after a space. */
export const isSafeOptions = list(
  (value): value is string => typeof value === 'string' && /^-[ -~]{1,118}$/.test(value),
  SAFE_OPTIONS_MAX,
)
