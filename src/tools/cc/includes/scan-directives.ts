import { INCLUDE_SCANS_MAX } from '../../../base/limits/limits.ts'
import type { Fact } from '../../../inputs/path-table.ts'
import type { DirectiveScan, IncludePurpose, SearchStart } from './directive-scan.ts'
import { decodeName, unescaped } from './header-name.ts'
import { ScanFindings } from './scan-findings.ts'
import { scanNeedles } from './scan-needles.ts'
import { NEEDS_PREPROCESSOR, scanCondition } from './scan-probe.ts'
import { isDigit, readingsOf } from './source-text.ts'
import { TextScanner, visitDirectives } from './text-scanner.ts'
import { READINGS_MAX_BYTES, readingsWithoutComments } from './without-comments.ts'

/**
 * Finds a superset of the references from `bytes` to other files, ignoring `#if`. Runs in linear time and never throws.
 * It may report files that only comments name, but nothing in a comment counts as an obstacle to caching.
 */
export function scanDirectives(bytes: Uint8Array): DirectiveScan {
  const findings = new ScanFindings()
  for (const text of readingsOf(bytes)) scanText(new TextScanner(text, findings))
  // Finding the comments costs more than the scan, and few files need it.
  if (findings.hasObstacles && bytes.length <= READINGS_MAX_BYTES) {
    findings.forgetObstacles()
    for (const text of readingsWithoutComments(bytes)) scanText(new TextScanner(text, findings))
  }
  return findings.done()
}

/** Scans one reading of a file (see `readingsOf`) into the scanner's findings. */
export function scanText(scanner: TextScanner): void {
  const { text } = scanner
  visitDirectives(scanner, (word) => {
    if (canMatter(text.charCodeAt(word), text.charCodeAt(word + 1))) scanDirective(scanner, word)
  })
  scanNeedles(scanner)
}

const LETTER_E = 101
const LETTER_F = 102
const LETTER_I = 105
const LETTER_L = 108
const LETTER_M = 109
const LETTER_N = 110
const LETTER_P = 112
const UNDERSCORE = 95

/** Most directives are `#define` or `#endif`; two letters are enough to rule them out. */
function canMatter(first: number, second: number): boolean {
  if (first === LETTER_L || isDigit(first)) return true
  if (first === LETTER_I) return second === LETTER_N || second === LETTER_M || second === LETTER_F
  if (first === LETTER_E) return second === LETTER_M || second === LETTER_L
  return first === LETTER_P || first === UNDERSCORE
}

interface DirectiveKind {
  readonly purpose: IncludePurpose
  readonly starts: Readonly<Record<'quote' | 'angle', SearchStart>>
}

const TEXT: DirectiveKind = { purpose: 'text', starts: { quote: 'quote', angle: 'angle' } }
const KINDS: ReadonlyMap<string, DirectiveKind> = new Map([
  ['include', TEXT],
  ['import', TEXT],
  ['__include_macros', TEXT], // clang's internal spelling of `-imacros`.
  ['include_next', { purpose: 'text', starts: { quote: 'next', angle: 'next' } }],
  ['embed', { purpose: 'presence', starts: { quote: 'embed-quote', angle: 'embed-angle' } }],
])

function scanDirective(scanner: TextScanner, at: number): void {
  const word = scanner.wordAt(at)
  const kind = KINDS.get(word)
  if (kind !== undefined) scanArgument(scanner, scanner.skipGap(at + word.length), kind)
  else if (word === 'if' || word === 'elif') scanCondition(scanner, at + word.length)
  else if (word === 'pragma') scanPragma(scanner, scanner.skipGap(at + word.length))
  else if (word === 'line') scanLine(scanner, scanner.skipGap(at + word.length))
  else if (isDigit(word.charCodeAt(0))) scanMarker(scanner, at)
}

function scanLine(scanner: TextScanner, at: number): void {
  const number = scanner.wordAt(at)
  const next = scanner.wordAt(scanner.skipGap(at + number.length))
  scanMarker(scanner, at)
  if ((next === '' && /^(?:\d*|__LINE__)$/.test(number)) || scanner.isInert(at)) return
  scanner.findings.namesFiles = true
  scanner.findings.computesLinePath = true
}

/** Scans `#line 7 "parser.y"` or the line marker `# 7 "parser.y" 1`. Later diagnostics quote the named file. */
function scanMarker(scanner: TextScanner, at: number): void {
  const literal = scanner.headerNameAt(scanner.skipGap(at + scanner.wordAt(at).length))
  if (literal?.start !== 'quote') return
  const name = unescaped(literal.name)
  // `<built-in>` and gcc's working directory are not files. Peers cannot quote an undecodable name either.
  if (!name.startsWith('<') && !name.endsWith('/') && decodeName(name) !== undefined) {
    scanner.findings.request('marker', 'presence', name)
    // In diagnostics, such a name looks like an input's path, but it does not move with the input.
    if (name.startsWith('/')) scanner.findings.namesFiles = true
  }
}

/** Detects `#pragma GCC dependency`, whatever its argument. */
function scanPragma(scanner: TextScanner, at: number): void {
  const space = scanner.wordAt(at)
  if (space !== 'GCC' && space !== 'clang') return
  const word = scanner.wordAt(scanner.skipGap(at + space.length))
  if (word === 'dependency') scanner.findings.opaque ??= 'dependency-pragma'
}

function scanArgument(scanner: TextScanner, at: number, kind: DirectiveKind): void {
  const { purpose, starts } = kind
  const { findings } = scanner
  const literal = scanner.headerNameAt(at)
  if (literal !== undefined) {
    findings.request(starts[literal.start], purpose, literal.name)
    return
  }
  const macro = scanner.wordAt(at)
  const needsPreprocessor = NEEDS_PREPROCESSOR.test(scanner.text.slice(at, at + 2))
  if (!needsPreprocessor && !/^[^0-9]/.test(macro)) return // No compiler accepts this.
  if (purpose === 'presence') findings.opaque ??= 'computed-probe'
  else if (needsPreprocessor) findings.opaque ??= 'computed-include'
  else {
    const form = scanner.lineEndsAt(at + macro.length) ? 'name' : 'more'
    findings.compute({ purpose, directive: kind === TEXT ? 'include' : 'other', macro, form })
  }
}

/** A file's references to other files. */
export const DIRECTIVES: Fact<DirectiveScan> = { of: (bytes) => scanDirectives(bytes), keptMax: INCLUDE_SCANS_MAX }
