import type { TextScanner } from './text-scanner.ts'

// clang takes some Unicode characters for whitespace when it compiles, but not when it only preprocesses
// (`Lexer::CheckUnicodeWhitespace`). Neither the scanner nor a preprocessed text can be trusted with such a file.

/** `UnicodeWhitespaceCharRanges` in clang/lib/Lex/UnicodeCharSets.h. */
const SPACES = [0x85, 0xa0, 0x1680, 0x180e, 0x2028, 0x2029, 0x202f, 0x205f, 0x3000].concat(
  Array.from({ length: 11 }, (_, at) => 0x2000 + at),
)
const NUMBER = `0*(?:${SPACES.map((code) => code.toString(16)).join('|')})`
/** In UTF-8, or as a universal character name. Any character that is given by its name may be one of them. */
const SPACE = new RegExp(
  [
    ...SPACES.map((code) => Buffer.from(String.fromCharCode(code)).toString('latin1')),
    String.raw`\\(?:[uU]\{?${NUMBER.replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`)}|N\{)`,
  ].join('|'),
  'g',
)

/** `includes` rules these out many times faster than that expression. */
const BEGINNINGS = ['\xc2', '\xe1', '\xe2', '\xe3', '\\u', '\\U', '\\N']

/** Whether a text has one outside its comments and literals. */
export function hasUnicodeSpace(scanner: TextScanner): boolean {
  if (!BEGINNINGS.some((beginning) => scanner.text.includes(beginning))) return false
  for (const { index } of scanner.text.matchAll(SPACE)) if (!scanner.isInert(index)) return true
  return false
}
