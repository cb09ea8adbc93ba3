import { anyOf } from './source-text.ts'

/**
 * Whether assembly may read a file through a directive that is not spelled out: assemblers and preprocessors can build
 * `.incbin` from macro arguments. `text` is an assembly source or a file that it includes, with lines spliced.
 */
export function mayComposeInclusion(text: string): boolean {
  return PASSED_TO_MACRO.test(text) || isAlternate(text) || composes(text) || pastes(text)
}

const INCLUSIONS = ['.incbin', '.include'] as const

/** Matches a directive name, or part of one, as a macro's argument or body, and a macro call after a dot. */
const PASSED_TO_MACRO = anyOf(
  [
    /(?<![\w$.])\.inc[a-z]*[ \t]*[,)]/,
    /(?<![\w$./"<-])incbin(?![\w$./])/,
    /#[ \t]*define[ \t]+\w+(?:\([^)\n]*\))?[ \t]+(?:\.inc|include)[ \t\r]*$/,
    /^[ \t]*(?:[\w$.]+:[ \t]*)?\.[a-z]\w*\(/,
  ],
  'im',
)

/** With `.altmacro`, bare identifiers are substituted too, even inside file names. */
function isAlternate(text: string): boolean {
  return /\.(?:altmacro|mri)\b/i.test(text) && /\.inc(?:bin|lude)/i.test(text)
}

/** Matches `\what`, `&what` or `\()` in a token that could be a directive, and any quote that follows. */
const COMPOSED = /(?<![\w$.\\&@()])((?:\.[\w$.]*)?[\\&][\w$@(][\w$.\\&@()]*)([ \t]*")?/g
const REPLACED = /\\\(\)?|[\\&][\w$.@]*/

/** Detects assembler macro substitution: `.inc\what "file"`, `\directive "file"`. */
function composes(text: string): boolean {
  for (const { index, 1: word = '', 2: string } of text.matchAll(COMPOSED)) {
    const reads = word.startsWith('.') || string !== undefined
    if (reads && mayBecome(word.split(REPLACED)) && !isInString(text, index)) return true
  }
  return false
}

const MACRO = /#[ \t]*define[ \t]+\w+\(([^)\n]*)\)([^\n]*)/g
/** Matches a dotted name. A following `=`, `.` or `[` shows that it is a struct member and not a directive. */
const PASTED = /(?<![\w$)\]])\.[ \t]*(\w+(?:[ \t]*##[ \t]*\w+)*)[ \t]*([=.[]?)/g

/** Detects C preprocessor substitution: `#define READ(what) .what "file"`, `.inc##what`. */
function pastes(text: string): boolean {
  for (const [, parameters = '', body = ''] of text.matchAll(MACRO)) {
    const names = new Set(parameters.split(',').map((name) => name.trim()))
    for (const [, pasted = '', member] of body.matchAll(PASTED)) {
      if (member !== '') continue
      const words = pasted.split(/[ \t]*##[ \t]*/)
      if (words.some((word) => names.has(word)) && mayBecome(partsAround(words, names))) return true
    }
  }
  return false
}

/** Returns the literal parts of a dotted name, split wherever a macro parameter is substituted. */
function partsAround(words: readonly string[], names: ReadonlySet<string>): readonly string[] {
  const parts = ['.']
  for (const word of words) {
    if (names.has(word)) parts.push('')
    else parts.push(`${parts.pop()}${word}`)
  }
  return parts
}

/** Whether inserting text between the parts can produce `.incbin` or `.include`. */
function mayBecome(parts: readonly string[]): boolean {
  const [first = '', ...others] = parts.map((part) => part.toLowerCase())
  const last = others.pop() ?? ''
  return INCLUSIONS.some((name) => {
    if (!name.startsWith(first) || !name.endsWith(last)) return false
    let at = first.length
    for (const part of others) {
      const found = name.indexOf(part, at)
      if (found === -1) return false
      at = found + part.length
    }
    return at + last.length <= name.length
  })
}

/** Judges by the current line only, and looks back at most `LOOK_BACK_LENGTH` characters. */
function isInString(text: string, at: number): boolean {
  const near = text.slice(Math.max(0, at - LOOK_BACK_LENGTH), at)
  const before = near.slice(near.lastIndexOf('\n') + 1)
  return (before.replace(/\\./g, '').split('"').length - 1) % 2 === 1
}

const LOOK_BACK_LENGTH = 512
