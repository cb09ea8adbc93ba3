import type { CompileInvocation } from '../calls/invocation.ts'
import { FAMILIES } from '../families/families.ts'
import { forwardedArgs } from '../option-allowlist/forwarded.ts'
import { isPortableFrontendOption } from '../option-allowlist/inner-names.ts'

/** What a compile requires of a compatible compiler. */
export interface CompileNeeds {
  readonly language: 'c' | 'c++'
  /** With LTO the object is bitcode, which the client's linker has to read. */
  readonly lto: 'none' | 'full' | 'thin'
}

/** What a compile requires of a compatible compiler. Undefined if only an identical one may do it. */
export function compileNeeds(invocation: CompileInvocation): CompileNeeds | undefined {
  const { family, language, mode, needsTree, extraOutputs, extraInputs, options } = invocation
  if (!FAMILIES[family].driver.isCrossCompiler || (language !== 'c' && language !== 'c++')) return undefined
  // The local assembler may reject another vendor's assembly.
  if (mode !== 'object' && mode !== 'link') return undefined
  if (needsTree !== undefined || extraOutputs.length + extraInputs.length > 0) return undefined
  if (options.some(({ unlisted }) => unlisted !== undefined)) return undefined
  const names = options.map(({ args: [name = ''] }) => name)
  if (names.some((name) => IDENTICAL_ONLY.test(name))) return undefined
  // What bypasses the driver is missing from the defaults that it reports.
  const forwarded = options.filter(({ args, stage }) => stage !== 'macro' && forwardedArgs(args) !== undefined)
  if (!forwarded.every(({ args }) => isPortableFrontendOption(args))) return undefined
  const lto = names.findLast((name) => /^-f(?:no-lto|lto(?:=.*)?)$/.test(name)) ?? '-fno-lto'
  return { language, lto: lto === '-fno-lto' ? 'none' : lto === '-flto=thin' ? 'thin' : 'full' }
}

/** Options that need the compiler's own runtime library, have no stable ABI, or need the macros themselves. */
const IDENTICAL_ONLY =
  /^-(?:f(?:sanitize|xray|openmp|ptrauth|experimental-|debug-macro|profile|coverage-mapping|whole-program-vtables|randomize-layout)|pg?$|traditional-cpp$)/

/** The options of a compile that select its target and the target's libraries. */
export function targetArgs({ options }: Pick<CompileInvocation, 'options'>): readonly string[] {
  return options.flatMap(({ args }) => (selectsTarget(args) ? args : []))
}

/** Whether an option selects the target or its libraries. A worker gets the resulting triple instead. */
export function selectsTarget([name = '']: readonly string[]): boolean {
  return /^(?:-arch$|--?target\b|-isysroot|--sysroot|-stdlib=|--gcc-|-m(?:32|64|x32)$|-m[a-z-]+-version-min=)/.test(
    name,
  )
}

/** The options that the compiler proper reads, each with its value. */
export function compileOptions({ options }: Pick<CompileInvocation, 'options'>): readonly (readonly string[])[] {
  return options.filter(({ stage }) => stage === 'compile' || stage === 'both').map(({ args }) => args)
}
