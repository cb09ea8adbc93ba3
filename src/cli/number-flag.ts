import type { SettingKind } from '../node/settings/setting-kinds.ts'
import { usageError } from './exit-codes.ts'

/** Parses the value of `--name`; undefined if the flag is absent. Throws `CommandError` for an invalid value. */
export function numberFlag(name: string, value: unknown, kind: SettingKind<number>): number | undefined {
  if (value === undefined) return undefined
  const parsed = kind.parse(value, { folder: '' })
  if (parsed !== undefined) return parsed
  throw usageError(`--${name} cannot be '${String(value)}'`, `it takes ${kind.accepts}`)
}
