import type { CompileInvocation } from '../calls/invocation.ts'
import { LANGUAGES } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'
import { type Guard, guardsIn, keywordNames } from './guards.ts'
import type { ReadIncluded } from './kept-pragmas.ts'
import { LATER_WARNINGS } from './later-warnings.ts'
import { mayMisleadByIndentation } from './misleading-indentation.ts'
import { mayPackAcrossFiles } from './pragma-pack.ts'
import {
  directiveAt,
  hasSplicedWord,
  isCode,
  lineStart,
  type Region,
  regionAt,
  type Token,
  tokenAfter,
} from './source-layout.ts'

/**
 * Whether a source might get a warning that neither the preprocessor nor the compile of its text prints, so that
 * `-Werror` would pass. `scripts/review-lost-warnings.ts` finds the warnings that need a rule here.
 */
export function hidesWarnings(
  invocation: Pick<CompileInvocation, 'family' | 'args' | 'language'>,
  text: string,
  regions: readonly Region[],
  read: ReadIncluded,
): boolean {
  const { family, args } = invocation
  if (args.includes('-w')) return false
  if (enablesEarlyWarning(text, regions) || hasSplicedWord(text, regions)) return true
  if (FAMILIES[family].preprocessed.method === 'directives-only')
    return mayMisleadByIndentation(text, regions, args, read)
  return (
    mayHaveEmptyBody(text, regions) ||
    mayPackAcrossFiles(text, regions) ||
    hidesNullabilityWarnings(invocation, text, regions)
  )
}

/** The preprocessor ignores pragmas in this mode, and a worker does not see the directives that it would warn about. */
function enablesEarlyWarning(text: string, regions: readonly Region[]): boolean {
  for (const { 1: action = '', 2: warning = '', index } of text.matchAll(DIAGNOSTIC_PRAGMA)) {
    // In a macro, the action may be a parameter.
    const enables = /^(?:warning|error|fatal)$/.test(action) || directiveAt(text, index)?.macro !== undefined
    if (enables && !LATER_WARNINGS.test(warning) && regionAt(regions, index)?.isWarnedOf) return true
  }
  return false
}

const DIAGNOSTIC_PRAGMA =
  /diagnostic(?<=\b(?:GCC|clang)\s+diagnostic)[\s\\]+(?!push|pop|ignored)(\w+)[\s\\]*(?:"-W([\w+=-]+))?/g

/**
 * Whether clang might print `-Wempty-body` for the source of this text. It compares the line of `)` according to the line
 * markers with the physical line of `;`, and those differ in preprocessed source.
 */
function mayHaveEmptyBody(text: string, regions: readonly Region[]): boolean {
  const names = keywordNames('if', 'for', 'while', 'switch')
  for (const guard of guardsIn(text, names, (at) => regionAt(regions, at)?.isWarnedOf === true)) {
    if (guard.body.text !== ';' || !isSuspect(text, guard)) continue
    if (isCode(text, regionAt(regions, guard.name.at)?.start ?? 0, guard.name)) return true
  }
  return false
}

/** A loop is suspect only before a block, or before a statement that begins further right. */
function isSuspect(text: string, { name, keyword, where, last, body }: Guard): boolean {
  if (lineStart(text, body.at) > last.at) return false
  const next = tokenAfter(text, body, where)
  if (keyword !== 'for' && keyword !== 'while') return keyword !== 'if' || next.text !== 'else'
  // The text still has the branches that are not taken.
  if (text.slice(body.at, next.at).includes('#')) return true
  const columnOf = ({ at }: Token) => at - lineStart(text, at)
  // A macro may stand for a block.
  const mayBeBlock = () => next.text === '{' || new RegExp(`define\\s+${/^\w*/.exec(next.text)?.[0]}\\b`).test(text)
  return next.text !== '}' && (columnOf(next) > columnOf(name) || mayBeBlock())
}

/**
 * Whether preprocessing might hide clang's warnings about incomplete nullability annotations. clang checks each
 * non-system header that has an annotation but never the main file, and preprocessed source is all one main file.
 */
function hidesNullabilityWarnings(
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
const ABOUT_WARNING = /^-W(?:everything|(?:no-|error=|fatal-errors[=-])?nullability-completeness.*)$/
/** The keywords, and the macros of Apple's SDKs that expand to them, such as `NS_ASSUME_NONNULL_BEGIN`. */
const OBJECTIVE_C_ANNOTATION = /nonnull|nullab(?:le|ility)|null_(?:unspecified|resettable)/i
/** In C and C++, `nonnull` alone is an unrelated attribute. */
const C_ANNOTATION = /\b_(?:Nonnull|Nullable|Null_unspecified)|assume_nonnull|ASSUME_NONNULL/
