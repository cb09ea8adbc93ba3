import type { LocalReason } from '../../action/local-reason.ts'
import { baseName, withSuffix } from '../../base/paths/file-name.ts'
import { type Argument, FILE_NAME, type Role, readArguments } from './options.ts'
import { shellWords } from './shell-words.ts'

/** The compile of one CUDA source to an object. */
export interface NvccCommand {
  readonly source: string
  readonly output: string
  readonly dependencies: { readonly path: string; readonly listsAll: boolean } | undefined
  /** `-c`, `-dc` or `-dw`. */
  readonly mode: string
  /** The arguments without the source, the mode and those about outputs. Options files are not expanded. */
  readonly options: readonly string[]
  readonly optionsFiles: readonly OptionsFile[]
  /** Unknown options that may be the host compiler's. They are allowed if nvcc passes them on. */
  readonly forwarded: readonly string[]
  readonly hostCompiler: string | undefined
  /** Whether the object may hold the modification times of its sources. */
  readonly recordsTimes: boolean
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
export interface Refusal {
  readonly reason: LocalReason
  readonly cause?: string | undefined
}

export interface CommandContext {
  readonly env: ReadonlyMap<string, string>
  /** The text of an options file. */
  read(path: string): string | undefined
}

/** Checks a call against the allowlist, together with the options from its files and variables. */
export function parseNvccCommand(args: readonly string[], context: CommandContext): NvccCommand | Refusal {
  const given = readArguments(args)
  const added = addedArguments(given, context)
  if ('reason' in added) return added
  const all = [...added.all, ...given]
  const [mode, ...otherModes] = withRole(all, 'compiles')
  if (mode === undefined) return { reason: 'not-a-compile' }
  const unknown = all.filter(({ option, words: [word = ''] }) => option === undefined && word.startsWith('-'))
  const refused =
    unknown.find(({ words: [word = ''] }) => !OF_HOST_COMPILER.test(word)) ??
    all.find(
      ({ option, value }) => option?.value !== undefined && (value === undefined || !option.value.test(value)),
    ) ??
    added.all.find((each) => !isOption(each)) ??
    otherModes[0] ??
    SINGLE_ROLES.flatMap((role) => withRole(all, role).slice(1))[0]
  if (refused !== undefined) return { reason: 'unknown-option', cause: refused.words.join(' ') }

  const [source, another] = given.filter(isInput).flatMap(({ words }) => words)
  if (another !== undefined) return { reason: 'several-sources' }
  if (source === undefined || !FILE_NAME.test(source) || source.startsWith('@')) return { reason: 'no-source' }
  const valueFor = (role: Role) => withRole(all, role)[0]?.value
  const language = valueFor('language') ?? (source.endsWith('.cu') ? 'cu' : undefined)
  if (language !== 'cu') return { reason: 'unknown-language' }
  const output = valueFor('output') ?? withSuffix(baseName(source), '.o')
  const listing = withRole(all, 'dependencies')[0]?.option?.name
  const dependencyFile = valueFor('dependency-file')
  if (listing === undefined && dependencyFile !== undefined) return { reason: 'unknown-option', cause: '-MF' }
  const path = dependencyFile ?? withSuffix(output, '.d')
  return {
    source,
    output,
    dependencies: listing === undefined ? undefined : { path, listsAll: listing === '-MD' },
    mode: mode.option?.name ?? '',
    options: given.filter(isOption).flatMap(({ words }) => words),
    optionsFiles: added.files,
    forwarded: unknown.flatMap(({ words }) => words),
    hostCompiler: valueFor('host-compiler') ?? context.env.get('NVCC_CCBIN'),
    recordsTimes: withRole(all, 'records-times').length > 0,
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
  return withRole(given, 'compiles').length > 0 ? given.findLast(isInput)?.words[0] : undefined
}

/** nvcc's own `-fdevice-` options write files. */
const OF_HOST_COMPILER = /^-(?:f(?!device-)|[Wmg]|O[a-z]|pthread$|pedantic|pipe$)/
const SINGLE_ROLES: readonly Role[] = ['output', 'dependencies', 'dependency-file', 'language']
const ABOUT_OUTPUTS: readonly (Role | undefined)[] = [
  'compiles',
  'output',
  'dependencies',
  'dependency-file',
  'dependency-format',
]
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
  return !isInput(argument) && !ABOUT_OUTPUTS.includes(argument.option?.role)
}
