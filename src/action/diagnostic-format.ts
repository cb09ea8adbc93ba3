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
