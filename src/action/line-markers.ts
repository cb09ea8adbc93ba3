import { lruCache } from '../base/collections/lru-cache.ts'
import { oncePerObject } from '../base/collections/memoize.ts'
import { asBuffer } from '../base/data/bytes.ts'

/** The names of the files that preprocessed source was made from, according to its line markers. */
export function preprocessedFiles(text: Uint8Array): readonly string[] {
  return [...markedFiles(text).keys()]
}

type MarkedFiles = ReadonlyMap<string, { readonly isSystem: boolean }>

/**
 * The same, each with whether it is a system header.
 * A guess's text is checked twice: for private files, and for files that no scan saw.
 */
export const markedFiles = oncePerObject((text: Uint8Array) => parseMarkers(asBuffer(text)))

const [HASH, QUOTE, BACKSLASH, NEWLINE, RETURN, ZERO, NINE] = [35, 34, 92, 10, 13, 48, 57]
const [SYSTEM, USER] = [{ isSystem: true }, { isSystem: false }]
/** Flag 3 marks a system header: https://gcc.gnu.org/onlinedocs/cpp/Preprocessor-Output.html */
const SYSTEM_FLAGS = ['" 3', '" 1 3', '" 2 3']

/** Reads the bytes directly. As a string, each text would be copied, and kept alive by the names that are cut from it. */
function parseMarkers(text: Buffer): MarkedFiles {
  const files = new Map<string, typeof SYSTEM>()
  for (let at = text.indexOf(HASH); at >= 0; at = text.indexOf(HASH, at + 1)) {
    const start = nameStart(text, at)
    const end = start && nameEnd(text, start)
    if (start === undefined || end === undefined) continue
    const name = nameIn(text, start, end)
    if (!SYSTEM_FLAGS.some((flags) => hasAt(text, end, flags))) files.set(name, USER)
    else if (!files.has(name)) files.set(name, SYSTEM)
  }
  return files
}

/** The position after `# 12 "` or `#line 12 "`, if a line begins like that at `hash`. */
function nameStart(text: Buffer, hash: number): number | undefined {
  if (hash > 0 && text[hash - 1] !== NEWLINE && text[hash - 1] !== RETURN) return undefined
  const prefix = hasAt(text, hash, '# ') ? '# ' : '#line '
  let at = hash + prefix.length
  while ((text[at] ?? 0) >= ZERO && (text[at] ?? 0) <= NINE) at += 1
  return hasAt(text, hash, prefix) && at > hash + prefix.length && hasAt(text, at, ' "') ? at + 2 : undefined
}

/** The position of the closing quote, if the line has one. */
function nameEnd(text: Buffer, start: number): number | undefined {
  for (let at = start; at < text.length && text[at] !== NEWLINE; at += 1) {
    if (text[at] === QUOTE) return at
    if (text[at] === BACKSLASH && text[at + 1] !== NEWLINE) at += 1
  }
  return undefined
}

function hasAt(text: Buffer, at: number, expected: string): boolean {
  for (let index = 0; index < expected.length; index += 1)
    if (text[at + index] !== expected.charCodeAt(index)) return false
  return true
}

const NAMES_MAX_BYTES = 512 * 1024
/** By a hash of their bytes. A build's texts name the same few hundred headers, each many times. */
const names = lruCache<number, { readonly escaped: string; readonly name: string }>(
  NAMES_MAX_BYTES,
  ({ escaped }) => escaped.length,
)

function nameIn(text: Buffer, start: number, end: number): string {
  let hash = 0
  for (let at = start; at < end; at += 1) hash = (Math.imul(hash, 31) + (text[at] ?? 0)) | 0
  const known = names.get(hash)
  if (known?.escaped.length === end - start && hasAt(text, start, known.escaped)) return known.name
  const escaped = text.toString('latin1', start, end)
  const name = unescaped(escaped)
  names.set(hash, { escaped, name })
  return name
}

/** Compilers escape quotes and backslashes in a file's name, and clang writes other bytes in octal. */
function unescaped(name: string): string {
  if (!/[\\\x80-\xff]/.test(name)) return name
  const bytes = name.replace(/\\(?:([0-7]{3})|(.))/g, (_, octal: string | undefined, plain: string) =>
    octal === undefined ? (CONTROLS[plain] ?? plain) : String.fromCharCode(Number.parseInt(octal, 8)),
  )
  return Buffer.from(bytes, 'latin1').toString()
}

const CONTROLS: Readonly<Record<string, string>> = { n: '\n', t: '\t' }
