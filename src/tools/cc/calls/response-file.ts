import { isUtf8 } from 'node:buffer'
import type { LocalReason } from '../../../action/local-reason.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import {
  ARGUMENTS_MAX,
  COMPILE_ARGUMENTS_MAX_BYTES,
  RESPONSE_FILE_MAX_BYTES,
  RESPONSE_FILE_MAX_DEPTH,
} from '../../../base/limits/limits.ts'
import { inFolder } from '../../../base/paths/file-name.ts'
import type { FileReader } from './local-files.ts'

/**
 * Replaces every `@file` with its contents, as gcc and clang do. Returns a reason instead if a file is unreadable, is
 * parsed differently by different compilers or nests too deeply (a loop), or if the result is too large for a peer.
 * Adds the paths of the response files, nested ones included, to `paths`.
 */
export function expandResponseFiles(
  args: readonly string[],
  cwd: string,
  files: Pick<FileReader, 'read'>,
  paths?: string[],
): readonly string[] | Unexpanded {
  if (!args.some(namesResponseFile)) return isTooLong(args) ? 'input-too-large' : args
  if (args.some((arg) => OTHER_QUOTING.test(arg))) return 'response-file'
  const expanded: string[] = []
  /** The size budget shared by all response files of the call. */
  let bytesLeft = RESPONSE_FILE_MAX_BYTES
  const expand = (given: readonly string[], depth: number): Unexpanded | undefined => {
    if (depth > RESPONSE_FILE_MAX_DEPTH) return 'response-file'
    for (const arg of given) {
      if (!namesResponseFile(arg)) {
        if (expanded.push(arg) > GIVEN_MAX) return 'input-too-large'
        continue
      }
      if (bytesLeft <= 0) return 'input-too-large'
      // Nested names are also relative to the working directory, not to the file that contains them.
      const path = inFolder(cwd, arg.slice(1))
      paths?.push(path)
      const bytes = files.read(path, bytesLeft)
      const nested = bytes && splitResponseText(bytes)
      if (bytes === undefined || nested === undefined) return 'response-file'
      bytesLeft -= Math.max(bytes.length, FILE_COUNTS_BYTES)
      const trouble = expand(nested, depth + 1)
      if (trouble !== undefined) return trouble
    }
    return undefined
  }
  return expand(args, 0) ?? (isTooLong(expanded) ? 'input-too-large' : expanded)
}

/** The arguments to name if the response files of a command line could not be expanded. */
export function unreadArgs(args: readonly string[]): string {
  return args.find((arg) => OTHER_QUOTING.test(arg)) ?? args.filter(namesResponseFile).join(' ')
}

type Unexpanded = Extract<LocalReason, 'response-file' | 'input-too-large'>

function isTooLong(args: readonly string[]): boolean {
  let bytes = 0
  for (const { length } of args) bytes += length + 1
  return args.length > GIVEN_MAX || bytes > COMPILE_ARGUMENTS_MAX_BYTES
}

/** These options can make clang parse response files with Windows quoting rules. */
const OTHER_QUOTING = /^--?(?:rsp-quoting|driver-mode)\b/

/** Leaves room for the few arguments that are added before sending. */
const GIVEN_MAX = ARGUMENTS_MAX - 16

/** The minimum size charged per file, which limits exponentially nested files to a few thousand reads. */
const FILE_COUNTS_BYTES = 4096

function namesResponseFile(arg: string): boolean {
  return arg.length > 1 && arg.startsWith('@')
}

/**
 * Splits a response file into arguments: white space separates, either quote groups, and a backslash escapes. Undefined
 * for input on which compilers or versions disagree: non-text bytes, a byte order mark, unclosed quotes, empty
 * arguments, form feeds or vertical tabs as separators, and a backslash in single quotes, before an ordinary character
 * in double quotes, or at the end of a line or the file.
 */
function splitResponseText(bytes: Uint8Array): readonly string[] | undefined {
  const text = asBuffer(bytes).toString()
  if (!isUtf8(bytes) || text.includes('\0') || text.startsWith(BYTE_ORDER_MARK)) return undefined
  const args: string[] = []
  let word: string | undefined
  let quote: '"' | "'" | undefined
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at)
    if (character === '\\') {
      const next = text.charAt(++at)
      if (!ESCAPABLE[quote ?? 'none'](next)) return undefined
      word = (word ?? '') + next
    } else if (character === quote) {
      quote = undefined
    } else if (quote !== undefined) {
      word = (word ?? '') + character
    } else if (character === '"' || character === "'") {
      quote = character
      word ??= ''
    } else if (DISPUTED_SPACE.has(character)) {
      return undefined
    } else if (!WHITE_SPACE.has(character)) {
      word = (word ?? '') + character
    } else if (word !== undefined) {
      args.push(word)
      word = undefined
    }
  }
  if (word !== undefined) args.push(word)
  return quote !== undefined || args.includes('') ? undefined : args
}

/** The characters that every compiler lets a backslash escape, for each kind of enclosing quote. */
const ESCAPABLE = {
  none: (character: string) => character !== '' && character !== '\n' && character !== '\r',
  '"': (character: string) => /^["\\$`]$/.test(character),
  "'": () => false,
} as const

const WHITE_SPACE: ReadonlySet<string> = new Set([' ', '\t', '\n', '\r'])
/** clang does not treat these as separators. */
const DISPUTED_SPACE: ReadonlySet<string> = new Set(['\v', '\f'])
/** clang skips a byte order mark. */
const BYTE_ORDER_MARK = '\ufeff'
