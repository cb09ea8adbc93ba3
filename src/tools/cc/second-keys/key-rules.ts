import { oncePerObject } from '../../../base/collections/memoize.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { targetOf } from '../calls/call-target.ts'
import type { ClassifiedOption, CompileInvocation } from '../calls/invocation.ts'
import { argsOf } from '../calls/shared-options.ts'
import { FAMILIES } from '../families/families.ts'
import { isLinkerOption, prefixMap } from '../keys/movable.ts'
import { matchOption, type OptionMatch } from '../option-allowlist/option.ts'
import { mayBeRedirected } from '../plans/comparison.ts'
import { QUIET_WHEN_PREPROCESSING } from './source-lines.ts'

/** What a compile's options let a second key leave out. */
export type KeyRules = Readonly<ReturnType<typeof rulesOf>>

/** Undefined if a compile has no second key, as with an option that records the command line. `target` is the toolchain's. */
export function keyRules(invocation: CompileInvocation, target: string): KeyRules | undefined {
  const { mode, language, needsTree, treeCause = '', extraInputs, specs, environment, options, args } = invocation
  if (mode !== 'object' || (language !== 'c' && language !== 'c++') || !mayBeRedirected(invocation, target))
    return undefined
  const isUnusual = needsTree !== undefined && !SANITIZER.test(treeCause) // Their lists are in the input tree.
  if (isUnusual || extraInputs.length > 0 || specs !== undefined || environment !== undefined) return undefined
  // The debug information of eBPF quotes the source's lines.
  if (targetOf(argsOf(options), target)?.startsWith('bpf')) return undefined
  return args.filter((arg) => /^-(?:o|-output)/.test(arg)).length > 1 ? undefined : rulesOf(options)
}

const rulesOf = oncePerObject((options: readonly ClassifiedOption[]) => {
  const has = (option: RegExp) => argsOf(options).some((arg) => option.test(arg))
  const warnsOf = (group: RegExp) => argsOf(options).some((arg) => group.test(WARNING.exec(arg)?.[1] ?? 'none'))
  const lacksLineComments = has(/^-ansi$|^--?std=(?:c89|c90|iso9899:199[04]\d*)$/)
  const readsOnlyCode = options.every(isUnderstood) && !warnsOf(/^(?:documentation|everything)/) && !has(OTHER_ENCODING)
  const definitions = options.flatMap(({ args }) => (/^-[DU]/.test(args[0] ?? '') ? args : []))
  const hasOddDefinition = definitions.some(
    (arg) => QUIET_WHEN_PREPROCESSING.test(arg) || (lacksLineComments && arg.includes('//')),
  )
  return {
    /** The words in comments. */
    ignoresComments: readsOnlyCode && !lacksLineComments,
    /** All that does not reach the compiler proper, so that the key can be made from preprocessed text. */
    mayUseText: readsOnlyCode && !hasOddDefinition && !has(/^-imacros/), // The text of that file is not printed.
    /** Whether that key must cover each file that was opened, and every macro. */
    countsWholeFiles: warnsOf(READS_MORE_THAN_TEXT) || options.some(({ trait }) => trait === 'macro-debug'),
    hasDebugInfo: has(/^-g(?!0$)/),
    /** Whether the object may have line numbers without the names of their files. */
    computesPositions: has(/^-fsanitize|^--?std=\w+\+\+(?!98|0[3x]|1\w|2[0-3ab])/), // C++26 has contracts and reflection.
    /** Whether a warning may depend on what lies between two lines of code. */
    countsGaps: warnsOf(/^(?:all|extra|most|misleading-indentation|implicit-fallthrough.*)?$/),
    /** Strict C90. */
    lacksLineComments,
  }
})

/** An option that is known to bring no path into the output brings no line or comment there either, apart from debug information. */
function isUnderstood({ args: [arg = ''], paths, stage }: ClassifiedOption): boolean {
  return paths !== undefined || stage === 'link' || prefixMap(arg) !== undefined || SANITIZER.test(arg)
}

const SANITIZER = /^-f(?:no-)?sanitize(?:-recover|-trap)?(?:=|$)/
/** An option that turns on a group of warnings. */
const WARNING = /^-W(?:error=|fatal-errors=)?(.*)/
/** An encoding in which any byte may be part of another character. */
const OTHER_ENCODING = /^-finput-charset=(?!utf-?8$)/i
/** These warn about system headers, or about any comment. */
const READS_MORE_THAN_TEXT = /^(?:system-headers|traditional$|implicit-fallthrough=1)/

export function isColourOption(family: CompilerFamily, arg: string): boolean {
  return FAMILIES[family].diagnostics.colourOption.test(arg)
}

const FOR_PREPROCESSOR: ReadonlySet<string> = new Set(['-D', '-U', '-I', '-iquote', '-isystem', '-idirafter'])

/** A call's arguments without those that cannot change the object, with and without those for the preprocessor. */
export function keyArguments({ family, args }: CompileInvocation) {
  const { options, warnsOfUnusedOptions } = FAMILIES[family].driver
  const hasNoEffect = ({ meaning, name }: OptionMatch) =>
    ('role' in meaning && (meaning.role === 'output' || meaning.role === 'dependencies')) ||
    (!warnsOfUnusedOptions && isLinkerOption(name))
  const [withPreprocessing, compiling] = [[] as string[], [] as string[]]
  for (let at = 0; at < args.length;) {
    const match = args[at] === '--' ? undefined : matchOption(options, args, at)
    const option = args.slice(at, args[at] === '--' ? undefined : at + (match?.argCount ?? 1))
    at += option.length
    if (match !== undefined && (hasNoEffect(match) || isColourOption(family, option[0] ?? ''))) continue
    withPreprocessing.push(...option)
    if (!FOR_PREPROCESSOR.has(match?.name ?? '')) compiling.push(...option)
  }
  return { withPreprocessing, compiling }
}

/** The target of a call's dependency file, if it has just one, and compilers write that as it is. */
export function plainTarget({ dependency }: CompileInvocation): string | undefined {
  const [, , , option, target = '', ...flags] = dependency?.args ?? []
  const isAlone = (option === '-MT' || option === '-MQ') && flags.every((flag) => flag === '-MP')
  return isAlone && /^(?!\.\/)[\w./+@-]+$/.test(target) ? target : undefined
}

/** The options that shape a call's dependency file, apart from its name and a plain target. */
export function dependencyArguments(invocation: CompileInvocation): readonly string[] {
  const { args = [] } = invocation.dependency ?? {}
  return args.toSpliced(1, plainTarget(invocation) === undefined ? 2 : 4)
}

/** A pragma may turn on any warning, and the preprocessor alone evaluates some conditions in another way than the compiler. */
const HIDDEN_FROM_PREPROCESSOR =
  /^[ \t]*#pragma\s+(?:(?:GCC|clang)\s+diagnostic\s+(?!push|pop|ignored\b)|clang\s+fp\s.*eval_method|float_control)/m

export function hasUnclearPragma(text: string): boolean {
  return HIDDEN_FROM_PREPROCESSOR.test(text)
}

const POSITION_BUILTIN = /__builtin_(?:LINE|COLUMN|source_location|FUNCSIG|dump_struct)\b|\b__FUNCSIG__\b/
/** clang names lambdas and unnamed types by their positions. What `assert` passes on is in the object, where it is found. */
const FUNCTION_NAME = /__PRETTY_FUNCTION__(?<!", \d+, __extension__ __PRETTY_FUNCTION__)|__builtin_FUNCTION\b/
/** The same in the name of a conversion function. */
const SHORT_FUNCTION_NAME = /\b__(?:func|FUNCTION)__\b(?<!__assert_rtn\(__func__)/

/** Whether preprocessed text may compute with the positions of its tokens. */
export function usesPositions(text: string, { family, language }: CompileInvocation): boolean {
  const names = [FUNCTION_NAME, ...(language === 'c++' ? [SHORT_FUNCTION_NAME] : [])]
  const patterns = [POSITION_BUILTIN, ...(FAMILIES[family].outputs.namesTypesByPosition ? names : [])]
  return patterns.some((pattern) => pattern.test(text) && pattern.test(text.replace(/^#define .*/gm, '')))
}
