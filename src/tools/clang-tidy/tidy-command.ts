import type { LocalReason } from '../../action/local-reason.ts'

/** A command line of clang-tidy that only reports findings. */
export interface TidyCommand {
  /** As `--name` or `--name=value`, without `-p` and `--export-fixes`. */
  readonly options: readonly string[]
  readonly sources: readonly string[]
  /** The value of `-p`. */
  readonly buildPath: string | undefined
  readonly exportFixes: string | undefined
  /** The compiler's arguments after `--`, which replace the compilation database. */
  readonly flags: readonly string[] | undefined
}

// The option allowlist. Clients and workers both apply it.
const SWITCHES = ['allow-enabling-analyzer-alpha-checkers', 'allow-no-checks', 'quiet', 'system-headers', 'use-color']
const WITH_VALUE = `checks config config-file exclude-header-filter export-fixes extra-arg extra-arg-before format-style
  header-filter line-filter p warnings-as-errors`.split(/\s+/)

/** Options with which clang-tidy prints something about itself and checks no source. */
const QUERY = /^(?:h|help.*|version|list-checks|(?:dump|explain|verify)-config)$/

/** Parses the arguments as LLVM's command-line library does. Returns a reason if the call has to run untouched. */
export function parseTidyCommand(args: readonly string[]): TidyCommand | LocalReason {
  if (args.some((arg) => arg.startsWith('@'))) return 'response-file'
  const end = args.indexOf('--')
  const own = (end < 0 ? args : args.slice(0, end)).values()
  const options: string[] = []
  const sources: string[] = []
  for (const arg of own) {
    if (!arg.startsWith('-')) {
      sources.push(arg)
      continue
    }
    const [, name = '', given] = /^--?([^=]*)(?:=(.*))?$/s.exec(arg) ?? []
    const takesValue = WITH_VALUE.includes(name)
    if (!takesValue && !SWITCHES.includes(name))
      return QUERY.test(name) ? 'not-a-compile' : name === 'load' ? 'plugin' : 'unknown-option'
    const value = takesValue ? (given ?? own.next().value) : given
    if (value === undefined && takesValue) return 'unknown-option'
    options.push(value === undefined ? `--${name}` : `--${name}=${value}`)
  }
  if (sources.length === 0 || sources.includes('')) return 'no-source'
  // Versions differ in whether an option may be repeated.
  if (['p', 'export-fixes'].some((name) => valuesOf(options, name).length > 1)) return 'unknown-option'
  return {
    options: options.filter((option) => !/^--(?:p|export-fixes)=/.test(option)),
    sources,
    buildPath: valuesOf(options, 'p')[0] || undefined,
    exportFixes: valuesOf(options, 'export-fixes')[0] || undefined,
    flags: end < 0 ? undefined : args.slice(end + 1),
  }
}

/** The values that `options` give to one option, in order. */
export function valuesOf(options: readonly string[], name: string): readonly string[] {
  return options.flatMap((option) => (option.startsWith(`--${name}=`) ? option.slice(name.length + 3) : []))
}
