import { isAbsolute, resolve } from 'node:path'
import type { LocalReason } from '../../action/local-reason.ts'
import { baseName, inFolder } from '../../base/paths/file-name.ts'
import type { Toolchain } from '../../toolchain/toolchain.ts'
import { parseCommandLine } from '../cc/calls/command-line.ts'
import type { CompileInvocation } from '../cc/calls/invocation.ts'
import type { FileReader } from '../cc/calls/local-files.ts'
import { parseInvocation } from '../cc/calls/parse-invocation.ts'
import type { DatabaseEntry } from './compilation-database.ts'
import type { TidyConfig } from './tidy-config.ts'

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

/** One run of clang-tidy on one source, with either the compiler's flags or the source's entry in the database. */
export type TidyAction = { readonly options: readonly string[]; readonly source: string } & (
  | { readonly flags: readonly string[]; readonly entry?: undefined }
  | { readonly entry: DatabaseEntry; readonly flags?: undefined }
)

/** The variables that checks read. They name the author in suggested `TODO` comments. */
export const TIDY_VARIABLES: readonly string[] = ['USER', 'USERNAME']

/** Separates the database's entry from the rest in the arguments of a request. */
const ENTRY = '--entry'

/** The arguments of a request and of the cache key: `OPTION… SOURCE -- FLAG…` or `OPTION… SOURCE --entry DIRECTORY FILE ARGUMENT…`. */
export function requestArgs({ options, source, flags, entry }: TidyAction): readonly string[] {
  return [...options, source, ...(entry ? [ENTRY, entry.directory, entry.file, ...entry.arguments] : ['--', ...flags])]
}

/** The reverse of `requestArgs`, for arguments from a peer. Undefined unless the allowlist has all options. */
export function requestedAction(args: readonly string[]): TidyAction | undefined {
  const end = args.findIndex((arg) => arg === '--' || arg === ENTRY)
  const command = end < 0 || args.some((arg) => /^@|\0/.test(arg)) ? undefined : parseTidyCommand(args.slice(0, end))
  if (typeof command !== 'object' || command.buildPath !== undefined || command.exportFixes !== undefined)
    return undefined
  const { options, sources } = command
  const [source] = sources
  if (source === undefined || sources.length > 1) return undefined
  if (args[end] === '--') return { options, source, flags: args.slice(end + 1) }
  const [directory = '', file = '', ...compile] = args.slice(end + 1)
  return isAbsolute(directory) ? { options, source, entry: { directory, file, arguments: compile } } : undefined
}

/** The arguments that run an action, given a directory whose database has its entry. Fixes follow the findings on stdout. */
export function runArgs(
  { options, source, flags }: Pick<TidyAction, 'options' | 'source' | 'flags'>,
  databaseFolder: string | undefined,
): readonly string[] {
  return [...options, '--export-fixes=-', ...(flags ? [source, '--', ...flags] : [`-p=${databaseFolder}`, source])]
}

/** The path above which the configuration of the compile is found. An entry may reach the source through other directories. */
export function configuredPath({ source, entry }: TidyAction): string {
  return entry ? inFolder(entry.directory, entry.file) : source
}

/** The arguments with which clang-tidy prints the configuration of an action. */
export function configArgs(action: TidyAction): readonly string[] {
  return [...action.options, '--dump-config', configuredPath(action), '--']
}

/** The compile that clang-tidy's frontend does for an action. */
export interface TidyCompile {
  readonly invocation: CompileInvocation
  readonly cwd: string
  /** The compiler that the entry names. The frontend derives its target and its headers' directories from that name. */
  readonly compiler: string | undefined
}

export interface TidyCompileInit {
  readonly toolchain: Pick<Toolchain, 'target' | 'version'>
  readonly config: Pick<TidyConfig, 'extraArgs' | 'extraArgsBefore' | 'removedArgs'>
  readonly cwd: string
  readonly env: ReadonlyMap<string, string>
}

/** Checks the compile of an action against clang's option allowlist. Returns a reason if its inputs cannot be listed. */
export function compileOf(
  { options, source, flags, entry }: TidyAction,
  { toolchain, config, cwd, env }: TidyCompileInit,
  files: FileReader,
): TidyCompile | LocalReason {
  const [compiler, ...ofEntry] = withoutWrapper(entry?.arguments ?? [])
  const given = flags ? [...withoutInputs(flags), source] : ofEntry
  if (entry && !DRIVER_NAME.test(compiler ?? '')) return 'unknown-compiler'
  if (config.removedArgs.some((arg) => arg === compiler || IMPLIED.test(arg))) return 'tidy-config'
  const before = valuesOf(options, 'extra-arg-before')
  const all = [
    ...config.extraArgsBefore,
    ...withoutOutputs([...before, ...given, ...valuesOf(options, 'extra-arg')]).filter(
      (arg) => !config.removedArgs.includes(arg),
    ),
    ...config.extraArgs,
  ]
  if (all.some((arg) => arg.startsWith('@'))) return 'response-file'
  const mode = all.findLast((arg) => arg.startsWith(DRIVER_MODE))?.slice(DRIVER_MODE.length)
  if (all.includes('--') || ![undefined, 'gcc', 'g++'].includes(mode)) return 'unknown-option'
  const cxx = mode === undefined ? /\+\+[^/\\]*$/.test(compiler ?? '') : mode === 'g++'
  // Nothing is written. The output only puts the call's own directory into the input tree.
  const args = [...all.filter((arg) => !arg.startsWith(DRIVER_MODE)), '-c', '-o', `${cwd}/clang-tidy.o`]
  const folder = entry?.directory ?? cwd
  const call = { family: 'clang', tool: 'clang', toolchain: { ...toolchain, cxx }, args, cwd: folder, env } as const
  const invocation = parseInvocation(call, {
    read: files.read.bind(files),
    exists: files.exists.bind(files),
    ...(files.identify && { identify: files.identify.bind(files) }),
    mayBeReplaced: () => true,
  })
  if (invocation.kind === 'local') return invocation.reason
  if (invocation.modules !== undefined) return 'modules'
  if (invocation.precompiled.length > 0) return 'precompiled-header'
  const writes = invocation.extraOutputs.some((name) => !FROM_CODE_GENERATION.test(name))
  if (writes || invocation.dependency !== undefined) return 'extra-output'
  const isOfSource = resolve(folder, invocation.source) === resolve(folder, entry?.file ?? source)
  return isOfSource && invocation.mode === 'object' ? { invocation, cwd: folder, compiler } : 'no-source'
}

const DRIVER_MODE = '--driver-mode='
/** Arguments that clang-tidy may add to a compile by itself, so that the effect of removing one is not known. */
const IMPLIED = /^(?:--driver-mode|--?target|-fsyntax-only)|clang-tool$/
/** A driver with gcc's options, by name alone or by absolute path. Other names may select another mode, such as `cl`. */
const DRIVER_NAME = /^(?:(?:\/|[A-Za-z]:[/\\]).*[/\\])?[^/\\]*(?:cc|\+\+|clang)(?:-?[\d.]+)?(?:\.exe)?$/
const FROM_CODE_GENERATION = /\.(?:dwo|gcno|su)$/

/** clang's tools skip these programs if a compiler follows. */
function withoutWrapper(args: readonly string[]): readonly string[] {
  const [first = '', second = '-'] = args.map((arg) => arg.replace(/\.exe$/, ''))
  const isWrapped = /^(?:distcc|ccache|sccache)$/.test(baseName(first)) && !/^-|\.[^/\\]*$/.test(second)
  return isWrapped ? withoutWrapper(args.slice(1)) : args
}

/** After `--`, clang-tidy ignores what is no option. CMake passes the whole command there, compiler and source included. */
function withoutInputs(flags: readonly string[]): readonly string[] {
  const { sources, linkerInputs } = parseCommandLine('clang', flags, false)
  const inputs = new Set([...sources.map(({ name }) => name), ...linkerInputs])
  return flags.filter((flag) => !inputs.has(flag))
}

/** Drops what clang-tidy drops, since it only parses: the output, the dependency file and the kind of output. */
function withoutOutputs(args: readonly string[]): readonly string[] {
  return args.filter(
    (arg, at) => !/^-(?:[oM]|c$|fsyntax-only$)/.test(arg) && !/^-(?:o|M[FTQ])$/.test(args[at - 1] ?? ''),
  )
}
