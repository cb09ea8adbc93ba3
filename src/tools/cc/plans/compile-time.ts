import type { Clock } from '../../../base/clock.ts'
import type { ClockUse } from '../../../cache/cacheable.ts'
import type { LauncherHello } from '../../../execution/calls/launcher-connection.ts'
import { majorVersion, type Toolchain } from '../../../toolchain/toolchain.ts'
import { writesTimestamps } from '../calls/time-macros.ts'
import { FAMILIES } from '../families/families.ts'

export interface TimedCompile {
  readonly hello: Pick<LauncherHello, 'utcOffsetSeconds'>
  readonly toolchain: Toolchain
  /** The launcher's environment. */
  readonly env: ReadonlyMap<string, string>
  /** The variables that are sent with the command, as `NAME=value`. */
  readonly shippedEnv: readonly string[]
  /** The time macros that its files and arguments use. */
  readonly macros: ClockUse
  /** Whether an output may hold a timestamp even without them. */
  readonly recordsTime: boolean
}

/** How a compile depends on the date and time. */
export interface CompileTime {
  /** What the key must account for, beyond `given`. */
  readonly clocks: ClockUse
  /** `shippedEnv`, without a SOURCE_DATE_EPOCH that has no effect. */
  readonly given: readonly string[]
  /** Further variables, which make a peer's compiler use this machine's date and time. */
  readonly added: readonly string[]
  /** False if a peer would write its own time or time zone into the object. */
  readonly distributable: boolean
}

export function compileTime({ clock }: { readonly clock: Clock }, compile: TimedCompile): CompileTime {
  const { toolchain, env, shippedEnv, macros, recordsTime } = compile
  const { usesDate, usesTime, usesTimestamp } = macros
  const epoch = env.get('SOURCE_DATE_EPOCH')
  // Replicas compute the key from the request, so a SOURCE_DATE_EPOCH without effect is left out of both.
  const usesClock = recordsTime || usesTimestamp || usesDate || usesTime
  const isIdle = epoch !== undefined && !usesClock && !isStamped(toolchain, epoch)
  const given = isIdle ? shippedEnv.filter((variable) => !variable.startsWith('SOURCE_DATE_EPOCH=')) : shippedEnv
  // A fixed SOURCE_DATE_EPOCH is part of the key already.
  if ((!usesDate && !usesTime) || (epoch !== undefined && honoursEpoch(toolchain)))
    return { clocks: { ...macros, usesDate: false, usesTime: false }, given, added: [], distributable: !usesTimestamp }
  const utcOffsetSeconds = offsetOf(compile)
  // In an unknown time zone, the date may change at any time.
  if (utcOffsetSeconds === undefined)
    return { clocks: { ...macros, usesTime: true }, given, added: [], distributable: false }
  const clocks = { ...macros, utcOffsetSeconds }
  if (!honoursEpoch(toolchain)) return { clocks, given, added: [], distributable: false }
  const added = [`SOURCE_DATE_EPOCH=${epochToSend(clock.wallTime(), utcOffsetSeconds, macros)}`]
  return { clocks, given, added, distributable: !usesTimestamp }
}

/**
 * The launcher's offset, if the compiler surely has the same. They may use different C libraries, of which only glibc reads
 * TZDIR, and which assume different dates for a summer time that TZ names without a rule.
 */
function offsetOf({ hello, env }: TimedCompile): number | undefined {
  const zone = env.get('TZ')
  const isAmbiguous = zone !== undefined && (env.has('TZDIR') || /^[^,/]*\d[a-z<][^,]*$/i.test(zone))
  return isAmbiguous ? undefined : hello.utcOffsetSeconds
}

const DAY_SECONDS = 86_400

/** Whether a compiler takes `__DATE__` and `__TIME__` from SOURCE_DATE_EPOCH. */
function honoursEpoch(toolchain: Pick<Toolchain, 'family' | 'version'>): boolean {
  const since = FAMILIES[toolchain.family].outputs.honoursEpochSince
  return since !== undefined && majorVersion(toolchain) >= since
}

/**
 * Whether SOURCE_DATE_EPOCH can matter even if no time macro is used: linkers and assemblers for Windows write
 * timestamps, and clang rejects a value that is not a number.
 */
function isStamped({ target }: Pick<Toolchain, 'target'>, epoch: string): boolean {
  return !/^\d{1,10}$/.test(epoch) || writesTimestamps(target)
}

/**
 * The SOURCE_DATE_EPOCH that gives a worker the date and time of a local compile at `wallTime`. Compilers read it as
 * UTC, so the local time zone offset is applied. If only the date is used, the value stays the same all day.
 */
function epochToSend(wallTime: number, utcOffsetSeconds: number, { usesTime }: ClockUse): number {
  const seconds = Math.floor(wallTime / 1000) + utcOffsetSeconds
  return usesTime ? seconds : seconds - (seconds % DAY_SECONDS)
}
