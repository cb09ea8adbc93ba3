import type { LocalReason } from '../../../action/local-reason.ts'
import type { Tolerance } from '../calls/invocation.ts'
import { inputKind } from '../calls/source-language.ts'
import { REPORTS_COSTS } from '../cause-advice.ts'

/** The reasons for refusing an option that say only that its inputs and outputs are not known. */
const UNKNOWN_EFFECTS: ReadonlySet<LocalReason> = new Set([
  ...(['unknown-option', 'extra-input', 'extra-output', 'recorded-command-line', 'profile', 'modules'] as const),
  ...(['precompiled-header', 'several-architectures', 'preprocess-only'] as const),
])
/** These use programs or files of the client's machine. */
const OF_CLIENT: ReadonlySet<LocalReason> = new Set(['host-specific', 'plugin', 'other-programs'])

/** Whether observing a compile may make up for this reason to refuse it. */
export function mayBeObserved(reason: LocalReason): boolean {
  return UNKNOWN_EFFECTS.has(reason) || OF_CLIENT.has(reason)
}

const UNOBSERVABLE = [
  REPORTS_COSTS,
  // They may read stdin, or run a debugger.
  /[=,]-$|^-wrapper$/,
  // They write no object, or start the compiler again even in a dry run.
  /^-(?:fsyntax-only|gen-reproducer|cc1\w+)/,
]

/** Whether an argument of a driver or of its commands has an effect that the observer would miss or disturb. */
export function isUnobservable(arg: string): boolean {
  return !arg.startsWith('-D') && UNOBSERVABLE.some((pattern) => pattern.test(arg))
}

/** Tolerates the options of a compile that runs under the observer. `withValues` are known to take the next argument. */
export function observedLocally(withValues: readonly string[] = []): Tolerance {
  return {
    allows: (option, reason) => mayBeObserved(reason) && !option.some((arg) => arg === '-' || isUnobservable(arg)),
    takesValue: (name, value) => withValues.includes(name) || isNoSource(value),
  }
}

/** The same on a worker. */
export const OBSERVED_ON_WORKER: Tolerance = {
  allows: (option, reason) => !OF_CLIENT.has(reason) && observedLocally().allows(option, reason),
  takesValue: (_name, value) => isNoSource(value),
}

/** A compile that does not link has no use for such an argument, other than as a value. */
function isNoSource(arg: string): boolean {
  return /^[^-]/.test(arg) && 'linkerInput' in inputKind(arg, undefined, false)
}

/** The stages of gcc and clang, perhaps with a target before the name and a version after it. */
export function isCompilerStage(path: string): boolean {
  return /(?:^|[/-])(?:cc1\w*|g?as|objcopy|lto1|gcc|[cg]\+\+|clang(?:\+\+)?)(?:-[\d.]+)?$/.test(path)
}
