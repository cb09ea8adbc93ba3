import { baseName, STDOUT_NAME, withSuffix } from '../../base/paths/file-name.ts'
import type { Untouched } from '../../contract/tool.ts'
import { type Argument, FILE_NAME, type Role, readArguments } from './options.ts'
import { shellWords } from './shell-words.ts'

/** The compile of one CUDA source to one file, or the list of its dependencies. */
export interface NvccCommand {
  readonly source: string
  readonly output: string
  readonly dependencies: { readonly path: string; readonly listsAll: boolean } | undefined
  readonly product: 'object' | 'device-code' | 'list'
  /** `-c`, `-dc` or `-dw`, as often as they are given. Other products read no more than `-c` does. */
  readonly modes: readonly string[]
  /** The arguments without the source, the modes and those about outputs and threads. Options files are not expanded. */
  readonly options: readonly string[]
  readonly optionsFiles: readonly OptionsFile[]
  /** Unknown options that may be the host compiler's. They are allowed if nvcc passes them on. */
  readonly forwarded: readonly string[]
  readonly hostCompiler: string | undefined
  /** Whether the object may hold the modification times of its sources. */
  readonly recordsTimes: boolean
  /** Whether it has `-G`, with which its device steps stay local. */
  readonly hasDeviceDebug: boolean
  /** Whether it may compile for the GPUs of this machine. */
  readonly isNative: boolean
  readonly hasThreads: boolean
  /** Whether ptxas reports on each kernel. */
  readonly printsStatistics: boolean
}

interface OptionsFile {
  readonly path: string
  readonly text: string
}

/** Why a call runs untouched. */
export type Refusal = Pick<Untouched, 'reason' | 'cause'>

export interface CommandContext {
  readonly env: ReadonlyMap<string, string>
  /** `any` is for a call that will be observed, which shows if its source or outputs were mistaken. */
  readonly accepts?: 'listed' | 'any'
  /** The text of an options file. */
  read(path: string): string | undefined
}

/** Checks a call against the allowlist, together with the options from its files and variables. */
export function parseNvccCommand(args: readonly string[], context: CommandContext): NvccCommand | Refusal {
  const given = readArguments(args)
  const added = addedArguments(given, context)
  if ('reason' in added) return added
  const all = [...added.all, ...given]
  const modes = withRole(all, 'compiles').map(({ option }) => option?.name ?? '')
  const [[device], [list]] = [withRole(all, 'device-code'), withRole(all, 'lists')]
  if (modes.length === 0 && device === undefined && list === undefined) return { reason: 'not-a-compile' }
  const inputs = given.filter(isInput).flatMap(({ words }) => words)
  if (inputs.length > 0 && hostSourcesAmong(all).length === inputs.length)
    return { reason: device || list ? 'not-a-compile' : 'cuda-host-source' }
  const unknown = all.filter(({ option, words: [word = ''] }) => option === undefined && word.startsWith('-'))
  const unlisted =
    unknown.find(({ words: [word = ''] }) => !OF_HOST_COMPILER.test(word)) ??
    all.find(({ option, value }) => option?.value !== undefined && (value === undefined || !option.value.test(value)))
  const acceptsAny = context.accepts === 'any'
  const refused =
    (acceptsAny ? undefined : unlisted) ??
    added.all.find((each) => !isOption(each)) ??
    SINGLE_ROLES.map((role) => firstConflict(withRole(all, role))).find(Boolean) ??
    (list && (device ?? withRole(all, 'dependencies')[0]))
  if (refused !== undefined) return { reason: 'unknown-option', cause: refused.words.join(' ') }

  // What looks like another input may be the value of an unknown option.
  const [source, another] = acceptsAny && inputs.length > 1 ? inputs.filter((name) => name.endsWith('.cu')) : inputs
  if (another !== undefined) return { reason: 'several-sources' }
  if (source === undefined || !FILE_NAME.test(source) || source.startsWith('@')) return { reason: 'no-source' }
  const valueFor = (role: Role) => withRole(all, role)[0]?.value
  const language = valueFor('language') ?? (source.endsWith('.cu') ? 'cu' : undefined)
  if (language !== 'cu') return { reason: 'unknown-language' }
  const listing = withRole(all, 'dependencies')[0]?.option?.name
  const dependencyFile = valueFor('dependency-file')
  const named = valueFor('output')
  if (dependencyFile !== undefined && (list ? named !== undefined : listing === undefined))
    return { reason: 'unknown-option', cause: '-MF' }
  const suffix = device?.option?.name.replace('-', '.') ?? '.o'
  const output = named ?? (list ? (dependencyFile ?? STDOUT_NAME) : withSuffix(baseName(source), suffix))
  const path = dependencyFile ?? withSuffix(output, '.d')
  return {
    source,
    output,
    dependencies: listing === undefined ? undefined : { path, listsAll: listing === '-MD' },
    product: list ? 'list' : device ? 'device-code' : 'object',
    modes: modes.length > 0 ? modes : ['-c'],
    options: given.filter((each) => isOption(each) && each.option?.role !== 'threads').flatMap(({ words }) => words),
    optionsFiles: added.files,
    forwarded: unknown.flatMap(({ words }) => words),
    hostCompiler: valueFor('host-compiler') ?? context.env.get('NVCC_CCBIN'),
    recordsTimes: withRole(all, 'records-times').length > 0,
    hasDeviceDebug: all.some(({ option }) => option?.name === '-G'),
    isNative: withRole(all, 'architecture').some(({ value }) => value?.includes('native')),
    hasThreads: withRole(all, 'threads').length > 0,
    printsStatistics: all.some(
      ({ option, value = '' }) => option?.name === '-res-usage' || (option?.name === '-Xptxas' && /-v/.test(value)),
    ),
  }
}

/** The source that a command line names, whatever its options are. */
export function apparentSource(args: readonly string[]): string | undefined {
  const given = readArguments(args)
  const has = (role: Role) => withRole(given, role).length > 0
  return (has('compiles') || has('device-code')) && !has('lists') ? given.findLast(isInput)?.words[0] : undefined
}

/** The sources that nvcc only passes to the host compiler. */
export function hostSourcesAmong(all: readonly Argument[]): readonly string[] {
  const languages = withRole(all, 'language').map(({ value }) => value)
  const inputs = all.filter(isInput).flatMap(({ words }) => words)
  if (languages.length > 0) return languages.includes('cu') ? [] : inputs
  return inputs.filter((name) => /\.(?:c|cc|cpp|cxx)$/.test(name))
}

/** An option may be repeated, as long as it says the same. */
function firstConflict([first, ...others]: readonly Argument[]): Argument | undefined {
  return others.find(({ option, value }) => option?.name !== first?.option?.name || value !== first?.value)
}

/** nvcc's own `-fdevice-` options write files. */
const OF_HOST_COMPILER = /^-(?:f(?!device-)|[Wmg]|O[a-z]|pthread$|pedantic|pipe$)/
const SINGLE_ROLES: readonly Role[] = ['output', 'dependencies', 'dependency-file', 'language', 'device-code', 'lists']
const MODES = ['compiles', 'device-code', 'lists'] as const
const ABOUT_OUTPUTS: readonly Role[] = [...MODES, 'output', 'dependencies', 'dependency-file', 'dependency-format']
const FLAG_VARIABLES = ['NVCC_PREPEND_FLAGS', 'NVCC_APPEND_FLAGS']

/** The arguments from variables and options files. A file that names another is not followed. */
function addedArguments(
  given: readonly Argument[],
  { env, read }: CommandContext,
): { readonly all: readonly Argument[]; readonly files: readonly OptionsFile[] } | Refusal {
  const all: Argument[] = []
  for (const name of FLAG_VARIABLES) {
    const words = plainWords(env.get(name) ?? '')
    if (words === undefined) return { reason: 'environment', cause: name }
    all.push(...readArguments(words))
  }
  const files: OptionsFile[] = []
  for (const { value: path = '' } of withRole([...all, ...given], 'options-file')) {
    const text = read(path)
    const inFile = text === undefined ? undefined : plainWords(text)
    const more = inFile && readArguments(inFile)
    if (text === undefined || more === undefined || withRole(more, 'options-file').length > 0)
      return { reason: 'response-file', cause: path }
    files.push({ path, text })
    all.push(...more)
  }
  return { all, files }
}

/** nvcc's rules for backslashes and single quotes are not documented, so only double quotes are accepted. */
function plainWords(text: string): readonly string[] | undefined {
  return /[\\']/.test(text) ? undefined : shellWords(text.replace(/\r?\n/g, ' '))
}

function withRole(all: readonly Argument[], role: Role): readonly Argument[] {
  return all.filter(({ option }) => option?.role === role)
}

function isInput({ words: [word = ''] }: Argument): boolean {
  return !word.startsWith('-')
}

function isOption(argument: Argument): boolean {
  return !isInput(argument) && !ABOUT_OUTPUTS.some((role) => role === argument.option?.role)
}
