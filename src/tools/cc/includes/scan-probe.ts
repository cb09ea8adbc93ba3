import type { ComputedRequest } from './directive-scan.ts'
import { ownString } from './header-name.ts'
import { isWord, readingsOf } from './source-text.ts'
import { type HeaderName, TextScanner } from './text-scanner.ts'
import { readingsWithoutComments } from './without-comments.ts'

export const PROBES: Readonly<Record<string, keyof typeof STARTS>> = {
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
export const NEEDS_PREPROCESSOR = /^(?:<|\\[uU])/

/** Scans `__has_include`, `__has_include_next` or `__has_embed`, with or without an argument. */
export function scanProbe(scanner: TextScanner, at: number): void {
  const { text, findings } = scanner
  if (isWord(text.charCodeAt(at - 1))) return
  let end = at
  while (end - at <= LONGEST_LENGTH && isWord(text.charCodeAt(end))) end += 1
  const word = text.slice(at, end)
  const kind = PROBES[word]
  if (kind === undefined && Object.keys(PROBES).some((name) => name.startsWith(word))) scanBeginning(scanner, at)
  if (kind === undefined) return
  const before = scanner.lineBefore(at)
  if (before !== undefined && ONLY_NAMED.test(before)) return
  const directive = kind === 'include' ? kind : 'other'
  const wrapper = wrapperAt(scanner, before, end)
  const open = scanner.skipGap(end)
  if (wrapper !== undefined) findings.compute({ purpose: 'presence', directive, macro: wrapper, form: 'probe' })
  else if (text.charCodeAt(open) === OPENING) {
    const argument = scanner.skipGap(open + 1)
    const literal = scanner.headerNameAt(argument)
    if (literal === undefined) scanComputed(scanner, before, directive, argument)
    // In a macro, the search begins at the file that uses the macro.
    else if ((literal.start === 'quote' || kind === 'next') && mayBeDefinition(before))
      findings.opaque ??= 'computed-probe'
    else {
      findings.request(STARTS[kind][literal.start], 'presence', literal.name)
      if (mayBeDefinition(before) && literal.name !== '')
        findings.compute({ purpose: 'presence', directive, macro: literal.name, form: 'words' })
    }
  }
  // Another macro may supply the argument.
  else if (mayBeDefinition(before) || CONDITION.test(before ?? '')) findings.opaque ??= 'computed-probe'
}

/** A header's name as an argument in a condition. Only a test for a header can use that, however its name is made. */
const ARGUMENT = /[(,][ \t]*(?:<([\w./+-]+)>|"(\w[\w./+-]*|\.[\w./+-]+)")[ \t]*(?=[,)])/g
const CONDITION_MAX_LENGTH = 8192

/**
 * Gives up at `__has_ ## x` and the like. `mayPasteProbe` finds more, but only in a project's own files. libstdc++ pastes the
 * name of a `struct` in this way, which no condition can hold.
 */
function scanBeginning(scanner: TextScanner, at: number): void {
  if (!scanner.text.endsWith('struct ', at) && !scanner.isInert(at)) scanner.findings.opaque ??= 'computed-probe'
}

/** Scans the expression of an `#if` or `#elif`, which begins at `at`. */
export function scanCondition(scanner: TextScanner, at: number): void {
  const line = scanner.restOfLine(at, CONDITION_MAX_LENGTH) ?? ''
  if (!line.includes('<') && !line.includes('"')) return
  for (const { index, 1: angled, 2: quoted = '' } of line.matchAll(ARGUMENT)) {
    // `scanProbe` knows better where these search.
    if (/__has_\w+[ \t]*$/.test(line.slice(Math.max(0, index - 2 * LONGEST_LENGTH), index))) continue
    scanner.findings.request(angled === undefined ? 'quote' : 'angle', 'presence', angled ?? quoted)
  }
}

/** Matches the start of a line on which the next identifier is only named and not expanded, as after `#ifdef`. */
const ONLY_NAMED = /(?:#|%:)[ \t]*(?:ifdef|ifndef|elifdef|elifndef|undef|define)[ \t]+$|\bdefined[ \t]*\(?[ \t]*$/
const CONDITION = /(?:#|%:)[ \t]*(?:el)?if\b/
/** The beginning of a definition with at most one parameter. */
const DEFINITION = /^[ \t]*(?:#|%:)[ \t]*define[ \t]+([a-zA-Z_]\w*)(?:\([ \t]*([a-zA-Z_]\w*|\.\.\.)[ \t]*\)|[ \t])/

/** `before` is the start of a line. The end of a comment may hide that a definition began on an earlier one. */
function mayBeDefinition(before: string | undefined): boolean {
  return before === undefined || /\bdefine\b|\*\//.test(before)
}

/**
 * The macro that only passes its argument on to the name that follows `before` and ends at `end`, as in `#define HAS __has_include` and
 * `#define HAS(x) (__has_include(x) && 1)`.
 */
function wrapperAt(scanner: TextScanner, before: string | undefined, end: number): string | undefined {
  const [, macro, parameter] = DEFINITION.exec(before ?? '') ?? []
  if (parameter === undefined) return macro !== undefined && scanner.lineEndsAt(end) ? macro : undefined
  const open = scanner.skipGap(end)
  const argument =
    scanner.text.charCodeAt(open) === OPENING ? soleWordAt(scanner, scanner.skipGap(open + 1)) : undefined
  return argument === (parameter === '...' ? '__VA_ARGS__' : parameter) ? macro : undefined
}

/** The identifier at `at`, if a closing parenthesis follows it. */
function soleWordAt(scanner: TextScanner, at: number): string | undefined {
  const word = scanner.wordAt(at)
  return scanner.text.charCodeAt(scanner.skipGap(at + word.length)) === CLOSING ? word : undefined
}

/** Scans a probe whose argument is not a literal header name. In a definition, that may be a parameter. */
function scanComputed(
  scanner: TextScanner,
  before: string | undefined,
  directive: ComputedRequest['directive'],
  argument: number,
): void {
  const { text, findings } = scanner
  const macro = scanner.wordAt(argument)
  const form = soleWordAt(scanner, argument) === undefined ? 'more' : 'name'
  if (mayBeDefinition(before) || NEEDS_PREPROCESSOR.test(text.slice(argument, argument + 2)))
    findings.opaque ??= 'computed-probe'
  else if (/^[^0-9]/.test(macro)) findings.compute({ purpose: 'presence', directive, macro, form })
}

/** How one file uses a macro that wraps `__has_include`. */
export interface ProbeCalls {
  readonly names: readonly HeaderName[]
  /** The macros that wrap it in turn. */
  readonly wrappers: readonly string[]
}

/** Finds the uses of `macro` in `bytes`. Returns undefined if one can be resolved only by a preprocessor. */
export function probeCalls(bytes: Uint8Array, macro: string): ProbeCalls | undefined {
  return callsIn(readingsOf(bytes), macro) ?? callsIn(readingsWithoutComments(bytes), macro)
}

function callsIn(readings: readonly string[], macro: string): ProbeCalls | undefined {
  const calls = new Map<string, HeaderName>()
  const wrappers = new Set<string>()
  for (const text of readings) {
    const scanner = new TextScanner(text)
    for (let at = text.indexOf(macro); at !== -1; at = text.indexOf(macro, at + macro.length)) {
      if (isWord(text.charCodeAt(at - 1)) || isWord(text.charCodeAt(at + macro.length))) continue
      const before = scanner.lineBefore(at)
      // Only directives matter: conditions evaluate the macro, and definitions may forward to it.
      if (before !== undefined && (ONLY_NAMED.test(before) || !MAY_BE_DIRECTIVE.test(before))) continue
      const wrapper = wrapperAt(scanner, before, at + macro.length)
      if (wrapper !== undefined) {
        wrappers.add(ownString(wrapper))
        continue
      }
      const open = scanner.skipGap(at + macro.length)
      const literal = text.charAt(open) === '(' ? scanner.headerNameAt(scanner.skipGap(open + 1)) : undefined
      if (literal === undefined || (literal.start === 'quote' && mayBeDefinition(before))) return undefined
      const { start, name } = literal
      calls.set(`${start} ${name}`, { start, name: ownString(name) })
    }
    if (scanner.findings.opaque !== undefined) return undefined
  }
  return calls.size + wrappers.size === 0 ? NO_CALLS : { names: [...calls.values()], wrappers: [...wrappers] }
}

const NO_CALLS: ProbeCalls = { names: [], wrappers: [] }

/** Includes the end of a comment, which may hide that a directive began on an earlier line. */
const MAY_BE_DIRECTIVE = /#|%:|\?\?=|\*\//
