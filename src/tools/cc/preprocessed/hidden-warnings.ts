import type { CompileInvocation } from '../calls/invocation.ts'
import { FAMILIES } from '../families/families.ts'
import { mayHaveEmptyBody } from './empty-body.ts'
import type { ReadIncluded } from './kept-pragmas.ts'
import { LATER_WARNINGS } from './later-warnings.ts'
import { mayMisleadByIndentation } from './misleading-indentation.ts'
import { hidesNullabilityWarnings } from './nullability.ts'
import { mayPackAcrossFiles } from './pragma-pack.ts'
import { directiveAt, hasSplicedWord, type Region, regionAt } from './source-layout.ts'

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
