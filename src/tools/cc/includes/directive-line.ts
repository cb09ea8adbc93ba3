import type { TextScanner } from './text-scanner.ts'

/** The role of an identifier: only named by a directive (`#ifdef`), used, or part of the definition of `macro`. */
export type WordPurpose = 'named' | 'used' | { readonly macro: string }

const DIRECTIVE =
  /^([ \t]*)(?:#|%:)[ \t]*(?:(?:define|undef|ifdef|ifndef)[ \t]+()|(?:el)?if[^\w$].*\bdefined[ \t]*\(?[ \t]*()|define[ \t]+([\w$\x80-\xff]+)[^\w$\x80-\xff].*)$/

/** Returns the role of the identifier at `at`, or `used` when in doubt. */
export function purposeAt(scanner: TextScanner, at: number): WordPurpose {
  const before = scanner.lineBefore(at)
  const match = before === undefined ? null : DIRECTIVE.exec(before)
  if (before === undefined || match === null) return 'used'
  const [, blanks = '', , , macro] = match
  if (!scanner.isCode(at - before.length + blanks.length)) return 'used'
  return macro === undefined ? 'named' : { macro }
}
