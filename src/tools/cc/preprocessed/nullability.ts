import type { CompileInvocation } from '../calls/invocation.ts'
import { LANGUAGES } from '../calls/source-language.ts'
import type { Region } from './source-layout.ts'

/**
 * Whether preprocessing might hide clang's warnings about incomplete nullability annotations. clang checks each
 * non-system header that has an annotation but never the main file, and preprocessed source is all one main file.
 */
export function hidesNullabilityWarnings(
  { args, language }: Pick<CompileInvocation, 'args' | 'language'>,
  text: string,
  regions: readonly Region[],
): boolean {
  if (args.findLast((arg) => ABOUT_WARNING.test(arg)) === WARNING_OFF) return false
  const annotation = LANGUAGES[language].objectiveC ? OBJECTIVE_C_ANNOTATION : C_ANNOTATION
  let depth = 0
  return regions.some(({ start, end, step, isWarnedOf }) => {
    depth += Number(step === 'enters') - Number(step === 'returns')
    return depth > 0 && isWarnedOf && annotation.test(text.slice(start, end))
  })
}

const WARNING_OFF = '-Wno-nullability-completeness'
const ABOUT_WARNING = /^-W(?:everything|(?:no-|error=)?nullability-completeness.*)$/
/** The keywords, and the macros of Apple's SDKs that expand to them, such as `NS_ASSUME_NONNULL_BEGIN`. */
const OBJECTIVE_C_ANNOTATION = /nonnull|nullab(?:le|ility)|null_(?:unspecified|resettable)/i
/** In C and C++, `nonnull` alone is an unrelated attribute. */
const C_ANNOTATION = /\b_(?:Nonnull|Nullable|Null_unspecified)|assume_nonnull|ASSUME_NONNULL/
