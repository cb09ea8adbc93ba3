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
