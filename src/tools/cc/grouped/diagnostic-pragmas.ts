import { LATER_WARNINGS } from '../preprocessed/later-warnings.ts'
import { pragmaLines } from '../preprocessed/pragma-lines.ts'

/** Unexpanded source may continue a directive on the next line, or have a comment in it. */
const MAY_BE_DIAGNOSTIC = /^pragma(?:\s*(?:GCC|clang))?\s*(?:diagnostic\b|\w*\\|\/\*)/
const UNDERSTOOD = /^pragma\s+\w+\s+diagnostic\s+(?:push|pop|\w+\s+"-W([^"]+)")\s*(?:\/\/.*|\/\*[^"]*\*\/\s*)?$/

/**
 * Whether a text may have switched one of the preprocessor's own warnings, such as `-Wundef`. clang records such pragmas
 * by file number and offset, and applies them to the following sources too, even after a `pop`.
 */
export function switchesPreprocessorWarnings(text: Buffer): boolean {
  return pragmaLines(text).some((line) => {
    if (!MAY_BE_DIAGNOSTIC.test(line)) return false
    const [understood, warning] = UNDERSTOOD.exec(line) ?? []
    return understood === undefined || (warning !== undefined && !LATER_WARNINGS.test(warning))
  })
}

const PUSH_OR_POP = /^pragma\s+\w+\s+diagnostic\s+(push|pop)\b/

/** Whether a text has a `pop` without a `push`. clang warns about that, unless an earlier source has left a `push` open. */
export function hasUnmatchedPop(text: Buffer): boolean {
  let depth = 0
  for (const line of pragmaLines(text)) {
    const [, action] = PUSH_OR_POP.exec(line) ?? []
    if (action !== undefined) depth += action === 'push' ? 1 : -1
    if (depth < 0) return true
  }
  return false
}
