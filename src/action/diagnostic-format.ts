import type { CompilerFamily } from '../tools/cc/calls/invocation.ts'
import { recordsOptions } from '../tools/cc/calls/recorded-options.ts'
import { FAMILIES } from '../tools/cc/families/families.ts'

/**
 * Options and variables that make a compiler on any machine print diagnostics as the local one would, with the same
 * colours and charset. Only diagnostics are affected, so a result without any is valid for every format.
 */
export interface DiagnosticsFormat {
  /** Placed before all other options, so that the user's own options override them. */
  readonly args: readonly string[]
  /** `NAME=value` entries that replace variables of the same name. */
  readonly env: readonly string[]
}

/** The format for a pipe in a UTF-8 locale. */
export const PLAIN_FORMAT: DiagnosticsFormat = { args: [], env: [] }

/** A string that uniquely identifies a format; empty for the plain format, which is the default. */
export function formatName({ args, env }: DiagnosticsFormat = PLAIN_FORMAT): string {
  return [...args, ...env].join('\n')
}

/** Applies a diagnostics format to a call. */
export function asked<Call extends DiagnosticsFormat>(call: Call, { args, env }: DiagnosticsFormat): Call {
  const given = new Set(env.map(nameOf))
  return {
    ...call,
    args: [...args, ...call.args],
    env: [...call.env.filter((variable) => !given.has(nameOf(variable))), ...env],
  }
}

function nameOf(variable: string): string {
  return variable.slice(0, variable.indexOf('='))
}

/** Validates a format received from a peer. Any other option or variable could change the object that gets cached. */
export function isDiagnosticsFormat({ args, env }: DiagnosticsFormat, family: CompilerFamily): boolean {
  if (args.includes(WITH_LINKS) && !FAMILIES[family].diagnostics.hasLinks) return false
  return args.every((option) => OPTION.test(option)) && env.every((variable) => VARIABLE.test(variable))
}

/** The only format option that gcc records in debug info. */
export const WITH_LINKS = '-fdiagnostics-urls=always'

/** Removes options that would be recorded in the output of `call`. Getting the full format then takes a second run. */
export function withoutRecordedOptions(
  format: DiagnosticsFormat,
  family: CompilerFamily,
  call: readonly string[],
): DiagnosticsFormat {
  if (!format.args.includes(WITH_LINKS) || !recordsOptions(family, call)) return format
  return { ...format, args: format.args.filter((option) => option !== WITH_LINKS) }
}

const OPTION = /^(?:-fdiagnostics-(?:color|urls)=always|-fcolor-diagnostics|-fmessage-length=\d{1,9})$/
const VARIABLE = /^(?:LC_ALL=C|GCC_COLORS=[\w;:=-]{0,1000})$/
