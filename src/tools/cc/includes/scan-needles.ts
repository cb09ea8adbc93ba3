import { scanFirstPieces } from './pasted-names.ts'
import { scanAssembly, scanObscuredAssembly } from './scan-assembly.ts'
import { scanBuiltinMacro, scanBuiltinPastes } from './scan-builtin-macros.ts'
import { scanProbe } from './scan-probe.ts'
import { isWord } from './source-text.ts'
import type { TextScanner } from './text-scanner.ts'
import { hasUnicodeSpace } from './unicode-spaces.ts'

/** Macros, operators, pragmas and assembler directives that may occur anywhere in a file. One pass finds them all. */
const NEEDLE =
  /__has(?:_include|_embed|(?:_[a-z]{0,6})?\s*(?:##|%:%:|[,)]))|\.[iI][nN][cC](?:[bB][iI][nN]|[lL][uU][dD][eE]|["\\&])|\.[iI](?:[nN](?:[cC][bBlL][iIuUdD]{0,2})?)?"|\.\\\\|\."[ \t]*#|__(?:DA|TI|FI)|(?:DATE|TIME|STAMP|FILE)__|__builtin_(?:FILE|source)|source_location|__PRETTY_F|_FUNCSIG|__assert|assert(?:_perror)?(?=\s*[(),/])|__func__|_FUNCTION|undef[ \t]+NDEBUG|-Wdate-time|system_header|import[ \t"<:/]|module[ \t;:/]|include_alias\b|pch_preprocess\b|(?:GCC|clang)[ \t]+dependency[ \t]*\\?["<]/g

type NeedleScanner = (scanner: TextScanner, at: number) => void

/** Handlers by the match, or by its first three characters. Matches that start with a dot go to `scanAssembly`. */
const ROWS: readonly (readonly [matches: string, scan: NeedleScanner])[] = [
  ['__h', scanProbe],
  ['__func__ _FUNCTION', ownFunction],
  ['ass', assertion],
  ['und', enablesAssertions],
  ['-wd', timeWarning],
  ['__d __t __f dat tim sta fil', scanBuiltinMacro],
  ['__b sou __p _fu __a', fileNaming],
  ['sys', systemPragma],
  ['imp mod', scanModuleLine],
  ['inc pch', filePragma],
  ['gcc cla', dependencyPragma],
]
const SCANNERS = new Map(ROWS.flatMap(([matches, scan]) => matches.split(' ').map((match) => [match, scan])))

/**
 * Finds constructs other than directives: `__has_include`, `.incbin`, `__TIME__`, `import`, `_Pragma("GCC dependency
 * …")`.
 */
export function scanNeedles(scanner: TextScanner): void {
  const { text } = scanner
  NEEDLE.lastIndex = 0
  for (let match = NEEDLE.exec(text); match !== null; match = NEEDLE.exec(text)) {
    const [found] = match
    const scan = found.startsWith('.')
      ? scanAssembly
      : (SCANNERS.get(found) ?? SCANNERS.get(found.slice(0, 3).toLowerCase()))
    scan?.(scanner, match.index)
  }
  scanBuiltinPastes(scanner, '##')
  scanBuiltinPastes(scanner, '%:%:')
  scanFirstPieces(scanner)
  scanObscuredAssembly(scanner)
  scanner.findings.hasUnicodeSpace ||= hasUnicodeSpace(scanner)
}

/**
 * Handles constructs that expose file names: `__builtin_FILE`, `std::source_location`, `__PRETTY_FUNCTION__` and
 * `__FUNCSIG__` (clang names a lambda after its file) and the functions that `assert` passes file names to.
 */
function fileNaming(scanner: TextScanner, at: number): void {
  if (scanner.isInert(at)) return
  scanner.findings.namesFiles = true
  if (!scanner.text.startsWith('__builtin_FILE', at)) scanner.findings.namesFunctions = true
}

function assertion({ text, findings }: TextScanner, at: number): void {
  findings.asserts ||= !isWord(text.charCodeAt(at - 1))
}

/** After `#undef NDEBUG`, the command line no longer tells whether `assert` expands to a path. */
function enablesAssertions({ findings }: TextScanner): void {
  findings.namesFiles = true
}

/** Handles `__func__`, `__FUNCTION__` and `__builtin_FUNCTION`. */
function ownFunction({ text, findings }: TextScanner, at: number): void {
  findings.namesOwnFunction ||= text[at + 1] === '_' || /(?:_|__builtin)$/.test(text.slice(Math.max(0, at - 9), at))
}

/** A pragma that silences this warning keeps the compiler from reporting a use of the time. */
function timeWarning(scanner: TextScanner, at: number): void {
  if (/\bdiagnostic\b/.test(scanner.lineBefore(at) ?? '')) scanner.findings.usesTime = true
}

/** After `#pragma GCC system_header`, gcc refers to included files by their canonical path if that is shorter. */
function systemPragma({ findings }: TextScanner): void {
  findings.marksSystem = true
}

function filePragma({ text, findings }: TextScanner, at: number): void {
  if (!/\w/.test(text.charAt(at - 1))) findings.opaque ??= 'file-pragma'
}

function dependencyPragma({ findings }: TextScanner): void {
  findings.opaque ??= 'dependency-pragma'
}

const COMMENT = /\/\*(?:[^*]|\*(?!\/))*\*\//g
/** What may precede the keyword, after the last comment that ends on the line. */
const AT_LINE_START = /^(?:\u00ef\u00bb\u00bf)?[ \t\v\f\0]*(?:export[ \t\v\f\0]*)?$/
const NAME = String.raw`[\w$\x80-\xff]+(?:[ \t]*[.:][ \t]*[\w$\x80-\xff]+)*`
const ATTRIBUTE = String.raw`(?:\[\[[^\n;]*\]\][ \t]*)?`
const MODULE_LINE = new RegExp(
  String.raw`^(?:import[ \t]*(?:<[^>\n]*>|"[^"\n]*"|:?[ \t]*${NAME}(?:[ \t]*\([^\r\n;]*\))?)|module[ \t]*(?::?[ \t]*${NAME})?)[ \t]*${ATTRIBUTE};`,
)
const SLICE_LENGTH = 512

/** Detects C++20 `import x;` or `module x;`. It must start a line, since both words are common in C and in prose. */
function scanModuleLine(scanner: TextScanner, at: number): void {
  const before = scanner.lineBefore(at)
  if (before === undefined || !AT_LINE_START.test(before.slice(before.lastIndexOf('*/') + 1).replace(/^\//, ''))) return
  const line = scanner.text.slice(at, at + SLICE_LENGTH).replace(COMMENT, ' ')
  if (MODULE_LINE.test(line)) scanner.findings.usesModules = true
}
