import type { CompileInvocation } from '../calls/invocation.ts'
import { LANGUAGES } from '../calls/source-language.ts'

/**
 * Whether preprocessing might hide clang's warnings about incomplete nullability annotations. clang checks each
 * non-system header that has an annotation but never the main file, and preprocessed source is all one main file.
 */
export function hidesNullabilityWarnings(
  { args, language }: Pick<CompileInvocation, 'args' | 'language'>,
  text: string,
): boolean {
  if (args.includes('-w') || args.findLast((arg) => ABOUT_WARNING.test(arg)) === WARNING_OFF) return false
  const annotation = LANGUAGES[language].objectiveC ? OBJECTIVE_C_ANNOTATION : C_ANNOTATION
  let depth = 0
  let isChecked = false
  let from = 0
  for (const { index, 1: flags = '' } of text.matchAll(LINE_MARKER)) {
    if (isChecked && annotation.test(text.slice(from, index))) return true
    if (flags.includes(ENTERS)) depth += 1
    if (flags.includes(RETURNS)) depth -= 1
    isChecked = depth > 0 && !flags.includes(SYSTEM)
    from = index
  }
  return isChecked && annotation.test(text.slice(from))
}

const WARNING_OFF = '-Wno-nullability-completeness'
const ABOUT_WARNING = /^-W(?:everything|(?:no-|error=)?nullability-completeness.*)$/
const LINE_MARKER = /^# \d+ ".*"((?: \d)*)\r?$/gm
const [ENTERS, RETURNS, SYSTEM] = ['1', '2', '3']
/** The keywords, and the macros of Apple's SDKs that expand to them, such as `NS_ASSUME_NONNULL_BEGIN`. */
const OBJECTIVE_C_ANNOTATION = /nonnull|nullab(?:le|ility)|null_(?:unspecified|resettable)/i
/** In C and C++, `nonnull` alone is an unrelated attribute. */
const C_ANNOTATION = /\b_(?:Nonnull|Nullable|Null_unspecified)|assume_nonnull|ASSUME_NONNULL/
