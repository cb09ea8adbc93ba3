import { lruCache } from '../../../base/collections/lru-cache.ts'
import { KEPT_BYTES } from './build-file.ts'

/** A logical line of a makefile. */
export interface MakeLine {
  readonly raw: string
  parsed: ParsedLine | undefined
}

/** A line, as far as it can be understood without variables. */
interface ParsedLine {
  /** Without its comment. */
  readonly text: string
  readonly conditional: Conditional | undefined
  readonly assignment: AssignmentText | undefined
  /** Whether it begins with `define`. The value of its assignment is then on the following lines. */
  readonly isDefinition: boolean
}

export interface Conditional {
  readonly word: string
  readonly rest: string
}

/** An assignment whose name is not expanded yet. */
export interface AssignmentText {
  readonly modifiers: string
  readonly name: string
  readonly operator: string
  readonly value: string
}

/** A variable reference or function call, with the plain text before it. */
export interface Reference {
  readonly before: string
  readonly inside: string
  /** Set if it has the form of a function call. */
  readonly call: { readonly name: string; readonly text: string; args?: readonly string[] } | undefined
}

interface Template {
  readonly references: readonly Reference[]
  readonly rest: string
  readonly length: number
}

/** Parses the texts of makefiles, and keeps the results, because sub-makes and recipes use the same ones again. */
export class MakeSyntax {
  readonly #lines = lruCache<string, { lines: MakeLine[]; length: number }>(KEPT_BYTES, ({ length }) => length)
  readonly #templates = lruCache<string, Template>(KEPT_BYTES, ({ length }) => length)

  linesOf(text: string): IterableIterator<MakeLine> {
    return this.#lines.get(text)?.lines.values() ?? this.#splitLines(text)
  }

  *#splitLines(text: string): Generator<MakeLine, undefined> {
    const lines: MakeLine[] = []
    for (const raw of text.split(/(?<!(?<!\\)\\)\n/)) {
      const line = { raw, parsed: undefined }
      if (text.length <= KEPT_BYTES) lines.push(line)
      yield line
    }
    if (lines.length > 0) this.#lines.set(text, { lines, length: text.length })
  }

  templateOf(text: string): Template {
    const kept = this.#templates.get(text)
    if (kept !== undefined) return kept
    const references: Reference[] = []
    let from = 0
    for (let at = text.indexOf('$'); at >= 0; at = text.indexOf('$', from)) {
      const end = referenceEnd(text, at)
      const name = text.slice(at + 1, end)
      const inside = name.length > 1 ? name.slice(1, -1) : name
      const [, called, args = ''] = /^([a-z-]+)\s+(.*)$/s.exec(inside) ?? []
      const call = called === undefined ? undefined : { name: called, text: args }
      references.push({ before: text.slice(from, at), inside, call })
      from = end
    }
    const template = { references, rest: text.slice(from), length: text.length }
    this.#templates.set(text, template)
    return template
  }
}

/** Parses a line when it is first needed. Most lines of a generated makefile belong to recipes, and never are. */
export function parsed(line: MakeLine): ParsedLine {
  line.parsed ??= parseLine(line.raw)
  return line.parsed
}

function parseLine(raw: string): ParsedLine {
  const text = withoutComment(raw)
  const [, modifiers, name, operator = '='] = /^((?:\w+\s+)?)define\s+(.*?)([:+?]?=)?$/.exec(text.trimEnd()) ?? []
  const assignment = assignmentIn(name === undefined ? text : `${modifiers}${name}${operator}`)
  return { text, conditional: conditionalIn(text), assignment, isDefinition: name !== undefined }
}

/** `ifeq` and its relatives, `else` and `endif`. */
export function conditionalIn(line: string): Conditional | undefined {
  const [, word, rest = ''] = /^(else|endif|ifn?eq|ifn?def)(?![^\s("'])\s*(.*)$/s.exec(line) ?? []
  return word === undefined ? undefined : { word, rest: rest.trim() }
}

const MODIFIERS = /^(?:(?:export|override|private)\s+(?![:+?!]?=))*/

export function assignmentIn(line: string): AssignmentText | undefined {
  const [modifiers = ''] = MODIFIERS.exec(line) ?? []
  const text = line.slice(modifiers.length)
  const at = indexOutsideReferences(text, ':=')
  const [colonAndEquals] = at < 0 ? [] : (/^:*=/.exec(text.slice(at, at + 4)) ?? [])
  if (colonAndEquals === undefined) return undefined
  const from = colonAndEquals === '=' && /[+?!]/.test(text.charAt(at - 1)) ? at - 1 : at
  const end = at + colonAndEquals.length
  const name = text.slice(0, from).trim()
  return { modifiers, name, operator: text.slice(from, end), value: text.slice(end).trimStart() }
}

/** Takes the lines up to the matching `endef`. */
export function definition(lines: Iterator<MakeLine>): string {
  const body: string[] = []
  let depth = 1
  for (let next = lines.next(); !next.done; next = lines.next()) {
    const { raw } = next.value
    if (/^ *define\s/.test(raw)) depth += 1
    if (/^ *endef\b/.test(raw) && --depth === 0) break
    body.push(withoutContinuations(raw))
  }
  return body.join('\n')
}

/** Also joins continued lines. Blanks at the end stay, because they belong to a variable's value. */
function withoutComment(raw: string): string {
  const joined = withoutContinuations(raw)
  const at = joined.includes('#') ? indexOutsideReferences(joined.replaceAll('\\#', '  '), '#') : -1
  return (at < 0 ? joined : joined.slice(0, at)).replaceAll('\\#', '#').trimStart()
}

/** Replaces each backslash and newline, with the blanks around it, by one space. */
function withoutContinuations(raw: string): string {
  const trimmed = (part: string, at: number, all: readonly string[]) => {
    const rest = at > 0 ? part.trimStart() : part
    return at < all.length - 1 ? rest.trimEnd() : rest
  }
  return raw.split('\\\n').map(trimmed).join(' ')
}

/** The first of these characters that is not inside `$(…)`. A colon before a slash is a Windows drive's. */
export function indexOutsideReferences(text: string, characters: string): number {
  for (let at = 0; at < text.length; at = text[at] === '$' ? referenceEnd(text, at) : at + 1) {
    if (characters.includes(text.charAt(at)) && !text.startsWith(':/', at)) return at
  }
  return -1
}

/** The index after the reference that begins with the `$` at `at`. */
function referenceEnd(text: string, at: number): number {
  const open = text[at + 1]
  if (open !== '(' && open !== '{') return at + 2
  const close = open === '(' ? ')' : '}'
  let depth = 0
  for (let index = at + 1; index < text.length; index += 1) {
    if (text[index] === open) depth += 1
    else if (text[index] === close && --depth === 0) return index + 1
  }
  return text.length
}

/** Splits at commas outside parentheses and braces, into at most `most` arguments. */
export function splitArguments(text: string, most = Number.POSITIVE_INFINITY): string[] {
  const args: string[] = []
  let [from, depth] = [0, 0]
  for (let at = 0; at < text.length && args.length < most - 1; at += 1) {
    const character = text[at]
    if (character === '(' || character === '{') depth += 1
    else if (character === ')' || character === '}') depth -= 1
    else if (character === ',' && depth === 0) {
      args.push(text.slice(from, at))
      from = at + 1
    }
  }
  return [...args, text.slice(from)]
}
