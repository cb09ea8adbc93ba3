import { pragmaLines } from '../preprocessed/pragma-lines.ts'

/**
 * Warnings that only the parser and later stages give, without `-W`. They are those that headers commonly silence; any
 * other counts as the preprocessor's. A test compares them with clang's tables.
 */
export const LATER_WARNINGS = new RegExp(
  `^(?:${[
    '(?:format|cast|sign|shadow|implicit|incompatible|tautological|documentation|float|unreachable-code)(?:-[\\w-]+)?',
    '(?:nullability|unguarded-availability|availability|array|stringop|switch|pointer|suggest|objc-interface|objc-load|shift)(?:-[\\w-]+)?',
    'unused-(?:but-set-|const-)?(?:function|label|local-typedefs?|parameter|result|value|variable)',
    'missing-(?:braces|declarations|field-initializers|noreturn|prototypes|variable-declarations)',
    'deprecated-(?:copy|declarations)|(?:maybe-|conditional-)?uninitialized|strict-(?:aliasing|prototypes)',
    '(?:arith-)?conversion|bad-function-cast|old-style-cast|shorten-64-to-32|zero-as-null-pointer-constant',
    'address-of-packed-member|complex-component-init|extra-semi|gcc-compat|mismatched-tags|format-\\w+=\\d',
    'unsafe-buffer-usage|zero-length-array|gnu-anonymous-struct|nested-anon-types|invalid-offsetof',
    'address|comma|non-virtual-dtor|nonnull|packed|padded|redundant-decls|type-limits|vla|ignored-qualifiers',
    'assume|ctor-dtor-privacy|invalid-specialization|literal-suffix|pmf-conversions|psabi|unused-private-field|weak-vtables',
  ].join('|')})$`,
)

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
