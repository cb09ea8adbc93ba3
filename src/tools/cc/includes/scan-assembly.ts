import { assemblerInputsInC } from '../preprocessed/assembler-inputs.ts'
import { isWord } from './source-text.ts'
import { purposeAt, type TextScanner } from './text-scanner.ts'

/** The name's quotes are escaped in a C string, but not in assembly or a raw string. GNU as substitutes `&name`. */
const NAME = /^\.inc(?:bin|lude)[ \t]*(\\?)"([^"\\&\n\r]{1,4096})\1"/i
const SLICE_LENGTH = 4096 + 64
/** A directive name that is split across two string literals: `".inc" "bin"`. */
const CUT = /^\.inc\\?"\s*(?:\\\s*)*["\w/]/i
/** A literal that ends within the directive's name. In a macro, any other literal may follow it. */
const BEGUN = /^\.i(?:n(?:c(?:[bl][iud]{0,2})?)?)?"/i
const CUT_LENGTH = 256
/** Excludes `#include "list.inc"`, whatever is on the next line. */
const NAMES_A_FILE = /^[ \t]*(?:#|%:|\?\?=)[ \t]*(?:include|import|embed)/
/** A directive name that assembler macros build, inside a C string: `.inc\\what`, `.inc&what`, `.\\what \"file`. */
const COMPOSED = /^\.(?:inc(?:\\[\\(]|&\w)|\\\\[\w@(][\w.$@()\\]*[ \t]*\\")/i
/** A directive name that a C macro builds: `asm("." #what " \"file`. */
const STRINGIZED = /^\."[ \t]*#[ \t]*\w+\s*"[ \t]*\\"/
/** The start of an assembly statement inside a C string. */
const BETWEEN = /(?:^|[^\w.)\]\\]|\\[nrtvf])$/
/** Struct member access such as `x.incbin = 1`, which is not a directive. */
const MEMBER = /^[ \t]*[=;,)[.?:&|+-]/

/** Scans a possible `.incbin` or `.include` at `at`, in an assembly file or in a C string. */
export function scanAssembly(scanner: TextScanner, at: number): void {
  const { text, findings } = scanner
  const before = scanner.lineBefore(at)
  const inString = before === undefined || before.includes('"')
  const giveUp = () => {
    if (findings.opaque !== undefined) return
    const purpose = purposeAt(scanner, at)
    if (typeof purpose === 'string') findings.opaque ??= 'assembler-include'
    else findings.watch({ macro: purpose.macro, tells: 'hidesInclusion' })
  }
  const [directive = ''] = DIRECTIVE.exec(text.slice(at, at + 8)) ?? []
  if (directive === '') {
    const start = text.slice(at, at + CUT_LENGTH)
    const endsInMacro = () =>
      BEGUN.test(start) && BETWEEN.test(before ?? '') && typeof purposeAt(scanner, at) !== 'string'
    if (inString && (mayBecomeDirective(before, start) || endsInMacro())) giveUp()
    return
  }
  const end = at + directive.length
  if (isWord(text.charCodeAt(end))) return // `.included`, `.include_dirs`
  const [, escaped, name] = NAME.exec(text.slice(at, at + SLICE_LENGTH)) ?? []
  // Inside a string, an unescaped quote ends that string, so the file name continues somewhere else.
  if (name !== undefined && (escaped === '\\' || !inString)) {
    findings.request('assembler', /^.incl/i.test(directive) ? 'text' : 'presence', name)
    return
  }
  if (inString ? mayNameInString(text, end) : mayName(text, at, end)) giveUp()
}

/** A literal that ends within `.incbin` or `.include`, or an escape for one of their characters. */
const OBSCURED = /\.(?:in?|inc[bl][iud]{0,2})?"\s*"[bcdeilnu]|\\(?:x0*(?:2e|[4-7][\da-f])|0?56|1[0-6][0-7])/i
/** The same where a macro supplies the rest. */
const UNFINISHED = /\b(?:__)?asm(?:__)?\b[^;\n]{0,256}\.(?:in?|inc[bl][iud]{0,2})"\s*[#\w]/i

/** Gives up if the directive shows only once the compiler has joined and decoded the literals. */
export function scanObscuredAssembly({ text, findings }: TextScanner): void {
  if (!text.includes('asm')) return
  const found = OBSCURED.test(text) ? assemblerInputsInC(text) : { inputs: [] }
  const isKnown = (name: string) => text.includes(`.incbin \\"${name}`) || text.includes(`.include \\"${name}`)
  if (UNFINISHED.test(text) || ('inputs' in found && !found.inputs.every(({ name }) => isKnown(name))))
    findings.opaque ??= 'assembler-include'
}

const DIRECTIVE = /^\.inc(?:bin|lude)/i

/** In a C string: whether a macro or the next literal may complete the directive. `before` is the start of the line. */
function mayBecomeDirective(before = '', text: string): boolean {
  if (CUT.test(text)) return !NAMES_A_FILE.test(before)
  if (!BETWEEN.test(before)) return false
  return COMPOSED.test(text) || (STRINGIZED.test(text) && /\basm\b|__asm/.test(before))
}

/** In a C string, the file name may come from the next literal or from `asm` operands. */
function mayNameInString(text: string, end: number): boolean {
  return /^[ \t"\\]/.test(text.charAt(end))
}

/** In assembly, the file name may come from a C or assembler macro. In C, this may just be a struct member. */
function mayName(text: string, at: number, end: number): boolean {
  if (MEMBER.test(text.slice(end, end + 64))) return false
  return !isWord(text.charCodeAt(at - 1)) || /^[ \t]*\\?"/.test(text.slice(end, end + 64))
}
