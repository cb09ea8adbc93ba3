import type { LocalReason } from '../../../action/local-reason.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { majorVersion } from '../../../toolchain/toolchain.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { hasPreprocessedSource, LANGUAGES } from '../calls/source-language.ts'
import { FAMILIES } from '../families/families.ts'
import { hiddenFromText } from './hidden-from-text.ts'
import { hidesWarnings } from './hidden-warnings.ts'
import { type ReadIncluded, withKeptPragmas } from './kept-pragmas.ts'
import { GCC_MINDS_RAW_STRINGS, standsForSource } from './preprocess.ts'
import { LLVM_KEEPS_FIRST_NAMES, mayRenameHeader } from './renamed-headers.ts'
import { fileOf, lineStart, type Region, regionsOf } from './source-layout.ts'

/** Preprocessed source that is ready to send, or the reason to compile locally. */
export type ShippableText =
  { readonly kind: 'text'; readonly bytes: Uint8Array } | { readonly kind: 'local'; readonly reason: LocalReason }

/** The compiler and the files that preprocessed source came from. */
export interface TextOrigin {
  /** The compiler's version, such as `gcc 12.2.0`. */
  readonly version: string
  readonly llvmMajor?: number | undefined
  /** Reads an included file by the name in its line marker. */
  readonly read: ReadIncluded
  /** Set if neither the scanner nor the preprocessed key has looked for the assembler's inputs. */
  readonly hasUnknownInputs?: boolean | undefined
}

/**
 * Checks the output of `preprocessCommand` and prepares it for a worker, which compiles it with `remoteArguments`.
 * Costs one native search per pattern, about a millisecond per megabyte.
 */
export function shippableText(
  invocation: CompileInvocation,
  output: Uint8Array,
  { version, llvmMajor = majorVersion({ version }), read, hasUnknownInputs }: TextOrigin,
): ShippableText {
  const bytes = asWritten(asBuffer(output))
  const source = bytes.toString('latin1')
  if (hasUnknownInputs && [source, ...definitions(invocation)].some((text) => MAY_ASSEMBLE_FILE.test(text)))
    return local('assembler-input')
  // A compile that names a precompiled header needs an input tree, and does not get here.
  const hidden = hiddenFromText(invocation, { text: source, isUnexpanded: true, precompiled: [] })
  if (hidden !== undefined) return local(hidden.reason === 'option-pragma' ? 'text-unfit' : hidden.reason)
  if (CLOCK_MACRO.test(source)) return local('tells-time')
  if (hasPreprocessedSource(invocation)) return { kind: 'text', bytes: output }
  // clang's output does not include macros defined on the command line.
  const defined = definitions(invocation).join(' ')
  if (CLOCK_MACRO.test(defined)) return local('tells-time')
  const { method, unfitNames } = FAMILIES[invocation.family].preprocessed
  if (unfitNames.some((name) => new RegExp(name).test(source) || defined.includes(name))) return local('text-unfit')
  const regions = regionsOf(source, invocation.args)
  if (hidesWarnings(invocation, source, regions, read)) return local('text-unfit')
  if (method === 'rewrite-includes') {
    const directive = unfitDirective(source, regions)
    if (directive !== undefined) return local(directive.includes('embed') ? 'extra-input' : 'text-unfit')
    const mayDiffer =
      hasOwnLineMarker(source, regions) ||
      (llvmMajor < LLVM_KEEPS_FIRST_NAMES && mayRenameHeader(source, LANGUAGES[invocation.language]))
    return mayDiffer ? local('text-unfit') : { kind: 'text', bytes: output }
  }
  if (majorVersion({ version }) < GCC_MINDS_RAW_STRINGS && isMisread(source)) return local('text-unfit')
  const kept = withKeptPragmas(bytes, read)
  const whole = kept && !invocation.args.includes('-w') ? withSkippedBranches(kept, regions, read) : kept
  const text = whole && standsForSource(invocation) ? withoutPredefined(whole, invocation.source) : whole
  return text === undefined ? local('text-unfit') : { kind: 'text', bytes: text }
}

/** Undoes the conversion of `\n` to `\r\n` in gcc's output on Windows, which shows in the first line marker. */
function asWritten(bytes: Buffer): Buffer {
  const first = bytes.subarray(0, bytes.indexOf('\n') + 1).toString('latin1')
  if (!/^# \d+ ".*"\r\n$/.test(first)) return bytes
  return Buffer.from(bytes.toString('latin1').replaceAll('\r\n', '\n'), 'latin1')
}

/**
 * clang leaves `#embed` to the compile, which would lack the file. Its line markers undo a `#line`, so that `__LINE__` and
 * `__FILE__` would be wrong.
 */
function unfitDirective(text: string, regions: readonly Region[]): string | undefined {
  const isUndone = (at: number) => {
    const next = regions.find(({ start }) => start > at)
    return next !== undefined && next.step !== 'returns'
  }
  return [...text.matchAll(UNFIT_DIRECTIVE)].find(
    ({ 0: found, index }) =>
      text.slice(lineStart(text, index), index).trim() === '' && (found.includes('embed') || isUndone(index)),
  )?.[0]
}

/** With `^`, the search would take several times as long. */
const UNFIT_DIRECTIVE = /#[ \t]*(?:embed\b|line[ \t]+\w+[ \t]*(?:"|\w*\r?\n|\/[*/])|\d+[ \t]*\r?\n)/g

/** The same for GNU's form of `#line`. clang's own markers follow a directive, and name another file only with a flag. */
function hasOwnLineMarker(text: string, regions: readonly Region[]): boolean {
  const isOwn = ({ start, marker, step }: Region, at: number) => {
    const previous = regions[at - 1]?.marker
    if (previous === undefined || step === 'returns' || previous.includes('"<built-in>"')) return false
    const end = start - marker.length - 1
    if (text[end - 1] !== '/' && !/^\s*#|\*\/\s*$/.test(text.slice(lineStart(text, end), end))) return true
    return step === undefined && !previous.includes(marker.slice(marker.indexOf('"'), marker.lastIndexOf('"') + 1))
  }
  return regions.some(isOwn)
}

/** Whether the source has raw strings or digit separators, which an old `gcc -fdirectives-only` misreads. */
function isMisread(text: string): boolean {
  for (const { groups } of text.matchAll(QUOTING)) if (groups?.['unseen'] !== undefined) return true
  return false
}

/** Consumes comments and literals whole, so that `'0'` and `NAME_DIR"/lib"` are not false positives. */
const QUOTING =
  /\/\*[\s\S]*?\*\/|\/\/(?:\\\n|[^\n])*|(?<unseen>\b(?:u8?|[UL])?R"|\b\d[\w.]*')|"(?:\\[\s\S]|[^"\\\n])*"|'(?:\\[\s\S]|[^'\\\n])*'/g

function local(reason: LocalReason): ShippableText {
  return { kind: 'local', reason }
}

function definitions({ options }: CompileInvocation): readonly string[] {
  return options.filter(({ stage }) => stage === 'macro').flatMap(({ args }) => args)
}

/** The beginning of `.incbin` or `.include`, or a dot that another string or a macro of C or the assembler continues. */
const MAY_ASSEMBLE_FILE = /\.inc|incbin|\.(?:in?)?(?:\\\\\w|"\s*["#])/i

/** On a worker, these would expand using the worker's clock, time zone and file modification time. */
const CLOCK_MACRO = /__(?:TIME|DATE|TIMESTAMP)__/

/**
 * Removes the predefined macros at the start of `gcc -fdirectives-only` output, since the worker's compiler defines
 * them again. Keeps the C library's definitions and everything from the source's first line marker on. Returns
 * undefined if the output has an unexpected layout.
 */
function withoutPredefined(bytes: Buffer, source: string): Uint8Array | undefined {
  const commandLine = bytes.indexOf('"<command-line>"\n')
  if (commandLine < 0) return undefined
  const marker = `\n# 1 "${source.replaceAll('\\', '\\\\')}"\n`
  const start = bytes.indexOf(marker, commandLine) + 1
  if (start === 0) return undefined
  const library = bytes.toString('latin1', commandLine, start)
  const entered = library.match(ENTERED_FILE) ?? []
  if (entered.length > 1) return undefined
  const definitions = entered.length === 0 ? [] : library.slice(library.indexOf('stdc-predef.h')).match(DEFINITION)
  const head = (definitions ?? []).join('')
  return head === '' ? bytes.subarray(start) : Buffer.concat([Buffer.from(head, 'latin1'), bytes.subarray(start)])
}

/** A line marker that enters a file. Only `stdc-predef.h`, which gcc includes implicitly, is expected. */
const ENTERED_FILE = /^# \d+ ".*" 1\b/gm
const DEFINITION = /^#(?:define|undef) .*\n/gm

/**
 * Adds a copy of each of the project's files to gcc's preprocessed source, inside `#if 0`. gcc drops the branches that are
 * not taken, although a compile warns of nested comments, trigraphs, stray quotes and the like there. Each copy goes
 * where its file begins, so that the two compress together. Undefined if a file is unreadable.
 */
function withSkippedBranches(text: Buffer, regions: readonly Region[], read: ReadIncluded): Buffer | undefined {
  const pieces: Uint8Array[] = []
  const seen = new Set<string>()
  const source = regions[0]?.marker.replace(/^# \d+/, '# 1')
  let copied = 0
  for (const [at, region] of regions.entries()) {
    const { marker, step, isWarnedOf } = region
    const begins = step === 'enters' || (at > 0 && marker === source)
    if (!begins || !isWarnedOf || seen.has(marker)) continue
    seen.add(marker)
    const start = text.indexOf(`${marker}\n`, copied, 'latin1')
    const bytes = read(fileOf(region))
    if (start < 0 || bytes === undefined) return undefined
    if (CONTINUED_LINE.test(String.fromCharCode(...bytes.subarray(-3)))) return undefined
    const end = start + marker.length + 1
    const hasMark = BYTE_ORDER_MARK.equals(bytes.subarray(0, BYTE_ORDER_MARK.length))
    const closing = Buffer.from(`\n\n#endif\n${marker.replace(/" 1(?=[ \d]*$)/, '"')}\n`, 'latin1')
    pieces.push(text.subarray(copied, end), OPENING, bytes.subarray(hasMark ? BYTE_ORDER_MARK.length : 0), closing)
    copied = end
  }
  return Buffer.concat([...pieces, text.subarray(copied)])
}

const BYTE_ORDER_MARK = Buffer.from('\ufeff')
/** gcc warns of this only at the real end of a file. */
const CONTINUED_LINE = /\\\r?\n?$/
const OPENING = Buffer.from('#if 0\n')
