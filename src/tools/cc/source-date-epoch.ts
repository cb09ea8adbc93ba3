import { majorVersion, type Toolchain } from '../../toolchain/toolchain.ts'
import { FAMILIES } from './families/families.ts'

const DAY_SECONDS = 86_400

/** Whether a compiler takes `__DATE__` and `__TIME__` from SOURCE_DATE_EPOCH. */
export function honoursEpoch(toolchain: Pick<Toolchain, 'family' | 'version'>): boolean {
  const since = FAMILIES[toolchain.family].outputs.honoursEpochSince
  return since !== undefined && majorVersion(toolchain) >= since
}

/**
 * Whether SOURCE_DATE_EPOCH can matter even if no time macro is used: linkers and assemblers for Windows write
 * timestamps, and clang rejects a value that is not a number.
 */
export function isStamped({ target }: Pick<Toolchain, 'target'>, epoch: string): boolean {
  return !/^\d{1,10}$/.test(epoch) || /mingw|cygwin|windows|msys|uefi/.test(target)
}

/**
 * The SOURCE_DATE_EPOCH that gives a worker the date and time of a local compile at `wallTime`. Compilers read it as
 * UTC, so the local time zone offset is applied. If only the date is used, the value stays the same all day.
 */
export function epochToSend(wallTime: number, usesTime: boolean): number {
  const seconds = Math.floor(wallTime / 1000) - 60 * new Date(wallTime).getTimezoneOffset()
  return usesTime ? seconds : seconds - (seconds % DAY_SECONDS)
}
