import { COMPILE_ARGUMENTS_MAX_BYTES } from '../../../base/limits/limits.ts'
import { isProcessPath } from '../../../base/paths/process-path.ts'

/** Variables that affect a compiler's diagnostics but not its output files. */
const DIAGNOSTICS_VARIABLES: ReadonlySet<string> = new Set([
  'GCC_COLORS',
  'LANG',
  'LANGUAGE',
  'LC_ALL',
  'LC_CTYPE',
  'LC_MESSAGES',
])

/** Variables that list include directories. */
export const INCLUDE_VARIABLES: ReadonlySet<string> = new Set([
  'CPATH',
  'C_INCLUDE_PATH',
  'CPLUS_INCLUDE_PATH',
  'OBJC_INCLUDE_PATH',
  'OBJCPLUS_INCLUDE_PATH',
])

/** The only variables sent with a remote compile. They affect its inputs, outputs or diagnostics. */
const SHIPPED_VARIABLES: ReadonlySet<string> = new Set([
  ...INCLUDE_VARIABLES,
  ...DIAGNOSTICS_VARIABLES,
  'SOURCE_DATE_EPOCH',
  'NIX_STORE', // Nix patches gcc to rewrite `__FILE__` below this directory.
])

const RELEVANT_VARIABLES: ReadonlySet<string> = new Set([
  ...SHIPPED_VARIABLES,
  // These are only read locally. They affect which compiler runs, its options or its diagnostics format.
  'BASH_ENV',
  ...['CCACHE_BASEDIR', 'CCACHE_CC', 'CCACHE_COMPILER', 'CCACHE_CONFIGPATH', 'CCACHE_DIR', 'CCACHE_PATH'],
  'COLORTERM',
  'COLUMNS',
  'CXX_MODULE_MAPPER',
  'GCC_URLS',
  'HG_DEBUG_INFO',
  'HG_INCREMENTAL',
  'HOME',
  'LD_PRELOAD',
  'LIBRARY_PATH',
  'LOCPATH',
  'MACOSX_DEPLOYMENT_TARGET',
  'NLSPATH',
  'NO_COLOR',
  'PATH',
  'PWD',
  'SDKROOT',
  'TERM',
  'TERMINFO',
  'TERMINFO_DIRS',
  'TOOLCHAINS',
  'TZ',
  'XDG_CONFIG_HOME',
])

/** Filters a call's `NAME=value` variables down to those that can affect the compile. */
export function relevantEnvironment(variables: readonly string[]): readonly string[] {
  return variables.filter((variable) => RELEVANT_VARIABLES.has(variable.slice(0, variable.indexOf('='))))
}

export type Variable = readonly [name: string, value: string]

/** A driver needs these to start, and to name a temporary file. */
export const STARTING_VARIABLES: readonly string[] = ['SYSTEMROOT', 'TMPDIR', 'TMP', 'TEMP']

/** The variables that a worker would not get, and whose effect only the driver can tell. */
export function comparedVariables(env: ReadonlyMap<string, string>): readonly Variable[] {
  const names = [...env.keys()].filter((name) => !UNCOMPARED_VARIABLES.has(name) && !name.startsWith('HG_'))
  return names.map((name) => [name, env.get(name) ?? ''])
}

/** A worker sets its own `PWD`, a shell changes the next two with each command, and preloads are judged by their names. */
const UNCOMPARED_VARIABLES: ReadonlySet<string> = new Set([
  ...SHIPPED_VARIABLES,
  ...STARTING_VARIABLES,
  ...['PWD', 'OLDPWD', '_', 'LD_PRELOAD', 'DYLD_INSERT_LIBRARIES'],
])

/** The longest value that is sent. Lists of directories stand for options, and share their limit. */
function maxLengthOf(name: string): number {
  return INCLUDE_VARIABLES.has(name) ? COMPILE_ARGUMENTS_MAX_BYTES : VALUE_MAX_LENGTH
}

const VALUE_MAX_LENGTH = 4_096

/** The client's side: the variables to send, `NAME=value`. */
export function shippedEnvironment(env: ReadonlyMap<string, string>): readonly string[] {
  return [...SHIPPED_VARIABLES].flatMap((name) => {
    const value = env.get(name)
    return value === undefined || value.length > maxLengthOf(name) ? [] : [`${name}=${value}`]
  })
}

/** PWD as `NAME=value`, if compilers record it in place of the call's directory. Workers cannot, so it only goes into keys. */
export function recordedPwd(env: ReadonlyMap<string, string>): readonly string[] {
  return isProcessPath(env.get('PWD')) ? [`PWD=${env.get('PWD')}`] : []
}

/** The variables to send, with a fixed locale. The diagnostics format is requested separately (`DiagnosticsFormat`). */
export function shippedWithoutLocale(env: ReadonlyMap<string, string>): readonly string[] {
  return [...shippedEnvironment(env).filter(changesMore), PLAIN_LOCALE]
}

const PLAIN_LOCALE = 'LC_ALL=C.UTF-8'

/** All of the call's shipped variables, plus those in `shipped` that affect more than diagnostics. */
export function shippedWithLocale(shipped: readonly string[], env: ReadonlyMap<string, string>): readonly string[] {
  return [...new Set([...shippedEnvironment(env), ...shipped.filter(changesMore)])]
}

function changesMore(variable: string): boolean {
  return !DIAGNOSTICS_VARIABLES.has(variable.slice(0, variable.indexOf('=')))
}

/** The name of a variable whose value is too long to send with a compile, if any. */
export function oversizedVariable(env: ReadonlyMap<string, string>): string | undefined {
  return [...SHIPPED_VARIABLES].find((name) => (env.get(name)?.length ?? 0) > maxLengthOf(name))
}

/** The worker's side: whether a variable that a peer sent may reach a compiler. */
export function isShippedVariable(variable: string): boolean {
  const equals = variable.indexOf('=')
  const name = variable.slice(0, equals)
  return SHIPPED_VARIABLES.has(name) && variable.length - equals - 1 <= maxLengthOf(name) && !variable.includes('\0')
}
