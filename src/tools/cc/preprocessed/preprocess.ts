import type { LocalReason } from '../../../action/local-reason.ts'
import { majorVersion } from '../../../toolchain/toolchain.ts'
import type { CompileInvocation, OptionTrait } from '../calls/invocation.ts'
import { argsWithoutLink } from '../calls/reading-options.ts'
import { argsOf } from '../calls/shared-options.ts'
import { hasPreprocessedSource } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'

/** Before this version, `gcc -fdirectives-only` mistakes lines in raw strings for directives; see `shippableText`. */
export const GCC_MINDS_RAW_STRINGS = 11

/**
 * Why a compile cannot use preprocessed mode; undefined if it may. `version` looks like `gcc 12.2.0`. Preprocessing
 * resolves includes and conditionals but leaves macros unexpanded, so that columns, debug information and warnings
 * match a local compile. Expanding macros would suppress some warnings, and code that fails `-Werror` would compile.
 */
export function textObjection(
  invocation: CompileInvocation,
  version: string,
  platform: NodeJS.Platform = process.platform,
): LocalReason | undefined {
  const { family } = invocation
  if (hasPreprocessedSource(invocation)) return undefined
  if (hasTrait(invocation, 'resolves-macros')) return 'text-unfit'
  const { method, takesMacSdk } = FAMILIES[family].preprocessed
  if (hasTrait(invocation, 'sdk') && (!takesMacSdk || platform !== 'darwin')) return 'host-specific'
  // Old versions of gcc are common on Windows, where preprocessed mode is the only way to distribute.
  if (method === 'directives-only')
    return majorVersion({ version }) < GCC_MINDS_RAW_STRINGS && platform !== 'win32' ? 'text-unfit' : undefined
  // clang's `-frewrite-includes` output loses the macros from `-imacros`.
  return hasTrait(invocation, 'forced-macros') ? 'text-unfit' : undefined
}

/**
 * The arguments that make the local compiler preprocess to stdout and write the compile's dependency file. Undefined if
 * the source is already preprocessed and can be sent as it is.
 */
export function preprocessCommand(invocation: CompileInvocation): readonly string[] | undefined {
  const { family, language, source, dependency } = invocation
  if (hasPreprocessedSource(invocation)) return undefined
  const { args } = FAMILIES[family].preprocessed
  return ['-E', ...args, ...argsWithoutLink(invocation), ...(dependency?.args ?? []), '-x', language, source]
}

/** Traits of options that require `-fpreprocessed` when gcc compiles the preprocessed source. */
const NEED_PREPROCESSED_FLAG: readonly OptionTrait[] = ['forced-include', 'forced-macros', 'pedantic', 'macro-debug']

/**
 * Whether gcc's preprocessed output can be compiled as an ordinary source file under the original name. The object then
 * matches a local one byte for byte, including debug information. Otherwise gcc needs `-fpreprocessed`, which it
 * records in DW_AT_producer.
 */
export function standsForSource(invocation: CompileInvocation): boolean {
  const { family, source } = invocation
  if (FAMILIES[family].preprocessed.method !== 'directives-only') return false
  return NAMED_AS_IS.test(source) && !NEED_PREPROCESSED_FLAG.some((trait) => hasTrait(invocation, trait))
}

/** Whether a worker's outputs equal the local compiler's byte for byte, so that they may be cached. */
export function isExact(invocation: CompileInvocation): boolean {
  const { family, options, extraOutputs } = invocation
  if (extraOutputs.length > 0 || recordsPreprocessing(invocation)) return false
  const args = argsOf(options)
  // clang's debug information records a checksum of its input, which preprocessing changes.
  if (FAMILIES[family].preprocessed.method === 'rewrite-includes')
    return (args.findLast((arg) => /^-g(?!cc-|no-)/.test(arg)) ?? '-g0') === '-g0'
  return standsForSource(invocation)
}

/**
 * Whether the object shows that its source was preprocessed separately. Intermediate code for LTO holds positions in
 * the compiler's input, and gcc's debug information lists the preprocessor's `-f` options, which a worker does not get.
 */
export function recordsPreprocessing({ family, options }: CompileInvocation): boolean {
  const lto = options.findLast(({ args: [name = ''] }) => /^-f(?:no-)?lto(?:=|$)/.test(name))
  if (lto !== undefined && lto.args[0] !== '-fno-lto') return true
  return (
    FAMILIES[family].preprocessed.method === 'directives-only' &&
    options.some(({ stage, args: [name = ''] }) => stage === 'preprocess' && name.startsWith('-f'))
  )
}

/** File names that need no escaping in line markers, apart from backslashes. */
const NAMED_AS_IS = /^[ !#-~]+$/

function hasTrait({ options }: CompileInvocation, trait: OptionTrait): boolean {
  return options.some((option) => option.trait === trait)
}
