import type { ComputedRequest } from './directive-scan.ts'
import { isWord } from './source-text.ts'
import type { TextScanner } from './text-scanner.ts'

const PROBES: Readonly<Record<string, ComputedRequest['directive']>> = {
  __has_include: 'include',
  __has_include__: 'include',
  __has_include_next: 'next',
  __has_include_next__: 'next',
  __has_embed: 'embed',
  __has_embed__: 'embed',
}
const LONGEST_LENGTH = '__has_include_next__'.length

const STARTS = {
  include: { quote: 'quote', angle: 'angle' },
  next: { quote: 'next', angle: 'next' },
  embed: { quote: 'embed-quote', angle: 'embed-angle' },
} as const

const OPENING = 40
const CLOSING = 41
/** An unclosed `<`, which a macro may close, or a universal character name (`\u00e9`) that starts a macro name. */
const NEEDS_PREPROCESSOR = /^(?:<|\\[uU])/

/** Scans `__has_include`, `__has_include_next` or `__has_embed`, with or without an argument. */
export function scanProbe(scanner: TextScanner, at: number): void {
  const { text, findings } = scanner
  if (isWord(text.charCodeAt(at - 1))) return
  let end = at
  while (end - at <= LONGEST_LENGTH && isWord(text.charCodeAt(end))) end += 1
  const directive = PROBES[text.slice(at, end)]
  if (directive === undefined) return
  const open = scanner.skipGap(end)
  if (text.charCodeAt(open) !== OPENING) {
    scanNamed(scanner, at)
    return
  }
  const argument = scanner.skipGap(open + 1)
  const literal = scanner.headerNameAt(argument)
  if (literal !== undefined) findings.request(STARTS[directive][literal.start], 'presence', literal.name)
  else scanComputed(scanner, at, directive, argument)
}

/** Matches the start of a line on which the next identifier is only named and not expanded, as after `#ifdef`. */
export const ONLY_NAMED =
  /(?:#|%:)[ \t]*(?:ifdef|ifndef|elifdef|elifndef|undef|define)[ \t]+$|\bdefined[ \t]*\(?[ \t]*$/
/** The beginning of `#define NAME(x) __has_include(x)`. */
const DEFINES_PROBE = /(?:#|%:)[ \t]*define[ \t]+([a-zA-Z_]\w*)\([ \t]*([a-zA-Z_]\w*)[ \t]*\)[ \t]*\(?[ \t]*$/
/** Includes the end of a comment, which may hide that a definition began on an earlier line. */
const MAY_BE_DEFINITION = /\bdefine\b|\*\//

/** Without an argument: `#ifdef __has_include` is harmless, but `#define HAS __has_include` creates an alias. */
function scanNamed(scanner: TextScanner, at: number): void {
  const before = scanner.lineBefore(at)
  if (before !== undefined && (ONLY_NAMED.test(before) || !MAY_BE_DEFINITION.test(before))) return
  scanner.findings.opaque ??= 'computed-probe'
}

/** Scans a probe whose argument is not a literal header name. */
function scanComputed(
  scanner: TextScanner,
  at: number,
  directive: ComputedRequest['directive'],
  argument: number,
): void {
  const { text, findings } = scanner
  const before = scanner.lineBefore(at)
  if (before !== undefined && ONLY_NAMED.test(before)) return
  const first = text.slice(argument, argument + 2)
  const macro = scanner.wordAt(argument)
  // Only a macro on its own can be resolved: `NAME)`, but not `NAME(x))`.
  const alone = text.charCodeAt(scanner.skipGap(argument + macro.length)) === CLOSING
  const [, probe, parameter] = (before !== undefined && DEFINES_PROBE.exec(before)) || []
  if (probe !== undefined && parameter === macro && alone) {
    findings.compute({ purpose: 'presence', directive, macro: probe, form: 'probe' })
    return
  }
  // In any other definition, the argument may be a parameter.
  if (before === undefined || MAY_BE_DEFINITION.test(before) || NEEDS_PREPROCESSOR.test(first)) {
    findings.opaque ??= 'computed-probe'
    return
  }
  if (/^[^0-9]/.test(macro)) findings.compute({ purpose: 'presence', directive, macro, form: alone ? 'name' : 'more' })
}
