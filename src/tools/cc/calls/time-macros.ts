import { asBuffer } from '../../../base/data/bytes.ts'
import type { ClockUse } from '../../../cache/cacheable.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'

/** Combines the time macros found in a compile's files with its arguments, which can use or redefine them. */
export function clockUse(inFiles: ClockUse, args: readonly string[]): ClockUse {
  const defined = new Set<string>()
  const named = new Set<string>()
  let before = ''
  for (const arg of args) {
    if (arg.includes('__')) {
      const definition = before === '-D' ? arg : arg.startsWith('-D') ? arg.slice(2) : ''
      const [name = ''] = DEFINED.exec(definition) ?? []
      if (name !== '') defined.add(name)
      for (const [clock] of (name === '' ? arg : definition.slice(name.length)).matchAll(CLOCK)) named.add(clock)
    }
    before = arg
  }
  const uses = (found: boolean, clock: string) => (found || named.has(clock)) && !defined.has(clock)
  return {
    usesDate: uses(inFiles.usesDate, '__DATE__'),
    usesTime: uses(inFiles.usesTime, '__TIME__'),
    usesTimestamp: uses(inFiles.usesTimestamp, '__TIMESTAMP__'),
  }
}

const CLOCK = /__(?:DATE|TIME|TIMESTAMP)__/g
const DEFINED = /^__(?:DATE|TIME|TIMESTAMP)__(?=$|=)/

/** Makes a compiler report each time macro that it expands, however its name was made. It changes nothing else. */
export const TIME_WARNING = '-Wdate-time'
/** The same as an error. gcc records this option in objects for LTO. */
export const TIME_ERROR = '-Werror=date-time'

/** The variables that go with that option. */
export function timeCheckVariables({ family, target }: Pick<Toolchain, 'family' | 'target'>): readonly string[] {
  return writesTimestamps(target) ? [] : FAMILIES[family].outputs.rejectsTimeWith
}

/** Whether the linkers and assemblers for a target take timestamps from SOURCE_DATE_EPOCH. */
export function writesTimestamps(target: string): boolean {
  return /mingw|cygwin|windows|msys|uefi/.test(target)
}

/** Whether a compiler has given that warning, or has rejected those variables. */
export function reportsTimeMacro(stderr: Uint8Array): boolean {
  return stderr.length > 0 && TIME_MESSAGE.test(asBuffer(stderr).toString('latin1'))
}

/** The warning's name ends a message, perhaps in colour or in JSON. gcc's error has the variable's largest value in any locale. */
const TIME_MESSAGE = /W(?:error=)?date-time[^\s'\xe2]|SOURCE_DATE_EPOCH[^|]{0,400}253402300799/

/** Whether messages show that a compile was checked at all. A crash, for one, lists the command line. */
export function showsTimeCheck(stderr: Uint8Array): boolean {
  return asBuffer(stderr).includes(TIME_WARNING) || reportsTimeMacro(stderr)
}

/** Whether an argument may silence that warning, or remove its name from the message. */
export function hidesTimeWarning(arg: string): boolean {
  return /(?:^|,)-(?:w|-no-warnings|Wno-(?:date-time|everything)|fno-diagnostics-show-option)(?:,|$)/.test(arg)
}
