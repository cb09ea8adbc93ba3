import { crc32 } from 'node:zlib'
import { ownString } from './header-name.ts'
import { ScanFindings } from './scan-findings.ts'
import { readingsOf } from './source-text.ts'
import { TextScanner, visitDirectives } from './text-scanner.ts'
import { readingsWithoutComments } from './without-comments.ts'

/** A `#define`, classified for resolving `#include NAME`. Names have one character per byte. */
export type Definition =
  | { readonly kind: 'quote' | 'angle'; readonly name: string }
  /** Expands to another identifier, which may be a macro. */
  | { readonly kind: 'alias'; readonly macro: string }
  /** A function-like macro, which expands only when a parenthesis follows. */
  | { readonly kind: 'function' }
  /** Anything else; resolving it takes a preprocessor. */
  | { readonly kind: 'other' }

export type Definitions = ReadonlyMap<string, readonly Definition[]>

/** Returns all definitions in `bytes`, ignoring `#if`, or undefined if the file exceeds the scanner's limits. */
export function scanDefinitions(bytes: Uint8Array): Definitions | undefined {
  const found = new Map<string, Definition[]>()
  const isComplete = visitDefinitions(readingsWithoutComments(bytes), (name, scanner, end) => {
    const definition = definitionFrom(scanner.restOfLine(end, VALUE_MAX_LENGTH))
    const existing = found.get(name)
    if (existing === undefined) found.set(ownString(name), [definition])
    else existing.push(definition)
  })
  return isComplete ? found : undefined
}

/** The `macroHash` of each macro that `bytes` may define, which takes far less time and memory than the definitions. */
export function definedHashes(bytes: Uint8Array): readonly number[] | undefined {
  const hashes = new Set<number>()
  return visitDefinitions(readingsOf(bytes), (name) => hashes.add(macroHash(name))) ? [...hashes] : undefined
}

/** Small enough for V8 to store unboxed. */
export function macroHash(name: string): number {
  return crc32(name) >>> 2
}

/** Returns false if the text exceeds the scanner's limits. */
function visitDefinitions(
  readings: readonly string[],
  visit: (name: string, scanner: TextScanner, end: number) => void,
): boolean {
  const findings = new ScanFindings()
  for (const text of readings) {
    const scanner = new TextScanner(text, findings)
    visitDirectives(scanner, (word) => {
      if (!text.startsWith('define', word)) return
      const at = scanner.skipGap(word + 'define'.length)
      const name = scanner.wordAt(at)
      if (name !== '' && at > word + 'define'.length) visit(name, scanner, at + name.length)
    })
  }
  return findings.opaque === undefined
}

/** Parses the value of `-D`: `NAME`, `NAME=value` or `NAME(x)=value`. */
export function definitionFromOption(word: string): readonly [name: string, definition: Definition] {
  const latin1 = Buffer.from(word).toString('latin1')
  const equals = latin1.indexOf('=')
  const head = equals === -1 ? latin1 : latin1.slice(0, equals)
  const name = /^[\w$\x80-\xff]*/.exec(head)?.[0] ?? ''
  const plain = name === head && equals !== -1
  if (head.startsWith('(', name.length)) return [name, FUNCTION]
  return [name, plain ? definitionFrom(latin1.slice(equals + 1)) : OTHER]
}

const OTHER: Definition = { kind: 'other' }
const FUNCTION: Definition = { kind: 'function' }

/** Whitespace or a block comment. */
const GAP = String.raw`(?:[ \t\v\f]|/\*(?:[^*]|\*(?!/))*\*/)`
const VALUE = new RegExp(
  String.raw`^${GAP}*(?:"([^"\n]*)"|<([^>\n]*)>|([a-zA-Z_$\x80-\xff][\w$\x80-\xff]*))${GAP}*(?://.*)?$`,
)
/** Longer than any path. */
const VALUE_MAX_LENGTH = 8192

/** `value` is the rest of the line after the name, or undefined if too long. A leading `(` means function-like. */
function definitionFrom(value: string | undefined): Definition {
  if (value === undefined || value.length > VALUE_MAX_LENGTH) return OTHER
  if (value.startsWith('(')) return FUNCTION
  const [, quote, angle, macro] = VALUE.exec(value) ?? []
  if (quote !== undefined) return { kind: 'quote', name: ownString(quote) }
  // How whitespace between angle brackets is treated depends on the preprocessor.
  if (angle !== undefined && !/\s/.test(angle)) return { kind: 'angle', name: ownString(angle) }
  return macro === undefined ? OTHER : { kind: 'alias', macro: ownString(macro) }
}
