/** A file that `.incbin` or `.include` names. */
export interface AssemblerInput {
  readonly name: string
  /** Whether it is read as assembly, and so may name other files. */
  readonly isSource: boolean
  /** False in a string outside `asm`, which is probably not assembly at all. */
  readonly isCertain: boolean
}

/** The files that the assembler reads, or the offset of a directive whose file cannot be told. */
export type AssemblerInputs = { readonly inputs: readonly AssemblerInput[] } | { readonly unclearAt: number }

/** Finds the assembler's inputs in preprocessed C, C++ or Objective-C. `text` has one character for each byte. */
export function assemblerInputsInC(text: string): AssemblerInputs {
  const inputs: AssemblerInput[] = []
  for (const { value, at, isAsm } of stringsIn(text)) {
    const found = value === undefined ? undefined : directivesIn(value, isAsm)
    if (found === undefined || 'unclearAt' in found) return { unclearAt: at }
    inputs.push(...found.inputs)
  }
  return { inputs }
}

/** The same for assembly. The macros that the preprocessor lists in its output do not count. */
export function assemblerInputsInAssembly(text: string): AssemblerInputs {
  return directivesIn(
    text.replace(/^#(?:define|undef| \d+) .*/gm, (line) => ' '.repeat(line.length)),
    true,
  )
}

function directivesIn(text: string, isAsm: boolean): AssemblerInputs {
  const inputs: AssemblerInput[] = []
  for (const { 0: found, index, groups = {} } of text.matchAll(DIRECTIVE)) {
    const { name } = groups
    const isBinary = /^\.?incbin/i.test(found)
    if (name !== undefined)
      inputs.push({ name: Buffer.from(name, 'latin1').toString(), isSource: !isBinary, isCertain: isAsm })
    // Any string may end up in the assembly, for example as the name of a section.
    else if (isAsm || isBinary) return { unclearAt: index }
  }
  return { inputs }
}

/**
 * A directive with a plain name, one without, or one that an assembler macro completes. In a name, `\` and `&` may stand
 * for a macro's argument, and `%`, `$` and `{` for an operand of `asm`. The last dot of `"wait...\n"` begins no directive.
 */
const DIRECTIVE =
  /\.inc(?:bin|lude)\s*"(?<name>[^"\\&%${\n\0]+)"|\bincbin\b|\.incbin\b|\.include\b|\.(?:i|in|inc\w*)[\\&%{][^\n"]{0,256}"|\.[\\&%{][^\n"]{0,256}\s"/gi

/** Adjacent string literals, joined and without escapes. */
interface JoinedString {
  /** Undefined for an `asm` statement whose text is computed. */
  value: string | undefined
  readonly at: number
  readonly isAsm: boolean
}

function* stringsIn(text: string): Iterable<JoinedString> {
  let joined: JoinedString | undefined
  let between = ''
  let end = 0
  for (const { 0: token, index, groups = {} } of text.matchAll(TOKEN)) {
    between += text.slice(end, index)
    end = index + token.length
    if (token.startsWith('#')) continue
    const { raw, quoted } = groups
    const value = raw ?? (quoted && unescaped(quoted))
    if (joined !== undefined && value !== undefined && ONLY_A_PREFIX.test(between)) joined.value += value
    else {
      if (joined !== undefined) yield joined
      if (COMPUTED_ASM.test(between)) yield { value: undefined, at: index, isAsm: true }
      joined = value === undefined ? undefined : { value, at: index, isAsm: ASM_BEGINS.test(between) }
    }
    between = ''
  }
  if (joined !== undefined) yield joined
  if (COMPUTED_ASM.test(between + text.slice(end))) yield { value: undefined, at: text.length, isAsm: true }
}

/** Directives, strings, and what may contain a quote without being a string: characters and `1'000`. */
const TOKEN =
  /^#.*|(?<!\w)(?:u8|[uUL])?R"(?<end>[^\s()\\]{0,16})\((?<raw>[\s\S]*?)\)\k<end>"|"(?<quoted>[^"\\\n]*(?:\\.[^"\\\n]*)*)"|(?<![\w.])\.?\d[\w.]*'[\w.']*|'[^'\\\n]*(?:\\.[^'\\\n]*)*'/gm
const ONLY_A_PREFIX = /^\s*(?:(?:u8|[uUL])\s*)?$/
const ASM_BEGINS = /\b(?:__)?asm(?:__)?\b[\s\w]*\(\s*$/
/** gcc 15 and clang 21 accept a constant expression in parentheses. */
const COMPUTED_ASM = /\b(?:__)?asm(?:__)?\b[\s\w]*\(\s*\(/

function unescaped(quoted: string): string {
  return quoted.replace(ESCAPE, (_, octal: string | undefined, hex: string | undefined, plain: string) => {
    const digits = octal ?? hex
    if (digits === undefined) return CONTROLS[plain] ?? plain
    return String.fromCharCode(Number.parseInt(digits.replace(/[^\da-f]/gi, ''), octal ? 8 : 16))
  })
}

const ESCAPE = /\\(?:([0-7]{1,3}|o\{[0-7]+\})|(x[\da-fA-F]+|[xu]\{[\da-fA-F]+\}|u[\da-fA-F]{4}|U[\da-fA-F]{8})|(.))/g
const CONTROLS: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', f: '\f', v: '\v', a: '\x07', b: '\b' }
