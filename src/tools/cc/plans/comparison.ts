import { oncePerObject } from '../../../base/collections/memoize.ts'
import type { Comparison, Redirected } from '../../../contract/action.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import type { ClassifiedOption, CompileInvocation } from '../calls/invocation.ts'
import { argsWithoutLink } from '../calls/reading-options.ts'
import { recordsCommandLine, writesCodeView } from '../calls/recorded-options.ts'
import { argsOf } from '../calls/shared-options.ts'
import { FAMILIES } from '../families/families.ts'

/**
 * How to compare a compile's result with the local compiler's. This is the one place that decides whether equal bytes are
 * promised: where it returns undefined, results are not sampled, and no difference accuses a worker. It speaks of identical
 * compilers only: the sampler passes over results of compatible ones, and `--verify` uses none.
 */
export function comparisonOf(
  invocation: CompileInvocation,
  { target }: Pick<Toolchain, 'target'>,
  /** Those of an action that has a key, and so does not depend on the time. */
  outputs: readonly string[],
  /** Makes a run on this machine fail if it expands a time macro. */
  timeCheck?: TimeCheck,
): Comparison | undefined {
  if (!isReproducible(invocation)) return undefined
  const links = invocation.mode === 'link'
  const redirects = mayBeRedirected(invocation, target)
  if (links && !redirects) return undefined
  return {
    outputs: outputs.filter((name) => !invocation.extraOutputs.includes(name) || EXACT_EXTRA.test(name)),
    links,
    redirectedTo: redirects ? (prefix, inputList) => redirected(invocation, prefix, inputList, timeCheck) : undefined,
  }
}

type TimeCheck = Required<Pick<Redirected, 'args' | 'variables'>>

/** Other extra outputs, such as time traces and listings, contain times or temporary names. */
const EXACT_EXTRA = /\.(?:dwo|gcno|su)$/

/** Whether the options leave a compile's bytes the same in every run and on every machine with that toolchain. */
export function isReproducible({ family, language, options }: CompileInvocation): boolean {
  const { stampsWithoutSeed, namesOpenMpAfterInodes } = FAMILIES[family].outputs
  const { isStamped, hasOpenMp, hasDebugInfo, isVerbose } = effectsOf(options)
  if ((stampsWithoutSeed && isStamped) || (namesOpenMpAfterInodes && hasOpenMp)) return false
  if (language === 'assembler-with-cpp' && hasDebugInfo) return false // clang names its temporary file.
  // gcc's `-fverbose-asm` prints garbage collector settings that follow from the machine's memory.
  return !isVerbose
}

const effectsOf = oncePerObject((options: readonly ClassifiedOption[]) => {
  const args = argsOf(options)
  const has = (option: RegExp) => args.some((arg) => option.test(arg))
  return {
    // gcc's ID for a `.dwo` of optimized code differs from run to run, too.
    isStamped: (has(STAMPED) && !has(/^-frandom-seed=/)) || (has(/^-gsplit-dwarf/) && has(/^-O(?!0$)/)),
    hasOpenMp: has(/(?:^|,)-fopenmp(?:[=,]|$)/),
    hasDebugInfo: has(/^-g/),
    hasLto: has(/^-flto/),
    isVerbose: has(/^-fverbose-asm$/),
    namesOutput: options.some(({ unlisted }) => unlisted) || recordsCommandLine(args) || has(NAMES_OUTPUT),
  }
})

const STAMPED = /^-flto|^--?coverage$|^-f(?:profile-arcs|profile-generate|test-coverage)/

/** Whether a compile gives the same bytes under other output paths. `target` is the toolchain's. */
export function mayBeRedirected({ family, args, options, extraOutputs }: CompileInvocation, target: string): boolean {
  const { namesOutput, hasLto } = effectsOf(options)
  if (extraOutputs.length > 0 || namesOutput) return false
  if (FAMILIES[family].outputs.stampsWithoutSeed && hasLto) return false // gcc stores its command line for the link.
  return !writesCodeView(args, target)
}

/** Profiles and split debug information are named after the object. */
const NAMES_OUTPUT = /profile|(?<!sanitize-)coverage|^-fbranch-probabilities|^-gsplit-dwarf|^-fembed-|^-Wa,.*-a/

/** Whether an `-x` applies to the source. */
function namesLanguage({ args, source }: CompileInvocation): boolean {
  const before = args.slice(0, args.lastIndexOf(source)).join('\0')
  const [, language = 'none'] = [...before.matchAll(/(?:^|\0)(?:-x|--language=?)\0?([^\0]+)/g)].at(-1) ?? []
  return language !== 'none'
}

/** The compile without its link, writing to paths that begin with `prefix`. Requires `mayBeRedirected`. */
export function redirected(
  invocation: CompileInvocation,
  prefix: string,
  inputList?: string,
  timeCheck?: TimeCheck,
): Redirected {
  const { mode, language, source, dependency } = invocation
  const [object, rule] = [`${prefix}.${mode === 'assembly' ? 's' : 'o'}`, `${prefix}.d`]
  const ruleAt = (dependency?.args.indexOf('-MF') ?? 0) + 1
  const args = [
    ...(inputList === undefined ? [] : ['-MD', '-MF', inputList]),
    mode === 'assembly' ? '-S' : '-c',
    ...argsWithoutLink(invocation),
    ...(timeCheck?.args ?? []),
    ...(dependency?.args.with(ruleAt, rule) ?? []),
    // A needless `-x` would silence clang's warning that it compiles a `.c` file as C++.
    ...(namesLanguage(invocation) ? ['-x', language] : []),
    ...[source, '-o', object],
  ]
  return { args, paths: dependency === undefined ? [object] : [object, rule], variables: timeCheck?.variables ?? [] }
}
